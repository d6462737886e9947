#pragma once
// SimShards: the shards of a simulated process. Messages between them take a time that the seed
// draws, and wait while the process is paused.

#include "common/runtime/shards.hpp"
#include "tests/simulation/world/simulator.hpp"

#include <deque>
#include <map>
#include <memory>
#include <vector>

namespace sealane::simulation {

class SimShards final : public runtime::Shards {
 public:
    using ShardId = runtime::ShardId;

    SimShards(Simulator& simulator, const std::function<void(Instant)>& rearm);

    void pause() { paused_ = true; }
    void resume();
    // These four do for all shards what WaitQueue does for one. Messages count as waits.
    void expire(Instant now);
    [[nodiscard]] Instant next_deadline() const;
    [[nodiscard]] std::size_t size() const;
    void drop_all();

    [[nodiscard]] ShardId count() const override { return count_; }
    [[nodiscard]] runtime::WaitQueue& waits(ShardId shard) override {
        return shard == runtime::kEveryShard ? queues_.back() : queues_.at(shard);
    }
    void send(ShardId to, runtime::WaitQueue::Message message) override;
    void ask_for_turn(ShardId shard) override;
    [[nodiscard]] bool is_turn_over() const override { return false; }
    [[nodiscard]] Duration cpu_time(ShardId /*shard*/) const override { return {}; }
    [[nodiscard]] Duration paused_time() const override { return {}; }

 private:
    using Route = std::pair<ShardId, ShardId>;
    // Lets all that is on it arrive soon.
    void schedule(Route route);

    Simulator& simulator_;
    ShardId count_ = simulator_.shards();
    std::deque<runtime::WaitQueue> queues_;
    std::map<Route, std::vector<runtime::WaitQueue::Message>> messages_;
    bool paused_ = false;
    std::shared_ptr<bool> alive_ = std::make_shared<bool>();
};

}  // namespace sealane::simulation
