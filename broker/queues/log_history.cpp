#include "broker/queues/log_history.hpp"

#include <algorithm>

namespace sealane::broker::queues {

EpochStart last_epoch_below(const EpochCache& epochs, Offset end) {
    const auto after = std::ranges::lower_bound(epochs.entries(), end, {}, &EpochStart::start);
    return after == epochs.entries().begin() ? EpochStart{kNoLeaderEpoch, kNoOffset}
                                             : *std::prev(after);
}

Offset common_end(const EpochCache& epochs, Offset log_end, EpochStart seen) {
    if (seen.epoch == kNoLeaderEpoch) return log_end;
    const EpochEnd here = epochs.end_of(seen.epoch, log_end);
    const Offset end = here.end == kNoOffset ? log_end : std::min(here.end, log_end);
    // If this log lacks the epoch, it has none of that epoch's records.
    return here.epoch == seen.epoch ? end : std::min(end, std::max(seen.start, Offset(0)));
}

}  // namespace sealane::broker::queues
