// ShareFetch, ShareAcknowledge and the start offsets of share groups. consumer_group_rules.cpp has
// their heartbeats and descriptions.

#include "broker/api/security/rules.hpp"
#include "common/kafka/messages/share_fetch.hpp"
#include "common/kafka/messages/share_offsets.hpp"

namespace sealane::broker {
namespace {

using kafka::AlterShareGroupOffsetsRequest;
using kafka::AlterShareGroupOffsetsResponse;
using kafka::DeleteShareGroupOffsetsRequest;
using kafka::DeleteShareGroupOffsetsResponse;
using kafka::DescribeShareGroupOffsetsRequest;
using kafka::DescribeShareGroupOffsetsResponse;
using DescribeStartsTopic = DescribeShareGroupOffsetsRequest::DescribeShareGroupOffsetsRequestTopic;
using DescribeStartsResultGroup =
    DescribeShareGroupOffsetsResponse::DescribeShareGroupOffsetsResponseGroup;
using AlterStartsTopic = AlterShareGroupOffsetsRequest::AlterShareGroupOffsetsRequestTopic;
using DeleteStartsTopic = DeleteShareGroupOffsetsRequest::DeleteShareGroupOffsetsRequestTopic;

// The handlers check READ on each topic, because a share session outlives the ACLs that it began
// with.
template <class Request>
AccessVerdict share_session_rule(const Asker& asker, const Request& request) {
    AccessVerdict verdict;
    if (!asker.group(AclOperation::kRead, request.group_id.value_or("")))
        verdict.answer_with<typename Request::Response>().error_code = kGroupDenied;
    return verdict;
}

void add_denied_starts(
    DescribeStartsResultGroup& group, const std::vector<DescribeStartsTopic>& denied
) {
    for (const auto& topic : denied) {
        group.topics.push_back({topic.topic_name, {}, {}});
        for (const PartitionId index : topic.partitions)
            group.topics.back().partitions.push_back(
                {.partition_index = index, .start_offset = kNoOffset, .error_code = kTopicDenied}
            );
    }
}

AccessVerdict describe_share_offsets_rule(
    const Services& services,
    const RequestContext& context,
    DescribeShareGroupOffsetsRequest& request
) {
    const Asker asker(services, context);
    auto denied_groups = take_denied(request.groups, [&asker](const auto& group) {
        return asker.group(AclOperation::kDescribe, group.group_id);
    });
    // In the order of the groups, which the response keeps.
    std::vector<std::vector<DescribeStartsTopic>> denied_topics;
    for (auto& group : request.groups) {
        auto& denied = denied_topics.emplace_back();
        if (!group.topics) continue;
        denied = take_denied(*group.topics, [&asker](const auto& topic) {
            return asker.topic(AclOperation::kDescribe, topic.topic_name);
        });
    }
    AccessVerdict verdict;
    verdict.amend_with<DescribeShareGroupOffsetsResponse>(
        [&services, context, denied_groups, denied_topics](
            DescribeShareGroupOffsetsResponse& response
        ) {
            const Asker again(services, context);
            for (std::size_t i = 0; i < response.groups.size(); ++i) {
                std::erase_if(response.groups[i].topics, [&again](const auto& topic) {
                    return !again.sees_topic(topic.topic_name);
                });
                add_denied_starts(response.groups[i], denied_topics.at(i));
            }
            for (const auto& group : denied_groups)
                response.groups.push_back({group.group_id, {}, kGroupDenied});
        }
    );
    return verdict;
}

void refuse_share_topic(AlterShareGroupOffsetsResponse& response, const AlterStartsTopic& topic) {
    response.responses.push_back({topic.topic_name, {}, {}});
    for (const auto& partition : topic.partitions)
        response.responses.back().partitions.push_back({partition.partition_index, kTopicDenied});
}

void refuse_share_topic(DeleteShareGroupOffsetsResponse& response, const DeleteStartsTopic& topic) {
    response.responses.push_back({topic.topic_name, {}, kTopicDenied, {}});
}

template <AclOperation OnGroup, class Request>
AccessVerdict change_share_offsets_rule(const Asker& asker, Request& request) {
    using Response = typename Request::Response;
    AccessVerdict verdict;
    if (!asker.group(OnGroup, request.group_id)) {
        verdict.answer_with<Response>().error_code = kGroupDenied;
        return verdict;
    }
    auto denied = take_denied(request.topics, [&asker](const auto& topic) {
        return asker.topic(AclOperation::kRead, topic.topic_name);
    });
    verdict.amend_with<Response>([denied = std::move(denied)](Response& response) {
        for (const auto& topic : denied) refuse_share_topic(response, topic);
    });
    return verdict;
}

template <class Request, class Rule>
void guard_share_api(ApiRegistry& registry, const Services& services, Rule rule) {
    registry.guard<Request>([&services, rule](const RequestContext& context, Request& request) {
        return rule(Asker(services, context), request);
    });
}

}  // namespace

void guard_share_group_apis(ApiRegistry& registry, Services& services) {
    using Fetch = kafka::ShareFetchRequest;
    using Acknowledge = kafka::ShareAcknowledgeRequest;
    using Alter = AlterShareGroupOffsetsRequest;
    using Delete = DeleteShareGroupOffsetsRequest;
    guard_share_api<Fetch>(registry, services, share_session_rule<Fetch>);
    guard_share_api<Acknowledge>(registry, services, share_session_rule<Acknowledge>);
    const auto alter_rule = change_share_offsets_rule<AclOperation::kRead, Alter>;
    const auto delete_rule = change_share_offsets_rule<AclOperation::kDelete, Delete>;
    guard_share_api<Alter>(registry, services, alter_rule);
    guard_share_api<Delete>(registry, services, delete_rule);
    registry.guard<DescribeShareGroupOffsetsRequest>(
        std::bind_front(describe_share_offsets_rule, std::cref(services))
    );
}

}  // namespace sealane::broker
