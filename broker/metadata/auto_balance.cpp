#include "broker/metadata/auto_balance.hpp"

#include "broker/metadata/config_records.hpp"
#include "broker/metadata/reassignment.hpp"
#include "broker/metadata/replica_sets.hpp"
#include "common/placement/reassignment_plan.hpp"

#include <algorithm>

namespace sealane::broker {

namespace {

// ExtensionRecords, named by the ids of the brokers that have received their share.
constexpr std::string_view kBalancedFamily = "balanced";
constexpr std::size_t kMovesAtOnce = 50;

bool has_its_share(const Image& image, BrokerId broker) {
    return image.extensions(kBalancedFamily).contains(config_resource(broker));
}

ExtensionRecord share_record(BrokerId broker, bool has_share) {
    ExtensionRecord record{std::string(kBalancedFamily), config_resource(broker), std::nullopt};
    if (has_share) record.value = BufferSlice::copy_of(std::string_view("yes"));
    return record;
}

struct ClusterLayout {
    std::vector<placement::Broker> brokers;
    std::vector<placement::Partition> partitions;
    bool is_copying = false;
};

ClusterLayout layout_of(const Image& image, const placement::DiskUsage& disks) {
    ClusterLayout layout;
    for (const auto& [id, broker] : image.brokers())
        layout.brokers.push_back(
            {id, broker.rack.value_or(""), broker.is_active(), disks.space_of(id)}
        );
    const auto is_active = [&image](BrokerId id) { return image.is_active(id); };
    for (const auto& [name, topic] : image.topics()) {
        std::int32_t index = 0;
        for (const PartitionState& state : topic->partitions) {
            // A reassignment that waits for a broker that is down must not hold up the others.
            const bool has_leader = state.leader != kNoBroker;
            layout.is_copying |= has_leader && state.is_reassigning() &&
                                 std::ranges::all_of(state.adding, is_active);
            const TopicPartition id{name, PartitionId(index++)};
            layout.partitions.push_back(
                {id,
                 without(state.replicas, state.removing),
                 state.isr,
                 has_leader,
                 disks.size_of(id)}
            );
        }
    }
    return layout;
}

Records start_moves(const Image& image, const ClusterPolicy& policy, const placement::Plan& plan) {
    kafka::AlterPartitionReassignmentsRequest request;
    for (const placement::Move& move : plan) {
        auto& topic = request.topics.emplace_back();
        topic.name = move.partition.topic;
        auto& partition = topic.partitions.emplace_back();
        partition.partition_index = move.partition.partition;
        partition.replicas = move.to;
    }
    return alter_reassignments(image, policy, request).records;
}

}  // namespace

bool is_draining(const Image& image, BrokerId broker) {
    const ConfigOverrides& configs = image.broker_configs(broker);
    const auto found = configs.find(kDrainSetting);
    return found != configs.end() && found->second == "true";
}

bool has_replicas_to_move(const Image& image, bool auto_balance) {
    return std::ranges::any_of(image.brokers(), [&](const auto& entry) {
        const BrokerId id = entry.first;
        return is_draining(image, id) || (auto_balance && !has_its_share(image, id));
    });
}

Result<Records> move_replicas(
    const Image& image,
    const ClusterPolicy& policy,
    bool auto_balance,
    const placement::DiskUsage& disks
) {
    placement::PlanOptions options{.most_steps = kMovesAtOnce};
    Records lost_shares;
    Records new_shares;
    bool all_up = true;
    for (const auto& [id, broker] : image.brokers()) {
        if (is_draining(image, id)) {
            options.exclude.insert(id);
            if (has_its_share(image, id)) lost_shares.emplace_back(share_record(id, false));
            continue;
        }
        all_up = all_up && broker.is_active();
        if (!has_its_share(image, id)) new_shares.emplace_back(share_record(id, true));
    }
    if (!lost_shares.empty()) return lost_shares;
    const bool balances = auto_balance && all_up && !new_shares.empty();
    if (!balances && options.exclude.empty()) return Records{};
    const ClusterLayout layout = layout_of(image, disks);
    if (layout.is_copying) return Records{};
    const auto planner = balances ? placement::plan_balance : placement::plan_drain;
    SEALANE_TRY(const placement::Plan plan, planner(layout.brokers, layout.partitions, options));
    if (!plan.empty()) return start_moves(image, policy, plan);
    return balances ? new_shares : Records{};
}

void forget_balancing(Records& records, const Image& image, BrokerId broker) {
    if (has_its_share(image, broker)) records.emplace_back(share_record(broker, false));
    if (!is_draining(image, broker)) return;
    records.emplace_back(
        config_record(kBrokerResource, config_resource(broker), kDrainSetting, std::nullopt)
    );
}

}  // namespace sealane::broker
