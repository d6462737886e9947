#include "topology/model/crossing_records.hpp"

#include <algorithm>

namespace sealane::topology {

config::RecordRules crossing_rules_of(
    const Topology& topology, const Link& link, const Text& from, const Text& to
) {
    const std::string_view source = topology.domain_of(from.value);
    const std::string_view target = topology.domain_of(to.value);
    config::RecordRules rules;
    for (const Crossing& crossing : topology.crossings) {
        if (crossing.records.empty() || crossing.from.value != source ||
            crossing.to.value != target)
            continue;
        for (const config::RecordRule& rule : crossing.records)
            if (find_name({source_topics(link), topics_of_rule(rule)})) rules.push_back(rule);
    }
    return rules;
}

void attach_record_rules(Topology& topology) {
    const bool has_rules = std::ranges::any_of(topology.crossings, [](const Crossing& one) {
        return !one.records.empty();
    });
    for (Link& link : topology.links) {
        if (link.kind != LinkKind::kAggregate && link.kind != LinkKind::kReplica) continue;
        // Validation refuses a link whose crossings disagree.
        config::RecordRules rules;
        for (const Text& from : link.sources())
            for (const Text& to : link.targets())
                if (has_rules && rules.empty()) rules = crossing_rules_of(topology, link, from, to);
        link.records.insert(link.records.begin(), rules.begin(), rules.end());
        if (!config::needs_hash_key(link.records)) continue;
        for (const Text& from : link.sources())
            if (const Domain* domain = topology.find_domain(topology.domain_of(from.value));
                domain != nullptr && !domain->hash_key.empty() &&
                topology.find_cluster(from.value) != nullptr)
                topology.find_cluster(from.value)->hash_key_file = domain->hash_key;
    }
}

}  // namespace sealane::topology
