#pragma once
// Who may change the offsets that a cluster's own coordinator has in the topics of a pair.
//
// A  A fenced primary accepts no change from clients, because its rejoin would undo it.
// B  A synchronous standby accepts none to an offset that it has from the primary.
// C  Other groups may read and commit at the standby, and no mirror deletes their offsets.
//
// These rules guard against mistakes, and are no access control.

#include "broker/api/groups/group_handlers.hpp"

namespace sealane::broker {

// Sets the origins of the entries, and the errors of those that are refused.
void check_pair_commit(
    const GroupServices& services, const RequestContext& context, groups::CommitRequest& request
);

// Returns why a client may not delete the offset, or kNone.
[[nodiscard]] ErrorCode offset_deletion_refusal(
    const GroupServices& services,
    std::string_view group_id,
    const groups::CoordinatorCore::FetchedOffset& offset
);

[[nodiscard]] bool is_from_mirror(const RequestContext& context);

}  // namespace sealane::broker
