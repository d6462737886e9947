#pragma once
// The standby's part in a failover that the witness grants: whether it could take over, and the
// record of having done so. Deciders.

#include "broker/failover/link_state.hpp"
#include "common/base/time.hpp"
#include "common/kafka/messages/mirror_lease.hpp"

#include <functional>
#include <string>

namespace sealane::broker {

inline constexpr std::string_view kStandbyMemoryFamily = "standby-memory";

[[nodiscard]] kafka::StandbyMemory standby_memory_of(const Image& image, const LinkState& link);
// Counts a lease that the standby gives its primary.
[[nodiscard]] Result<Records> count_given_lease(const Image& image, const LinkState& link);
// Stores the witness's hold and out-of-sync note, unless the standby knows later ones.
[[nodiscard]] Result<Records> remember_witness(
    const Image& image, const LinkState& link, const kafka::WitnessRecord& record
);

// The epoch that the link's target would take. None if the target is not a standby with a witness.
[[nodiscard]] kafka::StandbyClaim claim_of(const LinkState& link);

// Why the standby should not take over by itself now; empty if it may. `min_insync` returns a
// topic's min.insync.replicas setting.
[[nodiscard]] std::string takeover_obstacle(
    const Image& image,
    const LinkState& link,
    const std::function<std::int32_t(const TopicState&)>& min_insync
);

// Begins the forced promotion that the witness has granted. It changes nothing if the link has left
// the state for which the grant was made, so any number of mirrors may repeat it.
[[nodiscard]] Result<Records> take_over(
    const Image& image, const LinkState& link, const kafka::Takeover& takeover
);

// Records when a failover has ended.
[[nodiscard]] Result<Records> record_opening(
    const Image& image, std::string_view link, WallTime now
);

// Records what the rejoin after the failover of that epoch has found. A rerun cannot lower it.
[[nodiscard]] Result<Records> record_comparison(
    const LinkState& link, const kafka::AlterMirrorLeaseRequest& finding, WallTime now
);

}  // namespace sealane::broker
