#pragma once
// Rights: what a principal may do beside what access rules say. They follow from its name and from
// how it proved the name: whoever may ALTER the cluster can make a password for any name, so nobody
// becomes a mirror by a password or token, and a node only as accepts_as_node() allows.

#include "broker/api/registry.hpp"
#include "broker/api/request_context.hpp"
#include "broker/config/broker_config.hpp"

#include <algorithm>

namespace sealane::broker {

enum class Proof : std::uint8_t {
    kConnection,  // a certificate; on plain listeners that nobody asked
    kSecret,      // SASL: a password or a token
};

struct Rights {
    bool private_apis = false;  // may use keys of 1000 and up
    bool super_user = false;    // no access rule is asked and no quota holds; also of nodes
    bool node = false;          // may do what only the cluster's nodes do
    friend bool operator==(const Rights&, const Rights&) = default;
};

[[nodiscard]] inline Rights rights_of(
    const BrokerConfig& config, std::string_view principal, Proof proof
) {
    if (proof == Proof::kConnection) {
        const bool node = config.may_act_as_broker(principal);
        return {config.may_use_private_apis(principal), node, node};
    }
    const bool listed =
        std::ranges::find(config.super_users, principal) != config.super_users.end();
    return {listed, listed, false};
}

// Those that a request came with.
[[nodiscard]] inline Rights rights_of(const BrokerConfig& config, const RequestContext& context) {
    const auto listener =
        std::ranges::find(config.listeners, context.listener, &ListenerConfig::name);
    const bool by_secret = listener != config.listeners.end() && listener->sasl.has_value();
    return {
        context.private_apis,
        context.cluster_action,
        context.node || (context.cluster_action && (context.trusted || !by_secret))
    };
}

// A cluster without TLS cannot tell its operator from other clients, so there it is every client
// that may order a failover.
[[nodiscard]] inline bool is_operator(const BrokerConfig& config, const RequestContext& context) {
    return context.cluster_action ||
           (context.principal == "User:ANONYMOUS" && context.private_apis &&
            !config.authorizer.is_viewer(context.principal));
}

// Nodes that a server.properties configures begin their client ids with this text.
inline constexpr std::string_view kNodeClientId = "sealane-node-";

// Whether a peer that introduces itself as a node is accepted as one, though it has no certificate
// of a node. The client id proves nothing: it only keeps ordinary clients of the same listener
// under their quotas. `mechanism` is the one that the peer logged in with, if any.
[[nodiscard]] bool accepts_as_node(
    const BrokerConfig& config,
    std::string_view listener,
    std::string_view principal,
    std::optional<SaslMechanism> mechanism
);

// Whether the request comes from a node of the cluster, and not only from a super user. Without
// broker.principals, only the client id tells the two apart.
[[nodiscard]] bool is_from_node(const BrokerConfig& config, const RequestContext& context);

// Whether a controller listener serves this API. Of Fetch it serves only the metadata log.
[[nodiscard]] bool is_served_by_controllers(const ApiEntry& api, std::int16_t key);

// Whether `api` may be used with them at all.
[[nodiscard]] inline bool may_use(const ApiEntry& api, std::int16_t key, const Rights& rights) {
    // Between nodes, but also how tools end a transaction that hangs.
    const bool for_tools = kafka::ApiKey{key} == kafka::ApiKey::kWriteTxnMarkers;
    return api.allows(rights.private_apis, rights.node || (for_tools && rights.super_user));
}

}  // namespace sealane::broker
