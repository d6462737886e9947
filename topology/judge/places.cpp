#include "topology/judge/places.hpp"

#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using FlowList = std::vector<const Flow*>;
using PlaceNames = std::set<std::string>;

NameSet housekeeping_topics() {
    return {{"__*", "drill.*", "salvage.*"}, {}};
}

// Whether an application's topic can be in all of `in` and in none of `out`.
bool leaves_topics(const std::vector<NameSet>& in, std::vector<NameSet> out) {
    if (std::ranges::find_first_of(in, out) != in.end()) return false;
    out.push_back(housekeeping_topics());
    return find_name(in, out).has_value();
}

// The records that applications write at one place.
struct WrittenTopics {
    std::string cluster;
    FlowList flows = {};                 // those that take any of them from there
    std::vector<NameSet> within = {};    // a pair's topics
    std::vector<NameSet> excluded = {};  // the topics that are written elsewhere

    // Whether `flow` takes any of these topics that none of `others` has.
    [[nodiscard]] bool exceed(const Flow& flow, std::vector<NameSet> others) const {
        std::vector<NameSet> in = within;
        in.push_back(flow.topics);
        others.insert(others.end(), excluded.begin(), excluded.end());
        return leaves_topics(in, std::move(others));
    }
};

// Whether the flows that still work copy everything that `failed` should.
bool is_covered(const Flow& failed, const WrittenTopics& written) {
    std::vector<NameSet> copied;
    for (const Flow* flow : written.flows)
        if (flow->copies() && (flow->records.empty() || flow->records == failed.records))
            copied.push_back(flow->topics);
    return !copied.empty() && !written.exceed(failed, std::move(copied));
}

// What the pairs and replica links say, or nothing if there are none.
std::optional<Graded<Writes>> writes_by_roles(const WrittenTopics& written) {
    const Flow* worst = nullptr;
    for (const Flow* flow : written.flows) {
        if (!flow->has_roles()) continue;
        // A pair knows more about its own outage than a link to a third cluster does.
        const bool is_decided = worst != nullptr && worst->kind == Flow::Kind::kPair &&
                                worst->answer.writes != Writes::kYes &&
                                flow->answer.writes != Writes::kBoth;
        if (worst == nullptr || (!is_decided && flow->answer.writes > worst->answer.writes))
            worst = flow;
    }
    if (worst == nullptr) return std::nullopt;
    const auto has_open_topics = [&](const Flow* flow) {
        return flow->answer.writes == Writes::kYes && flow->copies() &&
               flow->kind != Flow::Kind::kBackup && !share_names(flow->topics, worst->topics);
    };
    if (worst->answer.writes == Writes::kNo && std::ranges::any_of(written.flows, has_open_topics))
        return {{Writes::kPartly, written.cluster + " refuses writes to some topics"}};
    return {{worst->answer.writes, worst->answer.writes_text}};
}

class PlaceJudge {
 public:
    PlaceJudge(const Topology& topology, const StatusFacts& facts, const std::vector<Flow>& flows)
        : topology_(topology), facts_(facts), flows_(flows) {
        for (const Flow& flow : flows) {
            if (flow.kind == Flow::Kind::kIdle) continue;
            leaving_[flow.from].push_back(&flow);
            if (flow.kind != Flow::Kind::kBackup) entering_[flow.to].push_back(&flow);
        }
    }

    std::vector<Place> run() {
        std::vector<Place> places;
        for (const Flow& flow : flows_)
            if (flow.kind == Flow::Kind::kPair)
                places.push_back(judge({flow.pair, true}, written_at_pair(flow)));
        const PlaceNames linked = linked_clusters();
        for (const Cluster& cluster : topology_.clusters) {
            const std::string& name = cluster.name.value;
            const WrittenTopics written = written_at_cluster(name);
            if (!written.flows.empty() ||
                ((facts_.is_whole || facts_.clusters.contains(name)) && !linked.contains(name)))
                places.push_back(judge({name}, written));
        }
        for (const std::string& name : facts_.removed_pairs)
            places.push_back(
                {name,
                 true,
                 "",
                 {Writes::kUnknown, "the removed pair " + name + " may hold back writes"},
                 {Protected::kUnknown, "pair " + name + " is not in the topology file"}}
            );
        return places;
    }

 private:
    // A witness counts among them unless the file gives it topics of its own.
    [[nodiscard]] PlaceNames linked_clusters() const {
        PlaceNames names;
        for (const Link& link : topology_.links) {
            if (link.kind == LinkKind::kGroups) continue;
            names.insert({link.from.value, link.to.value});
            const Cluster* const witness =
                link.witness ? topology_.find_cluster(link.witness->value) : nullptr;
            if (witness != nullptr && (witness->topics.empty() || !facts_.is_whole))
                names.insert(witness->name.value);
        }
        for (const BackupLink& link : topology_.backups) names.insert(link.from.value);
        return names;
    }

    WrittenTopics written_at_pair(const Flow& pair) {
        WrittenTopics written{.cluster = pair.from, .within = {pair.topics}};
        for (const Flow& far : flows_)
            if (far.kind == Flow::Kind::kFar && far.pair == pair.pair && far.from != pair.from &&
                far.from != pair.to)
                written.cluster = far.from;
        for (const Flow* flow : leaving_[written.cluster])
            if (flow->pair == pair.pair ||
                (flow->kind != Flow::Kind::kPair && written.exceed(*flow, {})))
                written.flows.push_back(flow);
        return written;
    }

    // Whether `flow` takes only topics that refuse producers. A selection such as "*" is no sign
    // that applications write at a relay, but a pattern or a topic outside of `relayed` is.
    [[nodiscard]] bool only_relays(const Flow& flow, const std::vector<NameSet>& relayed) const {
        const auto is_relayed = [&relayed](const NameSet& names) {
            return std::ranges::any_of(relayed, [&names](const NameSet& one) {
                return share_names(one, names);
            });
        };
        if (!is_relayed(flow.topics)) return false;
        const auto is_own = [&](const std::string& pattern) {
            const NameSet names = NameSet::just(pattern);
            return !is_relayed(names) && leaves_topics({names, flow.topics}, {});
        };
        // The target still shows which topics a lost relay had.
        const auto seen = facts_.clusters.find(is_down(flow.from) ? flow.to : flow.from);
        return std::ranges::none_of(flow.topics.include, is_own) &&
               (seen == facts_.clusters.end() || std::ranges::none_of(seen->second.topics, is_own));
    }

    WrittenTopics written_at_cluster(const std::string& name) {
        WrittenTopics written{name};
        const FlowList& entering = entering_[name];
        for (const Flow* flow : entering)
            if (flow->has_roles() && flow->kind != Flow::Kind::kShared)
                written.excluded.push_back(flow->topics);
        for (const Flow* flow : leaving_[name])
            if (flow->has_roles() && !flow->pair.empty()) written.excluded.push_back(flow->topics);
        std::vector<NameSet> relayed;
        for (const Flow* flow : entering)
            if (flow->kind == Flow::Kind::kRelay &&
                (relayed.empty() || relayed.back() != flow->target_topics))
                relayed.push_back(flow->target_topics);
        for (const Flow* flow : leaving_[name])
            if (flow->pair.empty() && !only_relays(*flow, relayed) &&
                (written.excluded.empty() || written.exceed(*flow, {})))
                written.flows.push_back(flow);
        written.excluded.insert(written.excluded.end(), relayed.begin(), relayed.end());
        // The backup of a standby or a hub is no sign that applications write there.
        const bool has_other_records = !entering.empty() || !written.excluded.empty();
        if (has_other_records &&
            std::ranges::count(written.flows, Flow::Kind::kBackup, &Flow::kind) ==
                std::ssize(written.flows))
            written.flows.clear();
        return written;
    }

    Place judge(Place place, const WrittenTopics& written) {
        const bool lacks_primary = std::ranges::any_of(written.flows, [](const Flow* flow) {
            return flow->answer.primary.empty();
        });
        if (!lacks_primary) place.primary = written.cluster;
        place.writes = writes_of(written);
        place.is_out_of_reach =
            !place.is_pair && place.writes.grade == Writes::kUnknown &&
            (is_down(written.cluster) || !facts_.clusters.contains(written.cluster));
        place.protection = protection_of(written);
        for (const Flow* flow : follow(written, [](const Flow& one) { return one.copies(); }))
            place.copies.insert(flow->to);
        return place;
    }

    [[nodiscard]] bool is_down(const std::string& cluster) const {
        return facts_.clusters.contains(cluster) && facts_.clusters.at(cluster).is_down();
    }

    [[nodiscard]] Graded<Writes> writes_of(const WrittenTopics& written) const {
        const std::string& name = written.cluster;
        const auto by_roles = writes_by_roles(written);
        if (by_roles && by_roles->grade != Writes::kYes) return *by_roles;
        if (is_down(name)) return writes_of_silent(written);
        // Only its links can tell that a remote site runs.
        Writes own = by_roles || std::ranges::any_of(written.flows, &Flow::copies)
                         ? Writes::kYes
                         : Writes::kUnknown;
        if (facts_.clusters.contains(name)) own = facts_.clusters.at(name).writes;
        if (own == Writes::kPartly) return {own, "partitions at " + name + " refuse writes"};
        if (own != Writes::kYes)
            return {
                own,
                name +
                    (facts_.clusters.contains(name) ? " could not be checked" : " is out of reach")
            };
        return by_roles.value_or(Graded<Writes>{own, name + " accepts writes"});
    }

    // Unless another cluster responds, the fault may be in this machine's own network.
    [[nodiscard]] Graded<Writes> writes_of_silent(const WrittenTopics& written) const {
        Graded<Writes> answer{
            Writes::kUnknown, written.cluster + " does not respond to this machine"
        };
        for (const Flow* flow : written.flows) {
            if (flow->answer.writes == Writes::kUnknown)
                return {Writes::kUnknown, flow->answer.writes_text};
            if (flow->answer.writes == Writes::kNo && !is_down(flow->to))
                answer = {Writes::kNo, down_text({written.cluster})};
        }
        return answer;
    }

    // All flows that the records pass, as far as `passes` admits them. The nearest come first.
    FlowList follow(const WrittenTopics& written, bool (*passes)(const Flow&)) {
        FlowList path;
        for (const Flow* flow : written.flows)
            if (passes(*flow)) path.push_back(flow);
        std::set<const Flow*> seen(path.begin(), path.end());
        for (std::size_t i = 0; i < path.size(); ++i)
            for (const Flow* next : leaving_[path[i]->to])
                if (!seen.contains(next) && next->to != written.cluster && passes(*next) &&
                    share_names(path[i]->target_topics, next->topics)) {
                    seen.insert(next);
                    path.push_back(next);
                }
        return path;
    }

    // The farthest tier that gets every record: "global through tokyo". Empty if there is none.
    std::string farthest_full_copy(const WrittenTopics& written) {
        const auto is_whole = [](const Flow* flow) {
            return flow->copies() && flow->records.empty();
        };
        std::set<const Flow*> tier;
        for (const Flow* flow : written.flows) {
            const auto has_more = [&](const Flow* other) {
                return written.exceed(*other, {flow->topics});
            };
            if (is_whole(flow) && std::ranges::none_of(written.flows, has_more)) tier.insert(flow);
        }
        std::string text;
        PlaceNames passed{written.cluster};
        while (!tier.empty()) {
            PlaceNames sources;
            PlaceNames targets;
            for (const Flow* flow : tier) {
                sources.insert(flow->from);
                targets.insert(flow->to);
            }
            text = few_names(targets) + (text.empty() ? "" : " through " + few_names(sources));
            passed.merge(targets);
            for (const Flow* flow : std::exchange(tier, {}))
                for (const Flow* next : leaving_[flow->to])
                    if (flow->kind != Flow::Kind::kBackup && is_whole(next) &&
                        !passed.contains(next->to) &&
                        !leaves_topics({flow->target_topics}, {next->topics}))
                        tier.insert(next);
        }
        return text;
    }

    [[nodiscard]] std::string fault_text(const FlowList& faulty) const {
        PlaceNames down;
        for (const Flow* flow : faulty)
            if (is_down(flow->to)) down.insert(flow->to);
        if (!down.empty()) return down_text(down);
        const Flow& first = *faulty.front();
        if (first.answer.protection == Protected::kNo)
            return "a path to " + first.to + " has failed";
        return "a path to " + first.to + (first.copies() ? " is impaired" : " is unchecked");
    }

    // `worst` has topics that no other flow copies.
    [[nodiscard]] Graded<Protected> without_copy(const WrittenTopics& written, const Flow& worst)
        const {
        PlaceNames down;
        PlaceNames others;
        const Protected grade = worst.answer.protection;
        for (const Flow* flow : written.flows) {
            if (flow != &worst && written.exceed(worst, {flow->topics})) continue;
            (is_down(flow->to) ? down : others).insert(flow->to);
            if (flow->answer.protection == Protected::kUnknown && !worst.has_roles() &&
                !is_down(flow->to))
                return {Protected::kUnknown, flow->answer.protection_text};
        }
        const bool is_lost = is_down(written.cluster);
        if ((is_lost || facts_.are_all_clusters_down()) && others.empty() && !worst.has_roles())
            return {Protected::kUnknown, "no cluster with these records responds to this machine"};
        if (is_lost && grade == Protected::kNo && !others.empty())
            return {
                grade,
                others.size() == 1 ? "only the copy at " + few_names(others) + " is available"
                                   : "only the copies at " + few_names(others) + " are available"
            };
        if (others.empty() && !worst.has_roles())
            return {grade, down_text(down) + ", so new records have no second copy"};
        // The text of one link would suggest that the others work.
        const bool has_stopped = std::ranges::any_of(worst.answer.causes, [](const auto& one) {
            return one.finding.is_fault();
        });
        if (grade == Protected::kNo && has_stopped && !worst.has_roles() &&
            down.size() + others.size() > 1)
            return {grade, "no link copies all that is written to " + written.cluster};
        return {grade, worst.answer.protection_text};
    }

    Graded<Protected> protection_of(const WrittenTopics& written) {
        if (!facts_.has_topology)
            return {
                Protected::kUnknown, "copies in other clusters are checked only with --topology"
            };
        if (written.flows.empty())
            return {Protected::kNo, written.cluster + " has no standby, link or backup"};
        const Flow* worst = nullptr;
        for (const Flow* flow : written.flows)
            if (!flow->copies() &&
                (worst == nullptr || flow->answer.protection > worst->answer.protection) &&
                (is_down(written.cluster) || !is_covered(*flow, written)))
                worst = flow;
        if (worst != nullptr) return without_copy(written, *worst);
        const FlowList all = follow(written, [](const Flow&) { return true; });
        FlowList faulty = all;
        std::erase_if(faulty, [](const Flow* flow) {
            return flow->answer.protection == Protected::kYes;
        });
        const Flow& first = *all.front();
        Graded<Protected> own{first.answer.protection, first.answer.protection_text};
        const bool is_main = first.has_roles() || all.size() == 1;
        if (is_main && (faulty.empty() || own.grade == Protected::kAtRisk)) return own;
        const std::string reach = farthest_full_copy(written);
        if (faulty.empty())
            return {
                Protected::kYes,
                reach.empty() ? "each replicated topic has a copy" : "all records reach " + reach
            };
        return {
            Protected::kAtRisk,
            fault_text(faulty) + (reach.empty() ? "; each replicated topic still has a copy"
                                                : "; all records still reach " + reach)
        };
    }

    const Topology& topology_;
    const StatusFacts& facts_;
    const std::vector<Flow>& flows_;
    std::map<std::string, FlowList> leaving_;
    std::map<std::string, FlowList> entering_;
};

}  // namespace

std::vector<Place> judge_places(
    const Topology& topology, const StatusFacts& facts, const std::vector<Flow>& flows
) {
    return PlaceJudge(topology, facts, flows).run();
}

std::map<std::string, std::set<std::string>> find_unselected_topics(
    const Topology& topology, const StatusFacts& facts, const std::vector<Place>& places
) {
    std::map<std::string, NameSet> selected;
    const auto add = [&selected](const Text& cluster, NameSet topics) {
        std::vector<NameSet>& known = selected[cluster.value].alternatives;
        if (known.empty() || known.back() != topics) known.push_back(std::move(topics));
    };
    for (const Link& link : topology.flows()) {
        add(link.from, source_topics(link));
        add(link.to, target_topics(link));
    }
    for (const BackupLink& link : topology.backups) add(link.from, NameSet::of(link.topics));
    const NameSet housekeeping = housekeeping_topics();
    std::map<std::string, std::set<std::string>> unselected;
    for (const auto& [name, cluster] : facts.clusters) {
        if (!facts.has_topology ||
            (!facts.is_whole && std::ranges::count(places, name, &Place::name) == 0))
            continue;
        for (const std::string& topic : cluster.topics)
            if (!has_name(housekeeping, topic) && !has_name(selected[name], topic))
                unselected[name].insert(topic);
    }
    return unselected;
}

std::string few_names(const std::set<std::string>& names) {
    if (names.size() <= 1) return names.empty() ? "" : *names.begin();
    return *names.begin() + " and " +
           (names.size() == 2 ? *names.rbegin() : concat(names.size() - 1, " more"));
}

std::string down_text(const std::set<std::string>& clusters) {
    return few_names(clusters) + (clusters.size() == 1 ? " is down" : " are down");
}

}  // namespace sealane::topology
