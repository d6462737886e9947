#include "mirror/source/barrier_sender.hpp"

#include <algorithm>
#include <map>

namespace sealane::mirror {

using runtime::Task;

namespace {

// Connect writes the positions of many tasks together, and they can share a barrier.
constexpr Duration kBarrierLinger = 20ms;
// These two bound the load on the source and the network when positions never stop arriving.
constexpr Duration kBarrierPause = 200ms;
constexpr Duration kBarrierPausePerPartition = 200us;
constexpr Duration kReviewBarrierEvery = 5s;

Duration pause_after(const Barrier& barrier) {
    Duration pause = kBarrierPause;
    for (const Watermark::Topic& topic : barrier.topics)
        pause += kBarrierPausePerPartition * std::ssize(topic.ends);
    return pause;
}

// The target can never reach records that the source has deleted or lost since.
void drop_vanished(BarrierSender::TopicEnds& awaited, const BarrierSender::TopicEnds& present) {
    std::map<std::string_view, const Watermark::Topic*> by_name;
    for (const Watermark::Topic& topic : present) by_name[topic.name] = &topic;
    std::erase_if(awaited, [&by_name](const Watermark::Topic& topic) {
        const auto found = by_name.find(topic.name);
        return found == by_name.end() || found->second->id != topic.id;
    });
    for (Watermark::Topic& topic : awaited) {
        const std::vector<Offset>& ends = by_name.at(topic.name)->ends;
        topic.ends.resize(std::min(topic.ends.size(), ends.size()));
        for (std::size_t i = 0; i < topic.ends.size(); ++i)
            topic.ends[i] = std::min(topic.ends[i], ends[i]);
    }
}

}  // namespace

BarrierSender::BarrierSender(runtime::World& world, runtime::TaskGroup& tasks, Source source)
    : world_(world), tasks_(tasks), source_(std::move(source)), changed_(world.waits()) {
    tasks_.on_stop([this] { changed_.notify_all(); });
}

Task<void> BarrierSender::loop() {
    while (!tasks_.stopping()) {
        if (is_reached(requested_)) {
            offset_topics_.clear();
            co_await changed_.wait_until(Instant::never());
        } else if (co_await tasks_.sleep(std::max(kBarrierLinger, next_read_ - world_.now()))) {
            co_await run_barrier();
        }
    }
}

Task<void> BarrierSender::run_barrier() {
    Barrier barrier{source_.channel, ++begun_};
    Barrier sent;
    bool has_ends = false;
    while (!tasks_.stopping() && !is_reached(barrier.number)) {
        auto ends = co_await source_.read_ends();
        if (tasks_.stopping() || is_reached(barrier.number)) co_return;
        if (ends && has_ends) drop_vanished(barrier.topics, *ends);
        if (!has_ends) {
            has_ends = ends.has_value();
            barrier.error = has_ends ? "" : ends.error().to_string();
            if (has_ends) barrier.topics = *std::move(ends);
        }
        barrier.offset_topics.assign(offset_topics_.begin(), offset_topics_.end());
        if (barrier != sent) source_.stream.send(sent = barrier);
        const Instant rested = world_.now() + pause_after(barrier);
        if (!source_.writers_wait) next_read_ = rested;
        const Instant review_at = rested + (has_ends ? kReviewBarrierEvery : kBarrierPause);
        // Another offset topic may be one that this barrier waits for.
        while (!tasks_.stopping() && !is_reached(barrier.number) && world_.now() < review_at &&
               offset_topics_.size() == barrier.offset_topics.size())
            co_await changed_.wait_until(review_at);
    }
}

std::int64_t BarrierSender::request(const std::string& offset_topic) {
    offset_topics_.insert(offset_topic);
    requested_ = begun_ + 1;
    changed_.notify_all();
    return requested_;
}

void BarrierSender::on_reached(std::int64_t number) {
    if (number != begun_) return;
    reached_ = number;
    changed_.notify_all();
}

}  // namespace sealane::mirror
