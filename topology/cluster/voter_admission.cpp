#include "topology/cluster/voter_admission.hpp"

#include "common/client/admin_cluster.hpp"

#include <algorithm>

namespace sealane::topology {

runtime::Task<Status> admit_voter(
    client::ClusterClient& cluster, const ClusterState& state, BrokerId broker, Instant deadline
) {
    const QuorumState& quorum = *state.quorum;
    const std::string name = "broker " + std::to_string(broker.value);
    const auto observer = std::ranges::find(quorum.observers, broker, &QuorumNode::id);
    const ClusterBroker* registered = state.broker(broker);
    if (observer == quorum.observers.end() || registered == nullptr || registered->fenced) {
        co_return fail(
            ErrorCode::kVoterNotFound,
            name + " does not follow the metadata log; start it first: sealane cluster info " +
                state.access
        );
    }
    SEALANE_CO_TRY(const auto address, runtime::Endpoint::parse(registered->address));
    kafka::AddRaftVoterRequest request;
    request.cluster_id = std::nullopt;
    const auto left = deadline - cluster.world().now();
    request.timeout_ms = static_cast<std::int32_t>(std::max<std::int64_t>(1, to_ms(left)));
    request.voter_id = broker;
    request.voter_directory_id = observer->directory;
    auto& listener = request.listeners.emplace_back();
    listener.name = quorum.listener.empty() ? "tls" : quorum.listener;
    listener.host = address.host;
    listener.port = address.port;
    client::ClusterAdmin admin(cluster);
    SEALANE_CO_CHECK(co_await admin.add_voter(std::move(request), deadline));
    co_return Status{};
}

}  // namespace sealane::topology
