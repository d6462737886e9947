#include "broker/pair/not_controller.hpp"

#include "common/kafka/messages/acls.hpp"
#include "common/kafka/messages/reassignments.hpp"
#include "common/kafka/messages/sasl.hpp"
#include "common/kafka/messages/topics.hpp"

#include <set>

namespace sealane::broker {
namespace {

// For a response, or one of its results.
template <class Outcome>
Outcome& mark_not_controller(Outcome& outcome) {
    outcome.error_code = ErrorCode::kNotController;
    if constexpr (requires { outcome.error_message; })
        outcome.error_message =
            "This broker belongs to the pair's standby. Refresh the metadata, and send the request "
            "to the controller.";
    return outcome;
}

AnyMessage at_standby(const kafka::CreateTopicsRequest& request) {
    kafka::CreateTopicsResponse response;
    for (const auto& topic : request.topics)
        mark_not_controller(response.topics.emplace_back()).name = topic.name;
    return response;
}

AnyMessage at_standby(const kafka::CreatePartitionsRequest& request) {
    kafka::CreatePartitionsResponse response;
    for (const auto& topic : request.topics)
        mark_not_controller(response.results.emplace_back()).name = topic.name;
    return response;
}

AnyMessage at_standby(const kafka::DeleteTopicsRequest& request) {
    kafka::DeleteTopicsResponse response;
    for (const std::string& name : request.topic_names)
        mark_not_controller(response.responses.emplace_back()).name = name;
    for (const auto& topic : request.topics) {
        auto& result = mark_not_controller(response.responses.emplace_back());
        result.name = topic.name;
        result.topic_id = topic.topic_id;
    }
    return response;
}

// franz-go looks for the error in the first partition, and the others at the top.
AnyMessage at_standby(const kafka::ElectLeadersRequest& request) {
    kafka::ElectLeadersResponse response;
    mark_not_controller(response);
    if (!request.topic_partitions) return response;
    for (const auto& topic : *request.topic_partitions) {
        auto& result = response.replica_election_results.emplace_back();
        result.topic = topic.topic;
        for (const PartitionId partition : topic.partitions)
            mark_not_controller(result.partition_result.emplace_back()).partition_id = partition;
    }
    return response;
}

AnyMessage at_standby(const kafka::AlterUserScramCredentialsRequest& request) {
    std::set<std::string> users;
    for (const auto& user : request.deletions) users.insert(user.name);
    for (const auto& user : request.upsertions) users.insert(user.name);
    kafka::AlterUserScramCredentialsResponse response;
    for (const std::string& user : users)
        mark_not_controller(response.results.emplace_back()).user = user;
    return response;
}

AnyMessage at_standby(const kafka::DeleteAclsRequest& request) {
    kafka::DeleteAclsResponse response;
    response.filter_results.resize(request.filters.size());
    for (auto& result : response.filter_results) mark_not_controller(result);
    return response;
}

template <class Response>
AnyMessage with_top_level_error() {
    Response response;
    mark_not_controller(response);
    return response;
}

}  // namespace

std::optional<AnyMessage> not_controller_response(std::string_view library, AnyMessage& request) {
    // librdkafka keeps its controller after this error, and learns the new one when it reconnects.
    if (library.contains("rdkafka") || library.starts_with("confluent-kafka")) return std::nullopt;
    using enum kafka::ApiKey;
    switch (kafka::ApiKey{request.view().schema.number}) {
        case kCreateTopics:
            return at_standby(request.as<kafka::CreateTopicsRequest>());
        case kCreatePartitions:
            return at_standby(request.as<kafka::CreatePartitionsRequest>());
        case kDeleteTopics:
            return at_standby(request.as<kafka::DeleteTopicsRequest>());
        case kAlterPartitionReassignments:
            return with_top_level_error<kafka::AlterPartitionReassignmentsResponse>();
        case kListPartitionReassignments:
            if (library == "sarama") return std::nullopt;  // it would report an empty list
            return with_top_level_error<kafka::ListPartitionReassignmentsResponse>();
        case kElectLeaders:
            if (library == "apache-kafka-java") return std::nullopt;  // it would keep asking here
            return at_standby(request.as<kafka::ElectLeadersRequest>());
        case kAlterUserScramCredentials:
            if (library == "kafka-python") return std::nullopt;  // likewise
            return at_standby(request.as<kafka::AlterUserScramCredentialsRequest>());
        case kDeleteAcls:
            if (library != "sarama") return std::nullopt;
            return at_standby(request.as<kafka::DeleteAclsRequest>());
        default:
            // Most clients send the other changes to any broker, and prefer an open connection.
            return std::nullopt;
    }
}

}  // namespace sealane::broker
