#pragma once
// Leader epochs of a log that two clusters take turns at. Each begins its turn at a multiple of
// kEpochsOfOneTurn that only it uses, so that equal epochs always mean the same records
// (broker/failover/promotion_plan.hpp).

#include "broker/log/epoch_cache.hpp"
#include "common/kafka/messages/epochs_of_turn.hpp"

namespace sealane::broker {

using kafka::kEpochsOfOneTurn;

// Where the turn of `epoch` begins; kNoOffset: no other cluster wrote the log before.
[[nodiscard]] Offset turn_start(const EpochCache& epochs, LeaderEpoch epoch);

}  // namespace sealane::broker
