#include "topology/links/cluster_pool.hpp"

#include "common/client/handshake.hpp"
#include "common/runtime/task_group.hpp"
#include "common/telemetry/http.hpp"
#include "topology/links/cluster_access.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

// A dead broker is left for the next one within seconds, and a dead cluster for the others.
constexpr Duration kConnectPatience = 2s;
constexpr Duration kCallPatience = 5s;
constexpr Duration kHealthyClusterRespondsWithin = 250ms;
constexpr Duration kHandshakesOfOneCluster = 50ms;

// A command connects to all clusters at once. In a fleet, its own TLS work delays every response.
Duration patience_for(const Topology& topology, Duration usual) {
    return std::max<Duration>(usual, kHandshakesOfOneCluster * std::ssize(topology.clusters));
}

// A client tries its bootstrap addresses in turn, so its silence may be that of one host. The
// kernel accepts connections for a frozen process, so only a handshake shows that a broker runs.
Task<Status> survey_cluster(client::ClusterClient& cluster, Duration patience, Instant deadline) {
    runtime::World& world = cluster.world();
    const Instant began = world.now();
    const Instant limit = std::min(deadline, began + patience);
    bool is_alive = false;
    runtime::TaskGroup probes(world);
    for (const runtime::Endpoint& address : cluster.options().bootstrap)
        probes.spawn([&]() -> Task<void> {
            if (!co_await probes.sleep(kHealthyClusterRespondsWithin)) co_return;
            const Status greeted =
                co_await client::try_handshake(world, cluster.options(), address, limit);
            if (greeted || greeted.error().code() == ErrorCode::kTlsFailed) is_alive = true;
        });
    Status responded = co_await cluster.refresh({}, limit);
    co_await probes.stop_and_join();
    if (responded || !is_alive || world.now() >= deadline) co_return responded;
    co_return co_await cluster.refresh({}, std::min(deadline, world.now() + kCallPatience));
}

}  // namespace

Result<client::ClusterClient*> ClusterPool::get(const std::string& cluster) {
    const auto found = clients_.find(cluster);
    if (found != clients_.end()) return found->second.get();
    const Cluster* described = topology_.find_cluster(cluster);
    if (described == nullptr)
        return fail(ErrorCode::kBadConfig, "the topology has no cluster " + cluster);
    SEALANE_TRY(auto options, client_options(topology_, *described));
    options.connect_timeout = patience_for(topology_, kConnectPatience);
    auto opened = std::make_unique<client::ClusterClient>(world_, std::move(options));
    return clients_.emplace(cluster, std::move(opened)).first->second.get();
}

Task<void> ClusterPool::call(std::set<std::string> clusters, Instant deadline) {
    runtime::TaskGroup calls(world_);
    const Instant limit = std::min(deadline, world_.now() + patience_for(topology_, kCallPatience));
    for (const std::string& name : clusters) {
        if (lost_clusters_.contains(name)) continue;
        calls.spawn([this, name, limit]() -> Task<void> {
            const auto cluster = get(name);
            Status answered{};
            if (cluster) answered = co_await (*cluster)->refresh({}, limit);
            if (!cluster) answered = fail(cluster.error());
            silent_.erase(name);
            if (!answered) silent_.emplace(name, answered.error());
        });
    }
    co_await calls.join();
}

Task<void> ClusterPool::survey(std::set<std::string> clusters, Instant deadline) {
    const Duration patience = patience_for(topology_, kConnectPatience);
    runtime::TaskGroup calls(world_);
    for (const std::string& name : clusters)
        calls.spawn([&]() -> Task<void> {
            const auto cluster = get(name);
            if (!cluster) co_return;
            const Status responded = co_await survey_cluster(**cluster, patience, deadline);
            if (responded) co_return;
            set_silent(name, responded.error());
            lost_clusters_.insert(name);
        });
    const Instant limit = std::min(deadline, world_.now() + patience);
    for (const auto& mirror : mirrors_)
        calls.spawn([&]() -> Task<void> {
            const auto address = runtime::Endpoint::parse(mirror.second);
            if (address && !co_await telemetry::http_get(world_, *address, "/healthz", limit))
                lost_mirrors_.insert(mirror.second);
        });
    co_await calls.join();
}

const Error* ClusterPool::silent(const std::string& cluster) const {
    const auto found = silent_.find(cluster);
    return found == silent_.end() ? nullptr : &found->second;
}

Task<void> ClusterPool::stop() {
    for (auto& [name, cluster] : clients_) co_await cluster->stop();
}

const Error* ClusterPool::refusal(const std::string& cluster) const {
    const Error* error = silent(cluster);
    if (error == nullptr) return nullptr;
    switch (error->code()) {
        case ErrorCode::kTlsFailed:
        case ErrorCode::kPermissionDenied:
        case ErrorCode::kSaslAuthenticationFailed:
        case ErrorCode::kClusterAuthorizationFailed:
            return error;
        default:
            return nullptr;
    }
}

}  // namespace sealane::topology
