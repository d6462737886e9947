#include "broker/config/settings.hpp"

#include <algorithm>
#include <array>

namespace sealane::broker {

namespace {

// The settings that mean exactly what they mean in Apache Kafka, and get no explanation. Leave out
// a broker's setting that can change at run time, because only the full table says that.
constexpr auto kAsInKafka = std::to_array<std::string_view>({
    "cleanup.policy",
    "retention.ms",
    "retention.bytes",
    "delete.retention.ms",
    "min.cleanable.dirty.ratio",
    "min.compaction.lag.ms",
    "max.compaction.lag.ms",
    "file.delete.delay.ms",
    "max.message.bytes",
    "message.timestamp.type",
    "message.timestamp.before.max.ms",
    "message.timestamp.after.max.ms",
    "compression.gzip.level",
    "compression.lz4.level",
    "compression.zstd.level",
    "segment.bytes",
    "segment.ms",
    "segment.jitter.ms",
    "segment.index.bytes",
    "index.interval.bytes",
    "node.id",
    "advertised.listeners",
    "super.users",
    "allow.everyone.if.no.acl.found",
    "ssl.principal.mapping.rules",
    "sasl.server.max.receive.size",
    "connection.failed.authentication.delay.ms",
    "connections.max.idle.ms",
    "socket.request.max.bytes",
    "fetch.max.bytes",
    "max.incremental.fetch.session.cache.slots",
    "log.retention.check.interval.ms",
    "producer.id.expiration.ms",
    "process.roles",
    "broker.rack",
    "controller.quorum.fetch.timeout.ms",
    "controller.quorum.election.timeout.ms",
    "broker.heartbeat.interval.ms",
    "replica.lag.time.max.ms",
    "replica.fetch.wait.max.ms",
    "replica.fetch.max.bytes",
    "replica.fetch.response.max.bytes",
    "auto.create.topics.enable",
    "delete.topic.enable",
    "num.partitions",
    "auto.leader.rebalance.enable",
    "leader.imbalance.check.interval.ms",
    "metadata.log.max.record.bytes.between.snapshots",
    "group.min.session.timeout.ms",
    "group.max.session.timeout.ms",
    "group.initial.rebalance.delay.ms",
    "group.max.size",
    "group.consumer.session.timeout.ms",
    "group.consumer.min.session.timeout.ms",
    "group.consumer.max.session.timeout.ms",
    "group.consumer.heartbeat.interval.ms",
    "group.consumer.min.heartbeat.interval.ms",
    "group.consumer.max.heartbeat.interval.ms",
    "group.consumer.max.size",
    "group.consumer.regex.refresh.interval.ms",
    "group.consumer.migration.policy",
    "group.share.session.timeout.ms",
    "group.share.min.session.timeout.ms",
    "group.share.max.session.timeout.ms",
    "group.share.heartbeat.interval.ms",
    "group.share.min.heartbeat.interval.ms",
    "group.share.max.heartbeat.interval.ms",
    "group.share.record.lock.duration.ms",
    "group.share.min.record.lock.duration.ms",
    "group.share.max.record.lock.duration.ms",
    "group.share.delivery.count.limit",
    "group.share.min.delivery.count.limit",
    "group.share.max.delivery.count.limit",
    "group.share.partition.max.record.locks",
    "group.share.min.partition.max.record.locks",
    "group.share.max.partition.max.record.locks",
    "group.share.max.size",
    "group.share.max.share.sessions",
    "offset.metadata.max.bytes",
    "offsets.retention.ms",
    "offsets.topic.num.partitions",
    "transaction.state.log.num.partitions",
    "transaction.state.log.min.isr",
    "transaction.state.log.segment.bytes",
    "transaction.max.timeout.ms",
    "transactional.id.expiration.ms",
});

bool is_as_in_kafka(const Setting& setting) {
    return std::ranges::count(kAsInKafka, setting.name()) > 0;
}

std::string code(std::string_view text) {
    return text.empty() ? std::string() : "`" + std::string(text) + "`";
}

// "604800000" with "7d" beside it.
std::string with_unit(const Setting& setting, const std::string& text) {
    constexpr std::int64_t kMostMillis = INT64_MAX / 1'000'000;
    const auto number = config::parse_int(text);
    std::string spoken = text;
    if (number && *number > 0 && setting.unit == config::Unit::kBytes)
        spoken = config::format_bytes(*number);
    if (number && *number > 0 && *number < kMostMillis && setting.unit == config::Unit::kMillis)
        spoken = config::format_duration(std::chrono::milliseconds(*number));
    return code(text) + (spoken == text ? "" : " (" + spoken + ")");
}

std::string names_of(const Setting& setting) {
    std::string names;
    for (const BrokerName& name : setting.broker) {
        if (!name.name.empty()) names += (names.empty() ? "" : ", ") + code(name.name);
    }
    return names;
}

std::string line(std::initializer_list<std::string_view> cells) {
    std::string text = "|";
    for (const std::string_view cell : cells) {
        text += ' ';
        for (const char c : cell) text += c == '|' ? std::string("\\|") : std::string(1, c);
        text += cell.empty() ? "|" : " |";
    }
    return text + "\n";
}

std::string topic_setting_tables() {
    std::string full = line(
        {"topic", "default for topics, in a broker's file", "type", "default", "allowed", "meaning"}
    );
    full += "|---|---|---|---|---|---|\n";
    std::string brief = line({"topic", "default for topics, in a broker's file", "default"});
    brief += "|---|---|---|\n";
    for (const Setting& setting : topic_rows()) {
        const std::string name = code(setting.topic);
        const std::string names = names_of(setting);
        const std::string value = with_unit(setting, text_of(setting, TopicConfig{}));
        if (is_as_in_kafka(setting)) {
            brief += line({name, names, value});
            continue;
        }
        full += line({name, names, kind_of(setting), value, bounds_of(setting), setting.meaning});
    }
    return full + "\nThese settings mean the same as in Apache Kafka:\n\n" + brief;
}

std::string broker_setting_tables() {
    std::string full = line({"key", "type", "default", "allowed", "at run time", "meaning"});
    full += "|---|---|---|---|---|---|\n";
    std::string brief = line({"key", "default"});
    brief += "|---|---|\n";
    const BrokerConfig defaults;
    for (const auto& rows : all_rows()) {
        for (const Setting& setting : rows) {
            if (!setting.topic.empty()) continue;
            const NamedSetting named{setting.broker[0], &setting};
            const std::string value =
                setting.required ? "required" : with_unit(setting, *text_of(named, defaults));
            if (is_as_in_kafka(setting)) {
                brief += line({names_of(setting), value});
                continue;
            }
            full += line(
                {names_of(setting),
                 kind_of(setting),
                 value,
                 bounds_of(setting),
                 setting.changes_at_run_time() ? "yes" : "",
                 setting.meaning}
            );
        }
    }
    return full + "\nThese settings mean the same as in Apache Kafka, and need a restart:\n\n" +
           brief;
}

}  // namespace

std::string settings_reference() {
    return "### Topics\n\n" + topic_setting_tables() + "\n### Brokers\n\n" +
           broker_setting_tables();
}

}  // namespace sealane::broker
