#include "broker/stepdown/demotion_rule.hpp"

#include "broker/metadata/demoted_brokers.hpp"

namespace sealane::broker {

namespace {

// Finds new leaders for the partitions whose leader is demoted, or cannot be reached by enough
// followers to commit.
struct LeaderHandover {
    const Image& image;
    const Reachability& network;
    const BrokerIds& demoted;

    [[nodiscard]] std::size_t largest_isr(const PartitionState& state, BrokerId leader) const {
        return static_cast<std::size_t>(std::ranges::count_if(state.replicas, [&](BrokerId id) {
            return image.is_active(id) && !network.fails(id, leader);
        }));
    }

    [[nodiscard]] std::optional<kafka::PartitionChangeRecord> change(
        const TopicState& topic,
        const TopicRules& rules,
        PartitionId id,
        const PartitionState& state
    ) const {
        if (state.leader == kNoBroker) return std::nullopt;
        const std::size_t needed = effective_min_isr(state, rules.min_insync_replicas);
        const bool commits = largest_isr(state, state.leader) >= needed;
        if (commits && !has(demoted, state.leader)) return std::nullopt;
        const ActiveBrokers active{.image = image, .leaving = state.leader};
        for (BrokerIds leaving{state.leader};;) {
            PartitionChange next(state, rules, active);
            for (const BrokerId replica : leaving) next.remove(replica, Departure::kWithLog);
            next.elect(ElectionMode::kHandover);
            auto record = next.build(topic.id, id);
            const bool is_complete =
                next.source() == LeaderSource::kInSync || next.source() == LeaderSource::kEligible;
            if (!record || !is_complete || has(leaving, record->leader)) return std::nullopt;
            const bool is_better = !commits || !has(demoted, record->leader);
            if (is_better && network.reports(record->leader) &&
                largest_isr(state, record->leader) >= needed)
                return record;
            leaving.push_back(record->leader);
        }
    }
};

}  // namespace

BrokerIds DemotionRule::update_demotions(
    Instant now, const Image& image, const Reachability& network, Records& records
) {
    const std::string family(kDemotedFamily);
    const auto cut_off = network.cut_off_brokers();
    Image::Extensions obsolete = image.extensions(family);
    BrokerIds demoted;
    for (const auto& [id, broker] : image.brokers()) {
        const std::string name = std::to_string(id.value);
        const auto [entry, is_new] = demoted_.try_emplace(id, kConfirmation, kRecoveryTime);
        if (is_new && obsolete.contains(name)) entry->second.set(now);
        if (!entry->second.observe(now, cut_off.contains(id))) continue;
        demoted.push_back(id);
        if (obsolete.erase(name) != 0 || !cut_off.contains(id)) continue;
        records.emplace_back(ExtensionRecord{family, name, BufferSlice::copy_of(cut_off.at(id))});
    }
    for (const auto& [name, cause] : obsolete)
        records.emplace_back(ExtensionRecord{family, name, std::nullopt});
    return demoted;
}

Records DemotionRule::decide(
    Instant now, const Image& image, const ClusterPolicy& policy, const Reachability& network
) {
    Records records;
    const BrokerIds demoted = update_demotions(now, image, network, records);
    if (!has_failures_.observe(now, network.has_failures())) return records;
    const LeaderHandover handover{image, network, demoted};
    for_each_partition(image, policy, [&](const auto&... partition) {
        if (auto record = handover.change(partition...)) records.emplace_back(*std::move(record));
    });
    return records;
}

}  // namespace sealane::broker
