#pragma once
// MirrorRoots: what a partition has of each root, and its offsets in the terms of the roots. The
// partition's leader answers. A partition is itself the root of what producers wrote to it.

#include "common/base/error_code.hpp"
#include "common/kafka/messages/mirror_root_types.hpp"

namespace sealane::kafka {

inline constexpr ApiKey kMirrorRootsApi{1017};

struct RootReader {
    std::vector<RootPosition> positions;  // a root that is not listed is unread
    Offset read_here{0};                  // the reader has also read this partition below it
    static void fields(auto& io, auto& m) {
        io.field("Positions", m.positions, Since{0});
        io.field("ReadHere", m.read_here, Since{0});
    }
    friend bool operator==(const RootReader&, const RootReader&) = default;
};

// Consecutive offsets of a root at consecutive offsets of the partition.
struct RootRange {
    MirrorOrigin root;
    Offset root_base{};
    Offset target_base{};
    std::int64_t count = 0;
    std::string source_cluster_id;  // of the link that delivered them
    bool is_lost = false;           // the root has other records at these offsets now
    static void fields(auto& io, auto& m) {
        io.field("Root", m.root, Since{0});
        io.field("RootBase", m.root_base, Since{0});
        io.field("TargetBase", m.target_base, Since{0});
        io.field("Count", m.count, Since{0});
        io.field("SourceClusterId", m.source_cluster_id, Since{0});
        io.field("IsLost", m.is_lost, Since{0});
    }
    friend bool operator==(const RootRange&, const RootRange&) = default;
};

struct MirrorRootsResponse {
    static constexpr MessageSchema kSchema =
        response_schema("MirrorRootsResponse", kMirrorRootsApi);

    std::int32_t throttle_time_ms = 0;
    ErrorCode error_code = ErrorCode::kNone;
    MirrorOrigin self;
    Offset log_start_offset = kNoOffset;
    Offset high_watermark = kNoOffset;
    std::vector<RootState> roots;      // committed; without Self
    std::vector<RootReader> readers;   // for each of ReadTo; no positions if it is outside the log
    std::vector<Offset> first_unread;  // for each of Readers; at most the high watermark
    std::vector<RootRange> ranges;     // records outside all ranges have Self as their root
    static void fields(auto& io, auto& m) {
        io.field("ThrottleTimeMs", m.throttle_time_ms, Since{0});
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("Self", m.self, Since{0});
        io.field("LogStartOffset", m.log_start_offset, Since{0});
        io.field("HighWatermark", m.high_watermark, Since{0});
        io.field("Roots", m.roots, Since{0});
        io.field("Readers", m.readers, Since{0});
        io.field("FirstUnread", m.first_unread, Since{0});
        io.field("Ranges", m.ranges, Since{0});
    }
    friend bool operator==(const MirrorRootsResponse&, const MirrorRootsResponse&) = default;
};

struct MirrorRootsRequest {
    using Response = MirrorRootsResponse;
    static constexpr MessageSchema kSchema = request_schema("MirrorRootsRequest", kMirrorRootsApi);

    std::string topic_name;
    PartitionId partition_index{};
    bool wants_roots = false;
    std::vector<Offset> read_to = {};      // offsets to turn into one position for each root
    std::vector<RootReader> readers = {};  // positions to turn into the first unread offset
    Offset ranges_from{0};                 // asks for the ranges that end after this offset
    std::int32_t max_ranges = 0;
    static void fields(auto& io, auto& m) {
        io.field("TopicName", m.topic_name, Since{0});
        io.field("PartitionIndex", m.partition_index, Since{0});
        io.field("WantsRoots", m.wants_roots, Since{0});
        io.field("ReadTo", m.read_to, Since{0});
        io.field("Readers", m.readers, Since{0});
        io.field("RangesFrom", m.ranges_from, Since{0});
        io.field("MaxRanges", m.max_ranges, Since{0});
    }
    friend bool operator==(const MirrorRootsRequest&, const MirrorRootsRequest&) = default;
};

}  // namespace sealane::kafka
