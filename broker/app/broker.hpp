#pragma once
// Broker: one Kafka-compatible node, wired together. It runs unchanged in the real World and in a
// simulated one. Start reading at Broker::start in broker.cpp.

#include "broker/config/broker_config.hpp"
#include "common/runtime/metrics.hpp"
#include "common/runtime/world.hpp"

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::broker {

class ExporterFigures;
class NodeHealth;
class RetryingWorld;
struct Services;

class Broker {
 public:
    // A part of the broker's metrics.
    class Metrics final : public runtime::MetricSource {
     public:
        explicit Metrics(std::function<void(runtime::MetricSink&)> collect)
            : collect_(std::move(collect)) {}
        void collect(runtime::MetricSink& sink) const override { collect_(sink); }

     private:
        std::function<void(runtime::MetricSink&)> collect_;
    };

    Broker(runtime::World& world, BrokerConfig config);
    Broker(const Broker&) = delete;
    Broker& operator=(const Broker&) = delete;
    // Does no I/O: a broker destroyed without stop() is a crashed one.
    ~Broker();

    // Locks the data directory, recovers, listens. kLocked, kAddressInUse, kBadConfig (also: the
    // directory belongs to another cluster or node), kCorrupt and disk errors say what to do.
    // After an error call stop() and drop the object.
    [[nodiscard]] runtime::Task<Status> start();
    // Runs instead of start(), and stop() comes next: see quorum_recovery.hpp.
    [[nodiscard]] runtime::Task<Status> recover_quorum(
        std::function<bool(const std::string&)> confirm
    );
    // Called by start() with what it does at present, for people: "recovering 12 of 48 partitions".
    void on_progress(std::function<void(const std::string&)> told);
    // Makes a start() that waits for the cluster end with kStopped; stop() comes next.
    void interrupt();
    // Hands leaderships over where others can take them. Answers what is in flight, closes
    // connections, syncs and closes the logs, marks the directory as cleanly stopped. Safe after a
    // failed start and to call twice.
    [[nodiscard]] runtime::Task<void> stop();

    // The actual address of a listener after start(). The listener must exist.
    [[nodiscard]] runtime::Endpoint endpoint(std::string_view listener) const;
    [[nodiscard]] std::string_view cluster_id() const;
    [[nodiscard]] const std::vector<Metrics>& metrics() const { return metrics_; }
    [[nodiscard]] const runtime::MetricSource& topic_traffic() const;
    [[nodiscard]] ExporterFigures& exporter_figures();
    // Listening and ready for clients.
    [[nodiscard]] bool serving() const;
    [[nodiscard]] NodeHealth& health();
    // For tests: everything that handlers see.
    [[nodiscard]] Services& services();

 private:
    class Impl;
    std::unique_ptr<RetryingWorld> world_;
    std::unique_ptr<Impl> impl_;
    std::vector<Metrics> metrics_;
};

}  // namespace sealane::broker
