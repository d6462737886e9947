#pragma once
// What the brokers report about their disks. Placement counts replicas where this has no figures.

#include "common/base/ids.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>

namespace sealane::placement {

struct Space {
    std::int64_t used = 0;  // by replicas
    std::int64_t free = 0;
    // The bytes of replicas up to which a broker is given more: 90 % of what it can hold.
    [[nodiscard]] std::int64_t limit() const { return (used / 10 + free / 10) * 9; }
};

class DiskUsage {
 public:
    // A partition is as large as its largest replica, because the others may still be catching up.
    void add_replica(const TopicPartition& id, std::int64_t bytes) {
        sizes_[id] = std::max(size_of(id), bytes);
    }
    // A negative `free` is unknown.
    void add_disk(BrokerId broker, std::int64_t used, std::int64_t free) {
        constexpr std::int64_t kLargestDisk = std::int64_t{1}
                                              << 52U;  // so that sums do not overflow
        if (free < 0) return;
        spaces_[broker].used += used;
        spaces_[broker].free += std::min(free, kLargestDisk);
    }
    [[nodiscard]] std::int64_t size_of(const TopicPartition& id) const {
        const auto found = sizes_.find(id);
        return found == sizes_.end() ? 0 : found->second;
    }
    [[nodiscard]] std::optional<Space> space_of(BrokerId broker) const {
        const auto found = spaces_.find(broker);
        return found == spaces_.end() ? std::nullopt : std::optional(found->second);
    }

 private:
    std::map<TopicPartition, std::int64_t> sizes_;
    std::map<BrokerId, Space> spaces_;
};

}  // namespace sealane::placement
