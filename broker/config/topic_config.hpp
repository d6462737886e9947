#pragma once
// TopicConfig: what holds for one topic, as a struct: the defaults of its brokers and what is set
// for itself. Names, bounds and meanings are in the table of settings (settings.hpp).

#include "broker/log/log_config.hpp"
#include "common/base/result.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace sealane::broker {

// Effective values. Times in milliseconds, -1: unlimited where Kafka says so.
struct TopicConfig {
    std::int64_t retention_ms = 7LL * 24 * 3600 * 1000;
    std::int64_t retention_bytes = -1;
    std::int64_t segment_bytes = 1LL << 30U;
    std::int64_t segment_jitter_ms = 0;
    std::int32_t segment_index_bytes = 10 << 20;
    std::int64_t segment_ms = 7LL * 24 * 3600 * 1000;
    std::int32_t max_message_bytes = 1'048'588;
    std::int32_t max_decompressed_bytes = INT32_MAX - 8;
    std::int32_t index_interval_bytes = 4096;
    std::int32_t min_insync_replicas = 0;  // 0: nobody has set it (partition_list.hpp)
    bool unclean_leader_election = false;
    bool log_append_time = false;  // message.timestamp.type=LogAppendTime
    std::int64_t timestamp_before_max_ms = INT64_MAX;
    std::int64_t timestamp_after_max_ms = 3'600'000;
    std::int64_t timestamp_difference_max_ms = INT64_MAX;  // Kafka 3's name for both of them
    std::int64_t flush_messages = INT64_MAX;
    std::int64_t flush_ms = INT64_MAX;
    std::int64_t file_delete_delay_ms = 60'000;
    FlushMode flush = FlushMode::kSynced;
    bool cleanup_delete = true;    // cleanup.policy has delete: retention applies
    bool cleanup_compact = false;  // cleanup.policy has compact: every record needs a key
    double min_cleanable_dirty_ratio = 0.5;
    std::int64_t min_compaction_lag_ms = 0;
    std::int64_t max_compaction_lag_ms = INT64_MAX;
    std::int64_t delete_retention_ms = 24LL * 3600 * 1000;
    std::int64_t hold_ms = 24LL * 3600 * 1000;          // sealane.mirror.hold.ms, 0: nothing waits
    std::int64_t hold_bytes = 10LL << 30U;              // sealane.mirror.hold.bytes
    std::int64_t replica_hold_ms = 24LL * 3600 * 1000;  // sealane.replica.hold.ms
    std::string compression_type = "producer";
    std::int32_t gzip_level = -1;
    std::int32_t lz4_level = 9;
    std::int32_t zstd_level = 3;
    bool preallocate = false;
    bool remote_storage = false;
    bool remote_copy_disabled = false;
    bool remote_delete_on_disable = false;
    std::int64_t local_retention_ms = -2;  // -2: as the total retention
    std::int64_t local_retention_bytes = -2;
    friend bool operator==(const TopicConfig&, const TopicConfig&) = default;
};

// Overrides of one topic as stored in the metadata log: key -> text.
using ConfigOverrides = std::map<std::string, std::string, std::less<>>;

// The value as it is kept: "1000" for " 1000 ". kInvalidConfig names the key, what is wrong and
// what is allowed (unknown keys too).
[[nodiscard]] Result<std::string> checked_topic_value(std::string_view key, std::string_view value);

// What no single value shows: kInvalidConfig when a record may not be compacted before it has to
// be.
[[nodiscard]] Status check_together(const TopicConfig& config);

// Defaults with the overrides applied, which have passed checked_topic_value.
[[nodiscard]] TopicConfig effective_config(
    const TopicConfig& defaults, const ConfigOverrides& overrides
);

// What the log of a partition is told of it.
[[nodiscard]] LogConfig log_config(const TopicConfig& config);

}  // namespace sealane::broker
