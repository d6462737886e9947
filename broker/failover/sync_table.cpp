#include "broker/failover/sync_table.hpp"

#include "broker/failover/far_fence.hpp"
#include "broker/failover/sync_plan.hpp"
#include "broker/metadata/retired_topic_ids.hpp"
#include "common/base/mutants.hpp"
#include "common/config/name_scope.hpp"
#include "common/config/pair_logs.hpp"
#include "common/kafka/codec/instantiate.hpp"

#include <algorithm>

namespace sealane::broker {

struct SyncRecord {
    static constexpr kafka::MessageSchema kSchema{
        "SealaneSyncState", kafka::MessageKind::kData, -1, {0, 0}, 0
    };
    kafka::SyncState state;
    static void fields(auto& io, auto& m) { io.field("State", m.state, kafka::Since{0}); }
    friend bool operator==(const SyncRecord&, const SyncRecord&) = default;
};

}  // namespace sealane::broker

template struct sealane::kafka::MessageCodec<sealane::broker::SyncRecord>;

namespace sealane::broker {
namespace {

constexpr std::int16_t kSyncRecordVersion = 0;
// A pair that degrades in time refuses no batch, because some clients retry only a few times.
constexpr Duration kRefuseBatchesAfter = 5s;

bool is_coordinator_log_of(const std::string& pair, std::string_view topic) {
    return topic == config::pair_groups_log(pair) || topic == config::pair_transactions_log(pair);
}

bool is_standby_of(const LinkState* incoming) {
    return incoming != nullptr && !incoming->topics.empty() && !incoming->reverse_scopes.empty() &&
           kafka::follows_source(incoming->state);
}

}  // namespace

Result<kafka::SyncState> decode_sync_state(const BufferSlice& value) {
    SEALANE_TRY(SyncRecord record, kafka::decode<SyncRecord>(value, kSyncRecordVersion));
    return std::move(record.state);
}

kafka::SyncState stored_sync_state(
    const Image& image, std::string_view family, const std::string& link
) {
    const auto& records = image.extensions(family);
    const auto found = records.find(link);
    if (found == records.end()) return {};
    return decode_sync_state(found->second).value_or(kafka::SyncState{});
}

Result<Records> record_sync_state(
    const Image& image, std::string_view family, const std::string& link, kafka::SyncState state
) {
    if (state == stored_sync_state(image, family, link)) return Records{};
    SEALANE_TRY(BufferSlice value, kafka::encode(SyncRecord{std::move(state)}, kSyncRecordVersion));
    return Records{ExtensionRecord{std::string(family), link, std::move(value)}};
}

std::string outgoing_link(const Image& image, const std::string& incoming) {
    for (const auto& [link, value] : image.extensions(kSyncFamily))
        if (stored_sync_state(image, kSyncFamily, link).reverse_link == incoming) return link;
    return {};
}

Result<Records> continue_alone(const Image& image, const std::string& taken, WallTime now) {
    const std::string link = outgoing_link(image, taken);
    if (link.empty()) return Records{};
    const kafka::SyncState state = stored_sync_state(image, kSyncFamily, link);
    return record_sync_state(image, kSyncFamily, link, sync_after_failover(state, now));
}

bool is_synchronous_under(const kafka::SyncState& state, std::string_view topic) {
    if (!state.is_on()) return false;
    return is_coordinator_log_of(state.terms.pair, topic) ||
           config::makes_synchronous(state.terms.topics, topic);
}

bool is_synchronous_copy(const Image& image, const std::string& link, std::string_view topic) {
    const kafka::SyncState state = stored_sync_state(image, kPrimarySyncFamily, link);
    return state.phase() != kafka::SyncPhase::kAlone && is_synchronous_under(state, topic);
}

std::string deleted_synchronous_copy(const Image& image, const LinkState& link) {
    const kafka::SyncState state = stored_sync_state(image, kPrimarySyncFamily, link.name);
    // A copy that has not been created yet has confirmed nothing, and its id is still unused.
    const auto found = std::ranges::find_if(link.topics, [&](const kafka::MirrorLinkTopic& bound) {
        return image.topic(bound.target_topic) == nullptr &&
               !is_unused_topic_id(image, bound.source_topic_id) &&
               is_synchronous_under(state, bound.target_topic);
    });
    return found == link.topics.end() ? "" : found->target_topic;
}

SyncTable SyncTable::of(const Image& image) {
    SyncTable table;
    for (const auto& [link, value] : image.extensions(kSyncFamily))
        if (auto state = stored_sync_state(image, kSyncFamily, link); state.is_on())
            table.states_.emplace(link, std::move(state));
    if (table.empty()) return table;
    table.links_ = LinkTable::of(image);
    table.fences_ = FenceTable::of(image);
    // A rehearsal opens its probe topic at the standby, where no link replicates it.
    for (const auto& [name, link] : table.links_.links())
        if (!link.split_from.empty())
            for (const auto& topic : link.topics) table.split_off_.insert(topic.target_topic);
    return table;
}

StandbyPolicy SyncTable::policy_of(const kafka::SyncState& state, const TopicState& topic) const {
    using Mode = StandbyPolicy::Mode;
    const kafka::SyncTerms& terms = state.terms;
    const bool is_log = is_coordinator_log_of(terms.pair, topic.name);
    const bool is_data = config::covers_topic(terms.scope, topic.name);
    if ((!is_log && !is_data) || split_off_.contains(topic.name)) return {};
    if (is_log && SEALANE_MUTANT("coordinator-ignores-standby")) return {};
    StandbyPolicy policy;
    policy.is_synchronous = is_log || config::patterns_select(terms.topics, topic.name);
    policy.number = state.number;
    policy.first_number = state.first_number;
    policy.refuse_after =
        std::chrono::milliseconds(std::max(terms.degrade_after_ms, 0)) + kRefuseBatchesAfter;
    policy.mode = state.phase() == kafka::SyncPhase::kAlone ? Mode::kTracks : Mode::kWaits;
    // During a switchover the link keeps confirming.
    const std::string* fenced_by = fences_.link_over(topic.id);
    const Fence* fence = fenced_by == nullptr ? nullptr : &fences_.fences().at(*fenced_by);
    // It also does while a far standby is the primary, except during the truncation of a rejoin.
    if (fence != nullptr && fence->is_far) fence = nullptr;
    const LinkState* const owner = links_.owner_of(topic.name);
    const bool is_copy =
        owner != nullptr && (owner->rejoining || !is_failback_link(fences_, *owner));
    const bool is_taken = fence != nullptr && (!fence->planned || fence->moved);
    if (is_taken || is_copy) policy.mode = Mode::kRefuses;
    // A topic of the standby's own is not replicated, so its clients would wait for ever.
    const LinkState* incoming = links_.find(state.reverse_link);
    if (policy.mode != Mode::kRefuses && fence == nullptr && is_standby_of(incoming)) return {};
    return policy;
}

StandbyPolicy SyncTable::policy_of(const TopicState& topic) const {
    for (const auto& [link, state] : states_)
        if (const auto policy = policy_of(state, topic); policy.mode != StandbyPolicy::Mode::kNone)
            return policy;
    return {};
}

std::vector<Image::TopicPtr> SyncTable::topics_of(const Image& image, std::string_view link) const {
    std::vector<Image::TopicPtr> topics;
    const auto state = states_.find(link);
    if (state == states_.end()) return topics;
    for (const auto& [name, topic] : image.topics()) {
        const StandbyPolicy::Mode mode = policy_of(state->second, *topic).mode;
        if (mode == StandbyPolicy::Mode::kTracks || mode == StandbyPolicy::Mode::kWaits)
            topics.push_back(topic);
    }
    return topics;
}

bool SyncTable::confirms_changes(std::string_view pair) const {
    return std::ranges::any_of(states_, [pair](const auto& entry) {
        return entry.second.terms.pair == pair && entry.second.confirms_changes;
    });
}

}  // namespace sealane::broker
