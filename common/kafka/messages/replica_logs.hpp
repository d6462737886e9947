#pragma once
// Private APIs between the nodes of one cluster, for a partition whose leader is missing or
// incomplete.

#include "common/base/error_code.hpp"
#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace sealane::kafka {

inline constexpr ApiKey kReportReplicaLogsApi{1012};
inline constexpr ApiKey kReadStoredBatchesApi{1013};

struct ReportReplicaLogsResponse;
struct ReadStoredBatchesResponse;

// A broker describes its logs to the active controller. For a partition without a leader, this is
// evidence for the election. For a partition with a leader, it is an objection: the replica may
// hold committed records that the leader lacks. The broker repeats it until the metadata changes.
struct ReportReplicaLogsRequest {
    using Response = ReportReplicaLogsResponse;
    static constexpr MessageSchema kSchema =
        request_schema("ReportReplicaLogsRequest", kReportReplicaLogsApi);

    struct Epoch {
        LeaderEpoch epoch = kNoLeaderEpoch;
        Offset end{0};
        static void fields(auto& io, auto& m) {
            io.field("Epoch", m.epoch, Since{0});
            io.field("End", m.end, Since{0});
        }
        friend bool operator==(const Epoch&, const Epoch&) = default;
    };
    struct Log {
        Uuid topic_id;
        PartitionId partition{};
        LeaderEpoch leader_epoch = kNoLeaderEpoch;  // the report holds only in this epoch
        std::int8_t condition = 0;                  // broker::LogCondition
        Offset start{0};
        Offset end{0};
        Offset committed{0};          // the records below it are known to be committed
        Offset uncommitted{0};        // the records from here on are known not to be
        std::int64_t unreadable = 0;  // offsets that are damaged and could not be repaired
        std::vector<Epoch> epochs;    // the newest that have records, ascending
        static void fields(auto& io, auto& m) {
            io.field("TopicId", m.topic_id, Since{0});
            io.field("Partition", m.partition, Since{0});
            io.field("LeaderEpoch", m.leader_epoch, Since{0});
            io.field("Condition", m.condition, Since{0});
            io.field("Start", m.start, Since{0});
            io.field("End", m.end, Since{0});
            io.field("Committed", m.committed, Since{0});
            io.field("Uncommitted", m.uncommitted, Since{0});
            io.field("Unreadable", m.unreadable, Since{0});
            io.field("Epochs", m.epochs, Since{0});
        }
        friend bool operator==(const Log&, const Log&) = default;
    };
    BrokerId broker_id = kNoBroker;
    std::int64_t broker_epoch = -1;
    std::vector<Log> logs;
    static void fields(auto& io, auto& m) {
        io.field("BrokerId", m.broker_id, Since{0});
        io.field("BrokerEpoch", m.broker_epoch, Since{0});
        io.field("Logs", m.logs, Since{0});
    }
    friend bool operator==(const ReportReplicaLogsRequest&, const ReportReplicaLogsRequest&) =
        default;
};

struct ReportReplicaLogsResponse {
    static constexpr MessageSchema kSchema =
        response_schema("ReportReplicaLogsResponse", kReportReplicaLogsApi);

    ErrorCode error_code = ErrorCode::kNone;
    static void fields(auto& io, auto& m) { io.field("ErrorCode", m.error_code, Since{0}); }
    friend bool operator==(const ReportReplicaLogsResponse&, const ReportReplicaLogsResponse&) =
        default;
};

// A damaged replica asks another broker for batches of one leader epoch. That broker reads them
// from its files, whatever its role, also from a log that is damaged elsewhere or set aside.
struct ReadStoredBatchesRequest {
    using Response = ReadStoredBatchesResponse;
    static constexpr MessageSchema kSchema =
        request_schema("ReadStoredBatchesRequest", kReadStoredBatchesApi);

    Uuid topic_id;
    PartitionId partition{};
    LeaderEpoch epoch = kNoLeaderEpoch;
    Offset from{0};
    Offset to{0};
    static void fields(auto& io, auto& m) {
        io.field("TopicId", m.topic_id, Since{0});
        io.field("Partition", m.partition, Since{0});
        io.field("Epoch", m.epoch, Since{0});
        io.field("From", m.from, Since{0});
        io.field("To", m.to, Since{0});
    }
    friend bool operator==(const ReadStoredBatchesRequest&, const ReadStoredBatchesRequest&) =
        default;
};

struct ReadStoredBatchesResponse {
    static constexpr MessageSchema kSchema =
        response_schema("ReadStoredBatchesResponse", kReadStoredBatchesApi);

    ErrorCode error_code = ErrorCode::kNone;
    // The first intact batches in the range, without damage between them. Empty if there are none.
    BufferSlice batches;
    static void fields(auto& io, auto& m) {
        io.field("ErrorCode", m.error_code, Since{0});
        io.field("Batches", m.batches, Since{0});
    }
    friend bool operator==(const ReadStoredBatchesResponse&, const ReadStoredBatchesResponse&) =
        default;
};

}  // namespace sealane::kafka
