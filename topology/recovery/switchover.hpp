#pragma once
// Switches a replica link over to its target without losing a record. Once ordered, the switchover
// is run by the clusters and the mirrors; these functions order it, wait for it and may be rerun.

#include "topology/links/link_status.hpp"
#include "topology/recovery/abandon_target.hpp"
#include "topology/recovery/renewal.hpp"

#include <functional>

namespace sealane::topology {

struct SwitchoverPlan {
    Link link;
    bool has_begun = false;                  // an earlier run has ordered it
    std::int32_t authority_epoch = 0;        // that the target takes
    std::vector<OldCopy> stale_copies = {};  // deleted first
    // Why synchronous writes will wait after the switchover, and the cure. Empty if they will not.
    std::string blocked_writes = {};
    std::int32_t expected_epoch = -1;  // the link's epoch for which the order holds; -1: any
};

// What a switchover does about copies of topics that the source has deleted or recreated. Opening
// them at the target would bring deleted records back.
enum class StaleCopies : std::uint8_t { kRefuse, kDelete };

struct SwitchoverOutcome {
    LinkStatus state;  // of the link when the target became the primary
    Duration took{0};
    std::string reverse_link;  // empty: the topology has none
    bool source_follows = false;
    std::vector<std::string> warnings;  // about groups that may reread records
    std::string fence;                  // whether a Kafka source is fenced
    // Why the source does not follow although there is a reverse link.
    std::optional<Error> rejoin_error;
};

struct SwitchoverHooks {
    std::function<bool()> interrupted = [] { return false; };
    // Called when the target accepts writes, before the source rejoins.
    std::function<void(const SwitchoverOutcome&)> opened = [](const SwitchoverOutcome&) {};
};

// What happens to the source's producers, for the operator to confirm.
[[nodiscard]] std::string switchover_notice(const Topology& topology, const Link& link);

// Changes nothing. Refuses with kInvalidRequest unless the source can be fenced and the target
// follows it closely: producers wait for as long as the target takes to catch up.
[[nodiscard]] runtime::Task<Result<SwitchoverPlan>> plan_switchover(
    ClusterPool& pool, const Link& link, Instant deadline, StaleCopies stale = StaleCopies::kRefuse
);
// `timeout` limits each step. After kDeadlineExceeded or kStopped the switchover may be continuing.
[[nodiscard]] runtime::Task<Result<SwitchoverOutcome>> run_switchover(
    ClusterPool& pool, const SwitchoverPlan& plan, Duration timeout, SwitchoverHooks hooks = {}
);

// Whether a switchover over the link has missed its objective until the old primary has rejoined.
[[nodiscard]] inline bool depends_on_rejoin(const Link& link) {
    return link.has_kafka() || !link.synchronous.include.empty();
}

enum class AbortOutcome : std::uint8_t {
    kAborted,
    kNothingToAbort,
    kWithoutTarget,
    kOrderUnknown,  // likewise, but the source has heard of no switchover that it could abort
};

// Aborts a switchover whose target has not opened yet. With `force` the source continues although
// the target does not answer. A target that refuses the operator still runs, so that case needs
// `other_side_is_off` too. It also fails if the source's fence could not be lifted.
[[nodiscard]] runtime::Task<Result<AbortOutcome>> abort_switchover(
    ClusterPool& pool, const Link& link, FailoverOptions options, Instant deadline
);

}  // namespace sealane::topology
