#pragma once
// Which records the retention of a topic keeps.

#include "common/client/topic_settings.hpp"
#include "common/config/scalar.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

// The topic keeps every record with this timestamp or a later one. No value: it has
// retention.bytes.
[[nodiscard]] inline std::optional<WallTime> retained_since(
    const client::TopicSettings& settings, WallTime now
) {
    const auto limit = [&settings](const char* key) -> std::int64_t {
        const auto found = settings.find(key);
        return found == settings.end() ? -1 : config::parse_int(found->second.value).value_or(-1);
    };
    const auto policy = settings.find("cleanup.policy");
    if (policy != settings.end() && !policy->second.value.contains("delete")) return WallTime{0};
    if (limit("retention.bytes") >= 0) return std::nullopt;
    const std::int64_t millis = limit("retention.ms");
    return millis < 0 || millis > now.ms ? WallTime{0} : WallTime{now.ms - millis};
}

// The target must have every replicated record with this timestamp or a later one. No value: no
// time separates the records that it may lack, for example under `retention.bytes`. An unknown
// limit excuses nothing.
[[nodiscard]] inline std::optional<WallTime> required_since(
    const Link& link, const client::TopicSettings& retention, WallTime now
) {
    const auto retained = retained_since(retention, now);
    if (!retained || link.begin == "earliest") return retained;
    const auto begin = config::parse_time(link.begin);
    return begin ? std::optional(std::max(*begin, *retained)) : std::nullopt;
}

}  // namespace sealane::topology
