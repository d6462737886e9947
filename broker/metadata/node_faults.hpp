#pragma once
// NodeFaults: what one node knows about its cluster beyond the metadata, which cannot change while
// the quorum is lost.

#include "common/base/ids.hpp"

#include <map>
#include <set>

namespace sealane::broker {

struct NodeFaults {
    enum class Fault : std::uint8_t { kAbsent, kDiskStalled, kDiskFull, kMetadataFailed };
    std::map<BrokerId, Fault> of_nodes;
    bool has_controller = true;
    std::map<TopicPartition, std::set<BrokerId>> offline_logs = {};
    friend bool operator==(const NodeFaults&, const NodeFaults&) = default;
};

}  // namespace sealane::broker
