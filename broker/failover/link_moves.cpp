#include "broker/failover/link_moves.hpp"

#include "broker/failover/far_fence.hpp"
#include "broker/failover/lease.hpp"
#include "broker/failover/restore_link.hpp"
#include "broker/failover/roles.hpp"
#include "broker/failover/sync_table.hpp"
#include "common/config/name_scope.hpp"

#include <algorithm>
#include <set>

namespace sealane::broker {
namespace {

using RoleEvent = failover::Event::Kind;
using RoleKind = failover::Role::Kind;

// Topics that were created here since the link was promoted are reopened with the others. Their
// ids at the source are unknown, so a rejoin finds no common history for them.
void bind_later_topics(const Image& image, LinkState& link) {
    std::set<std::string> bound;
    for (const kafka::MirrorLinkTopic& topic : link.topics) bound.insert(topic.target_topic);
    const FenceTable fences = FenceTable::of(image);
    for (const auto& [name, topic] : image.topics()) {
        const std::string* fence = fences.link_over(topic->id);
        if (fence == nullptr || bound.contains(name)) continue;
        const bool is_ours = fences.fences().at(*fence).writer_cluster_id == link.source_cluster_id;
        if (is_ours && config::scope_covers(link.scope, name))
            link.topics.push_back({name, Uuid{}, name});
    }
    std::ranges::sort(link.topics, {}, &kafka::MirrorLinkTopic::source_topic);
}

// The source was told to go on while this cluster could not be reached: from now on it is the old
// writer, and can follow once it rejoins.
LinkDecision overrule(const Image& image, const LinkState& link, const LinkState& changed) {
    Fence fence;
    fence.link = link.name;
    fence.authority_epoch = changed.authority_epoch;
    fence.writer_cluster_id = link.source_cluster_id;
    for (const kafka::MirrorLinkTopic& bound : link.topics)
        if (const auto topic = image.topic(bound.target_topic))
            fence.topics.push_back({bound.target_topic, topic->id, bound.source_topic});
    fence_scope(image, link.scope, fence);
    LinkDecision decision = accept(&link, changed);
    std::ranges::move(end_restores_in(image, link.scope), std::back_inserter(decision.records));
    auto record = record_of(fence);
    if (!record) return refuse(record.error().code(), record.error().detail(), &link);
    decision.records.push_back(*std::move(record));
    return decision;
}

failover::Event promotion_event(
    const LinkState& link, const kafka::AlterMirrorLinkRequest& request
) {
    if (request.authority_epoch != 0)
        return {RoleEvent::kCaughtUp, AuthorityEpoch{request.authority_epoch}};
    return {
        request.takes_authority || link.switching_over ? RoleEvent::kFailOver : RoleEvent::kDetach
    };
}

// Refuses a change of role after which nothing would stop the source from accepting writes too.
Status check_one_primary(const LinkState& link, RoleKind from, RoleKind to, bool source_is_off) {
    if (from == RoleKind::kStandby && to == RoleKind::kDetaching && belongs_to_pair(link))
        return fail(
            ErrorCode::kPolicyViolation,
            "promoting the link of a pair would leave two primaries; use sealane switchover "
            "or sealane failover"
        );
    if (from == RoleKind::kFenced && to == RoleKind::kTakingOver && link.lease_ms > 0 &&
        !source_is_off)
        return fail(
            ErrorCode::kPolicyViolation,
            "this cluster has not rejoined since the other one took over, so no lease stops the "
            "other one; if it is off, name it with --down"
        );
    return {};
}

// An automatic failover has brought its record along.
void record_failover(LinkState& link, const kafka::AlterMirrorLinkRequest& request) {
    const kafka::StandbyClaim claim{link.authority_epoch, link.created_at_ms};
    if (!belongs_to_pair(link) || link.takeover.grant.claim == claim) return;
    link.takeover = {{claim, false, link.lossless}};
    link.takeover.began_ms = request.asked_at_ms;
    link.takeover.was_waived = request.was_waived;
}

// A cluster that has lost the other one gets neither confirmations nor a lease from it.
Status stop_waiting_for_source(
    const Image& image, const LinkState& link, WallTime now, Records& records
) {
    SEALANE_TRY(const Records unbound, continue_alone(image, link.name, now));
    records.insert(records.end(), unbound.begin(), unbound.end());
    if (link.lease_ms == 0) return {};
    SEALANE_TRY(const Records alone, write_alone(image, link));
    records.insert(records.end(), alone.begin(), alone.end());
    return {};
}

}  // namespace

Result<LinkDecision> promote(
    const Image& image, const LinkState& link, const kafka::AlterMirrorLinkRequest& request
) {
    if (link.kind != kafka::kReplicaLink)
        return fail(ErrorCode::kInvalidRequest, "topics of an aggregate link are open already");
    const failover::Role role = role_of(image, link);
    const failover::Event event = promotion_event(link, request);
    SEALANE_TRY(const failover::Role next, failover::transition(role, event));
    SEALANE_CHECK(check_one_primary(link, role.kind, next.kind, request.source_is_off));
    const bool is_forced = event.kind == RoleEvent::kFailOver;
    LinkState changed = with_role(link, next);
    if (changed.state != link.state) {
        const bool is_planned = event.kind == RoleEvent::kCaughtUp;
        changed.promoted_at_ms = request.asked_at_ms;
        changed.reopened = role.kind == RoleKind::kFenced;
        changed.lossless = !changed.reopened && (is_planned || request.lossless);
        changed.awaits_lease = link.lease_ms > 0 && is_forced;
        changed.awaits_witness = changed.awaits_lease && link.witnessed;
        if (changed.reopened) bind_later_topics(image, changed);
        if (is_planned) changed.interrupted_epoch = -1;
        if (is_forced) record_failover(changed, request);
    }
    if (request.source_is_off) changed.awaits_lease = changed.awaits_witness = false;
    LinkDecision decision = accept(&link, changed);
    if (is_forced && !decision.records.empty())
        SEALANE_CHECK(
            stop_waiting_for_source(image, link, WallTime{request.asked_at_ms}, decision.records)
        );
    return decision;
}

Result<LinkDecision> switch_over(const Image& image, const LinkState& link) {
    const failover::Role role = role_of(image, link);
    SEALANE_TRY(const failover::Role next, failover::transition(role, {RoleEvent::kSwitchOver}));
    if (next == role) return accept(&link, link);
    if (link.kind != kafka::kReplicaLink || link.state != kafka::kLinkRunning)
        return fail(ErrorCode::kInvalidRequest, "only a replica link that runs can switch over");
    if (link.topics.empty())
        return fail(ErrorCode::kInvalidRequest, "the link has replicated no topic");
    const FenceTable fences = FenceTable::of(image);
    if (const Fence* far = belongs_to_pair(link) ? far_fence_over(fences, link) : nullptr)
        return fail(
            ErrorCode::kPolicyViolation,
            "the far standby of link " + far->link +
                " has taken over from this pair. Nothing was changed. Fail back first; see sealane "
                "status"
        );
    LinkState changed = with_role(link, next);
    changed.interrupted_epoch = role.epoch.value;
    return accept(&link, changed);
}

Result<LinkDecision> abort_failover(const Image& image, const LinkState& link) {
    SEALANE_TRY(
        const failover::Role next,
        failover::transition(role_of(image, link), {RoleEvent::kAbortFailover})
    );
    if (link.reopened)
        return fail(
            ErrorCode::kInvalidRequest,
            "the cluster has not rejoined since it was the primary, so it cannot be the standby"
        );
    LinkState changed = with_role(link, next);
    changed.awaits_lease = changed.awaits_witness = changed.lossless = false;
    changed.takeover = {};
    return accept(&link, changed);
}

Result<LinkDecision> call_off(
    const Image& image, const LinkState& link, const kafka::AlterMirrorLinkRequest& request
) {
    const failover::Role role = role_of(image, link);
    failover::Event event{RoleEvent::kAbort};
    if (request.authority_epoch != 0) event.epoch = AuthorityEpoch{request.authority_epoch};
    if (!kafka::follows_source(link.state) && event.epoch > role.epoch)
        event.kind = RoleEvent::kAbandoned;
    SEALANE_TRY(const failover::Role next, failover::transition(role, event));
    LinkState changed = with_role(link, next);
    if (next.kind == RoleKind::kFenced && changed.takeover.began_ms >= 0)
        changed.takeover.coverage.weakness =
            "that primary has since been abandoned or restored from a snapshot; for records that "
            "only it had, see sealane salvage list";
    return next.kind == RoleKind::kFenced ? overrule(image, link, changed) : accept(&link, changed);
}

}  // namespace sealane::broker
