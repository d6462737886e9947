#include "topology/cli/drill_plan.hpp"

#include "common/config/scalar.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/links/who_asks.hpp"

namespace sealane::topology {

Result<const Link*> drilled_link(
    const Topology& topology, const Invocation& invocation, bool in_demo
) {
    std::string name = invocation.text("link");
    if (name.empty() && !topology.drills.empty()) name = topology.drills.front().link.value;
    std::string replicas;
    const Link* only = nullptr;
    for (const Link& link : topology.links) {
        if (link.kind != LinkKind::kReplica) continue;
        if (link.name.value == name) return &link;
        if (only == nullptr) only = &link;
        replicas += (replicas.empty() ? "'" : ", '") + link.name.value + "'";
    }
    if (only == nullptr)
        return fail(ErrorCode::kBadConfig, "the topology has no replica link to drill");
    if (!name.empty())
        return fail(
            ErrorCode::kBadConfig, "no replica link '" + name + "'; the topology has " + replicas
        );
    if (replicas.contains(',') && !in_demo)
        return fail(ErrorCode::kBadConfig, "which link? --link=NAME, one of " + replicas);
    return only;
}

Result<DrillPlan> plan_drill(
    const CommandContext& context, const Topology& topology, const Link& link
) {
    DrillPlan plan;
    plan.link = link.name.value;
    plan.primary = link.from.value;
    plan.standby = link.to.value;
    plan.objectives = link.objectives;
    plan.detection.silence = link.detection;
    plan.lease = link.lease.value_or(Duration(0));
    plan.by = who_sits_here();
    for (const Drill& drill : topology.drills) {
        if (drill.link.value != link.name.value) continue;
        plan.probes.records_per_second = drill.records_per_second;
        plan.probes.record_bytes = static_cast<std::size_t>(drill.record_bytes);
        plan.probes.partitions = drill.probe_partitions;
        plan.baseline = drill.baseline;
        plan.after = drill.after;
    }
    if (context.invocation.has("rate"))
        plan.probes.records_per_second = context.invocation.number("rate");
    if (plan.probes.records_per_second < 1 || plan.probes.records_per_second > 100'000) {
        return fail(ErrorCode::kBadConfig, "--rate is 1 to 100000 records a second");
    }
    if (context.invocation.has("baseline")) {
        SEALANE_TRY(plan.baseline, config::parse_duration(context.invocation.text("baseline")));
    }
    plan.probes.topic = "drill." + std::to_string(context.world.wall().ms);
    if (!link.topics.selects(plan.probes.topic)) {
        return fail(
            ErrorCode::kBadConfig,
            "link " + plan.link +
                " does not replicate topics named drill.*; add that pattern to its topics"
        );
    }
    return plan;
}

}  // namespace sealane::topology
