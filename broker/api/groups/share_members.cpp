// ShareGroupHeartbeat and ShareGroupDescribe (KIP-932).

#include "broker/api/groups/group_handlers.hpp"
#include "broker/api/share_groups_offered.hpp"
#include "common/kafka/messages/share_groups.hpp"

namespace sealane::broker {
namespace {

using kafka::ShareGroupDescribeRequest;
using kafka::ShareGroupDescribeResponse;
using kafka::ShareGroupHeartbeatRequest;
using kafka::ShareGroupHeartbeatResponse;
using runtime::Task;

// Later, a member of an unknown group is more likely one that has missed the group's deletion.
bool has_just_taken_over(const Services& broker) {
    constexpr Duration kMembersFollowWithin = 1h;
    const std::optional<WallTime> takeover = broker.last_takeover();
    return takeover && takeover->ms >= 0 &&
           broker.world.wall().ms - takeover->ms < to_ms(kMembersFollowWithin);
}

Task<Result<groups::ShareHeartbeatReply>> beat_in_share_group(
    GroupServicesPtr services, RequestContext context, ShareGroupHeartbeatRequest wire
) {
    SEALANE_CO_CHECK(check_share_groups(services->broker, services->pair));
    const bool is_joining = wire.member_epoch == groups::kJoiningEpoch;
    groups::ShareHeartbeatRequest request;
    request.may_have_moved =
        wire.member_epoch > groups::kJoiningEpoch && has_just_taken_over(services->broker);
    if (is_joining || request.may_have_moved)
        SEALANE_CO_CHECK(co_await migrate_group(services, wire.group_id));
    request.group_id = std::move(wire.group_id);
    request.member_id = std::move(wire.member_id);
    request.member_epoch = wire.member_epoch;
    request.rack_id = std::move(wire.rack_id);
    request.topics = std::move(wire.subscribed_topic_names);
    request.client_id = context.client_id;
    request.client_host = client_host(context);
    request.catalog = catalog_for(services->broker, context, services->stamp);
    SEALANE_CO_TRY(auto reply, co_await services->coordinator.share_heartbeat(std::move(request)));
    if (reply.error == ErrorCode::kNone) co_return reply;
    co_return fail(
        is_joining ? reply.error : error_for_member(services->broker, reply.error),
        std::move(reply.message)
    );
}

Task<Reply<ShareGroupHeartbeatResponse>> share_heartbeat(
    GroupCoordinatorsPtr all, RequestContext context, ShareGroupHeartbeatRequest wire
) {
    const GroupServicesPtr services = all->route(context, wire.group_id);
    ShareGroupHeartbeatResponse response;
    std::string member_id = wire.member_id;
    const auto reply = co_await beat_in_share_group(services, std::move(context), std::move(wire));
    if (!reply) {
        set_error(response, reply.error());
        co_return response;
    }
    response.member_id = std::move(member_id);
    response.member_epoch = reply->member_epoch;
    response.heartbeat_interval_ms = reply->heartbeat_interval_ms;
    if (reply->assignment)
        response.assignment =
            wire_assignment<ShareGroupHeartbeatResponse::Assignment>(*reply->assignment);
    co_return response;
}

Task<Status> describe_share_group(
    GroupServicesPtr services,
    std::string group_id,
    ShareGroupDescribeResponse::DescribedGroup& into
) {
    SEALANE_CO_CHECK(check_share_groups(services->broker, services->pair));
    if (group_id.empty()) co_return fail(ErrorCode::kInvalidGroupId);
    SEALANE_CO_TRY(auto group, co_await services->coordinator.describe_share(group_id));
    if (!group) {
        SEALANE_CO_TRY(
            const ShareStarts earlier, co_await start_offsets_before_migration(services, group_id)
        );
        if (earlier.empty())
            co_return fail(
                ErrorCode::kGroupIdNotFound, "Group " + into.group_id + " is not a share group."
            );
        group.emplace().state = name_of(groups::GroupState::kEmpty);
    }
    into.group_state = group->state;
    into.group_epoch = into.assignment_epoch = group->epoch;
    into.assignor_name = "simple";
    for (const auto& [id, member] : group->members)
        into.members.push_back(
            {id,
             member.rack_id,
             group->epoch,
             member.client_id,
             member.client_host,
             member.topics,
             named_assignment<ShareGroupDescribeResponse::Assignment>(
                 services->broker.metadata.current(), member.assignment
             )}
        );
    co_return Status{};
}

Task<Reply<ShareGroupDescribeResponse>> describe_share_groups(
    GroupCoordinatorsPtr all, RequestContext context, ShareGroupDescribeRequest wire
) {
    ShareGroupDescribeResponse response;
    for (std::string& group_id : wire.group_ids) {
        auto& group = response.groups.emplace_back();
        group.group_id = group_id;
        const GroupServicesPtr services = all->route(context, group_id);
        const Status described =
            co_await describe_share_group(services, std::move(group_id), group);
        if (!described) {
            set_error(group, described.error());
        } else if (wire.include_authorized_operations) {
            group.authorized_operations = all_operations(ResourceType::kGroup);
        }
    }
    co_return response;
}

}  // namespace

void add_share_member_apis(ApiRegistry& registry, const GroupCoordinatorsPtr& all) {
    registry.add_waiting<ShareGroupHeartbeatRequest>({1, 1}, std::bind_front(share_heartbeat, all));
    registry.add_waiting<ShareGroupDescribeRequest>(
        {1, 1}, std::bind_front(describe_share_groups, all)
    );
}

}  // namespace sealane::broker
