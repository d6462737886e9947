#pragma once
// Repairs: fills the gaps of a closed log from the files of the other replicas, when its partition
// has no leader to copy from. The replica can then be elected again.

#include "broker/log/log_repair.hpp"
#include "broker/peers/peers.hpp"
#include "broker/replication/partition_table.hpp"
#include "broker/replication/replication_config.hpp"

#include <algorithm>
#include <variant>

namespace sealane::broker {

struct RepairJob {
    struct Checking {};
    struct Incomplete {
        LogSurvey survey;
        LogRepair::Prospect prospect;
    };
    struct Unusable {};

    ClosedLog log;
    std::variant<Checking, Incomplete, Unusable> progress = Checking{};
    Instant retry_at{};
};

// Where a log ended before it was damaged.
[[nodiscard]] inline Offset former_end(const ClosedLog& log) {
    return std::max({log.recovery_point, log.durable_end, log.open_end});
}

class Repairs {
 public:
    // An attempt ends early when `owner` stops.
    Repairs(
        runtime::World& world,
        PartitionTable& table,
        Peers& peers,

        const runtime::TaskGroup& owner
    );
    // Reopens the log if every gap can be filled or the loss is accepted. An incomplete repair is
    // no error: the job's progress describes it.
    [[nodiscard]] runtime::Task<Status> attempt(RepairJob& job, LogRepair::Loss loss);
    // Fails the requests that are in flight.
    void disconnect();
    [[nodiscard]] std::uint64_t repaired() const { return repaired_; }

 private:
    [[nodiscard]] runtime::Task<Result<LogRepair::Offer>> gather(
        const ClosedLog& log, EpochRange range
    );
    // Null if the replica is no longer on this broker.
    [[nodiscard]] const PartitionState* state_of(const ClosedLog& log) const;
    [[nodiscard]] bool is_wanted(const ClosedLog& log) const;

    runtime::World& world_;
    PartitionTable& table_;
    Peers& peers_;

    const runtime::TaskGroup& owner_;
    BrokerId self_;
    runtime::Log log_;
    std::uint64_t repaired_ = 0;
};

}  // namespace sealane::broker
