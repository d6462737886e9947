#pragma once
// BrokerConfig: everything a broker is told from outside, as plain data. The file form (YAML, keys
// in Kafka's dotted style) is read in config_file.cpp; tests and the simulator fill it directly.

#include "broker/config/limits.hpp"
#include "broker/config/pair_config.hpp"
#include "broker/config/security_config.hpp"
#include "broker/config/topic_config.hpp"
#include "common/base/ids.hpp"
#include "common/config/backup_settings.hpp"
#include "common/runtime/network.hpp"

#include <optional>
#include <string>
#include <vector>

namespace sealane::broker {

struct ListenerConfig {
    std::string name;                             // shown to people and matched by clients of it
    runtime::Endpoint address;                    // port 0: any free port
    std::optional<runtime::Endpoint> advertised;  // what Metadata tells clients; else the address
    std::optional<runtime::TlsIdentity> tls;      // none: plain
    std::optional<SaslConfig> sasl = {};          // none: certificates, or nobody asks
    std::optional<PairConfig> pair = {};          // none: it shows this cluster alone
};

// What a node does: serve clients, vote in the metadata quorum, or both.
enum class NodeRole : std::uint8_t { kBroker, kController };

// A node of the metadata quorum: "1@host:port" in the file.
struct QuorumVoter {
    BrokerId id{kNoBroker};
    runtime::Endpoint endpoint;
    friend auto operator<=>(const QuorumVoter&, const QuorumVoter&) = default;
    [[nodiscard]] std::string to_string() const;
    // Reads what to_string writes.
    [[nodiscard]] static Result<QuorumVoter> parse(std::string_view text);
};

// What this node shows when it connects to one listener of the other nodes.
struct NodeCredentials {
    std::optional<runtime::TlsIdentity> tls;
    std::optional<NodeLogin> login;
};

// The cluster that a node is part of. Times are this node's own view; all nodes should agree.
struct ClusterConfig {
    std::vector<NodeRole> roles{NodeRole::kBroker, NodeRole::kController};
    std::string rack;  // empty: none
    // replica.selector.class: consumers that say their rack are sent to a replica there (KIP-392).
    // False: they stay at the leader.
    bool selects_near_replicas = true;
    // The quorum as it is first made; later changes of members are in the metadata log. Empty: this
    // node alone. These addresses are tried before any that the metadata log holds.
    std::vector<QuorumVoter> voters;
    // The nodes that shall vote, by address alone. They form the quorum and rejoin it by
    // themselves.
    std::vector<runtime::Endpoint> bootstrap_servers;
    std::string inter_broker_listener;  // empty: the first listener that serves clients
    // Listeners that serve the metadata quorum and the controller, and no records. Nodes connect to
    // the first. Empty: the inter-broker listener serves both.
    std::vector<std::string> controller_listeners;
    // Set by server.properties, which describes listeners that this node may not have itself.
    // Without a value, this node shows the certificate of its own listener of that name.
    std::optional<NodeCredentials> to_brokers;
    std::optional<NodeCredentials> to_controllers;
    // Whether any peer on the inter-broker and controller listeners may act as a node. This is
    // Kafka's rule for a cluster without an authorizer; only a server.properties turns it on.
    bool trusts_node_listeners = false;
    // Principals of the cluster's own nodes: they may replicate, register, vote.
    std::vector<std::string> broker_principals;
    Duration quorum_fetch_timeout = 1s;        // a voter without an answer starts a pre-vote
    Duration quorum_election_timeout = 500ms;  // drawn from [x, 2x)
    Duration session_timeout = 3s;             // a broker silent for longer is fenced
    Duration heartbeat_interval = 500ms;
    Duration replica_lag_time_max = 5s;  // a follower behind for longer leaves the in-sync set
    Duration replica_fetch_wait = 500ms;
    std::int32_t replica_fetch_max_bytes = 8 * 1024 * 1024;            // of one partition
    std::int32_t replica_fetch_response_max_bytes = 32 * 1024 * 1024;  // of one answer
    std::int64_t replication_throttle_bytes = 0;           // a second, of catching up; 0: none
    std::int64_t leader_throttle_bytes = 0;                // the same, of what is given to others
    Duration scrub_interval = std::chrono::hours(7 * 24);  // of a whole pass; zero: never
    Duration set_aside_retention = std::chrono::hours(7 * 24);
    std::int64_t scrub_bytes = 128LL * 1024 * 1024;  // a second, at most
    std::int16_t default_replication_factor = -1;    // -1: three, or as many as there are brokers
    bool leader_rebalance = true;  // leaderships go back to preferred replicas by themselves
    Duration leader_imbalance_check_interval = std::chrono::minutes(5);
    std::int64_t snapshot_bytes = 20LL * 1024 * 1024;  // of metadata records between snapshots
    bool auto_balance = false;  // a new broker gets its share of the replicas

    [[nodiscard]] bool has(NodeRole role) const;
    // Bytes per second that a follower fetches for throttled replicas; 0: no limit. Automatic
    // balancing is never unthrottled by default.
    [[nodiscard]] std::int64_t follower_throttle() const;
};

// A broker whose connection to the controller ended is fenced after this time without a heartbeat.
[[nodiscard]] inline Duration shortest_session(const ClusterConfig& config) {
    return std::min(config.session_timeout, config.heartbeat_interval + 100ms);
}

// Compaction (log.cleaner.*): one cleaner a broker. What it does to a topic is in TopicConfig.
struct CleanerConfig {
    bool enable = true;
    std::int64_t dedupe_buffer_bytes = 128LL * 1024 * 1024;  // for the keys of one cleaning
    std::int64_t io_bytes_per_second = INT64_MAX;            // read and written, at most
    Duration backoff = 15s;                                  // when nothing is due
};

// Groups of the protocol of KIP-848, under Kafka's names (group.consumer.*).
struct ConsumerGroupOptions {
    std::int32_t session_timeout_ms = 45'000;
    std::int32_t min_session_timeout_ms = 45'000;
    std::int32_t max_session_timeout_ms = 60'000;
    std::int32_t heartbeat_interval_ms = 5'000;
    std::int32_t min_heartbeat_interval_ms = 5'000;
    std::int32_t max_heartbeat_interval_ms = 15'000;
    std::int32_t max_size = INT32_MAX;
    std::vector<std::string> assignors = {"uniform", "range"};  // the first is the default
    std::int32_t regex_refresh_interval_ms = 600'000;
    std::string migration_policy = "bidirectional";
};

// A default for groups, and the bounds of what a single group may be given. The default itself may
// lie outside the bounds.
struct BoundedDefault {
    std::int32_t value = 0;
    std::int32_t least = 0;
    std::int32_t most = 0;
};

// Share groups (KIP-932), under Kafka's names group.share.*.
struct ShareGroupOptions {
    BoundedDefault session_timeout_ms{45'000, 45'000, 60'000};
    BoundedDefault heartbeat_interval_ms{5'000, 5'000, 15'000};
    BoundedDefault lock_duration_ms{30'000, 15'000, 60'000};
    BoundedDefault delivery_limit{5, 2, 10};
    BoundedDefault max_locks{2'000, 100, 4'000};
    std::int32_t max_size = 200;
    std::int32_t max_sessions = 2'000;
};

// Limits on the topics that clients create or grow. 0 means no limit.
struct TopicLimits {
    std::int32_t min_replicas = 0;
    std::int32_t max_replicas = 0;
    std::int32_t max_partitions = 0;
    std::int32_t max_cluster_partitions = 0;
};

struct DisksConfig {
    std::vector<std::string> log_dirs;  // empty: only BrokerConfig::log_dir
    std::string metadata_log_dir;
    std::vector<std::string> cordoned;  // paths, or "*"
    Duration stall_timeout = std::chrono::seconds(8);
    std::int64_t move_bytes = INT64_MAX;  // per second

    [[nodiscard]] bool is_cordoned(std::string_view path) const;
};
// Ignores repeated and trailing slashes.
[[nodiscard]] bool is_same_directory(std::string_view one, std::string_view other);

struct TierConfig {
    config::StoreAccess store;  // without a URL, this broker has no tier
    bool is_required = false;
    Duration interval = std::chrono::seconds(10);
    std::int64_t upload_rate = INT64_MAX;  // bytes per second
    std::int64_t download_rate = INT64_MAX;
    // Objects stay so long after the last catalogue that named them, and after the deletion of
    // their topic.
    Duration unnamed_lifetime = std::chrono::hours(24);
    Duration deleted_lifetime = std::chrono::hours(7 * 24);
    std::size_t memory_bytes = 128U << 20U;  // for downloaded records; it is no setting

    [[nodiscard]] bool has_store() const { return !store.url.empty(); }
};

struct BrokerConfig {
    BrokerId node_id{0};
    ClusterConfig cluster;
    // Empty: taken from meta.properties, or generated once and kept there.
    std::string cluster_id;
    std::string log_dir;  // the directory of the metadata log
    std::vector<ListenerConfig> listeners;
    // Principals as runtime::Peer shows them ("User:CN=..."); both lists may use private APIs.
    std::vector<std::string> super_users;
    std::vector<std::string> mirror_principals;
    AuthorizerConfig authorizer;
    SaslLimits sasl_limits;
    std::vector<std::string> tls_protocols = {"TLSv1.2", "TLSv1.3"};  // ssl.enabled.protocols
    std::string principal_mapping;             // ssl.principal.mapping.rules, as written
    identity::PrincipalRules principal_rules;  // the same, read by resolve()
    bool auto_create_topics = true;
    std::int32_t num_partitions = 1;  // of topics created without a count
    bool delete_topic_enable = true;
    std::vector<std::string> protected_topics;  // globs
    bool audit_enable = false;  // a file that names super users turns it on by default
    TopicConfig topic_defaults;
    TopicLimits topic_limits;
    CleanerConfig cleaner;
    ServerLimits limits;
    Duration retention_check_interval = std::chrono::minutes(5);
    std::int64_t disk_reserve_bytes = -1;  // -1: by the size of the disk
    std::int64_t journal_bytes = 256 << 20;
    Duration checkpoint_interval = std::chrono::seconds(5);
    std::uint64_t log_snapshot_bytes = 256U << 20U;  // LogDirectoryConfig::snapshot_bytes
    Duration producer_id_expiration = std::chrono::hours(24);
    // Kafka has 50; on a broker of one they cost files and syncs and buy nothing.
    std::int32_t offsets_topic_partitions = 4;
    std::int16_t offsets_topic_replication_factor = -1;  // -1: the cluster's default
    // Kafka has 100 MiB; what is in the last segment is read whole by a new coordinator.
    std::int64_t offsets_topic_segment_bytes = 16 << 20;
    std::int32_t transactions_topic_partitions = 4;           // as for offsets
    std::int16_t transactions_topic_replication_factor = -1;  // as for offsets
    std::int32_t transactions_topic_min_isr = 2;              // at most its replicas
    std::int64_t transactions_topic_segment_bytes = 16 << 20;
    std::int32_t transaction_max_timeout_ms = 900'000;
    std::int64_t transactional_id_expiration_ms = 7LL * 24 * 3600 * 1000;
    std::int32_t fetch_max_bytes = 55 * 1024 * 1024;
    std::int32_t fetch_session_slots = 1000;
    std::int32_t group_min_session_timeout_ms = 6'000;
    std::int32_t group_max_session_timeout_ms = 1'800'000;
    std::int32_t group_initial_rebalance_delay_ms = 3'000;
    std::int32_t group_max_size = 1'000'000;
    ConsumerGroupOptions group_consumer;
    ShareGroupOptions group_share;
    std::int64_t offsets_retention_ms = 7LL * 24 * 3600 * 1000;
    std::int32_t offset_metadata_max_bytes = 4096;
    std::optional<runtime::Endpoint> admin_address;  // metrics and health; none: not served
    std::vector<std::string> ignored_keys;           // of the file: they have no meaning here
    std::vector<std::string> ignored_values;         // of the file: a warning for each
    DisksConfig disks;
    TierConfig tier;

    // The directories that hold replicas.
    [[nodiscard]] std::vector<std::string> log_dirs() const;

    // Whether `principal` may use the private APIs (keys 1000 and up).
    [[nodiscard]] bool may_use_private_apis(std::string_view principal) const;
    // Whether `principal` is a node of this cluster (or a super user): CLUSTER_ACTION.
    [[nodiscard]] bool may_act_as_broker(std::string_view principal) const;
    // The listener that nodes of the cluster use among themselves. validate() found it.
    [[nodiscard]] const ListenerConfig& inter_broker_listener() const;
    // The listener on which this node takes part in the quorum.
    [[nodiscard]] const ListenerConfig& quorum_listener() const;
    [[nodiscard]] bool is_controller_listener(std::string_view name) const;
    // Whether other nodes connect to this listener.
    [[nodiscard]] bool is_node_listener(std::string_view name) const;
    // Whether the voters or the bootstrap servers include a node other than this one.
    [[nodiscard]] bool has_other_voters() const;
    // Whether controller.quorum.bootstrap.servers is just the address of this node.
    [[nodiscard]] bool is_only_bootstrap_server() const;
};

// Reads what the file has as text: the authorizer's class and the mapping rules. kBadConfig.
[[nodiscard]] Status resolve(BrokerConfig& config);
// What is wrong with the values themselves (ranges, duplicate names, missing listeners); kBadConfig
// names the key and the way to mend it.
[[nodiscard]] Status validate(const BrokerConfig& config);

}  // namespace sealane::broker
