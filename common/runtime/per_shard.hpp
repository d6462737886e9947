#pragma once
// PerShard: one value for each shard, such as a cache or counters, which therefore needs no lock.

#include "common/base/assert.hpp"
#include "common/runtime/world.hpp"

#include <deque>
#include <ranges>

namespace sealane::runtime {

template <class T>
class PerShard {
    struct alignas(64) Slot {
        template <class... Arguments>
        explicit Slot(Arguments&... arguments) : value(arguments...) {}
        T value;
    };

 public:
    // Constructs each value from the same arguments.
    template <class... Arguments>
    explicit PerShard(World& world, Arguments&&... arguments) {
        for (ShardId shard = 0; shard < world.shard_count(); ++shard)
            slots_.emplace_back(arguments...);
    }

    [[nodiscard]] T& local() { return slots_[local_shard()].value; }
    [[nodiscard]] const T& local() const { return slots_[local_shard()].value; }
    [[nodiscard]] T& at(ShardId shard) {
        SEALANE_ASSERT(holds_shard(shard));
        return slots_.at(shard).value;
    }
    [[nodiscard]] auto all(this auto& self) {
        SEALANE_ASSERT(holds_shard(kEveryShard));
        return std::views::transform(self.slots_, &Slot::value);
    }

 private:
    std::deque<Slot> slots_;
};

}  // namespace sealane::runtime
