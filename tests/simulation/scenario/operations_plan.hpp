#pragma once
// Everything that a run of the scenario `operations` does, drawn from the seed before it starts.
// Steps name teams and topics, never clusters, so the rest of a plan keeps its meaning when
// shrinking leaves a step out.

#include "tests/simulation/scenario/replicated_plan.hpp"

#include <string>
#include <vector>

namespace sealane::simulation {

// A team owns the topics and groups named "<team>.*", and has a replica link in each direction
// between the clusters alpha and beta.
[[nodiscard]] inline std::string team_of(const std::string& name) {
    return name.substr(0, name.find('.'));
}
[[nodiscard]] inline std::string replica_link(const std::string& team, const std::string& from) {
    return team + "-from-" + from;
}
[[nodiscard]] inline std::string other_side(const std::string& cluster) {
    return cluster == "alpha" ? "beta" : "alpha";
}
// The topics that exist from the start and are never deleted.
[[nodiscard]] inline std::string log_topic(const std::string& team) {
    return team + ".logs";
}
[[nodiscard]] inline std::string compacted_topic(const std::string& team) {
    return team + ".table";
}
// The cluster `edge` is aggregated into this topic of the pair.
inline constexpr const char* kEdgeTopic = "a.edge";
// The cluster `region` aggregates the pair's topics that begin so.
inline constexpr const char* kRegionTopics = "a.logs";

// One thing that an administrator does on an ordinary day.
struct Work {
    enum class Kind : std::uint8_t {
        kCreate,     // value: partitions
        kGrow,       // by one partition
        kDelete,     // value 1: the standby's copy is deleted right away, else later
        kRecreate,   // value: partitions
        kConfigure,  // value 0: back to the default
        kGrant,
        kRevoke,
        kResetGroup,  // value: percent of the log's length
        kWrite,
        kWriteToStandby,  // by mistake, to a new topic
    };
    Kind kind = Kind::kWrite;
    std::size_t number = 0;  // in --without
    std::string topic;
    std::string name;  // of the setting, principal or group
    std::int64_t value = 0;
    Duration pause{};  // before it
};
[[nodiscard]] std::string to_string(const Work& work);

// Work, one recovery operation, and more work. A quiet moment follows each round.
struct Round {
    enum class Kind : std::uint8_t {
        kNone,
        kSwitchover,
        kFailover,
        kFailoverAndBack,  // the new primary is abandoned before the old one has rejoined
        kRehearsal,
        kProbeFailoverDrill,
        kSwitchoverDrill,
    };
    // What happens to the first team's primary before a failover.
    enum class Outage : std::uint8_t { kNone, kBrokersKilled, kSiteKilled, kIsolated };
    Kind kind = Kind::kNone;
    std::size_t number = 0;  // in --without
    std::vector<std::string> teams;
    Outage outage = Outage::kNone;
    Duration outage_lasts{};
    std::vector<Work> before;
    std::vector<Work> during;
    std::vector<Work> after;  // before the rejoin
    std::vector<Work> during_rejoin;
    std::vector<std::pair<std::size_t, Fault>> faults;  // numbered; times count from the round
    // Whether the trial at the quiet moment rejoins between its two failovers.
    bool trial_rejoins = false;
};

struct OperationsClient {
    enum class Kind : std::uint8_t {
        kWriter,
        kTransactional,
        kCompacting,
        kStaysAtAlpha,
        kStaysAtBeta,
        kEdgeWriter,
        kGroup,
    };
    Kind kind = Kind::kWriter;
    std::string name;  // begins with its team
};

struct OperationsPlan {
    std::vector<std::string> teams;
    int brokers = 1;  // of alpha and of beta
    bool has_region = false;
    bool has_edge = false;
    std::vector<OperationsClient> clients;
    std::vector<Round> rounds;

    [[nodiscard]] std::string topology_file() const;
    void omit(const Omissions& omissions);
    // One line for each step, numbered as Omissions does.
    [[nodiscard]] std::vector<std::string> describe() const;
};

// An entry of `clusters`, in a domain and a datacenter of its name. Its hosts are <name><id>.
[[nodiscard]] std::string cluster_entry(const std::string& name, int brokers);

// The hosts from which recovery operations and everyday work are run.
inline constexpr const char* kOperatorHost = "operator";
inline constexpr const char* kAdminHost = "admin";

// `brokers`: 0 lets the seed decide.
[[nodiscard]] OperationsPlan draw_operations(std::uint64_t seed, int brokers, bool faults);

}  // namespace sealane::simulation
