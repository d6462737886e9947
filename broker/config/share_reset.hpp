#pragma once
// The group setting share.auto.offset.reset: where a share group starts in a partition.

#include <cstdint>
#include <optional>
#include <string_view>

namespace sealane::broker {

struct ShareReset {
    enum class To : std::uint8_t { kLatest, kEarliest, kAge };
    To to = To::kLatest;
    std::int64_t age_ms = 0;  // with kAge, the group starts at the first record that is not older
    friend bool operator==(const ShareReset&, const ShareReset&) = default;
};

// Accepts latest, earliest, and by_duration: with an ISO 8601 duration of days, hours, minutes and
// seconds, such as P1DT2H or PT0.5S. Returns nothing for any other text.
[[nodiscard]] std::optional<ShareReset> parse_share_reset(std::string_view text);

}  // namespace sealane::broker
