#include "broker/app/wiring.hpp"

#include "broker/api/rights.hpp"
#include "broker/app/metadata_loss.hpp"
#include "broker/app/resource_plan.hpp"
#include "broker/metadata/topic_decisions.hpp"
#include "broker/quorum/reserve.hpp"
#include "common/identity/sha256.hpp"

#include <charconv>

namespace sealane::broker {

namespace {

// The data directory remembers its cluster as 16 bytes. An id that is not their canonical text is
// represented there by the beginning of its digest; clients see the id as it was written.
Uuid stored_cluster_id(const std::string& id) {
    if (id.empty()) return {};
    if (const auto canonical = Uuid::parse(id)) return *canonical;
    const std::string digest = identity::sha256_hex(id);
    Uuid stored;
    const char* digits = digest.data();
    for (std::uint8_t& byte : stored.bytes) {
        std::from_chars(digits, digits + 2, byte, 16);
        digits += 2;
    }
    return stored;
}

std::optional<client::SaslOptions> sasl_options_of(const NodeCredentials& credentials) {
    if (!credentials.login) return std::nullopt;
    client::SaslOptions options;
    options.mechanism = credentials.login->mechanism;
    options.user = credentials.login->user;
    options.secret = credentials.login->password;
    options.allows_cleartext = true;  // the file has chosen the protocol
    return options;
}

}  // namespace

const TopicPartition& metadata_partition() {
    static const TopicPartition kPartition{std::string(kMetadataTopic), PartitionId(0)};
    return kPartition;
}

LogDirectoryConfig directory_config(const BrokerConfig& config, const std::string& path) {
    LogDirectoryConfig directory;
    directory.path = path;
    directory.node_id = config.node_id;
    directory.cluster_id = stored_cluster_id(config.cluster_id);
    directory.default_log = log_config(config.topic_defaults);
    directory.checkpoint_interval = config.checkpoint_interval;
    directory.snapshot_bytes = config.log_snapshot_bytes;
    directory.reserve_bytes = config.disk_reserve_bytes;
    directory.spare_file =
        path + "/" + metadata_partition().to_string() + "/" + std::string(quorum::Reserve::kFile);
    directory.journal_bytes = static_cast<std::uint64_t>(config.journal_bytes);
    return directory;
}

LogCacheLimits log_cache_limits(const runtime::ProcessLimits& limits) {
    LogCacheLimits caches;
    caches.tail_bytes = fit_tail_cache(caches.tail_bytes, limits.memory_bytes);
    // Without a plan the broker refuses to start.
    caches.descriptors = plan_descriptors(limits).value_or(DescriptorPlan{}).log_files;
    return caches;
}

LogSettings metadata_log_settings() {
    LogSettings settings;
    settings.config.retention_ms = -1;
    settings.config.retention_deletes = false;
    settings.config.flush = FlushMode::kSynced;
    settings.sync_path = SyncPath::kUrgent;
    return settings;
}

PeerOptions peer_options(const BrokerConfig& config) {
    PeerOptions options;
    const ClusterConfig& cluster = config.cluster;
    options.client_id = std::string(cluster.to_brokers ? kNodeClientId : "broker-") +
                        std::to_string(config.node_id.value);
    options.connect_timeout = cluster.quorum_fetch_timeout;
    // Without a listener validate() refuses to start.
    if (config.listeners.empty()) return options;
    const NodeCredentials brokers =
        cluster.to_brokers.value_or(NodeCredentials{config.inter_broker_listener().tls, {}});
    options.tls = brokers.tls;
    options.sasl = sasl_options_of(brokers);
    if (cluster.controller_listeners.empty()) return options;
    const NodeCredentials controllers =
        cluster.to_controllers.value_or(NodeCredentials{config.quorum_listener().tls, {}});
    options.controller = {controllers.tls, sasl_options_of(controllers)};
    return options;
}

quorum::QuorumConfig quorum_config(const BrokerConfig& config) {
    quorum::QuorumConfig quorum;
    quorum.node = config.node_id;
    for (const QuorumVoter& voter : config.cluster.voters) {
        quorum.voters.push_back({voter.id, voter.endpoint, Uuid{}});
    }
    quorum.is_controller = config.cluster.has(NodeRole::kController);
    // Static voters take precedence. No other node can join a cluster whose id was generated.
    if (quorum.voters.empty() && !config.cluster_id.empty())
        quorum.bootstrap_servers = config.cluster.bootstrap_servers;
    if (!quorum.bootstrap_servers.empty() && config.is_only_bootstrap_server())
        quorum.voters.push_back({config.node_id, quorum.bootstrap_servers.front(), Uuid{}});
    if (!config.listeners.empty()) quorum.listener = config.quorum_listener().name;
    // A node that is only a broker has no controller listener of its own.
    if (!config.cluster.has(NodeRole::kController) && !config.cluster.controller_listeners.empty())
        quorum.listener = config.cluster.controller_listeners.front();
    quorum.fetch_timeout = config.cluster.quorum_fetch_timeout;
    quorum.election_timeout = config.cluster.quorum_election_timeout;
    quorum.lacks_committed = snapshot_lacks_committed;
    return quorum;
}

ReplicationConfig replication_config(const BrokerConfig& config) {
    const ClusterConfig& cluster = config.cluster;
    ReplicationConfig replication;
    replication.directory = config.log_dir;
    replication.lag_max = cluster.replica_lag_time_max;
    replication.fetch_wait = cluster.replica_fetch_wait;
    replication.fetch_max_bytes = cluster.replica_fetch_max_bytes;
    replication.fetch_response_max_bytes = cluster.replica_fetch_response_max_bytes;
    replication.throttle_bytes = cluster.follower_throttle();
    replication.scrub_interval = cluster.scrub_interval;
    replication.scrub_bytes = cluster.scrub_bytes;
    return replication;
}

ControllerSettings controller_settings(const BrokerConfig& config) {
    ControllerSettings settings;
    settings.policy.topic_defaults = config.topic_defaults;
    settings.policy.default_replication_factor = config.cluster.default_replication_factor;
    settings.policy.offsets_replication_factor = config.offsets_topic_replication_factor;
    settings.policy.transactions_replication_factor = config.transactions_topic_replication_factor;
    settings.policy.offsets_segment_bytes = config.offsets_topic_segment_bytes;
    settings.policy.transactions_segment_bytes = config.transactions_topic_segment_bytes;
    settings.sessions.session_timeout = config.cluster.session_timeout;
    settings.sessions.session_timeout_disconnected = shortest_session(config.cluster);
    constexpr Duration kNever = std::chrono::years(100);
    settings.leader_imbalance_check_interval =
        config.cluster.leader_rebalance ? config.cluster.leader_imbalance_check_interval : kNever;
    settings.auto_balance = config.cluster.auto_balance;
    settings.rebalances_after_restart = config.cluster.leader_rebalance;
    return settings;
}

std::vector<runtime::TlsIdentity> tls_identities(const BrokerConfig& config) {
    std::vector<runtime::TlsIdentity> all;
    for (const ListenerConfig& listener : config.listeners) {
        if (listener.tls && std::ranges::count(all, *listener.tls) == 0)
            all.push_back(*listener.tls);
    }
    return all;
}

}  // namespace sealane::broker
