#pragma once
// The clients of the accidents scenario. They record what they write and read in the ledger.

#include "common/kafka/messages/log_dirs.hpp"
#include "tests/simulation/accidents/accident_plan.hpp"
#include "tests/simulation/accidents/record_ledger.hpp"

namespace sealane::simulation {

// The state that the clients share with the scenario. It outlives them.
struct Workload {
    const AccidentPlan& plan;
    checker::Report& report;
    RecordLedger ledger{report};
    bool paused = false;  // clients begin no further write
    std::set<std::string> busy_clients = {};
    // For each topic, since when its idempotent producer has been waiting for an acknowledgement.
    std::map<std::string, Instant> waiting_since = {};
};

// By host: an idempotent producer for each topic, a transactional producer, a read_committed
// consumer, a client that commits group offsets, and one that trims kExpiringTopic.
[[nodiscard]] std::map<std::string, SimProcess::Factory> workload_programs(Workload& workload);

// Requests an unclean election for these partitions every second, until it is killed.
[[nodiscard]] SimProcess::Factory unclean_elector(
    Workload& workload, std::vector<TopicPartition> partitions
);

// Sends the request to one broker until that accepts it, and then ends.
[[nodiscard]] SimProcess::Factory disk_operator(
    const AccidentPlan& plan, BrokerId broker, kafka::AlterReplicaLogDirsRequest request
);

// Reads `log.topic` from one broker, which may be a follower, from `start` to the high watermark.
// The program fails if the broker refuses or a transaction is still open.
[[nodiscard]] SimProcess::Factory replica_reader(
    const AccidentPlan& plan, BrokerId broker, Offset start, ServedLog& log
);

}  // namespace sealane::simulation
