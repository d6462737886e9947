#include "tests/simulation/accidents/accidents.hpp"

#include "tests/simulation/accidents/accident_steps.hpp"
#include "tests/simulation/accidents/accidents_run.hpp"

namespace sealane::simulation {
namespace {

void perform_accidents(AccidentsRun& run, ScenarioResult& result) {
    Workload& workload = run.workload();
    if (workload.plan.accidents.empty()) {
        run.work_for(30s, 60s);
        run.check_replicas();
    }
    for (const Accident& accident : workload.plan.accidents) {
        run.work_for(3s, 10s);
        if (!run.cluster().settle()) return;
        ++result.faults;
        result.notes.append(", ").append(name_of(accident.kind));
        perform_accident(accident, run.cluster(), workload);
        run.work_for(1s, 5s);
        run.check_replicas();
        if (!workload.report.empty()) return;
    }
}

}  // namespace

ScenarioResult run_accidents(std::uint64_t seed, const ScenarioOptions& options) {
    AccidentsRun run(seed, draw_accident_plan(seed, options), options);
    ScenarioResult result;
    result.seed = seed;
    result.notes = std::to_string(run.workload().plan.cluster.replication) + " replicas";
    if (run.cluster().set_up()) perform_accidents(run, result);
    return run.finish(std::move(result));
}

}  // namespace sealane::simulation
