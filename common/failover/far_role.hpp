#pragma once
// Who writes in a pair with a far standby. The two near clusters decide between themselves which is
// their primary. Above that, the far link decides between them and the far standby.
//
// A  A turn is an authority epoch of the far link in which a side has begun to write: the near
//    clusters in even ones, and the far standby in odd ones.
// B  Only its own records let a cluster write. What it hears of a later turn can only stop it.
// C  Two sides write at once only after a failover, until the old one gets its fence or hears of
//    the later turn. No lease crosses the far link. tests/unit/broker/pair/far_roles_test.cpp
//    visits all states.

#include "common/failover/authority_epoch.hpp"

#include <cstdint>

namespace sealane::failover {

enum class FarSide : std::uint8_t { kNear, kFar };

// What one cluster's own links and fences say.
struct FarRole {
    FarSide side = FarSide::kNear;
    AuthorityEpoch turn;
    // False in the other side's turn, and while this side hands over or takes over.
    bool is_open = true;

    friend bool operator==(const FarRole&, const FarRole&) = default;
};

[[nodiscard]] constexpr FarSide side_of_turn(AuthorityEpoch turn) {
    return turn.target_writes() ? FarSide::kFar : FarSide::kNear;
}

// Whether the far link lets the cluster write, if `latest` is the highest turn that it knows of.
// A near cluster may have missed turns in which nobody needed it, or may have been rebuilt.
[[nodiscard]] constexpr bool may_write(FarRole role, AuthorityEpoch latest) {
    if (!role.is_open) return false;
    return role.side == FarSide::kFar ? latest == role.turn : latest.source_writes();
}

}  // namespace sealane::failover
