#pragma once
// A request of this node's own to a broker of its cluster, which may be this node.

#include "broker/api/local_call.hpp"
#include "broker/api/services.hpp"
#include "broker/peers/peers.hpp"

namespace sealane::broker {

// One try. It fails with kBrokerNotAvailable if `node` is kNoBroker.
template <class Request>
[[nodiscard]] runtime::Task<Result<typename Request::Response>> call_node(
    Services& services, BrokerId node, PeerLane lane, Request request, Duration timeout
) {
    if (node == kNoBroker) co_return fail(ErrorCode::kBrokerNotAvailable);
    if (node == services.config.node_id)
        co_return co_await local_call(
            {services.registry, node, services.world}, std::move(request)
        );
    co_return co_await services.peers.send(
        node, lane, std::move(request), services.world.now() + timeout
    );
}

}  // namespace sealane::broker
