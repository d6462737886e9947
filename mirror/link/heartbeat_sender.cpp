#include "mirror/link/heartbeat_sender.hpp"

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kMirrorHeartbeatPause = 2s;
constexpr Duration kMirrorHeartbeatTimeout = 3s;
constexpr Duration kPeerProbePause = 5s;
constexpr Duration kFailedPeerProbePause = 1s;
constexpr Duration kPeerUnreachableAfter = 10s;

void note_peer_call(Instant& failing_since, Instant began, bool has_succeeded) {
    failing_since = has_succeeded ? Instant::never() : std::min(failing_since, began);
}

}  // namespace

HeartbeatSender::HeartbeatSender(
    client::ClusterClient& cluster,
    std::int64_t id,
    std::vector<runtime::TlsIdentity> identities,
    std::function<std::string()> tls_problem
)
    : cluster_(cluster),
      id_(id),
      certificates_(cluster.world(), std::move(identities)),
      tls_problem_(std::move(tls_problem)),
      lane_(cluster.own_lane(client::Lane::kControl)),
      tasks_(cluster.world()) {
    tasks_.spawn([this]() -> Task<void> {
        while (co_await tasks_.sleep(kMirrorHeartbeatPause)) co_await send_to_all();
    });
}

void HeartbeatSender::add(const MirrorConfig& config, const HalfConfig& half) {
    if (config.links && config.links->address) host_ = config.links->address->host;
    if (host_ == "0.0.0.0" || host_ == "::") host_.clear();
    if (half.role == HalfRole::kWitness) return;
    lists_brokers_ = false;
    for (const CalledMirror& peer : called_mirrors(half))
        if (mirrors_.try_emplace(peer.address, Instant::never()).second)
            tasks_.spawn([this, all = &config, peer] { return probe_loop(*all, peer); });
}

Task<void> HeartbeatSender::stop() {
    co_await tasks_.stop_and_join();
    cluster_.close_lane(lane_);
}

kafka::MirrorHeartbeat HeartbeatSender::heartbeat() const {
    const auto has_lasted = [now = cluster_.world().now()](Instant since) {
        return since < now && now - since >= kPeerUnreachableAfter;
    };
    const std::string problem = tls_problem_();
    kafka::MirrorHeartbeat heartbeat{id_, problem.empty() ? certificates_.expiring() : problem};
    heartbeat.host = host_;
    for (const auto& [broker, since] : brokers_)
        if (has_lasted(since)) heartbeat.unreachable.push_back(broker);
    for (const auto& [address, since] : mirrors_)
        if (has_lasted(since)) heartbeat.unreachable_mirrors.push_back(address.to_string());
    return heartbeat;
}

Task<void> HeartbeatSender::send_to_all() {
    const Instant began = cluster_.world().now();
    const Instant deadline = began + kMirrorHeartbeatTimeout;
    std::erase_if(brokers_, [this](const auto& entry) {
        return cluster_.metadata().broker(entry.first) == nullptr;
    });
    kafka::MirrorLeaseRequest request;
    request.heartbeat = heartbeat();
    runtime::TaskGroup calls(cluster_.world());
    for (const BrokerId broker : cluster_.metadata().broker_ids()) {
        brokers_.try_emplace(broker, Instant::never());
        calls.spawn([&, broker]() -> Task<void> {
            const auto response = co_await cluster_.send_to(broker, lane_, request, deadline);
            note_peer_call(brokers_.at(broker), began, response.has_value());
        });
    }
    if (lists_brokers_) (void)co_await cluster_.refresh({}, deadline);
    co_await calls.join();
}

Task<void> HeartbeatSender::probe_loop(const MirrorConfig& config, CalledMirror peer) {
    runtime::World& world = cluster_.world();
    bool admits = true;
    while (co_await tasks_.sleep(admits ? kPeerProbePause : kFailedPeerProbePause)) {
        const Instant began = world.now();
        const Instant deadline = began + kMirrorHeartbeatTimeout;
        admits = (co_await probe_mirror(world, config, peer, deadline)).value_or(false);
        note_peer_call(mirrors_.at(peer.address), began, admits);
    }
}

}  // namespace sealane::mirror
