// Clients move from the classic protocol to the consumer protocol and back, one at a time, while
// the group goes on, as far as group.consumer.migration.policy allows. As long as anybody
// speaks the consumer protocol the group is one of consumers, and its classic members are given
// their partitions by the coordinator: a JoinGroup is a heartbeat that says everything, a SyncGroup
// asks what it brought.

#include "broker/groups/consumer/classic_side.hpp"
#include "broker/groups/consumer/heartbeat.hpp"
#include "broker/groups/coordinator_core.hpp"

#include <algorithm>

namespace sealane::broker::groups {
namespace {

Instant after_ms(Instant now, std::int32_t ms) {
    return now + std::chrono::milliseconds(ms);
}

std::unexpected<Error> not_movable(const std::string& group_id, std::string_view why) {
    return fail(
        ErrorCode::kGroupIdNotFound,
        "Group " + group_id + " is not a consumer group and cannot become one: " + std::string(why)
    );
}

MemberMetadata metadata_of(const GroupMember& member, ClassicSubscription subscription) {
    MemberMetadata metadata;
    metadata.instance_id = member.instance_id;
    metadata.rack_id = std::move(subscription.rack);
    metadata.client_id = member.client_id;
    metadata.client_host = member.client_host;
    metadata.topics = std::move(subscription.topics);
    std::ranges::sort(metadata.topics);
    metadata.topics.erase(std::ranges::unique(metadata.topics).begin(), metadata.topics.end());
    metadata.rebalance_timeout_ms = member.rebalance_timeout_ms;
    metadata.classic = ClassicSide{member.session_timeout_ms, member.protocols};
    return metadata;
}

GroupMember member_of(const ConsumerMember& member, Instant now) {
    GroupMember classic;
    classic.member_id = member.id;
    classic.instance_id = member.metadata.instance_id;
    classic.client_id = member.metadata.client_id;
    classic.client_host = member.metadata.client_host;
    classic.session_timeout_ms = member.metadata.classic->session_timeout_ms;
    classic.rebalance_timeout_ms = member.metadata.rebalance_timeout_ms;
    classic.protocols = member.metadata.classic->protocols;
    classic.had = keys_of(member.current.assigned);
    classic.had->merge(keys_of(member.current.pending_revocation));
    classic.expires = after_ms(now, classic.session_timeout_ms);
    return classic;
}

// What a member may be reading. Who has joined the rebalance that goes on has said what it `kept`;
// the others have what they were given last. kCoordinatorLoadInProgress: only they know, for the
// group was one of consumers when another coordinator had it.
Result<PartitionSet> held_by(
    const ClassicGroup& group,
    const GroupMember& member,
    const PartitionSet& kept,
    const TopicCatalog& catalog
) {
    if (member.had) return *member.had;
    const bool rejoins = group.state == GroupState::kPreparingRebalance;
    if (group.state == GroupState::kCompletingRebalance || (rejoins && member.parked_join))
        return kept;
    if (rejoins && member.assignment.empty())
        return fail(
            ErrorCode::kCoordinatorLoadInProgress,
            "The group is in a rebalance that has to end first."
        );
    return read_assignment(member.assignment, catalog, group.protocol.value_or(""));
}

// Whether somebody else holds what the member still waits for.
bool waits_for_others(const ConsumerGroup& group, const ConsumerMember& member) {
    return std::ranges::any_of(group.target_of(member.id), [&](const TopicIdPartition& each) {
        const std::string* owner = group.owner_of(each);
        return owner != nullptr && *owner != member.id;
    });
}

}  // namespace

// The group as it would be with the consumer protocol: everybody has what it had.
Result<std::vector<ConsumerRecord>> CoordinatorCore::as_consumers(
    const Group& group, const TopicCatalog& catalog
) const {
    const ClassicGroup& live = group.live;
    if (!config_.consumer.migration.to_consumer && !live.members.empty())
        return not_movable(group.id, "group.consumer.migration.policy does not allow it.");
    if (live.protocol_type != kConsumerType && !live.members.empty())
        return not_movable(group.id, "its members are no consumers.");
    if (std::cmp_greater(live.members.size(), config_.consumer.max_size))
        return not_movable(group.id, "it has too many members.");
    const std::int32_t epoch = live.generation.value;
    std::vector<ConsumerRecord> records;
    std::map<std::string, CurrentAssignment> all;
    PartitionSet taken;
    for (const auto& [id, member] : live.members) {
        // All its protocols say the same of what it reads.
        auto subscription = read_subscription(member.protocols.front().metadata, catalog);
        if (!subscription) return not_movable(group.id, subscription.error().to_string());
        const auto held = held_by(live, member, subscription->owned, catalog);
        if (!held && held.error().code() == ErrorCode::kCoordinatorLoadInProgress)
            return fail(held.error());
        if (!held) return not_movable(group.id, held.error().to_string());
        records.emplace_back(
            MemberRecord{group.id, id, metadata_of(member, *std::move(subscription))}
        );
        CurrentAssignment& current = all[id];
        current.epoch = current.previous_epoch = epoch;
        for (const TopicIdPartition& each : *held)
            if (taken.insert(each).second) current.assigned.emplace(each, epoch);
    }
    records.emplace_back(GroupEpochRecord{group.id, GroupEpoch{epoch, 0}});
    for (const auto& [id, current] : all)
        records.emplace_back(TargetRecord{group.id, id, keys_of(current.assigned)});
    records.emplace_back(TargetEpochRecord{group.id, epoch});
    for (auto& [id, current] : all)
        records.emplace_back(CurrentRecord{group.id, id, std::move(current)});
    return records;
}

// A member of the consumer protocol joins a classic group that somebody is in: it becomes one of
// consumers, all of it or nothing.
void CoordinatorCore::upgrade(
    Step step, Group& group, Ticket ticket, const ConsumerHeartbeatRequest& request
) {
    auto records = as_consumers(group, *request.catalog);
    ConsumerGroup next;
    if (records)
        for (const ConsumerRecord& record : *records) (void)next.apply(record);
    next.begin(step.clock.now, config_.consumer.timeouts_of(group.id).session_ms);
    Result<ConsumerHeartbeatReply> reply =
        records ? ConsumerHeartbeat(config_.consumer, step.clock, group.id, next, *records)
                      .beat(request)
                : fail(records.error());
    if (!reply) {
        ConsumerHeartbeatReply refused;
        refused.error = reply.error().code();
        refused.message = reply.error().detail();
        step.out.answers.push_back({ticket, std::move(refused)});
        return;
    }
    send_back(step, group.live);
    step.out.records.emplace_back(GroupRecord{group.id, std::nullopt});
    for (ConsumerRecord& record : *records) step.out.records.emplace_back(std::move(record));
    // The rest comes with the records.
    group.consumer.emplace();
    group.consumer->timers = std::move(next.timers);
    group.consumer->catalog_stamp = next.catalog_stamp;
    group.consumer->patterns_resolved = next.patterns_resolved;
    step.out.answers.push_back({ticket, *std::move(reply)});
    ++rebalances_;
    touch(request.group_id);
}

// Whoever waits for the rebalance that ends here joins again.
void CoordinatorCore::send_back(Step step, ClassicGroup& live) {
    for (auto& [id, member] : live.members) {
        if (member.parked_join) {
            JoinReply reply;
            reply.error = ErrorCode::kRebalanceInProgress;
            reply.member_id = id;
            step.out.answers.push_back({*member.parked_join, std::move(reply)});
        }
        if (member.parked_sync)
            step.out.answers.push_back(
                {*member.parked_sync, SyncReply{ErrorCode::kRebalanceInProgress, {}, {}, {}}}
            );
        if (member.is_waiting())
            member.expires = after_ms(step.clock.now, member.session_timeout_ms);
        member.parked_join.reset();
        member.parked_sync.reset();
    }
    live.pending.clear();
}

// Without the members that are `gone`. False: somebody else speaks the consumer protocol, or the
// rest may not or cannot be a classic group; then nothing has changed.
bool CoordinatorCore::make_classic(Step step, Group& group, const std::vector<std::string>& gone) {
    if (!config_.consumer.migration.to_classic) return false;
    const ConsumerGroup& consumer = *group.consumer;
    ClassicGroup live;
    for (const auto& [id, member] : consumer.members()) {
        if (std::ranges::find(gone, id) != gone.end()) continue;
        if (!member.metadata.classic) return false;
        live.add(member_of(member, step.clock.now), std::string(kConsumerType));
    }
    const bool fits = std::cmp_less_equal(live.members.size(), config_.max_size) &&
                      (live.members.empty() || live.has_common_protocol());
    if (!fits) return false;
    live.generation = GroupGeneration(consumer.epoch());
    live.state_since = step.clock.wall;
    end_consumer(step, group);
    group.consumer->timers.clear();
    group.live = std::move(live);
    if (group.live.members.empty()) return true;
    group.live.protocol = group.live.select_protocol();
    group.live.become(GroupState::kStable, step.clock.wall);
    // What members were given is not said in the terms of the classic protocol: all join anew, also
    // when another coordinator takes over before that has ended (ClassicGroup::loaded).
    step.out.records.emplace_back(GroupRecord{group.id, group.live.metadata()});
    prepare_rebalance(step, group);
    return true;
}

// Members are gone: left, silent, or taken out.
void CoordinatorCore::remove_consumers(
    Step step, Group& group, const std::vector<std::string>& gone
) {
    if (gone.empty()) return;
    const bool some_stay = gone.size() < group.consumer->members().size();
    if (some_stay && make_classic(step, group, gone)) return;
    std::vector<ConsumerRecord> records;
    ConsumerHeartbeat(config_.consumer, step.clock, group.id, *group.consumer, records).fence(gone);
    for (ConsumerRecord& record : records) step.out.records.emplace_back(std::move(record));
}

// Whether the last member of the consumer protocol comes back with the classic one; then the group
// is classic.
bool CoordinatorCore::comes_back_classic(Step step, Group& group, const JoinRequest& request) {
    if (!request.instance_id || !request.member_id.empty()) return false;
    const ConsumerMember* before = group.consumer->find_instance(*request.instance_id);
    return before != nullptr && !before->metadata.classic &&
           make_classic(step, group, {before->id});
}

void CoordinatorCore::join_consumers(Step step, Group& group, Ticket ticket, JoinRequest& request) {
    JoinReply reply;
    const auto answer = [&](ErrorCode error) {
        reply.error = error;
        reply.member_id = request.member_id;
        step.out.answers.push_back({ticket, reply});
    };
    if (!fits_classic_members(*group.consumer, request))
        return answer(ErrorCode::kInconsistentGroupProtocol);
    if (request.member_id.empty()) {
        const std::string& prefix = request.instance_id ? *request.instance_id : request.client_id;
        request.member_id = prefix + "-" + request.fresh_suffix;
        if (request.requires_member_id && !request.instance_id)
            return answer(ErrorCode::kMemberIdRequired);
    } else if (request.instance_id) {
        const ConsumerMember* owner = group.consumer->find_instance(*request.instance_id);
        if (owner == nullptr) return answer(ErrorCode::kUnknownMemberId);
        if (owner->id != request.member_id) return answer(ErrorCode::kFencedInstanceId);
    }
    auto subscription = read_subscription(request.protocols.front().metadata, *request.catalog);
    if (!subscription) return answer(ErrorCode::kInconsistentGroupProtocol);

    ConsumerHeartbeatRequest beat;
    beat.group_id = request.group_id;
    beat.member_id = request.member_id;
    beat.member_epoch = kJoiningEpoch;
    beat.instance_id = request.instance_id;
    beat.rack_id = std::move(subscription->rack);
    beat.rebalance_timeout_ms = request.rebalance_timeout_ms;
    beat.topics = std::move(subscription->topics);
    beat.pattern = "";
    beat.owned = std::move(subscription->owned);
    beat.client_id = request.client_id;
    beat.client_host = request.client_host;
    beat.catalog = request.catalog;
    beat.classic = ClassicSide{request.session_timeout_ms, kept(request.protocols)};
    std::vector<ConsumerRecord> records;
    ConsumerHeartbeat heartbeat(config_.consumer, step.clock, group.id, *group.consumer, records);
    const auto joined = heartbeat.beat(beat);
    if (!joined) return answer(joined.error().code());
    for (ConsumerRecord& record : records) step.out.records.emplace_back(std::move(record));
    reply.generation = GroupGeneration(joined->member_epoch);
    reply.protocol_type = kConsumerType;
    reply.protocol_name = request.protocols.front().name;
    answer(ErrorCode::kNone);
    touch(request.group_id);
}

bool CoordinatorCore::fits_classic_members(const ConsumerGroup& group, const JoinRequest& request) {
    if (request.protocol_type != kConsumerType || request.protocols.empty()) return false;
    return std::ranges::any_of(request.protocols, [&](const GroupProtocol& offered) {
        return std::ranges::all_of(group.members(), [&](const auto& each) {
            const ConsumerMember& member = each.second;
            const auto& instance = member.metadata.instance_id;
            const bool is_itself =
                member.id == request.member_id || (instance && instance == request.instance_id);
            if (!member.metadata.classic || is_itself) return true;
            const auto& known = member.metadata.classic->protocols;
            return std::ranges::find(known, offered.name, &GroupProtocol::name) != known.end();
        });
    });
}

// The classic member that says it is in this generation.
Result<const ConsumerMember*> CoordinatorCore::classic_member(
    const ConsumerGroup& group,
    const std::string& member_id,
    const std::optional<std::string>& instance_id,
    GroupGeneration generation
) {
    const ConsumerMember* member =
        instance_id ? group.find_instance(*instance_id) : group.find(member_id);
    if (member == nullptr) return fail(ErrorCode::kUnknownMemberId);
    if (member->id != member_id) return fail(ErrorCode::kFencedInstanceId);
    if (!member->metadata.classic) return fail(ErrorCode::kUnknownMemberId);
    if (member->current.epoch != generation.value) return fail(ErrorCode::kIllegalGeneration);
    return member;
}

void CoordinatorCore::sync_consumers(
    Step step, Group& group, Ticket ticket, const SyncRequest& request
) {
    SyncReply reply;
    const auto answer = [&](ErrorCode error) {
        reply.error = error;
        step.out.answers.push_back({ticket, std::move(reply)});
        touch(request.group_id);
    };
    ConsumerGroup& consumer = *group.consumer;
    const auto found =
        classic_member(consumer, request.member_id, request.instance_id, request.generation);
    if (!found) return answer(found.error().code());
    const ConsumerMember& member = **found;
    const std::string& protocol = member.metadata.classic->protocols.front().name;
    if (request.protocol_type.value_or(std::string(kConsumerType)) != kConsumerType ||
        request.protocol_name.value_or(protocol) != protocol)
        return answer(ErrorCode::kInconsistentGroupProtocol);
    // Who has yet to give up partitions learns here which; then it joins again.
    const bool behind =
        consumer.epoch() > member.current.epoch && member.current.state != MemberState::kUnrevoked;
    if (behind) return answer(ErrorCode::kRebalanceInProgress);
    auto assignment = write_assignment(member, *request.catalog);
    if (!assignment) return answer(ErrorCode::kUnknownServerError);
    ConsumerGroup::Timers& timer = consumer.timers[member.id];
    timer.session = after_ms(step.clock.now, member.metadata.classic->session_timeout_ms);
    timer.rejoin = Instant::never();
    reply.protocol_type = kConsumerType;
    reply.protocol_name = protocol;
    reply.assignment = *std::move(assignment);
    answer(ErrorCode::kNone);
}

ErrorCode CoordinatorCore::beat_classic(Step step, Group& group, const HeartbeatRequest& request) {
    ConsumerGroup& consumer = *group.consumer;
    const auto found =
        classic_member(consumer, request.member_id, request.instance_id, request.generation);
    if (!found) return found.error().code();
    const ConsumerMember& member = **found;
    ConsumerGroup::Timers& timer = consumer.timers[member.id];
    timer.session = after_ms(step.clock.now, member.metadata.classic->session_timeout_ms);
    const MemberState state = member.current.state;
    const bool done = member.current.epoch == consumer.epoch() &&
                      state != MemberState::kUnrevoked &&
                      (state != MemberState::kUnreleased || waits_for_others(consumer, member));
    if (done) return ErrorCode::kNone;
    if (timer.rejoin == Instant::never()) {
        timer.rejoin = after_ms(step.clock.now, member.metadata.rebalance_timeout_ms);
        touch(request.group_id);
    }
    return ErrorCode::kRebalanceInProgress;
}

}  // namespace sealane::broker::groups
