#pragma once
// Orders the periods in which the members of a pair are its primary. A period's number has two
// parts: the turn of the far link (far_role.hpp), and the count that the near clusters keep between
// themselves. Without a far standby the turn is 0, so the number is that count.

#include "common/failover/authority_epoch.hpp"

#include <algorithm>
#include <cstdint>

namespace sealane::failover {

inline constexpr std::int32_t kPeriodsOfOneTurn = 1 << 16;

[[nodiscard]] constexpr std::int32_t period_in_turn(AuthorityEpoch turn, std::int32_t near) {
    return std::clamp(turn.value, 0, INT32_MAX / kPeriodsOfOneTurn - 1) * kPeriodsOfOneTurn + near;
}

// Whether `other` is certainly the later period. Between near clusters, a lower turn alone proves
// nothing: the cluster may have been rebuilt, or the far standby removed. Nor does a lower count in
// a higher turn, because both clusters may have been rebuilt from the far standby.
[[nodiscard]] constexpr bool is_superseded(std::int32_t period, std::int32_t other) {
    const AuthorityEpoch turn{period / kPeriodsOfOneTurn};
    const AuthorityEpoch other_turn{other / kPeriodsOfOneTurn};
    if (turn.target_writes() || other_turn.target_writes()) return turn < other_turn;
    return turn <= other_turn && period % kPeriodsOfOneTurn < other % kPeriodsOfOneTurn;
}

// Whether `period` takes the place of the one that was stored.
[[nodiscard]] constexpr bool replaces_period(std::int32_t period, std::int32_t stored) {
    return period != stored && !is_superseded(period, stored);
}

}  // namespace sealane::failover
