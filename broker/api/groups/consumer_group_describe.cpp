// ConsumerGroupDescribe (KIP-848): members with what they have and what they shall have.

#include "broker/api/groups/group_handlers.hpp"
#include "common/kafka/messages/consumer_groups.hpp"

namespace sealane::broker {
namespace {

using kafka::ConsumerGroupDescribeRequest;
using kafka::ConsumerGroupDescribeResponse;
using runtime::Task;
using Answer = ConsumerGroupDescribeResponse::DescribedGroup;

constexpr std::int16_t kMemberTypes = 1;
constexpr std::int8_t kClassicMember = 0;
constexpr std::int8_t kConsumerMember = 1;

ConsumerGroupDescribeResponse::Member shown(
    const Image& image, const groups::DescribedConsumerMember& described, std::int16_t version
) {
    const groups::ConsumerMember& member = described.member;
    ConsumerGroupDescribeResponse::Member answer;
    answer.member_id = member.id;
    answer.instance_id = member.metadata.instance_id;
    answer.rack_id = member.metadata.rack_id;
    answer.member_epoch = member.current.epoch;
    answer.client_id = member.metadata.client_id;
    answer.client_host = member.metadata.client_host;
    answer.subscribed_topic_names = member.metadata.topics;
    if (!member.metadata.pattern.empty()) answer.subscribed_topic_regex = member.metadata.pattern;
    using Assignment = ConsumerGroupDescribeResponse::Assignment;
    answer.assignment = named_assignment<Assignment>(image, keys_of(member.current.assigned));
    answer.target_assignment = named_assignment<Assignment>(image, described.target);
    if (version >= kMemberTypes)
        answer.member_type = member.metadata.classic ? kClassicMember : kConsumerMember;
    return answer;
}

Task<Answer> describe_consumer_group(
    const GroupCoordinators& all, const RequestContext& context, std::string group_id
) {
    Answer answer;
    answer.group_id = group_id;
    const auto services = all.route(context, group_id);
    if (group_id.empty()) {
        answer.error_code = ErrorCode::kInvalidGroupId;
        co_return answer;
    }
    const auto described = co_await services->coordinator.describe_consumer(std::move(group_id));
    if (!described) {
        answer.error_code = wire_code(described.error());
        co_return answer;
    }
    if (!*described) {
        answer.error_code = ErrorCode::kGroupIdNotFound;
        answer.error_message = "Group " + answer.group_id + " is not a consumer group.";
        co_return answer;
    }
    const groups::DescribedConsumerGroup& group = **described;
    const auto image = services->broker.metadata.image();
    answer.group_state = name_of(group.state);
    answer.group_epoch = group.epoch;
    answer.assignment_epoch = group.target_epoch;
    answer.assignor_name = group.assignor;
    for (const auto& member : group.members)
        answer.members.push_back(shown(*image, member, context.api_version));
    co_return answer;
}

Task<Reply<ConsumerGroupDescribeResponse>> describe_all(
    GroupCoordinatorsPtr all, RequestContext context, ConsumerGroupDescribeRequest wire
) {
    ConsumerGroupDescribeResponse response;
    for (std::string& group_id : wire.group_ids) {
        auto answer = co_await describe_consumer_group(*all, context, std::move(group_id));
        if (wire.include_authorized_operations && answer.error_code == ErrorCode::kNone)
            answer.authorized_operations = all_operations(ResourceType::kGroup);
        response.groups.push_back(std::move(answer));
    }
    co_return response;
}

}  // namespace

void add_consumer_group_describe(ApiRegistry& registry, GroupCoordinatorsPtr all) {
    registry.add_waiting<ConsumerGroupDescribeRequest>(
        {0, 1},
        [all](
            RequestContext context, ConsumerGroupDescribeRequest wire
        ) -> Task<Reply<ConsumerGroupDescribeResponse>> {
            return describe_all(all, std::move(context), std::move(wire));
        }
    );
}

}  // namespace sealane::broker
