#pragma once
// ChangeFeed: lets watchers on any shard hear of the next change of something that one shard owns.
// Each is told on its own shard, and may also be told of a change that it has seen already.

#include "broker/replication/change_watchers.hpp"
#include "common/runtime/world.hpp"

#include <atomic>
#include <memory>

namespace sealane::broker {

class ChangeFeed {
 public:
    explicit ChangeFeed(runtime::World& world)
        : world_(world),
          count_(world.shard_count()),
          shards_(std::make_unique<OfShard[]>(count_)) {}

    [[nodiscard]] std::uint64_t changes() const { return changes_; }

    // Returns where to add a watcher before the next suspension, or null if changes() is no longer
    // `seen`.
    [[nodiscard]] ChangeWatchers* unless_changed(std::uint64_t seen) {
        OfShard& here = shards_[runtime::local_shard()];
        if (!here.is_watched) here.is_watched = true;
        return changes_ == seen ? &here.watchers : nullptr;
    }

    // The last call must come from kEveryShard, so that no watcher is left when the feed ends.
    void tell() {
        ++changes_;
        for (runtime::ShardId shard = 0; shard < count_; ++shard) {
            OfShard& there = shards_[shard];
            if (runtime::holds_shard(shard)) {
                there.watchers.tell();
            } else if (there.is_watched && there.is_watched.exchange(false)) {
                world_.waits().post(shard, [all = shards_, shard] { all[shard].watchers.tell(); });
            }
        }
    }

 private:
    struct OfShard {
        ChangeWatchers watchers;
        std::atomic<bool> is_watched = false;
    };

    runtime::World& world_;
    runtime::ShardId count_;
    std::shared_ptr<OfShard[]> shards_;
    std::atomic<std::uint64_t> changes_ = 0;
};

}  // namespace sealane::broker
