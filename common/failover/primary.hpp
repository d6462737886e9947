#pragma once
// Which of two clusters is the primary.

#include "common/failover/authority_order.hpp"

#include <cstdint>
#include <optional>

namespace sealane::failover {

// What one cluster's links and fences say about it.
struct Standing {
    bool is_primary = false;
    // The sum of the authority epochs that it knows. It rises with each change of the primary.
    // With a far standby, it is a period as in authority_order.hpp.
    std::int32_t authority = 0;
};

enum class Primary : std::uint8_t { kFirst, kSecond, kNeither };

// A cluster without a standing is silent. It counts as the primary unless the other cluster shows
// otherwise. `first` wins a tie, because a standby that no link has reached accepts writes too.
[[nodiscard]] constexpr Primary primary_of(
    std::optional<Standing> first, std::optional<Standing> second
) {
    const Standing assumed = first.value_or(Standing{true, 0});
    if (!second) return assumed.is_primary ? Primary::kFirst : Primary::kSecond;
    if (!assumed.is_primary) return second->is_primary ? Primary::kSecond : Primary::kNeither;
    const bool is_later = is_superseded(assumed.authority, second->authority);
    return second->is_primary && is_later ? Primary::kSecond : Primary::kFirst;
}

}  // namespace sealane::failover
