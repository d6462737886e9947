#include "broker/app/restart_safety.hpp"

#include <algorithm>

namespace sealane::broker {

namespace {

// A voter that is alive fetches at least every 500 ms.
constexpr std::int64_t kVoterSilenceMs = 1500;

bool lists_broker(const std::vector<BrokerId>& brokers, BrokerId id) {
    return std::ranges::find(brokers, id) != brokers.end();
}

TopicPartition partition_at(const std::string& topic, std::size_t index) {
    return {topic, PartitionId(static_cast<std::int32_t>(index))};
}

}  // namespace

std::vector<TopicPartition> replicas_out_of_sync(const Image& image, BrokerId node) {
    std::vector<TopicPartition> behind;
    for (const auto& [name, topic] : image.topics()) {
        for (std::size_t i = 0; i < topic->partitions.size(); ++i) {
            const PartitionState& state = topic->partitions[i];
            if (state.leader == kNoBroker || !lists_broker(state.replicas, node)) continue;
            if (lists_broker(state.isr, node) || lists_broker(state.adding, node)) continue;
            behind.push_back(partition_at(name, i));
        }
    }
    return behind;
}

RestartImpact restart_impact(const Image& image, const TopicConfig& defaults, BrokerId node) {
    RestartImpact impact;
    for (const auto& [name, topic] : image.topics()) {
        const std::int32_t minimum = effective_config(defaults, topic->configs).min_insync_replicas;
        for (std::size_t i = 0; i < topic->partitions.size(); ++i) {
            const PartitionState& state = topic->partitions[i];
            if (!lists_broker(state.isr, node)) continue;
            const auto stays = [&](BrokerId id) {
                return id != node && lists_broker(state.isr, id) && image.is_active(id);
            };
            const auto staying =
                static_cast<std::size_t>(std::ranges::count_if(state.replicas, stays));
            if (staying >= std::max<std::size_t>(effective_min_isr(state, minimum), 1)) continue;
            const bool complete = staying + 1 >= state.replicas.size();
            (complete ? impact.unavoidable : impact.wait_for).push_back(partition_at(name, i));
        }
    }
    return impact;
}

std::vector<BrokerId> voters_to_wait_for(
    const kafka::DescribeQuorumResponse::PartitionData& quorum, const Image& image, BrokerId node
) {
    std::int64_t leaders_clock = -1;
    bool votes = false;
    for (const auto& voter : quorum.current_voters) {
        leaders_clock = std::max(leaders_clock, voter.last_fetch_timestamp);
        votes = votes || voter.replica_id == node;
    }
    if (!votes) return {};
    std::vector<BrokerId> missing;
    for (const auto& voter : quorum.current_voters) {
        if (voter.replica_id == node) continue;
        const bool caught_up = voter.last_caught_up_timestamp >= 0 &&
                               leaders_clock - voter.last_caught_up_timestamp <= kVoterSilenceMs;
        // The image shows a shutdown before the voter falls silent.
        const bool leaving =
            image.broker(voter.replica_id) != nullptr && !image.is_active(voter.replica_id);
        if (!caught_up || leaving) missing.push_back(voter.replica_id);
    }
    const std::size_t voters = quorum.current_voters.size();
    if (voters - 1 - missing.size() > voters / 2) missing.clear();
    return missing;
}

std::string name_partitions(const std::vector<TopicPartition>& partitions) {
    constexpr std::size_t kPartitionsNamed = 5;
    std::string text = std::to_string(partitions.size());
    text += partitions.size() == 1 ? " partition (" : " partitions (";
    for (std::size_t i = 0; i < std::min(kPartitionsNamed, partitions.size()); ++i)
        text += (i == 0 ? "" : ", ") + partitions[i].to_string();
    if (partitions.size() > kPartitionsNamed)
        text += " and " + std::to_string(partitions.size() - kPartitionsNamed) + " more";
    return text + ")";
}

}  // namespace sealane::broker
