#pragma once
// NodeHealth: what this node reports about itself, to probes, to `sealane cluster health` and to
// Prometheus. It answers three questions:
//
//   alive            a restart would not fix anything. A full disk or a lost quorum leaves it so.
//   ready            the node does its whole job: it serves clients, reaches the metadata quorum,
//                    has its replicas in sync, can write to its disk, and other brokers reach it.
//   safe to restart  stopping the node now stops neither acks=all writes nor the metadata quorum.

#include "broker/api/services.hpp"
#include "broker/app/address_check.hpp"
#include "broker/app/retrying_world.hpp"
#include "broker/stepdown/step_down.hpp"

#include <functional>
#include <string>
#include <vector>

namespace sealane::broker {

class NodeHealth {
 public:
    using Condition = kafka::DescribeLogDirsResponse::Condition;
    struct Ports {
        std::function<bool()> is_serving;
        // Whether connections have reached their share of the file descriptors.
        std::function<bool()> is_out_of_connections;
        std::function<bool()> pauses_cleanup;
        std::function<std::vector<TopicPartition>()> late_transactions;
    };
    NodeHealth(
        Services& services,
        RetryingWorld& world,
        const runtime::ProcessLimits& limits,
        const AddressCheck& addresses,
        const StepDown& step_down,
        Ports ports
    )
        : services_(services),
          world_(world),
          limits_(limits),
          addresses_(addresses),
          step_down_(step_down),
          ports_(std::move(ports)) {}

    // Each check fails with the cause, for people.
    [[nodiscard]] Status check_alive() const;
    // Readiness is serving and these five.
    [[nodiscard]] Status check_quorum() const;
    [[nodiscard]] Status check_replicas() const;
    [[nodiscard]] Status check_disk() const;
    [[nodiscard]] Status check_address() const { return addresses_.check(); }
    [[nodiscard]] Status check_commit() const;
    [[nodiscard]] bool is_ready() const;

    // Asks the active controller, and fails when it cannot tell. On success the text names the
    // partitions that stop with this node whenever it restarts; it is empty when there are none.
    [[nodiscard]] runtime::Task<Result<std::string>> check_safe_to_restart();

    [[nodiscard]] std::vector<Condition> conditions() const;
    void collect(runtime::MetricSink& sink) const;

 private:
    [[nodiscard]] Status check_vote() const;
    void add_disk_conditions(std::vector<Condition>& conditions) const;
    void add_log_conditions(std::vector<Condition>& conditions) const;
    void add_process_conditions(std::vector<Condition>& conditions) const;
    // The active controller's view. This node has applied the metadata up to it on return.
    [[nodiscard]] runtime::Task<Result<kafka::DescribeQuorumResponse::PartitionData>>
    describe_quorum();

    Services& services_;
    RetryingWorld& world_;
    runtime::ProcessLimits limits_;
    const AddressCheck& addresses_;
    const StepDown& step_down_;
    Ports ports_;
    // When a check first found this bootstrap server missing from the voters.
    mutable Instant without_vote_since_ = Instant::never();
};

}  // namespace sealane::broker
