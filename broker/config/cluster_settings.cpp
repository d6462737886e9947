// Settings that brokers of one cluster share: quorum, replication, new topics.

#include "broker/config/place.hpp"
#include "broker/config/settings.hpp"

namespace sealane::broker {

namespace {

using B = BrokerConfig;
using Type = ConfigType;
using enum config::Unit;

// Kafka has no other class of its own; without one consumers read from the leader.
constexpr std::string_view kNearSelector =
    "org.apache.kafka.common.replica.RackAwareReplicaSelector";
SettingValue selector_of(const B& config) {
    return std::string(config.cluster.selects_near_replicas ? kNearSelector : "");
}
Status take_selector(B& config, const SettingValue& value) {
    const auto& name = held<std::string>(value);
    if (!name.empty() && name != kNearSelector) {
        return fail(
            ErrorCode::kInvalidConfig, "expected " + std::string(kNearSelector) + ", or nothing"
        );
    }
    config.cluster.selects_near_replicas = !name.empty();
    return {};
}
constexpr Place kSelector{.topic = {}, .broker = {.load = selector_of, .store = take_selector}};

constexpr auto kClusterRows = std::to_array<Setting>({
    {.broker = {{{"process.roles"}}},
     .type = Type::kList,
     .one_of = "broker|controller",
     .meaning = "broker, controller, or both.",
     .place = kAt<&B::cluster, &ClusterConfig::roles>},
    {.broker = {{{"broker.rack"}}},
     .type = Type::kString,
     .meaning = "This node's rack. Replicas are spread over racks.",
     .place = kAt<&B::cluster, &ClusterConfig::rack>},
    {.broker = {{{"replica.selector.class"}}},
     .type = Type::kString,
     .meaning = "Lets consumers with client.rack read from a replica in their rack. If it is "
                "empty, they read from the leader.",
     .place = kSelector},
    {.broker = {{{"controller.quorum.voters"}}},
     .type = Type::kList,
     .meaning = "Nodes of the metadata quorum, as id@host:port.",
     .place = kAt<&B::cluster, &ClusterConfig::voters>},
    {.broker = {{{"controller.quorum.bootstrap.servers"}}},
     .type = Type::kList,
     .meaning = "Nodes that form the metadata quorum and rejoin it by themselves, as host:port.",
     .place = kAt<&B::cluster, &ClusterConfig::bootstrap_servers>},
    {.broker = {{{"inter.broker.listener.name"}}},
     .type = Type::kString,
     .meaning =
         "The listener for traffic between nodes. If it is empty, the first listener is used.",
     .place = kAt<&B::cluster, &ClusterConfig::inter_broker_listener>},
    {.broker = {{{"controller.listener.names"}}},
     .type = Type::kList,
     .meaning = "Listeners for the metadata quorum and the controller; they serve no records. "
                "Empty: the inter-broker listener serves the quorum.",
     .place = kAt<&B::cluster, &ClusterConfig::controller_listeners>},
    {.broker = {{{"broker.principals"}}},
     .type = Type::kString,
     .separator = ';',
     .meaning = "Principals of this cluster's nodes.",
     .place = kAt<&B::cluster, &ClusterConfig::broker_principals>},
    {.broker = {{{"controller.quorum.fetch.timeout.ms"}}},
     .type = Type::kInt,
     .unit = kMillis,
     .least = 50,
     .meaning = "A voter that hears nothing for so long asks for a pre-vote.",
     .place = kAt<&B::cluster, &ClusterConfig::quorum_fetch_timeout>},
    {.broker = {{{"controller.quorum.election.timeout.ms"}}},
     .type = Type::kInt,
     .unit = kMillis,
     .least = 50,
     .meaning = "The election timeout is chosen at random between this and twice this.",
     .place = kAt<&B::cluster, &ClusterConfig::quorum_election_timeout>},
    {.broker = {{{"broker.session.timeout.ms"}}},
     .type = Type::kInt,
     .unit = kMillis,
     .least = 100,
     .meaning = "A broker silent for so long is fenced: others lead its partitions. If the file "
                "sets only a heartbeat interval above 1500 ms, the default is 4.5 intervals.",
     .place = kAt<&B::cluster, &ClusterConfig::session_timeout>},
    {.broker = {{{"broker.heartbeat.interval.ms"}}},
     .type = Type::kInt,
     .unit = kMillis,
     .least = 10,
     .meaning = "How often a broker sends a heartbeat to the controller.",
     .place = kAt<&B::cluster, &ClusterConfig::heartbeat_interval>},
    {.broker = {{{"replica.lag.time.max.ms"}}},
     .type = Type::kLong,
     .unit = kMillis,
     .least = 100,
     .meaning = "A follower behind for so long leaves the in-sync set.",
     .place = kAt<&B::cluster, &ClusterConfig::replica_lag_time_max>},
    {.broker = {{{"replica.fetch.wait.max.ms"}}},
     .type = Type::kInt,
     .unit = kMillis,
     .least = 1,
     .meaning = "How long a follower waits for new records in one fetch.",
     .place = kAt<&B::cluster, &ClusterConfig::replica_fetch_wait>},
    {.broker = {{{"replica.fetch.max.bytes"}}},
     .type = Type::kInt,
     .unit = kBytes,
     .least = 1024,
     .meaning = "The most bytes of one partition in a fetch response to a follower.",
     .place = kAt<&B::cluster, &ClusterConfig::replica_fetch_max_bytes>},
    {.broker = {{{"replica.fetch.response.max.bytes"}}},
     .type = Type::kInt,
     .unit = kBytes,
     .least = 1024,
     .meaning = "The largest fetch response to a follower.",
     .place = kAt<&B::cluster, &ClusterConfig::replica_fetch_response_max_bytes>},
    {.broker = {{{"follower.replication.throttled.rate"}}},
     .type = Type::kLong,
     .unit = kBytes,
     .dynamic = true,
     .meaning = "Bytes per second that this broker fetches for throttled replicas; 0: no limit, "
                "or 50 MiB/s with sealane.auto.balance.enable.",
     .place = kAt<&B::cluster, &ClusterConfig::replication_throttle_bytes>},
    {.broker = {{{"leader.replication.throttled.rate"}}},
     .type = Type::kLong,
     .unit = kBytes,
     .dynamic = true,
     .meaning = "Bytes per second that this broker sends from throttled replicas; 0: no limit.",
     .place = kAt<&B::cluster, &ClusterConfig::leader_throttle_bytes>},
    {.broker = {{{"sealane.auto.balance.enable"}}},
     .type = Type::kBoolean,
     .dynamic = true,
     .meaning = "The controller moves a share of the replicas to each new broker.",
     .place = kAt<&B::cluster, &ClusterConfig::auto_balance>},
    {.broker = {{{"sealane.broker.drain"}}},
     .type = Type::kBoolean,
     .dynamic = true,
     .unkept = "false",
     .meaning = "The controller moves all replicas off this broker. It can be set only at run "
                "time, and only for a single broker."},
    {.broker = {{{"sealane.log.cleanup.paused"}}},
     .type = Type::kBoolean,
     .dynamic = true,
     .cluster_wide = true,
     .unkept = "false",
     .meaning = "Pauses retention and compaction. The cluster sets it when it may have lost "
                "metadata. It can be set only at run time, and only for all brokers."},
    {.broker = {{{"sealane.set.aside.retention.ms"}}},
     .type = Type::kLong,
     .unit = kMillis,
     .meaning = "How long a broker keeps records that it has set aside.",
     .place = kAt<&B::cluster, &ClusterConfig::set_aside_retention>},
    {.broker = {{{"sealane.scrub.interval.ms"}}},
     .type = Type::kLong,
     .unit = kMillis,
     .meaning =
         "How often all stored records are re-read and compared with their leaders'; 0: never.",
     .place = kAt<&B::cluster, &ClusterConfig::scrub_interval>},
    {.broker = {{{"sealane.scrub.bytes.per.second"}}},
     .type = Type::kLong,
     .unit = kBytes,
     .least = 1024,
     .dynamic = true,
     .meaning = "The most bytes that a scrub reads from a data directory in a second. Below that, "
                "it reads fast enough to finish in half of its interval, and at least 4 MiB/s.",
     .place = kAt<&B::cluster, &ClusterConfig::scrub_bytes>},
    {.broker = {{{"auto.create.topics.enable"}}},
     .type = Type::kBoolean,
     .meaning = "Topics are created when a client asks for their metadata.",
     .place = kAt<&B::auto_create_topics>},
    {.broker = {{{"delete.topic.enable"}}},
     .type = Type::kBoolean,
     .meaning = "Topics may be deleted.",
     .place = kAt<&B::delete_topic_enable>},
    {.broker = {{{"sealane.topic.protected"}}},
     .type = Type::kList,
     .dynamic = true,
     .cluster_wide = true,
     .meaning = "Topics that no client may delete, as names or patterns such as orders.*.",
     .place = kAt<&B::protected_topics>},
    {.broker = {{{"num.partitions"}}},
     .type = Type::kInt,
     .least = 1,
     .meaning = "The default number of partitions of a new topic.",
     .place = kAt<&B::num_partitions>},
    {.broker = {{{"default.replication.factor"}}},
     .type = Type::kInt,
     .least = -1,
     .most = 1000,
     .meaning = "The default number of replicas of a new topic; -1: three, or as many as there are "
                "registered brokers.",
     .place = kAt<&B::cluster, &ClusterConfig::default_replication_factor>},
    {.broker = {{{"sealane.topic.min.replication.factor"}}},
     .type = Type::kInt,
     .dynamic = true,
     .cluster_wide = true,
     .meaning = "The fewest replicas of a new topic; 0: no limit.",
     .place = kAt<&B::topic_limits, &TopicLimits::min_replicas>},
    {.broker = {{{"sealane.topic.max.replication.factor"}}},
     .type = Type::kInt,
     .dynamic = true,
     .cluster_wide = true,
     .meaning = "The most replicas of a new topic; 0: no limit.",
     .place = kAt<&B::topic_limits, &TopicLimits::max_replicas>},
    {.broker = {{{"sealane.topic.max.partitions"}}},
     .type = Type::kInt,
     .dynamic = true,
     .cluster_wide = true,
     .meaning = "The most partitions that clients may give a topic; 0: no limit.",
     .place = kAt<&B::topic_limits, &TopicLimits::max_partitions>},
    {.broker = {{{"sealane.cluster.max.partitions"}}},
     .type = Type::kInt,
     .dynamic = true,
     .cluster_wide = true,
     .meaning = "The total number of partitions beyond which clients may add none; 0: no limit.",
     .place = kAt<&B::topic_limits, &TopicLimits::max_cluster_partitions>},
    {.broker = {{{"auto.leader.rebalance.enable"}}},
     .type = Type::kBoolean,
     .meaning = "Whether leaderships go back to preferred replicas by themselves.",
     .place = kAt<&B::cluster, &ClusterConfig::leader_rebalance>},
    {.broker =
         {{{"leader.imbalance.check.interval.ms"},
           {"leader.imbalance.check.interval.seconds", 1000}}},
     .type = Type::kLong,
     .unit = kMillis,
     .least = 100,
     .meaning = "How often leaderships go back to preferred replicas.",
     .place = kAt<&B::cluster, &ClusterConfig::leader_imbalance_check_interval>},
    {.broker = {{{"metadata.log.max.record.bytes.between.snapshots"}}},
     .type = Type::kLong,
     .unit = kBytes,
     .least = 1024,
     .meaning = "A snapshot of the metadata is written after this many bytes of its log.",
     .place = kAt<&B::cluster, &ClusterConfig::snapshot_bytes>},
});

}  // namespace

std::span<const Setting> cluster_rows() {
    return kClusterRows;
}

}  // namespace sealane::broker
