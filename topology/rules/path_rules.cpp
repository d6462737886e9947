// Finds records that reach one topic over two paths. The target stores them once if both paths
// keep the same first origin.

#include "topology/model/declared_settings.hpp"
#include "topology/model/name_sets.hpp"
#include "topology/rules/path_records.hpp"
#include "topology/rules/rule_functions.hpp"
#include "topology/rules/shared_paths.hpp"

#include <algorithm>
#include <deque>
#include <map>

namespace sealane::topology {
namespace {

constexpr std::size_t kRouteStepsMax = 500'000;  // over all targets

// A path of links that visits no cluster twice, with one naming rule of each link.
struct TopicRoute {
    std::vector<const Link*> links;  // from the origin on
    std::vector<NameSet> topics;     // the origin's topics that are in all of these sets take it

    [[nodiscard]] const std::string& origin() const { return links.front()->from.value; }
    [[nodiscard]] bool visits(const std::string& cluster) const {
        return std::ranges::any_of(links, [&](const Link* link) {
            return link->from == cluster || link->to == cluster;
        });
    }
    [[nodiscard]] std::string name_before_last_link(std::string topic) const {
        for (std::size_t i = 0; i + 1 < links.size(); ++i)
            topic = links[i]->naming().target_of(topic);
        return topic;
    }
    // Routes with the same aggregate links differ only in which cluster of a pair is the primary.
    [[nodiscard]] std::vector<std::string_view> aggregate_links() const {
        std::vector<std::string_view> names;
        for (const Link* link : links)
            if (link->kind == LinkKind::kAggregate) names.emplace_back(link->name.value);
        return names;
    }
    // What decides the partitions, for each link that spreads them.
    [[nodiscard]] std::vector<std::pair<std::string, std::int32_t>> spreads(const Topology& topology
    ) const {
        std::vector<std::pair<std::string, std::int32_t>> all;
        for (const Link* flow : links) {
            if (flow->partitions != config::PartitionPlacement::kSpread) continue;
            const Link& link = *topology.find_link(flow->name.value);
            const std::string first = policy_at_target(topology, link).spread_as;
            all.emplace_back(first.empty() ? link.name.value : first, link.spread_over);
        }
        return all;
    }
    [[nodiscard]] std::string text() const {
        std::string path = origin();
        for (const Link* link : links) path += " -> " + link->to.value;
        return path;
    }
};

// Adds the routes that begin with `link` and continue as `rest`.
void prepend_link(const Link& link, const TopicRoute& rest, std::deque<TopicRoute>& routes) {
    const config::TopicNaming naming = link.naming();
    for (std::size_t i = 0; i < naming.rules().size(); ++i) {
        const config::RenameRule& rule = naming.rules()[i];
        TopicRoute route = rest;
        route.links.insert(route.links.begin(), &link);
        if (rule.has_fixed_target()) {
            route.topics.push_back(NameSet::just(rule.to));
            if (!find_name(route.topics)) continue;
            route.topics.clear();
        } else if (rule.from != rule.to) {
            const config::TopicNaming inverse({{rule.to, rule.from}}, "{topic}");
            for (NameSet& set : route.topics) set = renamed(set, inverse, 0);
        }
        if (!link.renames.empty()) route.topics.push_back(names_of_rule(naming, i));
        const NameSet own = source_topics(link);
        if (!std::ranges::all_of(route.topics, [&own](const NameSet& set) {
                return may_overlap(set, own);
            }))
            continue;
        if (std::ranges::count(route.topics, own) == 0) route.topics.push_back(own);
        if (rest.links.empty() || route.topics == rest.topics || find_name(route.topics))
            routes.push_back(std::move(route));
    }
}

// Searches breadth first, against the direction of the links, and reports each target once.
class DoublePathSearch {
 public:
    explicit DoublePathSearch(Judgement& judgement)
        : judgement_(judgement), links_(judgement.topology().flows()) {
        for (const Link& link : links_)
            if (link.from.value != link.to.value) entering_[link.to.value].push_back(&link);
    }

    void run() {
        for (const auto& [target, links] : entering_) {
            std::deque<TopicRoute> last_hops;
            for (const Link* link : links)
                if (link->kind == LinkKind::kAggregate) prepend_link(*link, {}, last_hops);
            if (last_hops.size() == 1 && !last_hops.front().links.front()->naming().merges())
                continue;
            search(std::move(last_hops));
            if (steps_ <= kRouteStepsMax) continue;
            judgement_.give_up(
                links.front()->mark,
                "link " + links.front()->name.value,
                "the search for two paths into one topic gave up here, so there may be some",
                "narrow the topic patterns, so that fewer links pass on the same topics"
            );
            return;
        }
    }

    [[nodiscard]] const SharedPaths& shared() const { return shared_; }

 private:
    void search(std::deque<TopicRoute> open) {
        std::map<std::string, std::vector<TopicRoute>> by_origin;
        for (; !open.empty() && ++steps_ <= kRouteStepsMax; open.pop_front()) {
            const TopicRoute& route = open.front();
            std::vector<TopicRoute>& known = by_origin[route.origin()];
            for (const TopicRoute& earlier : known)
                if (report_if_duplicated(earlier, route)) return;
            known.push_back(route);
            if (!entering_.contains(route.origin())) continue;
            for (const Link* link : entering_.at(route.origin()))
                if (!route.visits(link->from.value)) prepend_link(*link, route, open);
        }
    }

    // A topic that takes both routes, and those that a rule with a fixed target may merge with
    // their own copies.
    [[nodiscard]] static std::vector<std::string> examples(
        const TopicRoute& one, const TopicRoute& other
    ) {
        std::vector<NameSet> both = one.topics;
        both.insert(both.end(), other.topics.begin(), other.topics.end());
        const auto shortest = find_name(both);
        if (!shortest) return {};
        std::vector<std::string> names{*shortest};
        both.emplace_back();
        for (const TopicRoute* route : {&one, &other}) {
            both.back() = NameSet::just(
                route->links.back()->naming().target_of(route->name_before_last_link(*shortest))
            );
            if (auto name = find_name(both)) names.push_back(*std::move(name));
        }
        return names;
    }

    bool report_if_duplicated(const TopicRoute& one, const TopicRoute& other) {
        constexpr std::size_t kStepsOfComparison = 20;
        ++steps_;
        if (one.aggregate_links() == other.aggregate_links() ||
            !may_overlap(one.topics.back(), other.topics.back()))
            return false;
        steps_ += kStepsOfComparison;
        const Link& first = *one.links.back();
        const Link& second = *other.links.back();
        for (const std::string& topic : examples(one, other)) {
            const std::string before = one.name_before_last_link(topic);
            const std::string other_before = other.name_before_last_link(topic);
            const std::string name = first.naming().target_of(before);
            if (name != second.naming().target_of(other_before)) continue;
            // The paths have met earlier, or T008 or T031 reports their last links.
            if (before == other_before && read_same_log(first, second, before)) continue;
            const std::string obstacle = obstacle_to_merging(one, other);
            if (obstacle.empty()) {
                if (report_if_rules_differ(one, other)) return true;
                note_shared(one, other);
                note_shared(other, one);
                return false;
            }
            const Link& later = *std::max(&first, &second);
            if (!reported_.insert(later.name.value).second) return true;
            judgement_.find(
                later.topics.mark,
                "link " + later.name.value,
                "records of topics such as '" + topic + "' would reach '" + name + "' at " +
                    later.to.value + " twice, over " + one.text() + " and " + other.text() +
                    ", because " + obstacle,
                spread_remedy(one, other) +
                    "remove one of the links, exclude the topics on it, or give its copies another "
                    "name with target_topic"
            );
            return true;
        }
        return false;
    }

    [[nodiscard]] std::string spread_remedy(const TopicRoute& one, const TopicRoute& other) const {
        const Topology& topology = judgement_.topology();
        if (one.spreads(topology).empty() && other.spreads(topology).empty()) return "";
        return "give the site's links the same `spread_over` and topics, or remove `partitions: "
               "spread` from "
               "both paths; or ";
    }

    // Why the target cannot recognize the copies of the two routes as the same records. The result
    // is empty if it can.
    [[nodiscard]] std::string obstacle_to_merging(const TopicRoute& one, const TopicRoute& other)
        const {
        const Topology& topology = judgement_.topology();
        const auto [ours, theirs] = std::ranges::mismatch(one.links, other.links);
        // Routes that begin alike are also compared from the cluster at which they part.
        if (ours != one.links.begin() && ours != one.links.end() && theirs != other.links.end())
            return "";
        for (const TopicRoute* route : {&one, &other}) {
            for (const Link* link : route->links) {
                const Cluster* const cluster = topology.find_cluster(link->to.value);
                if (cluster != nullptr && cluster->kind == ClusterKind::kKafka)
                    return link->to.value + " is Apache Kafka, which stores no origins";
                if (link->partitions == config::PartitionPlacement::kSpread &&
                    (link->spread_over == 0 || one.spreads(topology) != other.spreads(topology)))
                    return "link " + link->name.value + " spreads them over other partitions";
            }
            const Link& last = *route->links.back();
            for (const Link& back : links_)
                if (back.kind == LinkKind::kAggregate && back.from.value == last.to.value &&
                    back.to.value == last.from.value &&
                    may_overlap(source_topics(back), source_topics(last)))
                    return last.from.value + " and " + last.to.value + " also mirror each other";
        }
        const Link& first = *topology.find_link(one.aggregate_links().front());
        const Link& second = *topology.find_link(other.aggregate_links().front());
        if (first.from.value == second.from.value) return "";
        return "links " + first.name.value + " and " + second.name.value +
               " name different sources";
    }

    bool report_if_rules_differ(const TopicRoute& one, const TopicRoute& other) {
        std::vector<NameSet> both = one.topics;
        both.insert(both.end(), other.topics.begin(), other.topics.end());
        const auto topic =
            topic_with_unequal_rules(judgement_.topology(), one.links, other.links, both);
        const Link& later = *std::max(one.links.back(), other.links.back());
        if (topic && reported_.insert(later.name.value).second)
            judgement_.find(
                later.topics.mark,
                "link " + later.name.value,
                "topics such as '" + *topic + "' have other record rules over " + one.text() +
                    " than over " + other.text(),
                "give both paths the same records and the same hash_key"
            );
        return topic.has_value();
    }

    void note_shared(const TopicRoute& route, const TopicRoute& other) {
        const Link& last = *route.links.back();
        const Link& second = *other.links.back();
        // The other links wait for a refill link, so it must not wait for them.
        if (last.name.value != second.name.value && !last.refill) {
            shared_.other_paths[last.name.value].insert(second.name.value);
            if (second.refill) shared_.refill_links[last.name.value].insert(second.name.value);
        }
    }

    // Whether the links read the topic from one cluster, or from a cluster and its replica.
    [[nodiscard]] bool read_same_log(const Link& one, const Link& other, const std::string& topic)
        const {
        const Topology& topology = judgement_.topology();
        const std::vector<Text> sources = topology.find_link(one.name.value)->sources();
        const std::vector<Text> others = topology.find_link(other.name.value)->sources();
        for (const Text& source : sources)
            if (std::ranges::count(others, source.value, &Text::value) > 0) return true;
        const auto copies = [&topic](const Link* replica) {
            return replica->topics.selects(topic);
        };
        return sources.size() == 1 && others.size() == 1 &&
               std::ranges::any_of(topology.replicas_between(one.from, other.from), copies);
    }

    Judgement& judgement_;
    std::vector<Link> links_;
    std::map<std::string, std::vector<const Link*>> entering_;  // by target
    std::set<std::string> reported_;  // a link into a pair has two targets
    std::size_t steps_ = 0;
    SharedPaths shared_;
};

}  // namespace

SharedPaths find_shared_paths(const Topology& topology) {
    Findings unused;
    Judgement judgement(topology, "", Severity::kError, unused);
    DoublePathSearch search(judgement);
    search.run();
    return search.shared();
}

void judge_double_paths(Judgement& judgement) {
    DoublePathSearch(judgement).run();
}

}  // namespace sealane::topology
