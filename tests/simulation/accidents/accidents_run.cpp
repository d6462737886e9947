#include "tests/simulation/accidents/accidents_run.hpp"

#include "tests/simulation/accidents/data_directory.hpp"

namespace sealane::simulation {

AccidentsRun::AccidentsRun(std::uint64_t seed, AccidentPlan plan, const ScenarioOptions& options)
    : plan_(std::move(plan)),
      simulator_(seed, options.verbose, options.shards),
      workload_{plan_, report_},
      cluster_(simulator_, workload_) {
    workload_.ledger.rules(kExpiringTopic).retention = plan_.retention;
    workload_.ledger.rules(kCompactedTopic).delete_retention = plan_.delete_retention;
}

void AccidentsRun::work_for(Duration least, Duration most) {
    workload_.paused = false;
    cluster_.wait(draw_duration(simulator_.rng(), least, most));
}

// A read may be the first to find damage, so a failed one is repeated after the repair.
void AccidentsRun::check_replicas() {
    if (!cluster_.pause_clients()) return;
    const Instant deadline = cluster_.now() + 90s;
    for (const TopicPartition& partition : plan_.partitions()) {
        while (true) {
            if (!cluster_.settle()) return;
            const Status status = check_partition(partition);
            if (status) break;
            cluster_.trace("READ " + status.error().to_string());
            if (cluster_.now() >= deadline) {
                const bool is_open = status.error().code() == ErrorCode::kConcurrentTransactions;
                report_.add(
                    is_open ? "hanging-transaction" : "unreadable", status.error().to_string()
                );
                return;
            }
            cluster_.wait(1s);
        }
    }
}

Status AccidentsRun::check_partition(const TopicPartition& partition) {
    std::vector<ServedLog> logs;
    for (const checker::StoredLog& replica : cluster_.view().stored(partition)) {
        SEALANE_TRY(ServedLog log, read_replica(partition.topic, replica));
        logs.push_back(std::move(log));
    }
    SEALANE_ASSERT(std::ssize(logs) == plan_.cluster.replication);
    const RecordNumbers set_aside = cluster_.scan_disks(records_set_aside);
    const RecordNumbers on_disks = cluster_.scan_disks(records_on_disk);
    for (const ServedLog& log : logs) workload_.ledger.check(log, set_aside, on_disks);
    return {};
}

Result<ServedLog> AccidentsRun::read_replica(
    const std::string& topic, const checker::StoredLog& replica
) {
    ServedLog log{topic, cluster_.node(replica.node).host(), {}, {}};
    const auto reader =
        cluster_.start_process("reader", replica_reader(plan_, replica.node, replica.start, log));
    const bool ended = cluster_.wait_until([&reader] { return reader->ended(); }, 60s);
    SEALANE_ASSERT(ended);
    if (const auto& error = reader->failed())
        return fail(error->code(), topic + " at " + log.host + ": " + error->to_string());
    return log;
}

ScenarioResult AccidentsRun::finish(ScenarioResult result) {
    result.plan = plan_.describe();
    result.crashes = cluster_.crashes();
    result.acknowledged = workload_.ledger.committed();
    result.violations = report_.take();
    take_trace(result, simulator_);
    return result;
}

}  // namespace sealane::simulation
