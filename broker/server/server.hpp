#pragma once
// Server: the listeners and the connections they accepted. start() binds every listener or none;
// serve() begins accepting; stop() answers what is in flight for a short while, then closes.

#include "broker/config/broker_config.hpp"
#include "broker/server/client_table.hpp"
#include "broker/server/connection.hpp"
#include "common/runtime/metrics.hpp"

#include <functional>
#include <map>
#include <set>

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
    // Bounds connections by their share of the file descriptors. Beyond `clients`, up to `nodes`
    // more are accepted, and closed after 2 s unless they come from another node. Nodes and clients
    // may share a listener, so only a request tells them apart.
    void limit_descriptors(std::size_t clients, std::size_t nodes) {
        client_descriptors_ = clients;
        node_descriptors_ = nodes;
    }
    [[nodiscard]] bool is_out_of_descriptors() const {
        return descriptors() >= client_descriptors_;
    }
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
    [[nodiscard]] std::size_t descriptors() const { return connections_.size() + delayed_; }
    // Closes the oldest provisional client if all descriptors are taken. False: there is none.
    [[nodiscard]] bool find_descriptor();
    void keep_only_if_node(std::uint64_t number);
    bool close_if_client(std::uint64_t number);
    void stop_counting_nodes(const std::string& ip);
    // Nothing: it is welcome. Else the limit that it is over.
    [[nodiscard]] std::string_view limit_reached(const Bound& bound, const std::string& ip) const;
    // An address that connects too often: closed after a while, so that it does not come at once.
    // Not where the cluster's nodes meet, if clients have another listener.
    [[nodiscard]] bool delays(
        const Bound& bound, const std::string& ip, std::unique_ptr<runtime::Stream>& stream
    );

    std::function<void(std::uint64_t connection)> closed_ = [](std::uint64_t) {};
    runtime::World& world_;
    const BrokerConfig& config_;
    runtime::Log log_;
    ServerFigures figures_;
    ServerPorts ports_;
    LineBudget refusals_;
    std::size_t delayed_ = 0;  // connections that wait for their end
    std::size_t client_descriptors_ = SIZE_MAX;
    std::size_t node_descriptors_ = 0;
    std::set<std::uint64_t>
        provisional_;  // connections that were accepted beyond the clients' share
    ByteBudget budget_;
    runtime::TaskGroup tasks_;
    ConnectionShared shared_;
    runtime::Event closed_one_;
    std::vector<std::unique_ptr<Bound>> bound_;
    std::vector<std::unique_ptr<Bound>> second_addresses_;  // their listeners are null while closed
    bool is_closing_ = false;
    std::map<std::uint64_t, std::shared_ptr<Connection>> connections_;  // ordered by arrival
    std::map<std::string, std::set<const Connection*>> per_ip_;
    std::uint64_t next_number_ = 1;
};

}  // namespace sealane::broker
