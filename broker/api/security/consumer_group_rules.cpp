// Groups of KIP-848 and share groups: a group, and the topics that members name or are shown.

#include "broker/api/security/rules.hpp"
#include "common/kafka/messages/consumer_groups.hpp"
#include "common/kafka/messages/share_groups.hpp"

#include <set>

namespace sealane::broker {

namespace {

// What a pattern matches is filtered where it is resolved (image_catalog.cpp).
template <class Request>
AccessVerdict heartbeat_rule(const Asker& asker, const Request& request) {
    using Response = typename Request::Response;
    AccessVerdict verdict;
    if (!asker.group(AclOperation::kRead, request.group_id)) {
        verdict.answer_with<Response>().error_code = kGroupDenied;
        return verdict;
    }
    if (!request.subscribed_topic_names) return verdict;
    const bool all_allowed =
        std::ranges::all_of(*request.subscribed_topic_names, [&asker](const std::string& topic) {
            return asker.topic(AclOperation::kDescribe, topic);
        });
    if (!all_allowed) verdict.answer_with<Response>().error_code = kTopicDenied;
    return verdict;
}

bool sees_all(const Asker& asker, const auto& group) {
    std::set<std::string> topics;
    for (const auto& member : group.members) {
        topics.insert(member.subscribed_topic_names.begin(), member.subscribed_topic_names.end());
        for (const auto& topic : member.assignment.topic_partitions)
            topics.insert(topic.topic_name);
        if constexpr (requires { member.target_assignment; })
            for (const auto& topic : member.target_assignment.topic_partitions)
                topics.insert(topic.topic_name);
    }
    return std::ranges::all_of(topics, [&asker](const std::string& topic) {
        return asker.sees_topic(topic);
    });
}

template <class Request>
AccessVerdict describe_consumer_groups_rule(
    const Services& services, const RequestContext& context, Request& request
) {
    using Response = typename Request::Response;
    const Asker asker(services, context);
    auto denied = take_denied(request.group_ids, [&asker](const std::string& group) {
        return asker.group(AclOperation::kDescribe, group);
    });
    const bool with_operations = request.include_authorized_operations;
    AccessVerdict verdict;
    verdict.amend_with<Response>(
        [&services, context, with_operations, denied = std::move(denied)](Response& response) {
            const Asker again(services, context);
            for (auto& group : response.groups) {
                if (!sees_all(again, group)) {
                    group.error_code = kTopicDenied;
                    group.error_message =
                        "The group has described topic(s) that the client is not authorized to "
                        "describe.";
                    group.members.clear();
                }
                if (with_operations && group.error_code == ErrorCode::kNone)
                    group.authorized_operations =
                        again.operations(ResourceType::kGroup, group.group_id);
            }
            for (const std::string& id : denied) {
                auto& group = response.groups.emplace_back();
                group.group_id = id;
                group.error_code = kGroupDenied;
            }
        }
    );
    return verdict;
}

template <class Heartbeat, class Describe>
void guard_members(ApiRegistry& registry, const Services& services) {
    registry.guard<Heartbeat>([&services](const RequestContext& context, Heartbeat& request) {
        return heartbeat_rule(Asker(services, context), request);
    });
    registry.guard<Describe>([&services](const RequestContext& context, Describe& request) {
        return describe_consumer_groups_rule(services, context, request);
    });
}

}  // namespace

void guard_consumer_group_apis(ApiRegistry& registry, Services& services) {
    guard_members<kafka::ConsumerGroupHeartbeatRequest, kafka::ConsumerGroupDescribeRequest>(
        registry, services
    );
    guard_members<kafka::ShareGroupHeartbeatRequest, kafka::ShareGroupDescribeRequest>(
        registry, services
    );
}

}  // namespace sealane::broker
