#pragma once
// Sends the records that a link has skipped as undecodable, after its rules were corrected. They
// pass through the present rules, and are appended to the target like a producer's records. Each
// transaction also notes their source offsets, so that no run sends one twice, and the status no
// longer counts them as lost. The records that need no sending get such notes too.

#include "topology/links/link_status.hpp"

namespace sealane::topology {

struct ResendOptions {
    std::optional<std::string> topic;  // at the source; empty for all of the link's topics
    // A record is held back if a later one of its key has crossed, unless this is set.
    bool overwrites = false;
    Duration timeout{};  // of each request
};

struct ResendCounts {
    std::int64_t sent = 0;
    std::int64_t filtered = 0;
    std::int64_t delivered = 0;  // the link has read them again under new rules
    std::int64_t superseded = 0;
    std::int64_t undecodable = 0;
    std::int64_t missing = 0;   // the source no longer has them
    std::int64_t deferred = 0;  // they exceed the memory of one run
    std::int64_t unpassed = 0;  // the link has not stored a position after them, and may read them
    // The records that no longer count as lost after the run.
    [[nodiscard]] std::int64_t settled() const { return sent + filtered + delivered; }
    [[nodiscard]] bool is_complete() const {
        return superseded + undecodable + missing + deferred + unpassed == 0;
    }
};
// By source partition. It has those with skipped records that the target lacks.
using ResendReport = std::map<TopicPartition, ResendCounts>;

// Counts what resend_records() would do, and changes nothing.
[[nodiscard]] runtime::Task<Result<ResendReport>> plan_resend(
    ClusterPool& pool, const Link& link, ResendOptions options
);
// A running link is paused meanwhile, so that no newer record of a key can arrive first.
[[nodiscard]] runtime::Task<Result<ResendReport>> resend_records(
    ClusterPool& pool, const Link& link, ResendOptions options
);

}  // namespace sealane::topology
