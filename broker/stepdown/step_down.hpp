#pragma once
// StepDown: feeds StepDownRule and DemotionRule, performs what they decide, and reports the cause.
// Each action that can wait for the disk has a task of its own, so decisions never wait.

#include "broker/stepdown/disk_timer.hpp"
#include "broker/stepdown/status_exchange.hpp"
#include "broker/stepdown/step_down_rule.hpp"

namespace sealane::broker {

class StepDown {
 public:
    using Condition = kafka::DescribeLogDirsResponse::Condition;
    struct Ports {
        std::function<void(bool)> set_wants_fence;
        std::function<void(bool)> set_refuses_clients;
        std::function<void()> disconnect_clients;
        std::function<void()> disconnect_blocked_producers;
        std::function<std::int64_t()> data_disk_ms;  // for NodeStatus
    };

    StepDown(Services& services, const DiskTimer& disk, PeerOptions options, Ports ports);
    void register_api(ApiRegistry& registry) { exchange_.register_api(registry); }
    void start(std::string inter_broker_listener);
    // Ends the decisions. join() also waits for the disk and the metadata store.
    [[nodiscard]] runtime::Task<void> stop();
    [[nodiscard]] runtime::Task<void> join() { return tasks_.join(); }

    // Waits, for a few seconds at most, if no broker reaches this one any longer. A leader that
    // removed its followers from the ISR at that time could leave no replica to take over.
    [[nodiscard]] runtime::Task<void> delay_isr_change();

    // These two fail with the reason why this node is not ready.
    [[nodiscard]] Status check_faults() const;
    [[nodiscard]] Status check_demotion() const;
    // The partitions of the cluster that cannot commit now. Empty until this node has started.
    [[nodiscard]] std::optional<std::size_t> blocked_partitions() const;
    [[nodiscard]] NodeFaults faults() const {
        return has_started_ ? faults_of(exchange_.views()) : NodeFaults{};
    }
    // Empty until this node has started.
    [[nodiscard]] std::optional<NodeViews> nodes() const {
        return has_started_ ? std::optional(exchange_.views()) : std::nullopt;
    }
    // Includes the faults of other nodes, because those may refuse clients.
    void add_conditions(std::vector<Condition>& conditions) const;
    void collect(runtime::MetricSink& sink) const;

 private:
    void decide();
    void find_offline_logs();
    void log_change(const StepDownVerdict& before);
    [[nodiscard]] runtime::Task<void> resign_when_impaired();
    [[nodiscard]] runtime::Task<void> demote_as_controller();
    [[nodiscard]] runtime::Task<void> test_disk_on_demand();
    [[nodiscard]] kafka::NodeStatus own_status() const;
    [[nodiscard]] std::optional<Condition> own_fault() const;
    [[nodiscard]] std::optional<Condition> demotion_of(BrokerId broker) const;

    Services& services_;
    runtime::World& world_;
    const DiskTimer& disk_;
    Ports ports_;
    runtime::Log log_;
    StatusExchange exchange_;
    StepDownRule rule_;
    StepDownVerdict verdict_;
    std::vector<kafka::NodeStatus::OfflineLog> offline_logs_;
    std::uint64_t seen_upsets_ = 0;
    bool has_started_ = false;
    std::optional<Instant> demoted_since_;
    std::uint64_t step_downs_ = 0;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::broker
