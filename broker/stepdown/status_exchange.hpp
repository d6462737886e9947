#pragma once
// StatusExchange: exchanges NodeStatus with every other node once a second. It uses the
// inter-broker listener, as followers do, and a voter's own address if that is missing or fails.
// Nothing here waits for the disk or the controller.

#include "broker/api/services.hpp"
#include "broker/peers/peers.hpp"
#include "broker/stepdown/node_view.hpp"

#include <functional>
#include <map>

namespace sealane::broker {

class StatusExchange {
 public:
    StatusExchange(
        Services& services, PeerOptions options, std::function<kafka::NodeStatus()> own_status
    );
    void register_api(ApiRegistry& registry);
    void set_listener(std::string inter_broker) { listener_ = std::move(inter_broker); }
    // Starts the exchange with nodes that have joined the cluster since the last call.
    void add_new_nodes();
    [[nodiscard]] runtime::Task<void> stop();

    [[nodiscard]] NodeViews views() const;
    // The active brokers that this broker has failed to reach for a session timeout.
    [[nodiscard]] std::vector<BrokerId> unreachable() const;
    // The brokers whose requests have arrived lately, including this one.
    [[nodiscard]] std::int32_t count_callers() const;
    // When another broker last reached the inter-broker listener. Empty if none ever has.
    [[nodiscard]] std::optional<Instant> last_reached() const { return last_reached_; }

 private:
    struct Peer {
        std::optional<kafka::NodeStatus> status;
        Instant heard_at;
        bool refuses = false;
        // The rest is about its inter-broker listener.
        std::optional<Instant> reached_at;
        std::optional<Instant> called_at;  // its last request
        std::optional<Instant> failing_since;
        bool is_unreachable = false;
    };

    [[nodiscard]] runtime::Task<void> poll_broker(BrokerId id);
    [[nodiscard]] runtime::Task<void> poll_voter(BrokerId id);
    // Returns whether that node responded.
    [[nodiscard]] runtime::Task<bool> exchange(
        BrokerId id, runtime::Endpoint at, PeerLane lane, std::size_t padding
    );
    [[nodiscard]] std::optional<runtime::Endpoint> broker_address(BrokerId id) const;
    [[nodiscard]] NodeView roles_of(BrokerId id) const;
    void on_request(const RequestContext& context, kafka::NodeStatus status);

    Services& services_;
    runtime::World& world_;
    std::function<kafka::NodeStatus()> own_status_;
    std::string listener_;
    Peers connections_;               // separate, so that a timeout here breaks no other request
    std::map<BrokerId, Peer> peers_;  // entries are never removed
    std::optional<Instant> last_reached_;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::broker
