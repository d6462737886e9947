#pragma once
// Services: what handlers work with. Made and owned by broker/app; every reference outlives every
// handler.

#include "broker/api/coordinator_ports.hpp"
#include "broker/api/request_context.hpp"
#include "broker/config/broker_config.hpp"
#include "broker/metadata/config_records.hpp"
#include "broker/metadata/controller.hpp"
#include "broker/metadata/metadata_store.hpp"
#include "broker/metadata/node_faults.hpp"
#include "broker/replication/partition_table.hpp"
#include "common/kafka/messages/cluster.hpp"
#include "common/kafka/messages/fetch.hpp"
#include "common/runtime/metrics.hpp"
#include "common/runtime/task_group.hpp"
#include "common/runtime/world.hpp"

#include <functional>
#include <map>
#include <string>
#include <vector>

namespace sealane::broker {

class Access;
class ApiRegistry;
class ControllerChannel;
class Peers;
class ProduceOrder;
class RequestQuotas;

struct Services {
    runtime::World& world;
    const BrokerConfig& config;       // with what is set at run time
    const BrokerConfig& file_config;  // as this broker was told
    quorum::Quorum& quorum;           // of the metadata log
    MetadataStore& metadata;     // the image, and at the active controller the way to change it
    PartitionTable& partitions;  // the replicas on this node
    runtime::TaskGroup& tasks;   // for background work of handlers; stopped before partitions close
    const ApiRegistry& registry;
    Peers& peers;                   // connections to the other nodes of the cluster
    ControllerChannel& controller;  // requests of this node's own to the active controller
    Controller& controller_duties;  // what this node does while it is the active controller
    Access& access;                 // who may do what; rules ask it (broker/api/security)
    RequestQuotas& quotas;          // what clients may use up
    ProduceOrder& produce_order;
    // The node that is the active controller as far as this one knows; kNoBroker: it does not.
    std::function<BrokerId()> active_controller = [] { return kNoBroker; };
    // False when the controller may have given this node's leaderships to others without this node
    // knowing: it has answered no heartbeat for a session (a paused process, a cut network). What
    // is answered from memory alone, like committed offsets, is not given then.
    std::function<bool()> is_in_touch = [] { return true; };
    // Waits while the controller may only be pausing. Ask is_in_touch() again afterwards.
    std::function<runtime::Task<void>()> wait_for_controller = {};
    // Whether clients may produce to a topic now. The owner of mirrored topics replaces it: a
    // replica topic that was not promoted answers kPolicyViolation with the link's name, one that
    // another cluster has taken over kNotLeaderOrFollower.
    std::function<Status(const Image& image, std::string_view topic)> may_produce =
        [](const Image&, std::string_view) { return Status{}; };
    // Whether a link fills the topic: it holds what its source does, and nothing that begins here.
    std::function<bool(std::string_view topic)> is_replica = [](std::string_view) { return false; };
    // Whether an aggregate link writes to the topic, whose announcements take offsets.
    std::function<bool(std::string_view topic)> is_aggregate = [](std::string_view) {
        return false;
    };
    // Whether another cluster has taken the topic over, or is about to.
    std::function<bool(std::string_view topic)> is_fenced = [](std::string_view) { return false; };
    // Whether a topic of this name may be created: kPolicyViolation where another cluster is its
    // primary. The image may be one that is not published yet.
    std::function<Status(const Image& image, std::string_view topic)> may_create =
        [](const Image&, std::string_view) { return Status{}; };
    // Whether this broker may ask the controller for a topic that a client's Metadata names.
    std::function<bool(std::string_view topic)> may_auto_create = [](std::string_view) {
        return true;
    };
    // The id that a new topic must take because it becomes a replica link's copy; none: any id.
    std::function<std::optional<Uuid>(const Image& image, std::string_view topic)> id_of_copy =
        [](const Image&, std::string_view) { return std::nullopt; };
    // Set if clients can arrive here from another cluster: when this cluster last became a primary.
    // The time is negative if it never did, or if an older version promoted it.
    std::function<std::optional<WallTime>()> last_takeover = [] { return std::nullopt; };
    // Where the partition ended when this cluster took it over in the last 24 hours, in a failover
    // that may have lost data. It is 0 if the partition did not exist here then.
    std::function<std::optional<Offset>(const TopicPartition&)> end_at_recent_failover =
        [](const TopicPartition&) { return std::nullopt; };
    // Whether what was appended is acknowledged still. Not where another cluster has taken the
    // topic over without waiting for the rest: kNotLeaderOrFollower.
    std::function<Status(const Image& image, std::string_view topic)> may_acknowledge =
        [](const Image&, std::string_view) { return Status{}; };
    // Whether another cluster has taken topics over without waiting for their transactions.
    std::function<bool()> cuts_transactions = [] { return false; };
    // Whether a client may change a topic's settings: kPolicyViolation where a standby would delete
    // records that its primary keeps, or where a rejoin would undo the change.
    std::function<
        Status(const Image&, const TopicState&, const ConfigChanges&, std::string_view client_id)>
        may_configure = [](const Image&, const TopicState&, const ConfigChanges&, std::string_view
                        ) { return Status{}; };
    // Whether a client may add partitions: kPolicyViolation outside a pair's primary.
    std::function<Status(const Image&, const TopicState&, std::string_view client_id)> may_grow =
        [](const Image&, const TopicState&, std::string_view) { return Status{}; };
    // Whether a pair's other cluster has taken the topic over, and this one has not rejoined yet.
    std::function<bool(const TopicState&)> is_taken_over = [](const TopicState&) { return false; };
    // Whether a transaction marker in the topic needs the confirmation of a pair's standby.
    std::function<bool(std::string_view topic)> waits_for_standby = [](std::string_view) {
        return false;
    };
    // False if that is so for no topic.
    std::function<bool()> has_synchronous_pair = [] { return false; };
    // One for each pair. It succeeds when the standby has the offsets of this cluster's own groups.
    std::vector<std::function<runtime::Task<Status>()>> await_offsets = {};
    // For the coordinators of a pair. `log` is one of the pair's two coordinator logs.
    std::function<PairLogMode(std::string_view log)> pair_log_mode = [](std::string_view) {
        return PairLogMode::kOpen;
    };
    std::function<PairTakeover(const PairConfig& pair, std::string_view log)> pair_takeover =
        [](const PairConfig&, std::string_view) { return PairTakeover{}; };
    // As Pair::far_turn().
    std::function<std::int32_t(const PairConfig& pair)> far_turn = [](const PairConfig&) {
        return -1;
    };
    // Whether both clusters of the pair serve share groups.
    std::function<bool(const PairConfig& pair)> pair_has_share_groups = [](const PairConfig&) {
        return false;
    };
    // What an operator should know about this node: a full disk, offline logs.
    std::function<std::vector<kafka::DescribeLogDirsResponse::Condition>()> conditions = {};
    std::function<NodeFaults()> node_faults = [] { return NodeFaults{}; };
    // As CertificateWatch::expiring().
    std::function<std::string()> expiring_certificate = [] { return std::string(); };
    // For the audit log: the two events that no admin request causes.
    std::function<void(const RequestContext&, const std::string& topic)> on_topic_auto_created =
        [](const RequestContext&, const std::string&) {};
    std::function<void(const RequestContext&, const BufferSlice& batch)> on_drill_records =
        [](const RequestContext&, const BufferSlice&) {};
    GroupPorts groups = {};
    TransactionPorts transactions = {};
    // Fetches of the metadata log go to the quorum; without it they fail like any unknown topic.
    std::function<runtime::Task<Result<kafka::FetchResponse>>(RequestContext, kafka::FetchRequest)>
        fetch_metadata_log = {};
    // Called once, in order, when the metadata and all partitions are loaded and before clients are
    // let in. Handlers are registered before that: what needs the image starts here.
    std::vector<std::function<void()>> on_ready = {};
    bool is_ready = false;  // those calls have begun
    // Called each time this node has become the active controller.
    std::vector<std::function<void()>> on_active = {};
    // Figures of what handlers hold (groups); added at registration, live as long as the registry.
    std::vector<const runtime::MetricSource*> metric_sources = {};
    // What Metadata and DescribeCluster answer, per listener name: actual ports.
    std::map<std::string, runtime::Endpoint, std::less<>> advertised = {};
    std::string cluster_id = {};
};

}  // namespace sealane::broker
