#include "topology/links/cluster_pool.hpp"

#include "common/runtime/task_group.hpp"
#include "topology/links/cluster_access.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

// A dead broker is left for the next one within seconds, and a dead cluster for the others.
constexpr Duration kConnectPatience = 2s;
constexpr Duration kCallPatience = 5s;

}  // namespace

Result<client::ClusterClient*> ClusterPool::get(const std::string& cluster) {
    const auto found = clients_.find(cluster);
    if (found != clients_.end()) return found->second.get();
    const Cluster* described = topology_.find_cluster(cluster);
    if (described == nullptr)
        return fail(ErrorCode::kBadConfig, "the topology has no cluster " + cluster);
    SEALANE_TRY(auto options, client_options(topology_, *described));
    options.connect_timeout = kConnectPatience;
    auto opened = std::make_unique<client::ClusterClient>(world_, std::move(options));
    return clients_.emplace(cluster, std::move(opened)).first->second.get();
}

Task<void> ClusterPool::call(std::set<std::string> clusters, Instant deadline) {
    runtime::TaskGroup calls(world_);
    const Instant limit = std::min(deadline, world_.now() + kCallPatience);
    for (const std::string& name : clusters) {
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
