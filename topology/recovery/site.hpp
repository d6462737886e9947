#pragma once
// Moves every primary out of a datacenter: the switchover or failover of each pair and replica link
// that has a cluster there. All are checked together, and then run side by side. Each keeps its own
// state in its clusters, so the whole may be rerun after an interruption at any point.

#include "topology/recovery/failover.hpp"
#include "topology/recovery/switchover.hpp"

namespace sealane::topology {

struct SiteOrder {
    enum class Kind : std::uint8_t { kSwitchover, kFailover };
    Kind kind = Kind::kSwitchover;
    std::string datacenter;
    FailoverOptions options = {};
    StaleCopies stale = StaleCopies::kRefuse;
    Duration timeout = 30s;              // of each step
    bool is_cluster = false;             // the site is only the cluster that `datacenter` names
    std::vector<std::string> down = {};  // as in check_down_assertion(), for all failovers together

    [[nodiscard]] bool covers(const Topology& topology, const Text& cluster) const;
};

// A pair or a replica link, by the link that leads out of the datacenter.
struct SiteMove {
    enum class State : std::uint8_t {
        kPlanned,
        kMoved,       // by this run
        kElsewhere,   // the link's target was the primary already
        kUninvolved,  // the primary is elsewhere by way of other links, and `reason` names it
        kRefused,     // by its check; nothing was changed
        kHeldBack,    // a switchover that was not started, because another one was refused
        kImmovable,   // the topology gives it no standby to move to
        kUnfinished,  // it was started and has not ended; a rerun resumes it
    };
    const Link* link = nullptr;  // of the pool's topology
    State state = State::kPlanned;
    std::string reason = {};  // why it is not moved, or what is left to do
    // At most one is set. A primary that has left has a switchover until the old one has rejoined.
    std::optional<SwitchoverPlan> switchover = {};
    std::optional<FailoverPlan> failover = {};
    bool needs_rejoin = false;
    std::optional<bool> lossless = {};   // the outcome of a synchronous pair's failover
    bool is_worse_than_planned = false;  // as in FailoverOutcome
    bool has_registry_problem = false;   // `reason` ends with check_promoted_registry()'s text

    // Whether running it starts something that an earlier run has not ordered.
    [[nodiscard]] bool is_new() const;
    // Whether the primary is outside the datacenter, through this run or otherwise.
    [[nodiscard]] bool has_left() const;
};

struct SitePlan {
    SiteOrder order;
    std::vector<SiteMove> moves = {};
    // Clusters of the datacenter that have no replica link to or from any other cluster.
    std::vector<std::string> without_standby = {};

    // Whether no pair or replica link has its primary in the datacenter any more, and applications
    // can use the new primaries' schema registries.
    [[nodiscard]] bool is_complete() const;
    // Whether a switchover finds that a primary has left, but synchronous writes are blocked, or
    // the rejoin that the move depends on is not known to be done.
    [[nodiscard]] bool has_incomplete_switchover() const;
};

// Fails with kBadConfig if the topology has no such datacenter.
[[nodiscard]] Status check_site_exists(const Topology& topology, const SiteOrder& order);
// What follows from the topology alone. kBadConfig: it has no such datacenter.
[[nodiscard]] Result<SitePlan> site_moves(const Topology& topology, SiteOrder order);

// Moves nothing. A switchover is all or nothing: one refusal holds back all that have not begun. A
// failover moves whatever it can.
[[nodiscard]] runtime::Task<Result<SitePlan>> plan_site(ClusterPool& pool, SiteOrder order);

struct SiteHooks {
    std::function<bool()> interrupted = [] { return false; };
    // Called as soon as the new primary accepts writes.
    std::function<void(const SiteMove&)> opened = [](const SiteMove&) {};
};
// Returns the plan with the outcome of each move.
[[nodiscard]] runtime::Task<SitePlan> run_site(
    ClusterPool& pool, SitePlan plan, SiteHooks hooks = {}
);

}  // namespace sealane::topology
