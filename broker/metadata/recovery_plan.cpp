#include "broker/metadata/recovery_plan.hpp"

#include "broker/log/epoch_turns.hpp"
#include "broker/metadata/cleanup_pause.hpp"

namespace sealane::broker {

namespace {

constexpr std::int32_t kSkippedLeaderEpochs = 1000;
constexpr std::int32_t kSkippedPartitionEpochs = 100'000;

// The next range of epochs may belong to the other cluster of a link.
LeaderEpoch skip_leader_epochs(LeaderEpoch epoch, std::int32_t generations) {
    const std::int32_t left = kEpochsOfOneTurn - epoch.value % kEpochsOfOneTurn;
    return epoch + std::min(kSkippedLeaderEpochs * generations, left / 2);
}

// Lists the partition in `plan`, and returns the replicas that may lead it.
BrokerIds choose_eligible(
    RecoveryPlan& plan,
    const TopicPartition& id,
    const PartitionState& state,
    const BrokerIds& surviving,
    BrokerId survivor
) {
    BrokerIds complete = only(state.replicas, joined(state.isr, state.elr));
    const bool is_last = surviving == BrokerIds{survivor};
    if (is_last) plan.last_replicas.push_back(id);
    if (BrokerIds eligible = only(complete, surviving); !eligible.empty()) {
        plan.in_sync.push_back(id);
        return eligible;
    }
    if (is_last) {
        plan.out_of_sync.push_back(id);
        return surviving;
    }
    (surviving.empty() ? plan.without_replica : plan.to_elect).push_back(id);
    // A lost disk may still be found.
    return without(complete, {survivor});
}

}  // namespace

Result<RecoveryPlan> plan_recovery(const Image& image, const RecoveryFacts& facts) {
    RecoveryPlan plan;
    plan.image = image;
    for (const auto& [id, broker] : image.brokers()) {
        kafka::BrokerRegistrationChangeRecord fence;
        fence.broker_id = id;
        fence.broker_epoch = broker.epoch;
        fence.fenced = kFlagSet;
        SEALANE_CHECK(plan.image.apply(fence));
    }
    auto unassigned = facts.logs;
    for (const auto& [name, topic] : image.topics()) {
        for (std::size_t i = 0; i < topic->partitions.size(); ++i) {
            const TopicPartition id{name, PartitionId(static_cast<std::int32_t>(i))};
            PartitionState state = topic->partitions[i];
            const auto log = facts.logs.find(id);
            const bool has_log = log != facts.logs.end() && log->second == topic->id;
            if (has_log && has(state.replicas, facts.survivor)) unassigned.erase(id);
            BrokerIds surviving = without(state.replicas, facts.lost);
            std::erase_if(surviving, [&](BrokerId replica) {
                return state.has_lost_log(replica) || (replica == facts.survivor && !has_log);
            });
            state.elr = choose_eligible(plan, id, state, surviving, facts.survivor);
            if (!state.elr.empty()) state.last_known_elr = {state.elr.front()};
            state.isr.clear();
            state.leader = kNoBroker;
            state.leader_epoch = skip_leader_epochs(state.leader_epoch, facts.generations);
            state.partition_epoch += kSkippedPartitionEpochs * facts.generations;
            SEALANE_CHECK(plan.image.apply(partition_record(topic->id, id.partition, state)));
        }
    }
    for (const auto& [id, topic_id] : unassigned) plan.unknown.push_back(id);
    SEALANE_CHECK(plan.image.apply(config_record(kBrokerResource, "", kCleanupPausedSetting, "true")
    ));
    return plan;
}

}  // namespace sealane::broker
