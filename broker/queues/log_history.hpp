#pragma once
// Whether a log still has the records that a share group has worked through. An unclean election, a
// failover and a rejoin all truncate a log and reuse its offsets. The leader epochs show where, as
// they do for a consumer (KIP-320).

#include "broker/log/epoch_cache.hpp"

namespace sealane::broker::queues {

// The epoch of the last record below `end`, and where it begins. Both are -1 if that is unknown.
[[nodiscard]] EpochStart last_epoch_below(const EpochCache& epochs, Offset end);

// The offset up to which this log agrees with the one that `seen` was taken from.
[[nodiscard]] Offset common_end(const EpochCache& epochs, Offset log_end, EpochStart seen);

}  // namespace sealane::broker::queues
