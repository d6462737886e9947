#include "mirror/target/readable_positions.hpp"

#include "common/client/list_offsets.hpp"
#include "mirror/target/target_leaders.hpp"

namespace sealane::mirror {
namespace {
constexpr Duration kLookAtReadableEndsEvery = 200ms;
}  // namespace

runtime::Task<void> ReadablePositions::update() {
    const Positions before = std::exchange(readable_, {});
    std::map<TopicPartition, Positions> moved;  // by target partition
    std::set<TopicPartition> asked;
    for (const auto& [key, carried] : board_.copies) {
        if (!carried.copy.is_placed() && !carried.copy.is_remote()) continue;
        const Offset position = carried.copy.lag().position();
        if (const auto known = before.find(carried.origin);
            known != before.end() && known->second == position) {
            readable_.insert(*known);
        } else {
            moved[carried.target()][carried.origin] = position;
            asked.insert(carried.target());
        }
    }
    if (asked.empty()) co_return;
    client::ClusterClient& target = board_.context.cluster;
    const Instant deadline = board_.world().now() + kPatience;
    const TargetPositions logs = co_await ask_target_positions(board_, std::move(asked), deadline);
    std::map<TopicPartition, client::StartAt> awaited;
    for (const auto& [partition, log] : logs.partitions)
        if (log.error_code == ErrorCode::kNone && moved.contains(partition))
            awaited[partition] = client::StartAt::latest();
    while (!awaited.empty()) {
        const auto ends = co_await client::list_offsets(target, awaited, false, deadline);
        for (const auto& [partition, end] : ends) {
            if (end && end->offset < logs.partitions.at(partition).log_end_offset) continue;
            if (end) readable_.merge(moved.at(partition));
            awaited.erase(partition);
        }
        if (awaited.empty() || board_.world().now() >= deadline ||
            !co_await target.pause(kLookAtReadableEndsEvery))
            co_return;
    }
}

Offset ReadablePositions::of(const kafka::MirrorOrigin& origin) const {
    const auto found = readable_.find(origin);
    return found == readable_.end() ? kNoOffset : found->second;
}

}  // namespace sealane::mirror
