#pragma once
// Decides which clients may produce to the topic that records drills, or delete it.

#include "broker/api/request_context.hpp"
#include "broker/config/broker_config.hpp"

namespace sealane::broker {

[[nodiscard]] inline bool is_unauthenticated(const RequestContext& context) {
    return context.principal == "User:ANONYMOUS";
}

// A cluster without TLS cannot tell its operator from other clients. If those may order a
// failover, they may also record a drill.
[[nodiscard]] inline bool may_record_drills(
    const BrokerConfig& config, const RequestContext& context
) {
    if (!config.audit_enable || context.cluster_action) return true;
    return is_unauthenticated(context) && context.private_apis &&
           !config.authorizer.is_viewer(context.principal);
}

}  // namespace sealane::broker
