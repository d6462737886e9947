#pragma once
// A log replaces a file before the first record of a leader epoch. A request that
// writes to many logs, one after the other, has them all do that side by side when it meets the
// first such log. A request that meets none pays nothing.

#include "broker/replication/partition_table.hpp"

#include <vector>

namespace sealane::broker {

[[nodiscard]] inline bool awaits_first_write(Partition& partition) {
    return !partition.closed() && !partition.log().is_ready_for_writes();
}

// One for each request and shard.
class FirstWrites {
 public:
    // Whether to call prepare() before writing to this partition.
    [[nodiscard]] bool is_due(Partition& partition) const {
        return !is_prepared_ && awaits_first_write(partition);
    }

    // `entries` names the member that lists a topic's partitions, and `written(topic, entry)`
    // returns the partition that an entry writes to, or null. What fails here is tried again by the
    // append, and reported there.
    template <class Topic, class Entry, class Written>
    [[nodiscard]] runtime::Task<void> prepare(
        runtime::World& world,
        const std::vector<Topic>& topics,
        std::vector<Entry> Topic::* entries,
        Written written
    ) {
        std::vector<PartitionPtr> partitions;
        for (const Topic& topic : topics)
            for (const Entry& entry : topic.*entries)
                if (PartitionPtr one = written(topic, entry)) partitions.push_back(std::move(one));
        return prepare(world, std::move(partitions));
    }
    [[nodiscard]] runtime::Task<void> prepare(
        runtime::World& world, std::vector<PartitionPtr> partitions
    );

 private:
    bool is_prepared_ = false;
};

}  // namespace sealane::broker
