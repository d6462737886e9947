#include "tests/simulation/world/sim_loops.hpp"

namespace sealane::simulation {

void SimLoops::send(ShardId from, ShardId to, Message message) {
    std::shared_ptr<Way>& way = ways_[{from, to}];
    if (!way) way = std::make_shared<Way>();
    way->push_back(std::move(message));
    if (way->size() == 1) schedule(way);
}

void SimLoops::resume() {
    paused_ = false;
    for (const auto& [between, way] : ways_) schedule(way);
}

void SimLoops::schedule(const std::shared_ptr<Way>& way) {
    const std::chrono::microseconds delay(simulator_.rng().between(1, 200));
    simulator_.schedule(simulator_.now() + delay, [this, weak = std::weak_ptr(way)] {
        const auto alive = weak.lock();
        if (!alive || paused_) return;
        for (Message& message : std::exchange(*alive, {})) message();
    });
}

}  // namespace sealane::simulation
