#pragma once
// Everything that a run of a scenario with a pair does, drawn from the seed before it starts.
// Rounds name roles, never clusters, so the rest of a plan keeps its meaning when shrinking leaves
// one out.

#include "tests/simulation/scenario/operations_plan.hpp"
#include "tests/simulation/scenario/topology_sites.hpp"

namespace sealane::simulation {

enum class PairMode : std::uint8_t {
    kAsynchronous,
    kSynchronous,   // it never degrades, and the operator fails over
    kAutomatic,     // synchronous, with the cluster `region` as its witness
    kWithFar,       // one of these three, drawn from the seed, with the far standby `far`
    kLostServices,  // automatic, and a lost site takes name servers and the time server with it
};

// The pair `shop` consists of the clusters alpha and beta.
inline constexpr const char* kOrdersTopic = "shop.orders";      // `region` aggregates it
inline constexpr const char* kPaymentsTopic = "shop.payments";  // written in transactions
inline constexpr const char* kFedTopic = "shop.edge";           // aggregated from `edge`
inline constexpr const char* kLinkedTopic = "misc.notes";       // of two links beside the pair
inline constexpr std::int32_t kPairPartitions = 2;
inline constexpr Duration kDegradeAfter = 3s;

struct PairRound {
    enum class Kind : std::uint8_t {
        kNone,
        kSwitchover,
        kSiteSwitchover,
        kRehearsal,
        kDrill,  // of a switchover
        kLosePrimary,
        kLoseStandby,
        kLoseWitness,
        kCutLine,        // between the two clusters of the pair
        kFarSwitchover,  // and back
        kFarFailover,    // while the far site is cut off from the pair, and back
    };
    enum class Loss : std::uint8_t {
        kKilled,
        kPaused,
        kIsolated,
        kReachedByClients,  // isolated from everything else
        // The site half fails. These happen only to the primary of a pair with automatic failover.
        kFullDisks,
        kHungDisks,
        kOneBrokerLeft,
        kFlapping,
    };
    Kind kind = Kind::kNone;
    std::size_t number = 0;  // in --without
    Loss loss = Loss::kKilled;
    Duration lasts{};              // of the loss
    Duration interrupted_after{};  // the operator's command is killed then, and rerun; 0: never
    NumberedFaults faults;         // with any, no limit on pauses is promised
    std::optional<NameServers> name_servers = {};  // during the round; clocks drift then too
};

struct ContinuityPlan {
    PairMode mode = PairMode::kAsynchronous;
    int brokers = 1;  // of alpha and of beta
    int mirrors = 1;  // likewise
    bool has_aggregate = false;
    bool has_edge = false;
    bool has_links = false;
    bool has_far = false;
    // writer-N writes partition N, and txn-1 has an epoch for each transaction.
    std::set<std::string> clients;
    std::vector<PairRound> rounds;

    [[nodiscard]] std::vector<std::string> sites() const;
    // The brokers and mirrors of a site.
    [[nodiscard]] std::vector<std::string> hosts_of(const std::string& site) const;
    [[nodiscard]] std::string topology_file() const;
    // One line for each step, numbered as Omissions does.
    [[nodiscard]] std::vector<std::string> describe() const;
};

[[nodiscard]] ContinuityPlan draw_continuity(
    std::uint64_t seed, PairMode mode, const ScenarioOptions& options
);

}  // namespace sealane::simulation
