// Settings of one broker: who it is, whom it serves, and how much.

#include "broker/config/place.hpp"
#include "broker/config/settings.hpp"

namespace sealane::broker {

namespace {

using B = BrokerConfig;
using Type = ConfigType;
using enum config::Unit;

// "NAME://host:port", as Kafka writes listeners.
template <bool Advertised>
constexpr Place kListeners{
    .topic = {},
    .broker =
        {
            .load = [](const B& config) -> SettingValue {
                std::vector<std::string> all;
                for (const ListenerConfig& listener : config.listeners) {
                    const auto& told = listener.advertised;
                    const auto& at = Advertised && told ? *told : listener.address;
                    all.push_back(listener.name + "://" + at.to_string());
                }
                return all;
            },
            .store = nullptr,
        },
};

// Kafka's -1 is no limit; memory has one here.
SettingValue queued_bytes_of(const B& config) {
    return config.limits.in_flight_bytes;
}
Status take_queued_bytes(B& config, const SettingValue& value) {
    constexpr std::int64_t kLeast = 1 << 20;
    const std::int64_t bytes = held<std::int64_t>(value);
    if (bytes >= 0 && bytes < kLeast)
        return fail(ErrorCode::kInvalidConfig, "expected bytes, at least 1048576");
    config.limits.in_flight_bytes = bytes < 0 ? ServerLimits{}.in_flight_bytes : bytes;
    return {};
}
constexpr Place kQueuedBytes{
    .topic = {},
    .broker = {.load = queued_bytes_of, .store = take_queued_bytes},
};

SettingValue log_dirs_of(const B& config) {
    return config.log_dirs();
}
Status take_log_dirs(B& config, const SettingValue& value) {
    auto paths = held<std::vector<std::string>>(value);
    std::erase(paths, "");
    config.log_dir = paths.empty() ? "" : paths.front();
    if (paths.size() == 1) paths.clear();
    config.disks.log_dirs = std::move(paths);
    return {};
}
constexpr Place kLogDirs{.topic = {}, .broker = {.load = log_dirs_of, .store = take_log_dirs}};

constexpr auto kNodeRows = std::to_array<Setting>({
    {.broker = {{{"node.id"}, {"broker.id"}}},
     .type = Type::kInt,
     .required = true,
     .meaning = "This node's ID.",
     .place = kAt<&B::node_id, &BrokerId::value>},
    {.broker = {{{"cluster.id"}}},
     .type = Type::kString,
     .meaning = "The same text on every node. A single node generates one when it is left out.",
     .place = kAt<&B::cluster_id>},
    {.broker = {{{"log.dirs"}, {"log.dir"}}},
     .type = Type::kString,
     .separator = ',',
     .required = true,
     .meaning = "The data directories, one on each disk.",
     .place = kLogDirs},
    {.broker = {{{"metadata.log.dir"}}},
     .type = Type::kString,
     .meaning = "Where a new node stores the metadata log. The default is the first of log.dirs.",
     .place = kAt<&B::disks, &DisksConfig::metadata_log_dir>},
    {.broker = {{{"cordoned.log.dirs"}}},
     .type = Type::kList,
     .dynamic = true,
     .meaning = "Data directories that get no new replicas while the broker has another one.",
     .place = kAt<&B::disks, &DisksConfig::cordoned>},
    {.broker = {{{"replica.alter.log.dirs.io.max.bytes.per.second"}}},
     .type = Type::kLong,
     .unit = kBytes,
     .least = 1,
     .dynamic = true,
     .meaning = "Bytes per second that this broker copies between its disks.",
     .place = kAt<&B::disks, &DisksConfig::move_bytes>},
    {.broker = {{{"sealane.log.dir.stall.timeout.ms"}}},
     .type = Type::kLong,
     .unit = kMillis,
     .least = 1000,
     .dynamic = true,
     .meaning = "One of several disks goes offline when it completes no sync for this long.",
     .place = kAt<&B::disks, &DisksConfig::stall_timeout>},
    {.broker = {{{"listeners"}}},
     .type = Type::kList,
     .meaning = "Where clients connect, and how: see listeners[].",
     .place = kListeners<false>},
    {.broker = {{{"advertised.listeners"}}},
     .type = Type::kList,
     .meaning = "What clients are told to connect to.",
     .place = kListeners<true>},
    {.broker = {{{"admin.address"}}},
     .type = Type::kString,
     .meaning = "Metrics and health, as host:port; none: not served.",
     .place = kAt<&B::admin_address>},
    {.broker = {{{"super.users"}}},
     .type = Type::kString,
     .separator = ';',
     .meaning = "Principals that may do everything.",
     .place = kAt<&B::super_users>},
    {.broker = {{{"mirror.principals"}}},
     .type = Type::kString,
     .separator = ';',
     .meaning = "Principals of mirrors.",
     .place = kAt<&B::mirror_principals>},
    {.broker = {{{"sealane.viewer.principals"}}},
     .type = Type::kString,
     .separator = ';',
     .meaning =
         "Principals that may see the status and the audit log, and need an ACL for anything else.",
     .place = kAt<&B::authorizer, &AuthorizerConfig::viewers>},
    {.broker = {{{"sealane.audit.enable"}}},
     .type = Type::kBoolean,
     .meaning = "Records changes in the audit log. The default is true if super.users is set.",
     .place = kAt<&B::audit_enable>},
    {.broker = {{{"authorizer.class.name"}}},
     .type = Type::kString,
     .meaning = "org.apache.kafka.metadata.authorizer.StandardAuthorizer turns access control on.",
     .place = kAt<&B::authorizer, &AuthorizerConfig::class_name>},
    {.broker = {{{"allow.everyone.if.no.acl.found"}}},
     .type = Type::kBoolean,
     .meaning = "Whether everybody may use a resource that has no ACL.",
     .place = kAt<&B::authorizer, &AuthorizerConfig::allow_without_acl>},
    {.broker = {{{"ssl.enabled.protocols"}}},
     .type = Type::kList,
     .one_of = "TLSv1.2|TLSv1.3",
     .meaning = "The TLS versions for listeners and for connections to other nodes.",
     .place = kAt<&B::tls_protocols>},
    {.broker = {{{"ssl.principal.mapping.rules"}}},
     .type = Type::kString,
     .meaning = "Rules that map a certificate's subject to a principal, as in Kafka.",
     .place = kAt<&B::principal_mapping>},
    {.broker = {{{"sasl.server.max.receive.size"}}},
     .type = Type::kInt,
     .unit = kBytes,
     .least = 1024,
     .most = 1 << 20,
     .meaning = "The largest frame before authentication.",
     .place = kAt<&B::sasl_limits, &SaslLimits::max_receive_bytes>},
    {.broker = {{{"connection.failed.authentication.delay.ms"}}},
     .type = Type::kInt,
     .unit = kMillis,
     .most = 10'000,
     .meaning = "A failed authentication is answered after this time.",
     .place = kAt<&B::sasl_limits, &SaslLimits::failure_delay>},
    {.broker = {{{"sealane.sasl.authentication.timeout.ms"}}},
     .type = Type::kInt,
     .unit = kMillis,
     .least = 100,
     .most = 600'000,
     .meaning = "The time within which a new connection must authenticate.",
     .place = kAt<&B::sasl_limits, &SaslLimits::authentication>},
    {.broker = {{{"sealane.sasl.max.unauthenticated.connections"}}},
     .type = Type::kInt,
     .least = 1,
     .meaning = "The most unauthenticated connections on SASL listeners.",
     .place = kAt<&B::sasl_limits, &SaslLimits::max_unauthenticated>},
    {.broker = {{{"max.connections"}}},
     .type = Type::kInt,
     .least = 1,
     .dynamic = true,
     .meaning = "The most connections of clients.",
     .place = kAt<&B::limits, &ServerLimits::max_connections>},
    {.broker = {{{"max.connections.per.ip"}}},
     .type = Type::kInt,
     .least = 1,
     .dynamic = true,
     .meaning = "The most connections of clients from one address.",
     .place = kAt<&B::limits, &ServerLimits::max_connections_per_ip>},
    {.broker = {{{"sealane.shards"}}},
     .type = Type::kInt,
     .least = 0,
     .most = 256,
     .meaning = "The event loops that share the partitions and connections. 0: one for each "
                "processor that the CPU limit allows, up to 8, but one on two processors.",
     .place = kAt<&B::limits, &ServerLimits::shards>},
    {.broker = {{{"connections.max.idle.ms"}}},
     .type = Type::kLong,
     .unit = kMillis,
     .least = 1,
     .meaning = "Idle connections are closed after this time.",
     .place = kAt<&B::limits, &ServerLimits::idle>},
    {.broker = {{{"socket.request.max.bytes"}}},
     .type = Type::kInt,
     .unit = kBytes,
     .least = 1024,
     .meaning = "The largest request.",
     .place = kAt<&B::limits, &ServerLimits::max_request_bytes>},
    {.broker = {{{"queued.max.request.bytes"}}},
     .type = Type::kLong,
     .unit = kBytes,
     .least = -1,
     .meaning = "The most bytes of pending requests across all connections; -1: the default.",
     .place = kQueuedBytes},
    {.broker = {{{"fetch.max.bytes"}}},
     .type = Type::kInt,
     .unit = kBytes,
     .least = 1024,
     .meaning = "The largest fetch response.",
     .place = kAt<&B::fetch_max_bytes>},
    {.broker = {{{"max.incremental.fetch.session.cache.slots"}}},
     .type = Type::kInt,
     .meaning = "Fetch sessions kept (KIP-227).",
     .place = kAt<&B::fetch_session_slots>},
    {.broker = {{{"log.retention.check.interval.ms"}}},
     .type = Type::kLong,
     .unit = kMillis,
     .least = 1,
     .meaning = "How often retention is checked.",
     .place = kAt<&B::retention_check_interval>},
    {.broker = {{{"sealane.disk.reserve.bytes"}}},
     .type = Type::kLong,
     .unit = kBytes,
     .least = -1,
     .meaning = "Free disk space that producers may not use; -1: a sixteenth of the disk, at most "
                "256 MiB.",
     .place = kAt<&B::disk_reserve_bytes>},
    {.broker = {{{"sealane.journal.bytes"}}},
     .type = Type::kLong,
     .unit = kBytes,
     .least = 0,
     .meaning = "The most disk space for the journal, which also takes at most 1/64 of the disk; "
                "0: each partition syncs by itself.",
     .place = kAt<&B::journal_bytes>},
    {.broker = {{{"log.cleaner.enable"}}},
     .type = Type::kBoolean,
     .meaning =
         "Topics with cleanup.policy=compact are compacted. Those of coordinators always are.",
     .place = kAt<&B::cleaner, &CleanerConfig::enable>},
    {.broker = {{{"log.cleaner.dedupe.buffer.size"}}},
     .type = Type::kLong,
     .unit = kBytes,
     .least = 1 << 20,
     .dynamic = true,
     .meaning =
         "Memory for keys while a log is compacted: 24 bytes each, at most nine tenths full.",
     .place = kAt<&B::cleaner, &CleanerConfig::dedupe_buffer_bytes>},
    {.broker = {{{"log.cleaner.io.max.bytes.per.second"}}},
     .type = Type::kLong,
     .unit = kBytes,
     .least = 1024,
     .dynamic = true,
     .meaning = "The most bytes that compaction reads and writes in a second.",
     .place = kAt<&B::cleaner, &CleanerConfig::io_bytes_per_second>},
    {.broker = {{{"log.cleaner.backoff.ms"}}},
     .type = Type::kLong,
     .unit = kMillis,
     .least = 1,
     .dynamic = true,
     .meaning = "How long compaction waits when nothing is due.",
     .place = kAt<&B::cleaner, &CleanerConfig::backoff>},
    {.broker = {{{"producer.id.expiration.ms"}}},
     .type = Type::kInt,
     .unit = kMillis,
     .most = INT64_MAX,
     .meaning = "Idempotent producers are forgotten after this time.",
     .place = kAt<&B::producer_id_expiration>},
});

}  // namespace

std::span<const Setting> node_rows() {
    return kNodeRows;
}

}  // namespace sealane::broker
