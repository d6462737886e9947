// DeleteGroups (KIP-229): empty groups go with their offsets.

#include "broker/api/groups/group_handlers.hpp"
#include "broker/api/groups/pair_offsets.hpp"
#include "common/kafka/messages/group_admin.hpp"

#include <set>

namespace sealane::broker {
namespace {

using kafka::DeleteGroupsRequest;
using kafka::DeleteGroupsResponse;
using runtime::Task;

Task<ErrorCode> delete_one_group(GroupServicesPtr services, std::string group_id) {
    const auto offsets = co_await services->coordinator.fetch_all(group_id, {});
    if (!offsets) co_return offsets.error().code();
    for (const auto& one : *offsets)
        if (const ErrorCode refusal = offset_deletion_refusal(*services, group_id, one);
            refusal != ErrorCode::kNone)
            co_return refusal;
    if (const Status done = co_await forget_migrated_start_offsets(services, group_id); !done)
        co_return done.error().code();
    const auto reply = co_await services->coordinator.delete_group({std::move(group_id)});
    co_return reply ? reply->error : reply.error().code();
}

Task<Reply<DeleteGroupsResponse>> delete_groups(
    GroupCoordinatorsPtr all, RequestContext context, DeleteGroupsRequest wire
) {
    DeleteGroupsResponse response;
    std::set<std::string> seen;
    for (std::string& group_id : wire.groups_names) {
        if (!seen.insert(group_id).second) continue;  // answered once
        auto& result = response.results.emplace_back();
        result.group_id = group_id;
        const auto services = all->route(context, group_id);
        result.error_code = wire_code(co_await delete_one_group(services, std::move(group_id)));
    }
    co_return response;
}

}  // namespace

void add_delete_groups(ApiRegistry& registry, GroupCoordinatorsPtr all) {
    registry.add_waiting<DeleteGroupsRequest>(
        {0, 3},
        [all](
            RequestContext context, DeleteGroupsRequest wire
        ) -> Task<Reply<DeleteGroupsResponse>> {
            return delete_groups(all, std::move(context), std::move(wire));
        }
    );
}

}  // namespace sealane::broker
