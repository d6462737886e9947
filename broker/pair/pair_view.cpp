#include "broker/pair/pair_view.hpp"

#include "broker/api/cluster_view.hpp"
#include "broker/coordinator/key_partition.hpp"
#include "broker/metadata/feature_decisions.hpp"
#include "common/config/pair_logs.hpp"

#include <algorithm>
#include <functional>

namespace sealane::broker {
namespace {

using kafka::PairView;
using ShownTopic = kafka::MetadataResponse::MetadataResponseTopic;

constexpr std::int16_t kMetadataByIdSince = 12;

std::vector<BrokerId> shown_ids(const PairConfig& pair, std::vector<BrokerId> ids) {
    for (BrokerId& id : ids) id = pair.shown(id);
    return ids;
}

BrokerId reachable_leader(const PairView& view, const PairConfig& pair, BrokerId own) {
    const BrokerId leader = pair.shown(own);
    return broker_in(view, leader) == nullptr ? kNoBroker : leader;
}

std::vector<BrokerId> leaders_of(
    const Image& image, const PairView& view, const PairConfig& pair, std::string_view name
) {
    std::vector<BrokerId> leaders;
    const Image::TopicPtr topic = image.topic(name);
    for (std::size_t i = 0; topic != nullptr && i < topic->partitions.size(); ++i)
        leaders.push_back(reachable_leader(view, pair, topic->partitions[i].leader));
    return leaders;
}

// Each cluster's node ids lie between its own offset and the next higher one.
bool has_overlapping_ids(const PairView& view, const PairConfig& pair, BrokerId self) {
    const bool is_below = view.node_id_offset < pair.node_id_offset;
    const auto is_misplaced = [&](const PairView::Broker& broker) {
        return broker.node_id.value < std::max(view.node_id_offset, 0) ||
               (is_below && broker.node_id.value >= pair.node_id_offset);
    };
    return (!is_below && pair.shown(self).value >= view.node_id_offset) ||
           std::ranges::any_of(view.brokers, is_misplaced);
}

// Returns what is wrong with the view, or an empty text.
std::string fault_of(const PairView& view, const PairConfig& pair, BrokerId self, ViewFrom from) {
    if (view.cluster_id != pair.cluster_id) return "it has another pair's cluster.id";
    if (from == ViewFrom::kAcross && view.far_turn < 0)
        return "its broker has no far.link in the pair's listener";
    if (from == ViewFrom::kPartner && (pair.node_id_offset == 0) == (view.node_id_offset == 0))
        return "exactly one of the two clusters must have node.id.offset 0";
    if (has_overlapping_ids(view, pair, self))
        return "the node ids of the two clusters overlap; raise node.id.offset";
    const auto is_unordered = [](const auto& all, auto key) {
        return std::ranges::adjacent_find(all, std::greater_equal{}, key) != all.end();
    };
    if (is_unordered(view.brokers, &PairView::Broker::node_id) ||
        is_unordered(view.topics, &PairView::Topic::name))
        return "its brokers or topics are not in order";
    for (const PairView::Topic& topic : view.topics)
        for (const PairView::Partition& partition : topic.partitions)
            if (partition.leader != kNoBroker && broker_in(view, partition.leader) == nullptr)
                return "a leader is not among its brokers";
    return {};
}

ShownTopic show_topic(const PairView& view, const PairView::Topic& topic) {
    ShownTopic shown;
    shown.name = topic.name;
    shown.topic_id = topic.id;
    for (const PairView::Partition& partition : topic.partitions) {
        const PartitionId index(static_cast<std::int32_t>(shown.partitions.size()));
        auto& one = shown.partitions.emplace_back();
        one.partition_index = index;
        if (partition.leader == kNoBroker) one.error_code = ErrorCode::kLeaderNotAvailable;
        one.leader_id = partition.leader;
        one.leader_epoch = partition.leader_epoch;
        one.replica_nodes = partition.replicas;
        one.isr_nodes = partition.isr;
        for (const BrokerId replica : partition.replicas)
            if (broker_in(view, replica) == nullptr) one.offline_replicas.push_back(replica);
    }
    return shown;
}

ShownTopic show_requested(
    const PairView& view,
    const kafka::MetadataRequest::MetadataRequestTopic& asked,
    std::int16_t version
) {
    ShownTopic unknown;
    unknown.name = asked.name;
    unknown.topic_id = asked.topic_id;
    if (asked.name && asked.topic_id.is_zero()) {
        if (const auto* topic = topic_in(view, *asked.name)) return show_topic(view, *topic);
        unknown.error_code = ErrorCode::kUnknownTopicOrPartition;
    } else if (version < kMetadataByIdSince) {
        unknown.name = asked.name.value_or("");
        unknown.error_code = ErrorCode::kInvalidRequest;
    } else {
        if (const auto* topic = topic_in(view, asked.topic_id)) return show_topic(view, *topic);
        unknown.error_code = ErrorCode::kUnknownTopicId;
    }
    return unknown;
}

}  // namespace

std::vector<PairView::Broker> pair_brokers(
    const Image& image, const PairConfig& pair, std::string_view listener
) {
    std::vector<PairView::Broker> brokers;
    for (const auto& [id, broker] : image.brokers()) {
        const BrokerState::Listener* at = listener_of(broker, listener);
        if (!broker.fenced && at != nullptr)
            brokers.push_back({pair.shown(id), at->host, at->port, broker.rack});
    }
    return brokers;
}

PairView make_pair_view(
    const Image& image, const PairConfig& pair, std::string_view listener, PairRole role
) {
    PairView view;
    view.cluster_id = pair.cluster_id;
    view.node_id_offset = pair.node_id_offset;
    view.is_primary = role.is_primary;
    view.authority = role.authority;
    view.brokers = pair_brokers(image, pair, listener);
    view.serves_share_groups = has_share_groups(image);
    view.has_coordinator_logs = image.topic(config::pair_groups_log(pair.name)) != nullptr;
    if (!role.is_primary) return view;
    for (const auto& [name, topic] : image.topics()) {
        if (!pair.has_topic(name)) continue;
        PairView::Topic shown{name, topic->id, {}};
        for (std::size_t i = 0; i < topic->partitions.size(); ++i) {
            const PartitionState& state = topic->partitions[i];
            shown.partitions.push_back(
                {reachable_leader(view, pair, state.leader),
                 state.leader_epoch,
                 shown_ids(pair, state.replicas),
                 shown_ids(pair, state.isr),
                 shown_ids(pair, state.elr),
                 shown_ids(pair, state.last_known_elr)}
            );
        }
        view.topics.push_back(std::move(shown));
    }
    view.group_coordinators = leaders_of(image, view, pair, config::pair_groups_log(pair.name));
    view.transaction_coordinators =
        leaders_of(image, view, pair, config::pair_transactions_log(pair.name));
    return view;
}

Result<PairView> read_pair_view(
    const BufferSlice& bytes, const PairConfig& pair, BrokerId self, ViewFrom from
) {
    auto view = kafka::decode<PairView>(bytes, 0);
    const std::string fault = view ? fault_of(*view, pair, self, from) : view.error().to_string();
    if (!fault.empty())
        return fail(ErrorCode::kInvalidRequest, "the other cluster's view is refused: " + fault);
    // The two clusters have different patterns while a change of them is being applied.
    std::erase_if(view->topics, [&pair](const PairView::Topic& topic) {
        return !pair.has_topic(topic.name);
    });
    return view;
}

LeaderEpoch newest_epoch_in(const PairView& view) {
    LeaderEpoch newest = kNoLeaderEpoch;
    for (const PairView::Topic& topic : view.topics)
        for (const PairView::Partition& partition : topic.partitions)
            newest = std::max(newest, partition.leader_epoch);
    return newest;
}

const PairView::Broker* broker_in(const PairView& view, BrokerId id) {
    const auto found = std::ranges::lower_bound(view.brokers, id, {}, &PairView::Broker::node_id);
    return found != view.brokers.end() && found->node_id == id ? &*found : nullptr;
}

const PairView::Topic* topic_in(const PairView& view, std::string_view name) {
    const auto found =
        std::ranges::lower_bound(view.topics, name, std::less{}, &PairView::Topic::name);
    return found != view.topics.end() && found->name == name ? &*found : nullptr;
}

const PairView::Topic* topic_in(const PairView& view, const Uuid& id) {
    const auto found = std::ranges::find(view.topics, id, &PairView::Topic::id);
    return found == view.topics.end() ? nullptr : &*found;
}

const PairView::Broker* coordinator_in(
    const PairView& view, std::span<const BrokerId> coordinators, std::string_view key
) {
    if (coordinators.empty()) return nullptr;
    const PartitionId index = partition_of_key(key, static_cast<std::int32_t>(coordinators.size()));
    return broker_in(view, coordinators[static_cast<std::size_t>(index.value)]);
}

std::vector<ShownTopic> describe_topics_of(
    const PairView& primary, const kafka::MetadataRequest& request, std::int16_t version
) {
    std::vector<ShownTopic> topics;
    if (!request.topics || (version == 0 && request.topics->empty())) {
        for (const PairView::Topic& topic : primary.topics)
            topics.push_back(show_topic(primary, topic));
        return topics;
    }
    for (const auto& asked : *request.topics)
        topics.push_back(show_requested(primary, asked, version));
    return topics;
}

}  // namespace sealane::broker
