#include "broker/server/server.hpp"

#include "common/kafka/messages/api_table.hpp"
#include "common/runtime/on_shard.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {
constexpr std::size_t kMostDelayed = 1000;
constexpr Duration kLongestDelay = 10s;
constexpr Duration kTimeToIntroduce = 2s;  // for a connection in the reserve
constexpr Duration kBlockedProduceTime = 2s;
constexpr Duration kClientReturnDelay = 500ms;
constexpr Duration kTrustCheck = 2s;
constexpr Duration kPairAdmissionCheck = 200ms;
constexpr std::size_t kTrustAtOnce = 10;
constexpr Duration kAcceptRetry = 100ms;  // out of file descriptors: nothing to wait for but time

// Without its port, and without the brackets that IPv6 has then.
std::string ip_of(const runtime::Peer& peer) {
    const auto at = runtime::Endpoint::parse(peer.address);
    return at ? at->host : peer.address;
}
}  // namespace

Server::Server(
    runtime::World& world,
    const BrokerConfig& config,
    const ApiRegistry& registry,
    ServerPorts ports
)
    : world_(world),
      config_(config),
      log_(world.log("broker.server")),
      ports_(std::move(ports)),
      budget_(world, config.limits.in_flight_bytes),
      tasks_(world),
      shared_{
          .world = world,
          .registry = registry,
          .config = config,
          .limits = config.limits,
          .ports = ports_,
          .refusals = refusals_,
          .budget = budget_,
          .figures = figures_,
          .tasks = tasks_,
          .review_slot = [this](std::uint64_t number) { review_slot(number); },
      },
      closed_one_(world.waits()) {}

Task<Status> Server::bind() {
    for (const ListenerConfig& config : config_.listeners) {
        auto listener = co_await world_.network().listen(config.address, config.tls);
        if (!listener) {
            for (const auto& bound : bound_) bound->listener->close();
            bound_.clear();
            co_return fail(listener.error().in("listener " + config.name));
        }
        auto bound = std::make_unique<Bound>();
        bound->config = config;
        bound->listener = *std::move(listener);
        bound_.push_back(std::move(bound));
    }
    co_return Status{};
}

void Server::review_identities() {
    for (const auto& [number, connection] : connections_) connection->review_identity();
}

void Server::serve() {
    // Users are also deleted from files, of which no event tells.
    if (std::ranges::any_of(config_.listeners, [](const auto& one) {
            return one.sasl.has_value();
        }))
        tasks_.spawn([this]() -> Task<void> {
            while (co_await tasks_.sleep(kTrustCheck)) review_identities();
        });
    for (const auto& bound : bound_) {
        tasks_.spawn([this, at = bound.get()]() -> Task<void> { co_await accept_on(at); });
        if (!bound->config.tls) continue;
        tasks_.spawn([this, at = bound.get()]() -> Task<void> { co_await watch_trust(at); });
    }
    for (const ListenerConfig& listener : config_.listeners) {
        if (!listener.pair) continue;
        tasks_.spawn([this, listener] { return release_pair_clients(listener); });
        for (const runtime::Endpoint& address : listener.pair->second_addresses) {
            Bound& second = *second_addresses_.emplace_back(std::make_unique<Bound>(listener));
            second.config.address = address;
            second.config.pair->is_second_address = true;
            tasks_.spawn([this, &second] { return keep_second_address(&second); });
        }
    }
}

Task<void> Server::keep_second_address(Bound* bound) {
    const ListenerConfig& config = bound->config;
    const auto is_wanted = [this, &config] {
        return !is_closing_ && ports_.pair_admission(*config.pair).opens_second_addresses;
    };
    const std::string address = config.address.to_string();
    bool has_failed = false;
    while (co_await tasks_.sleep(kPairAdmissionCheck)) {
        if (!is_wanted()) continue;
        auto listener = co_await world_.network().listen(config.address, config.tls);
        if (!std::exchange(has_failed, !listener) && !listener)
            log_.warning(
                "a second address cannot be opened",
                {{"listener", config.name}, {"address", address}, {"error", listener.error()}}
            );
        if (!listener) continue;
        log_.info("second address opened", {{"listener", config.name}, {"address", address}});
        bound->listener = *std::move(listener);
        runtime::TaskGroup accepting(world_);
        accepting.spawn([this, bound] { return accept_on(bound); });
        for (bool runs = true; runs && is_wanted();)
            runs = co_await tasks_.sleep(kPairAdmissionCheck);
        bound->listener->close();
        co_await accepting.join();
        bound->listener.reset();
        log_.info("second address closed", {{"listener", config.name}, {"address", address}});
    }
}

Task<void> Server::release_pair_clients(ListenerConfig config) {
    while (co_await tasks_.sleep(kPairAdmissionCheck)) {
        if (ports_.pair_admission(*config.pair).shakes_hands) continue;
        for (const auto& [number, connection] : connections_)
            if (connection->listener() == config.name) connection->close();
    }
}

void Server::close_listeners() {
    is_closing_ = true;
    for (const auto* all : {&bound_, &second_addresses_})
        for (const auto& bound : *all)
            if (bound->listener != nullptr) bound->listener->close();
}

Task<void> Server::watch_trust(const Bound* bound) {
    runtime::Network& network = world_.network();
    std::uint64_t seen = network.trust_version(*bound->config.tls);
    while (co_await tasks_.sleep(kTrustCheck)) {
        const std::uint64_t now = network.trust_version(*bound->config.tls);
        if (std::exchange(seen, now) == now) continue;
        std::vector<std::weak_ptr<Connection>> open;
        for (const auto& [number, connection] : connections_) {
            if (connection->listener() == bound->config.name) open.emplace_back(connection);
        }
        for (std::size_t i = 0; i < open.size(); ++i) {
            if (const auto connection = open[i].lock()) connection->close_unless_trusted();
            // A signature takes a fifth of a millisecond: others go on in between.
            if (i % kTrustAtOnce == kTrustAtOnce - 1 && !co_await tasks_.sleep(1ms)) co_return;
        }
    }
}

Task<void> Server::accept_on(Bound* bound) {
    while (!tasks_.stopping()) {
        auto stream = co_await bound->listener->accept();
        if (stream) {
            admit(*bound, *std::move(stream));
            continue;
        }
        if (stream.error().is_stopped()) co_return;
        log_.warning(
            "accept failed", {{"listener", bound->config.name}, {"error", stream.error()}}
        );
        if (!co_await tasks_.sleep(kAcceptRetry)) co_return;
    }
}

void Server::admit(const Bound& bound, std::unique_ptr<runtime::Stream> stream) {
    using Slot = ConnectionSlots::Slot;
    const ListenerConfig& listener = bound.config;
    const std::string ip = ip_of(stream->peer());
    ++figures_.accepted;
    const std::string_view limit = limit_reached(ip, listener.sasl.has_value());
    // A pair listener has only clients.
    if (!limit.empty() && listener.pair) {
        note_refusal(stream->peer(), limit);
        return stream->close();
    }
    const Duration throttle = throttle_time(listener, ip);
    const bool is_throttled = throttle > Duration::zero();
    // The quota is there to save handshakes, so only the nodes' listener looks at such a peer.
    if (is_throttled && !config_.is_node_listener(listener.name))
        return close_after(throttle, std::move(stream));
    const std::uint64_t number = next_number_++;
    const auto connection =
        std::make_shared<Connection>(shared_, std::move(stream), listener, number);
    connections_.emplace(number, connection);
    figures_.open = connections_.size();
    const bool is_counted = limit.empty() && !is_throttled;
    slots_.put(number, ip, is_counted ? Slot::kCounted : Slot::kSilent);
    if (!is_counted) {
        connection->put_in_reserve(throttle);
        tasks_.spawn([this, number]() -> Task<void> {
            if (co_await tasks_.sleep(kTimeToIntroduce) && slots_.find(number) == Slot::kSilent)
                review_slot(number);
        });
    }
    if (const auto excess = slots_.excess()) evict(*excess, limit.empty() ? "the reserve" : limit);
    serve_connection(number);
}

void Server::serve_connection(std::uint64_t number) {
    tasks_.spawn([this, connection = connections_.at(number), number]() -> Task<void> {
        co_await runtime::on_shard(world_, runtime::kFirstShard, [&] { return connection->run(); });
        connections_.erase(number);
        slots_.erase(number);
        closed_(number);
        figures_.open = connections_.size();
        closed_one_.notify_all();
    });
}

void Server::review_slot(std::uint64_t number) {
    using Slot = ConnectionSlots::Slot;
    const auto slot = slots_.find(number);
    if (!slot) return;  // it was evicted
    const Connection& connection = *connections_.at(number);
    const std::string ip = ip_of(connection.peer());
    if (connection.kind() >= PeerKind::kMirror) return slots_.put(number, ip, Slot::kExempt);
    if (slot == Slot::kCounted) return;
    const std::string_view limit = connection.is_throttled()
                                       ? "connection_creation_rate"
                                       : limit_reached(ip, connection.needs_login());
    if (limit.empty()) return slots_.put(number, ip, Slot::kCounted);
    if (connection.kind() == PeerKind::kTool) return slots_.put(number, ip, Slot::kTool);
    if (connection.may_prove_kind()) return slots_.put(number, ip, Slot::kLoggingIn);
    evict(number, limit);
}

void Server::evict(std::uint64_t number, std::string_view limit) {
    Connection& connection = *connections_.at(number);
    if (!connection.is_throttled()) note_refusal(connection.peer(), limit);
    slots_.erase(number);
    connection.close();
}

void Server::note_refusal(const runtime::Peer& peer, std::string_view limit) {
    ++figures_.refused;
    log_.warning(
        "connection refused: too many",
        {{"peer", peer.address}, {"limit", limit}, {"open", connections_.size()}}
    );
}

std::string_view Server::limit_reached(const std::string& ip, bool needs_login) const {
    if (const std::string_view limit = slots_.limit_reached(ip); !limit.empty()) return limit;
    if (slots_.free_client_descriptors() <= delayed_) return "open files";
    if (!needs_login) return {};
    std::size_t waiting = figures_.unauthenticated;
    for (const std::uint64_t number : slots_.reserve())
        if (connections_.at(number)->needs_login()) --waiting;
    return waiting < config_.sasl_limits.max_unauthenticated
               ? ""
               : "sealane.sasl.max.unauthenticated.connections";
}

Duration Server::throttle_time(const ListenerConfig& listener, const std::string& ip) {
    const bool is_only_for_nodes = bound_.size() > 1 && config_.is_node_listener(listener.name);
    if (is_only_for_nodes || !ports_.connection_rest) return Duration::zero();
    const Duration rest = ports_.connection_rest(ip);
    if (rest > Duration::zero()) ++figures_.throttled_connections;
    return std::min(rest, kLongestDelay);
}

void Server::close_after(Duration delay, std::shared_ptr<runtime::Stream> stream) {
    if (delayed_ >= std::min(kMostDelayed, slots_.free_client_descriptors()))
        return stream->close();
    ++delayed_;
    tasks_.spawn([this, stream, delay]() -> Task<void> {
        (void)co_await tasks_.sleep(delay);
        stream->close();
        --delayed_;
    });
}

void Server::set_refuses_clients(bool refuses) {
    if (!std::exchange(shared_.refuses_clients, refuses) && refuses) disconnect_clients();
}

void Server::disconnect_clients() {
    for (const auto& [number, connection] : connections_) {
        if (connection->is_of_client()) disconnect(*connection);
    }
}

void Server::disconnect_blocked_producers() {
    for (const auto& [number, connection] : connections_) {
        if (connection->produce_wait() >= kBlockedProduceTime) disconnect(*connection);
    }
}

void Server::disconnect(Connection& connection) {
    connection.close();
    shared_.delays_clients_until = world_.now() + kClientReturnDelay;
}

Task<void> Server::drain(Duration grace) {
    close_listeners();
    for (const auto& [number, connection] : connections_) connection->finish();
    const Instant deadline = world_.now() + grace;
    while (!connections_.empty() && world_.now() < deadline) {
        (void)co_await closed_one_.wait_until(deadline);
    }
}

Task<void> Server::stop() {
    close_listeners();
    for (const auto& [number, connection] : connections_) connection->close();
    co_await tasks_.stop_and_join();
}

std::optional<runtime::Endpoint> Server::endpoint(std::string_view listener) const {
    for (const auto& bound : bound_) {
        if (bound->config.name == listener) return bound->listener->local();
    }
    return std::nullopt;
}

std::map<std::string, std::size_t> Server::connections_by_listener() const {
    std::map<std::string, std::size_t> open;
    for (const ListenerConfig& listener : config_.listeners) open[listener.name] = 0;
    for (const auto& [number, connection] : connections_) ++open[connection->listener()];
    return open;
}

std::optional<ClientPeer> Server::client_peer(std::uint64_t connection) const {
    const auto found = connections_.find(connection);
    if (found == connections_.end() || found->second->kind() == PeerKind::kNode)
        return std::nullopt;
    const runtime::Stream& stream = found->second->stream();
    ClientPeer peer{ip_of(stream.peer())};
    if (stream.peer().tls) peer.certificate = runtime::peer_checks_of(world_).validity_of(stream);
    return peer;
}

void Server::collect_security(runtime::MetricSink& sink) const {
    const auto number = [](const auto& value) { return static_cast<double>(value); };
    sink.gauge(
        "sealane_server_unauthenticated_connections",
        "Open connections that have not proved yet who they are.",
        number(figures_.unauthenticated)
    );
    sink.counter(
        "sealane_server_authentications_total",
        "SASL authentications that succeeded.",
        number(figures_.authentications)
    );
    sink.counter(
        "sealane_server_failed_authentications_total",
        "SASL authentications, and mappings of certificates, that failed.",
        number(figures_.failed_authentications)
    );
    sink.counter(
        "sealane_server_expired_sessions_total",
        "Connections closed because their session was over.",
        number(figures_.expired_sessions)
    );
    sink.counter(
        "sealane_server_revoked_connections_total",
        "Connections ended because their identity was revoked, deleted or given another role.",
        number(figures_.revoked_connections)
    );
    sink.counter(
        "sealane_server_throttled_connections_total",
        "Connections refused by a quota of their address.",
        number(figures_.throttled_connections)
    );
}

void Server::collect(runtime::MetricSink& sink) const {
    const auto number = [](const auto& value) { return static_cast<double>(value); };
    ServerTraffic traffic;
    for (const ServerTraffic& one : shared_.traffic.all()) traffic.add(one);
    sink.gauge("sealane_server_connections", "Open client connections.", number(figures_.open));
    sink.counter(
        "sealane_server_accepted_total", "Connections accepted.", number(figures_.accepted)
    );
    sink.counter(
        "sealane_server_refused_total", "Connections over a limit.", number(figures_.refused)
    );
    sink.counter(
        "sealane_server_failed_handshakes_total",
        "TLS handshakes that failed.",
        number(figures_.failed_handshakes)
    );
    sink.counter(
        "sealane_server_bad_frames_total",
        "Connections closed because of what they sent.",
        number(figures_.bad_frames)
    );
    collect_security(sink);
    sink.counter("sealane_server_stalled_total", "Connections too slow.", number(figures_.stalled));
    sink.counter(
        "sealane_server_received_bytes_total", "Bytes of requests.", number(traffic.bytes_in)
    );
    sink.counter("sealane_server_sent_bytes_total", "Bytes of replies.", number(traffic.bytes_out));
    sink.counter(
        "sealane_server_writes_total", "Writes that carried replies.", number(traffic.writes)
    );
    sink.gauge("sealane_server_in_flight_bytes", "Bytes of requests held.", number(budget_.used()));
    for (const auto& [key, count] : traffic.requests) {
        sink.counter(
            "sealane_server_requests_total",
            "Requests by API.",
            number(count),
            {{"api", std::string(kafka::name_of(kafka::ApiKey{key}))}}
        );
    }
    for (const auto& [listener, apis] : traffic.answered) {
        for (const auto& [key, spans] : apis) {
            sink.histogram(
                "sealane_server_request_seconds",
                "From a request's arrival to its answer. Fetches wait for records as long as their "
                "client allows.",
                spans.latency_seconds(),
                {{"api", std::string(kafka::name_of(kafka::ApiKey{key}))}, {"listener", listener}}
            );
        }
    }
}

}  // namespace sealane::broker
