#pragma once
// The partitions and offsets that --partition, --offset and --until choose, in the notations of
// Sealane, rpk and kcat.

#include "common/client/fetch_positions.hpp"
#include "topology/cli/cluster_session.hpp"

#include <map>
#include <optional>
#include <set>

namespace sealane::topology {

struct OffsetChoice {
    client::StartAt place;
    std::int64_t shift = 0;  // offsets from there
};
// "beginning", "end", "42", "+2" (after the beginning), "-5" (before the end), a time such as
// "2026-12-01T08:00Z", "@UNIX_TIME" in seconds or a finer unit, or "@-1h" (an hour before `now`).
[[nodiscard]] Result<OffsetChoice> parse_offset_choice(const std::string& text, WallTime now);

struct OffsetRange {
    OffsetChoice from;
    std::optional<OffsetChoice> until = std::nullopt;
};
// The same, or "FROM:UNTIL", of which either may be missing. In "@FROM:UNTIL" both are times, and
// UNTIL may be a duration after FROM.
[[nodiscard]] Result<OffsetRange> parse_offset_range(const std::string& text, WallTime now);

// Whether --isolation asks for committed records only. Partitions then end at their last stable
// offset.
[[nodiscard]] bool reads_committed_only(const Invocation& invocation);

// The result is between the start and the end of the log.
[[nodiscard]] Offset shifted_within(Offset from, std::int64_t shift, Offset start, Offset end);

using PartitionOffsets = std::map<TopicPartition, Offset>;
// An offset that a partition does not have becomes its nearest one.
[[nodiscard]] runtime::Task<Result<PartitionOffsets>> find_offsets(
    ClusterSession& session, std::vector<TopicPartition> partitions, OffsetChoice choice
);

// Whether --partition names the partition, or is not given.
[[nodiscard]] bool is_chosen_partition(const Invocation& invocation, PartitionId partition);
// The chosen partitions of the topics. It fails if a topic lacks one that --partition names.
[[nodiscard]] runtime::Task<Result<std::vector<TopicPartition>>> chosen_partitions_of(
    ClusterSession& session, std::vector<std::string> topics
);
// The other partitions of the topics that `partitions` belong to. A topic that cannot be
// described has none.
[[nodiscard]] runtime::Task<std::vector<TopicPartition>> other_partitions(
    ClusterSession& session, std::set<TopicPartition> partitions
);

}  // namespace sealane::topology
