#pragma once
// Plans moves of replicas between the disks of one broker. A core.

#include "common/base/ids.hpp"
#include "common/base/result.hpp"

#include <map>
#include <string>
#include <vector>

namespace sealane::topology {

struct DiskLoad {
    std::string path;
    std::int64_t free_bytes = 0;
    std::map<TopicPartition, std::int64_t> replicas = {};  // their sizes
};
// The target directory of each replica that moves.
using DiskMoves = std::map<TopicPartition, std::string>;

// Places the replicas on `targets`. Fails with kNoSpace if they do not fit.
[[nodiscard]] Result<DiskMoves> plan_disk_drain(
    const std::map<TopicPartition, std::int64_t>& replicas, const std::vector<DiskLoad>& targets
);
// Evens out the share of each disk that its replicas use. No replica moves twice.
[[nodiscard]] DiskMoves plan_disk_balance(const std::vector<DiskLoad>& disks);

}  // namespace sealane::topology
