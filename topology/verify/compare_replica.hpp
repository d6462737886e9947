#pragma once
// One partition of a replica link: equal records at equal offsets. Of a compacted topic: records
// that both sides have are equal, and every key ends with the same value.

#include "common/kafka/messages/mirror_types.hpp"
#include "common/kafka/records/record.hpp"
#include "topology/verify/link_verifier.hpp"
#include "topology/verify/record_cursor.hpp"

#include <algorithm>
#include <optional>
#include <string_view>

namespace sealane::topology {

struct LogExtent {
    Offset start = kNoOffset;
    Offset end = kNoOffset;  // high watermark, or last stable offset of an aggregate's source
    [[nodiscard]] std::int64_t count() const { return std::max<std::int64_t>(0, end - start); }
    [[nodiscard]] LogExtent overlap(LogExtent other) const {
        return {std::max(start, other.start), std::min(end, other.end)};
    }
};

struct ComparedSides {
    client::ClusterClient& source;
    client::ClusterClient& target;
    LogExtent source_extent;
    LogExtent target_extent;
    Duration timeout;              // of each request, and of reading without progress
    bool compacted = false;        // the topic, on either side
    bool stamps_times = false;     // the topic of either side has LogAppendTime
    bool wants_new_times = false;  // the link overrides the target's with LogAppendTime
    // Of a source that is a pair: as the target knows the topic, whichever of the two is read.
    std::optional<kafka::MirrorOrigin> origin = std::nullopt;
    bool is_idle = false;  // the target is the primary
    // The target may lack the source's records below this offset at the start of its log. It is
    // kNoOffset if the target has deleted nothing, and the link began at the source's start.
    Offset first_required = kNoOffset;
    // They make records comparable whose schema IDs or fields the link changes. The source's also
    // collects schema IDs.
    BatchFilter source_filter = nullptr;
    BatchFilter target_filter = nullptr;
    [[nodiscard]] bool changes_records() const { return source_filter && target_filter; }
    // It applies the link's record rules to the source, which `source_filter` then does too.
    BatchFilter rule_filter = nullptr;
    Offset rules_from{0};  // the source's records before it were replicated under other rules
    // If the source returns digests, this turns the target's records into digests.
    BatchFilter digest_filter = nullptr;
    // For a first origin: its records before this offset may have left it under different rules on
    // different paths.
    std::function<Offset(const kafka::MirrorOrigin&)> mixed_rules_end = nullptr;
    // The offsets of the window that both sides have. If there are none, it does not end above its
    // start.
    [[nodiscard]] LogExtent common_extent() const { return source_window().overlap(target_extent); }
    [[nodiscard]] LogExtent source_window() const { return source_extent.overlap(window); }
    LogExtent window{Offset(0), Offset(INT64_MAX)};  // the source offsets of the verified times
};

// Offsets at which both sides are known to have the same batches.
struct EqualBatches {
    Offset start{0};
    Offset end{0};
    std::int64_t bytes = 0;
    [[nodiscard]] std::int64_t count() const { return end - start; }
    [[nodiscard]] bool covers(LogExtent extent) const {
        return extent.start >= extent.end || (start <= extent.start && extent.end <= end);
    }
};

// Reads what `known` leaves out. It reads all of a compacted topic unless `known` covers it, since
// any record may supersede any earlier one.
[[nodiscard]] runtime::Task<Status> compare_replica(
    ComparedSides sides,
    EqualBatches known,
    PartitionVerdict& verdict,
    std::function<void(std::int64_t)> progress
);

// What differs between two records besides their offsets ("value", "timestamp"); empty: nothing.
[[nodiscard]] std::string_view difference_of(const kafka::Record& a, const kafka::Record& b);

}  // namespace sealane::topology
