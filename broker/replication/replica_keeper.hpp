#pragma once
// ReplicaKeeper: runs the actions that judge_replica() decides, and reports the logs of leaderless
// partitions to the controller. Each replica that needs an action has a task of its own, so its
// actions never overlap, and a slow repair delays no other replica.

#include "broker/replication/repairs.hpp"
#include "common/runtime/task_group.hpp"
#include "common/runtime/turn_lock.hpp"

#include <map>

namespace sealane::broker {

class ReplicaKeeper {
 public:
    ReplicaKeeper(
        runtime::World& world, PartitionTable& table, Peers& peers, const ReplicationPorts& ports
    );
    void start();
    [[nodiscard]] runtime::Task<void> stop();
    [[nodiscard]] std::size_t damaged() const;
    [[nodiscard]] std::uint64_t rebuilt() const { return rebuilt_; }
    [[nodiscard]] std::uint64_t repaired() const { return repairs_.repaired(); }
    [[nodiscard]] const Repairs& repairs() const { return repairs_; }

 private:
    // Limits how many actions of one kind run at once. They start in the order of their arrival.
    class Lane {
     public:
        Lane(runtime::WaitQueue& waits, std::size_t width)
            : queue_(waits), freed_(waits), free_(width) {}
        [[nodiscard]] runtime::Task<void> enter();
        void leave();

     private:
        runtime::TurnLock queue_;
        runtime::Event freed_;
        std::size_t free_;
    };
    // The pause between two rounds of a replica's task. It ends early if the image or the action
    // changes.
    struct Pause {
        explicit Pause(runtime::WaitQueue& waits) : ended(waits) {}
        runtime::Event ended;
        std::weak_ptr<const Image> image;  // as of the last action
        ReplicaAction action = ReplicaAction::kNone;
    };

    [[nodiscard]] runtime::Task<void> watch_replicas();
    [[nodiscard]] runtime::Task<void> report_leaderless_logs();
    [[nodiscard]] runtime::Task<void> keep(TopicPartition id);
    [[nodiscard]] runtime::Task<void> run_round(TopicPartition id, Pause& pause);
    [[nodiscard]] ReplicaAction next_action(const TopicPartition& id, ReplicaAttempts attempts = {})
        const;
    // Null if the action never waits for those of other replicas.
    [[nodiscard]] Lane* lane_of(ReplicaAction action);
    [[nodiscard]] runtime::Task<void> run(
        TopicPartition id, ReplicaAction action, ReplicaAttempts& attempts
    );

    [[nodiscard]] runtime::Task<void> reopen(
        TopicPartition id, Uuid topic_id, ReplicaAttempts& attempts
    );
    [[nodiscard]] runtime::Task<void> report_lost(
        TopicPartition id, Uuid topic_id, ReplicaAttempts& attempts
    );
    [[nodiscard]] runtime::Task<void> report_found(TopicPartition id, Uuid topic_id);
    [[nodiscard]] runtime::Task<void> rebuild(
        TopicPartition id, Uuid topic_id, ReplicaAttempts& attempts
    );
    [[nodiscard]] runtime::Task<void> repair(TopicPartition id, LogRepair::Loss loss);
    [[nodiscard]] runtime::Task<void> object(PartitionPtr partition, ReplicaAttempts& attempts);
    [[nodiscard]] runtime::Task<void> set_tail_aside(PartitionPtr partition);
    void warn_if_failed(std::string_view message, const TopicPartition& id, const Status& done);

    runtime::World& world_;
    PartitionTable& table_;
    const ReplicationPorts& ports_;
    runtime::Log log_;
    runtime::TaskGroup tasks_;
    Repairs repairs_;
    std::map<TopicPartition, Pause> pauses_;  // one for each replica that has a task
    Lane transition_lane_;
    Lane report_lane_;
    Lane repair_lane_;
    Lane tail_lane_;
    runtime::TurnLock objecting_;
    std::vector<kafka::ReportReplicaLogsRequest::Log> unsent_objections_;
    std::uint64_t objection_requests_ = 0;
    Status last_objection_;
    std::uint64_t rebuilt_ = 0;
};

}  // namespace sealane::broker
