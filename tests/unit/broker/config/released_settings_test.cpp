// What files and tools were written against: names, types, defaults and synonyms of settings that
// have been released stay as they are.

#include "broker/api/configs/config_decisions.hpp"
#include "broker/app/config_file.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>

namespace sealane::broker {
namespace {

// name, type on the wire, default ("-": empty), the broker's name of the default ("-": none)
constexpr std::string_view kTopicSettings = R"(
cleanup.policy 7 delete log.cleanup.policy
compression.gzip.level 3 -1 compression.gzip.level
compression.lz4.level 3 9 compression.lz4.level
compression.type 2 producer compression.type
compression.zstd.level 3 3 compression.zstd.level
delete.retention.ms 5 86400000 log.cleaner.delete.retention.ms
file.delete.delay.ms 5 60000 log.segment.delete.delay.ms
flush.messages 5 9223372036854775807 log.flush.interval.messages
flush.ms 5 9223372036854775807 log.flush.interval.ms
follower.replication.throttled.replicas 7 - -
index.interval.bytes 3 4096 log.index.interval.bytes
leader.replication.throttled.replicas 7 - -
max.compaction.lag.ms 5 9223372036854775807 log.cleaner.max.compaction.lag.ms
max.message.bytes 3 1048588 message.max.bytes
message.timestamp.after.max.ms 5 3600000 log.message.timestamp.after.max.ms
message.timestamp.before.max.ms 5 9223372036854775807 log.message.timestamp.before.max.ms
message.timestamp.type 2 CreateTime log.message.timestamp.type
min.cleanable.dirty.ratio 6 0.5 log.cleaner.min.cleanable.ratio
min.compaction.lag.ms 5 0 log.cleaner.min.compaction.lag.ms
min.insync.replicas 3 2 min.insync.replicas
preallocate 1 false log.preallocate
retention.bytes 5 -1 log.retention.bytes
retention.ms 5 604800000 log.retention.ms
sealane.flush 2 synced sealane.flush
segment.bytes 3 1073741824 log.segment.bytes
segment.index.bytes 3 10485760 log.index.size.max.bytes
segment.jitter.ms 5 0 log.roll.jitter.ms
segment.ms 5 604800000 log.roll.ms
unclean.leader.election.enable 1 false unclean.leader.election.enable
)";

// name, type, default, whether it changes at run time; the defaults of topics are above
constexpr std::string_view kBrokerSettings = R"(
auto.create.topics.enable 1 true no
connections.max.idle.ms 5 600000 no
delete.topic.enable 1 true no
fetch.max.bytes 3 57671680 no
follower.replication.throttled.rate 5 0 yes
group.consumer.assignors 7 uniform,range no
group.consumer.heartbeat.interval.ms 3 5000 no
group.consumer.max.heartbeat.interval.ms 3 15000 no
group.consumer.max.session.timeout.ms 3 60000 no
group.consumer.max.size 3 2147483647 no
group.consumer.min.heartbeat.interval.ms 3 5000 no
group.consumer.min.session.timeout.ms 3 45000 no
group.consumer.session.timeout.ms 3 45000 no
group.initial.rebalance.delay.ms 3 3000 no
group.max.session.timeout.ms 3 1800000 no
group.max.size 3 1000000 no
group.min.session.timeout.ms 3 6000 no
leader.replication.throttled.rate 5 0 yes
log.cleaner.backoff.ms 5 15000 yes
log.cleaner.dedupe.buffer.size 5 134217728 yes
log.cleaner.enable 1 true no
log.cleaner.io.max.bytes.per.second 5 9223372036854775807 yes
log.retention.check.interval.ms 5 300000 no
max.connections 3 10000 yes
max.connections.per.ip 3 5000 yes
max.incremental.fetch.session.cache.slots 3 1000 no
num.partitions 3 1 no
offset.metadata.max.bytes 3 4096 no
offsets.retention.minutes 3 10080 no
offsets.topic.num.partitions 3 4 no
producer.id.expiration.ms 3 86400000 no
queued.max.request.bytes 5 536870912 no
sealane.scrub.bytes.per.second 5 134217728 yes
socket.request.max.bytes 3 104857600 no
super.users 2 - no
transaction.max.timeout.ms 3 900000 no
transaction.state.log.min.isr 3 2 no
transaction.state.log.num.partitions 3 4 no
transaction.state.log.replication.factor 4 -1 no
transactional.id.expiration.ms 5 604800000 no
)";

// Every key that a file could have, with a value that is not its default where that is easy.
constexpr std::string_view kFile = R"(
node.id: 3
cluster.id: AQIDBAUGBwgJCgsMDQ4PEA
log.dir: /tmp/x
listeners: [{name: plain, address: "127.0.0.1:9092"}]
super.users: ["User:CN=admin,O=seoul"]
mirror.principals: "User:CN=mirror,O=seoul"
auto.create.topics.enable: false
delete.topic.enable: false
num.partitions: 6
admin.address: 127.0.0.1:9644
producer.id.expiration.ms: 30d
log.retention.check.interval.ms: 1m
offsets.topic.num.partitions: 5
fetch.max.bytes: 50MiB
max.incremental.fetch.session.cache.slots: 10
transaction.state.log.num.partitions: 5
transaction.state.log.replication.factor: 1
transaction.state.log.min.isr: 1
transaction.max.timeout.ms: 1000
transactional.id.expiration.ms: 2000
process.roles: [broker, controller]
broker.rack: a
controller.quorum.voters: ["3@127.0.0.1:9092"]
inter.broker.listener.name: plain
broker.principals: ["User:CN=broker,O=seoul"]
controller.quorum.fetch.timeout.ms: 2s
controller.quorum.election.timeout.ms: 600
broker.session.timeout.ms: 9s
broker.heartbeat.interval.ms: 2s
replica.lag.time.max.ms: 30s
replica.fetch.wait.max.ms: 400ms
replica.fetch.max.bytes: 1MiB
replica.fetch.response.max.bytes: 10MiB
follower.replication.throttled.rate: 5MiB
leader.replication.throttled.rate: 6MiB
sealane.scrub.interval.ms: 1d
sealane.scrub.bytes.per.second: 1MiB
default.replication.factor: 3
leader.imbalance.check.interval.ms: 10m
metadata.log.max.record.bytes.between.snapshots: 1MiB
group.min.session.timeout.ms: 1
group.max.session.timeout.ms: 2
group.initial.rebalance.delay.ms: 0
group.max.size: 3
offset.metadata.max.bytes: 5
offsets.retention.ms: 90000
group.consumer.session.timeout.ms: 46000
group.consumer.min.session.timeout.ms: 45001
group.consumer.max.session.timeout.ms: 60001
group.consumer.heartbeat.interval.ms: 6000
group.consumer.min.heartbeat.interval.ms: 5001
group.consumer.max.heartbeat.interval.ms: 15001
group.consumer.max.size: 7
group.consumer.assignors: [range]
group.consumer.regex.refresh.interval.ms: 10000
log.retention.ms: 7d
log.retention.bytes: 1GiB
log.segment.bytes: 1MiB
log.roll.ms: 1h
log.index.interval.bytes: 8KiB
log.segment.delete.delay.ms: 5
message.max.bytes: 2MiB
min.insync.replicas: 1
log.message.timestamp.before.max.ms: 8
log.message.timestamp.after.max.ms: 9
log.cleaner.min.cleanable.ratio: 0.25
log.cleaner.min.compaction.lag.ms: 10
log.cleaner.max.compaction.lag.ms: 11
log.cleaner.delete.retention.ms: 12
sealane.flush: os
unclean.leader.election.enable: true
log.cleaner.enable: false
log.cleaner.dedupe.buffer.size: 2MiB
log.cleaner.io.max.bytes.per.second: 3MiB
log.cleaner.backoff.ms: 13
socket.request.max.bytes: 4MiB
queued.max.request.bytes: 5MiB
max.connections: 14
max.connections.per.ip: 15
connections.max.idle.ms: 16s
authorizer.class.name: StandardAuthorizer
allow.everyone.if.no.acl.found: true
ssl.principal.mapping.rules: "RULE:^CN=(.*?),.*$/$1/,DEFAULT"
sasl.server.max.receive.size: 2KiB
connection.failed.authentication.delay.ms: 17
sealane.sasl.authentication.timeout.ms: 18s
sealane.sasl.max.unauthenticated.connections: 19
)";

std::vector<std::vector<std::string>> rows(std::string_view table) {
    std::vector<std::vector<std::string>> found;
    std::istringstream lines{std::string(table)};
    for (std::string line; std::getline(lines, line);) {
        std::istringstream words(line);
        std::vector<std::string> row;
        for (std::string word; words >> word;) row.push_back(word == "-" ? "" : word);
        if (!row.empty()) found.push_back(std::move(row));
    }
    return found;
}

const ConfigOverrides kNone;

DescribeOptions everything() {
    return {.keys = {}, .synonyms = true, .documentation = true};
}

const DescribedConfig* find(const std::vector<DescribedConfig>& all, std::string_view name) {
    const auto found = std::ranges::find(all, name, &DescribedConfig::name);
    return found == all.end() ? nullptr : &*found;
}

TEST(ReleasedSettings, TopicsAreDescribedAsEver) {
    const BrokerConfig file;
    const auto all = describe_topic_configs({file, kNone, kNone}, kNone, everything());
    for (const auto& row : rows(kTopicSettings)) {
        const DescribedConfig* now = find(all, row[0]);
        ASSERT_NE(now, nullptr) << row[0];
        EXPECT_EQ(std::to_string(now->config_type), row[1]) << row[0];
        EXPECT_EQ(now->value.value_or("null"), row[2]) << row[0];
        EXPECT_EQ(now->synonyms.back().name, row[3].empty() ? row[0] : row[3]);
        EXPECT_FALSE(now->read_only) << row[0];
        EXPECT_FALSE(now->documentation.value_or("").empty()) << row[0];
    }
}

TEST(ReleasedSettings, BrokersAreDescribedAsEver) {
    const BrokerConfig file;
    const auto all = describe_broker_configs({file, kNone, kNone}, everything());
    for (const auto& row : rows(kBrokerSettings)) {
        const DescribedConfig* now = find(all, row[0]);
        ASSERT_NE(now, nullptr) << row[0];
        EXPECT_EQ(std::to_string(now->config_type), row[1]) << row[0];
        EXPECT_EQ(now->value.value_or("null"), row[2]) << row[0];
        EXPECT_EQ(now->read_only, row[3] == "no") << row[0];
        EXPECT_EQ(now->config_source, 5) << row[0];
    }
    for (const auto& row : rows(kTopicSettings)) {
        if (row[3].empty()) continue;
        const DescribedConfig* now = find(all, row[3]);
        ASSERT_NE(now, nullptr) << row[3];
        EXPECT_EQ(std::to_string(now->config_type), row[1]) << row[3];
        EXPECT_EQ(now->value.value_or("null"), row[2]) << row[3];
        EXPECT_FALSE(now->read_only) << row[3];
    }
    EXPECT_EQ(find(all, "node.id")->value, "0");
    EXPECT_EQ(find(all, "broker.id")->value, "0");
}

void expect_of_cluster(const ClusterConfig& cluster) {
    EXPECT_EQ(cluster.roles.size(), 2U);
    EXPECT_EQ(cluster.rack, "a");
    ASSERT_EQ(cluster.voters.size(), 1U);
    EXPECT_EQ(cluster.voters[0].to_string(), "3@127.0.0.1:9092");
    EXPECT_EQ(cluster.inter_broker_listener, "plain");
    EXPECT_EQ(cluster.broker_principals, std::vector<std::string>{"User:CN=broker,O=seoul"});
    EXPECT_EQ(cluster.quorum_fetch_timeout, 2s);
    EXPECT_EQ(cluster.quorum_election_timeout, 600ms);
    EXPECT_EQ(cluster.session_timeout, 9s);
    EXPECT_EQ(cluster.heartbeat_interval, 2s);
    EXPECT_EQ(cluster.replica_lag_time_max, 30s);
    EXPECT_EQ(cluster.replica_fetch_wait, 400ms);
    EXPECT_EQ(cluster.replica_fetch_max_bytes, 1 << 20);
    EXPECT_EQ(cluster.replica_fetch_response_max_bytes, 10 << 20);
    EXPECT_EQ(cluster.replication_throttle_bytes, 5 << 20);
    EXPECT_EQ(cluster.leader_throttle_bytes, 6 << 20);
    EXPECT_EQ(cluster.scrub_interval, 24h);
    EXPECT_EQ(cluster.scrub_bytes, 1 << 20);
    EXPECT_EQ(cluster.default_replication_factor, 3);
    EXPECT_EQ(cluster.leader_imbalance_check_interval, 10min);
    EXPECT_EQ(cluster.snapshot_bytes, 1 << 20);
}

void expect_of_groups(const BrokerConfig& config) {
    EXPECT_EQ(config.group_min_session_timeout_ms, 1);
    EXPECT_EQ(config.group_max_session_timeout_ms, 2);
    EXPECT_EQ(config.group_initial_rebalance_delay_ms, 0);
    EXPECT_EQ(config.group_max_size, 3);
    EXPECT_EQ(config.offset_metadata_max_bytes, 5);
    EXPECT_EQ(config.offsets_retention_ms, 90'000);
    const ConsumerGroupOptions& consumer = config.group_consumer;
    EXPECT_EQ(consumer.session_timeout_ms, 46'000);
    EXPECT_EQ(consumer.min_session_timeout_ms, 45'001);
    EXPECT_EQ(consumer.max_session_timeout_ms, 60'001);
    EXPECT_EQ(consumer.heartbeat_interval_ms, 6'000);
    EXPECT_EQ(consumer.min_heartbeat_interval_ms, 5'001);
    EXPECT_EQ(consumer.max_heartbeat_interval_ms, 15'001);
    EXPECT_EQ(consumer.max_size, 7);
    EXPECT_EQ(consumer.assignors, std::vector<std::string>{"range"});
    EXPECT_EQ(consumer.regex_refresh_interval_ms, 10'000);
}

void expect_of_topics(const TopicConfig& topics) {
    EXPECT_EQ(topics.retention_ms, 7LL * 24 * 3600 * 1000);
    EXPECT_EQ(topics.retention_bytes, 1 << 30);
    EXPECT_EQ(topics.segment_bytes, 1 << 20);
    EXPECT_EQ(topics.segment_ms, 3'600'000);
    EXPECT_EQ(topics.index_interval_bytes, 8192);
    EXPECT_EQ(topics.file_delete_delay_ms, 5);
    EXPECT_EQ(topics.max_message_bytes, 2 << 20);
    EXPECT_EQ(topics.min_insync_replicas, 1);
    EXPECT_EQ(topics.timestamp_before_max_ms, 8);
    EXPECT_EQ(topics.timestamp_after_max_ms, 9);
    EXPECT_EQ(topics.min_cleanable_dirty_ratio, 0.25);
    EXPECT_EQ(topics.min_compaction_lag_ms, 10);
    EXPECT_EQ(topics.max_compaction_lag_ms, 11);
    EXPECT_EQ(topics.delete_retention_ms, 12);
    EXPECT_EQ(topics.flush, FlushMode::kOs);
    EXPECT_TRUE(topics.unclean_leader_election);
}

void expect_of_limits(const BrokerConfig& config) {
    EXPECT_FALSE(config.cleaner.enable);
    EXPECT_EQ(config.cleaner.dedupe_buffer_bytes, 2 << 20);
    EXPECT_EQ(config.cleaner.io_bytes_per_second, 3 << 20);
    EXPECT_EQ(config.cleaner.backoff, 13ms);
    EXPECT_EQ(config.limits.max_request_bytes, 4 << 20);
    EXPECT_EQ(config.limits.in_flight_bytes, 5 << 20);
    EXPECT_EQ(config.limits.max_connections, 14U);
    EXPECT_EQ(config.limits.max_connections_per_ip, 15U);
    EXPECT_EQ(config.limits.idle, 16s);
    EXPECT_TRUE(config.authorizer.enabled);
    EXPECT_TRUE(config.authorizer.allow_without_acl);
    EXPECT_EQ(config.principal_mapping, "RULE:^CN=(.*?),.*$/$1/,DEFAULT");
    EXPECT_EQ(config.sasl_limits.max_receive_bytes, 2048);
    EXPECT_EQ(config.sasl_limits.failure_delay, 17ms);
    EXPECT_EQ(config.sasl_limits.authentication, 18s);
    EXPECT_EQ(config.sasl_limits.max_unauthenticated, 19U);
}

TEST(ReleasedSettings, EveryKeyOfAFileIsRead) {
    const auto config = parse_broker_config(kFile, "b.yaml");
    ASSERT_TRUE(config.has_value()) << config.error().to_string();
    EXPECT_EQ(config->node_id, BrokerId(3));
    EXPECT_EQ(config->cluster_id, "AQIDBAUGBwgJCgsMDQ4PEA");
    EXPECT_EQ(config->log_dir, "/tmp/x");
    EXPECT_EQ(config->super_users, std::vector<std::string>{"User:CN=admin,O=seoul"});
    EXPECT_EQ(config->mirror_principals, std::vector<std::string>{"User:CN=mirror,O=seoul"});
    EXPECT_FALSE(config->auto_create_topics);
    EXPECT_FALSE(config->delete_topic_enable);
    EXPECT_EQ(config->num_partitions, 6);
    EXPECT_EQ(config->admin_address->to_string(), "127.0.0.1:9644");
    EXPECT_EQ(config->producer_id_expiration, 24h * 30);
    EXPECT_EQ(config->retention_check_interval, 1min);
    EXPECT_EQ(config->offsets_topic_partitions, 5);
    EXPECT_EQ(config->fetch_max_bytes, 50 << 20);
    EXPECT_EQ(config->fetch_session_slots, 10);
    EXPECT_EQ(config->transactions_topic_partitions, 5);
    EXPECT_EQ(config->transactions_topic_replication_factor, 1);
    EXPECT_EQ(config->transactions_topic_min_isr, 1);
    EXPECT_EQ(config->transaction_max_timeout_ms, 1000);
    EXPECT_EQ(config->transactional_id_expiration_ms, 2000);
    expect_of_cluster(config->cluster);
    expect_of_groups(*config);
    expect_of_topics(config->topic_defaults);
    expect_of_limits(*config);
}

}  // namespace
}  // namespace sealane::broker
