#include "broker/config/topic_config.hpp"

#include "broker/config/settings.hpp"
#include "common/base/words.hpp"

#include <algorithm>

namespace sealane::broker {

namespace {

bool is_replica_list(std::string_view text) {
    if (trimmed(text) == "*") return true;
    const auto is_number = [](std::string_view digits) {
        return !digits.empty() && digits.find_first_not_of("0123456789") == std::string_view::npos;
    };
    return std::ranges::all_of(words_of(text, ','), [&is_number](std::string_view replica) {
        const auto colon = replica.find(':');
        return colon != std::string_view::npos && is_number(replica.substr(0, colon)) &&
               is_number(replica.substr(colon + 1));
    });
}

}  // namespace

Result<std::string> checked_topic_value(std::string_view key, std::string_view value) {
    const Setting* setting = find_topic_setting(key);
    if (setting == nullptr) {
        return fail(ErrorCode::kInvalidConfig, "unknown topic config: " + std::string(key));
    }
    auto parsed = parse_value(*setting, value);
    if (parsed && key.ends_with(".throttled.replicas") && !is_replica_list(value)) {
        parsed = fail(ErrorCode::kInvalidConfig, "expected PARTITION:BROKER,... or *");
    }
    if (parsed) return to_text(*setting, *parsed);
    return fail(parsed.error().in(std::string(key) + "=" + std::string(value)));
}

Status check_together(const TopicConfig& config) {
    if (config.min_compaction_lag_ms <= config.max_compaction_lag_ms) return {};
    return fail(
        ErrorCode::kInvalidConfig,
        "min.compaction.lag.ms (" + std::to_string(config.min_compaction_lag_ms) +
            ") is above max.compaction.lag.ms (" + std::to_string(config.max_compaction_lag_ms) +
            ")"
    );
}

TopicConfig effective_config(const TopicConfig& defaults, const ConfigOverrides& overrides) {
    TopicConfig config = defaults;
    // A legacy setting goes first, so that the settings which replaced it override it.
    for (const bool legacy : {true, false}) {
        for (const auto& [key, text] : overrides) {
            const Setting* setting = find_topic_setting(key);
            if (setting == nullptr || setting->legacy != legacy) continue;
            if (setting->place.topic.store == nullptr) continue;
            if (const auto value = parse_value(*setting, text))
                (void)setting->place.topic.store(config, *value);
        }
    }
    return config;
}

LogConfig log_config(const TopicConfig& config) {
    LogConfig log;
    log.segment_bytes = static_cast<std::uint32_t>(config.segment_bytes);
    log.segment_ms = config.segment_ms;
    log.segment_jitter_ms = config.segment_jitter_ms;
    log.segment_index_bytes = static_cast<std::uint32_t>(config.segment_index_bytes);
    log.index_interval_bytes = static_cast<std::uint32_t>(config.index_interval_bytes);
    log.retention_ms = config.retention_ms;
    log.retention_bytes = config.retention_bytes;
    log.file_delete_delay_ms = config.file_delete_delay_ms;
    log.retention_deletes = config.cleanup_delete;
    // A default of the brokers may ask for compaction, which would bring deleted keys back from the
    // tier.
    log.compacts = config.cleanup_compact && !config.remote_storage;
    log.min_cleanable_dirty_ratio = config.min_cleanable_dirty_ratio;
    log.min_compaction_lag_ms = config.min_compaction_lag_ms;
    log.max_compaction_lag_ms = config.max_compaction_lag_ms;
    log.delete_retention_ms = config.delete_retention_ms;
    // Only sealed segments are compacted: they have to be sealed in time.
    if (log.compacts) log.segment_ms = std::min(log.segment_ms, config.max_compaction_lag_ms);
    log.flush = config.flush;
    log.timestamp_type = config.log_append_time ? kafka::TimestampType::kLogAppendTime
                                                : kafka::TimestampType::kCreateTime;
    return log;
}

}  // namespace sealane::broker
