#pragma once
// What the planner knows, from three sides: the file, the applied revision, and what runs.

#include "topology/cluster/cluster_state.hpp"

#include <set>

namespace sealane::topology {

using BrokerIds = std::set<BrokerId>;

enum class Presence : std::uint8_t { kUnreachable, kStopped, kRunning };
// What separates a process from the file. kRetirement: only the applied revision has the process.
enum class Need : std::uint8_t { kNothing, kKeys, kReload, kRestart, kRetirement };
// kUnconfigured: the host has data but no configuration, as after a move of the disk.
enum class BrokerData : std::uint8_t { kNone, kUnconfigured, kOwn };

struct ProcessFacts {
    std::string name;
    std::string host;
    std::string cluster;  // empty for a mirror
    std::string domain;
    Presence presence = Presence::kUnreachable;
    Need need = Need::kNothing;
    bool has_new_certificates = false;
    bool is_skipped = false;   // the operator has said that its host is down
    bool was_retired = false;  // by the applied revision

    bool is_former_witness = false;  // a mirror that is the witness of a link, but not in the file

    BrokerId id = kNoBroker;
    BrokerData data = BrokerData::kNone;
    bool is_single = false;           // its host configures it without a quorum of several nodes
    BrokerIds configured_voters;      // in the host's file
    std::set<std::string> addresses;  // that the topology file advertises for it

    [[nodiscard]] bool is_wanted() const { return need != Need::kRetirement; }
    [[nodiscard]] bool runs() const { return presence == Presence::kRunning; }
    [[nodiscard]] bool is_reachable() const { return presence != Presence::kUnreachable; }
    [[nodiscard]] std::string label() const { return name + " on " + host; }
};

// kStandby and kWitness can be rebuilt from a primary that responds.
enum class SiteRole : std::uint8_t { kOther, kPrimary, kStandby, kWitness };

struct ClusterFacts {
    std::string name;
    BrokerIds voters;   // of the file; empty if the cluster has left it
    BrokerIds applied;  // the brokers of the applied revision
    std::optional<ClusterState> state;
    SiteRole role = SiteRole::kOther;  // in a pair of which a cluster stays in the file
    bool is_changing_voters = false;   // an earlier deployment has not finished that
};

// A pair of the file, or one that only its clusters still have.
struct PairEdit {
    std::string name;
    bool is_reordered = false;  // the file swaps its clusters, and it has served clients
    // A cluster that would start empty, and the other one, which still hears its predecessor.
    std::optional<std::pair<std::string, std::string>> live_twin = {};
    bool lacks_other_cluster = false;  // it has left the file, and one cluster is out of reach
};

// A change of the terms on which sites decide who the primary is. If only some of them got it,
// writes could stop, or two clusters could accept them.
struct JointChange {
    enum class Kind : std::uint8_t { kNewTerms, kDissolution };
    Kind kind = Kind::kNewTerms;
    std::string what;
    std::set<std::string> clusters;
    std::set<std::string> domains;
    std::string obstacle;  // empty unless one of the clusters runs and does not respond

    [[nodiscard]] bool involves(const ProcessFacts& one) const {
        return one.cluster.empty() ? domains.contains(one.domain) : clusters.contains(one.cluster);
    }
};

struct Situation {
    std::vector<ProcessFacts> processes;
    std::vector<ClusterFacts> clusters;
    std::vector<JointChange> joint_changes;  // at most one is a dissolution
    std::vector<PairEdit> pairs;
    std::vector<std::string> conflicts;  // of the file with stored links, data and CAs
};

}  // namespace sealane::topology
