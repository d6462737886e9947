// Where topics and groups flow: circles, second owners, and links that carry nothing.

#include "topology/model/far_standby.hpp"
#include "topology/model/name_sets.hpp"
#include "topology/rules/circle_groups.hpp"
#include "topology/rules/rule_functions.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <utility>

namespace sealane::topology {

namespace {

constexpr std::size_t kStepsMax = 20'000;  // of the search for circles, over all starts

using config::kRegistryTopics;

// The name of `topic` at the link's target; nothing if the link does not replicate it.
std::optional<std::string> name_at_target(const Link& link, const std::string& topic) {
    if (!link.topics.selects(topic)) return std::nullopt;
    return link.naming().target_of(topic);
}

// Looks for circles through links by depth first search. Each circle is found from its first link
// in file order, and each link reports one circle at most: a mesh has more than anyone can read.
// What flows is carried along as sets of names that a record has to be in, renamed as the links
// rename.
class CircleSearch {
 public:
    explicit CircleSearch(Judgement& judgement)
        : judgement_(judgement), links_(judgement.topology().flows()) {
        // A failback link replicates only while its far link does not.
        std::erase_if(links_, [&judgement](const Link& link) {
            return reversed_far_link(judgement.topology(), link) != nullptr;
        });
        const auto groups = circle_groups(links_);
        for (const Link& link : links_) topics_.push_back(source_topics(link));
        for (std::size_t i = 0; i < links_.size(); ++i) {
            if (groups.at(links_[i].from.value) != groups.at(links_[i].to.value)) continue;
            leaving_[links_[i].from.value].insert(i);
            last_entering_[links_[i].to.value] = i;
        }
    }

    void run() {
        for (std::size_t i = 0; i < links_.size(); ++i) {
            if (links_[i].from.value == links_[i].to.value) continue;  // another rule's
            if (!leaving_[links_[i].from.value].contains(i)) continue;
            if (last_entering_[links_[i].from.value] < i) continue;  // no later link closes it
            path_ = {i};
            for (const Flow& flow : carried_over(links_[i], {})) follow(flow);
            if (steps_ <= kStepsMax) continue;
            judgement_.give_up(
                links_[i].mark,
                "link " + links_[i].name.value,
                "the search for circles gave up here after " + std::to_string(kStepsMax) +
                    " steps, so there may be one",
                "narrow the topic patterns, so that fewer links pass on the same topics"
            );
            return;
        }
    }

 private:
    using Flow = std::vector<NameSet>;

    // What `link` makes of `flow`, once for each of its naming rules that lets something pass.
    [[nodiscard]] static std::vector<Flow> carried_over(const Link& link, Flow flow) {
        if (NameSet topics = source_topics(link); std::ranges::find(flow, topics) == flow.end())
            flow.push_back(std::move(topics));
        const config::TopicNaming naming = link.naming();
        std::vector<Flow> passed;
        for (std::size_t rule = 0; rule < naming.rules().size(); ++rule) {
            Flow part = flow;
            if (!link.renames.empty()) part.push_back(names_of_rule(naming, rule));
            if (!find_name(part)) continue;
            for (NameSet& set : part) set = renamed(set, naming, rule);
            passed.push_back(std::move(part));
        }
        return passed;
    }

    void follow(const Flow& flow) {
        const Link& first = links_[path_.front()];
        const Link& last = links_[path_.back()];
        if (reported_ == path_.front() || ++steps_ > kStepsMax) return;
        if (last.to.value == first.from.value) {
            Flow again = flow;
            again.push_back(source_topics(first));
            if (const auto name = find_name(again)) report(*name);
            return;
        }
        const std::set<std::size_t>& onward = leaving_[last.to.value];
        for (auto step = onward.upper_bound(path_.front()); step != onward.end(); ++step) {
            const std::size_t next = *step;
            const auto may_pass = [&](const NameSet& set) {
                return may_overlap(set, topics_[next]);
            };
            if (reported_ == path_.front() || steps_ > kStepsMax) return;
            if (!std::ranges::all_of(flow, may_pass) || visits(links_[next].to.value)) continue;
            path_.push_back(next);
            for (const Flow& passed : carried_over(links_[next], flow)) follow(passed);
            path_.pop_back();
        }
    }

    // Whether the path has been at `cluster` already, other than at its start.
    [[nodiscard]] bool visits(const std::string& cluster) const {
        for (const std::size_t step : path_) {
            if (links_[step].to.value == cluster) return true;
        }
        return false;
    }

    // The way there and back between a cluster and its standby: only one of them carries at a time,
    // since a cluster never lets a link fill a topic that its clients write.
    [[nodiscard]] bool is_way_back() const {
        return path_.size() == 2 && std::ranges::all_of(path_, [this](std::size_t step) {
                   return links_[step].kind == LinkKind::kReplica;
               });
    }

    // A Sealane cluster stores where each replicated record came from, so the link in the opposite
    // direction passes over it.
    [[nodiscard]] bool is_active_active(const std::string& name) const {
        return path_.size() == 2 && std::ranges::all_of(path_, [this, &name](std::size_t step) {
                   const Link& link = links_[step];
                   const Topology& topology = judgement_.topology();
                   const Link* whole = topology.find_link(link.name.value);
                   const Cluster* target = topology.find_cluster(link.to.value);
                   return link.kind == LinkKind::kAggregate && name_at_target(link, name) == name &&
                          whole != nullptr && !whole->or_from && !whole->or_to &&
                          target != nullptr && target->kind == ClusterKind::kSealane;
               });
    }

    void report(const std::string& name) {
        if (is_way_back() || is_active_active(name)) return;
        reported_ = path_.front();
        const Link& first = links_[path_.front()];
        std::string circle = first.from.value;
        for (const std::size_t step : path_) circle += " -> " + links_[step].to.value;
        judgement_.find(
            first.mark,
            "link " + first.name.value,
            "topics such as '" + name + "' flow in a circle: " + circle,
            "remove one of the links, exclude the topics on one, or rename them with target_topic"
        );
    }

    Judgement& judgement_;
    std::vector<Link> links_;
    std::vector<NameSet> topics_;  // of each of links_, at its source
    std::vector<std::size_t> path_;
    // By cluster: the links from it that are part of some circle of links.
    std::map<std::string, std::set<std::size_t>> leaving_;
    std::map<std::string, std::size_t> last_entering_;  // likewise: the last link to it
    std::optional<std::size_t> reported_;               // the first link of the latest finding
    std::size_t steps_ = 0;
};

// A replica link between the targets of an aggregate link fills a standby, and the aggregate
// link the primary. They never write to the same cluster at the same time.
bool joins_targets_of(const Link& replica, const Link& aggregate) {
    return replica.kind == LinkKind::kReplica && aggregate.or_to &&
           std::ranges::count(aggregate.targets(), replica.from.value, &Text::value) > 0;
}

// A link with one of its targets as its `to`, and the names that it writes there.
struct Inflow : Link {
    explicit Inflow(Link link)
        : Link(std::move(link)),
          topics_there(target_topics(*this)),
          groups_there(target_groups(*this)) {}
    NameSet topics_there;
    NameSet groups_there;
};

// The first cluster that both links write to, as an inflow of each; nulls if there is none.
std::pair<const Inflow*, const Inflow*> into_one_cluster(
    const std::vector<Inflow>& earlier, const std::vector<Inflow>& later
) {
    for (const Inflow& one : earlier)
        for (const Inflow& other : later)
            if (one.to.value == other.to.value && !joins_targets_of(one, other) &&
                !joins_targets_of(other, one))
                return {&one, &other};
    return {nullptr, nullptr};
}

// Calls `body(earlier, later)` once for every two links that may write the same topic of one
// cluster. It leaves out links that `concerns` refuses. After a finding it goes on to the next
// later link, so that the findings grow with the links and not with their pairs.
template <class Concerns, class Body>
void each_pair_into_one_cluster(
    const Judgement& judgement, const Concerns& concerns, const Body& body
) {
    std::vector<std::vector<Inflow>> links;
    std::map<std::string, std::vector<std::size_t>> by_target;
    std::vector<std::size_t> last_met;  // for each of `links`: the last one that it was paired with
    for (const Link& link : judgement.topology().links) {
        if (link.kind == LinkKind::kGroups) continue;
        // Whatever collides with a failback link collides with the pair's own link too.
        if (!concerns(link) || reversed_far_link(judgement.topology(), link) != nullptr) continue;
        const std::size_t found_before = judgement.finding_count();
        const std::size_t later = links.size();
        links.emplace_back();
        last_met.push_back(later);
        for (Link& flow : link.per_target()) links[later].emplace_back(std::move(flow));
        for (const Inflow& inflow : links[later]) {
            std::vector<std::size_t>& writers = by_target[inflow.to.value];
            for (const std::size_t earlier : writers) {
                if (judgement.finding_count() > found_before) break;
                if (std::exchange(last_met[earlier], later) == later) continue;
                const auto [one, other] = into_one_cluster(links[earlier], links[later]);
                if (one != nullptr && may_overlap(one->topics_there, other->topics_there))
                    body(*one, *other);
            }
            writers.push_back(later);
        }
    }
}

bool is_any_link(const Link& /*link*/) {
    return true;
}

bool share_a_source(const Link& one, const Link& other) {
    return std::ranges::any_of(one.sources(), [&other](const Text& cluster) {
        return std::ranges::count(other.sources(), cluster.value, &Text::value) > 0;
    });
}

// An aggregate link that collides with a reverse link usually ought to follow the failover.
std::string advice_on_two_owners(const Topology& topology, const Link& one, const Link& other) {
    const Link& aggregate = one.kind == LinkKind::kAggregate ? one : other;
    const Link& replica = one.kind == LinkKind::kAggregate ? other : one;
    const auto leads_there = [&replica](const Link* link) {
        return link->to == replica.from.value;
    };
    const bool is_reverse =
        one.kind != other.kind && !aggregate.or_to &&
        std::ranges::any_of(topology.replicas_between(replica.from, replica.to), leads_there);
    if (!is_reverse) return "let one link replicate them";
    return "let link " + aggregate.name.value + " follow the failover with to: [" +
           replica.to.value + ", " + replica.from.value + "], or let one link replicate them";
}

// Whether the file says that the link's source has the topic, which `*` alone does not.
bool names_topic(const Topology& topology, const Link& link, const std::string& topic) {
    const auto is_specific = [&topic](const Text& pattern) {
        return pattern.value != "*" && find_name({{{pattern.value}, {}}, NameSet::just(topic)});
    };
    const auto is_it = [&topic](const WantedTopic& wanted) { return wanted.name.value == topic; };
    const Cluster* source = topology.find_cluster(link.from.value);
    return std::ranges::any_of(link.topics.include, is_specific) ||
           (source != nullptr && std::ranges::any_of(source->topics, is_it));
}

// The topics of schema registries that two aggregate links merge into one topic.
void find_merged_registries(Judgement& judgement, bool named) {
    const Topology& topology = judgement.topology();
    const auto concerns = [&topology, named](const Link& link) {
        const auto is_replicated = [&](const std::string& topic) {
            return link.topics.selects(topic) && (!named || names_topic(topology, link, topic));
        };
        return link.kind != LinkKind::kReplica &&
               std::ranges::any_of(kRegistryTopics, is_replicated);
    };
    each_pair_into_one_cluster(judgement, concerns, [&](const Link& earlier, const Link& later) {
        if (share_a_source(earlier, later)) return;  // T008, which also covers replica links
        const auto is_merged = [&](const std::string& topic) {
            const auto name = name_at_target(later, topic);
            return name && name == name_at_target(earlier, topic);
        };
        const auto is_named = [&](const std::string& topic) {
            return is_merged(topic) && names_topic(topology, earlier, topic) &&
                   names_topic(topology, later, topic);
        };
        const auto certain = std::ranges::find_if(kRegistryTopics, is_named);
        const auto topic = named ? certain : std::ranges::find_if(kRegistryTopics, is_merged);
        if (topic == kRegistryTopics.end() || named != (certain != kRegistryTopics.end())) return;
        judgement.find(
            later.topics.mark,
            "link " + later.name.value,
            std::string(named ? "it merges" : "it would merge") + " the schema registry topics '" +
                *topic + "' of " + earlier.from.value + " and " + later.from.value + " into '" +
                *name_at_target(later, *topic) + "' at " + later.to.value,
            named ? "exclude it on one link, or separate the copies with target_topic"
                  : "exclude _schemas and kafkasql-journal on one link"
        );
    });
}

}  // namespace

void judge_merged_registries(Judgement& judgement) {
    find_merged_registries(judgement, true);
    const std::vector<Link>& links = judgement.topology().links;
    for (auto later = links.begin(); later != links.end(); ++later) {
        for (const std::string topic : kRegistryTopics) {
            const auto keeps_name = [&topic](const Link& link) {
                return link.kind == LinkKind::kAggregate && name_at_target(link, topic) == topic;
            };
            const auto is_reverse = [&](const Link& link) {
                return link.from.value == later->to.value && link.to.value == later->from.value &&
                       keeps_name(link);
            };
            if (!keeps_name(*later) || std::none_of(links.begin(), later, is_reverse)) continue;
            judgement.find(
                later->topics.mark,
                "link " + later->name.value,
                "it merges the schema registry topics '" + topic + "' of " + later->to.value +
                    " and " + later->from.value + " at both clusters",
                "exclude it on one link, or separate the copies with target_topic"
            );
        }
    }
}

void judge_possibly_merged_registries(Judgement& judgement) {
    find_merged_registries(judgement, false);
}

void judge_links_to_self(Judgement& judgement) {
    for (const Link& link : judgement.topology().all_flows()) {
        if (link.from.value != link.to.value || link.from.value.empty()) continue;
        judgement.find(
            link.to.mark,
            "link " + link.name.value,
            "it leads from " + link.from.value + " to itself",
            "name another cluster"
        );
    }
}

void judge_empty_links(Judgement& judgement) {
    for (const Link& link : judgement.topology().links) {
        if (link.topics.include.empty() || find_name({source_topics(link)})) continue;
        judgement.find(
            link.topics.mark,
            "link " + link.name.value,
            "its exclude patterns leave no topic",
            "correct the patterns, or remove the link"
        );
    }
}

void judge_loops(Judgement& judgement) {
    CircleSearch(judgement).run();
}

void judge_two_owners(Judgement& judgement) {
    const auto judge_two = [&](const Inflow& earlier, const Inflow& later) {
        const bool replica = earlier.kind == LinkKind::kReplica || later.kind == LinkKind::kReplica;
        const bool same_source = share_a_source(earlier, later);
        if (!replica && !same_source) return;
        std::optional<std::string> name = find_name({earlier.topics_there, later.topics_there});
        // Two aggregates from one cluster may meet in one topic, not replicate one topic twice.
        if (name && !replica) name = find_name({source_topics(earlier), source_topics(later)});
        if (!name) return;
        judgement.find(
            later.topics.mark,
            "link " + later.name.value,
            "topics such as '" + *name + "' are " +
                (replica ? "also written at " + later.to.value + " by link "
                         : "also replicated to " + later.to.value + " by link ") +
                earlier.name.value,
            advice_on_two_owners(judgement.topology(), earlier, later)
        );
    };
    each_pair_into_one_cluster(judgement, is_any_link, judge_two);
}

void judge_overwritten_groups(Judgement& judgement) {
    const auto has_groups = [](const Link& link) { return !link.groups.include.empty(); };
    const auto judge_two = [&](const Inflow& earlier, const Inflow& later) {
        if (!may_overlap(earlier.groups_there, later.groups_there)) return;
        const auto name = find_name({earlier.groups_there, later.groups_there});
        if (!name) return;
        // Positions of different topics do not touch each other.
        if (!find_name({earlier.topics_there, later.topics_there})) return;
        judgement.find(
            later.groups.mark,
            "link " + later.name.value,
            "offsets of groups such as '" + *name + "' are also written at " + later.to.value +
                " by link " + earlier.name.value,
            "give one of the links a group_prefix, or exclude the groups on one"
        );
    };
    each_pair_into_one_cluster(judgement, has_groups, judge_two);
}

void judge_replicas_in_kafka(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Link& link : topology.links) {
        const Cluster* target = topology.find_cluster(link.to.value);
        if (target == nullptr || target->kind != ClusterKind::kKafka) continue;
        if (link.kind != LinkKind::kReplica) continue;
        judgement.find(
            link.to.mark,
            "link " + link.name.value,
            "cluster " + target->name.value +
                " is Apache Kafka, which assigns offsets and leader epochs itself",
            "group offsets are translated; applications that store offsets themselves need a "
            "Sealane standby"
        );
    }
}

void judge_rights_to_others(Judgement& judgement) {
    const auto judge_two = [&](const Inflow& earlier, const Inflow& later) {
        if (!earlier.acls && !later.acls) return;
        const auto name = find_name({earlier.topics_there, later.topics_there});
        if (!name) return;
        const Link& link = later.acls ? later : earlier;
        const Link& other = later.acls ? earlier : later;
        judgement.find(
            link.acls_mark,
            "link " + link.name.value,
            "a principal that may read topics such as '" + *name + "' at " + link.from.value +
                " would also read what link " + other.name.value + " replicates",
            "separate them with target_topic, or remove acls"
        );
    };
    each_pair_into_one_cluster(judgement, is_any_link, judge_two);
}

// The mirror restores an override only after some seconds, in which a shorter retention deletes.
void judge_contested_settings(Judgement& judgement) {
    const auto check = [&judgement](const Inflow& link, const Inflow& other, bool is_later) {
        for (const auto& [key, value] : link.topic_policy.overrides) {
            const auto theirs = other.topic_policy.overrides.find(key);
            const bool overrides = theirs != other.topic_policy.overrides.end();
            const bool conflicts = overrides ? is_later && theirs->second != value
                                             : other.topic_policy.replicates(key);
            if (!conflicts) continue;
            const auto name = find_name({link.topics_there, other.topics_there});
            if (!name) return;
            judgement.find(
                link.topic_config_mark,
                "link " + link.name.value,
                "it sets " + key + " of topics such as '" + *name + "' to " + value +
                    ", but link " + other.name.value +
                    (overrides ? " sets it to " + theirs->second : " replicates it from its source"
                    ),
                "give both links the same override, or exclude the setting on the other link"
            );
        }
    };
    const auto is_aggregate = [](const Link& link) { return link.kind != LinkKind::kReplica; };
    const auto judge_two = [&](const Inflow& earlier, const Inflow& later) {
        check(earlier, later, false);
        check(later, earlier, true);
    };
    each_pair_into_one_cluster(judgement, is_aggregate, judge_two);
    judge_overrides_of_listed_topics(judgement);
}

}  // namespace sealane::topology
