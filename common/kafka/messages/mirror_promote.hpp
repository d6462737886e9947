#pragma once
// MirrorPromote, which the active controller sends to partition leaders. Part of the messages in
// mirror.hpp.

#include "common/base/error_code.hpp"
#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace sealane::kafka {

inline constexpr ApiKey kMirrorPromoteApi{1007};

struct MirrorPromoteResponse;

// The leader waits until the promoting link has no append in flight and the log is replicated, and
// returns where each partition ends. It truncates only in a rejoin, to where the two logs diverge.
// The request may be repeated.
struct MirrorPromoteRequest {
    using Response = MirrorPromoteResponse;
    static constexpr MessageSchema kSchema =
        request_schema("MirrorPromoteRequest", kMirrorPromoteApi);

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
    std::int32_t link_epoch = 0;  // since it is promoting
    std::int32_t timeout_ms = 0;
    std::vector<Topic> topics;
    static void fields(auto& io, auto& m) {
        io.field("LinkName", m.link_name, Since{0});
        io.field("LinkEpoch", m.link_epoch, Since{0});
        io.field("TimeoutMs", m.timeout_ms, Since{0});
        io.field("Topics", m.topics, Since{0});
    }
    friend bool operator==(const MirrorPromoteRequest&, const MirrorPromoteRequest&) = default;
};

struct MirrorPromoteResponse {
    static constexpr MessageSchema kSchema =
        response_schema("MirrorPromoteResponse", kMirrorPromoteApi);

    struct Partition {
        PartitionId partition_index{};
        ErrorCode error_code = ErrorCode::kNone;
        std::optional<std::string> error_message;
        // Of the leadership that answers; another one has to be asked again.
        LeaderEpoch leader_epoch = kNoLeaderEpoch;
        std::int32_t partition_epoch = -1;
        Offset end_offset = kNoOffset;
        LeaderEpoch last_record_epoch = kNoLeaderEpoch;  // of the source
        std::int64_t next_producer_id = 0;               // above every one in the log
        Offset open_since = kNoOffset;                   // as in MirrorLinkEnd
        Offset start_offset = kNoOffset;                 // likewise
        bool has_ordinary_transaction = false;           // one that no pair coordinates is open
        static void fields(auto& io, auto& m) {
            io.field("PartitionIndex", m.partition_index, Since{0});
            io.field("ErrorCode", m.error_code, Since{0});
            io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
            io.field("LeaderEpoch", m.leader_epoch, Since{0});
            io.field("PartitionEpoch", m.partition_epoch, Since{0});
            io.field("EndOffset", m.end_offset, Since{0});
            io.field("LastRecordEpoch", m.last_record_epoch, Since{0});
            io.field("NextProducerId", m.next_producer_id, Since{0});
            io.field("OpenSince", m.open_since, Since{0}, Tagged{0});
            io.field("StartOffset", m.start_offset, Since{0}, Tagged{1});
            io.field("HasOrdinaryTransaction", m.has_ordinary_transaction, Since{0}, Tagged{2});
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
    std::vector<Topic> topics;
    static void fields(auto& io, auto& m) {
        io.field("ThrottleTimeMs", m.throttle_time_ms, Since{0});
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("ErrorMessage", m.error_message, Since{0}, NullableSince{0});
        io.field("Topics", m.topics, Since{0});
    }
    friend bool operator==(const MirrorPromoteResponse&, const MirrorPromoteResponse&) = default;
};

}  // namespace sealane::kafka
