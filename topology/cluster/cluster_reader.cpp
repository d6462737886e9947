#include "topology/cluster/cluster_reader.hpp"

#include "common/base/mutants.hpp"
#include "common/client/admin_cluster.hpp"
#include "common/client/list_offsets.hpp"
#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/broker_conditions.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/mirror_restore.hpp"
#include "common/runtime/at_once.hpp"
#include "topology/base/response_timeout.hpp"

#include <algorithm>
#include <cstdlib>
#include <set>

namespace sealane::topology {
namespace {

using runtime::Task;

// Elections take less.
constexpr ResponseTimeout kQuorumPatience{std::chrono::seconds(6)};
constexpr ResponseTimeout kConditionsTimeout{std::chrono::seconds(3)};
constexpr ResponseTimeout kFencedBrokerTimeout{std::chrono::seconds(1)};

QuorumNode quorum_node(const kafka::DescribeQuorumResponse::ReplicaState& replica) {
    return {
        replica.replica_id,
        replica.replica_directory_id,
        replica.log_end_offset,
        replica.last_fetch_timestamp,
        replica.last_caught_up_timestamp
    };
}

QuorumState quorum_state(const client::QuorumDescription& from) {
    QuorumState quorum;
    quorum.leader = from.leader_id;
    quorum.epoch = from.leader_epoch;
    quorum.high_watermark = from.high_watermark;
    for (const auto& node : from.nodes) {
        if (!node.listeners.empty()) quorum.listener = node.listeners.front().name;
    }
    for (const auto& voter : from.current_voters) quorum.voters.push_back(quorum_node(voter));
    for (const auto& observer : from.observers) quorum.observers.push_back(quorum_node(observer));
    std::ranges::sort(quorum.voters, {}, &QuorumNode::id);
    std::ranges::sort(quorum.observers, {}, &QuorumNode::id);
    return quorum;
}

Task<Status> read_brokers(client::ClusterAdmin& admin, ClusterState& state, Instant deadline) {
    SEALANE_CO_TRY(const auto described, co_await admin.describe(deadline));
    state.cluster_id = described.cluster_id;
    state.controller = described.controller_id;
    for (const auto& broker : described.brokers) {
        state.brokers.push_back(
            {broker.broker_id,
             broker.host + ":" + std::to_string(broker.port),
             broker.rack.value_or(""),
             broker.is_fenced}
        );
    }
    std::ranges::sort(state.brokers, {}, &ClusterBroker::id);
    co_return Status{};
}

Task<Status> read_partitions(client::ClusterAdmin& admin, ClusterState& state, Instant deadline) {
    SEALANE_CO_TRY(auto partitions, co_await admin.partitions(deadline));
    std::set<std::string> topics;
    for (auto& from : partitions) {
        topics.insert(from.partition.topic);
        ClusterPartition& to = state.partitions.emplace_back();
        to.id = std::move(from.partition);
        to.internal = from.internal;
        to.leader = from.leader;
        to.leader_epoch = from.leader_epoch;
        to.replicas = std::move(from.replicas);
        to.in_sync = std::move(from.in_sync);
        to.eligible = std::move(from.eligible);
        to.offline = std::move(from.offline);
    }
    SEALANE_CO_TRY(
        const auto minima,
        co_await admin.topic_config({topics.begin(), topics.end()}, "min.insync.replicas", deadline)
    );
    for (ClusterPartition& partition : state.partitions) {
        const auto found = minima.find(partition.id.topic);
        if (found != minima.end()) partition.min_in_sync = std::atoi(found->second.c_str());
    }
    SEALANE_CO_TRY(
        const auto marks,
        co_await admin.topic_config(
            {topics.begin(), topics.end()}, std::string(kafka::kUnfinishedRestore), deadline
        )
    );
    for (const auto& [topic, value] : marks)
        if (value != kafka::kNoRestore) state.being_restored.push_back(topic);
    co_return Status{};
}

// What is under way is known to the controller alone, so without it nobody says.
Task<void> read_reassignments(client::ClusterAdmin& admin, ClusterState& state, Instant deadline) {
    const auto ongoing = co_await admin.reassignments(deadline);
    if (!ongoing) co_return;
    for (const auto& from : *ongoing) {
        const auto to =
            std::ranges::lower_bound(state.partitions, from.partition, {}, &ClusterPartition::id);
        if (to == state.partitions.end() || to->id != from.partition) continue;
        to->replicas = from.replicas;
        to->adding = from.adding;
        to->removing = from.removing;
    }
}

Task<void> read_quorum(client::ClusterAdmin& admin, ClusterState& state, Instant deadline) {
    const auto quorum = co_await admin.describe_quorum(deadline);
    if (quorum) {
        state.quorum = quorum_state(*quorum);
        // Brokers of Apache Kafka answer with any broker; the quorum's leader is the controller.
        if (quorum->leader_id != kNoBroker) state.controller = quorum->leader_id;
    } else if (quorum.error().code() == ErrorCode::kClusterAuthorizationFailed ||
               quorum.error().code() == ErrorCode::kPolicyViolation) {
        state.is_quorum_forbidden = true;
    } else if (quorum.error().code() != ErrorCode::kUnsupportedVersion) {
        state.quorum_error = quorum.error().to_string();
    }
}

// A fenced broker may be running behind a network partition, where only it can report the cause.
// Metadata does not list it, so it takes a client of its own.
Task<void> read_fenced(client::ClusterClient& cluster, ClusterBroker& broker, Instant deadline) {
    const auto address = runtime::Endpoint::parse(broker.address);
    if (!address) co_return;
    client::ClientOptions options = cluster.options();
    options.bootstrap = {*address};
    options.connect_timeout = kFencedBrokerTimeout;
    client::ClusterClient direct(cluster.world(), std::move(options));
    const auto response = co_await direct.send_any(
        kafka::DescribeLogDirsRequest{},
        std::min(deadline, cluster.world().now() + kFencedBrokerTimeout)
    );
    co_await direct.stop();
    if (!response) co_return;
    for (const client::BrokerCondition& from : response->conditions) {
        if (kafka::condition::names_its_broker(from.kind))
            broker.conditions.push_back({from.kind, from.message, {}, from.node});
    }
}

Task<std::string> pair_of_standby(client::ClusterClient& cluster, Instant deadline) {
    const auto response = co_await cluster.send_any(kafka::MirrorLinksRequest{}, deadline);
    if (!response) co_return "";
    for (const auto& link : response->links)
        for (const kafka::MirrorLinkTopic& topic : link.topics)
            if (kafka::follows_source(link.state) && config::is_pair_log(topic.target_topic))
                co_return std::string(config::pair_of_log(topic.target_topic));
    co_return "";
}

// Brokers are asked at the same time, so that several dead ones cost one timeout.
Task<void> read_conditions(client::ClusterClient& cluster, ClusterState& state, Instant deadline) {
    std::vector<ClusterBroker*> all;
    for (ClusterBroker& broker : state.brokers) all.push_back(&broker);
    client::ClusterAdmin admin(cluster);
    const auto read = [&cluster, &admin, deadline](ClusterBroker* broker) -> Task<void> {
        if (broker->fenced) co_return co_await read_fenced(cluster, *broker, deadline);
        const auto reported = co_await admin.conditions(broker->id, deadline);
        if (!reported) {
            // A broker that refuses the request is alive. A wrong cluster ID is the client's own
            // finding: the advertised address does not lead to this broker.
            const ErrorCode code = reported.error().code();
            if (!is_wire_code(code) || is_retriable(code) ||
                code == ErrorCode::kInconsistentClusterId)
                broker->unreachable = reported.error().to_string();
            co_return;
        }
        for (const client::BrokerCondition& from : *reported) {
            auto& to = broker->conditions.emplace_back(from.kind, from.message);
            to.node = from.node;
            for (const auto& one : from.partitions)
                to.partitions.push_back({one.topic, one.partition_index});
        }
    };
    const std::size_t count = all.size();
    co_await runtime::for_each_at_once<ClusterBroker*>(
        cluster.world(), std::move(all), read, count
    );
}

// Nothing expires in these topics. Their log start passes a hold when a client such as Kafka
// Streams deletes records, because the mirror advances the hold long after it has replicated them.
Task<std::set<std::string>> without_retention(
    client::ClusterClient& source, std::set<std::string> topics, Instant deadline
) {
    client::ClusterAdmin admin(source);
    for (const char* const key : {"retention.ms", "retention.bytes"}) {
        if (topics.empty()) break;
        const auto limits =
            co_await admin.topic_config({topics.begin(), topics.end()}, key, deadline);
        std::erase_if(topics, [&limits](const std::string& topic) {
            return !limits || !limits->contains(topic) || !limits->at(topic).starts_with('-');
        });
    }
    co_return topics;
}

// The links of a former primary continue at the new one, and leave their holds behind.
void drop_holds_of_former_primary(kafka::MirrorLinksResponse& report) {
    std::set<std::string> copies;
    for (const auto& link : report.links)
        if (link.rejoined && kafka::follows_source(link.state))
            for (const kafka::MirrorLinkTopic& topic : link.topics)
                copies.insert(topic.target_topic);
    std::erase_if(report.holds, [&copies](const auto& hold) {
        return copies.contains(hold.topic);
    });
}

// By link. A source that holds nothing for links (Apache Kafka, a reader without ACLs) has none.
Task<std::vector<ExpiredForLink>> expired_for_links(
    client::ClusterClient& source, Instant deadline
) {
    std::vector<ExpiredForLink> all;
    auto answer = co_await source.send_any(kafka::MirrorLinksRequest{}, deadline);
    if (answer && !SEALANE_MUTANT("stale-hold-reported")) drop_holds_of_former_primary(*answer);
    if (!answer || answer->holds.empty()) co_return all;
    std::map<TopicPartition, client::StartAt> places;
    for (const kafka::MirrorHold& hold : answer->holds)
        for (const auto& partition : hold.partitions)
            places.emplace(
                TopicPartition{hold.topic, partition.partition_index}, client::StartAt::earliest()
            );
    const auto starts = co_await client::list_offsets(source, std::move(places), false, deadline);
    const auto deleted_beyond = [&starts](const TopicPartition& id, Offset held) -> std::int64_t {
        const auto start = starts.find(id);
        return start == starts.end() || !start->second ? 0 : start->second->offset - held;
    };
    std::set<std::string> suspects;
    for (const kafka::MirrorHold& hold : answer->holds)
        for (const auto& partition : hold.partitions)
            if (deleted_beyond({hold.topic, partition.partition_index}, partition.carried) > 0)
                suspects.insert(hold.topic);
    const auto trimmed = co_await without_retention(source, std::move(suspects), deadline);
    std::map<std::string, ExpiredForLink> found;
    for (const kafka::MirrorHold& hold : answer->holds) {
        if (trimmed.contains(hold.topic)) continue;
        for (const auto& partition : hold.partitions) {
            const TopicPartition id{hold.topic, partition.partition_index};
            const std::int64_t lost = deleted_beyond(id, partition.carried);
            if (lost <= 0) continue;
            ExpiredForLink& one = found[hold.link];
            one.link = hold.link;
            one.records += lost;
            one.partitions.push_back(id);
        }
    }
    for (auto& [name, one] : found) {
        std::ranges::sort(one.partitions);
        all.push_back(std::move(one));
    }
    co_return all;
}

}  // namespace

Task<Result<ClusterState>> read_cluster_state(
    client::ClusterClient& cluster, std::string access, Instant deadline
) {
    client::ClusterAdmin admin(cluster);
    ClusterState state;
    state.access = std::move(access);
    SEALANE_CO_CHECK(co_await read_brokers(admin, state, deadline));
    SEALANE_CO_CHECK(co_await read_partitions(admin, state, deadline));
    // A lost quorum must not take the time that the rest of the answer needs.
    const Duration left = deadline - cluster.world().now();
    const Duration patience = std::min<Duration>(left / 2, kQuorumPatience);
    co_await read_quorum(admin, state, cluster.world().now() + patience);
    if (state.quorum_error.empty()) co_await read_reassignments(admin, state, deadline);
    const Duration timeout = std::min<Duration>(patience / 2, kConditionsTimeout);
    co_await read_conditions(cluster, state, cluster.world().now() + timeout);
    const Instant limit = std::min(deadline, cluster.world().now() + patience);
    state.standby_of = co_await pair_of_standby(cluster, limit);
    state.expired = co_await expired_for_links(cluster, limit);
    co_return state;
}

placement::DiskUsage disk_usage_of(const std::map<BrokerId, BrokerDisk>& disks) {
    placement::DiskUsage usage;
    for (const auto& [broker, disk] : disks) {
        usage.add_disk(broker, disk.used_bytes, disk.free_bytes);
        for (const auto& [id, bytes] : disk.sizes) usage.add_replica(id, bytes);
    }
    return usage;
}

Task<std::map<BrokerId, BrokerDisk>> read_disks(
    client::ClusterClient& cluster, const ClusterState& state, Instant deadline
) {
    client::ClusterAdmin admin(cluster);
    std::map<BrokerId, BrokerDisk> disks;
    for (const ClusterBroker& broker : state.brokers) {
        if (broker.fenced) continue;
        const Instant limit = std::min(deadline, cluster.world().now() + ResponseTimeout(3s));
        const auto directories = co_await admin.log_dirs(broker.id, limit);
        if (!directories) continue;
        BrokerDisk& disk = disks[broker.id];
        for (const auto& directory : *directories) {
            const bool is_avoided = directory.is_cordoned && directories->size() > 1;
            if (directory.usable_bytes >= 0 && !is_avoided)
                disk.free_bytes =
                    std::max<std::int64_t>(0, disk.free_bytes) + directory.usable_bytes;
            for (const auto& topic : directory.topics) {
                for (const auto& partition : topic.partitions) {
                    disk.used_bytes += partition.partition_size;
                    if (partition.is_future_key) continue;
                    disk.sizes[{topic.name, partition.partition_index}] += partition.partition_size;
                    if (partition.tiered_bytes < 0) continue;
                    disk.tiered[{topic.name, partition.partition_index}] = {
                        partition.local_start, partition.partition_size, partition.tiered_bytes
                    };
                }
            }
        }
    }
    co_return disks;
}

std::optional<TieredSizes> tiered_sizes_at(
    const std::map<BrokerId, BrokerDisk>& disks, BrokerId broker, const TopicPartition& partition
) {
    const auto disk = disks.find(broker);
    if (disk == disks.end()) return std::nullopt;
    const auto found = disk->second.tiered.find(partition);
    return found == disk->second.tiered.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace sealane::topology
