#pragma once
// The authority epoch of a replica link says which cluster is the primary. Even epochs belong to
// the link's source and odd ones to its target, so two clusters that take over without hearing from
// each other never take the same epoch. The higher epoch wins.

#include <compare>
#include <cstdint>

namespace sealane {

struct AuthorityEpoch {
    std::int32_t value = 0;

    [[nodiscard]] constexpr bool target_writes() const { return value % 2 != 0; }
    [[nodiscard]] constexpr bool source_writes() const { return !target_writes(); }
    // This epoch if it belongs to the source, otherwise the next one.
    [[nodiscard]] constexpr AuthorityEpoch of_source() const {
        return {target_writes() ? value + 1 : value};
    }
    // The lowest epoch of the target above this one.
    [[nodiscard]] constexpr AuthorityEpoch next_of_target() const {
        return {of_source().value + 1};
    }
    friend constexpr auto operator<=>(AuthorityEpoch, AuthorityEpoch) = default;
};

}  // namespace sealane
