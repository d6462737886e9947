#pragma once
// The settings in which the two clusters of a pair must agree.

#include <algorithm>
#include <array>
#include <string_view>

namespace sealane::config {

// The topic settings that a pair replicates in addition to kReplicatedSettings, if the topic sets
// them explicitly. The replication throttles are left out, because they name brokers.
inline constexpr auto kPairTopicSettings = std::to_array<std::string_view>({
    "compression.gzip.level",
    "compression.lz4.level",
    "compression.zstd.level",
    "errors.deadletterqueue.group.enable",
    "file.delete.delay.ms",
    "flush.messages",
    "flush.ms",
    "index.interval.bytes",
    "local.retention.bytes",
    "local.retention.ms",
    "max.decompressed.message.bytes",
    "message.downconversion.enable",
    "message.format.version",
    "message.timestamp.before.max.ms",
    "message.timestamp.difference.max.ms",
    "min.insync.replicas",
    "preallocate",
    "remote.copy.lag.bytes",
    "remote.copy.lag.ms",
    "remote.log.copy.disable",
    "remote.log.delete.on.disable",
    "remote.storage.enable",
    "sealane.mirror.hold.bytes",
    "sealane.mirror.hold.ms",
    "sealane.replica.hold.ms",
    "segment.index.bytes",
    "segment.jitter.ms",
    "unclean.leader.election.enable",
});

// The broker defaults and limits that a pair's clients can notice, each under its first name.
inline constexpr auto kPairBrokerSettings = std::to_array<std::string_view>({
    "auto.create.topics.enable",
    "compression.type",
    "connections.max.idle.ms",
    "default.replication.factor",
    "delete.topic.enable",
    "fetch.max.bytes",
    "group.consumer.assignors",
    "group.consumer.heartbeat.interval.ms",
    "group.consumer.max.heartbeat.interval.ms",
    "group.consumer.max.session.timeout.ms",
    "group.consumer.max.size",
    "group.consumer.migration.policy",
    "group.consumer.min.heartbeat.interval.ms",
    "group.consumer.min.session.timeout.ms",
    "group.consumer.session.timeout.ms",
    "group.initial.rebalance.delay.ms",
    "group.max.session.timeout.ms",
    "group.max.size",
    "group.min.session.timeout.ms",
    "log.cleaner.delete.retention.ms",
    "log.cleaner.enable",
    "log.cleaner.max.compaction.lag.ms",
    "log.cleaner.min.cleanable.ratio",
    "log.cleaner.min.compaction.lag.ms",
    "log.cleanup.policy",
    "log.message.timestamp.after.max.ms",
    "log.message.timestamp.before.max.ms",
    "log.message.timestamp.difference.max.ms",
    "log.message.timestamp.type",
    "log.retention.bytes",
    "log.retention.ms",
    "log.roll.ms",
    "log.segment.bytes",
    "max.connections",
    "max.connections.per.ip",
    "max.decompressed.message.bytes",
    "message.max.bytes",
    "min.insync.replicas",
    "num.partitions",
    "offset.metadata.max.bytes",
    "offsets.retention.ms",
    "producer.id.expiration.ms",
    "sealane.flush",
    "sealane.topic.max.partitions",
    "sealane.topic.max.replication.factor",
    "sealane.topic.min.replication.factor",
    "sealane.topic.protected",
    "socket.request.max.bytes",
    "ssl.enabled.protocols",
    "ssl.principal.mapping.rules",
    "transaction.max.timeout.ms",
    "transactional.id.expiration.ms",
    "unclean.leader.election.enable",
});

[[nodiscard]] inline bool is_pair_topic_setting(std::string_view name) {
    return std::ranges::count(kPairTopicSettings, name) > 0;
}

[[nodiscard]] inline bool is_pair_broker_setting(std::string_view name) {
    return std::ranges::count(kPairBrokerSettings, name) > 0;
}

}  // namespace sealane::config
