#pragma once
// Repairs: fills the gaps of a closed log from the files of the other replicas, when its partition
// has no leader to copy from. The replica can then be elected again. With a leader, it restores
// damaged segments, so that the whole log need not be copied.

#include "broker/log/repair/log_repair.hpp"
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
    // Returns false if only a whole copy helps. An error may pass.
    [[nodiscard]] runtime::Task<Result<bool>> restore_segments(
        TopicPartition id, ReplicaAttempts attempts
    );
    // kNoSpace if a copy of a damaged log does not fit beside it.
    [[nodiscard]] runtime::Task<Status> check_room_for_copy(TopicPartition id);
    // Why the replicas that were refused for lack of space wait.
    [[nodiscard]] std::map<TopicPartition, std::string> lacking_room() const;
    void forget(const TopicPartition& id) { needed_bytes_.erase(id); }
    // Fails the requests that are in flight.
    void disconnect();
    [[nodiscard]] std::uint64_t repaired() const { return repaired_; }

 private:
    [[nodiscard]] runtime::Task<Result<LogRepair::Offer>> gather(
        const ClosedLog& log, EpochRange range, std::function<bool()> is_needed
    );
    // These two are in repairs_with_leader.cpp.
    [[nodiscard]] runtime::Task<Result<LogRepair>> plan_restore(
        const ClosedLog& log, std::set<Offset> segments
    );
    [[nodiscard]] runtime::Task<Status> check_room(TopicPartition id, std::uint64_t bytes);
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
    std::map<TopicPartition, std::uint64_t> needed_bytes_;
};

}  // namespace sealane::broker
