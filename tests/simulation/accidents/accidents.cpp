#include "tests/simulation/accidents/accidents.hpp"

#include "tests/simulation/accidents/accident_steps.hpp"
#include "tests/simulation/accidents/data_directory.hpp"

namespace sealane::simulation {
namespace {

class AccidentsRun {
 public:
    AccidentsRun(std::uint64_t seed, const ScenarioOptions& options)
        : plan_(draw_accident_plan(seed, options)),
          simulator_(seed, options.verbose, options.shards),
          workload_{plan_, report_},
          cluster_(simulator_, workload_) {
        result_.seed = seed;
        result_.plan = plan_.describe();
        result_.notes = std::to_string(plan_.cluster.replication) + " replicas";
        workload_.ledger.rules(kExpiringTopic).retention = plan_.retention;
        workload_.ledger.rules(kCompactedTopic).delete_retention = plan_.delete_retention;
    }

    ScenarioResult run() {
        if (cluster_.set_up()) run_rounds();
        result_.crashes = cluster_.crashes();
        result_.acknowledged = workload_.ledger.committed();
        result_.violations = report_.take();
        take_trace(result_, simulator_);
        return std::move(result_);
    }

 private:
    void run_rounds() {
        if (plan_.accidents.empty()) {
            work_for(30s, 60s);
            check_replicas();
        }
        for (const Accident& accident : plan_.accidents) {
            work_for(3s, 10s);
            if (!cluster_.settle()) return;
            ++result_.faults;
            result_.notes.append(", ").append(name_of(accident.kind));
            perform_accident(accident, cluster_, workload_);
            work_for(1s, 5s);
            check_replicas();
            if (!report_.empty()) return;
        }
    }

    void work_for(Duration least, Duration most) {
        workload_.paused = false;
        cluster_.wait(draw_duration(simulator_.rng(), least, most));
    }

    // A read may be the first to find damage, so a failed one is repeated after the repair.
    void check_replicas() {
        if (!cluster_.pause_clients()) return;
        const Instant deadline = cluster_.now() + 90s;
        for (const TopicPartition& partition : plan_.partitions()) {
            while (true) {
                if (!cluster_.settle()) return;
                const Status status = check_partition(partition);
                if (status) break;
                cluster_.trace("READ " + status.error().to_string());
                if (cluster_.now() >= deadline) {
                    const bool is_open =
                        status.error().code() == ErrorCode::kConcurrentTransactions;
                    report_.add(
                        is_open ? "hanging-transaction" : "unreadable", status.error().to_string()
                    );
                    return;
                }
                cluster_.wait(1s);
            }
        }
    }

    Status check_partition(const TopicPartition& partition) {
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

    Result<ServedLog> read_replica(const std::string& topic, const checker::StoredLog& replica) {
        ServedLog log{topic, cluster_.node(replica.node).host(), {}, {}};
        const auto reader = cluster_.start_process(
            "reader", replica_reader(plan_, replica.node, replica.start, log)
        );
        const bool ended = cluster_.wait_until([&reader] { return reader->ended(); }, 60s);
        SEALANE_ASSERT(ended);
        if (const auto& error = reader->failed())
            return fail(error->code(), topic + " at " + log.host + ": " + error->to_string());
        return log;
    }

    AccidentPlan plan_;
    Simulator simulator_;
    checker::Report report_;
    Workload workload_;
    AccidentCluster cluster_;
    ScenarioResult result_;
};

}  // namespace

ScenarioResult run_accidents(std::uint64_t seed, const ScenarioOptions& options) {
    return AccidentsRun(seed, options).run();
}

}  // namespace sealane::simulation
