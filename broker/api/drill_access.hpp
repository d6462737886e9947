#pragma once
// Decides which clients may produce to the topic that records drills, or delete it.

#include "broker/api/rights.hpp"
#include "broker/config/broker_config.hpp"

namespace sealane::broker {

[[nodiscard]] inline bool is_unauthenticated(const RequestContext& context) {
    return context.principal == "User:ANONYMOUS";
}

[[nodiscard]] inline bool may_record_drills(
    const BrokerConfig& config, const RequestContext& context
) {
    return !config.audit_enable || is_operator(config, context);
}

}  // namespace sealane::broker
