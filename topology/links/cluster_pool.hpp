#pragma once
// Access to the clusters and mirror processes of one topology.

#include "common/client/cluster_client.hpp"
#include "topology/model/topology.hpp"

#include <map>
#include <memory>
#include <set>
#include <string>

namespace sealane::topology {

// The admin address (host:port) of each domain's mirror process, as far as it is known.
using MirrorAddresses = std::map<std::string, std::string>;

// Opens the client of a cluster when it is first needed.
class ClusterPool {
 public:
    ClusterPool(runtime::World& world, const Topology& topology, MirrorAddresses mirrors = {})
        : world_(world), topology_(topology), mirrors_(std::move(mirrors)) {}
    [[nodiscard]] runtime::World& world() { return world_; }
    [[nodiscard]] const Topology& topology() const { return topology_; }
    [[nodiscard]] const MirrorAddresses& mirrors() const { return mirrors_; }
    [[nodiscard]] Result<client::ClusterClient*> get(const std::string& cluster);
    // Opens a cluster with these options instead of the topology's. Call it before get().
    void open(const std::string& cluster, client::ClientOptions options) {
        clients_[cluster] = std::make_unique<client::ClusterClient>(world_, std::move(options));
    }
    // For a mirror process that has restarted at another address.
    void set_mirror(const std::string& domain, std::string address) {
        mirrors_[domain] = std::move(address);
    }
    // Asks all of them at once whether they answer, each for a few seconds at most; those that do
    // not are silent() until the next call.
    [[nodiscard]] runtime::Task<void> call(std::set<std::string> clusters, Instant deadline);
    // For a status command. Gives up on the clusters and mirrors that send no response within 2 s.
    // They are not called again, so a lost site costs that time once. A cluster with a broker that
    // completes a handshake gets as long as in call(). Both wait longer in a large fleet. If the
    // others or this process are slow too, those that timed out get a second, longer attempt.
    [[nodiscard]] runtime::Task<void> survey(std::set<std::string> clusters, Instant deadline);
    // Returns null unless survey() has given up on the cluster.
    [[nodiscard]] const Error* given_up(const std::string& cluster) const {
        return lost_clusters_.contains(cluster) ? silent(cluster) : nullptr;
    }
    [[nodiscard]] bool has_given_up_mirror(const std::string& address) const {
        return lost_mirrors_.contains(address);
    }
    [[nodiscard]] bool has_given_up_any() const { return !lost_clusters_.empty(); }
    // For a caller that has watched the cluster itself.
    void set_silent(const std::string& cluster, Error why) {
        silent_.insert_or_assign(cluster, std::move(why));
    }
    // Why the cluster did not answer; null: it did, or was not called.
    [[nodiscard]] const Error* silent(const std::string& cluster) const;
    // The same if the cluster runs and refuses the operator, for example because a certificate has
    // expired. Unlike silence, a refusal shows that the cluster is alive.
    [[nodiscard]] const Error* refusal(const std::string& cluster) const;
    [[nodiscard]] bool may_be_down(const std::string& cluster) const {
        return silent(cluster) != nullptr && refusal(cluster) == nullptr;
    }
    [[nodiscard]] runtime::Task<void> stop();

 private:
    runtime::World& world_;
    const Topology& topology_;
    MirrorAddresses mirrors_;
    std::map<std::string, std::unique_ptr<client::ClusterClient>> clients_;
    std::map<std::string, Error> silent_;
    std::set<std::string> lost_clusters_;
    std::set<std::string> lost_mirrors_;
};

}  // namespace sealane::topology
