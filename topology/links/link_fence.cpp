#include "topology/links/link_fence.hpp"

#include "common/config/name_scope.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/link_order.hpp"
#include "common/link/new_primary.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/base/text_format.hpp"
#include "topology/judge/stored_state.hpp"
#include "topology/judge/takeover_advice.hpp"
#include "topology/links/lost_records.hpp"
#include "topology/model/far_standby.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

// A pair's standby gets the far standby's records through its primary, and may have taken over
// since. Returns the status without the partitions whose tail is such a copy.
Task<LinkStatus> without_far_copies(
    ClusterPool& pool, const Link& link, LinkStatus status, Instant deadline
) {
    if (!link.or_from) co_return status;
    std::map<TopicPartition, Offset> own_ends;
    for (const LinkPartitionStatus& one : status.partitions) own_ends[one.source] = one.source_end;
    std::vector<client::DigestRange> tails;
    for (const kafka::MirrorLinkEnd& end : status.ends) {
        const auto own = own_ends.find({end.topic, end.partition_index});
        if (own == own_ends.end() || own->second <= end.end_offset) continue;
        tails.push_back({end, end.end_offset});
        tails.back().end.end_offset = own->second;
    }
    if (tails.empty()) co_return status;
    client::ConnectedPrimary source(**pool.get(link.from.value));
    client::ConnectedPrimary target(**pool.get(link.to.value));
    const Duration timeout = (deadline - pool.world().now()) / 4;
    const auto here = co_await source.digests(tails, timeout);
    const auto there = co_await target.digests(tails, timeout);
    std::set<TopicPartition> copies;
    for (std::size_t i = 0; here && there && i < tails.size(); ++i) {
        if (client::is_whole_copy(tails[i], here->at(i), there->at(i)))
            copies.insert({tails[i].end.topic, tails[i].end.partition_index});
    }
    std::erase_if(status.partitions, [&copies](const auto& one) {
        return copies.contains(one.source);
    });
    co_return status;
}

// The partitions of a link from a pair have the topic IDs that the target knows. A topic that was
// recreated since shares no records with its copy.
void use_current_topic_ids(const client::MetadataCache& source, LinkStatus& status) {
    for (LinkPartitionStatus& one : status.partitions)
        if (const client::TopicInfo* const topic = source.topic(one.source.topic))
            one.topic_id = topic->id;
}

}  // namespace

std::string unfenced_text(const ClusterPool& pool, const std::string& from) {
    return unfenced_text(pool.topology(), from, pool.refusal(from));
}

Task<Result<bool>> follows_target(
    ClusterPool& pool, const Link& link, const LinkStatus& status, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    SEALANE_CO_TRY(
        const auto answer,
        co_await client::send_link_request(*source, kafka::MirrorLinksRequest{}, deadline)
    );
    co_return source_follows(pool.topology(), link, status, answer);
}

std::string wreck_name(const LinkStatus& status) {
    return status.link + "@" + std::to_string(status.authority_epoch);
}

Task<LossCount> count_unreplicated(
    ClusterPool& pool, const Link& link, const LinkStatus& status, Instant deadline
) {
    LinkStatus own = co_await without_far_copies(pool, link, status, deadline);
    if (is_far_link(link)) use_current_topic_ids((*pool.get(link.from.value))->metadata(), own);
    LossCount lost;
    for (const auto& [partition, count] : co_await count_lost_records(pool, link, own, deadline))
        lost += count;
    co_return lost;
}

Task<Result<std::string>> failover_obstacle(
    ClusterPool& pool, const Link& link, const LinkStatus& status, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link.to.value));
    SEALANE_CO_CHECK(co_await target->refresh_all(deadline));
    for (const kafka::MirrorLinkTopic& bound : status.bound) {
        const client::TopicInfo* topic = target->metadata().topic(bound.target_topic);
        if (topic == nullptr) continue;
        const auto partition =
            std::ranges::find(topic->partitions, kNoBroker, &client::PartitionInfo::leader);
        if (partition == topic->partitions.end()) continue;
        const std::string index = std::to_string(partition->id.value);
        const CommandFlags flags{
            {"unclean"}, {"topic", topic->name}, {"partition", index}, {"cluster", link.to.value}
        };
        co_return topic->name + "-" + index + " has no leader at " + link.to.value +
            ", and no topic opens until it has one. Start its brokers, or see what it would "
            "lose with: " +
            SuggestedCommand{"cluster elect", {}, flags}.text();
    }
    co_return "";
}

}  // namespace sealane::topology
