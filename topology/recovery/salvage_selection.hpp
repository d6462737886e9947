#pragma once
// Which salvaged records a command is about, and which of them were produced before. Pure.

#include "common/kafka/records/record.hpp"
#include "topology/base/offset_set.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>

namespace sealane::topology {

// Empty sets and missing bounds select everything. Lower bounds are inclusive and upper bounds
// exclusive. Offsets are those that the records had at the old primary.
struct SalvageFilter {
    std::set<std::string> topics;
    std::set<PartitionId> partitions;
    std::optional<Offset> from_offset;
    std::optional<Offset> until_offset;
    std::optional<WallTime> from_time;
    std::optional<WallTime> until_time;

    [[nodiscard]] bool selects_topic(const std::string& topic) const;
    [[nodiscard]] bool selects(const TopicPartition& partition) const;
    [[nodiscard]] bool selects(const kafka::Record& record) const;
};

}  // namespace sealane::topology
