#include "broker/failover/fence.hpp"

#include "broker/failover/far_fence.hpp"
#include "broker/failover/hold.hpp"
#include "broker/failover/link_moves.hpp"
#include "broker/failover/promotion_plan.hpp"
#include "broker/failover/restore_link.hpp"
#include "broker/failover/roles.hpp"
#include "broker/failover/sync_table.hpp"
#include "common/config/name_scope.hpp"
#include "common/kafka/codec/instantiate.hpp"

#include <algorithm>
#include <map>
#include <set>

template struct sealane::kafka::MessageCodec<sealane::broker::Fence>;

namespace sealane::broker {
namespace {

constexpr std::int16_t kVersion = 0;

// This cluster goes on where it was left, in leader epochs above those of the other one.
Result<Records> begin_new_reign(
    const Image& image, const Fence& left, std::string_view own_id, Fence& now
) {
    std::vector<TopicPartition> partitions;
    std::vector<kafka::MirrorLinkTopic> topics;
    LeaderEpoch last = kNoLeaderEpoch;
    const LinkTable links = LinkTable::of(image);
    const FenceTable fences = FenceTable::of(image);
    for (const kafka::MirrorLinkTopic& fenced : left.topics) {
        const Image::TopicPtr topic = image.topic(fenced.source_topic);
        if (topic == nullptr || topic->id != fenced.source_topic_id) continue;
        const LinkState* const filled = links.owner_of(topic->name);
        // Only the pair's primary continues after a far standby.
        if (left.is_far && (filled != nullptr ? belongs_to_pair(*filled)
                                              : *fences.link_over(topic->id) != left.link))
            continue;
        if (filled != nullptr)
            return fail(
                ErrorCode::kPolicyViolation,
                topic->name + " follows another cluster: fail over with link " + filled->name
            );
        topics.push_back({topic->name, topic->id, topic->name});
        for (std::size_t i = 0; i < topic->partitions.size(); ++i) {
            partitions.push_back({topic->name, PartitionId(static_cast<std::int32_t>(i))});
            last = std::max(last, topic->partitions[i].leader_epoch);
        }
    }
    Records records;
    if (partitions.empty()) return records;
    if (left.is_far) last = above_unheard_far_epochs(last);
    const std::int32_t moved = now.authority_epoch - left.authority_epoch;
    now.since =
        first_epoch_of(reign_over(image, topics) + moved, last, own_id, left.writer_cluster_id);
    for (const TopicPartition& partition : partitions) {
        SEALANE_TRY(auto raised, raise_leader_epoch(image, partition, now.since));
        for (MetadataRecord& record : raised) records.push_back(std::move(record));
    }
    return records;
}

// The other cluster's turn that `left` tells of was given up here, and another one begins.
void keep_cuts(const Image& image, const Fence& left, Fence& now) {
    now.cuts = left.cuts;
    if (left.since == kNoLeaderEpoch) return;
    const LeaderEpoch last(left.since.value - 1);
    MirrorCuts made;
    for (const kafka::MirrorLinkEnd& end : left.ends) {
        const Offset parted = end.open_since == kNoOffset ? end.end_offset : end.open_since;
        made.push_back({end.topic, end.partition_index, parted, last});
    }
    std::map<std::string_view, std::size_t> shared;  // partition counts at the takeover
    for (const kafka::MirrorLinkEnd& end : left.ends) ++shared[end.topic];
    // Partitions that were added later have nothing in common. The same is assumed of all of them
    // if the other cluster was lost before it could say where it had begun.
    for (const kafka::MirrorLinkTopic& fenced : now.topics) {
        if (!left.ends.empty() && !shared.contains(fenced.source_topic)) continue;
        const Image::TopicPtr topic = image.topic(fenced.source_topic);
        const std::size_t count = topic == nullptr ? 0 : topic->partitions.size();
        for (std::size_t i = shared[fenced.source_topic]; i < count; ++i)
            made.push_back(
                {fenced.source_topic, PartitionId(static_cast<std::int32_t>(i)), Offset(0), last}
            );
    }
    add_cuts(now.cuts, std::move(made));
}

// A fence that an older program set gets its scope from the next request of its epoch, unless some
// of its topics have failed back since.
bool lacks_scope(const Fence& known, const kafka::AlterMirrorLinkRequest& request) {
    if (!known.scope.empty() || request.scope.empty() || request.topics.empty()) return false;
    std::set<Uuid> ids;
    for (const kafka::MirrorLinkTopic& topic : known.topics) ids.insert(topic.source_topic_id);
    return std::ranges::all_of(request.topics, [&ids](const kafka::MirrorLinkTopic& topic) {
        return ids.contains(topic.source_topic_id);
    });
}

// A cluster with new disks may hear of the old failover only after it has copied the topics and
// become their primary again. That request is about topics that no longer exist.
bool is_from_before_failback(const Image& image, const kafka::AlterMirrorLinkRequest& request) {
    std::set<Uuid> namesakes;
    for (const kafka::MirrorLinkTopic& topic : request.topics) {
        if (image.topic(topic.source_topic_id) != nullptr) return false;
        if (const auto now = image.topic(topic.source_topic)) namesakes.insert(now->id);
    }
    const LinkTable links = LinkTable::of(image);
    return std::ranges::any_of(links.links(), [&](const auto& entry) {
        const LinkState& link = entry.second;
        return link.source_cluster_id == request.writer_cluster_id &&
               std::ranges::any_of(link.ends, [&namesakes](const kafka::MirrorLinkEnd& end) {
                   return namesakes.contains(end.topic_id);
               });
    });
}

// The same where the new copies have the old ids. The failover is the earlier event if it ended
// before offsets that this cluster has copied from the new primary since. A later failover to an
// incomplete copy ends there too. That copy has rejoined, and so takes over in a higher leader
// epoch than this cluster did, or it has read from this cluster's present disks, and so has a hold
// here. In case of doubt the cluster is fenced.
bool ends_before_failback(const Image& image, const kafka::AlterMirrorLinkRequest& request) {
    const HoldTable holds = HoldTable::of(image);
    for (const auto& [topic, of_links] : holds.holds())
        if (std::ranges::count(of_links, request.link_name, &kafka::MirrorHold::link) > 0)
            return false;
    std::map<TopicPartition, const kafka::MirrorLinkEnd*> failback;
    const LinkTable links = LinkTable::of(image);
    for (const auto& [name, link] : links.links()) {
        if (!kafka::has_opened(link.state)) continue;
        if (link.source_cluster_id != request.writer_cluster_id) continue;
        for (const kafka::MirrorLinkEnd& end : link.ends)
            failback[{end.topic, end.partition_index}] = &end;
    }
    return std::ranges::any_of(request.ends, [&failback](const kafka::MirrorLinkEnd& end) {
        const auto found = failback.find({end.topic, end.partition_index});
        if (found == failback.end()) return false;
        const kafka::MirrorLinkEnd& own = *found->second;
        const bool has_higher_epoch =
            own.leader_epoch != kNoLeaderEpoch && end.leader_epoch > own.leader_epoch;
        return end.end_offset < own.end_offset && !has_higher_epoch;
    });
}

failover::Event fence_event(const kafka::AlterMirrorLinkRequest& request, std::string_view own_id) {
    using enum failover::Event::Kind;
    const AuthorityEpoch epoch{request.authority_epoch};
    if (request.writer_cluster_id == own_id) return {kResume, epoch};
    return {request.planned ? kHandOver : kReplaced, epoch};
}

Fence requested_fence(const kafka::AlterMirrorLinkRequest& request) {
    Fence fence;
    fence.link = request.link_name;
    fence.authority_epoch = request.authority_epoch;
    fence.writer_cluster_id = request.writer_cluster_id;
    fence.planned = request.planned;
    fence.ends = request.ends;
    fence.is_far = request.source_reign > 0;  // as in an upsert, only a pair has a reign
    return fence;
}

// The rejoin needs to know which of the records that only this cluster has were acknowledged.
void remember_sync_state(const Image& image, Fence& fence) {
    const kafka::SyncState state = stored_sync_state(image, kSyncFamily, fence.link);
    fence.synchronous = state.terms.topics;
    // An empty cluster may have stood in for the new primary, and confirmed records in its place.
    const bool had_other_standby =
        !state.standby_cluster_id.empty() && state.standby_cluster_id != fence.writer_cluster_id;
    fence.was_alone = state.is_on() && (state.waived || had_other_standby ||
                                        state.phase() == kafka::SyncPhase::kAlone);
}

bool has_pair_log(const std::vector<kafka::MirrorLinkTopic>& topics) {
    return std::ranges::any_of(topics, config::is_pair_log, &kafka::MirrorLinkTopic::source_topic);
}

// Both links of a pair fence an abandoned primary, and its rejoin may use either fence.
bool is_of_same_pair(const Fence& one, const Fence& other) {
    return one.writer_cluster_id == other.writer_cluster_id && has_pair_log(one.topics);
}

// A failover lifts this cluster's fences when it finishes. One that began before the other cluster
// took over must give way instead, unless the witness has already granted it as automatic.
Records abort_crossing_failover(const Image& image, const Fence& fence) {
    const LinkTable links = LinkTable::of(image);
    const LinkState* const own =
        links.find(stored_sync_state(image, kSyncFamily, fence.link).reverse_link);
    if (own == nullptr || !own->awaits_lease || own->takeover.grant.automatic ||
        role_of(fence).kind != failover::Role::Kind::kFenced)
        return {};
    return abort_failover(image, *own).value_or(LinkDecision{}).records;
}

std::vector<kafka::MirrorLinkTopic> existing_topics(const Image& image, const Fence& fence) {
    std::vector<kafka::MirrorLinkTopic> topics = fence.topics;
    std::erase_if(topics, [&image](const kafka::MirrorLinkTopic& topic) {
        return image.topic(topic.source_topic_id) == nullptr;
    });
    return topics;
}

// Also ends what else fills the topics in the scope.
void take_scope(
    const Image& image, const kafka::TopicScope& scope, Fence& fence, Records& records
) {
    fence_scope(image, scope, fence);
    std::ranges::move(end_restores_in(image, scope), std::back_inserter(records));
    if (has_pair_log(fence.topics))
        std::ranges::move(stop_following_far(image, fence), std::back_inserter(records));
}

}  // namespace

void fence_scope(const Image& image, const kafka::TopicScope& scope, Fence& fence) {
    fence.scope = scope;
    const LinkTable links = LinkTable::of(image);
    if (fence.is_far) return cover_far_scope(image, links, fence);
    const FenceTable fences = FenceTable::of(image);
    std::map<std::string, kafka::MirrorLinkTopic> topics;
    for (const kafka::MirrorLinkTopic& topic : fence.topics) topics[topic.source_topic] = topic;
    for (const auto& [name, topic] : image.topics()) {
        const LinkState* const owner = links.owner_of(name);
        const bool is_copy = owner != nullptr &&
                             !owner->name.starts_with(kafka::kRestoreLinkPrefix) &&
                             !is_failback_link(fences, *owner);
        if (!config::scope_covers(scope, name) || is_copy) continue;
        const std::string* other = fences.link_over(topic->id);
        if (other == nullptr || *other == fence.link || fences.fences().at(*other).is_far ||
            is_of_same_pair(fences.fences().at(*other), fence))
            topics[name] = {name, topic->id, name};
    }
    fence.topics.clear();
    for (auto& [name, topic] : topics) fence.topics.push_back(std::move(topic));
}

Result<Records> follow_pair_scope(const Image& image, const kafka::TopicScope& scope) {
    Records records;
    if (scope.empty()) return records;
    const FenceTable fences = FenceTable::of(image);
    for (const auto& [link, fence] : fences.fences()) {
        const auto is_common_log = [&](const std::string& name) {
            return config::is_pair_log(name) && config::scope_covers(scope, name) &&
                   config::scope_covers(fence.scope, name);
        };
        if (fence.scope == scope ||
            std::ranges::none_of(scope.patterns.front().include, is_common_log))
            continue;
        Fence changed = fence;
        changed.scope = scope;
        SEALANE_TRY(auto record, record_of(changed));
        records.push_back(std::move(record));
    }
    return records;
}

Result<Records> release_scope(const Image& image, const std::string& link) {
    const FenceTable fences = FenceTable::of(image);
    const auto known = fences.fences().find(link);
    if (known == fences.fences().end() || known->second.scope.empty()) return Records{};
    Fence released = known->second;
    released.scope = {};
    SEALANE_TRY(auto record, record_of(released));
    return Records{std::move(record)};
}

Result<MetadataRecord> record_of(const Fence& fence) {
    SEALANE_TRY(BufferSlice value, kafka::encode(fence, kVersion));
    return ExtensionRecord{std::string(kFenceFamily), fence.link, std::move(value)};
}

kafka::MirrorLinksResponse::Fence report_of(const Fence& fence) {
    return {
        fence.link,
        fence.authority_epoch,
        fence.writer_cluster_id,
        fence.topics,
        fence.planned && !fence.moved,
        fence.ends,
        fence.since,
        fence.cuts,
        fence.synchronous,
        fence.was_alone,
        fence.planned,
        !fence.scope.empty()
    };
}

FenceTable FenceTable::of(const Image& image) {
    FenceTable table;
    for (const auto& [name, value] : image.extensions(kFenceFamily)) {
        auto fence = kafka::decode<Fence>(value, kVersion);
        if (!fence) continue;
        if (fence->holds_pair()) cover_far_scope(image, LinkTable::of(image), *fence);
        for (const kafka::MirrorLinkTopic& topic : fence->topics)
            if (!fence->is_far || !table.topics_.contains(topic.source_topic_id))
                table.topics_[topic.source_topic_id] = name;
        table.fences_.emplace(name, *std::move(fence));
    }
    return table;
}

const std::string* FenceTable::link_over(const Uuid& topic) const {
    const auto found = topics_.find(topic);
    return found == topics_.end() ? nullptr : &found->second;
}

bool FenceTable::cuts_transactions() const {
    return std::ranges::any_of(fences_, [](const auto& entry) {
        return !entry.second.planned && !entry.second.topics.empty();
    });
}

std::int32_t reign_over(const Image& image, const std::vector<kafka::MirrorLinkTopic>& topics) {
    std::set<std::string_view> names;
    std::set<Uuid> ids;
    for (const kafka::MirrorLinkTopic& one : topics) {
        names.insert(one.target_topic);
        if (const auto topic = image.topic(one.target_topic)) ids.insert(topic->id);
    }
    std::map<std::string_view, std::int32_t> epochs;  // by link
    const LinkTable links = LinkTable::of(image);
    for (const auto& [name, link] : links.links()) {
        const bool leads_here = std::ranges::any_of(link.topics, [&names](const auto& topic) {
            return names.contains(topic.target_topic);
        });
        if (link.kind == kafka::kReplicaLink && leads_here) epochs[name] = link.authority_epoch;
    }
    const FenceTable fences = FenceTable::of(image);
    for (const auto& [name, fence] : fences.fences()) {
        const bool leads_away = std::ranges::any_of(fence.topics, [&ids](const auto& topic) {
            return ids.contains(topic.source_topic_id);
        });
        if (leads_away) epochs[name] = std::max(epochs[name], fence.authority_epoch);
    }
    std::int32_t sum = 0;
    for (const auto& [name, epoch] : epochs) sum += epoch;
    return sum;
}

std::optional<WallTime> last_takeover(const LinkTable& links, const FenceTable& fences) {
    std::optional<WallTime> last;
    const auto note = [&last](std::int64_t ms) {
        if (!last || last->ms < ms) last = WallTime{ms};
    };
    for (const auto& [name, link] : links.links())
        if (link.kind == kafka::kReplicaLink) note(link.promoted_at_ms);
    for (const auto& [name, fence] : fences.fences()) note(fence.resumed_at_ms);
    return last;
}

LinkDecision decide_fence(
    const Image& image, const kafka::AlterMirrorLinkRequest& request, std::string_view own_id
) {
    const bool whole = !request.link_name.empty() && request.authority_epoch > 0 &&
                       !request.writer_cluster_id.empty();
    if (!whole)
        return refuse(
            ErrorCode::kInvalidRequest, "a fence needs a link, an authority epoch and the writer"
        );
    const bool comes_back = request.writer_cluster_id == own_id;
    const FenceTable table = FenceTable::of(image);
    const auto known = table.fences().find(request.link_name);
    const failover::Role role = role_of(known == table.fences().end() ? Fence{} : known->second);
    const auto next = failover::transition(role, fence_event(request, own_id));
    // The response to an outdated request tells its sender the present epoch.
    if (!next && next.error().code() != ErrorCode::kFencedStateEpoch)
        return refuse(next.error().code(), next.error().detail());
    LinkDecision decision;
    decision.answer.link_state = kafka::kLinkFenced;
    decision.answer.link_epoch = request.authority_epoch;
    Fence fence = requested_fence(request);
    if (!comes_back) fence.topics = request.topics;
    if (comes_back && known != table.fences().end()) fence.ends = known->second.ends;
    bool takes_scope = !comes_back && !request.scope.empty();
    if (!next || next->epoch == role.epoch) {
        decision.answer.fenced = existing_topics(image, known->second);
        decision.answer.link_epoch = known->second.authority_epoch;
        const bool same = known->second.authority_epoch == fence.authority_epoch;
        const bool moves = next.has_value();
        const bool tells_ends = same && known->second.ends.empty() && !request.ends.empty();
        takes_scope = takes_scope && same && lacks_scope(known->second, request) &&
                      !is_from_before_failback(image, request);
        const bool converts = fence.is_far && !known->second.is_far;
        if (!moves && !tells_ends && !takes_scope && !converts) return decision;
        fence = known->second;
        fence.is_far = fence.is_far || converts;
        fence.moved = fence.moved || moves;
        if (tells_ends) fence.ends = request.ends;
    } else {
        remember_sync_state(image, fence);
        decision.records = abort_crossing_failover(image, fence);
        takes_scope = takes_scope && !is_from_before_failback(image, request);
        if (known != table.fences().end()) {
            keep_cuts(image, known->second, fence);
        } else if (ends_before_failback(image, request)) {
            fence.topics.clear();
            takes_scope = false;
        }
    }
    if (takes_scope) take_scope(image, request.scope, fence, decision.records);
    decision.answer.fenced = existing_topics(image, fence);
    if (comes_back && known != table.fences().end()) {
        auto raised = begin_new_reign(image, known->second, own_id, fence);
        if (!raised) return refuse(raised.error().code(), raised.error().detail());
        if (!raised->empty()) fence.resumed_at_ms = request.asked_at_ms;
        fence.called_off = role.kind == failover::Role::Kind::kHandingOver;
        decision.records = *std::move(raised);
    }
    auto record = record_of(fence);
    if (!record) return refuse(record.error().code(), record.error().detail());
    decision.records.push_back(*std::move(record));
    return decision;
}

}  // namespace sealane::broker
