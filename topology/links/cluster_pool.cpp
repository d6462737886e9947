#include "topology/links/cluster_pool.hpp"

#include "common/client/handshake.hpp"
#include "common/runtime/resolver.hpp"
#include "common/runtime/task_group.hpp"
#include "common/telemetry/http.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/judge/failed_requests.hpp"
#include "topology/links/cluster_access.hpp"
#include "topology/model/quorum.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

// A dead broker is left for the next one within seconds, and a dead cluster for the others.
constexpr ResponseTimeout kConnectPatience{2s};
constexpr ResponseTimeout kCallPatience{5s};
constexpr Duration kHandshakesOfOneCluster = 50ms;

// A command connects to all clusters at once. In a fleet, its own TLS work delays every response.
Duration patience_for(const Topology& topology, Duration usual) {
    return std::max<Duration>(usual, kHandshakesOfOneCluster * std::ssize(topology.clusters));
}

// Slow name servers must not use up the few seconds in which a cluster has to respond. The names of
// the `first` clusters do not queue behind those of a fleet.
Task<void> await_name_servers(
    ClusterPool& pool, const std::set<std::string>& first, Instant deadline
) {
    std::vector<std::string> hosts;
    for (const Cluster& cluster : pool.topology().clusters) {
        const auto earlier = std::ssize(hosts);
        for (const auto& address : cluster.bootstrap) hosts.push_back(address.host);
        for (const Broker& broker : cluster.brokers)
            for (const Listener& listener : broker.listeners)
                if (const auto address = reachable_address(listener))
                    hosts.push_back(address->host);
        if (first.contains(cluster.name.value))
            std::rotate(hosts.begin(), hosts.begin() + earlier, hosts.end());
    }
    for (const auto& [domain, admin] : pool.mirrors())
        if (const auto address = runtime::Endpoint::parse(admin); address && !address->is_unix())
            hosts.push_back(address->host);
    const Instant now = pool.world().now();
    return runtime::resolver_of(pool.world()).warm_up(std::move(hosts), now + (deadline - now) / 2);
}

// A client tries its bootstrap addresses in turn, so its silence may be that of one host. The
// kernel accepts connections for a frozen process, so only a handshake shows that a broker runs.
Task<Status> survey_cluster(
    client::ClusterClient& cluster, Duration patience, Instant deadline, bool& is_alive
) {
    runtime::World& world = cluster.world();
    const Instant began = world.now();
    const Instant limit = std::min(deadline, began + patience);
    runtime::TaskGroup probes(world);
    for (const runtime::Endpoint& address : cluster.options().bootstrap)
        probes.spawn([&]() -> Task<void> {
            // A healthy cluster responds earlier, and gets no second connection.
            if (!co_await probes.sleep(patience / 4)) co_return;
            const Status greeted =
                co_await client::try_handshake(world, cluster.options(), address, limit);
            if (greeted || greeted.error().code() == ErrorCode::kTlsFailed) is_alive = true;
        });
    Status responded = co_await cluster.refresh({}, limit);
    co_await probes.stop_and_join();
    if (responded || !is_alive || world.now() >= deadline) co_return responded;
    co_return co_await cluster.refresh({}, std::min(deadline, world.now() + kCallPatience));
}

// Tells slow from down by comparison. If the others took long to respond, or this process wakes up
// late, the hosts or the network are busy, and a timeout proves nothing.
class ResponsePace {
 public:
    ResponsePace(runtime::World& world, Instant limit)
        : world_(world), began_(world.now()), limit_(limit) {}

    // Returns whether the request has timed out.
    bool note(bool has_responded) {
        if (has_responded) times_.push_back(world_.now() - began_);
        return !has_responded && world_.now() >= limit_;
    }

    Task<void> watch_own_delay(runtime::TaskGroup& tasks) {
        constexpr Duration kTick = 100ms;
        for (Instant before = world_.now(); co_await tasks.sleep(kTick); before = world_.now())
            own_delay_ = std::max(own_delay_, world_.now() - before - kTick);
    }

    // How long a process that runs may need at this pace.
    [[nodiscard]] Duration fair_timeout() {
        constexpr int kSpread = 5;
        std::ranges::sort(times_);
        return kSpread *
               std::max(own_delay_, times_.empty() ? Duration(0) : times_[times_.size() / 2]);
    }

 private:
    runtime::World& world_;
    Instant began_;
    Instant limit_;
    std::vector<Duration> times_;
    Duration own_delay_{0};
};

// What one attempt to reach clusters and mirrors has shown.
struct ContactRound {
    std::map<std::string, Status> clusters;
    std::map<std::string, bool> mirrors;  // by address
    std::set<std::string> late_clusters;
    std::set<std::string> late_mirrors;
    bool has_slow_cluster = false;  // a late one has a broker that has completed a handshake
    Duration fair_timeout{0};
};

Task<ContactRound> contact_all(
    ClusterPool& pool,
    std::set<std::string> clusters,
    std::set<std::string> mirrors,
    Duration patience,
    Instant deadline
) {
    runtime::World& world = pool.world();
    const Instant limit = std::min(deadline, world.now() + patience);
    ContactRound round;
    ResponsePace pace(world, limit);
    runtime::TaskGroup watch(world);
    watch.spawn([&] { return pace.watch_own_delay(watch); });
    runtime::TaskGroup calls(world);
    for (const std::string& name : clusters)
        calls.spawn([&]() -> Task<void> {
            const auto cluster = pool.get(name);
            Status& contact = round.clusters[name];
            bool is_alive = false;
            if (cluster) contact = co_await survey_cluster(**cluster, patience, deadline, is_alive);
            if (!cluster) contact = fail(cluster.error());
            if (!pace.note(contact.has_value())) co_return;
            round.late_clusters.insert(name);
            if (is_alive && !refuses_operator(contact.error())) round.has_slow_cluster = true;
        });
    for (const std::string& mirror : mirrors)
        calls.spawn([&]() -> Task<void> {
            const auto address = runtime::Endpoint::parse(mirror);
            const bool responds =
                address && co_await telemetry::http_get(world, *address, "/healthz", limit);
            round.mirrors[mirror] = responds;
            if (pace.note(responds)) round.late_mirrors.insert(mirror);
        });
    co_await calls.join();
    co_await watch.stop_and_join();
    round.fair_timeout = pace.fair_timeout();
    co_return round;
}

// Returns nothing if the topology does not say how to connect, which ClusterPool::get() reports.
std::optional<client::ClientOptions> survey_options(
    const Topology& topology, const std::string& name, Duration patience
) {
    const Cluster* const cluster = topology.find_cluster(name);
    if (cluster == nullptr) return std::nullopt;
    auto options = client_options(topology, *cluster);
    if (!options) return std::nullopt;
    options->connect_timeout = patience;
    options->one_connection = true;
    return *std::move(options);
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
    co_await await_name_servers(*this, clusters, deadline);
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
    co_await await_name_servers(*this, clusters, deadline);
    const Duration patience = patience_for(topology_, kConnectPatience);
    std::erase_if(clusters, [this](const auto& name) { return lost_clusters_.contains(name); });
    std::set<std::string> opened;
    for (const std::string& name : clusters) {
        auto options = survey_options(topology_, name, patience);
        if (!options || clients_.contains(name)) continue;
        open(name, *std::move(options));
        opened.insert(name);
    }
    std::set<std::string> mirrors;
    for (const auto& [key, address] : mirrors_)
        if (!lost_mirrors_.contains(address)) mirrors.insert(address);
    ContactRound round = co_await contact_all(*this, clusters, mirrors, patience, deadline);
    const Duration longest = std::min(5 * patience, deadline - world_.now());
    const Duration longer =
        round.has_slow_cluster ? longest : std::min(round.fair_timeout, longest);
    if (longer > patience) {
        for (const std::string& name : round.late_clusters) {
            // A client ends each handshake after its connect timeout.
            if (!opened.contains(name)) continue;
            co_await clients_.at(name)->stop();
            open(name, *survey_options(topology_, name, longer));
        }
        const ContactRound second =
            co_await contact_all(*this, round.late_clusters, round.late_mirrors, longer, deadline);
        for (const auto& [name, contact] : second.clusters) round.clusters[name] = contact;
        for (const auto& [address, responds] : second.mirrors) round.mirrors[address] = responds;
    }
    for (const auto& [name, contact] : round.clusters) {
        silent_.erase(name);
        if (contact) continue;
        set_silent(name, contact.error());
        lost_clusters_.insert(name);
    }
    for (const auto& [address, responds] : round.mirrors)
        if (!responds) lost_mirrors_.insert(address);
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
    return error != nullptr && refuses_operator(*error) ? error : nullptr;
}

}  // namespace sealane::topology
