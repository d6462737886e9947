#include "broker/config/settings.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace sealane::broker {
namespace {

ErrorCode check(std::string_view key, std::string_view value) {
    const auto checked = checked_topic_value(key, value);
    return checked ? ErrorCode::kNone : checked.error().code();
}

std::string text(const TopicConfig& config, std::string_view key) {
    return text_of(*find_topic_setting(key), config);
}

TEST(TopicConfig, EveryDefaultPassesItsOwnCheck) {
    for (const Setting* setting : topic_settings()) {
        const std::string fallback = text_of(*setting, TopicConfig{});
        const auto checked = checked_topic_value(setting->topic, fallback);
        ASSERT_TRUE(checked.has_value()) << checked.error().to_string();
        EXPECT_EQ(*checked, fallback) << setting->topic;
    }
}

TEST(TopicConfig, RefusesWhatItCannotHonour) {
    for (const auto& [key, value] : std::vector<std::pair<const char*, const char*>>{
             {"no.such.key", "1"},
             {"retention.ms", "-2"},
             {"retention.ms", "soon"},
             {"retention.ms", ""},
             {"segment.bytes", "99999999999"},
             {"segment.bytes", "10"},
             {"cleanup.policy", "shred"},
             {"compression.type", "brotli"},
             {"compression.gzip.level", "0"},
             {"message.timestamp.type", "createtime"},
             {"preallocate", "yes"},
             {"min.cleanable.dirty.ratio", "1.5"},
             {"remote.storage.enable", "yes"},
             {"sealane.flush", "never"}
         }) {
        EXPECT_EQ(check(key, value), ErrorCode::kInvalidConfig) << key << "=" << value;
    }
}

TEST(TopicConfig, OverridesBecomeEffective) {
    const ConfigOverrides overrides{
        {"cleanup.policy", "compact, delete"},
        {"retention.ms", "-1"},
        {"segment.bytes", "4096"},
        {"message.timestamp.type", "LogAppendTime"},
        {"sealane.flush", "os"},
        {"max.message.bytes", "77"},
    };
    for (const auto& [key, value] : overrides) EXPECT_EQ(check(key, value), ErrorCode::kNone);
    const TopicConfig config = effective_config(TopicConfig{}, overrides);
    EXPECT_TRUE(config.cleanup_compact && config.cleanup_delete);
    EXPECT_EQ(config.retention_ms, -1);
    EXPECT_TRUE(config.log_append_time);
    EXPECT_EQ(config.max_message_bytes, 77);
    const LogConfig log = log_config(config);
    EXPECT_EQ(log.segment_bytes, 4096U);
    EXPECT_EQ(log.flush, FlushMode::kOs);
    EXPECT_TRUE(log.retention_deletes);
    EXPECT_EQ(text(config, "cleanup.policy"), "compact,delete");
    EXPECT_EQ(text(config, "sealane.flush"), "os");
    const ConfigOverrides compact{{"cleanup.policy", "compact"}};
    EXPECT_FALSE(log_config(effective_config(TopicConfig{}, compact)).retention_deletes);
}

TEST(TopicConfig, WhatCompactionGoesByReachesTheLog) {
    const ConfigOverrides overrides{
        {"cleanup.policy", "compact"},
        {"min.cleanable.dirty.ratio", "0.25"},
        {"min.compaction.lag.ms", "10"},
        {"max.compaction.lag.ms", "2000"},
        {"delete.retention.ms", "300"},
    };
    for (const auto& [key, value] : overrides) EXPECT_EQ(check(key, value), ErrorCode::kNone);
    const TopicConfig config = effective_config(TopicConfig{}, overrides);
    for (const auto& [key, value] : overrides) EXPECT_EQ(text(config, key), value);
    const LogConfig log = log_config(config);
    EXPECT_TRUE(log.compacts);
    EXPECT_EQ(log.min_cleanable_dirty_ratio, 0.25);
    EXPECT_EQ(log.min_compaction_lag_ms, 10);
    EXPECT_EQ(log.max_compaction_lag_ms, 2000);
    EXPECT_EQ(log.delete_retention_ms, 300);
    EXPECT_EQ(log.segment_ms, 2000);  // sealed in time to be compacted
    EXPECT_EQ(text(TopicConfig{}, "min.cleanable.dirty.ratio"), "0.5");
    EXPECT_FALSE(log_config(TopicConfig{}).compacts);
}

TEST(TopicConfig, ValuesAreReadAsPeopleAndProgramsWriteThem) {
    struct Case {
        const char* key;
        const char* written;
        const char* kept;
    };
    for (const auto& [key, written, kept] : {
             Case{"retention.ms", " 1000 ", "1000"},
             Case{"retention.ms", "+1000", "1000"},
             Case{"retention.ms", "0010", "10"},
             Case{"retention.ms", "7d", "604800000"},
             Case{"segment.bytes", "64MiB", "67108864"},
             Case{"unclean.leader.election.enable", "False", "false"},
             Case{"unclean.leader.election.enable", "TRUE", "true"},
             Case{"min.cleanable.dirty.ratio", "1", "1.0"},
             Case{"cleanup.policy", " delete , compact ", "delete,compact"},
             Case{"cleanup.policy", "", ""},
             Case{"compression.type", "lz4", "lz4"},
             Case{"remote.storage.enable", "False", "false"},
             Case{"local.retention.ms", "-2", "-2"},
         }) {
        const auto checked = checked_topic_value(key, written);
        ASSERT_TRUE(checked.has_value()) << checked.error().to_string();
        EXPECT_EQ(*checked, kept) << key;
    }
}

TEST(TopicConfig, WithoutAPolicyEverythingStays) {
    const LogConfig log = log_config(effective_config(TopicConfig{}, {{"cleanup.policy", ""}}));
    EXPECT_FALSE(log.retention_deletes);
    EXPECT_FALSE(log.compacts);
}

TEST(TopicConfig, ARecordMayBeCompactedBeforeItHasToBe) {
    const auto lags = [](const char* least, const char* most) {
        return effective_config(
            TopicConfig{}, {{"min.compaction.lag.ms", least}, {"max.compaction.lag.ms", most}}
        );
    };
    EXPECT_TRUE(check_together(lags("10", "10")));
    EXPECT_FALSE(check_together(lags("11", "10")));
}

}  // namespace
}  // namespace sealane::broker
