#include "mirror/link/heartbeat_sender.hpp"

#include "common/kafka/messages/mirror_lease.hpp"

namespace sealane::mirror {

using runtime::Task;

namespace {
constexpr Duration kMirrorHeartbeatPause = 2s;
constexpr Duration kMirrorHeartbeatTimeout = 3s;
constexpr Duration kBrokerUnreachableAfter = 10s;
}  // namespace

HeartbeatSender::HeartbeatSender(
    client::ClusterClient& cluster,
    std::int64_t id,
    std::vector<runtime::TlsIdentity> identities,
    bool lists_brokers
)
    : cluster_(cluster),
      id_(id),
      lists_brokers_(lists_brokers),
      certificates_(cluster.world(), std::move(identities)),
      lane_(cluster.own_lane(client::Lane::kControl)),
      tasks_(cluster.world()) {
    tasks_.spawn([this]() -> Task<void> {
        while (co_await tasks_.sleep(kMirrorHeartbeatPause)) co_await send_to_all();
    });
}

Task<void> HeartbeatSender::stop() {
    co_await tasks_.stop_and_join();
    cluster_.close_lane(lane_);
}

Task<void> HeartbeatSender::send_to_all() {
    const Instant began = cluster_.world().now();
    const Instant deadline = began + kMirrorHeartbeatTimeout;
    kafka::MirrorLeaseRequest request;
    request.heartbeat = {id_, certificates_.expiring()};
    for (const auto& [broker, since] : failing_since_)
        if (began - since >= kBrokerUnreachableAfter)
            request.heartbeat.unreachable.push_back(broker);
    const auto failing = std::exchange(failing_since_, {});
    runtime::TaskGroup calls(cluster_.world());
    for (const BrokerId broker : cluster_.metadata().broker_ids())
        calls.spawn([&, broker]() -> Task<void> {
            if (co_await cluster_.send_to(broker, lane_, request, deadline)) co_return;
            failing_since_[broker] = failing.contains(broker) ? failing.at(broker) : began;
        });
    if (lists_brokers_) (void)co_await cluster_.refresh({}, deadline);
    co_await calls.join();
}

}  // namespace sealane::mirror
