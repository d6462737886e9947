#pragma once
// Where the partitions of an aggregate link's source are at its target. With `partitions: spread`,
// only the origin maps tell.

#include "common/base/mutants.hpp"
#include "topology/links/link_lag.hpp"

namespace sealane::topology {

struct PlacedCopy {
    PartitionId partition;  // at the target
    Offset next;            // the source offset from which it continues
};

// By source partition. `topics` have the IDs under which the target knows them. `read_id` is the ID
// of the cluster that was read, and `bound_id` the one that the target expects, if any. The target
// knows a pair by the latter, and keeps the positions of the pair's earlier IDs too.
[[nodiscard]] inline std::map<TopicPartition, PlacedCopy> find_placed_copies(
    const Link& link,
    const std::string& read_id,
    const std::string& bound_id,
    const std::vector<client::TopicInfo>& topics,
    const std::map<TopicPartition, kafka::MirrorPositionsResponse::Partition>& positions
) {
    std::map<TopicPartition, PlacedCopy> placed;
    if (link.kind != LinkKind::kAggregate) return placed;
    const auto is_source = [&](const std::string& id) {
        if (!link.or_from) return id == read_id;
        return bound_id.empty() || id == bound_id || SEALANE_MUTANT("lag-of-earlier-origin");
    };
    const config::TopicNaming naming = link.naming();
    for (const client::TopicInfo& topic : topics) {
        const std::string name = naming.target_of(topic.name);
        for (auto log = positions.lower_bound({name, PartitionId(0)});
             log != positions.end() && log->first.topic == name;
             ++log)
            for (const auto& one : log->second.origins)
                if (one.origin.topic_id == topic.id && one.origin.topic_name == topic.name &&
                    is_source(one.origin.cluster_id))
                    placed.try_emplace(
                        {topic.name, one.origin.partition_index},
                        log->first.partition,
                        one.next_source_offset
                    );
    }
    return placed;
}

}  // namespace sealane::topology
