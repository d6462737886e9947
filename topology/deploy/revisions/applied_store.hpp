#pragma once
// Every host keeps a copy of the applied topology in /etc/sealane/applied, where it can be read
// while no cluster has a quorum. A cluster in Kubernetes keeps one in its metadata. The newest copy
// counts.

#include "common/runtime/task_group.hpp"
#include "topology/deploy/revisions/applied_topology.hpp"

namespace sealane::topology {

// The copy that a deployment of another name has stored on a host.
struct NeighborRecord {
    std::string name;
    // The units that it runs there. If it calls the host by another name, those on all its hosts.
    std::set<std::string> units;
    bool knows_host_name = false;
    bool is_later = false;        // than this deployment's copy, or the host has none
    bool is_former_name = false;  // the file has all its processes and links

    [[nodiscard]] bool has_taken(const std::string& unit) const {
        return is_later && knows_host_name && units.contains(unit);
    }
};

struct HostRecord {
    std::string machine;  // equal for two names of one host
    std::string digest;   // of its copy
    std::int64_t serial = 0;
    // The units that another deployment of the same name runs there, according to the host's copy.
    std::set<std::string> foreign_units = {};
    bool is_shared = false;  // that deployment keeps one of them, so its copy stays too
    // The name of each unit's process. A host that has missed a revision keeps the earlier names.
    std::map<std::string, std::string> process_names = {};
    std::vector<NeighborRecord> neighbors = {};
};

struct AppliedCopies {
    AppliedTopology newest;
    std::map<std::string, HostRecord> hosts;  // that have answered
    std::map<std::string, Error> silent;
    std::vector<std::string> damaged;              // hosts and clusters whose copy cannot be read
    std::map<std::string, std::int64_t> clusters;  // that have answered, with their copies' serials
};

// Asks `hosts`, and then the other hosts that the newest copy names, except the `forgotten` ones.
// `places` has the file's processes, sites, links and CAs. Copies of other deployments do not
// count.
[[nodiscard]] runtime::Task<AppliedCopies> read_applied(
    OperationContext context,
    const Topology& topology,
    const AppliedTopology& places,
    std::set<std::string> hosts,
    std::set<std::string> forgotten
);

// The exclusive right to change a deployment. It is a lease from a majority of up to five hosts, so
// that the lock of a killed command expires.
class DeploymentLock {
 public:
    DeploymentLock(OperationContext context, const Topology& topology, const AppliedCopies& seen);

    // Fails if another command holds the lock, or has stored something since `seen` was read.
    // release() must follow, also after a failure.
    [[nodiscard]] runtime::Task<Status> acquire();
    [[nodiscard]] runtime::Task<void> release();
    // Fails once the lease could not be renewed.
    [[nodiscard]] Status check() const;
    // Writes to all hosts and clusters that had answered, and gives the mirrors their rosters.
    // Fails if no host has stored it, or if a cluster or the host of a new roster has not.
    [[nodiscard]] runtime::Task<Status> store(AppliedTopology applied);

 private:
    [[nodiscard]] runtime::Task<Status> request_lease();

    OperationContext context_;
    const Topology& topology_;
    const AppliedCopies& seen_;
    std::vector<std::string> grantors_;
    std::string holder_;
    std::int64_t serial_;
    Instant expires_;
    runtime::TaskGroup renewals_;
};

}  // namespace sealane::topology
