#include "broker/stepdown/status_exchange.hpp"

#include "broker/api/cluster_view.hpp"
#include "broker/api/registry.hpp"

#include <utility>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr Duration kStatusInterval = 1s;
constexpr Duration kStatusTimeout = 2s;
constexpr Duration kStatusOverdue = 1500ms;
constexpr Duration kStatusLifetime = 4s;
// A path with a wrong MTU drops only large packets. So some requests are larger than a jumbo frame,
// and all are after a failure.
constexpr std::size_t kStatusPaddingBytes = 9'216;
constexpr std::uint64_t kPaddedEvery = 3;

}  // namespace

StatusExchange::StatusExchange(
    Services& services, PeerOptions options, std::function<kafka::NodeStatus()> own_status
)
    : services_(services),
      world_(services.world),
      own_status_(std::move(own_status)),
      connections_(world_, std::move(options)),
      tasks_(world_) {}

void StatusExchange::register_api(ApiRegistry& registry) {
    registry.add_cluster<kafka::NodeStatusRequest>(
        {0, 0},
        [this](
            RequestContext context, kafka::NodeStatusRequest request
        ) -> Task<Reply<kafka::NodeStatusResponse>> {
            on_request(context, std::move(request.status));
            co_return kafka::NodeStatusResponse{own_status_()};
        }
    );
}

void StatusExchange::on_request(const RequestContext& context, kafka::NodeStatus status) {
    const auto peer = peers_.find(status.node_id);
    if (peer == peers_.end() || status.cluster_id != services_.cluster_id) return;
    // TCP may deliver a request long after a network partition, even if its sender has ended. So
    // the first request after a silence says nothing about the present.
    const Duration silence = world_.now() - std::exchange(peer->second.heard_at, world_.now());
    peer->second.called_at = world_.now();
    peer->second.status = std::move(status);
    if (silence > kStatusLifetime) peer->second.status.reset();
    if (context.listener == listener_ && roles_of(peer->first).is_broker)
        last_reached_ = world_.now();
}

void StatusExchange::add_new_nodes() {
    const auto add = [this](BrokerId id) {
        if (id == services_.config.node_id || peers_.contains(id)) return;
        peers_[id].heard_at = world_.now();
        if (services_.config.cluster.has(NodeRole::kBroker))
            tasks_.spawn([this, id] { return poll_broker(id); });
        tasks_.spawn([this, id] { return poll_voter(id); });
    };
    const auto image = services_.metadata.image();
    for (const auto& [id, broker] : image->brokers()) add(id);
    for (const auto& [id, voter] : services_.quorum.voters().nodes()) add(id);
}

Task<void> StatusExchange::stop() {
    tasks_.stop();
    co_await connections_.stop();
    co_await tasks_.join();
}

std::optional<runtime::Endpoint> StatusExchange::broker_address(BrokerId id) const {
    const auto image = services_.metadata.image();
    const BrokerState* broker = image->broker(id);
    const auto* listener = broker == nullptr ? nullptr : listener_of(*broker, listener_);
    if (listener == nullptr) return std::nullopt;
    return runtime::Endpoint{listener->host, listener->port, {}};
}

Task<void> StatusExchange::poll_broker(BrokerId id) {
    Peer& peer = peers_.at(id);
    for (std::uint64_t round = 0; !tasks_.stopping(); ++round) {
        const Instant began = world_.now();
        const bool was_active = roles_of(id).is_active_broker;
        const auto address = broker_address(id);
        const std::size_t padding =
            peer.failing_since || round % kPaddedEvery == 0 ? kStatusPaddingBytes : 0;
        const bool responded =
            address && co_await exchange(id, *address, PeerLane::kBroker, padding);
        if (responded) peer.reached_at = world_.now();
        if (responded || !address || !was_active) {
            peer.failing_since.reset();
            peer.is_unreachable = false;
        } else if (!peer.failing_since) {
            // One failure is never enough, because this process may have been paused.
            peer.failing_since = began;
        } else {
            peer.is_unreachable =
                world_.now() - *peer.failing_since >= services_.config.cluster.session_timeout;
        }
        const Duration rest = (began + kStatusInterval) - world_.now();
        if (rest > Duration{}) (void)co_await tasks_.sleep(rest);
    }
}

Task<void> StatusExchange::poll_voter(BrokerId id) {
    const Peer& peer = peers_.at(id);
    while (co_await tasks_.sleep(kStatusInterval)) {
        if (peer.reached_at && world_.now() - *peer.reached_at < kStatusOverdue) continue;
        if (!roles_of(id).is_voter) continue;
        if (const auto address = services_.peers.voter_address(id))
            (void)co_await exchange(id, *address, PeerLane::kQuorum, 0);
    }
}

Task<bool> StatusExchange::exchange(
    BrokerId id, runtime::Endpoint at, PeerLane lane, std::size_t padding
) {
    auto response = co_await connections_.send_to(
        std::move(at),
        lane,
        kafka::NodeStatusRequest{own_status_(), std::string(padding, ' ')},
        world_.now() + kStatusTimeout
    );
    Peer& peer = peers_.at(id);
    peer.refuses = !response && is_absent_server(response.error().code());
    if (response) {
        if (response->status.node_id != id || response->status.cluster_id != services_.cluster_id)
            co_return false;
        peer.status = std::move(response->status);
    } else {
        // A node of an earlier version accepts the connection, but lacks the API.
        if (response.error().code() != ErrorCode::kUnsupportedVersion) co_return false;
        peer.status.reset();
    }
    peer.heard_at = world_.now();
    co_return true;
}

NodeView StatusExchange::roles_of(BrokerId id) const {
    const auto image = services_.metadata.image();
    return {
        .id = id,
        .is_voter = services_.quorum.voters().find(id) != nullptr,
        .is_broker = image->broker(id) != nullptr,
        .is_active_broker = image->is_active(id),
    };
}

NodeViews StatusExchange::views() const {
    NodeViews nodes{roles_of(services_.config.node_id), {}};
    nodes.self.status = own_status_();
    for (const auto& [id, peer] : peers_) {
        NodeView view = roles_of(id);
        if (!view.is_voter && !view.is_broker) continue;
        if (world_.now() - peer.heard_at <= kStatusLifetime) {
            view.status = peer.status;
            if (view.status && view.status->clock_ms >= 0)
                view.status->clock_ms += to_ms(world_.now() - peer.heard_at);
        } else {
            view.contact = peer.refuses ? NodeView::Contact::kRefuses : NodeView::Contact::kSilent;
        }
        nodes.peers.push_back(std::move(view));
    }
    return nodes;
}

std::int32_t StatusExchange::count_callers() const {
    std::int32_t count = roles_of(services_.config.node_id).is_broker ? 1 : 0;
    for (const auto& [id, peer] : peers_) {
        const bool has_called = peer.called_at && world_.now() - *peer.called_at <= kStatusLifetime;
        if (has_called && roles_of(id).is_broker) ++count;
    }
    return count;
}

std::vector<BrokerId> StatusExchange::unreachable() const {
    std::vector<BrokerId> all;
    for (const auto& [id, peer] : peers_) {
        if (peer.is_unreachable) all.push_back(id);
    }
    return all;
}

}  // namespace sealane::broker
