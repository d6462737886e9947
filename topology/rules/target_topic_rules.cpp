// Whether a link can give its target topics the names, replicas and settings that it asks for.

#include "topology/model/name_sets.hpp"
#include "topology/rules/rule_functions.hpp"

#include <utility>

namespace sealane::topology {
namespace {

void judge_renames_of(const Link& link, Judgement& judgement) {
    const config::TopicNaming naming = link.naming();
    const NameSet sources = source_topics(link);
    std::vector<std::size_t> used;
    for (std::size_t rule = 0; rule < naming.rules().size(); ++rule) {
        const config::RenameRule& applied = naming.rules()[rule];
        if (!find_name({sources, names_of_rule(naming, rule)})) {
            if (rule < link.renames.size())
                judgement.find(
                    link.rename_mark,
                    "link " + link.name.value,
                    "the rule for '" + applied.from + "' matches none of its topics",
                    "correct the rule, or remove it"
                );
            continue;
        }
        for (const std::size_t earlier : used) {
            if (applied.has_fixed_target() && naming.rules()[earlier].has_fixed_target()) continue;
            const auto name =
                find_name({renamed(sources, naming, earlier), renamed(sources, naming, rule)});
            if (!name) continue;
            const auto source_of = [&name](const config::RenameRule& one) {
                if (one.has_fixed_target()) return one.from;
                return config::RenameRule{one.to, one.from}.apply(*name).value_or(one.from);
            };
            judgement.find(
                link.rename_mark,
                "link " + link.name.value,
                "topics such as '" + source_of(naming.rules()[earlier]) + "' and '" +
                    source_of(applied) + "' would both be named '" + *name + "' at " +
                    link.to.value,
                "exclude one of them, or choose names that keep them apart"
            );
        }
        used.push_back(rule);
    }
}

void judge_listed_topics_of(const Link& link, const Cluster& target, Judgement& judgement) {
    const NameSet filled = target_topics(link);
    for (const WantedTopic& topic : target.topics) {
        for (const auto& [key, value] : link.topic_policy.overrides) {
            const auto listed = topic.config.find(key);
            if (listed == topic.config.end() || listed->second == value) continue;
            if (!find_name({filled, NameSet::just(topic.name.value)})) break;
            judgement.find(
                link.topic_config_mark,
                "link " + link.name.value,
                "it sets " + key + " of topic '" + topic.name.value + "' to " + value +
                    ", but the topic's entry under " + target.name.value + " sets it to " +
                    listed->second,
                "remove one of the two values"
            );
        }
    }
}

}  // namespace

void judge_renames(Judgement& judgement) {
    for (const Link& link : judgement.topology().links)
        if (!link.renames.empty()) judge_renames_of(link, judgement);
}

void judge_link_replication_factors(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Link& whole : topology.links) {
        for (const Link& link : whole.per_target()) {
            const Cluster* target = topology.find_cluster(link.to.value);
            if (target == nullptr || target->kind != ClusterKind::kSealane) continue;
            const std::int16_t replicas = link.topic_policy.replication_factor;
            if (std::cmp_less_equal(replicas, target->brokers.size())) continue;
            judgement.find(
                link.replication_factor_mark,
                "link " + link.name.value,
                "cluster " + link.to.value + " has fewer than " + std::to_string(replicas) +
                    " brokers",
                "lower replication_factor, or add brokers"
            );
        }
    }
}

void judge_overrides_of_listed_topics(Judgement& judgement) {
    const Topology& topology = judgement.topology();
    for (const Link& whole : topology.links) {
        if (whole.kind != LinkKind::kAggregate || whole.topic_policy.overrides.empty()) continue;
        for (const Link& link : whole.per_target())
            if (const Cluster* target = topology.find_cluster(link.to.value))
                judge_listed_topics_of(link, *target, judgement);
    }
}

}  // namespace sealane::topology
