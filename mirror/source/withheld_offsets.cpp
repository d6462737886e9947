// RecordFeed: batches of Kafka Connect's offset topics wait here for a barrier, while the other
// topics pass them. They hold no credit, and their partitions are paused.

#include "mirror/source/record_feed.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

bool RecordFeed::needs_barrier(const Fetched& fetched) {
    Assigned* const assigned = current(fetched);
    if (!barriers_ || assigned == nullptr || fetched.data.batches.empty()) return false;
    assigned->detector.inspect(fetched.data.batches);
    return assigned->detector.is_offset_topic() && fetched.data.next > assigned->released_to &&
           barriers_->is_needed(fetched.data.partition.topic);
}

void RecordFeed::withhold(Fetched fetched) {
    const TopicPartition partition = fetched.data.partition;
    const bool waits = needs_barrier(fetched);
    // Only the leading mirror knows how far the other partitions are.
    if (waits && session_.is_worker) {
        Stopped why = stopped(
            Cause::kRefused, "the leading mirror replicates Connect's offsets", fetched.data.from
        );
        why.assignment = fetched.assignment;
        out_.send(std::move(why));
        return unassign(fetched.assignment);
    }
    const Assigned* const assigned = current(fetched);
    if (assigned == nullptr) return;
    withheld_[partition].push_back(
        {std::move(fetched), waits ? barriers_->request(partition.topic) : 0}
    );
    apply_pause(partition, *assigned);
}

std::optional<TopicPartition> RecordFeed::find_released() {
    for (const auto& [partition, queue] : withheld_) {
        const Assigned* const assigned = current(queue.front().fetched);
        if (assigned == nullptr) return partition;
        const bool is_free =
            barriers_->is_reached(queue.front().barrier) || !barriers_->is_needed(partition.topic);
        // Earlier batches of the partition may be parked.
        if (is_free && !parked_.contains(assigned->what.route.broker)) return partition;
    }
    return std::nullopt;
}

Task<void> RecordFeed::serve_released(TopicPartition partition) {
    std::deque<Withheld>& queue = withheld_.at(partition);
    auto& [fetched, barrier] = queue.front();
    // The barrier also covers what that fetch had no room for.
    if (Assigned* const assigned = current(fetched); assigned != nullptr && barrier != 0)
        assigned->released_to = std::max(fetched.data.next, fetched.data.high_watermark);
    const std::int64_t sent = co_await send_frame(fetched);
    if (sent == 0 || fetched.sent_batches == fetched.data.batches.size()) queue.pop_front();
    if (!queue.empty()) co_return;
    withheld_.erase(partition);
    if (const auto found = assigned_.find(partition); found != assigned_.end())
        apply_pause(partition, found->second);
}

}  // namespace sealane::mirror
