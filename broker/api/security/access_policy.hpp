#pragma once
// The cluster's access policy: its record in the metadata, its API, and what it means for a peer.

#include "broker/api/registry.hpp"
#include "broker/api/services.hpp"

namespace sealane::broker {

void register_access_policy_api(ApiRegistry& registry, Services& services);

// Keeps Access and the roles in the broker's configuration as the stored policy says.
class PolicyFollower {
 public:
    // Returns whether the policy has changed. `config` is the one that `services` refers to.
    [[nodiscard]] bool follow(Services& services, BrokerConfig& config);

 private:
    BufferSlice followed_;
};

// Fails if the principal is revoked, or is that of a broker or mirror on a retired host.
[[nodiscard]] Status check_not_revoked(
    const Services& services, std::string_view principal, std::string_view address
);

}  // namespace sealane::broker
