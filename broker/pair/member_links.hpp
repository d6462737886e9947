#pragma once
// What the writer's view means for the links that fill a member of a pair with a far standby.
// Deciders.

#include "broker/failover/link_state.hpp"
#include "broker/pair/pair_view.hpp"

namespace sealane::broker {

// Clients ignore a leader epoch below one that they have seen. A partition without new records
// tells its copy nothing of the writer's epochs, so the links remember the writer's range.
[[nodiscard]] Result<Records> remember_writer_epoch(
    const Image& image, const PairConfig& pair, LeaderEpoch newest
);

// The originals of the copies from across the far link that the writer's view does not have.
[[nodiscard]] std::vector<Uuid> topics_missing_at(
    const kafka::PairView& writer, const Image& image, const PairConfig& pair
);

}  // namespace sealane::broker
