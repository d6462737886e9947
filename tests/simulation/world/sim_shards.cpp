#include "tests/simulation/world/sim_shards.hpp"

#include <boost/asio/post.hpp>

namespace sealane::simulation {

SimShards::SimShards(Simulator& simulator, const std::function<void(Instant)>& rearm)
    : simulator_(simulator) {
    const ShardId shards = simulator.shards();
    for (ShardId shard = 0; shards > 1 && shard < shards; ++shard)
        queues_.emplace_back(simulator.executor(), rearm).join(*this, shard);
    queues_.emplace_back(simulator.executor(), rearm);
    if (shards > 1) queues_.back().join(*this, runtime::kEveryShard);
}

void SimShards::send(ShardId to, runtime::WaitQueue::Message message) {
    const Route route{runtime::this_shard(), to};
    auto& waiting = messages_[route];
    waiting.push_back(std::move(message));
    if (waiting.size() == 1) schedule(route);
}

void SimShards::ask_for_turn(ShardId shard) {
    boost::asio::post(simulator_.executor(), [this, shard, alive = std::weak_ptr(alive_)] {
        if (!alive.expired()) waits(shard).take_turn();
    });
}

void SimShards::resume() {
    paused_ = false;
    for (const auto& [route, waiting] : messages_) schedule(route);
}

// Now and then a thread is descheduled for longer than a round trip in its cluster takes.
void SimShards::schedule(Route route) {
    Rng& rng = simulator_.rng();
    const std::chrono::microseconds delay(rng.between(1, rng.below(100) == 0 ? 10'000 : 100));
    simulator_.schedule(simulator_.now() + delay, [this, route, alive = std::weak_ptr(alive_)] {
        if (alive.expired() || paused_) return;
        const runtime::ShardScope scope(route.second);
        for (auto& message : std::exchange(messages_[route], {})) message();
    });
}

void SimShards::expire(Instant now) {
    for (runtime::WaitQueue& queue : queues_) queue.expire(now);
}

Instant SimShards::next_deadline() const {
    Instant next = Instant::never();
    for (const runtime::WaitQueue& queue : queues_) next = std::min(next, queue.next_deadline());
    return next;
}

std::size_t SimShards::size() const {
    std::size_t total = 0;
    for (const runtime::WaitQueue& queue : queues_) total += queue.size();
    for (const auto& [route, waiting] : messages_) total += waiting.size();
    return total;
}

void SimShards::drop_all() {
    for (runtime::WaitQueue& queue : queues_) queue.drop_all();
    (void)std::exchange(messages_, {});
}

}  // namespace sealane::simulation
