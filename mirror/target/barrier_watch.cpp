#include "mirror/target/barrier_watch.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kCheckBarriersEvery = 50ms;

}  // namespace

Task<void> BarrierWatch::loop(runtime::TaskGroup& session) {
    session.on_stop([this] { arrived_.notify_all(); });
    while (!session.stopping()) {
        for (auto at = pending_.begin(); at != pending_.end();) {
            auto& [barrier, missing] = at->second;
            missing = find_missing(barrier);
            if (missing || !barrier.error.empty()) {
                ++at;
                continue;
            }
            board_.stream->send(BarrierReached{barrier.channel, barrier.number});
            at = pending_.erase(at);
        }
        co_await arrived_.wait_until(
            pending_.empty() ? Instant::never() : board_.world().now() + kCheckBarriersEvery
        );
    }
    pending_.clear();
}

Status BarrierWatch::take(Barrier barrier) {
    const std::int8_t channel = barrier.channel;
    if (channel != kMainChannel && channel != kSynchronousChannel)
        return fail(ErrorCode::kMalformed, "a barrier of a channel that the session does not have");
    for (const std::string& name : barrier.offset_topics)
        if (const auto topic = board_.topics.find(name); topic != board_.topics.end())
            topic->second.has_connect_offsets = true;
    pending_[channel] = {std::move(barrier)};
    arrived_.notify_all();
    return {};
}

// Offset topics do not wait for each other, nor for topics whose primary is the target.
bool BarrierWatch::is_awaited(const Barrier& barrier, const std::string& topic) const {
    const auto known = board_.topics.find(topic);
    if (known != board_.topics.end() && known->second.has_connect_offsets) return false;
    return std::ranges::count(barrier.offset_topics, topic) == 0 && !board_.moved.contains(topic) &&
           !board_.direction.held_back.contains(topic);
}

bool BarrierWatch::has_reached(const TopicPartition& source, const Uuid& topic_id, Offset end)
    const {
    const auto topic = board_.topics.find(source.topic);
    const auto found = board_.copies.find({source.topic, source.partition});
    const bool is_known = topic != board_.topics.end();
    if (is_known && !topic->second.ready) return false;
    // Without discovery, the link ignores topics and partitions that have appeared since its start.
    if (found == board_.copies.end())
        return !board_.context.half.discovers_topics && !board_.topics.empty();
    const PartitionCopy& copy = found->second.copy;
    const Uuid& copied_id = found->second.origin.topic_id;
    const bool is_same_topic = topic_id == copied_id || topic_id.is_zero() || copied_id.is_zero();
    return is_same_topic && !copy.cause() && copy.is_source_confirmed() &&
           copy.lag().position() >= end;
}

std::optional<TopicPartition> BarrierWatch::find_missing(const Barrier& barrier) const {
    for (const Watermark::Topic& topic : barrier.topics) {
        if (!is_awaited(barrier, topic.name)) continue;
        TopicPartition source{topic.name, PartitionId(0)};
        for (const Offset end : topic.ends) {
            if (end > Offset(0) && !has_reached(source, topic.id, end)) return source;
            ++source.partition.value;
        }
    }
    return std::nullopt;
}

void BarrierWatch::explain(PartitionStatus& partition) const {
    const bool is_behind =
        partition.verdict == Verdict::kLagging || partition.verdict == Verdict::kStalled;
    if (!is_behind || !partition.trouble.empty() || partition.cause.cause != Cause::kNone) return;
    for (const auto& [channel, pending] : pending_) {
        const Barrier& barrier = pending.barrier;
        if (std::ranges::count(barrier.offset_topics, partition.source_topic) == 0) continue;
        if (!barrier.error.empty()) {
            partition.trouble =
                "Kafka Connect's offsets wait until the source's end offsets can be read: " +
                barrier.error;
        } else if (const auto& missing = pending.missing) {
            partition.trouble =
                "Kafka Connect's offsets wait for earlier records of " + missing->to_string();
            const auto found = board_.copies.find({missing->topic, missing->partition});
            if (found == board_.copies.end()) continue;
            // A partition that is behind has a verdict of its own, which says whether it is stuck.
            const PartitionCopy& copy = found->second.copy;
            if (copy.cause() || copy.lag().records() > 0) {
                partition.verdict = Verdict::kLagging;
            } else if (board_.context.half.reads_committed()) {
                partition.trouble += ", which an open transaction holds back";
            }
        }
    }
}

}  // namespace sealane::mirror
