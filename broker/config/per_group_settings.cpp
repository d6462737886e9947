#include "broker/config/per_group_settings.hpp"

#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

constexpr std::string_view kOnlyStored = "Accepted without effect.";
constexpr std::size_t kLongestGroupValue = 1024;

constexpr auto kPerGroupRows = std::to_array<Setting>({
    {.topic = "consumer.assignment.interval.ms",
     .type = ConfigType::kInt,
     .unit = config::Unit::kMillis,
     .unkept = "1000",
     .meaning = kOnlyStored},
    {.topic = "consumer.heartbeat.interval.ms",
     .type = ConfigType::kInt,
     .unit = config::Unit::kMillis,
     .least = 1,
     .unkept = "5000",
     .meaning = "How often members that use the consumer protocol heartbeat."},
    {.topic = "consumer.session.timeout.ms",
     .type = ConfigType::kInt,
     .unit = config::Unit::kMillis,
     .least = 1,
     .unkept = "45000",
     .meaning = "The session timeout of members that use the consumer protocol."},
    {.topic = "errors.deadletterqueue.copy.record.enable",
     .type = ConfigType::kBoolean,
     .unkept = "false",
     .meaning = kOnlyStored},
    {.topic = "errors.deadletterqueue.topic.name", .meaning = kOnlyStored},
    {.topic = "share.assignment.interval.ms",
     .type = ConfigType::kInt,
     .unit = config::Unit::kMillis,
     .unkept = "1000",
     .meaning = kOnlyStored},
    {.topic = "share.auto.offset.reset", .unkept = "latest", .meaning = kOnlyStored},
    {.topic = "share.delivery.count.limit",
     .type = ConfigType::kInt,
     .least = 2,
     .unkept = "5",
     .meaning = kOnlyStored},
    {.topic = "share.heartbeat.interval.ms",
     .type = ConfigType::kInt,
     .unit = config::Unit::kMillis,
     .least = 1,
     .unkept = "5000",
     .meaning = kOnlyStored},
    {.topic = "share.isolation.level",
     .one_of = "read_committed|read_uncommitted",
     .unkept = "read_uncommitted",
     .meaning = kOnlyStored},
    {.topic = "share.partition.max.record.locks",
     .type = ConfigType::kInt,
     .least = 100,
     .unkept = "2000",
     .meaning = kOnlyStored},
    {.topic = "share.record.lock.duration.ms",
     .type = ConfigType::kInt,
     .unit = config::Unit::kMillis,
     .least = 1000,
     .unkept = "30000",
     .meaning = kOnlyStored},
    {.topic = "share.renew.acknowledge.enable",
     .type = ConfigType::kBoolean,
     .unkept = "true",
     .meaning = kOnlyStored},
    {.topic = "share.session.timeout.ms",
     .type = ConfigType::kInt,
     .unit = config::Unit::kMillis,
     .least = 1,
     .unkept = "45000",
     .meaning = kOnlyStored},
    {.topic = "streams.assignment.interval.ms",
     .type = ConfigType::kInt,
     .unit = config::Unit::kMillis,
     .unkept = "1000",
     .meaning = kOnlyStored},
    {.topic = "streams.assignor.name", .meaning = kOnlyStored},
    {.topic = "streams.heartbeat.interval.ms",
     .type = ConfigType::kInt,
     .unit = config::Unit::kMillis,
     .least = 1,
     .unkept = "5000",
     .meaning = kOnlyStored},
    {.topic = "streams.initial.rebalance.delay.ms",
     .type = ConfigType::kInt,
     .unit = config::Unit::kMillis,
     .unkept = "3000",
     .meaning = kOnlyStored},
    {.topic = "streams.num.standby.replicas",
     .type = ConfigType::kInt,
     .unkept = "0",
     .meaning = kOnlyStored},
    {.topic = "streams.rack.aware.assignment.tags",
     .type = ConfigType::kList,
     .meaning = kOnlyStored},
    {.topic = "streams.session.timeout.ms",
     .type = ConfigType::kInt,
     .unit = config::Unit::kMillis,
     .least = 1,
     .unkept = "45000",
     .meaning = kOnlyStored},
});

struct TimeoutBounds {
    std::int64_t least = 0;
    std::int64_t most = 0;
};

std::optional<TimeoutBounds> timeout_bounds(
    const ConsumerGroupOptions& broker, std::string_view key
) {
    if (key == kGroupSessionSetting)
        return TimeoutBounds{broker.min_session_timeout_ms, broker.max_session_timeout_ms};
    if (key == kGroupHeartbeatSetting)
        return TimeoutBounds{broker.min_heartbeat_interval_ms, broker.max_heartbeat_interval_ms};
    return std::nullopt;
}

}  // namespace

std::span<const Setting> per_group_settings() {
    return kPerGroupRows;
}

const Setting* find_group_setting(std::string_view key) {
    const auto found = std::ranges::find(kPerGroupRows, key, &Setting::name);
    return found == kPerGroupRows.end() ? nullptr : &*found;
}

Result<std::string> checked_group_value(
    const ConsumerGroupOptions& broker, std::string_view key, std::string_view value
) {
    const auto wrong = [key](const std::string& why) {
        return fail(ErrorCode::kInvalidConfig, concat(key, ": ", why));
    };
    const Setting* const setting = find_group_setting(key);
    if (setting == nullptr)
        return fail(ErrorCode::kInvalidConfig, concat("unknown group config: ", key));
    if (value.size() > kLongestGroupValue)
        return wrong(concat("expected at most ", kLongestGroupValue, " bytes"));
    const auto parsed = parse_value(*setting, value);
    if (!parsed) return wrong(parsed.error().detail());
    std::string text = to_text(*setting, *parsed);
    if (key == "share.auto.offset.reset" && text != "latest" && text != "earliest" &&
        !text.starts_with("by_duration:"))
        return wrong("expected latest, earliest or by_duration:DURATION");
    const auto bounds = timeout_bounds(broker, key);
    if (!bounds) return text;
    const auto ms = std::get<std::int64_t>(*parsed);
    if (ms >= bounds->least && ms <= bounds->most) return text;
    return wrong(concat(
        "expected ",
        bounds->least,
        " to ",
        bounds->most,
        " ms; to allow ",
        ms,
        ", change the broker setting group.consumer.",
        ms < bounds->least ? "min" : "max",
        key.substr(key.find('.'))
    ));
}

GroupTimeouts group_timeouts(const ConsumerGroupOptions& broker, const ConfigOverrides& settings) {
    const auto effective = [&](std::string_view key, std::int32_t fallback) {
        const auto found = settings.find(key);
        if (found == settings.end()) return fallback;
        const TimeoutBounds bounds = *timeout_bounds(broker, key);
        const std::int64_t ms = config::parse_int(found->second).value_or(fallback);
        return static_cast<std::int32_t>(std::min(std::max(ms, bounds.least), bounds.most));
    };
    return {
        effective(kGroupSessionSetting, broker.session_timeout_ms),
        effective(kGroupHeartbeatSetting, broker.heartbeat_interval_ms)
    };
}

}  // namespace sealane::broker
