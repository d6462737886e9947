// Log directories, elections and reassignments on a pair listener. They concern the primary's
// replicas, which are the only ones that Metadata shows. The access rules of these APIs do not look
// at topics, so the handlers keep them within the pair.

#include "broker/pair/pair_apis.hpp"
#include "broker/pair/shown_ids.hpp"
#include "common/kafka/messages/cluster.hpp"
#include "common/kafka/messages/log_dirs.hpp"
#include "common/kafka/messages/reassignments.hpp"

namespace sealane::broker {
namespace {

using runtime::Task;
using ElectedTopics = std::vector<kafka::ElectLeadersRequest::TopicPartitions>;

constexpr ErrorCode kOutsidePair = ErrorCode::kTopicAuthorizationFailed;
constexpr const char* kOutsidePairText = "The topic does not belong to this pair.";

// Removes the topics outside the pair, and returns them.
template <class Named>
std::vector<Named> take_outside(
    const PairConfig& pair, std::vector<Named>& topics, std::string Named::* name
) {
    const auto is_outside = [&](const Named& topic) { return !pair.has_topic(topic.*name); };
    std::vector<Named> outside;
    std::ranges::copy_if(topics, std::back_inserter(outside), is_outside);
    std::erase_if(topics, is_outside);
    return outside;
}

Task<PairReply> pair_log_dirs(
    Pair& pair,
    const ApiEntry& ordinary,
    RequestContext context,
    kafka::DescribeLogDirsRequest request
) {
    const auto show = [&pair](AnyMessage& any) {
        auto& response = any.as<kafka::DescribeLogDirsResponse>();
        response.conditions.clear();
        response.warnings.clear();
        const bool is_primary = is_writer(pair.facts());
        for (auto& directory : response.results)
            std::erase_if(directory.topics, [&](const auto& topic) {
                return !is_primary || !pair.config().has_topic(topic.name);
            });
    };
    return amended(ordinary.decoded(std::move(context), std::move(request)), show);
}

// A standby shows no replicas in its directories, so it has none to move.
Task<PairReply> pair_move_replicas(
    Pair& pair,
    const ApiEntry& ordinary,
    RequestContext context,
    kafka::AlterReplicaLogDirsRequest request
) {
    using MovedTopic = kafka::AlterReplicaLogDirsRequest::AlterReplicaLogDirTopic;
    kafka::AlterReplicaLogDirsResponse refused;
    const auto refuse = [&refused](const std::vector<MovedTopic>& topics, ErrorCode code) {
        for (const MovedTopic& topic : topics) {
            refused.results.push_back({topic.name, {}});
            for (const PartitionId partition : topic.partitions)
                refused.results.back().partitions.push_back({partition, code});
        }
    };
    // Only Kafka's fields are passed on. Sealane's own ones give up a whole disk.
    kafka::AlterReplicaLogDirsRequest own;
    own.dirs = std::move(request.dirs);
    for (auto& directory : own.dirs) {
        refuse(take_outside(pair.config(), directory.topics, &MovedTopic::name), kOutsidePair);
        if (!pair.serves())
            refuse(std::exchange(directory.topics, {}), ErrorCode::kReplicaNotAvailable);
    }
    const auto show = [refused = std::move(refused.results)](AnyMessage& any) {
        auto& results = any.as<kafka::AlterReplicaLogDirsResponse>().results;
        results.insert(results.end(), refused.begin(), refused.end());
    };
    return amended(ordinary.decoded(std::move(context), std::move(own)), show);
}

ElectedTopics all_partitions_of(const Pair& pair) {
    ElectedTopics topics;
    for (const auto& [name, topic] : pair.services().metadata.image()->topics()) {
        if (!pair.config().has_topic(name)) continue;
        topics.push_back({name, {}});
        for (std::int32_t i = 0; i < std::ssize(topic->partitions); ++i)
            topics.back().partitions.emplace_back(i);
    }
    return topics;
}

// The response to a request for all partitions lists only those that needed an election.
void drop_needless_elections(kafka::ElectLeadersResponse& response) {
    for (auto& topic : response.replica_election_results)
        std::erase_if(topic.partition_result, [](const auto& one) {
            return one.error_code == ErrorCode::kElectionNotNeeded;
        });
    std::erase_if(response.replica_election_results, [](const auto& topic) {
        return topic.partition_result.empty();
    });
}

Task<PairReply> pair_elect_leaders(
    Pair& pair, const ApiEntry& ordinary, RequestContext context, kafka::ElectLeadersRequest request
) {
    const bool is_for_all = !request.topic_partitions;
    if (is_for_all) request.topic_partitions = all_partitions_of(pair);
    auto outside =
        take_outside(pair.config(), *request.topic_partitions, &ElectedTopics::value_type::topic);
    const auto show = [is_for_all, outside = std::move(outside)](AnyMessage& any) {
        auto& response = any.as<kafka::ElectLeadersResponse>();
        if (is_for_all) drop_needless_elections(response);
        for (const auto& topic : outside) {
            auto& refused = response.replica_election_results.emplace_back();
            refused.topic = topic.topic;
            for (const PartitionId partition : topic.partitions)
                refused.partition_result.push_back({partition, kOutsidePair, kOutsidePairText});
        }
    };
    return amended(change_at_primary(pair, ordinary, std::move(context), std::move(request)), show);
}

Task<PairReply> pair_reassign(
    Pair& pair,
    const ApiEntry& ordinary,
    RequestContext context,
    kafka::AlterPartitionReassignmentsRequest request
) {
    using Moved = kafka::AlterPartitionReassignmentsRequest::ReassignableTopic;
    auto outside = take_outside(pair.config(), request.topics, &Moved::name);
    std::map<TopicPartition, std::string> refusals;
    for (Moved& topic : request.topics)
        for (auto& partition : topic.partitions)
            if (partition.replicas)
                if (auto why = to_own_replicas(pair, *partition.replicas))
                    refusals[{topic.name, partition.partition_index}] = *std::move(why);
    const auto show = [outside = std::move(outside),
                       refusals = std::move(refusals)](AnyMessage& any) {
        auto& responses = any.as<kafka::AlterPartitionReassignmentsResponse>().responses;
        for (auto& topic : responses)
            for (auto& one : topic.partitions)
                if (const auto why = refusals.find({topic.name, one.partition_index});
                    why != refusals.end() && one.error_code == ErrorCode::kInvalidReplicaAssignment)
                    one.error_message = why->second;
        for (const Moved& topic : outside) {
            auto& refused = responses.emplace_back();
            refused.name = topic.name;
            for (const auto& one : topic.partitions)
                refused.partitions.push_back({one.partition_index, kOutsidePair, kOutsidePairText});
        }
    };
    return amended(change_at_primary(pair, ordinary, std::move(context), std::move(request)), show);
}

Task<PairReply> pair_list_reassignments(
    Pair& pair,
    const ApiEntry& ordinary,
    RequestContext context,
    kafka::ListPartitionReassignmentsRequest request
) {
    const auto show = [&config = pair.config()](AnyMessage& any) {
        auto& topics = any.as<kafka::ListPartitionReassignmentsResponse>().topics;
        std::erase_if(topics, [&config](const auto& one) { return !config.has_topic(one.name); });
        for (auto& topic : topics)
            for (auto& one : topic.partitions)
                for (auto* ids : {&one.replicas, &one.adding_replicas, &one.removing_replicas})
                    for (BrokerId& id : *ids) id = config.shown(id);
    };
    return amended(change_at_primary(pair, ordinary, std::move(context), std::move(request)), show);
}

}  // namespace

void add_pair_partition_apis(const PairApis& apis) {
    apis.add<kafka::DescribeLogDirsRequest>(pair_log_dirs);
    apis.add<kafka::AlterReplicaLogDirsRequest>(pair_move_replicas);
    apis.add_waiting<kafka::ElectLeadersRequest>(pair_elect_leaders);
    apis.add_waiting<kafka::AlterPartitionReassignmentsRequest>(pair_reassign);
    apis.add_waiting<kafka::ListPartitionReassignmentsRequest>(pair_list_reassignments);
}

}  // namespace sealane::broker
