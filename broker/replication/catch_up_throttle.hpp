#pragma once
// CatchUpThrottle: how fast throttled replicas may catch up, on either side (KIP-73:
// follower.replication.throttled.rate and leader.replication.throttled.rate). It counts bytes and
// not time, and is given the rate with each call, so that a new rate applies at once. A decider.

#include "broker/metadata/image.hpp"
#include "common/base/time.hpp"

#include <cstddef>
#include <cstdint>

namespace sealane::broker {

// Rates are bytes per second; 0 is no limit.
class CatchUpThrottle {
 public:
    // The most that one fetch should copy: 250 ms of the rate. A batch is never split.
    [[nodiscard]] static std::size_t portion(std::int64_t rate);
    // Records that `bytes` were copied.
    void spend(Instant now, std::size_t bytes, std::int64_t rate);
    // When copying may continue; not after `now` if it may at once.
    [[nodiscard]] Instant free_at(Instant now, std::int64_t rate) const;

 private:
    [[nodiscard]] double debt_at(Instant now, std::int64_t rate) const;

    double debt_ = 0;  // bytes copied ahead of the rate; negative: unused allowance
    Instant updated_;
};

// Whether the follower's rate applies to `follower` while it is out of sync: the topic lists it in
// follower.replication.throttled.replicas, or has no list and the follower is copied from scratch:
// a reassignment adds it, its broker has a new disk, or its log is lost.
[[nodiscard]] bool is_follower_throttled(
    const Image& image, const TopicState& topic, PartitionId partition, BrokerId follower
);
// The same for the leader's rate and leader.replication.throttled.replicas, which lists leaders.
[[nodiscard]] bool is_leader_throttled(
    const Image& image,
    const TopicState& topic,
    PartitionId partition,
    BrokerId leader,
    BrokerId follower
);

}  // namespace sealane::broker
