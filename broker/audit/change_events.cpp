#include "broker/audit/change_events.hpp"

#include "broker/audit/role_events.hpp"
#include "broker/config/per_group_settings.hpp"
#include "broker/config/settings.hpp"
#include "common/base/text.hpp"
#include "common/identity/acl.hpp"
#include "common/kafka/messages/access_policy.hpp"
#include "common/kafka/messages/acls.hpp"
#include "common/kafka/messages/cluster.hpp"
#include "common/kafka/messages/configs.hpp"
#include "common/kafka/messages/group_admin.hpp"
#include "common/kafka/messages/log_dirs.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/mirror_lease.hpp"
#include "common/kafka/messages/offsets.hpp"
#include "common/kafka/messages/producers.hpp"
#include "common/kafka/messages/quotas.hpp"
#include "common/kafka/messages/reassignments.hpp"
#include "common/kafka/messages/sasl.hpp"
#include "common/kafka/messages/share_offsets.hpp"
#include "common/kafka/messages/topics.hpp"
#include "common/kafka/messages/transaction_admin.hpp"
#include "common/kafka/messages/transactions.hpp"
#include "common/kafka/messages/voters.hpp"

#include <charconv>
#include <map>

namespace sealane::broker {
namespace {

// Gathers one event for each resource. Responses may list the resources in another order.
class ChangeSet {
 public:
    void add(
        std::string_view action, const std::string& resource, const std::string& details = ""
    ) {
        Change& change = at(resource);
        change.event.action = action;
        if (!change.event.details.empty() && !details.empty()) change.event.details += ", ";
        change.event.details += details;
    }
    void result(const std::string& resource, const auto& answer) {
        std::optional<std::string> message;
        if constexpr (requires { answer.error_message; }) message = answer.error_message;
        Change& change = at(resource);
        if (answer.error_code == ErrorCode::kNone) {
            change.has_succeeded = true;
        } else {
            set_result(change.event, answer.error_code, message);
        }
    }
    // For an error of the whole request.
    void fail_all(ErrorCode code) {
        if (code == ErrorCode::kNone) return;
        for (auto& [resource, change] : changes_) set_result(change.event, code, std::nullopt);
    }
    // The error of a secret setting may quote its value.
    void hide_error(const std::string& resource) { at(resource).hides_error = true; }
    void remove(const std::string& resource) { changes_.erase(resource); }

    [[nodiscard]] AuditEvents take() {
        AuditEvents events;
        for (auto& [resource, change] : changes_) {
            audit::Event& event = change.event;
            if (event.action.empty()) continue;
            event.resource = resource;
            if (change.hides_error) event.error.clear();
            if (change.has_succeeded && !event.result.empty())
                event.error = "a part failed with " + event.result;
            if (change.has_succeeded) event.result = audit::kResultOk;
            if (event.result.empty()) event.result = audit::kResultUnknown;
            events.push_back(std::move(event));
        }
        return events;
    }

 private:
    struct Change {
        audit::Event event;
        bool has_succeeded = false;
        bool hides_error = false;
    };
    Change& at(const std::string& resource) { return changes_[resource]; }
    std::map<std::string, Change> changes_;
};

// An unknown name may be that of a secret in Apache Kafka.
bool may_show_setting(const std::string& name) {
    if (name.contains("password") || name.contains("jaas") || name.contains("secret") ||
        name.ends_with(".key"))
        return false;
    return find_broker_setting(name) != nullptr || find_group_setting(name) != nullptr ||
           std::ranges::any_of(topic_settings(), [&name](const Setting* setting) {
               return setting->topic == name;
           });
}

void add_settings(
    ChangeSet& changes, std::string_view action, const std::string& resource, const auto& configs
) {
    constexpr std::array<std::string_view, 4> kOperators{"=", " unset", "+=", "-="};
    for (const auto& config : configs) {
        std::size_t operation = 0;
        if constexpr (requires { config.config_operation; })
            operation = static_cast<std::size_t>(config.config_operation) % kOperators.size();
        const bool is_hidden = config.value && !may_show_setting(config.name);
        if (is_hidden) changes.hide_error(resource);
        changes.add(
            action,
            resource,
            concat(
                config.name,
                kOperators.at(operation),
                is_hidden ? "[hidden]" : config.value.value_or("")
            )
        );
    }
}

void gather(const kafka::CreateTopicsRequest& request, const auto& response, ChangeSet& changes) {
    for (const auto& topic : request.topics) {
        changes.add(
            "topic.create",
            topic.name,
            topic.num_partitions > 0 ? concat("partitions=", topic.num_partitions) : ""
        );
        if (topic.replication_factor > 0)
            changes.add("topic.create", topic.name, concat("replicas=", topic.replication_factor));
        add_settings(changes, "topic.create", topic.name, topic.configs);
    }
    for (const auto& topic : response.topics) {
        changes.result(topic.name, topic);
        // Many applications create their topics at every start.
        if (topic.error_code == ErrorCode::kTopicAlreadyExists) changes.remove(topic.name);
    }
}

void gather(const kafka::DeleteTopicsRequest& request, const auto& response, ChangeSet& changes) {
    const auto name = [](const auto& topic) {
        return topic.name.value_or(topic.topic_id.to_string());
    };
    // Only the response has the name of a topic that is deleted by its id.
    for (const auto& topic : response.responses) {
        changes.add("topic.delete", name(topic));
        changes.result(name(topic), topic);
    }
    if (!response.responses.empty()) return;
    for (const auto& topic : request.topics) changes.add("topic.delete", name(topic));
    for (const std::string& topic : request.topic_names) changes.add("topic.delete", topic);
}

void gather(
    const kafka::CreatePartitionsRequest& request, const auto& response, ChangeSet& changes
) {
    for (const auto& topic : request.topics)
        changes.add("topic.grow", topic.name, concat("partitions=", topic.count));
    for (const auto& topic : response.results) changes.result(topic.name, topic);
}

void gather(const kafka::DeleteRecordsRequest& request, const auto& response, ChangeSet& changes) {
    for (const auto& topic : request.topics) {
        // Kafka Streams trims these after every commit.
        if (topic.name.ends_with("-repartition")) continue;
        for (const auto& one : topic.partitions)
            changes.add(
                "topic.trim",
                topic.name,
                concat(
                    "partition ",
                    one.partition_index.value,
                    " to ",
                    one.offset.value < 0 ? "its end" : concat("offset ", one.offset.value)
                )
            );
    }
    for (const auto& topic : response.topics)
        for (const auto& partition : topic.partitions) changes.result(topic.name, partition);
}

constexpr std::int8_t kAuditedTopicType = 2;

std::string configured_resource(const auto& resource) {
    constexpr std::int8_t kBrokerType = 4;
    constexpr std::int8_t kLoggerType = 8;
    const std::string& name = resource.resource_name;
    if (resource.resource_type == kAuditedTopicType) return name;
    if (resource.resource_type == kBrokerType)
        return name.empty() ? "all brokers" : "broker " + name;
    if (resource.resource_type == kGroupResource) return "group " + name;
    if (resource.resource_type == kLoggerType) return "loggers of broker " + name;
    return concat(name, " (resource type ", resource.resource_type, ")");
}

template <class Request>
    requires requires(Request request) { request.resources; }
void gather(const Request& request, const auto& response, ChangeSet& changes) {
    for (const auto& resource : request.resources) {
        const char* const action = resource.resource_type == kAuditedTopicType ? "topic.configure"
                                   : resource.resource_type == kGroupResource  ? "group.configure"
                                                                              : "cluster.configure";
        const std::string name = configured_resource(resource);
        add_settings(changes, action, name, resource.configs);
        if (std::is_same_v<Request, kafka::AlterConfigsRequest>)
            changes.add(action, name, "all others unset");
    }
    for (const auto& answer : response.responses)
        changes.result(configured_resource(answer), answer);
}

std::string acl_sentence(const auto& acl, std::int8_t pattern) {
    using namespace identity;
    return concat(
        acl.principal,
        AclPermission{acl.permission_type} == AclPermission::kAllow ? " may " : " may not ",
        name_of(AclOperation{acl.operation}),
        " ",
        name_of(ResourceType{acl.resource_type}),
        " ",
        acl.resource_name,
        PatternType{pattern} == PatternType::kPrefixed ? " (prefix)" : "",
        acl.host == kWildcard ? "" : " from " + acl.host
    );
}

void gather(const kafka::CreateAclsRequest& request, const auto& response, ChangeSet& changes) {
    for (std::size_t i = 0; i < request.creations.size(); ++i) {
        const std::string acl =
            acl_sentence(request.creations[i], request.creations[i].resource_pattern_type);
        changes.add("acl.add", acl);
        if (i < response.results.size()) changes.result(acl, response.results[i]);
    }
}

void gather(const kafka::DeleteAclsRequest& request, const auto& response, ChangeSet& changes) {
    for (std::size_t i = 0; i < request.filters.size(); ++i) {
        const auto* answer =
            i < response.filter_results.size() ? &response.filter_results[i] : nullptr;
        if (answer != nullptr && answer->error_code == ErrorCode::kNone) {
            for (const auto& removed : answer->matching_acls) {
                const std::string acl = acl_sentence(removed, removed.pattern_type);
                changes.add("acl.remove", acl);
                changes.result(acl, removed);
            }
            continue;
        }
        const auto& filter = request.filters[i];
        const std::string matched = concat(
            "ACLs of ",
            filter.principal_filter.value_or("any principal"),
            " on ",
            filter.resource_name_filter.value_or("any resource")
        );
        changes.add("acl.remove", matched);
        if (answer != nullptr) changes.result(matched, *answer);
    }
}

void gather(
    const kafka::AlterUserScramCredentialsRequest& request, const auto& response, ChangeSet& changes
) {
    const auto mechanism = [](const auto& user) {
        return user.mechanism == 1 ? "SCRAM-SHA-256" : "SCRAM-SHA-512";
    };
    for (const auto& user : request.deletions)
        changes.add("user.delete", user.name, mechanism(user));
    for (const auto& user : request.upsertions) changes.add("user.set", user.name, mechanism(user));
    for (const auto& answer : response.results) changes.result(answer.user, answer);
}

void gather(
    const kafka::AlterClientQuotasRequest& request, const auto& response, ChangeSet& changes
) {
    const auto name = [](const auto& entry) {
        std::string text;
        for (const auto& part : entry.entity)
            text += concat(
                text.empty() ? "" : ", ",
                part.entity_type,
                "=",
                part.entity_name.value_or("<default>")
            );
        return text;
    };
    for (const auto& entry : request.entries)
        for (const auto& limit : entry.ops) {
            std::array<char, 32> digits{};
            char* const end =
                std::to_chars(digits.data(), digits.data() + digits.size(), limit.value).ptr;
            changes.add(
                "quota.set",
                name(entry),
                limit.key + (limit.remove ? " unset" : "=" + std::string(digits.data(), end))
            );
        }
    for (const auto& answer : response.entries) changes.result(name(answer), answer);
}

void gather(const kafka::DeleteGroupsRequest& request, const auto& response, ChangeSet& changes) {
    for (const std::string& group : request.groups_names) changes.add("group.delete", group);
    for (const auto& answer : response.results) changes.result(answer.group_id, answer);
}

// An admin tool takes a transactional ID to fence its producer. `sealane` also writes in
// transactions, under IDs of its own.
void gather(const kafka::InitProducerIdRequest& request, const auto& response, ChangeSet& changes) {
    if (!request.transactional_id || request.transactional_id->starts_with("sealane-")) return;
    // The tool repeats the request until the coordinator has ended the transaction.
    if (is_retriable(response.error_code) ||
        response.error_code == ErrorCode::kConcurrentTransactions)
        return;
    changes.add("transaction.abort", *request.transactional_id, "its producer is fenced");
    changes.result(*request.transactional_id, response);
}

void gather(
    const kafka::WriteTxnMarkersRequest& request, const auto& response, ChangeSet& changes
) {
    for (const auto& marker : request.markers)
        for (const auto& topic : marker.topics)
            for (const PartitionId partition : topic.partition_indexes)
                changes.add(
                    marker.transaction_result ? "transaction.commit" : "transaction.abort",
                    topic.name,
                    concat("producer ", marker.producer_id.value, " in partition ", partition.value)
                );
    for (const auto& marker : response.markers)
        for (const auto& topic : marker.topics)
            for (const auto& partition : topic.partitions) changes.result(topic.name, partition);
}

void gather(const kafka::OffsetCommitRequest& request, const auto& response, ChangeSet& changes) {
    if (!request.member_id.empty()) return;
    for (const auto& topic : request.topics) {
        if (topic.name.starts_with(audit::kProbeTopicPrefix)) continue;
        const std::string name = topic.name.empty() ? topic.topic_id.to_string() : topic.name;
        for (const auto& one : topic.partitions)
            changes.add(
                "group.reset",
                request.group_id,
                concat(
                    name, "-", one.partition_index.value, " to offset ", one.committed_offset.value
                )
            );
    }
    for (const auto& topic : response.topics)
        for (const auto& partition : topic.partitions) changes.result(request.group_id, partition);
}

void gather(
    const kafka::TxnOffsetCommitRequest& request, const auto& response, ChangeSet& changes
) {
    if (!request.member_id.empty()) return;
    for (const auto& topic : request.topics) {
        if (topic.name.starts_with(audit::kProbeTopicPrefix)) continue;
        for (const auto& one : topic.partitions)
            changes.add(
                "group.reset",
                request.group_id,
                concat(
                    topic.name,
                    "-",
                    one.partition_index.value,
                    " to offset ",
                    one.committed_offset.value,
                    " if its transaction commits"
                )
            );
    }
    for (const auto& topic : response.topics)
        for (const auto& partition : topic.partitions) changes.result(request.group_id, partition);
}

void gather(const kafka::OffsetDeleteRequest& request, const auto& response, ChangeSet& changes) {
    for (const auto& topic : request.topics)
        changes.add("group.delete-offsets", request.group_id, topic.name);
    for (const auto& topic : response.topics)
        for (const auto& partition : topic.partitions) changes.result(request.group_id, partition);
    changes.fail_all(response.error_code);
}

void gather(
    const kafka::AlterShareGroupOffsetsRequest& request, const auto& response, ChangeSet& changes
) {
    for (const auto& topic : request.topics)
        for (const auto& one : topic.partitions)
            changes.add(
                "group.reset",
                request.group_id,
                concat(
                    topic.topic_name,
                    "-",
                    one.partition_index.value,
                    " to offset ",
                    one.start_offset.value
                )
            );
    for (const auto& topic : response.responses)
        for (const auto& partition : topic.partitions) changes.result(request.group_id, partition);
    changes.fail_all(response.error_code);
}

void gather(
    const kafka::DeleteShareGroupOffsetsRequest& request, const auto& response, ChangeSet& changes
) {
    for (const auto& topic : request.topics)
        changes.add("group.delete-offsets", request.group_id, topic.topic_name);
    for (const auto& topic : response.responses) changes.result(request.group_id, topic);
    changes.fail_all(response.error_code);
}

void gather(
    const kafka::AlterReplicaLogDirsRequest& request, const auto& response, ChangeSet& changes
) {
    if (!request.lost_dir.empty())
        changes.add(request.is_replaced ? "disk.replace" : "disk.abandon", request.lost_dir, "");
    for (const auto& directory : request.dirs)
        for (const auto& topic : directory.topics)
            for (const PartitionId index : topic.partitions)
                changes.add(
                    "topic.reassign",
                    topic.name,
                    concat("partition ", index.value, " to ", directory.path)
                );
    for (const auto& topic : response.results)
        for (const auto& partition : topic.partitions) changes.result(topic.topic_name, partition);
    changes.fail_all(response.error_code);
}

void gather(
    const kafka::AlterPartitionReassignmentsRequest& request,
    const auto& response,
    ChangeSet& changes
) {
    for (const auto& topic : request.topics)
        for (const auto& partition : topic.partitions) {
            std::string move = concat(
                "partition ",
                partition.partition_index.value,
                partition.replicas ? " to" : " cancelled"
            );
            if (partition.replicas)
                for (const BrokerId id : *partition.replicas) move += concat(" ", id.value);
            changes.add("topic.reassign", topic.name, move);
        }
    for (const auto& topic : response.responses)
        for (const auto& partition : topic.partitions) changes.result(topic.name, partition);
    changes.fail_all(response.error_code);
}

void gather(const kafka::ElectLeadersRequest& request, const auto& response, ChangeSet& changes) {
    constexpr std::int8_t kUncleanElection = 1;
    if (request.election_type != kUncleanElection) return;
    if (response.replica_election_results.empty()) changes.add("topic.elect-unclean", "");
    for (const auto& topic : response.replica_election_results)
        for (const auto& partition : topic.partition_result) {
            changes.add(
                "topic.elect-unclean",
                topic.topic,
                concat("partition ", partition.partition_id.value)
            );
            changes.result(topic.topic, partition);
        }
    changes.fail_all(response.error_code);
}

void gather(const kafka::UpdateFeaturesRequest& request, const auto& response, ChangeSet& changes) {
    for (const auto& update : request.feature_updates) {
        changes.add("cluster.upgrade", update.feature, concat("level ", update.max_version_level));
        if (response.results.empty()) changes.result(update.feature, response);
    }
    for (const auto& answer : response.results) changes.result(answer.feature, answer);
}

void add_node_change(
    ChangeSet& changes, std::string_view action, BrokerId node, const auto& response
) {
    const std::string name = concat("broker ", node.value);
    changes.add(action, name);
    changes.result(name, response);
}
void gather(
    const kafka::UnregisterBrokerRequest& request, const auto& response, ChangeSet& changes
) {
    add_node_change(changes, "cluster.remove", request.broker_id, response);
}
void gather(const kafka::AddRaftVoterRequest& request, const auto& response, ChangeSet& changes) {
    add_node_change(changes, "voter.add", request.voter_id, response);
}
void gather(
    const kafka::RemoveRaftVoterRequest& request, const auto& response, ChangeSet& changes
) {
    add_node_change(changes, "voter.remove", request.voter_id, response);
}

void gather(const kafka::AccessPolicyRequest& request, const auto& response, ChangeSet& changes) {
    if (request.is_read()) return;
    const kafka::AccessPolicy& policy = request.policy;
    changes.add("cluster.access", "policy", concat("revision ", policy.revision));
    for (const auto& [label, names] :
         {std::pair{"admin ", &policy.admins},
          std::pair{"viewer ", &policy.viewers},
          std::pair{"revoked ", &policy.revoked},
          std::pair{"retired ", &policy.retired_addresses}})
        for (const std::string& name : *names)
            changes.add("cluster.access", "policy", label + name);
    changes.result("policy", response);
}

template <class Request>
AuditEvents change_events(const AuditedExchange& exchange) {
    using Response = typename Request::Response;
    // Mirrors follow the source's retention and start offsets all the time.
    constexpr bool kIsRoutineOfMirrors =
        std::is_same_v<Request, kafka::DeleteRecordsRequest> ||
        std::is_same_v<Request, kafka::AlterShareGroupOffsetsRequest>;
    if (kIsRoutineOfMirrors && exchange.by_mirror) return {};
    const auto request = audited_message<Request>(exchange.request, exchange.version);
    if (!request) return {};
    if constexpr (requires { request->validate_only; })
        if (request->validate_only) return {};
    const auto response = audited_message<Response>(exchange.response, exchange.version);
    ChangeSet changes;
    gather(*request, response.value_or(Response{}), changes);
    AuditEvents events = changes.take();
    if (!response)
        for (audit::Event& event : events) event.result = audit::kResultUnknown;
    return events;
}

template <class... Requests>
EventReader reader_among(kafka::ApiKey api) {
    EventReader found = nullptr;
    ((found = api == kafka::ApiTraits<Requests>::kKey ? &change_events<Requests> : found), ...);
    return found;
}

}  // namespace

void set_result(audit::Event& event, ErrorCode code, const std::optional<std::string>& message) {
    event.result = code == ErrorCode::kNone ? audit::kResultOk : name_of(code);
    event.error = message.value_or("");
}

EventReader event_reader_of(kafka::ApiKey api) {
    using namespace kafka;
    if (api == kAlterMirrorLinkApi) return link_events;
    if (api == kAlterMirrorLeaseApi) return lease_events;
    return reader_among<
        CreateTopicsRequest,
        DeleteTopicsRequest,
        CreatePartitionsRequest,
        DeleteRecordsRequest,
        AlterConfigsRequest,
        IncrementalAlterConfigsRequest,
        AccessPolicyRequest,
        CreateAclsRequest,
        DeleteAclsRequest,
        AlterUserScramCredentialsRequest,
        AlterClientQuotasRequest,
        DeleteGroupsRequest,
        OffsetCommitRequest,
        TxnOffsetCommitRequest,
        OffsetDeleteRequest,
        AlterShareGroupOffsetsRequest,
        DeleteShareGroupOffsetsRequest,
        InitProducerIdRequest,
        WriteTxnMarkersRequest,
        AlterReplicaLogDirsRequest,
        AlterPartitionReassignmentsRequest,
        ElectLeadersRequest,
        UpdateFeaturesRequest,
        UnregisterBrokerRequest,
        AddRaftVoterRequest,
        RemoveRaftVoterRequest>(api);
}

}  // namespace sealane::broker
