#pragma once
// The messages that inspect a replicated partition. mirror.hpp describes the private API.
//
//   MirrorTranslate   offsets through the map, both ways
//   PartitionDigest   digest of the batches of a range, equal on both sides of a replica link
//   MirrorRuns        the runs of a target partition that hold a range of an origin

#include "common/base/buffer.hpp"
#include "common/base/error_code.hpp"
#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"
#include "common/kafka/messages/mirror_types.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace sealane::kafka {

inline constexpr ApiKey kMirrorTranslateApi{1004};
inline constexpr ApiKey kPartitionDigestApi{1005};
inline constexpr ApiKey kMirrorRunsApi{1006};

struct MirrorTranslateResponse;
struct PartitionDigestResponse;
struct MirrorRunsResponse;

struct MirrorTranslateRequest {
    using Response = MirrorTranslateResponse;
    static constexpr MessageSchema kSchema =
        request_schema("MirrorTranslateRequest", kMirrorTranslateApi);

    // To the target: the offset of the first record of the origin at or after SourceOffset, or
    // the place where it will be. It passes no record of another origin or of a local producer
    // behind the partition's first run. To the source: the record at TargetOffset and its origin.
    struct Query {
        MirrorOrigin origin;
        std::vector<Offset> source_offsets;
        // For a partition that is replicated back to the origin, one for each source offset: the
        // reader has also read this partition's other records below it. See FirstUnread.
        std::vector<Offset> read_here = {};
        static void fields(auto& io, auto& m) {
            io.field("Origin", m.origin, Since{0});
            io.field("SourceOffsets", m.source_offsets, Since{0});
            io.field("ReadHere", m.read_here, Since{0}, Tagged{0});
        }
        friend bool operator==(const Query&, const Query&) = default;
    };
    // Where readers that have read this partition below these offsets resume at the origin.
    struct ToOrigin {
        MirrorOrigin origin;
        std::vector<Offset> target_offsets;
        static void fields(auto& io, auto& m) {
            io.field("Origin", m.origin, Since{0});
            io.field("TargetOffsets", m.target_offsets, Since{0});
        }
        friend bool operator==(const ToOrigin&, const ToOrigin&) = default;
    };
    std::string topic_name;  // at the target
    PartitionId partition_index{};
    std::vector<Query> to_target;
    std::vector<Offset> to_source;
    ToOrigin to_origin = {};
    static void fields(auto& io, auto& m) {
        io.field("TopicName", m.topic_name, Since{0});
        io.field("PartitionIndex", m.partition_index, Since{0});
        io.field("ToTarget", m.to_target, Since{0});
        io.field("ToSource", m.to_source, Since{0});
        io.field("ToOrigin", m.to_origin, Since{0}, Tagged{0});
    }
    friend bool operator==(const MirrorTranslateRequest&, const MirrorTranslateRequest&) = default;
};

struct MirrorTranslateResponse {
    static constexpr MessageSchema kSchema =
        response_schema("MirrorTranslateResponse", kMirrorTranslateApi);

    // Answers in the order of the queries. -1: not in the map (trimmed, or not arrived yet).
    struct ToTarget {
        std::vector<Offset> target_offsets;
        // With ReadHere: the first record that the reader has not read, or the high watermark.
        std::vector<Offset> first_unread = {};
        static void fields(auto& io, auto& m) {
            io.field("TargetOffsets", m.target_offsets, Since{0});
            io.field("FirstUnread", m.first_unread, Since{0}, Tagged{0});
        }
        friend bool operator==(const ToTarget&, const ToTarget&) = default;
    };
    struct ToSource {
        MirrorOrigin origin;
        Offset source_offset = kNoOffset;
        static void fields(auto& io, auto& m) {
            io.field("Origin", m.origin, Since{0});
            io.field("SourceOffset", m.source_offset, Since{0});
        }
        friend bool operator==(const ToSource&, const ToSource&) = default;
    };
    std::int32_t throttle_time_ms = 0;
    ErrorCode error_code = ErrorCode::kNone;
    Offset high_watermark = kNoOffset;
    std::vector<ToTarget> to_target;
    std::vector<ToSource> to_source;
    std::vector<Offset> to_origin = {};  // 0 where the map cannot tell; older brokers send none
    static void fields(auto& io, auto& m) {
        io.field("ThrottleTimeMs", m.throttle_time_ms, Since{0});
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("HighWatermark", m.high_watermark, Since{0});
        io.field("ToTarget", m.to_target, Since{0});
        io.field("ToSource", m.to_source, Since{0});
        io.field("ToOrigin", m.to_origin, Since{0}, Tagged{0});
    }
    friend bool operator==(const MirrorTranslateResponse&, const MirrorTranslateResponse&) =
        default;
};

// With this StartOffset, a PartitionDigest asks what the topic's settings keep below EndOffset.
// LogStartOffset is then below EndOffset only if a record there is within the retention, and
// RewrittenTo includes what compaction may still rewrite. Only earlier versions return a digest.
inline constexpr Offset kRetainedRecords{INT64_MAX};

// Digest of the batches that lie wholly in [StartOffset, EndOffset): offsets, leader epochs,
// lengths and CRCs. Equal on two clusters exactly when they hold the same batches there.
struct PartitionDigestRequest {
    using Response = PartitionDigestResponse;
    static constexpr MessageSchema kSchema =
        request_schema("PartitionDigestRequest", kPartitionDigestApi);

    std::string topic_name;
    PartitionId partition_index{};
    Offset start_offset{};
    Offset end_offset{};
    // Asks for TierProblem instead of a digest, which does not need the tier's batches.
    bool checks_tier = false;
    static void fields(auto& io, auto& m) {
        io.field("TopicName", m.topic_name, Since{0});
        io.field("PartitionIndex", m.partition_index, Since{0});
        io.field("StartOffset", m.start_offset, Since{0});
        io.field("EndOffset", m.end_offset, Since{0});
        io.field("ChecksTier", m.checks_tier, Since{0}, Tagged{0});
    }
    friend bool operator==(const PartitionDigestRequest&, const PartitionDigestRequest&) = default;
};

struct PartitionDigestResponse {
    static constexpr MessageSchema kSchema =
        response_schema("PartitionDigestResponse", kPartitionDigestApi);

    std::int32_t throttle_time_ms = 0;
    ErrorCode error_code = ErrorCode::kNone;
    std::optional<std::string> error_message;
    Offset log_start_offset = kNoOffset;
    Offset high_watermark = kNoOffset;
    BufferSlice digest;               // 16 bytes
    Offset first_offset = kNoOffset;  // of the first batch in the range
    Offset next_offset = kNoOffset;   // after the last batch in the range
    std::int64_t batch_count = 0;
    std::int64_t byte_count = 0;
    // Below it the batches may have been rewritten by compaction: not to be compared.
    Offset rewritten_to{0};
    std::string tier_problem = {};  // why some tiered records cannot be read
    static void fields(auto& io, auto& m) {
        io.field("ThrottleTimeMs", m.throttle_time_ms, Since{0});
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
        io.field("LogStartOffset", m.log_start_offset, Since{0});
        io.field("HighWatermark", m.high_watermark, Since{0});
        io.field("Digest", m.digest, Since{0});
        io.field("FirstOffset", m.first_offset, Since{0});
        io.field("NextOffset", m.next_offset, Since{0});
        io.field("BatchCount", m.batch_count, Since{0});
        io.field("ByteCount", m.byte_count, Since{0});
        io.field("RewrittenTo", m.rewritten_to, Since{0});
        io.field("TierProblem", m.tier_problem, Since{0}, Tagged{0});
    }
    friend bool operator==(const PartitionDigestResponse&, const PartitionDigestResponse&) =
        default;
};

struct MirrorRunsRequest {
    using Response = MirrorRunsResponse;
    static constexpr MessageSchema kSchema = request_schema("MirrorRunsRequest", kMirrorRunsApi);

    std::string topic_name;
    PartitionId partition_index{};
    std::optional<MirrorOrigin> origin;  // null: all origins, FromOffset is a target offset
    Offset from_offset{};                // runs that end after it (source offset with an origin)
    std::int32_t max_runs = 1000;
    static void fields(auto& io, auto& m) {
        io.field("TopicName", m.topic_name, Since{0});
        io.field("PartitionIndex", m.partition_index, Since{0});
        io.field("Origin", m.origin, Since{0}, NullableSince{0});
        io.field("FromOffset", m.from_offset, Since{0});
        io.field("MaxRuns", m.max_runs, Since{0});
    }
    friend bool operator==(const MirrorRunsRequest&, const MirrorRunsRequest&) = default;
};

struct MirrorRunsResponse {
    static constexpr MessageSchema kSchema = response_schema("MirrorRunsResponse", kMirrorRunsApi);

    struct Run {
        std::int32_t origin_index = 0;  // into Origins
        Offset source_base_offset{};
        Offset source_end_offset{};  // one past the last
        Offset target_base_offset{};
        std::int8_t hole_reason = kNoHole;    // before this run
        Offset hole_base_offset = kNoOffset;  // source offset where the hole begins
        static void fields(auto& io, auto& m) {
            io.field("OriginIndex", m.origin_index, Since{0});
            io.field("SourceBaseOffset", m.source_base_offset, Since{0});
            io.field("SourceEndOffset", m.source_end_offset, Since{0});
            io.field("TargetBaseOffset", m.target_base_offset, Since{0});
            io.field("HoleReason", m.hole_reason, Since{0});
            io.field("HoleBaseOffset", m.hole_base_offset, Since{0});
        }
        friend bool operator==(const Run&, const Run&) = default;
    };
    std::int32_t throttle_time_ms = 0;
    ErrorCode error_code = ErrorCode::kNone;
    std::vector<MirrorOrigin> origins;
    std::vector<Run> runs;
    static void fields(auto& io, auto& m) {
        io.field("ThrottleTimeMs", m.throttle_time_ms, Since{0});
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("Origins", m.origins, Since{0});
        io.field("Runs", m.runs, Since{0});
    }
    friend bool operator==(const MirrorRunsResponse&, const MirrorRunsResponse&) = default;
};

}  // namespace sealane::kafka
