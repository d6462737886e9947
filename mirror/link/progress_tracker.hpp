#pragma once
// ProgressTracker: derives a link's progress from the source's watermarks and the target's
// positions. A site is complete until a watermark's time once the target has reached its ends.

#include "common/base/time.hpp"
#include "mirror/transport/peer_memory.hpp"
#include "mirror/transport/watermark_frame.hpp"

#include <deque>
#include <functional>
#include <map>
#include <optional>

namespace sealane::mirror {

// What the target has of one source topic.
struct TopicAtTarget {
    std::string name;
    Uuid id = {};
    Uuid source_id = {};
    bool is_pinned = false;
    std::vector<Offset> positions = {};  // by source partition; kNoOffset: not known now
    std::int64_t lost = 0;
    std::int64_t lost_ms = -1;
    std::vector<kafka::StoredEnd> ends = {};  // of the partitions whose positions are known
    // If the link began after offset 0: a time by which the source had the records before that.
    std::int64_t began_late_ms = -1;
    std::int64_t resent = 0;  // skipped offsets that were sent again, and are not among `lost`
};

class ProgressTracker {
 public:
    explicit ProgressTracker(std::size_t most_bytes) : most_bytes_(most_bytes) {}
    ProgressTracker() = default;

    // Continues from what a mirror has stored.
    void restore(kafka::LinkProgress stored) { progress_ = std::move(stored); }
    // The offsets of an earlier session may be those of another log.
    void forget_watermarks();
    // `hop` is this link. The target's clock bounds that of the source.
    // kMalformed: the routes need too much memory.
    [[nodiscard]] Status add(Watermark mark, const kafka::RouteProgress::Hop& hop, WallTime now);
    void update(const std::function<TopicAtTarget(const std::string&)>& look_up);
    [[nodiscard]] const kafka::LinkProgress& progress() const { return progress_; }

 private:
    using Key =
        std::pair<std::vector<std::string>, std::string>;  // the links, and the site's topic
    struct Claim {
        std::int64_t until_ms;
        std::int64_t passed;
    };
    // What holds once the target has reached the ends of one topic.
    struct Pending {
        Watermark::Topic topic;
        std::map<Key, Claim> claims = {};
        std::size_t bytes = 0;  // of memory
    };
    struct Arrival {
        TopicAtTarget target;
        std::optional<Pending> reached = std::nullopt;
        bool has_shrunk = false;  // the target has lost records of the earlier progress
    };
    [[nodiscard]] Arrival take_reached(const std::string& topic, TopicAtTarget target);
    static void advance(
        const Key& key,
        const Arrival& arrival,
        const kafka::TopicProgress* before,
        kafka::TopicProgress& topic
    );

    void enqueue(std::map<std::string, Pending> added);

    std::size_t most_bytes_ = kMostKeptBytes;  // for the routes, and again for `pending_`
    kafka::LinkProgress progress_;
    std::vector<kafka::RouteProgress> at_source_;         // as of the newest watermark
    std::map<std::string, std::deque<Pending>> pending_;  // by source topic, the oldest first
};

}  // namespace sealane::mirror
