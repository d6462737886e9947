// Share groups among the others. A name belongs to one kind of group until that group is deleted.

#include "broker/groups/coordinator_core.hpp"

namespace sealane::broker::groups {
namespace {

template <class ShareReply>
ShareReply not_a_share_group(const std::string& group_id) {
    return {
        ErrorCode::kGroupIdNotFound,
        "Group " + group_id + " is not a share group. If it is no longer used, delete it."
    };
}

}  // namespace

void CoordinatorCore::add_records(ShareGroups::Records records, Effects& out) {
    for (ShareRecord& record : records) out.records.emplace_back(std::move(record));
}

void CoordinatorCore::on_request(Step step, Ticket ticket, ShareHeartbeatRequest request) {
    ShareGroups::Records records;
    // A classic group may have an empty ID, but the heartbeat is invalid all the same.
    ShareHeartbeatReply reply =
        !request.group_id.empty() && groups_.contains(request.group_id)
            ? not_a_share_group<ShareHeartbeatReply>(request.group_id)
            : shares_.heartbeat(step.clock.now, std::move(request), records);
    add_records(std::move(records), step.out);
    step.out.answers.push_back({ticket, std::move(reply)});
}

void CoordinatorCore::on_request(Step step, Ticket ticket, StoreSharesRequest request) {
    ShareGroups::Records records;
    step.out.answers.push_back({ticket, shares_.store(std::move(request), records)});
    add_records(std::move(records), step.out);
}

void CoordinatorCore::on_request(Step step, Ticket ticket, const ResetSharesRequest& request) {
    ShareGroups::Records records;
    ChangeSharesReply reply;
    if (!request.only_if_new || !knows(request.group_id))
        reply = groups_.contains(request.group_id)
                    ? not_a_share_group<ChangeSharesReply>(request.group_id)
                    : shares_.reset(request, records);
    add_records(std::move(records), step.out);
    step.out.answers.push_back({ticket, std::move(reply)});
}

void CoordinatorCore::on_request(Step step, Ticket ticket, const DeleteSharesRequest& request) {
    ShareGroups::Records records;
    step.out.answers.push_back({ticket, shares_.delete_topics(request, records)});
    add_records(std::move(records), step.out);
}

}  // namespace sealane::broker::groups
