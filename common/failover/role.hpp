#pragma once
// What a cluster is to its partner over one replica link. Roles are derived from the records of
// links and fences, and are not stored.
//
// The link's target:
//
//   Standby <--> CatchingUp --> TakingOver --> Primary --> Fenced --> Rejoining --> Standby
//    |  ^                        ^      ^                    |
//    |  +--- fail over, abort ---+      +----- fail over ----+
//    +--> Detaching --> Detached
//
// The link's source:
//
//   Primary <--> HandingOver --> Fenced <--> Primary

#include "common/failover/authority_epoch.hpp"

#include <cstdint>

namespace sealane::failover {

struct Role {
    enum class Kind : std::uint8_t {
        kStandby,
        kCatchingUp,  // in a switchover, it waits for the primary's last records
        kTakingOver,  // it waits for leases to expire, and for its leaders to open their logs
        kPrimary,
        kHandingOver,  // in a switchover, it refuses writes while the standby catches up
        kFenced,       // the other cluster has taken over
        kRejoining,    // its leaders truncate their logs
        kDetaching,    // as kTakingOver, but the source is not fenced
        kDetached,     // both clusters accept writes, as independent copies
    };
    Kind kind = Kind::kStandby;
    AuthorityEpoch epoch;

    friend bool operator==(const Role&, const Role&) = default;
};

}  // namespace sealane::failover
