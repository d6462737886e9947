#include "mirror/link/replica_counts.hpp"

#include "common/base/text.hpp"
#include "mirror/link/far_link.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace sealane::mirror {

bool keeps_replication_factor(const HalfConfig& half) {
    return half.kind == LinkKind::kReplica && half.topic_policy.replication_factor < 0 &&
           (!half.pair.empty() || is_far_link(half) || is_failback_link(half));
}

std::int16_t replication_factor_of(const client::TopicInfo& topic, std::int16_t last) {
    if (topic.partitions.empty()) return last;
    std::size_t fewest = INT16_MAX;
    for (const client::PartitionInfo& one : topic.partitions)
        fewest = std::min(fewest, one.replicas.size());
    const bool is_in_sync = std::ranges::any_of(topic.partitions, [fewest](const auto& one) {
        return one.replicas.size() == fewest && one.in_sync.size() == fewest;
    });
    const auto factor = static_cast<std::int16_t>(fewest);
    return is_in_sync || last == 0 ? factor : std::min(factor, last);
}

bool is_limited_by_brokers(std::int16_t replicas, std::size_t brokers) {
    constexpr std::int16_t kUsualReplicas = 3;
    return replicas < kUsualReplicas && std::cmp_greater_equal(replicas, brokers);
}

std::vector<std::int16_t> factors_to_try(
    const ReplicaCounts& counts, std::int16_t target_default, std::size_t running_brokers
) {
    const std::int16_t wanted = counts.at_source;
    if (wanted <= 0 || target_default == wanted || (counts.is_minimum && target_default > wanted))
        return {-1};
    // Brokers that are down take replicas too, so only the target knows whether it has enough.
    if (std::cmp_less(running_brokers, wanted) && std::cmp_greater(running_brokers, target_default))
        return {wanted, static_cast<std::int16_t>(running_brokers), -1};
    return {wanted, -1};
}

ReplicaWarning replica_warning(
    const std::vector<std::string>& topics,
    const ReplicaCounts& counts,
    const std::string& target,
    std::size_t running_brokers
) {
    // The status names the next ones when these are fixed.
    constexpr std::size_t kTopicsInOneCommand = 10;
    std::string text = concat(
        topics.front(),
        topics.size() == 1 ? " has" : concat(" and ", topics.size() - 1, " more have"),
        " replication factor ",
        counts.at_source,
        " at the primary but ",
        counts.at_target,
        " at ",
        target,
        ", so it changes with the primary; "
    );
    const bool has_fewer = counts.at_target < counts.at_source;
    if (has_fewer && std::cmp_less(running_brokers, counts.at_source))
        return {
            concat(text, target, " cannot give more until it runs ", counts.at_source, " brokers")
        };
    text += has_fewer ? "to add replicas, run: " : "add replicas at the primary, or run: ";
    text += "sealane cluster reassign plan --cluster=" + target;
    for (const std::string& topic : topics | std::views::take(kTopicsInOneCommand))
        text += " --topic=" + topic;
    text += concat(" --replication-factor=", counts.at_source, " --to=plan.json && ");
    return {text + "sealane cluster reassign apply plan.json --cluster=" + target, has_fewer};
}

}  // namespace sealane::mirror
