#pragma once
// Where the partitions of an aggregate link's source are at its target. With `partitions: spread`,
// only the origin maps tell.

#include "topology/links/link_lag.hpp"

namespace sealane::topology {

struct PlacedCopy {
    PartitionId partition;  // at the target
    Offset next;            // the source offset from which it continues
};

// By source partition. `topics` have the IDs under which the target knows them.
[[nodiscard]] inline std::map<TopicPartition, PlacedCopy> find_placed_copies(
    const Link& link,
    const std::string& source_id,
    const std::vector<client::TopicInfo>& topics,
    const std::map<TopicPartition, kafka::MirrorPositionsResponse::Partition>& positions
) {
    std::map<TopicPartition, PlacedCopy> placed;
    if (link.kind != LinkKind::kAggregate) return placed;
    const config::TopicNaming naming = link.naming();
    for (const client::TopicInfo& topic : topics) {
        const std::string name = naming.target_of(topic.name);
        for (auto log = positions.lower_bound({name, PartitionId(0)});
             log != positions.end() && log->first.topic == name;
             ++log)
            for (const auto& one : log->second.origins)
                if (one.origin.topic_id == topic.id && one.origin.topic_name == topic.name &&
                    (link.or_from || one.origin.cluster_id == source_id))
                    placed.try_emplace(
                        {topic.name, one.origin.partition_index},
                        log->first.partition,
                        one.next_source_offset
                    );
    }
    return placed;
}

}  // namespace sealane::topology
