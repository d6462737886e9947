#include "mirror/target/readable_positions.hpp"

#include "common/client/list_offsets.hpp"
#include "mirror/target/target_leaders.hpp"

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kLookAtReadableEndsEvery = 250ms;
constexpr int kLooksAtReadableEnds = 3;

}  // namespace

Task<void> ReadablePositions::update(runtime::TaskGroup& tasks) {
    forget_lost_positions();
    co_await take_shown_positions();
    co_await await_new_positions();
    for (int look = 0; look < kLooksAtReadableEnds && !awaited_.empty(); ++look) {
        if (look > 0 && !co_await tasks.sleep(kLookAtReadableEndsEvery)) co_return;
        co_await take_shown_positions();
    }
}

// A copy that is placed again may find a shorter log.
void ReadablePositions::forget_lost_positions() {
    Positions present;
    for (const auto& [key, carried] : board_.copies)
        if (carried.copy.has_position()) present[carried.origin] = carried.copy.lag().position();
    const auto is_lost = [&present](const auto& known) {
        const auto now = present.find(known.first);
        return now == present.end() || now->second < known.second;
    };
    std::erase_if(readable_, is_lost);
    std::erase_if(awaited_, [&is_lost](const auto& entry) {
        return std::ranges::any_of(entry.second.positions, is_lost);
    });
}

// A partition that is still awaited keeps its earlier goal, so that a slow standby reaches it.
Task<void> ReadablePositions::await_new_positions() {
    std::map<TopicPartition, Positions> moved;
    std::set<TopicPartition> asked;
    for (const auto& [key, carried] : board_.copies) {
        const Offset position = carried.copy.lag().position();
        if (!carried.copy.has_position() || position == of(carried.origin) ||
            awaited_.contains(carried.target()))
            continue;
        moved[carried.target()][carried.origin] = position;
        asked.insert(carried.target());
    }
    if (asked.empty()) co_return;
    const TargetPositions logs =
        co_await ask_target_positions(board_, std::move(asked), board_.world().now() + kPatience);
    for (auto& [partition, positions] : moved)
        if (const auto log = logs.partitions.find(partition);
            log != logs.partitions.end() && log->second.error_code == ErrorCode::kNone)
            awaited_[partition] = {std::move(positions), log->second.log_end_offset};
}

Task<void> ReadablePositions::take_shown_positions() {
    std::map<TopicPartition, client::StartAt> asked;
    for (const auto& [partition, goal] : awaited_) asked[partition] = client::StartAt::latest();
    if (asked.empty()) co_return;
    const auto ends = co_await client::list_offsets(
        board_.context.cluster, std::move(asked), false, board_.world().now() + kPatience
    );
    for (const auto& [partition, end] : ends) {
        const Awaited& goal = awaited_.at(partition);
        if (end && end->offset < goal.log_end) continue;
        // After an error the goal is taken again, because a new leader may have a shorter log.
        if (end)
            for (const auto& [origin, position] : goal.positions) readable_[origin] = position;
        awaited_.erase(partition);
    }
}

Offset ReadablePositions::of(const kafka::MirrorOrigin& origin) const {
    const auto found = readable_.find(origin);
    return found == readable_.end() ? kNoOffset : found->second;
}

}  // namespace sealane::mirror
