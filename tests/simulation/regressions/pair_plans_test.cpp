// Plans for an asynchronous pair that loses its primary, with the checks of the continuity
// scenario.

#include "tests/simulation/regressions/expected_mark.hpp"
#include "tests/simulation/regressions/plan_run.hpp"
#include "tests/simulation/scenario/continuity.hpp"

namespace sealane::simulation {
namespace {

// The site alpha is killed as soon as the prelude returns. The operator fails over and rejoins it.
void lose_primary_after(ContinuityPlan plan, RoundPrelude prelude) {
    PairRound& round = plan.rounds.emplace_back();
    round.kind = PairRound::Kind::kLosePrimary;
    round.loss = PairRound::Loss::kKilled;
    round.lasts = 30s;
    expect_no_violation(run_continuity_plan(
        schedule_seed(), std::move(plan), std::move(prelude), schedule_options()
    ));
}

TEST(PairPlan, AnOlderProducerContinuesAfterAFailoverHasLostItsCommit) {
    ContinuityPlan plan;
    plan.clients = {"txn-0"};
    ExpectedMark mark("commit-of-forgotten-producer");
    lose_primary_after(plan, [](TopologySites& sites) {
        ExpectedMark commit("writer-commits");
        sites.simulator().run_until(
            [&] { return commit.was_passed(); }, sites.simulator().now() + 120s
        );
    });
}

// The continuity scenario allows this documented limit.
TEST(PairPlan, AnAggregateGetsARecordTwiceIfAFailoverLosesItAndItsResponse) {
    ContinuityPlan plan;
    plan.has_aggregate = true;
    plan.clients = {"writer-0"};
    ExpectedMark mark("aggregated-from-both-primaries");
    lose_primary_after(plan, [&plan](TopologySites& sites) {
        Simulator& simulator = sites.simulator();
        SimNetwork& network = sites.network();
        // The network holds the next record back, while the standby gets all earlier ones.
        network.cut("writer-0", "alpha1");
        simulator.run_for(2s);
        sites.cut(plan.hosts_of("alpha"), plan.hosts_of("beta"), 20s);
        network.cut("alpha1", "writer-0");
        simulator.schedule(simulator.now() + 20s, [&network] {
            network.mend("alpha1", "writer-0");
        });
        network.mend("writer-0", "alpha1");
        // The aggregate link copies that record.
        simulator.run_for(5s);
    });
}

}  // namespace
}  // namespace sealane::simulation
