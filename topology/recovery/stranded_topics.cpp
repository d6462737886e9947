#include "topology/recovery/stranded_topics.hpp"

#include "common/failover/authority_epoch.hpp"
#include "common/failover/rejoin_plan.hpp"
#include "common/link/pair_of_clusters.hpp"

#include <algorithm>
#include <set>

namespace sealane::topology {
namespace {

// A rejoined topic stays fenced until the failback. What follows the point of divergence in it is
// the new primary's records, so it has no tail any more.
std::optional<StrandedTopics> without_rejoined(
    StrandedTopics stranded, const kafka::MirrorLinksResponse& old_primary
) {
    std::set<std::string> replicas;
    for (const auto& link : old_primary.links) {
        if (link.kind != kafka::kReplicaLink || kafka::has_opened(link.state)) continue;
        for (const kafka::MirrorLinkTopic& topic : link.topics) replicas.insert(topic.target_topic);
    }
    const auto is_replica = [&replicas](const kafka::MirrorLinkTopic& topic) {
        return replicas.contains(topic.source_topic);
    };
    stranded.others_rejoined = std::erase_if(stranded.topics, is_replica) > 0;
    if (stranded.topics.empty()) return std::nullopt;
    return stranded;
}

// The link's ends do not apply to a topic that the old primary has recreated: all of it is
// stranded.
failover::LinkEnds shared_ends(
    const kafka::MirrorLinksResponse::Link& link,
    const std::vector<kafka::MirrorLinkTopic>& fenced,
    bool target_is_old
) {
    const auto shared = failover::shared_topics(link.topics, link.ends, target_is_old);
    std::set<std::string_view> recreated;
    for (const kafka::MirrorLinkTopic& topic : fenced) {
        const auto found = shared.find(topic.source_topic);
        if (found == shared.end() || !found->second.old_id) continue;
        if (*found->second.old_id != topic.source_topic_id) recreated.insert(topic.source_topic);
    }
    failover::LinkEnds ends = link.ends;
    for (kafka::MirrorLinkEnd& end : ends)
        if (recreated.contains(end.topic)) end.end_offset = Offset(0);
    return ends;
}

}  // namespace

std::optional<StrandedTopics> stranded_topics(
    const std::string& link,
    const kafka::MirrorLinksResponse& source,
    const kafka::MirrorLinksResponse& target
) {
    using Report = kafka::MirrorLinksResponse;
    const auto state = std::ranges::find(target.links, link, &Report::Link::name);
    const auto fence = std::ranges::find(source.fences, link, &Report::Fence::link);
    const bool promoted = state != target.links.end() && kafka::has_opened(state->state);
    const auto takes_back = [&state](const Report::Fence& one) {
        return client::is_taken_back(*state, one);
    };
    if (const auto* const own_fence = promoted ? client::abandoning_fence(*state, target) : nullptr)
        return StrandedTopics{
            true,
            state->authority_epoch,
            own_fence->topics,
            shared_ends(*state, own_fence->topics, true)
        };
    const bool has_fence = fence != source.fences.end();
    if (promoted && std::ranges::none_of(target.fences, takes_back)) {
        // The fence also lists topics that never reached the target, and a failback removes topics
        // from it. It does not exist before the source hears of the failover, or after a promotion.
        const bool fenced = has_fence && AuthorityEpoch{state->authority_epoch}.target_writes() &&
                            fence->authority_epoch >= state->authority_epoch;
        const auto& topics = fenced ? fence->topics : state->topics;
        return without_rejoined(
            {false, state->authority_epoch, topics, shared_ends(*state, topics, false)}, source
        );
    }
    if (!has_fence || fence->planned) return std::nullopt;
    return without_rejoined({false, fence->authority_epoch, fence->topics, fence->ends}, source);
}

}  // namespace sealane::topology
