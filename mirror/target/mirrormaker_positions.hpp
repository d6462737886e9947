#pragma once
// Where MirrorMaker 2 stopped: Connect keeps for each source partition the offset of the last
// record that it has carried, in a topic of its own at the target. A key is a JSON list of the
// connector's name and {"cluster", "topic", "partition"}, a value {"offset"}; the newest one holds.

#include "common/client/cluster_client.hpp"
#include "common/kafka/records/record.hpp"
#include "mirror/config/mirror_config.hpp"

#include <map>
#include <optional>

namespace sealane::mirror {

// The next offset of every source partition.
using MirrorMakerPositions = std::map<TopicPartition, Offset>;

// The records of other connectors and other source clusters change nothing.
void apply_connect_offset(
    MirrorMakerPositions& positions, const MirrorMakerBefore& before, const kafka::Record& record
);

// kUnknownTopicOrPartition: the target has no such topic. kNotFound: nothing in it is of the
// source.
[[nodiscard]] runtime::Task<Result<MirrorMakerPositions>> read_mirrormaker_positions(
    client::ClusterClient& target, MirrorMakerBefore before, Instant deadline
);

}  // namespace sealane::mirror
