#include "broker/pair/blocked_partitions.hpp"

#include "common/base/text.hpp"
#include "common/config/pair_logs.hpp"

#include <algorithm>
#include <array>

namespace sealane::broker {
namespace {

struct ReplicaImpairment {
    std::string_view text = {};  // empty for a replica that works
    kafka::PairHealth::Cause cause = kafka::PairHealth::Cause::kOther;
};

ReplicaImpairment fault_of_replica(
    const NodeFaults& faults, const TopicPartition& id, BrokerId broker
) {
    // In the order of NodeFaults::Fault.
    constexpr std::array kFaults{
        ReplicaImpairment{"does not respond"},
        ReplicaImpairment{"has a stalled disk", kafka::PairHealth::Cause::kFailedDisk},
        ReplicaImpairment{"has a full disk", kafka::PairHealth::Cause::kFullDisk},
        ReplicaImpairment{"has left the metadata quorum"}
    };
    if (const auto node = faults.of_nodes.find(broker); node != faults.of_nodes.end())
        return kFaults.at(std::to_underlying(node->second));
    const auto log = faults.offline_logs.find(id);
    if (log == faults.offline_logs.end() || !log->second.contains(broker)) return {};
    return {"has taken the log offline", kafka::PairHealth::Cause::kFailedDisk};
}

bool can_commit_soon(
    const TopicPartition& id,
    const PartitionState& state,
    const TopicRules& rules,
    const NodeFaults& faults
) {
    const auto working =
        static_cast<std::size_t>(std::ranges::count_if(state.isr, [&](BrokerId broker) {
            return fault_of_replica(faults, id, broker).text.empty();
        }));
    return state.leader != kNoBroker &&
           working >= effective_min_isr(state, rules.min_insync_replicas) &&
           (faults.has_controller || working == state.isr.size());
}

std::string why_blocked(
    const TopicPartition& id, const PartitionState& state, const NodeFaults& faults
) {
    std::string text;
    for (const BrokerId broker : std::set(state.replicas.begin(), state.replicas.end())) {
        if (const auto fault = fault_of_replica(faults, id, broker).text; !fault.empty())
            text += concat(text.empty() ? "" : ", ", "broker ", broker.value, " ", fault);
    }
    if (!text.empty()) return text;
    return state.leader == kNoBroker ? "it has no leader" : "it has too few in-sync replicas";
}

class BlockedCount {
 public:
    void add(const TopicState& topic, const TopicRules& rules, const NodeFaults& faults) {
        TopicPartition id{topic.name, PartitionId(0)};
        for (const PartitionState& state : topic.partitions) {
            if (!can_commit_soon(id, state, rules, faults) && ++blocked_ == 1) {
                example_ = concat(id.to_string(), ": ", why_blocked(id, state, faults));
                for (const BrokerId broker : state.replicas)
                    cause_ = std::max(cause_, fault_of_replica(faults, id, broker).cause);
            }
            ++id.partition.value;
            ++all_;
        }
    }
    [[nodiscard]] BlockedPartitions result(std::string_view what) const {
        if (blocked_ == 0) return {};
        return {
            concat(blocked_, " of ", all_, " ", what, " cannot commit (", example_, ")"),
            2 * blocked_ >= all_,
            cause_
        };
    }

 private:
    std::size_t all_ = 0;
    std::size_t blocked_ = 0;
    std::string example_;
    kafka::PairHealth::Cause cause_ = kafka::PairHealth::Cause::kOther;
};

}  // namespace

BlockedPartitions blocked_partitions_of(
    const PairConfig& pair,
    const Image& image,
    const ClusterPolicy& policy,
    const NodeFaults& faults
) {
    BlockedCount topics;
    BlockedCount coordinators;
    for (const auto& [name, topic] : image.topics()) {
        if (config::is_log_of_pair(name, pair.name)) {
            coordinators.add(*topic, rules_of(policy, *topic), faults);
        } else if (pair.has_topic(name) && !config::is_pair_log(name)) {
            topics.add(*topic, rules_of(policy, *topic), faults);
        }
    }
    const BlockedPartitions records = topics.result("partitions");
    const BlockedPartitions commits = coordinators.result("partitions of groups and transactions");
    return records.text.empty() || (commits.is_outage && !records.is_outage) ? commits : records;
}

}  // namespace sealane::broker
