#pragma once
// BarrierSender: sends the barriers of one channel (barrier_frames.hpp), one at a time.

#include "common/runtime/task_group.hpp"
#include "mirror/transport/frame_stream.hpp"

#include <functional>
#include <set>

namespace sealane::mirror {

class BarrierSender {
 public:
    using TopicEnds = std::vector<Watermark::Topic>;
    // What the session provides.
    struct Source {
        FrameStream& stream;
        std::int8_t channel;
        bool writers_wait;  // in a synchronous pair, so barriers follow each other without a pause
        // Whether the offset topic's batches need a barrier now.
        std::function<bool(const std::string& topic)> is_needed;
        // The ends of the topics that they must not overtake.
        std::function<runtime::Task<Result<TopicEnds>>()> read_ends;
    };
    BarrierSender(runtime::World& world, runtime::TaskGroup& tasks, Source source);

    [[nodiscard]] runtime::Task<void> loop();
    [[nodiscard]] bool is_needed(const std::string& topic) const {
        return source_.is_needed(topic);
    }
    // Returns the number of a barrier whose ends are read after this call.
    [[nodiscard]] std::int64_t request(const std::string& offset_topic);
    void on_reached(std::int64_t number);
    [[nodiscard]] bool is_reached(std::int64_t number) const { return number <= reached_; }

 private:
    // Repeats the barrier whenever it changes, until the target has reached it.
    [[nodiscard]] runtime::Task<void> run_barrier();

    runtime::World& world_;
    runtime::TaskGroup& tasks_;
    Source source_;
    runtime::Event changed_;
    // Barrier numbers: reached_ <= begun_ <= requested_.
    std::int64_t reached_ = 0;
    std::int64_t begun_ = 0;
    std::int64_t requested_ = 0;
    std::set<std::string> offset_topics_;  // that have waited since the sender was last idle
    Instant next_read_;
};

}  // namespace sealane::mirror
