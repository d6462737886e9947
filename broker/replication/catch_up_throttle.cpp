#include "broker/replication/catch_up_throttle.hpp"

#include "broker/metadata/replica_sets.hpp"

#include <algorithm>

namespace sealane::broker {

namespace {

constexpr std::int64_t kPortionsPerSecond = 4;

// `list` is "*" or "PARTITION:BROKER,...", without blanks.
bool lists_replica(std::string_view list, PartitionId partition, BrokerId broker) {
    if (list == "*") return true;
    const std::string entry = std::to_string(partition.value) + ":" + std::to_string(broker.value);
    for (auto at = list.find(entry); at != std::string_view::npos; at = list.find(entry, at + 1)) {
        const std::size_t end = at + entry.size();
        if ((at == 0 || list[at - 1] == ',') && (end == list.size() || list[end] == ','))
            return true;
    }
    return false;
}

// The metadata name a replica's previous directory until it joins the ISR again.
bool is_copied_from_scratch(const Image& image, const PartitionState& state, BrokerId follower) {
    if (has(state.adding, follower) || state.has_lost_log(follower)) return true;
    const auto directory = state.directory_of(follower);
    const BrokerState* broker = image.broker(follower);
    return directory && broker != nullptr && std::ranges::count(broker->log_dirs, *directory) == 0;
}

bool is_throttled_by(
    std::string_view key,
    const Image& image,
    const TopicState& topic,
    PartitionId partition,
    BrokerId listed,
    BrokerId follower
) {
    const auto list = topic.configs.find(key);
    if (list != topic.configs.end() && !list->second.empty())
        return lists_replica(list->second, partition, listed);
    const auto index = static_cast<std::size_t>(partition.value);
    return index < topic.partitions.size() &&
           is_copied_from_scratch(image, topic.partitions[index], follower);
}

}  // namespace

std::size_t CatchUpThrottle::portion(std::int64_t rate) {
    if (rate <= 0) return SIZE_MAX;
    return static_cast<std::size_t>(std::max<std::int64_t>(1, rate / kPortionsPerSecond));
}

// Up to one portion of unused allowance is kept: it makes up for the time that a fetch takes.
double CatchUpThrottle::debt_at(Instant now, std::int64_t rate) const {
    const double seconds = std::chrono::duration<double>(now - updated_).count();
    const double debt = debt_ - (seconds * static_cast<double>(rate));
    return std::max(debt, -static_cast<double>(portion(rate)));
}

void CatchUpThrottle::spend(Instant now, std::size_t bytes, std::int64_t rate) {
    debt_ = rate <= 0 ? 0 : debt_at(now, rate) + static_cast<double>(bytes);
    updated_ = now;
}

Instant CatchUpThrottle::free_at(Instant now, std::int64_t rate) const {
    if (rate <= 0) return now;
    const std::chrono::duration<double> wait(debt_at(now, rate) / static_cast<double>(rate));
    return now + std::chrono::ceil<std::chrono::milliseconds>(wait);
}

bool is_follower_throttled(
    const Image& image, const TopicState& topic, PartitionId partition, BrokerId follower
) {
    return is_throttled_by(
        "follower.replication.throttled.replicas", image, topic, partition, follower, follower
    );
}

bool is_leader_throttled(
    const Image& image,
    const TopicState& topic,
    PartitionId partition,
    BrokerId leader,
    BrokerId follower
) {
    return is_throttled_by(
        "leader.replication.throttled.replicas", image, topic, partition, leader, follower
    );
}

}  // namespace sealane::broker
