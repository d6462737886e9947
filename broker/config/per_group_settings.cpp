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
    {.topic = "share.auto.offset.reset",
     .unkept = "latest",
     .meaning =
         "Where a share group starts in a partition: latest, earliest or by_duration:DURATION."},
    {.topic = "share.delivery.count.limit",
     .type = ConfigType::kInt,
     .least = 2,
     .unkept = "5",
     .meaning = "A share group archives a record after so many deliveries."},
    {.topic = "share.heartbeat.interval.ms",
     .type = ConfigType::kInt,
     .unit = config::Unit::kMillis,
     .least = 1,
     .unkept = "5000",
     .meaning = "How often the members of a share group heartbeat."},
    {.topic = "share.isolation.level",
     .one_of = "read_committed|read_uncommitted",
     .unkept = "read_uncommitted",
     .meaning = "Whether a share group gets the records of open and aborted transactions."},
    {.topic = "share.partition.max.record.locks",
     .type = ConfigType::kInt,
     .least = 100,
     .unkept = "2000",
     .meaning = "How many offsets of a partition a share group may have in flight."},
    {.topic = "share.record.lock.duration.ms",
     .type = ConfigType::kInt,
     .unit = config::Unit::kMillis,
     .least = 1000,
     .unkept = "30000",
     .meaning = "How long a member holds a record before it is delivered again."},
    {.topic = "share.renew.acknowledge.enable",
     .type = ConfigType::kBoolean,
     .unkept = "true",
     .meaning = "Whether members may renew their locks."},
    {.topic = "share.session.timeout.ms",
     .type = ConfigType::kInt,
     .unit = config::Unit::kMillis,
     .least = 1,
     .unkept = "45000",
     .meaning = "The session timeout of the members of a share group."},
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

constexpr std::string_view kShareSessionSetting = "share.session.timeout.ms";
constexpr std::string_view kShareHeartbeatSetting = "share.heartbeat.interval.ms";
constexpr std::string_view kShareLockSetting = "share.record.lock.duration.ms";
constexpr std::string_view kShareDeliveriesSetting = "share.delivery.count.limit";
constexpr std::string_view kShareLocksSetting = "share.partition.max.record.locks";
constexpr std::string_view kShareResetSetting = "share.auto.offset.reset";

std::optional<BoundedDefault> default_of(const BrokerConfig& broker, std::string_view key) {
    const ConsumerGroupOptions& consumer = broker.group_consumer;
    if (key == kGroupSessionSetting)
        return {
            {consumer.session_timeout_ms,
             consumer.min_session_timeout_ms,
             consumer.max_session_timeout_ms}
        };
    if (key == kGroupHeartbeatSetting)
        return {
            {consumer.heartbeat_interval_ms,
             consumer.min_heartbeat_interval_ms,
             consumer.max_heartbeat_interval_ms}
        };
    const ShareGroupOptions& share = broker.group_share;
    if (key == kShareSessionSetting) return share.session_timeout_ms;
    if (key == kShareHeartbeatSetting) return share.heartbeat_interval_ms;
    if (key == kShareLockSetting) return share.lock_duration_ms;
    if (key == kShareDeliveriesSetting) return share.delivery_limit;
    if (key == kShareLocksSetting) return share.max_locks;
    return std::nullopt;
}

// Says which setting of the broker keeps `value` out. It is empty if the value is within bounds.
std::string bound_against(const BoundedDefault& bounds, std::string_view key, std::int64_t value) {
    if (value >= bounds.least && value <= bounds.most) return {};
    const std::size_t dot = key.find('.');
    return concat(
        "expected ",
        bounds.least,
        " to ",
        bounds.most,
        key.ends_with(".ms") ? " ms" : "",
        "; to allow ",
        value,
        ", change the broker setting group.",
        key.substr(0, dot),
        value < bounds.least ? ".min" : ".max",
        key.substr(dot)
    );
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
    const BrokerConfig& broker, std::string_view key, std::string_view value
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
    if (key == kShareResetSetting && !parse_share_reset(text))
        return wrong("expected latest, earliest or by_duration:DURATION, such as by_duration:PT1H");
    const auto bounds = default_of(broker, key);
    if (!bounds) return text;
    const std::string why = bound_against(*bounds, key, std::get<std::int64_t>(*parsed));
    if (why.empty()) return text;
    return wrong(why);
}

std::optional<std::int32_t> bounded_group_value(
    const BrokerConfig& broker, const ConfigOverrides& settings, std::string_view key
) {
    const auto bounds = default_of(broker, key);
    if (!bounds) return std::nullopt;
    const auto found = settings.find(key);
    if (found == settings.end()) return bounds->value;
    const std::int64_t value = config::parse_int(found->second).value_or(bounds->value);
    return static_cast<std::int32_t>(
        std::min<std::int64_t>(std::max<std::int64_t>(value, bounds->least), bounds->most)
    );
}

Status check_group_timeouts(const BrokerConfig& broker, const ConfigOverrides& settings) {
    for (const auto& [heartbeat, session] :
         {std::pair{kGroupHeartbeatSetting, kGroupSessionSetting},
          std::pair{kShareHeartbeatSetting, kShareSessionSetting}}) {
        const std::int32_t heartbeat_ms = *bounded_group_value(broker, settings, heartbeat);
        const std::int32_t session_ms = *bounded_group_value(broker, settings, session);
        if (heartbeat_ms >= session_ms)
            return fail(
                ErrorCode::kInvalidConfig,
                concat(
                    heartbeat,
                    " (",
                    heartbeat_ms,
                    ") must be less than ",
                    session,
                    " (",
                    session_ms,
                    ")"
                )
            );
    }
    return {};
}

GroupTimeouts group_timeouts(const BrokerConfig& broker, const ConfigOverrides& settings) {
    return {
        *bounded_group_value(broker, settings, kGroupSessionSetting),
        *bounded_group_value(broker, settings, kGroupHeartbeatSetting)
    };
}

ShareSettings share_settings(const BrokerConfig& broker, const ConfigOverrides& settings) {
    const auto number = [&](std::string_view key) {
        return *bounded_group_value(broker, settings, key);
    };
    const auto text = [&](std::string_view key) {
        const auto found = settings.find(key);
        return found == settings.end() ? find_group_setting(key)->unkept
                                       : std::string_view(found->second);
    };
    return {
        .timeouts = {number(kShareSessionSetting), number(kShareHeartbeatSetting)},
        .lock_duration_ms = number(kShareLockSetting),
        .delivery_limit = number(kShareDeliveriesSetting),
        .max_locks = number(kShareLocksSetting),
        .reads_committed = text("share.isolation.level") == "read_committed",
        .allows_renewal = text("share.renew.acknowledge.enable") == "true",
        // Version 0.4.0 stored any duration without checking it.
        .reset = parse_share_reset(text(kShareResetSetting))
                     .value_or(ShareReset{ShareReset::To::kEarliest}),
    };
}

}  // namespace sealane::broker
