#pragma once
// The messages with which a mirror writes to its target. mirror.hpp describes the private API.
//
//   MirrorPositions   where each origin of a target partition continues, and where the log ends
//   MirrorAppend      many source batches for many partitions, each continuing an exact position

#include "common/base/buffer.hpp"
#include "common/base/error_code.hpp"
#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"
#include "common/kafka/messages/mirror_root_types.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace sealane::kafka {

inline constexpr ApiKey kMirrorPositionsApi{1000};
inline constexpr ApiKey kMirrorAppendApi{1001};

struct MirrorPositionsResponse;
struct MirrorAppendResponse;

struct MirrorPositionsRequest {
    using Response = MirrorPositionsResponse;
    static constexpr MessageSchema kSchema =
        request_schema("MirrorPositionsRequest", kMirrorPositionsApi);

    struct Topic {
        std::string name;
        std::vector<PartitionId> partition_indexes;
        static void fields(auto& io, auto& m) {
            io.field("Name", m.name, Since{0});
            io.field("PartitionIndexes", m.partition_indexes, Since{0});
        }
        friend bool operator==(const Topic&, const Topic&) = default;
    };
    std::string link_name;
    std::vector<Topic> topics;
    static void fields(auto& io, auto& m) {
        io.field("LinkName", m.link_name, Since{0});
        io.field("Topics", m.topics, Since{0});
    }
    friend bool operator==(const MirrorPositionsRequest&, const MirrorPositionsRequest&) = default;
};

struct MirrorPositionsResponse {
    static constexpr MessageSchema kSchema =
        response_schema("MirrorPositionsResponse", kMirrorPositionsApi);

    struct OriginPosition {
        MirrorOrigin origin;
        Offset next_source_offset{};
        LeaderEpoch last_source_epoch = kNoLeaderEpoch;
        static void fields(auto& io, auto& m) {
            io.field("Origin", m.origin, Since{0});
            io.field("NextSourceOffset", m.next_source_offset, Since{0});
            io.field("LastSourceEpoch", m.last_source_epoch, Since{0});
        }
        friend bool operator==(const OriginPosition&, const OriginPosition&) = default;
    };
    struct Partition {
        PartitionId partition_index{};
        ErrorCode error_code = ErrorCode::kNone;
        Offset log_start_offset{};
        Offset log_end_offset{};
        Offset high_watermark{};
        LeaderEpoch last_leader_epoch = kNoLeaderEpoch;
        // Aggregate topics: one entry per origin that ever wrote here. Replica topics: empty.
        std::vector<OriginPosition> origins;
        // Set in a pair's switchover: the log is replicated and gets no more records, although
        // transactions of the pair may be open in it.
        bool is_final = false;
        // A drill or a migration wave has taken the topic out of the link. Clients may have written
        // to it since, so the log end is no position in the source's log.
        bool is_split_off = false;
        bool is_damaged = false;
        // The topic is not compacted, but its log may have gaps below this offset.
        Offset gaps_below{0};
        static void fields(auto& io, auto& m) {
            io.field("PartitionIndex", m.partition_index, Since{0});
            io.field("ErrorCode", m.error_code, Since{0});
            io.field("LogStartOffset", m.log_start_offset, Since{0});
            io.field("LogEndOffset", m.log_end_offset, Since{0});
            io.field("HighWatermark", m.high_watermark, Since{0});
            io.field("LastLeaderEpoch", m.last_leader_epoch, Since{0});
            io.field("Origins", m.origins, Since{0});
            io.field("IsFinal", m.is_final, Since{0}, Tagged{45});
            io.field("IsSplitOff", m.is_split_off, Since{0}, Tagged{46});
            io.field("IsDamaged", m.is_damaged, Since{0}, Tagged{53});
            io.field("GapsBelow", m.gaps_below, Since{0}, Tagged{54});
        }
        friend bool operator==(const Partition&, const Partition&) = default;
    };
    struct Topic {
        std::string name;
        std::vector<Partition> partitions;
        static void fields(auto& io, auto& m) {
            io.field("Name", m.name, Since{0});
            io.field("Partitions", m.partitions, Since{0});
        }
        friend bool operator==(const Topic&, const Topic&) = default;
    };
    std::int32_t throttle_time_ms = 0;
    ErrorCode error_code = ErrorCode::kNone;
    std::optional<std::string> error_message;
    std::string cluster_id;  // of the target: no record that came from it is carried back
    std::int8_t link_state = kLinkAbsent;
    std::int32_t link_epoch = -1;
    std::vector<Topic> topics;
    static void fields(auto& io, auto& m) {
        io.field("ThrottleTimeMs", m.throttle_time_ms, Since{0});
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
        io.field("ClusterId", m.cluster_id, Since{0});
        io.field("LinkState", m.link_state, Since{0});
        io.field("LinkEpoch", m.link_epoch, Since{0});
        io.field("Topics", m.topics, Since{0});
    }
    friend bool operator==(const MirrorPositionsResponse&, const MirrorPositionsResponse&) =
        default;
};

struct MirrorAppendRequest {
    using Response = MirrorAppendResponse;
    static constexpr MessageSchema kSchema =
        request_schema("MirrorAppendRequest", kMirrorAppendApi);

    // Consecutive source batches: each starts where the one before ended.
    struct Run {
        // The position at the target that this run continues, -1: the target has none. So a run
        // that follows one that was refused is refused too, and does not begin the copy.
        Offset expected_source_offset{};
        Offset source_base_offset{};  // of the first batch; differs only with a HoleReason
        std::int8_t hole_reason = kNoHole;
        std::vector<std::string> origin_chain;  // cluster ids behind the source, nearest first
        // Whole batches as the source stores them. None: the copy goes on at SourceBaseOffset, and
        // nothing before it is to come. A replica can only begin so, and an aggregate also go back.
        BufferSlice records;
        LeaderEpoch source_epoch = kNoLeaderEpoch;  // before SourceBaseOffset, without records
        Offset source_purged_to{0};                 // as in the fetch of the records
        RootRun root = {};  // if the source has got the run over an aggregate link
        static void fields(auto& io, auto& m) {
            io.field("ExpectedSourceOffset", m.expected_source_offset, Since{0});
            io.field("SourceBaseOffset", m.source_base_offset, Since{0});
            io.field("HoleReason", m.hole_reason, Since{0});
            io.field("OriginChain", m.origin_chain, Since{0});
            io.field("Records", m.records, Since{0}, Records{});
            io.field("SourceEpoch", m.source_epoch, Since{0}, Tagged{0});
            io.field("SourcePurgedTo", m.source_purged_to, Since{0}, Tagged{1});
            io.field("Root", m.root, Since{0}, Tagged{90});
        }
        friend bool operator==(const Run&, const Run&) = default;
    };
    struct Partition {
        PartitionId partition_index{};
        MirrorOrigin origin;
        std::vector<Run> runs;
        // If another path has delivered all of these records, the target may store nothing, not
        // even the new position. The mirror then sends them again.
        bool may_defer = false;
        static void fields(auto& io, auto& m) {
            io.field("PartitionIndex", m.partition_index, Since{0});
            io.field("Origin", m.origin, Since{0});
            io.field("Runs", m.runs, Since{0});
            io.field("MayDefer", m.may_defer, Since{0}, Tagged{100});
        }
        friend bool operator==(const Partition&, const Partition&) = default;
    };
    struct Topic {
        std::string name;
        std::vector<Partition> partitions;
        static void fields(auto& io, auto& m) {
            io.field("Name", m.name, Since{0});
            io.field("Partitions", m.partitions, Since{0});
        }
        friend bool operator==(const Topic&, const Topic&) = default;
    };
    std::string link_name;
    std::int32_t link_epoch = 0;
    std::int32_t timeout_ms = 0;  // for durability, as in Produce with acks=all
    std::vector<Topic> topics;
    // `link renew` moves an aggregate link's positions with runs that have no records. The link may
    // be paused, and the origins need not be pinned yet.
    bool is_renewal = false;
    // The links that may deliver the same records. This one waits for them where it lacks records,
    // and with AcceptsGaps only briefly.
    std::vector<std::string> other_paths = {};
    bool accepts_gaps = false;
    static void fields(auto& io, auto& m) {
        io.field("LinkName", m.link_name, Since{0});
        io.field("LinkEpoch", m.link_epoch, Since{0});
        io.field("TimeoutMs", m.timeout_ms, Since{0});
        io.field("Topics", m.topics, Since{0});
        io.field("IsRenewal", m.is_renewal, Since{0}, Tagged{74});
        io.field("OtherPaths", m.other_paths, Since{0}, Tagged{90});
        io.field("AcceptsGaps", m.accepts_gaps, Since{0}, Tagged{91});
    }
    friend bool operator==(const MirrorAppendRequest&, const MirrorAppendRequest&) = default;
};

struct MirrorAppendResponse {
    static constexpr MessageSchema kSchema =
        response_schema("MirrorAppendResponse", kMirrorAppendApi);

    struct Partition {
        PartitionId partition_index{};
        // None: durable, or already there from an earlier try. OutOfOrderSequenceNumber: does not
        // continue the position. The others as in Produce.
        ErrorCode error_code = ErrorCode::kNone;
        std::optional<std::string> error_message;
        Offset next_source_offset = kNoOffset;  // continue from here, whatever the error
        Offset high_watermark = kNoOffset;
        bool is_deferred = false;  // as MayDefer allows
        static void fields(auto& io, auto& m) {
            io.field("PartitionIndex", m.partition_index, Since{0});
            io.field("ErrorCode", m.error_code, Since{0});
            io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
            io.field("NextSourceOffset", m.next_source_offset, Since{0});
            io.field("HighWatermark", m.high_watermark, Since{0});
            io.field("IsDeferred", m.is_deferred, Since{0}, Tagged{100});
        }
        friend bool operator==(const Partition&, const Partition&) = default;
    };
    struct Topic {
        std::string name;
        std::vector<Partition> partitions;
        static void fields(auto& io, auto& m) {
            io.field("Name", m.name, Since{0});
            io.field("Partitions", m.partitions, Since{0});
        }
        friend bool operator==(const Topic&, const Topic&) = default;
    };
    std::int32_t throttle_time_ms = 0;
    ErrorCode error_code = ErrorCode::kNone;  // FencedLeaderEpoch: the link's epoch moved on
    std::optional<std::string> error_message;
    std::int8_t link_state = kLinkAbsent;
    std::int32_t link_epoch = -1;
    std::vector<Topic> topics;
    static void fields(auto& io, auto& m) {
        io.field("ThrottleTimeMs", m.throttle_time_ms, Since{0});
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
        io.field("LinkState", m.link_state, Since{0});
        io.field("LinkEpoch", m.link_epoch, Since{0});
        io.field("Topics", m.topics, Since{0});
    }
    friend bool operator==(const MirrorAppendResponse&, const MirrorAppendResponse&) = default;
};

}  // namespace sealane::kafka
