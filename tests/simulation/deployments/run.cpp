#include "tests/simulation/deployments/run.hpp"

#include "tests/simulation/deployments/claims.hpp"
#include "tests/simulation/deployments/events.hpp"
#include "tests/simulation/deployments/operator.hpp"
#include "tests/simulation/deployments/topology_file.hpp"

#include <algorithm>

namespace sealane::simulation::deployments {
namespace {

void set_up(Deployment& deployment) {
    deployment.apply();
    if (deployment.has_failed()) return;
    for (const std::string& site : deployment.layout.names_in(Tier::kSite))
        deployment.create_topic(deployment.layout.place_of(site));
    follow_advice(deployment, 30s);
    deployment.queues.start_missing();
    // The group begins at the end, so it joins before the first record.
    deployment.applications.start_group("east");
    deployment.applications.await_group_positions();
    check_quiet_moment(deployment);
    // If the operator has added partitions, the group may have begun behind the first records.
    if (deployment.applications.group().is_empty()) check_quiet_moment(deployment);
    if (!deployment.has_failed() && deployment.applications.group().is_empty())
        deployment.report("no-progress", "the group has read nothing");
}

// Records are in flight when the event begins, and more are written before the operator looks.
void live_through(Deployment& deployment, const Event& event) {
    deployment.applications.write();
    deployment.machines.say("EVENT " + event.kind + " " + event.subject);
    find_event_kind(event.kind)->happen(deployment, event.subject);
    if (deployment.has_failed()) return;
    deployment.applications.write();
    check_quiet_moment(deployment);
}

}  // namespace

ScenarioResult run_plan(const Plan& plan, std::uint64_t seed, const ScenarioOptions& options) {
    Deployment deployment(plan.choices, seed, options);
    Plan happened{plan.choices, {}};
    set_up(deployment);
    for (const Event& event : plan.events) {
        if (deployment.has_failed() || !options.faults) break;
        happened.events.push_back(event);
        live_through(deployment, event);
    }
    deployment.machines.say("topology.yaml:\n" + topology_file(deployment.layout));
    ScenarioResult result;
    result.seed = seed;
    result.plan = happened.lines();
    result.faults = static_cast<int>(happened.events.size());
    result.acknowledged =
        std::ranges::count_if(deployment.applications.ledger(), [](const SentRecord& record) {
            return record.fate != SentRecord::Fate::kUnacknowledged;
        });
    result.notes = deployment.notes;
    result.violations = deployment.violations;
    take_trace(result, deployment.machines.simulator());
    return result;
}

}  // namespace sealane::simulation::deployments
