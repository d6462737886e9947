#pragma once
// What `sealane drill run` is asked to do, from the topology and the command line.

#include "topology/cli/command.hpp"
#include "topology/drill/drill_state.hpp"
#include "topology/drill/offsite_copies.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

// How the names of probe topics begin. A topic can be in only one pair, so each pair has a prefix
// of its own.
[[nodiscard]] std::string probe_prefix(const Link& link);

// Without --topology, a drill's command works on the demo.
[[nodiscard]] DeploymentKind deployment_of(const Invocation& invocation);

enum class DrillPurpose : std::uint8_t { kRun, kAbort };

// --link, the link of the topology's first drill, or the only replica link; in the demo the first.
// For --pair, or where that choice falls on a pair, it is the link from the pair's current primary
// to --standby, unless the pair has an open drill.
[[nodiscard]] runtime::Task<Result<const Link*>> drilled_link(
    ClusterPool& pool, const Invocation& invocation, bool in_demo, DrillPurpose purpose
);

// Fails if `link`, from drilled_link(), is not to the standby that the command line asks for.
[[nodiscard]] Status check_drilled_standby(
    const Topology& topology, const Invocation& invocation, const Link& link
);

// A failover that moves everything, with the probes that topology and flags ask for.
[[nodiscard]] Result<DrillPlan> plan_drill(
    const CommandContext& context, const Topology& topology, const Link& link
);

// Fails if ACLs deny the probes of a link their consumer group at either cluster. The drill itself
// reports other errors, and a pair has checks of its own.
[[nodiscard]] runtime::Task<Status> check_probe_group(
    ClusterPool& pool, const Link& link, const DrillPlan& plan, Instant deadline
);

// The part of a plan that identifies an attempt, also one that cannot be planned.
[[nodiscard]] DrillPlan name_drill(
    const CommandContext& context, const Topology& topology, const Link& link
);

}  // namespace sealane::topology
