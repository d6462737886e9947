#include "broker/app/address_check.hpp"

#include "broker/api/cluster_view.hpp"
#include "broker/app/restart_safety.hpp"
#include "common/base/loopback.hpp"
#include "common/kafka/messages/api_versions.hpp"
#include "common/kafka/messages/broker_conditions.hpp"
#include "common/runtime/at_once.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr Duration kAddressRoundInterval = 500ms;
constexpr Duration kAddressProbeTimeout = 2s;
constexpr Duration kLeaderProbeInterval = 5s;
// By then a broker that has died is fenced, and one that runs has probed all others.
constexpr Duration kAddressSettlingTime = 10s;

// How a condition's message begins. A broker recognizes the conditions about itself by this, also
// those of other versions.
std::string complaint_about(BrokerId id, const runtime::Endpoint& address) {
    return "cannot reach broker " + std::to_string(id.value) + " at its advertised address " +
           address.to_string() + ": ";
}

}  // namespace

AddressCheck::AddressCheck(
    runtime::World& world, const MetadataStore& metadata, BrokerId self, PeerOptions options
)
    : world_(world),
      metadata_(metadata),
      self_(self),
      log_(world.log("broker.addresses")),
      connections_(world, std::move(options)),
      tasks_(world) {}

void AddressCheck::start(
    std::string cluster_id, std::string listener, std::function<bool()> is_otherwise_ready
) {
    cluster_id_ = std::move(cluster_id);
    listener_ = std::move(listener);
    is_otherwise_ready_ = std::move(is_otherwise_ready);
    tasks_.spawn([this] { return run(); });
}

Task<void> AddressCheck::stop() {
    tasks_.stop();
    co_await connections_.stop();
    co_await tasks_.join();
}

Task<void> AddressCheck::run() {
    while (!tasks_.stopping()) {
        if (image_ != metadata_.image()) follow(metadata_.image());
        std::vector<BrokerId> due;
        for (const auto& [id, peer] : peers_) {
            const bool again = leaders_ahead_.contains(id) && world_.now() >= peer.probe_at;
            if (!peer.since || peer.failure || again) due.push_back(id);
        }
        if (!due.empty()) {
            co_await runtime::for_each_at_once<BrokerId>(
                world_, std::move(due), [this](BrokerId id) { return probe(id); }
            );
        }
        if (!is_confirmed_) co_await ask_peers();
        window_.observe(world_.now(), summary());
        (void)co_await tasks_.sleep(kAddressRoundInterval);
    }
}

void AddressCheck::follow(MetadataStore::ImagePtr image) {
    image_ = std::move(image);
    std::map<BrokerId, Peer> next;
    for (const auto& [id, broker] : image_->brokers()) {
        const BrokerState::Listener* at = listener_of(broker, listener_);
        if (at == nullptr || !broker.is_active() || id == self_) continue;
        Peer& peer = next[id] = std::move(peers_[id]);
        if (peer.epoch == broker.epoch) continue;
        peer = {};
        peer.epoch = broker.epoch;
        peer.address = {at->host, at->port, {}};
        connections_.set_address(id, AddressSource::kRegistration, peer.address);
    }
    peers_ = std::move(next);
    leaders_ahead_.clear();
    for (const TopicPartition& id : replicas_out_of_sync(*image_, self_))
        leaders_ahead_.insert(image_->partition(id)->leader);
}

Task<void> AddressCheck::probe(BrokerId id) {
    kafka::ApiVersionsRequest request;
    request.client_software_name = "sealane";
    request.client_software_version = "peer";
    request.cluster_id = cluster_id_;
    request.node_id = id;
    const auto response = co_await connections_.send(
        id, PeerLane::kBroker, std::move(request), world_.now() + kAddressProbeTimeout
    );
    connections_.disconnect(id, PeerLane::kBroker);
    if (tasks_.stopping()) co_return;
    Peer& peer = peers_.at(id);
    const std::string subject = complaint_about(id, peer.address);
    std::optional<Failure> failure;
    if (!response) {
        failure = {subject + response.error().to_string(), is_loopback(peer.address.host)};
    } else if (response->error_code == ErrorCode::kRebootstrapRequired) {
        failure = {subject + "another node responds there", true};
    }
    const Instant now = world_.now();
    if (!peer.since || failure.has_value() != peer.failure.has_value()) {
        peer.since = now;
        if (failure) log_.warning("a broker is unreachable", {{"cause", failure->message}});
    }
    if (failure && !failure->is_wrong && now - *peer.since >= kAddressSettlingTime)
        peer.stuck_until = now + kLeaderProbeInterval;
    peer.failure = std::move(failure);
    peer.probe_at = now + kLeaderProbeInterval;
}

Task<void> AddressCheck::ask_peers() {
    const BrokerState* self = image_->broker(self_);
    const BrokerState::Listener* at = self == nullptr ? nullptr : listener_of(*self, listener_);
    if (at == nullptr || !self->is_active()) co_return;
    const std::string subject = complaint_about(self_, {at->host, at->port, {}});
    std::optional<Failure> found;
    std::optional<Failure> isolation;
    bool reaches_any = false;
    for (const auto& [id, peer] : peers_) {
        if (peer.failure) {
            if (!isolation || !peer.failure->is_wrong) isolation = peer.failure;
            continue;
        }
        reaches_any = true;
        const auto response = co_await connections_.send(
            id,
            PeerLane::kBroker,
            kafka::DescribeLogDirsRequest{},
            world_.now() + kAddressProbeTimeout
        );
        if (!response) continue;
        const auto complaint = std::ranges::find_if(response->conditions, [&](const auto& one) {
            return one.message.starts_with(subject);
        });
        if (complaint == response->conditions.end()) {
            own_failure_.reset();
            is_confirmed_ = peer.since && world_.now() - *peer.since >= kAddressSettlingTime;
            if (is_confirmed_) connections_.disconnect(id, PeerLane::kBroker);
            co_return;
        }
        found = {
            "broker " + std::to_string(id.value) + " " + complaint->message,
            complaint->kind == kafka::condition::kWrongAddress
        };
    }
    if (isolation && !reaches_any) {
        found = {
            "this broker reaches no other broker; it " + isolation->message, isolation->is_wrong
        };
    }
    // Without a response, the last verdict stands.
    if (found || peers_.empty()) own_failure_ = std::move(found);
}

bool AddressCheck::is_stuck(BrokerId id) const {
    const auto peer = peers_.find(id);
    return peer != peers_.end() && world_.now() < peer->second.stuck_until;
}

ReadinessWindow::Addresses AddressCheck::summary() const {
    using enum ReadinessWindow::Addresses;
    const auto stuck = [this](BrokerId id) { return is_stuck(id); };
    if (!own_failure_ && std::ranges::none_of(leaders_ahead_, stuck)) return kReachable;
    const bool would_be_ready = !(own_failure_ && own_failure_->is_wrong) &&
                                std::ranges::all_of(leaders_ahead_, stuck) && is_otherwise_ready_();
    return would_be_ready ? kUnreachable : kUntested;
}

Status AddressCheck::check() const {
    if (!own_failure_ || (!own_failure_->is_wrong && window_.is_open(world_.now()))) return {};
    return fail(ErrorCode::kNetworkException, own_failure_->message);
}

Status AddressCheck::check_peer(BrokerId id) const {
    const auto peer = peers_.find(id);
    if (peer == peers_.end()) return {};
    const std::optional<Failure>& failure = peer->second.failure;
    if (!failure) return {};
    return fail(ErrorCode::kNetworkException, failure->message);
}

bool AddressCheck::excuses(BrokerId leader) const {
    return is_stuck(leader) && window_.is_open(world_.now());
}

void AddressCheck::add_conditions(std::vector<Condition>& conditions) const {
    namespace kind = kafka::condition;
    for (const auto& [id, peer] : peers_) {
        if (!peer.failure) continue;
        const auto name = peer.failure->is_wrong ? kind::kWrongAddress : kind::kUnreachableAddress;
        conditions.push_back({std::string(name), peer.failure->message, {}});
    }
}

}  // namespace sealane::broker
