#include "broker/config/share_reset.hpp"

#include <cctype>
#include <string>

namespace sealane::broker {
namespace {

constexpr std::string_view kDecimalDigits = "0123456789";

// Removes a number with the unit `letter` from the front of `text`, and returns its milliseconds.
// If there is none, it leaves the text as it is and returns 0.
std::int64_t take_duration_part(std::string_view& text, char letter, std::int64_t unit_ms) {
    constexpr std::size_t kMostDigits = 10;  // so that the sum of all parts cannot overflow
    const std::size_t digits = text.find_first_not_of(kDecimalDigits);
    if (digits == 0 || digits > kMostDigits) return 0;
    const bool has_fraction = letter == 'S' && text[digits] == '.';
    const std::size_t end =
        has_fraction ? text.find_first_not_of(kDecimalDigits, digits + 1) : digits;
    if (end == std::string_view::npos || text[end] != letter) return 0;
    std::int64_t ms = 0;
    for (const char digit : text.substr(0, digits)) ms = ms * 10 + (digit - '0') * unit_ms;
    for (std::size_t at = digits + 1; at < end; ++at) {
        unit_ms /= 10;
        ms += (text[at] - '0') * unit_ms;
    }
    text.remove_prefix(end + 1);
    return ms;
}

}  // namespace

std::optional<ShareReset> parse_share_reset(std::string_view text) {
    if (text == "latest") return ShareReset{ShareReset::To::kLatest};
    if (text == "earliest") return ShareReset{ShareReset::To::kEarliest};
    constexpr std::string_view kByDuration = "by_duration:";
    if (!text.starts_with(kByDuration)) return std::nullopt;
    std::string upper(text.substr(kByDuration.size()));
    for (char& c : upper) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
    if (!upper.starts_with('P') || upper.ends_with('P') || upper.ends_with('T'))
        return std::nullopt;
    std::string_view rest = std::string_view(upper).substr(1);
    std::int64_t ms = take_duration_part(rest, 'D', 86'400'000);
    if (rest.starts_with('T')) {
        rest.remove_prefix(1);
        ms += take_duration_part(rest, 'H', 3'600'000);
        ms += take_duration_part(rest, 'M', 60'000);
        ms += take_duration_part(rest, 'S', 1'000);
    }
    if (!rest.empty()) return std::nullopt;
    return ShareReset{ShareReset::To::kAge, ms};
}

}  // namespace sealane::broker
