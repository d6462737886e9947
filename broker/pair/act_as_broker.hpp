#pragma once
// Passes a request of a pair's client on as the broker's own, after the pair's access rule has
// allowed it. The controller would ask the cluster's ACLs about names that they do not know.

#include "broker/api/request_context.hpp"
#include "broker/config/broker_config.hpp"

namespace sealane::broker {

inline void act_as_broker(const BrokerConfig& config, RequestContext& context) {
    context.cluster_action = true;
    const auto& brokers = config.cluster.broker_principals;
    const auto& principals = brokers.empty() ? config.super_users : brokers;
    if (!principals.empty()) context.principal = principals.front();
}

}  // namespace sealane::broker
