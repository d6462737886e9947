#pragma once
// FairQueue: a queue for each topic, served so that all topics with a backlog get the same number
// of bytes, whatever their partition counts and batch sizes (start-time fair queueing). A topic
// saves nothing up while it is idle. A core.

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <utility>

namespace sealane::mirror {

template <class Item>
class FairQueue {
 public:
    [[nodiscard]] bool empty() const { return turns_.empty(); }
    [[nodiscard]] std::size_t waiting_topics() const { return turns_.size(); }
    [[nodiscard]] std::size_t known_topics() const { return topics_.size(); }
    [[nodiscard]] std::int64_t bytes() const { return bytes_; }
    [[nodiscard]] std::int64_t bytes_of(const std::string& topic) const {
        const auto found = topics_.find(topic);
        return found == topics_.end() ? 0 : found->second.bytes;
    }

    void push(const std::string& topic, Item item, std::int64_t bytes) {
        if (topics_.size() % kTopicsBetweenSweeps == 0 && !topics_.contains(topic))
            forget_idle_topics();
        Backlog& backlog = topics_[topic];
        if (backlog.items.empty()) {
            backlog.served = std::max(backlog.served, clock_);
            turns_.emplace(backlog.served, topic);
        }
        backlog.items.push_back({std::move(item), bytes});
        backlog.bytes += bytes;
        bytes_ += bytes;
    }
    // The oldest item of the topic whose turn it is. The queue must not be empty.
    [[nodiscard]] Item& front() { return topics_.at(turns_.begin()->second).items.front().item; }
    // Charges `sent` bytes of front() to its topic, and removes the item if it is `finished`.
    void serve(std::int64_t sent, bool finished) {
        auto turn = turns_.extract(turns_.begin());
        Backlog& backlog = topics_.at(turn.value().second);
        clock_ = backlog.served;
        backlog.served += sent;
        const std::int64_t freed = finished ? backlog.items.front().bytes : sent;
        backlog.items.front().bytes -= freed;
        backlog.bytes -= freed;
        bytes_ -= freed;
        if (finished) backlog.items.pop_front();
        turn.value().first = backlog.served;
        if (!backlog.items.empty()) turns_.insert(std::move(turn));
    }

 private:
    struct Entry {
        Item item;
        std::int64_t bytes = 0;  // not sent yet
    };
    struct Backlog {
        std::deque<Entry> items;
        std::int64_t bytes = 0;
        std::int64_t served = 0;  // on the scale of clock_
    };

    static constexpr std::size_t kTopicsBetweenSweeps = 256;

    // An idle topic that the clock has passed is served like a new one. Without any backlog the
    // clock may never pass it, but then no topic has a claim to go first.
    void forget_idle_topics() {
        std::erase_if(topics_, [this](const auto& topic) {
            return topic.second.items.empty() && (empty() || topic.second.served <= clock_);
        });
    }

    std::map<std::string, Backlog> topics_;
    std::set<std::pair<std::int64_t, std::string>> turns_;  // topics with items, least served first
    std::int64_t clock_ = 0;
    std::int64_t bytes_ = 0;
};

}  // namespace sealane::mirror
