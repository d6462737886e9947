#include "broker/failover/far_fence.hpp"

#include "broker/failover/roles.hpp"
#include "broker/log/epoch_turns.hpp"
#include "common/config/name_scope.hpp"

#include <algorithm>

namespace sealane::broker {

namespace {

constexpr std::int32_t kUnheardNearRanges = 8;  // enough for two changes of the near primary
constexpr std::int32_t kUnheardFarRanges = kUnheardNearRanges + 4;

LeaderEpoch skip_ranges(LeaderEpoch known, std::int32_t ranges) {
    const bool has_room = known.value < INT32_MAX - (ranges + 3) * kEpochsOfOneTurn;
    return has_room ? LeaderEpoch(known.value + ranges * kEpochsOfOneTurn) : known;
}

}  // namespace

LeaderEpoch above_unheard_near_epochs(LeaderEpoch known) {
    return skip_ranges(known, kUnheardNearRanges);
}

LeaderEpoch above_unheard_far_epochs(LeaderEpoch known) {
    return skip_ranges(known, kUnheardFarRanges);
}

void cover_far_scope(const Image& image, const LinkTable& links, Fence& fence) {
    std::map<std::string, kafka::MirrorLinkTopic> topics;
    for (const kafka::MirrorLinkTopic& topic : fence.topics) topics[topic.source_topic] = topic;
    for (const auto& [name, topic] : image.topics()) {
        const LinkState* const owner = links.owner_of(name);
        const bool is_from_far =
            owner != nullptr && owner->source_cluster_id == fence.writer_cluster_id;
        if (!is_from_far && config::scope_covers(fence.scope, name))
            topics[name] = {name, topic->id, name};
    }
    fence.topics.clear();
    for (auto& [name, topic] : topics) fence.topics.push_back(std::move(topic));
}

const Fence* far_fence_over(const FenceTable& fences, const LinkState& pair_link) {
    const auto is_of_pair = [&pair_link](const kafka::MirrorLinkTopic& topic) {
        return config::scope_covers(pair_link.scope, topic.source_topic);
    };
    for (const auto& [name, fence] : fences.fences())
        if (fence.holds_pair() && std::ranges::any_of(fence.topics, is_of_pair)) return &fence;
    return nullptr;
}

bool is_failback_link(const FenceTable& fences, const LinkState& link) {
    return link.kind == kafka::kReplicaLink &&
           std::ranges::any_of(fences.fences(), [&link](const auto& entry) {
               return entry.second.holds_pair() &&
                      entry.second.writer_cluster_id == link.source_cluster_id;
           });
}

Status check_may_follow_far(
    const LinkTable& links, const FenceTable& fences, const LinkState& link, std::string_view topic
) {
    if (!is_failback_link(fences, link)) return {};
    const bool is_standby = std::ranges::any_of(links.links(), [topic](const auto& entry) {
        const LinkState& other = entry.second;
        return belongs_to_pair(other) && !kafka::has_opened(other.state) && !other.topics.empty() &&
               config::scope_covers(other.scope, topic);
    });
    const bool is_replaced = std::ranges::any_of(fences.fences(), [&](const auto& entry) {
        return entry.second.writer_cluster_id != link.source_cluster_id &&
               config::scope_covers(entry.second.scope, topic);
    });
    if (!is_standby && !is_replaced) return {};
    return fail(
        ErrorCode::kPolicyViolation,
        "only the primary of a pair follows its far standby; see sealane status"
    );
}

LinkState idle_failback_link(const LinkState& link) {
    LinkState idle = with_role(
        link, {failover::Role::Kind::kStandby, AuthorityEpoch{link.authority_epoch}.of_source()}
    );
    idle.topics.clear();
    idle.ends.clear();
    idle.reverse_scopes.clear();
    idle.rejoined = false;
    idle.cuts.clear();
    ++idle.epoch;
    return idle;
}

Records stop_following_far(const Image& image, const Fence& pair_fence) {
    const LinkTable links = LinkTable::of(image);
    const FenceTable fences = FenceTable::of(image);
    const auto is_of_pair = [&pair_fence](const kafka::MirrorLinkTopic& topic) {
        return config::scope_covers(pair_fence.scope, topic.target_topic);
    };
    Records records;
    for (const auto& [name, link] : links.links()) {
        if (!is_failback_link(fences, link) || kafka::has_opened(link.state) ||
            std::ranges::none_of(link.topics, is_of_pair))
            continue;
        std::ranges::copy(
            accept(&link, idle_failback_link(link)).records, std::back_inserter(records)
        );
    }
    return records;
}

}  // namespace sealane::broker
