// Settings of topics, with the names under which brokers have their defaults.

#include "broker/config/place.hpp"
#include "broker/config/settings.hpp"

namespace sealane::broker {

namespace {

using T = TopicConfig;
using Type = ConfigType;
using enum config::Unit;

constexpr std::int64_t kMinute = 60'000;
constexpr std::int64_t kHour = 60 * kMinute;

SettingValue cleanup_of(const T& config) {
    std::vector<std::string> policies;
    if (config.cleanup_compact) policies.emplace_back("compact");
    if (config.cleanup_delete) policies.emplace_back("delete");
    return policies;
}
Status take_cleanup(T& config, const SettingValue& value) {
    const auto& policies = held<std::vector<std::string>>(value);
    const auto has = [&policies](const char* word) {
        return std::ranges::find(policies, word) != policies.end();
    };
    config.cleanup_delete = has("delete");
    config.cleanup_compact = has("compact");
    return {};
}

constexpr std::string_view kAppendTime = "LogAppendTime";
SettingValue timestamps_of(const T& config) {
    return std::string(config.log_append_time ? kAppendTime : "CreateTime");
}
Status take_timestamps(T& config, const SettingValue& value) {
    config.log_append_time = held<std::string>(value) == kAppendTime;
    return {};
}

SettingValue difference_of(const T& config) {
    return config.timestamp_difference_max_ms;
}
Status take_difference(T& config, const SettingValue& value) {
    config.timestamp_difference_max_ms = held<std::int64_t>(value);
    config.timestamp_before_max_ms = config.timestamp_difference_max_ms;
    config.timestamp_after_max_ms = config.timestamp_difference_max_ms;
    return {};
}

// What holds for topics of three replicas where nobody has set it.
SettingValue min_insync_of(const T& config) {
    constexpr std::int64_t kUsual = 2;
    return config.min_insync_replicas == 0 ? kUsual : config.min_insync_replicas;
}
Status take_min_insync(T& config, const SettingValue& value) {
    return take(value, config.min_insync_replicas);
}

// A place with functions of its own.
template <auto Load, auto Store>
constexpr Place kMadeBy{
    .topic = {.load = Load, .store = Store},
    .broker = {
        .load = [](const BrokerConfig& config) { return Load(config.topic_defaults); },
        .store = [](BrokerConfig& config,
                    const SettingValue& value) { return Store(config.topic_defaults, value); },
    },
};

constexpr std::string_view kCodecs = "producer|uncompressed|gzip|snappy|lz4|zstd";
constexpr std::string_view kLevelMeaning =
    "The level at which the broker recompresses batches with this codec.";
constexpr std::string_view kFlushDecides =
    "Accepted without effect: sealane.flush says when data is synced.";
constexpr std::string_view kNoCopyLag =
    "Accepted without effect: sealed segments are uploaded at once.";
constexpr std::string_view kOnlyFormatTwo =
    "Accepted from Kafka 3 and without effect: record "
    "batches are stored and served in format 2.";

constexpr auto kTopicRows = std::to_array<Setting>({
    {.topic = "cleanup.policy",
     .broker = {{{"log.cleanup.policy"}}},
     .type = Type::kList,
     .one_of = "delete|compact",
     .meaning = "With delete, old segments are deleted. With compact, the latest value of each key "
                "is kept, and records need keys. If it is empty, everything is kept.",
     .place = kMadeBy<cleanup_of, take_cleanup>},
    {.topic = "retention.ms",
     .broker =
         {{{"log.retention.ms"}, {"log.retention.minutes", kMinute}, {"log.retention.hours", kHour}}
         },
     .type = Type::kLong,
     .unit = kMillis,
     .least = -1,
     .meaning = "The age at which segments are deleted; -1: never.",
     .place = kOfTopic<&T::retention_ms>},
    {.topic = "retention.bytes",
     .broker = {{{"log.retention.bytes"}}},
     .type = Type::kLong,
     .unit = kBytes,
     .least = -1,
     .meaning =
         "The size of a partition above which its oldest segments are deleted; -1: no limit.",
     .place = kOfTopic<&T::retention_bytes>},
    {.topic = "delete.retention.ms",
     .broker = {{{"log.cleaner.delete.retention.ms"}}},
     .type = Type::kLong,
     .unit = kMillis,
     .meaning =
         "How long a tombstone (a record without a value) stays after it was first compacted.",
     .place = kOfTopic<&T::delete_retention_ms>},
    {.topic = "sealane.mirror.hold.ms",
     .broker = {{{"sealane.mirror.hold.ms"}}},
     .type = Type::kLong,
     .unit = kMillis,
     .meaning = "How much longer than retention.ms records are kept for a link that has not "
                "replicated them; 0: no longer.",
     .place = kOfTopic<&T::hold_ms>},
    {.topic = "sealane.mirror.hold.bytes",
     .broker = {{{"sealane.mirror.hold.bytes"}}},
     .type = Type::kLong,
     .unit = kBytes,
     .meaning =
         "The most bytes of a partition that are kept only because a link has not replicated them.",
     .place = kOfTopic<&T::hold_bytes>},
    {.topic = "sealane.replica.hold.ms",
     .broker = {{{"sealane.replica.hold.ms"}}},
     .type = Type::kLong,
     .unit = kMillis,
     .meaning = "How much longer than delete.retention.ms tombstones and transaction markers stay "
                "while a replica is out of sync. A replica that misses one is copied again.",
     .place = kOfTopic<&T::replica_hold_ms>},
    {.topic = "sealane.relay.only",
     .type = Type::kBoolean,
     .unkept = "false",
     .meaning = "Refuses producers, so that only aggregate links write to the topic. Completeness "
                "at the next tier then does not wait for this cluster."},
    {.topic = "sealane.unfinished.restore",
     .one_of = "none|same-offsets|new-offsets",
     .unkept = "none",
     .meaning = "Set by `sealane backup restore` until the topic is complete. Its retention and "
                "cleanup.policy cannot change meanwhile, and same-offsets also refuses producers."},
    {.topic = "min.cleanable.dirty.ratio",
     .broker = {{{"log.cleaner.min.cleanable.ratio"}}},
     .type = Type::kDouble,
     .most = 1,
     .meaning = "A log is compacted when its uncompacted share exceeds this.",
     .place = kOfTopic<&T::min_cleanable_dirty_ratio>},
    {.topic = "min.compaction.lag.ms",
     .broker = {{{"log.cleaner.min.compaction.lag.ms"}}},
     .type = Type::kLong,
     .unit = kMillis,
     .meaning = "The minimum age of a record before it is compacted.",
     .place = kOfTopic<&T::min_compaction_lag_ms>},
    {.topic = "max.compaction.lag.ms",
     .broker = {{{"log.cleaner.max.compaction.lag.ms"}}},
     .type = Type::kLong,
     .unit = kMillis,
     .least = 1,
     .meaning = "The age at which a record is compacted regardless of the dirty ratio.",
     .place = kOfTopic<&T::max_compaction_lag_ms>},
    {.topic = "file.delete.delay.ms",
     .broker = {{{"log.segment.delete.delay.ms"}}},
     .type = Type::kLong,
     .unit = kMillis,
     .meaning = "How long files of deleted segments stay on disk.",
     .place = kOfTopic<&T::file_delete_delay_ms>},
    {.topic = "min.insync.replicas",
     .broker = {{{"min.insync.replicas"}}},
     .type = Type::kInt,
     .least = 1,
     .meaning = "Replicas that must be in sync for acks=all; at most as many as there are.",
     .place = kMadeBy<min_insync_of, take_min_insync>},
    {.topic = "unclean.leader.election.enable",
     .broker = {{{"unclean.leader.election.enable"}}},
     .type = Type::kBoolean,
     .meaning = "Lets an out-of-sync replica lead when no in-sync replica is left. Acknowledged "
                "records may be lost.",
     .place = kOfTopic<&T::unclean_leader_election>},
    {.topic = "sealane.flush",
     .broker = {{{"sealane.flush"}}},
     .type = Type::kString,
     .one_of = "synced|os",
     .meaning = "synced: acks=all and consumers wait for fdatasync. os: for the page cache, as in "
                "Kafka.",
     .place = kOfTopic<&T::flush>},
    {.topic = "flush.messages",
     .broker = {{{"log.flush.interval.messages"}}},
     .type = Type::kLong,
     .least = 1,
     .meaning = kFlushDecides,
     .place = kOfTopic<&T::flush_messages>},
    {.topic = "flush.ms",
     .broker = {{{"log.flush.interval.ms"}}},
     .type = Type::kLong,
     .unit = kMillis,
     .meaning = kFlushDecides,
     .place = kOfTopic<&T::flush_ms>},
    {.topic = "leader.replication.throttled.replicas",
     .type = Type::kList,
     .meaning =
         "Leaders that leader.replication.throttled.rate applies to, as PARTITION:BROKER,... "
         "or *. Empty: it applies only to replicas that a reassignment adds or that have lost "
         "their disk."},
    {.topic = "follower.replication.throttled.replicas",
     .type = Type::kList,
     .meaning = "Followers that follower.replication.throttled.rate applies to, as "
                "PARTITION:BROKER,... or *. Empty: only replicas that a reassignment adds or that "
                "have lost their disk."},
    {.topic = "max.message.bytes",
     .broker = {{{"message.max.bytes"}}},
     .type = Type::kInt,
     .unit = kBytes,
     .meaning = "The largest batch a producer may send.",
     .place = kOfTopic<&T::max_message_bytes>},
    {.topic = "max.decompressed.message.bytes",
     .broker = {{{"max.decompressed.message.bytes"}}},
     .type = Type::kInt,
     .unit = kBytes,
     .least = 1,
     .most = INT32_MAX - 8,
     .meaning = "The largest record that a producer may send in a compressed batch.",
     .place = kOfTopic<&T::max_decompressed_bytes>},
    {.topic = "message.timestamp.type",
     .broker = {{{"log.message.timestamp.type"}}},
     .type = Type::kString,
     .one_of = "CreateTime|LogAppendTime",
     .meaning = "Whether timestamps are the producer's or the time of the append.",
     .place = kMadeBy<timestamps_of, take_timestamps>},
    {.topic = "message.format.version", .legacy = true, .meaning = kOnlyFormatTwo},
    {.topic = "message.downconversion.enable",
     .type = Type::kBoolean,
     .legacy = true,
     .unkept = "true",
     .meaning = kOnlyFormatTwo},
    // This row comes first, so that the two that follow override it.
    {.topic = "message.timestamp.difference.max.ms",
     .broker = {{{"log.message.timestamp.difference.max.ms"}}},
     .type = Type::kLong,
     .unit = kMillis,
     .legacy = true,
     .meaning = "From Kafka 3: sets whichever of the next two settings is not set itself.",
     .place = kMadeBy<difference_of, take_difference>},
    {.topic = "message.timestamp.before.max.ms",
     .broker = {{{"log.message.timestamp.before.max.ms"}}},
     .type = Type::kLong,
     .unit = kMillis,
     .meaning = "How far behind the broker's clock a record's timestamp may be.",
     .place = kOfTopic<&T::timestamp_before_max_ms>},
    {.topic = "message.timestamp.after.max.ms",
     .broker = {{{"log.message.timestamp.after.max.ms"}}},
     .type = Type::kLong,
     .unit = kMillis,
     .meaning = "How far ahead of the broker's clock a record's timestamp may be.",
     .place = kOfTopic<&T::timestamp_after_max_ms>},
    {.topic = "compression.type",
     .broker = {{{"compression.type"}}},
     .type = Type::kString,
     .one_of = kCodecs,
     .meaning = "The codec in which produced batches are stored; producer: as they come. Mirrored "
                "batches are never recompressed.",
     .place = kOfTopic<&T::compression_type>},
    {.topic = "compression.gzip.level",
     .broker = {{{"compression.gzip.level"}}},
     .type = Type::kInt,
     .least = -1,
     .one_of = "-1|1|2|3|4|5|6|7|8|9",
     .meaning = kLevelMeaning,
     .place = kOfTopic<&T::gzip_level>},
    {.topic = "compression.lz4.level",
     .broker = {{{"compression.lz4.level"}}},
     .type = Type::kInt,
     .least = 1,
     .most = 17,
     .meaning = kLevelMeaning,
     .place = kOfTopic<&T::lz4_level>},
    {.topic = "compression.zstd.level",
     .broker = {{{"compression.zstd.level"}}},
     .type = Type::kInt,
     .least = -131'072,
     .most = 22,
     .meaning = kLevelMeaning,
     .place = kOfTopic<&T::zstd_level>},
    {.topic = "segment.bytes",
     .broker = {{{"log.segment.bytes"}}},
     .type = Type::kInt,
     .unit = kBytes,
     .least = 1024,
     .meaning = "Size of one segment.",
     .place = kOfTopic<&T::segment_bytes>},
    {.topic = "segment.ms",
     .broker = {{{"log.roll.ms"}, {"log.roll.hours", kHour}}},
     .type = Type::kLong,
     .unit = kMillis,
     .least = 1,
     .meaning = "Age at which a segment is closed.",
     .place = kOfTopic<&T::segment_ms>},
    {.topic = "segment.jitter.ms",
     .broker = {{{"log.roll.jitter.ms"}, {"log.roll.jitter.hours", kHour}}},
     .type = Type::kLong,
     .unit = kMillis,
     .meaning = "Largest random time taken off segment.ms.",
     .place = kOfTopic<&T::segment_jitter_ms>},
    {.topic = "segment.index.bytes",
     .broker = {{{"log.index.size.max.bytes"}}},
     .type = Type::kInt,
     .unit = kBytes,
     .least = 12,
     .meaning = "Largest size of one index file.",
     .place = kOfTopic<&T::segment_index_bytes>},
    {.topic = "index.interval.bytes",
     .broker = {{{"log.index.interval.bytes"}}},
     .type = Type::kInt,
     .unit = kBytes,
     .meaning = "Bytes of log between two entries of the offset index.",
     .place = kOfTopic<&T::index_interval_bytes>},
    {.topic = "preallocate",
     .broker = {{{"log.preallocate"}}},
     .type = Type::kBoolean,
     .meaning = "Accepted without effect: files grow as they need.",
     .place = kOfTopic<&T::preallocate>},
    {.topic = "errors.deadletterqueue.group.enable",
     .type = Type::kBoolean,
     .unkept = "false",
     .meaning = "Accepted without effect: share groups have no dead-letter topics."},
    {.topic = "remote.storage.enable",
     .type = Type::kBoolean,
     .meaning = "Uploads sealed segments to the cluster's tier.",
     .place = kOfTopic<&T::remote_storage>},
    {.topic = "remote.log.copy.disable",
     .type = Type::kBoolean,
     .meaning = "Stops the uploads. What the tier has stays readable.",
     .place = kOfTopic<&T::remote_copy_disabled>},
    {.topic = "remote.log.delete.on.disable",
     .type = Type::kBoolean,
     .meaning = "Allows turning the tier off, which gives up every uploaded record.",
     .place = kOfTopic<&T::remote_delete_on_disable>},
    {.topic = "remote.copy.lag.ms",
     .type = Type::kLong,
     .unit = kMillis,
     .least = -1,
     .unkept = "0",
     .meaning = kNoCopyLag},
    {.topic = "remote.copy.lag.bytes",
     .type = Type::kLong,
     .unit = kBytes,
     .least = -1,
     .unkept = "-1",
     .meaning = kNoCopyLag},
    {.topic = "local.retention.ms",
     .broker = {{{"log.local.retention.ms"}}},
     .type = Type::kLong,
     .unit = kMillis,
     .least = -2,
     .meaning = "How long an uploaded segment stays on the disk; -2: as retention.ms.",
     .place = kOfTopic<&T::local_retention_ms>},
    {.topic = "local.retention.bytes",
     .broker = {{{"log.local.retention.bytes"}}},
     .type = Type::kLong,
     .unit = kBytes,
     .least = -2,
     .meaning = "How much of a tiered partition stays on the disk; -2: as retention.bytes.",
     .place = kOfTopic<&T::local_retention_bytes>},
});

}  // namespace

std::span<const Setting> topic_rows() {
    return kTopicRows;
}

}  // namespace sealane::broker
