#pragma once
// Elections for partitions without an in-sync replica (compare KIP-966). The metadata says which
// replicas had all committed records, but not what has happened to their disks since. So the
// replicas report their logs, and the most complete one wins. Deciders only.

#include "broker/metadata/log_ranking.hpp"
#include "broker/metadata/partition_change.hpp"

#include <map>
#include <string>
#include <utility>

namespace sealane::broker {

// How long an election waits for the report of a replica whose broker is active.
inline constexpr Duration kWaitForActiveReplicas = 2s;
// How long it waits for the other replicas if the only candidate has crashed.
inline constexpr Duration kWaitForAbsentReplicas = 5s;
// How long it then waits for the repair of a longer log, which reads all of that log.
inline constexpr Duration kWaitForLongerLog = 10min;

struct ElectionPartition {
    const TopicState& topic;
    const TopicRules& rules;
    PartitionId id;
    const PartitionState& state;
};

// The reports that the controller has received. A log does not change while its partition has no
// leader, so a report holds until the leader epoch or its broker's registration changes.
class LogReports {
 public:
    // Also forgets the reports that no longer hold.
    void add(const Image& image, const kafka::ReportReplicaLogsRequest& request, Instant now);
    [[nodiscard]] ReplicaLogs of(const Image& image, const ElectionPartition& at) const;

 private:
    struct Report {
        BrokerEpoch broker_epoch = kNoBrokerEpoch;
        ReplicaLog log;
        [[nodiscard]] bool holds_in(const Image& image) const;
    };
    std::map<std::tuple<Uuid, PartitionId, BrokerId>, Report> reports_;
};

// Elects a leader if the reports allow it without an operator. Otherwise it may shrink the ELR.
[[nodiscard]] std::optional<kafka::PartitionChangeRecord> elect_by_logs(
    const Image& image, const ElectionPartition& at, const ReplicaLogs& logs, Instant now
);

// A follower may hold committed records that its leader lacks. The leadership ends, so that the
// next election compares logs that no longer change.
[[nodiscard]] std::optional<kafka::PartitionChangeRecord> hear_objection(
    const Image& image, const ElectionPartition& at, BrokerId follower
);

struct ForcedElection {
    kafka::PartitionChangeRecord record;
    std::string description;  // one line for each replica, and one about the loss
    bool may_lose_records = false;
};
// An operator's unclean election. It fails with kEligibleLeadersNotAvailable while the log of an
// active replica is unknown, because that log might be the most complete.
[[nodiscard]] Result<ForcedElection> force_by_logs(
    const Image& image, const ElectionPartition& at, const ReplicaLogs& logs
);

}  // namespace sealane::broker
