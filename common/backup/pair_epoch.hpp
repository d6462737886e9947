#pragma once
// PairEpoch: the authority with which a member of a pair has taken a point as the primary.

#include <algorithm>
#include <cstdint>
#include <optional>

namespace sealane::backup {

struct PairEpoch {
    // The sum of the authority epochs of the links between the near clusters. It is 0 at a far
    // standby.
    std::int32_t near_authority = 0;
    // As in failover::FarRole. It is empty if the pair had no far standby.
    std::optional<std::int32_t> far_turn = std::nullopt;

    // Without a far standby, the stored number is the near authority.
    static constexpr std::int32_t kPerTurn = 1 << 16;

    [[nodiscard]] constexpr std::int32_t stored() const {
        const std::int32_t turns = std::min(far_turn.value_or(-1), INT32_MAX / kPerTurn - 1) + 1;
        return turns * kPerTurn + std::min(near_authority, kPerTurn - 1);
    }
    // `stored` is not kNotPairPrimary.
    [[nodiscard]] static constexpr PairEpoch of(std::int32_t stored) {
        if (stored < kPerTurn) return {stored};
        return {stored % kPerTurn, stored / kPerTurn - 1};
    }
    [[nodiscard]] constexpr bool is_of_far_standby() const { return far_turn.value_or(0) % 2 == 1; }
};

}  // namespace sealane::backup
