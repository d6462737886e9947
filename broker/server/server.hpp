#pragma once
// Server: the listeners and the connections they accepted. start() binds every listener or none;
// serve() begins accepting; stop() answers what is in flight for a short while, then closes.

#include "broker/config/broker_config.hpp"
#include "broker/server/client_table.hpp"
#include "broker/server/connection.hpp"
#include "common/runtime/metrics.hpp"

#include <functional>
#include <map>

namespace sealane::broker {

class Server final : public runtime::MetricSource {
 public:
    // `config` and `registry` outlive the server.
    Server(
        runtime::World& world,
        const BrokerConfig& config,
        const ApiRegistry& registry,
        ServerPorts ports = {}
    );

    // kAddressInUse names listener and address.
    [[nodiscard]] runtime::Task<Status> bind();
    void limit_descriptors(std::size_t clients, std::size_t further) {
        slots_.limit_descriptors(clients, further);
    }
    [[nodiscard]] const ConnectionSlots& slots() const { return slots_; }
    // Accepts from now on.
    void serve();
    // Accepts nobody, reads no new requests; waits until replies have left or `grace` is over.
    [[nodiscard]] runtime::Task<void> drain(Duration grace);
    // Closes everything and joins all tasks. Handlers must be able to end (partitions closed).
    [[nodiscard]] runtime::Task<void> stop();

    // While this is set, the server closes the connections of clients, but serves other nodes.
    void set_refuses_clients(bool refuses);
    // These two close connections once. Clients that reconnect at once wait for a moment, so that
    // another broker can answer their next Metadata request first.
    void disconnect_clients();
    void disconnect_blocked_producers();
    // Closes the connections of identities that are revoked, are deleted, or have another role.
    void review_identities();

    // Told the number (RequestContext::connection) of each connection that has ended.
    void on_connection_closed(std::function<void(std::uint64_t connection)> listener) {
        closed_ = std::move(listener);
    }

    // The actual address of a bound listener; nothing for an unknown name.
    [[nodiscard]] std::optional<runtime::Endpoint> endpoint(std::string_view listener) const;
    [[nodiscard]] const ServerFigures& figures() const { return figures_; }
    [[nodiscard]] std::map<std::string, std::size_t> connections_by_listener() const;
    // Returns nothing if the connection has ended, or comes from another node.
    [[nodiscard]] std::optional<ClientPeer> client_peer(std::uint64_t connection) const;
    void collect(runtime::MetricSink& sink) const override;

 private:
    struct Bound {
        ListenerConfig config;
        std::unique_ptr<runtime::Listener> listener;
    };
    void collect_security(runtime::MetricSink& sink) const;
    [[nodiscard]] runtime::Task<void> accept_on(Bound* bound);
    // Ends connections whose certificates are revoked while they are open.
    [[nodiscard]] runtime::Task<void> watch_trust(const Bound* bound);
    // Listens at one of a pair listener's second addresses whenever the pair asks for it.
    [[nodiscard]] runtime::Task<void> keep_second_address(Bound* bound);
    // Ends a pair listener's connections while it admits no new ones. Their requests may be waiting
    // for a standby that has taken over.
    [[nodiscard]] runtime::Task<void> release_pair_clients(ListenerConfig config);
    void close_listeners();
    void disconnect(Connection& connection);
    void admit(const Bound& bound, std::unique_ptr<runtime::Stream> stream);
    void serve_connection(std::uint64_t number);
    // Gives a connection the slot that fits what it has shown of itself, or closes it.
    void review_slot(std::uint64_t number);
    void evict(std::uint64_t number, std::string_view limit);
    void note_refusal(const runtime::Peer& peer, std::string_view limit);
    // Names the limit that one more client would exceed. Empty: there is none.
    [[nodiscard]] std::string_view limit_reached(const std::string& ip, bool needs_login) const;
    // Charges the address's connection_creation_rate. Zero: it is within that quota.
    [[nodiscard]] Duration throttle_time(const ListenerConfig& listener, const std::string& ip);
    // The delay keeps a throttled client from returning at once.
    void close_after(Duration delay, std::shared_ptr<runtime::Stream> stream);

    std::function<void(std::uint64_t connection)> closed_ = [](std::uint64_t) {};
    runtime::World& world_;
    const BrokerConfig& config_;
    runtime::Log log_;
    ServerFigures figures_;
    ServerPorts ports_;
    LineBudget refusals_;
    std::size_t delayed_ = 0;  // connections that wait for their end
    ConnectionSlots slots_{config_.limits};
    ByteBudget budget_;
    runtime::TaskGroup tasks_;
    ConnectionShared shared_;
    runtime::Event closed_one_;
    std::vector<std::unique_ptr<Bound>> bound_;
    std::vector<std::unique_ptr<Bound>> second_addresses_;  // their listeners are null while closed
    bool is_closing_ = false;
    std::map<std::uint64_t, std::shared_ptr<Connection>> connections_;  // ordered by arrival
    std::uint64_t next_number_ = 1;
};

}  // namespace sealane::broker
