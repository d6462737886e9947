#pragma once
// Flags such as --since, which take a time or an age.

#include "common/config/scalar.hpp"
#include "topology/cli/commands.hpp"

#include <algorithm>
#include <optional>

namespace sealane::topology {

// Empty if the flag is not given. It also accepts a time as the tables print it.
[[nodiscard]] inline Result<std::optional<WallTime>> past_time_flag(
    const CommandContext& context, const std::string& flag
) {
    if (!context.invocation.has(flag)) return std::nullopt;
    std::string text = context.invocation.text(flag);
    // Brokers read a negative time as a request for an end of the log.
    const auto at = [](std::int64_t ms) { return WallTime{std::max<std::int64_t>(0, ms)}; };
    if (const auto age = config::parse_duration(text))
        return at(context.world.wall().ms - to_ms(*age));
    if (text.ends_with(" UTC")) text.replace(text.rfind(' '), std::string::npos, "Z");
    std::ranges::replace(text, ' ', 'T');
    if (const auto time = config::parse_time(text)) return at(time->ms);
    return fail(
        ErrorCode::kBadConfig,
        "--" + flag + " is a duration such as 24h, or a time such as 2026-12-01T08:00Z"
    );
}

}  // namespace sealane::topology
