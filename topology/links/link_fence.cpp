#include "topology/links/link_fence.hpp"

#include "common/config/name_scope.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/kafka_fence.hpp"
#include "common/link/link_order.hpp"
#include "common/link/new_primary.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/base/text_format.hpp"
#include "topology/links/lost_records.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/kafka_fencing.hpp"
#include "topology/model/reverse_link.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

enum class SourceRole : std::uint8_t {
    kNotFenced,
    kFenced,
    kPrimaryAgain,  // it has abandoned the target, which has not heard of that yet
};

Task<Result<SourceRole>> source_role(
    ClusterPool& pool, const Link& link, std::int32_t authority_epoch, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    kafka::MirrorLinksRequest request;
    request.link_name = link.name.value;
    SEALANE_CO_TRY(
        const auto answer, co_await client::send_link_request(*source, request, deadline)
    );
    for (const auto& fence : answer.fences) {
        if (fence.authority_epoch < authority_epoch) continue;
        if (!fence.topics.empty() && link.from_kafka)
            SEALANE_CO_CHECK(co_await client::check_fenced(*source, fence.topics, deadline));
        if (!fence.topics.empty()) co_return SourceRole::kFenced;
        if (fence.writer_cluster_id == answer.cluster_id) co_return SourceRole::kPrimaryAgain;
    }
    co_return SourceRole::kNotFenced;
}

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
    if (const Error* refusal = pool.refusal(from))
        return from +
               " runs and cannot be fenced; its clients may still be writing until this is " +
               "fixed: " + refusal->to_string();
    if (is_fenced_by_hand(pool.topology(), from))
        return from +
               " does not answer. It has fence: manual, so it accepts writes when it is back: keep "
               "its producers away";
    if (const Cluster* cluster = pool.topology().find_cluster(from);
        cluster != nullptr && cluster->kind == ClusterKind::kKafka)
        return from +
               " does not answer. When it is back, it accepts writes until the mirrors have set "
               "the fence's ACLs";
    return from + " does not answer; it will be fenced when it is back";
}

Task<Result<bool>> follows_target(
    ClusterPool& pool, const Link& link, const LinkStatus& status, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    SEALANE_CO_TRY(
        const auto answer,
        co_await client::send_link_request(*source, kafka::MirrorLinksRequest{}, deadline)
    );
    const Link* back = reverse_link(pool.topology(), link);
    if (back == nullptr) co_return false;
    co_return std::ranges::any_of(answer.links, [&](const auto& one) {
        return one.name == back->name.value && !kafka::has_opened(one.state) &&
               follows_again(one.topics, one.rejoined, status);
    });
}

std::string wreck_name(const LinkStatus& status) {
    return status.link + "@" + std::to_string(status.authority_epoch);
}

Task<void> look_at_fence(
    ClusterPool& pool, const Link& link, bool answers, LinkStatus& status, Instant deadline
) {
    const std::string& from = link.from.value;
    if (!answers) {
        status.add({FindingKind::kSourceNotFenced, "", unfenced_text(pool, from)});
        co_return;
    }
    // The handover offsets are not known yet, so nothing can be counted.
    if (link.into_kafka && status.is_taking_over()) {
        status.add({FindingKind::kFailingOver, "", link.to.value + " is taking over"});
        co_return;
    }
    const auto follows = co_await follows_target(pool, link, status, deadline);
    if (follows && *follows)
        co_return note_source_follows(*reverse_link(pool.topology(), link), status);
    const auto role = co_await source_role(pool, link, status.authority_epoch, deadline);
    if (role && *role == SourceRole::kPrimaryAgain) co_return note_unheard_abandonment(status);
    const bool fenced = role && *role == SourceRole::kFenced;
    LinkStatus own = co_await without_far_copies(pool, link, status, deadline);
    if (is_far_link(link)) use_current_topic_ids((*pool.get(from))->metadata(), own);
    LossCount lost;
    for (const auto& [partition, count] : co_await count_lost_records(pool, link, own, deadline))
        lost += count;
    status.fence = SourceFenceStatus{fenced, lost};
    StatusFinding finding{FindingKind::kSourceNotFenced, "", from};
    if (is_fenced_by_hand(pool.topology(), from)) {
        finding.text += " has fence: manual, so its clients may still be writing";
    } else if (!role) {
        finding.text += " cannot be fenced: " + role.error().to_string();
    } else if (!fenced) {
        finding.text += " is not fenced yet: its clients may still be writing";
    } else {
        finding = {FindingKind::kSourceFenced, "", from + " is fenced"};
        if (link.wave_of.empty()) finding.remedy = suggested_rejoin(link);
    }
    finding.text += "; " + lost.text() + " that " + link.to.value + " never got";
    status.add(std::move(finding));
}

Task<std::string> failover_obstacle(
    ClusterPool& pool, const Link& link, const LinkStatus& status, Instant deadline
) {
    const auto target = pool.get(link.to.value);
    if (!target || !co_await (*target)->refresh_all(deadline)) co_return "";
    for (const kafka::MirrorLinkTopic& bound : status.bound) {
        const client::TopicInfo* topic = (*target)->metadata().topic(bound.target_topic);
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
