#pragma once
// Applies controller_mutation_rate (KIP-599) to CreateTopics, CreatePartitions and DeleteTopics.
// The active controller does so with the cluster's quotas, and a pair listener with the pair's.

#include "broker/api/forwarding.hpp"
#include "broker/api/services.hpp"

namespace sealane::broker {

template <class Request>
using MutationHandler = std::function<runtime::Task<ReplyOf<AnyMessage>>(RequestContext, Request)>;

// Passes the topics within the quota to `handler`, whose reply must not be a later one. The others
// get THROTTLING_QUOTA_EXCEEDED. If the request's version lacks that error, all topics are passed
// and the connection is muted instead. Only successful changes are charged.
template <class Request>
[[nodiscard]] runtime::Task<ReplyOf<AnyMessage>> within_mutation_quota(
    Services& services, RequestContext context, Request request, MutationHandler<Request> handler
);

// The controller cannot mute a forwarded request's connection, so the forwarding broker does.
[[nodiscard]] Forwarding::Ports with_mutation_throttle(
    Forwarding::Ports ports, RequestQuotas& quotas
);

}  // namespace sealane::broker
