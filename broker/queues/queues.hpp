#pragma once
// Queues: what a broker does for share groups as the leader of partitions. It serves ShareFetch and
// ShareAcknowledge.

#include "broker/api/registry.hpp"
#include "common/runtime/metrics.hpp"

#include <memory>

namespace sealane::broker::queues {

struct QueueState;

class Queues final : public runtime::MetricSource {
 public:
    // `services` outlives this.
    explicit Queues(Services& services);
    ~Queues() override;

    void register_apis(ApiRegistry& registry);
    // Releases the records of the connection's share sessions.
    void on_connection_closed(std::uint64_t connection);
    void collect(runtime::MetricSink& sink) const override;

 private:
    std::unique_ptr<QueueState> state_;
};

}  // namespace sealane::broker::queues
