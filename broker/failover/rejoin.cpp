#include "broker/failover/rejoin.hpp"

#include "broker/failover/cuts.hpp"
#include "broker/failover/far_fence.hpp"
#include "broker/failover/roles.hpp"
#include "broker/failover/standby_restart.hpp"
#include "common/config/name_scope.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace sealane::broker {
namespace {

using Request = kafka::AlterMirrorLinkRequest;

// Empty: the topic can become a replica.
std::string trouble_with(
    const Image& image,
    const FenceTable& fences,
    const kafka::MirrorLinkTopic& topic,
    const std::set<TopicPartition>& ends
) {
    const Image::TopicPtr known = image.topic(topic.target_topic);
    if (known == nullptr) return topic.target_topic + " is unknown";
    if (fences.link_over(known->id) == nullptr)
        return "clients may write " + topic.target_topic + ", so it is not truncated";
    for (std::size_t i = 0; i < known->partitions.size(); ++i) {
        const PartitionId index(static_cast<std::int32_t>(i));
        if (!ends.contains({topic.target_topic, index}))
            return "no end is given for a partition of " + topic.target_topic;
    }
    return {};
}

// A request may name the authority epoch for which it has found the ends. A topic of an abandoned
// primary is in the fences of both links.
bool is_planned_for_this_failover(
    const Image& image, const FenceTable& fences, const Request& request
) {
    std::set<Uuid> fenced;
    for (const auto& [link, fence] : fences.fences())
        if (fence.authority_epoch == request.authority_epoch)
            for (const kafka::MirrorLinkTopic& topic : fence.topics)
                fenced.insert(topic.source_topic_id);
    return request.authority_epoch == 0 ||
           std::ranges::all_of(request.topics, [&](const kafka::MirrorLinkTopic& topic) {
               return fenced.contains(image.topic(topic.target_topic)->id);
           });
}

void note_cuts(const Image& image, LinkState& link) {
    MirrorCuts made;
    for (const kafka::MirrorLinkEnd& end : link.ends) {
        const Image::TopicPtr topic = image.topic(end.topic);
        const auto index = static_cast<std::size_t>(end.partition_index.value);
        if (topic == nullptr || index >= topic->partitions.size()) continue;
        made.push_back(
            {end.topic, end.partition_index, end.end_offset, topic->partitions[index].leader_epoch}
        );
    }
    add_cuts(link.cuts, std::move(made));
}

// Whether the link's source has taken over from this cluster, and nothing of the link has become
// writable here since.
bool is_fenced_by_source(const Image& image, const FenceTable& fences, const LinkState& link) {
    const auto is_writable = [&](const kafka::MirrorLinkTopic& bound) {
        const Image::TopicPtr topic = image.topic(bound.target_topic);
        return topic != nullptr && fences.link_over(topic->id) == nullptr;
    };
    if (kafka::has_opened(link.state) && std::ranges::any_of(link.topics, is_writable))
        return false;
    return std::ranges::any_of(fences.fences(), [&link](const auto& entry) {
        const Fence& fence = entry.second;
        return fence.writer_cluster_id == link.source_cluster_id && !fence.topics.empty();
    });
}

// Whether the promoted link takes back what the fence gave to its source. Topics that were copied
// anew since have other ids, so the scope decides too.
bool is_lifted_by(const Fence& fence, const LinkState& link, const std::set<Uuid>& opened) {
    if (fence.is_far && belongs_to_pair(link)) return false;
    const auto is_opened = [&opened](const kafka::MirrorLinkTopic& fenced) {
        return opened.contains(fenced.source_topic_id);
    };
    const auto is_in_scope = [&fence](const kafka::MirrorLinkTopic& bound) {
        return config::scope_covers(fence.scope, bound.target_topic);
    };
    const bool reverses =
        fence.writer_cluster_id == link.source_cluster_id && link.split_from.empty();
    return std::ranges::any_of(fence.topics, is_opened) ||
           (reverses && std::ranges::any_of(link.topics, is_in_scope));
}

}  // namespace

LinkDecision decide_rejoin(const Image& image, const Request& request) {
    const LinkTable links = LinkTable::of(image);
    const LinkState* link = links.find(request.link_name);
    if (link == nullptr) return refuse(ErrorCode::kResourceNotFound, "no link of this name");
    // What the new writer has made since it took over, the link may be filling already.
    std::map<std::string, kafka::MirrorLinkTopic> topics;
    if (!kafka::has_opened(link->state))
        for (const kafka::MirrorLinkTopic& topic : link->topics) topics[topic.source_topic] = topic;
    const auto is_filled = [&topics](const kafka::MirrorLinkTopic& topic) {
        return topics.contains(topic.source_topic);
    };
    const bool fills = link->state == kafka::kLinkRunning && !topics.empty();
    LinkState changed = *link;
    changed.rejoined = true;
    if (link->rejoining || (fills && std::ranges::all_of(request.topics, is_filled)))
        return accept(link, changed);

    const FenceTable fences = FenceTable::of(image);
    // Without topics: the clusters have none in common any more, and the link copies them anew.
    const bool has_cause = !request.topics.empty() || is_fenced_by_source(image, fences, *link);
    failover::Role role = role_of(image, *link);
    // The fence belongs to the reverse link. That it covers each topic is checked below.
    if (has_cause && !kafka::is_changing_role(link->state) && !link->switching_over)
        role.kind = failover::Role::Kind::kFenced;
    const auto next = failover::transition(role, {failover::Event::Kind::kRejoin});
    if (link->kind != kafka::kReplicaLink || !next || !has_cause ||
        std::ranges::any_of(request.topics, is_filled))
        return refuse(
            ErrorCode::kInvalidRequest,
            "only a replica link that does not fill them yet, and is in no move, can take topics "
            "back",
            link
        );
    std::set<TopicPartition> ends;
    for (const kafka::MirrorLinkEnd& end : request.ends)
        ends.insert({end.topic, end.partition_index});
    for (const kafka::MirrorLinkTopic& topic : request.topics) {
        if (std::string why = trouble_with(image, fences, topic, ends); !why.empty())
            return refuse(ErrorCode::kPolicyViolation, std::move(why), link);
        if (const Status may = check_may_follow_far(links, fences, *link, topic.target_topic); !may)
            return refuse(may.error().code(), may.error().detail(), link);
    }
    if (!is_planned_for_this_failover(image, fences, request))
        return refuse(ErrorCode::kFencedStateEpoch, "the link has moved again meanwhile", link);
    changed = with_role(std::move(changed), *next);
    // A pair that was rebuilt while its far standby was the primary counts its failovers from the
    // start. The value 1 still marks the source as a pair.
    changed.source_reign = std::min(link->source_reign, 1);
    changed.ends = request.ends;
    std::erase_if(changed.ends, [&topics](const kafka::MirrorLinkEnd& end) {
        return topics.contains(end.topic);
    });
    for (const kafka::MirrorLinkTopic& topic : request.topics) topics[topic.source_topic] = topic;
    changed.topics.clear();
    for (const auto& [name, topic] : topics) changed.topics.push_back(topic);
    note_cuts(image, changed);
    changed.source_epoch = request.source_epoch;
    return accept(link, changed);
}

LinkDecision decide_standby_rejoin(const Image& image, const Request& request) {
    const LinkTable links = LinkTable::of(image);
    const LinkState* link = links.find(request.link_name);
    const bool is_far =
        link != nullptr && link->kind == kafka::kReplicaLink && link->source_reign > 0;
    if (link == nullptr || !(is_far || belongs_to_pair(*link)))
        return refuse(ErrorCode::kResourceNotFound, "no pair has a link of this name", link);
    if (link->rejoining && link->ends == request.ends) return accept(link, *link);
    const auto next = failover::transition(role_of(image, *link), {failover::Event::Kind::kRejoin});
    if (!next || link->state != kafka::kLinkRunning || link->epoch != request.expected_epoch)
        return refuse(
            ErrorCode::kFencedStateEpoch, "the link has changed meanwhile; rerun the command", link
        );
    LinkState changed = with_role(*link, *next);
    changed.ends = request.ends;
    changed.source_epoch = request.source_epoch;
    LinkDecision decision = accept(link, changed);
    std::ranges::move(void_restart_check(image, link->name), std::back_inserter(decision.records));
    return decision;
}

Result<Records> lift_fences(const Image& image, const LinkState& link) {
    Records records;
    std::set<Uuid> opened;
    for (const kafka::MirrorLinkTopic& bound : link.topics)
        if (const Image::TopicPtr topic = image.topic(bound.target_topic)) opened.insert(topic->id);
    const FenceTable fences = FenceTable::of(image);
    for (const auto& [name, fence] : fences.fences()) {
        if (!is_lifted_by(fence, link, opened)) continue;
        Fence changed = fence;
        changed.scope = {};
        // A far standby that takes over again aborts the failback that was in progress.
        if (link.source_reign > 0 && link.reopened &&
            role_of(fence).kind == failover::Role::Kind::kHandingOver)
            changed.authority_epoch = AuthorityEpoch{fence.authority_epoch}.of_source().value;
        std::erase_if(changed.topics, [&](const kafka::MirrorLinkTopic& fenced) {
            return opened.contains(fenced.source_topic_id) ||
                   image.topic(fenced.source_topic_id) == nullptr;
        });
        SEALANE_TRY(auto record, record_of(changed));
        records.push_back(std::move(record));
    }
    return records;
}

}  // namespace sealane::broker
