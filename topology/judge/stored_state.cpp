#include "topology/judge/stored_state.hpp"

#include "common/audit/audit_event.hpp"
#include "common/kafka/messages/mirror_renewal.hpp"
#include "common/link/pair_of_clusters.hpp"
#include "topology/base/wave_name.hpp"
#include "topology/judge/standing.hpp"
#include "topology/model/reverse_link.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

// Whether the link is for some of these topics, and fills none of them.
bool is_left_out(
    const Link& link, const LinkStatus& status, const std::vector<kafka::MirrorLinkTopic>& topics
) {
    bool selected = false;
    for (const kafka::MirrorLinkTopic& topic : topics) {
        if (status.binds(topic.source_topic)) return false;
        selected = selected || link.topics.selects(topic.source_topic);
    }
    return selected && link.kind == LinkKind::kReplica;
}

std::vector<kafka::MirrorLinkTopic> bound_by(const kafka::LinkPositions& kept) {
    std::vector<kafka::MirrorLinkTopic> topics;
    for (const auto& [origin, position] : kept.positions) {
        const kafka::MirrorLinkTopic one{origin.topic_name, origin.topic_id, position.target_topic};
        const bool known = std::ranges::any_of(topics, [&one](const auto& topic) {
            return topic.source_topic == one.source_topic;
        });
        if (!known && !kafka::is_retired(origin)) topics.push_back(one);
    }
    return topics;
}

void take_roles(const Link& link, const ClusterRoles& roles, LinkStatus& status) {
    status.state = LinkState::kAbsent;
    status.has_kafka = link.has_kafka();
    const std::string probe_link = link.name.value + std::string(audit::kProbeLinkSuffix);
    for (const auto& found : roles.links) {
        if (found.name == probe_link || found.split_from == link.name.value)
            for (const auto& topic : found.topics) status.drilled.insert(topic.source_topic);
        if (found.name != link.name.value) continue;
        status.state = link_state_of(found.state);
        status.epoch = found.epoch;
        status.bound = found.topics;
        status.source_cluster_id = found.source_cluster_id;
        status.scope = found.scope;
        status.authority_epoch = found.authority_epoch;
        status.ends = found.ends;
        status.switching_over = found.switching_over;
        status.awaits_witness = found.awaits_witness;
        status.rejoined = found.rejoined;
        const bool follows = found.rejoined && !kafka::has_opened(found.state);
        status.changed_by = found.changed_by;
        status.changed_at = WallTime{found.changed_at_ms};
        const auto* const abandoned_by = client::abandoning_fence(found, roles);
        if (abandoned_by != nullptr) status.closed = abandoned_by->topics;
        for (const auto& fence : roles.fences) {
            // A drill moves only its probes, and that says nothing about who is the primary.
            if (fence.link.ends_with(audit::kProbeLinkSuffix)) continue;
            if (fence.link.contains(kWaveInfix) && link.wave_of.empty()) continue;
            const bool is_closed =
                kafka::has_opened(found.state) && client::is_taken_back(found, fence);
            if (is_closed && (fence.link != found.name || abandoned_by != nullptr))
                status.taken_back_by = fence.link;
            if (!follows && fence.writer_cluster_id == found.source_cluster_id &&
                is_left_out(link, status, fence.topics))
                status.awaits_rejoin = true;
        }
    }
    // A source that was down when the drill ended keeps the topic, and the link replicates it
    // again.
    for (const kafka::MirrorLinkTopic& topic : status.bound)
        status.drilled.erase(topic.source_topic);
}

}  // namespace

void take_stored_state(const Link& link, const LinkAtTarget& stored, LinkStatus& status) {
    take_roles(link, stored.roles, status);
    status.kept = stored.positions;
    if (!stored.order || !stored.positions) return;
    status.source_cluster_id = stored.source_cluster_id;
    status.state = link_state_of(stored.order->state);
    status.epoch = stored.order->epoch;
    status.bound = bound_by(*stored.positions);
    status.changed_by = stored.order->by;
    status.changed_at = WallTime{stored.order->at_ms};
}

Result<LinkStatus> replica_state(Inquiry& inquiry, const Link& link) {
    const Result<ClusterRoles>& roles = inquiry.roles(link.to.value);
    if (!roles) return fail(roles.error());
    LinkStatus status;
    status.link = link.name.value;
    take_roles(link, *roles, status);
    if (link.into_kafka) status.kept.emplace();
    return status;
}

const ClusterRoles::Fence& fence_of(const ClusterRoles& roles, const Link& link) {
    static const ClusterRoles::Fence kNoFence{};
    const auto found = std::ranges::find(roles.fences, link.name.value, &ClusterRoles::Fence::link);
    return found == roles.fences.end() ? kNoFence : *found;
}

bool source_follows(
    const Topology& topology, const Link& link, const LinkStatus& status, const ClusterRoles& roles
) {
    const Link* const back = reverse_link(topology, link);
    return back != nullptr && std::ranges::any_of(roles.links, [&](const auto& one) {
               return one.name == back->name.value && !kafka::has_opened(one.state) &&
                      follows_again(one.topics, one.rejoined, status);
           });
}

}  // namespace sealane::topology
