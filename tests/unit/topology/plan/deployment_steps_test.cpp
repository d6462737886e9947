// The planner of `topology apply`, under random edits, reverts, dead hosts and interruptions.
#include "common/base/rng.hpp"
#include "tests/simulation/seed_range.hpp"
#include "tests/unit/topology/plan/deployment_from_files.hpp"

namespace sealane::topology::testing {
namespace {

auto random_entry(auto& all, Rng& rng) {
    return std::next(all.begin(), static_cast<std::ptrdiff_t>(rng.below(all.size())));
}

void edit_at_random(ModelFile& file, const std::vector<ModelFile>& earlier, Rng& rng) {
    const std::string host = concat("host", rng.next());
    const std::vector<std::string> witnesses{"", "third", "fourth"};
    const std::uint64_t edit = rng.below(8);
    if (edit == 0) random_entry(file.east, rng)->second = host;
    if (edit == 1 && file.east.size() < 5)
        file.east.emplace(static_cast<std::int32_t>(rng.between(1, 9)), host);
    if (edit == 2 && file.east.size() > 3) file.east.erase(random_entry(file.east, rng));
    if (edit == 3) file.witness = *random_entry(witnesses, rng);
    if (edit == 4) file.west = host;
    if (edit == 5) file.second_mirror = host;
    if (edit == 6) ++file.option;
    if (edit == 7) file = *random_entry(earlier, rng);
}

void apply_until_done(DeploymentModel& model) {
    for (int round = 0; model.apply().needs_second_round; ++round) ASSERT_LT(round, 2);
    const StepPlan left = plan_steps(model.situation());
    for (const PendingChange& one : left.pending) ADD_FAILURE() << one.what << ": " << one.why;
    for (const std::string& refusal : left.refusals) ADD_FAILURE() << refusal;
    EXPECT_TRUE(left.steps.empty());
}

TEST(DeploymentSteps, MakeNothingWorseAndEndWhereAFreshDeploymentWould) {
    simulation::for_each_seed("SEALANE_DEPLOYMENT_SEEDS", [](std::uint64_t seed) {
        Rng rng(seed);
        DeploymentModel model;
        std::vector<ModelFile> earlier;
        for (int day = 0; day < 50 && !HasFailure(); ++day) {
            SCOPED_TRACE(concat("day ", day));
            const ModelConfigurations deployed = model.file.render();
            if (rng.chance(2, 3)) model.kill(random_entry(deployed, rng)->first);
            for (int change = 0; change < 4 && !HasFailure(); ++change) {
                earlier.push_back(model.file);
                do edit_at_random(model.file, earlier, rng);
                while (rng.chance(1, 2));
                model.apply(rng.below(16));
            }
            model.kill("");
            apply_until_done(model);
            model.expect_as_deployed_afresh();
            EXPECT_FALSE(HasFailure()) << model.history;
            model.history.clear();
        }
    });
}

// A git clone of the topology file. Each edit is a commit.
struct AdministratorClone {
    std::string person;
    ModelFile file = {};
    std::int64_t revision = 1;  // the newest one in its history
    FileValues values_of_revision = file_values(ModelFile().text());
};

class TwoAdministrators {
 public:
    DeploymentFromFiles model;

    void edit_and_apply(Rng& rng) {
        AdministratorClone& clone = clones_.at(rng.below(2));
        if (rng.chance(1, 2)) pull(clone);
        earlier_.push_back(clone.file);
        do edit_at_random(clone.file, earlier_, rng);
        while (rng.chance(1, 2));
        const bool is_current = clone.revision == applied_.revision;
        const bool would_undo = lacks_applied_change(clone);
        const StepPlan plan = apply(clone, rng.below(16));
        const bool is_refused = std::ranges::count(plan.refusals, "it does not descend") > 0;
        EXPECT_FALSE(is_current && is_refused) << clone.file.text();
        EXPECT_FALSE(would_undo && !is_refused) << clone.file.text();
    }

    void apply_until_done() {
        AdministratorClone& clone = clones_.front();
        pull(clone);
        for (int round = 0; apply(clone).needs_second_round; ++round) ASSERT_LT(round, 2);
        const StepPlan left = apply(clone);
        for (const PendingChange& one : left.pending) ADD_FAILURE() << one.what << ": " << one.why;
        for (const std::string& refusal : left.refusals) ADD_FAILURE() << refusal;
        EXPECT_TRUE(left.steps.empty());
    }

 private:
    void pull(AdministratorClone& clone) const {
        clone = {clone.person, applied_file_, applied_.revision, applied_.topology};
    }

    [[nodiscard]] bool lacks_applied_change(const AdministratorClone& clone) const {
        const auto own = value_changes(applied_.topology, file_values(clone.file.text()));
        const auto of_others = value_changes(clone.values_of_revision, applied_.topology);
        const auto path = &ValueChange::path;
        return std::ranges::find_first_of(own, of_others, {}, path, path) != own.end();
    }

    StepPlan apply(AdministratorClone& clone, std::size_t most_steps = SIZE_MAX) {
        ++commits_;
        LocalFile local{{clone.person, "/srv", concat(commits_), commits_, "b10b", true}};
        local.revision_in_git = clone.revision;
        model.file = clone.file;
        model.history += clone.person + " has " + clone.file.text();
        StepPlan plan = model.apply_from(local, most_steps);
        if (plan.refusals.empty()) {
            applied_file_ = clone.file;
            applied_ = model.applied();
        }
        model.file = applied_file_;
        pull(clone);
        return plan;
    }

    std::array<AdministratorClone, 2> clones_{{{"alice@a"}, {"bob@b"}}};
    ModelFile applied_file_;
    AppliedTopology applied_ = model.applied();
    std::vector<ModelFile> earlier_;
    std::int64_t commits_ = 0;
};

// Each plan is also made from reformatted files, and must be the same.
TEST(DeploymentSteps, FollowFromTheFilesOfTwoAdministratorsBesideAnotherDeployment) {
    simulation::for_each_seed("SEALANE_DEPLOYMENT_SEEDS", [](std::uint64_t seed) {
        Rng rng(seed);
        TwoAdministrators team;
        DeploymentFromFiles& model = team.model;
        for (int day = 0; day < 8 && !HasFailure(); ++day) {
            SCOPED_TRACE(concat("day ", day));
            const ModelConfigurations deployed = model.file.render();
            if (rng.chance(2, 3)) model.kill(random_entry(deployed, rng)->first);
            for (int change = 0; change < 4 && !HasFailure(); ++change) team.edit_and_apply(rng);
            model.kill("");
            team.apply_until_done();
            model.expect_files_as_rendered();
            model.expect_other_deployment_untouched();
            EXPECT_FALSE(HasFailure()) << model.history;
            model.history.clear();
        }
    });
}

std::string planned_steps(const Situation& situation) {
    std::string text;
    for (const DeploymentStep& step : plan_steps(situation).steps)
        text += step_text(situation, step) + "\n";
    return text;
}

TEST(DeploymentSteps, ReplaceADeadVoterBeforeTheyRestartTheOthers) {
    DeploymentModel model;
    model.kill("b");
    model.file.east[BrokerId(2)] = "d";
    EXPECT_EQ(
        planned_steps(model.situation()),
        "remove broker 2 from the voters of east\nstart east-2 on d\n"
        "add broker 2 to the voters of east\nrestart east-1 on a\nrestart east-3 on c\n"
    );
    apply_until_done(model);
}

TEST(DeploymentSteps, KeepVotersThatWereChangedByHandUntilTheFileChangesThem) {
    DeploymentModel model;
    model.file.east[BrokerId(4)] = "d";
    apply_until_done(model);
    model.move_vote_by_hand(BrokerId(2), BrokerId(4));
    EXPECT_EQ(planned_steps(model.situation()), "");
    ++model.file.option;
    model.file.east[BrokerId(3)] = "e";
    apply_until_done(model);
    EXPECT_TRUE(model.apply().effects.at(0).starts_with("east keeps its voters 1,3,4,"));
    model.file.east[BrokerId(5)] = "f";
    apply_until_done(model);
    model.expect_as_deployed_afresh();
}

TEST(DeploymentSteps, StopNoVoterWhileAnotherHasNotFollowedTheNewLeader) {
    DeploymentModel model;
    ++model.file.option;
    Situation seen = model.situation();
    ClusterState& state = *seen.clusters.front().state;
    state.quorum->high_watermark = state.quorum->voters.back().log_end = Offset(9);
    const DeploymentStep restart = plan_steps(seen).steps.at(0);
    EXPECT_TRUE(step_obstacle(seen, restart, state).contains("majority"));
    state.quorum->voters.at(1).log_end = Offset(9);
    EXPECT_EQ(step_obstacle(seen, restart, state), "");
}

TEST(DeploymentSteps, DeliverCertificatesWhileARestartHasToWait) {
    DeploymentModel model;
    model.kill("b");
    ++model.file.option;
    Situation seen = model.situation();
    seen.processes.front().has_new_certificates = true;
    EXPECT_EQ(planned_steps(seen), "copy the certificates of east-1 on a\n");
    EXPECT_EQ(plan_steps(seen).pending.size(), 3U);
}

TEST(DeploymentSteps, StartNoEmptyMajorityWhileTheLastDiskIsAway) {
    DeploymentModel model;
    model.kill("a");
    Situation seen = model.situation();
    seen.clusters.front().state.reset();
    for (const std::size_t index : {1U, 2U}) {
        seen.processes[index].presence = Presence::kStopped;
        seen.processes[index].data = BrokerData::kNone;
    }
    EXPECT_EQ(planned_steps(seen), "");
    seen.processes.front().presence = Presence::kStopped;
    seen.processes.back().data = BrokerData::kOwn;
    EXPECT_EQ(planned_steps(seen), "start east-3 on c\nstart east-1 on a\nstart east-2 on b\n");
}

TEST(DeploymentSteps, LeaveNoReplicaBehind) {
    DeploymentModel model;
    model.file.east[BrokerId(2)] = "d";
    Situation seen = model.situation();
    EXPECT_TRUE(plan_steps(seen).refusals.empty());
    ClusterPartition& single = seen.clusters.front().state->partitions.front();
    single.replicas = single.in_sync = {BrokerId(2)};
    EXPECT_TRUE(plan_steps(seen).refusals.at(0).contains("only copy of orders-0, which is on b"));
    model.file.east.erase(BrokerId(2));
    EXPECT_TRUE(model.apply().refusals.at(0).contains("orders has 3 replicas"));
}

TEST(DeploymentSteps, DissolveAPairWithoutItsStandbyOnlyOnRequest) {
    DeploymentModel model;
    model.file.witness = "third";
    apply_until_done(model);
    model.kill("w");
    model.file.witness.clear();
    Situation seen = model.situation();
    EXPECT_EQ(planned_steps(seen), "");
    EXPECT_TRUE(plan_steps(seen).pending.at(0).why.ends_with("--skip=west"));
    std::ranges::find(seen.processes, "w", &ProcessFacts::host)->is_skipped = true;
    EXPECT_TRUE(plan_steps(seen).pending.empty());
    EXPECT_TRUE(planned_steps(seen).contains("retire third-1"));
}

}  // namespace
}  // namespace sealane::topology::testing
