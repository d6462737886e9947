#include "common/link/pair_of_clusters.hpp"

#include "common/config/pair_logs.hpp"
#include "common/failover/later_takeover.hpp"
#include "common/link/far_role.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace sealane::client {
namespace {

using Link = kafka::MirrorLinksResponse::Link;
using Fence = kafka::MirrorLinksResponse::Fence;

// One that was made anew under the old name has another id.
bool is_other_topic(const Link& link, const kafka::MirrorLinkTopic& fenced) {
    return std::ranges::any_of(link.ends, [&fenced](const kafka::MirrorLinkEnd& end) {
        return end.topic == fenced.source_topic && !end.topic_id.is_zero() &&
               end.topic_id != fenced.source_topic_id;
    });
}

bool includes_pair_log(const std::vector<kafka::MirrorLinkTopic>& topics) {
    return std::ranges::any_of(topics, config::is_pair_log, &kafka::MirrorLinkTopic::source_topic);
}

}  // namespace

// In a pair a topic has the same name on both sides.
bool is_taken_back(const Link& link, const Fence& fence) {
    // The roles within a pair are independent of those between the pair and its far standby.
    if (fence.writer_cluster_id != link.source_cluster_id &&
        includes_pair_log(link.topics) != includes_pair_log(fence.topics))
        return false;
    return std::ranges::any_of(fence.topics, [&link](const kafka::MirrorLinkTopic& fenced) {
        const auto bound = std::ranges::find(
            link.topics, fenced.source_topic, &kafka::MirrorLinkTopic::target_topic
        );
        return bound != link.topics.end() && !is_other_topic(link, fenced);
    });
}

const Fence* abandoning_fence(const Link& link, const kafka::MirrorLinksResponse& target) {
    if (!kafka::has_opened(link.state)) return nullptr;
    const Fence* own = nullptr;
    for (const Fence& fence : target.fences) {
        if (!is_taken_back(link, fence)) continue;
        if (fence.link == link.name) {
            own = &fence;
        } else if (failover::is_later_takeover(fence.ends, link.ends) &&
                   std::ranges::any_of(
                       fence.ends, config::is_pair_log, &kafka::MirrorLinkEnd::topic
                   )) {
            return nullptr;
        }
    }
    return own;
}

PairOfClusters::PairOfClusters(
    kafka::MirrorLinksResponse told, std::vector<std::string> links, const FarLinks& far
)
    : told_(std::move(told)) {
    const auto is_near = [&links](const std::string& name) {
        return std::ranges::count(links, name) > 0;
    };
    const auto is_other = [&](const std::string& name) {
        return !is_near(name) && std::ranges::count(far.names, name) == 0;
    };
    std::erase_if(told_.links, [&](const Link& link) {
        return link.kind != kafka::kReplicaLink || is_other(link.name);
    });
    std::erase_if(told_.fences, [&](const Fence& fence) { return is_other(fence.link); });
    near_link_count_ =
        told_.links.size() - std::ranges::partition(told_.links, is_near, &Link::name).size();
    near_fence_count_ =
        told_.fences.size() - std::ranges::partition(told_.fences, is_near, &Fence::link).size();
    if (!far.names.empty()) far_role_ = far_role_of(told_, far.names.front(), far.side);
}

std::span<const Link> PairOfClusters::near_links() const {
    return std::span(told_.links).first(near_link_count_);
}

std::span<const Fence> PairOfClusters::near_fences() const {
    return std::span(told_.fences).first(near_fence_count_);
}

void PairOfClusters::narrow_to(const NameTest& takes, const NameTest& overlaps) {
    const auto is_taken = [&takes](const kafka::MirrorLinkTopic& topic) {
        return takes(topic.source_topic);
    };
    for (const Link& link : near_links())
        if (std::ranges::any_of(link.topics, is_taken)) deciding_.insert(link.name);
    for (const Fence& fence : near_fences())
        if (std::ranges::any_of(fence.topics, is_taken)) deciding_.insert(fence.link);
    if (!deciding_.empty()) return;
    const auto may_select = [&overlaps](const kafka::TopicPatterns& patterns) {
        return std::ranges::any_of(patterns.include, overlaps);
    };
    for (const Link& link : near_links())
        if (!link.scope.empty() && std::ranges::all_of(link.scope.patterns, may_select))
            deciding_.insert(link.name);
}

bool PairOfClusters::has_open_topics() const {
    const auto decides = [this](const std::string& link) {
        return deciding_.empty() || deciding_.contains(link);
    };
    for (const Link& link : near_links()) {
        if (link.topics.empty() || !decides(link.name)) continue;
        // Topics that the other side had deleted may stay fenced when the rest has come home.
        return kafka::has_opened(link.state) &&
               std::ranges::none_of(near_fences(), [&link](const Fence& fence) {
                   return is_taken_back(link, fence);
               });
    }
    return std::ranges::all_of(near_fences(), [&decides](const Fence& fence) {
        return fence.topics.empty() || !decides(fence.link);
    });
}

std::int32_t PairOfClusters::authority() const {
    std::map<std::string_view, std::int32_t> epochs;
    for (const Link& link : near_links()) epochs[link.name] = link.authority_epoch;
    for (const Fence& fence : near_fences()) {
        std::int32_t& epoch = epochs[fence.link];
        epoch = std::max(epoch, fence.authority_epoch);
    }
    std::int32_t sum = 0;
    for (const auto& [link, epoch] : epochs) sum += epoch;
    return sum;
}

std::optional<Offset> PairOfClusters::parted_at(const TopicPartition& partition, LeaderEpoch epoch)
    const {
    for (const Fence& fence : told_.fences) {
        if (fence.since <= epoch) continue;
        if (fence.ends.empty()) return Offset(0);
        bool has_topic = false;
        for (const kafka::MirrorLinkEnd& end : fence.ends) {
            if (end.topic != partition.topic) continue;
            has_topic = true;
            if (end.partition_index == partition.partition)
                return end.open_since == kNoOffset ? end.end_offset : end.open_since;
        }
        // Each cluster has added the partition by itself.
        if (has_topic) return Offset(0);
    }
    return std::nullopt;
}

std::optional<Offset> PairOfClusters::cut_at(const TopicPartition& partition, LeaderEpoch epoch)
    const {
    std::optional<Offset> deepest;
    const auto look = [&](const std::vector<kafka::MirrorCut>& cuts) {
        for (const kafka::MirrorCut& cut : cuts) {
            const bool is_it = cut.topic == partition.topic &&
                               cut.partition_index == partition.partition &&
                               cut.last_epoch >= epoch;
            if (is_it) deepest = std::min(deepest.value_or(cut.offset), cut.offset);
        }
    };
    for (const Link& link : told_.links) look(link.cuts);
    for (const Fence& fence : told_.fences) look(fence.cuts);
    return deepest;
}

failover::Standing PairOfClusters::standing(std::optional<bool> is_first) const {
    if (far_role_.side == failover::FarSide::kFar)
        return {far_role_.is_open, failover::period_in_turn(far_role_.turn, 0)};
    const bool took_over = std::ranges::any_of(near_links(), [](const Link& link) {
        return kafka::has_opened(link.state);
    });
    // A fence has no topics if the link had replicated none.
    const bool was_replaced = std::ranges::any_of(near_fences(), [this](const Fence& fence) {
        return fence.writer_cluster_id != told_.cluster_id;
    });
    const bool is_primary =
        has_open_topics() && (!is_first || took_over || (*is_first && !was_replaced));
    return {is_primary && far_role_.is_open, failover::period_in_turn(far_role_.turn, authority())};
}

std::vector<std::string> PairOfClusters::cluster_ids() const {
    std::set<std::string> ids{told_.cluster_id};
    for (const Link& link : told_.links) ids.insert(link.source_cluster_id);
    for (const Fence& fence : told_.fences) ids.insert(fence.writer_cluster_id);
    return {ids.begin(), ids.end()};
}

std::string PairOfClusters::first_cluster_id() const {
    // The far link names the first cluster as its source, whichever it reads.
    if (far_role_.side == failover::FarSide::kFar)
        return told_.links.empty() ? told_.cluster_id : told_.links.front().source_cluster_id;
    std::set<std::string> others;
    for (const Link& link : near_links()) others.insert(link.source_cluster_id);
    for (const Fence& fence : near_fences()) others.insert(fence.writer_cluster_id);
    others.erase("");
    others.erase(told_.cluster_id);
    return others.empty() ? told_.cluster_id : *others.begin();
}

bool PairOfClusters::is_known_as(
    std::string_view cluster_id,
    const std::vector<kafka::MirrorLinkTopic>& bound,
    const TopicIdOf& id_here
) const {
    if (cluster_id.empty()) return false;
    if (std::ranges::count(cluster_ids(), cluster_id) > 0) return true;
    if (told_.fences.empty() && std::ranges::none_of(told_.links, kafka::has_opened, &Link::state))
        return false;
    return bound.empty() || std::ranges::any_of(bound, [&](const kafka::MirrorLinkTopic& topic) {
               const Uuid id = id_here(topic.source_topic);
               return !id.is_zero() && (id == topic.source_topic_id ||
                                        continues(topic.source_topic, id, topic.source_topic_id));
           });
}

bool PairOfClusters::continues(std::string_view name, const Uuid& id, const Uuid& other) const {
    return std::ranges::any_of(told_.links, [&](const Link& link) {
        const bool bound = std::ranges::any_of(link.topics, [&](const auto& topic) {
            return topic.target_topic == name && topic.source_topic_id == other;
        });
        // A topic that was made again since has another id.
        return bound && std::ranges::any_of(link.ends, [&](const kafka::MirrorLinkEnd& end) {
                   return end.topic == name && end.topic_id == id;
               });
    });
}

bool PairOfClusters::never_got(std::string_view name, const Uuid& id, const Uuid& other) const {
    if (id == other) return false;
    for (const Link& link : told_.links) {
        const auto bound =
            std::ranges::find(link.topics, name, &kafka::MirrorLinkTopic::target_topic);
        const auto end = std::ranges::find(link.ends, name, &kafka::MirrorLinkEnd::topic);
        if (bound == link.topics.end() || end == link.ends.end()) continue;
        if (bound->source_topic_id == other || end->topic_id == other) return false;
        // The topic here is a copy, perhaps of a copy of `other`.
        if (end->topic_id == id && !bound->source_topic_id.is_zero()) return false;
    }
    return true;
}

}  // namespace sealane::client
