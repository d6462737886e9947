// OffsetCommit, OffsetDelete and DeleteGroups.

#include "broker/groups/coordinator_core.hpp"

namespace sealane::broker::groups {
namespace {

// A commit that a synchronous standby refuses. A member retries, and so continues when its address
// leads to the primary.
ErrorCode standby_refusal(const CommitRequest& request) {
    return request.generation.value < 0 && !request.producer ? ErrorCode::kPolicyViolation
                                                             : ErrorCode::kNotCoordinator;
}

// The mirror also returns the outdated copy of an offset to a group that has read on at the
// standby. That must not lock the group out.
OffsetOrigin origin_after(const CommittedOffset* stored, const CommitRequest::Entry& entry) {
    const bool has_read_on = stored != nullptr && origin_of(*stored) == OffsetOrigin::kLocal &&
                             stored->offset > entry.offset;
    return entry.origin == OffsetOrigin::kReplicated && has_read_on ? OffsetOrigin::kPrimary
                                                                    : entry.origin;
}

}  // namespace

void CoordinatorCore::on_request(Step step, Ticket ticket, CommitRequest request) {
    CommitReply reply;
    if (request.only_if_new && knows(request.group_id)) {
        reply.errors.assign(request.entries.size(), ErrorCode::kNone);
        step.out.answers.push_back({ticket, std::move(reply)});
        return;
    }
    ErrorCode checked =
        shares_.knows(request.group_id) ? ErrorCode::kGroupIdNotFound : ErrorCode::kNone;
    if (checked == ErrorCode::kNone && !request.ignores_members)
        checked = check_commit(step, request);
    const bool retention_given = request.retention_ms >= 0;
    const Group* const group = find(request.group_id);
    for (CommitRequest::Entry& entry : request.entries) {
        const bool is_stored = group != nullptr && group->offsets.contains(entry.partition);
        const CommittedOffset* const stored =
            is_stored ? &group->offsets.at(entry.partition) : nullptr;
        if (entry.yields_to_replicated && stored != nullptr &&
            origin_of(*stored) == OffsetOrigin::kReplicated)
            entry.error = standby_refusal(request);
        ErrorCode error = entry.error;
        if (error == ErrorCode::kNone) error = checked;
        if (error == ErrorCode::kStaleMemberEpoch && had_then(request, entry))
            error = ErrorCode::kNone;
        // Transactional producers know it as this.
        if (error == ErrorCode::kStaleMemberEpoch && request.producer)
            error = ErrorCode::kIllegalGeneration;
        const auto limit = static_cast<std::size_t>(config_.offset_metadata_max_bytes);
        if (error == ErrorCode::kNone && entry.metadata.size() > limit)
            error = ErrorCode::kOffsetMetadataTooLarge;
        reply.errors.push_back(error);
        if (error != ErrorCode::kNone) continue;
        CommittedOffset value;
        value.offset = entry.offset;
        value.leader_epoch = entry.leader_epoch;
        value.metadata = std::move(entry.metadata);
        value.committed = entry.timestamp.ms >= 0 ? entry.timestamp : step.clock.wall;
        value.topic_id = entry.topic_id;
        value.origin = origin_after(stored, entry);
        if (retention_given) value.expires = {step.clock.wall.ms + request.retention_ms};
        step.out.records.push_back(
            OffsetRecord{request.group_id, std::move(entry.partition), std::move(value)}
        );
    }
    step.out.producer = request.producer;
    step.out.answers.push_back({ticket, std::move(reply)});
}

ErrorCode CoordinatorCore::check_commit(Step step, const CommitRequest& request) {
    Group* group = find(request.group_id);
    if (group == nullptr) {
        // Without a generation: a consumer with its own assignment, or an administrator.
        if (request.generation.value < 0) return ErrorCode::kNone;
        return request.reports_unknown_group ? ErrorCode::kGroupIdNotFound
                                             : ErrorCode::kIllegalGeneration;
    }
    if (is_consumer(*group)) return check_consumer_commit(*group->consumer, request);
    ClassicGroup& live = group->live;
    if (request.generation.value < 0 && live.state == GroupState::kEmpty) return ErrorCode::kNone;
    // Clients before TxnOffsetCommit 3 do not say who they are.
    const bool anonymous =
        request.generation.value < 0 && request.member_id.empty() && !request.instance_id;
    if (request.producer && anonymous) return ErrorCode::kNone;
    const ErrorCode checked = live.check_member(request.member_id, request.instance_id);
    if (checked != ErrorCode::kNone) return checked;
    if (request.generation != live.generation) return ErrorCode::kIllegalGeneration;
    switch (live.state) {
        case GroupState::kEmpty:
            return ErrorCode::kUnknownMemberId;
        case GroupState::kDead:
            return ErrorCode::kCoordinatorNotAvailable;
        case GroupState::kCompletingRebalance:
            // A transaction does not end with the generation.
            if (!request.producer) return ErrorCode::kRebalanceInProgress;
            break;
        case GroupState::kPreparingRebalance:
        case GroupState::kStable:
            break;
    }
    GroupMember& member = *live.find(request.member_id);
    if (!member.is_waiting())
        member.expires = step.clock.now + std::chrono::milliseconds(member.session_timeout_ms);
    return ErrorCode::kNone;
}

void CoordinatorCore::on_request(Step step, Ticket ticket, DeleteGroupRequest request) {
    DeleteGroupReply reply;
    const Group* group = find(request.group_id);
    if (group == nullptr) {
        ShareGroups::Records of_shares;
        reply.error = shares_.delete_group(request.group_id, of_shares);
        add_records(std::move(of_shares), step.out);
    } else if (group->live.state != GroupState::kEmpty || has_consumers(*group)) {
        reply.error = ErrorCode::kNonEmptyGroup;
    } else {
        for (const auto& [partition, value] : group->offsets)
            step.out.records.push_back(OffsetRecord{group->id, partition, std::nullopt});
        for (const auto& [producer, pending] : group->pending)
            for (const auto& [partition, value] : pending.offsets)
                step.out.records.push_back(OffsetRecord{group->id, partition, std::nullopt});
        if (is_consumer(*group)) {
            end_consumer(step, *group);
        } else {
            step.out.records.push_back(GroupRecord{group->id, std::nullopt});
        }
    }
    step.out.answers.push_back({ticket, reply});
}

void CoordinatorCore::on_request(Step step, Ticket ticket, DeleteOffsetsRequest request) {
    DeleteOffsetsReply reply;
    const Group* group = find(request.group_id);
    if (request.group_id.empty()) {
        reply.error = ErrorCode::kInvalidGroupId;
    } else if (group == nullptr) {
        reply.error = ErrorCode::kGroupIdNotFound;
    } else if (group->live.state != GroupState::kEmpty && group->live.protocol_type != "consumer") {
        reply.error = ErrorCode::kNonEmptyGroup;
    } else {
        const bool live = group->live.state != GroupState::kEmpty;
        const auto subscribed = group->live.subscribed_topics();
        for (TopicPartition& partition : request.partitions) {
            const bool consumed =
                is_consumer(*group) && group->consumer->is_subscribed(partition.topic);
            const bool is_read =
                consumed || (live && (!subscribed || subscribed->contains(partition.topic)));
            if (is_read && !request.is_from_primary) {
                reply.errors.push_back(ErrorCode::kGroupSubscribedToTopic);
                continue;
            }
            reply.errors.push_back(ErrorCode::kNone);
            const auto stored = group->offsets.find(partition);
            const bool is_stored = stored != group->offsets.end();
            if (request.is_from_primary &&
                (!is_stored || origin_of(stored->second) == OffsetOrigin::kLocal))
                continue;
            if (is_stored || is_pending(*group, partition))
                step.out.records.push_back(
                    OffsetRecord{group->id, std::move(partition), std::nullopt}
                );
        }
    }
    step.out.answers.push_back({ticket, std::move(reply)});
}

}  // namespace sealane::broker::groups
