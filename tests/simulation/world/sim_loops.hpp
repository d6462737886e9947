#pragma once
// SimLoops: the shards of a simulated process. They share its WaitQueue, so a crash ends them all;
// messages between them take a time that the seed draws, and wait while the process is paused.

#include "common/runtime/loops.hpp"
#include "tests/simulation/world/simulator.hpp"

#include <map>
#include <memory>
#include <vector>

namespace sealane::simulation {

class SimLoops final : public runtime::Loops {
 public:
    using ShardId = runtime::ShardId;

    SimLoops(Simulator& simulator, runtime::WaitQueue& waits)
        : simulator_(simulator), waits_(waits) {}

    void pause() { paused_ = true; }
    void resume();

    [[nodiscard]] ShardId count() const override { return simulator_.shards(); }
    void send(ShardId from, ShardId to, Message message) override;
    [[nodiscard]] Duration spent(ShardId /*shard*/) const override { return {}; }
    [[nodiscard]] runtime::WaitQueue& waits(ShardId /*shard*/) override { return waits_; }
    void release(runtime::Stream& /*stream*/) override {}
    void adopt(runtime::Stream& /*stream*/, ShardId /*here*/) override {}

 private:
    using Way = std::vector<Message>;
    // Lets all that is on it arrive soon.
    void schedule(const std::shared_ptr<Way>& way);

    Simulator& simulator_;
    runtime::WaitQueue& waits_;
    std::map<std::pair<ShardId, ShardId>, std::shared_ptr<Way>> ways_;
    bool paused_ = false;
};

}  // namespace sealane::simulation
