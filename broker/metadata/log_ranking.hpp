#pragma once
// Which replica of a partition has the most complete log, judged by what the replicas report.

#include "broker/metadata/partition_list.hpp"
#include "common/base/time.hpp"
#include "common/kafka/messages/replica_logs.hpp"

#include <vector>

namespace sealane::broker {

// The values are on the wire.
enum class LogCondition : std::int8_t {
    kCrashed = 0,    // a volume restored from a snapshot looks the same
    kRestarted = 1,  // after a clean stop
    kConfirmed = 2,  // it has been in the ISR since its broker started
    kChecking = 3,   // it is damaged, and the extent is not known yet
    kDamaged = 4,    // it can lead if an operator accepts the loss of its unreadable offsets
    kUnusable = 5,   // its disk has failed
    kSuspect = 6,    // it is intact, but the cluster may have reused its leader epochs
};

struct ReplicaLog : kafka::ReportReplicaLogsRequest::Log {
    BrokerId broker = kNoBroker;
    Instant since;  // when the controller first received it

    [[nodiscard]] bool is(LogCondition what) const { return LogCondition{condition} == what; }
    [[nodiscard]] bool is_intact() const {
        return is(LogCondition::kCrashed) || is(LogCondition::kRestarted) ||
               is(LogCondition::kConfirmed) || is(LogCondition::kSuspect);
    }
    // The epoch of the last record below `offset`, or -1 if the log has no such record.
    [[nodiscard]] LeaderEpoch epoch_before(Offset offset) const;
};
// The reports of one partition's active replicas, in assignment order.
using ReplicaLogs = std::vector<ReplicaLog>;

enum class Completeness : std::uint8_t {
    kCertain,   // an eligible replica is confirmed, or two are intact: one restored disk cannot
                // mislead
    kProbable,  // it rests on one restarted replica, or on logs that were not synced
    kUnknown,   // no replica that had all committed records is among the reports
};

struct BestLog {
    const ReplicaLog* log = nullptr;  // null if no replica can lead
    Completeness completeness = Completeness::kUnknown;
    // It may be a snapshot, or have taken damage to its last batch for a torn write.
    [[nodiscard]] bool is_in_doubt() const {
        return completeness == Completeness::kProbable && log->is(LogCondition::kCrashed);
    }
};
// Among equal logs, the first wins. Only with kUnknown can the best log be a damaged one.
[[nodiscard]] BestLog best_log(const PartitionState& state, const ReplicaLogs& logs);

}  // namespace sealane::broker
