// Drills on two simulated clusters and the mirror between them, with the tool killed after every
// word that it says: it goes on, and tells the truth about what it did not see itself.
#include "common/link/link_order.hpp"
#include "tests/unit/mirror/app/link_bench.hpp"
#include "tests/unit/topology/recovery/bench_topology.hpp"
#include "topology/drill/drill_run.hpp"
#include "topology/recovery/switchover.hpp"

#include <set>

namespace sealane::topology {
namespace {

using mirror::testing::LinkBench;
using mirror::testing::SimProcess;
using mirror::testing::SimWorld;
using runtime::Task;

const TopicPartition kLog{"log", PartitionId(0)};

// One drill over all lives of the tool.
struct Story {
    DrillPlan plan;
    int kill_after = 0;  // words; 0: never
    bool stays_dead = false;
    // If set, the tool is suspended instead of killed, and continues when this has returned.
    std::function<Task<void>()> while_suspended;
    std::vector<std::string> told;
    std::optional<DrillResult> result;
    std::string trouble;
    SimProcess* tool = nullptr;
    LinkBench* bench = nullptr;
};

class Tool final : public mirror::testing::Program {
 public:
    Tool(SimWorld& world, Story& story)
        : world_(world), story_(story), pool_(world, bench_topology()) {}

    Task<Status> run() override {
        auto open =
            co_await find_open_drill(**pool_.get("target"), story_.plan.link, world_.now() + 30s);
        DrillResult state{story_.plan, {}, {}, {}};
        if (open && *open) state = **std::move(open);
        auto result =
            co_await run_drill(pool_, bench_topology().links.front(), std::move(state), hooks());
        if (result) {
            story_.result = *std::move(result);
        } else {
            story_.trouble = result.error().to_string();
        }
        co_await world_.sleep_until(Instant::never());
        co_return Status{};
    }

 private:
    DrillHooks hooks() {
        DrillHooks hooks;
        hooks.tell = [this](std::string what) { hear(std::move(what)); };
        hooks.interrupted = [] { return false; };
        hooks.lose_primary = [this]() -> Task<Result<std::string>> {
            SimProcess& primary = story_.bench->broker("source");
            story_.bench->crash_soon(primary, 0s, 120s);
            co_return "killed source";
        };
        return hooks;
    }
    void hear(std::string what) {
        story_.told.push_back(std::move(what));
        if (static_cast<int>(story_.told.size()) != story_.kill_after) return;
        simulation::Simulator& simulator = story_.bench->simulator();
        if (story_.while_suspended) {
            simulator.schedule(simulator.now(), [tool = story_.tool] { tool->pause(); });
            return;
        }
        if (!story_.stays_dead) return story_.bench->crash_soon(*story_.tool, 0s, 1s);
        simulator.schedule(simulator.now(), [tool = story_.tool] { tool->crash(); });
    }

    SimWorld& world_;
    Story& story_;
    ClusterPool pool_;
};

DrillPlan plan_for(DrillMove move, DrillScope scope) {
    static int drills = 0;
    DrillPlan plan;
    plan.link = "link";
    plan.primary = "source";
    plan.standby = "target";
    plan.probes.topic = "drill." + std::to_string(++drills);
    plan.probes.records_per_second = 50;
    plan.detection.silence = 1s;
    plan.baseline = 1s;
    plan.after = 1s;
    plan.move = move;
    plan.scope = scope;
    return plan;
}

Task<void> begin(LinkBench& b) {
    co_await b.create("source", "log", 1);
    EXPECT_TRUE(co_await b.produce("source", kLog, "a", 5));
    EXPECT_TRUE(co_await b.target_equals_source(kLog, kLog));
}

// Until it is over, however often the tool dies, or until it is dead.
Task<void> drill(LinkBench& b, Story& story) {
    story.bench = &b;
    SimProcess tool(b.simulator(), b.network(), "tool", [&story](SimWorld& world) {
        return std::make_unique<Tool>(world, story);
    });
    story.tool = &tool;
    b.simulator().schedule(b.simulator().now(), [&tool] { tool.start(); });
    const auto is_over = [&] {
        const bool dead = story.stays_dead && tool.starts() > 0 && !tool.running();
        return story.result || !story.trouble.empty() || dead;
    };
    for (int i = 0; i < 3000 && !is_over(); ++i) {
        co_await b.sleep(100ms);
        if (!tool.paused()) continue;
        co_await story.while_suspended();
        b.simulator().schedule(b.simulator().now(), [&tool] { tool.resume(); });
    }
    bool ended = false;
    b.simulator().schedule(b.simulator().now(), [&tool, &ended] {
        if (tool.running()) tool.crash();
        ended = true;
    });
    while (!ended) co_await b.sleep(10ms);
    if (story.while_suspended) co_return;
    EXPECT_EQ(story.trouble, "") << "killed after word " << story.kill_after;
    EXPECT_TRUE(story.result || story.stays_dead)
        << "killed after word " << story.kill_after << ": "
        << (story.told.empty() ? "" : story.told.back());
}

void expect_whole(const Story& story) {
    if (!story.result) return;
    const DrillFindings& found = story.result->findings;
    const std::string when = "killed after word " + std::to_string(story.kill_after);
    EXPECT_GT(found.acked, 50) << when;
    EXPECT_EQ(found.acked, found.sent) << when;
    EXPECT_EQ(found.skipped_by_consumer, 0) << when;
    EXPECT_EQ(found.reordered, 0) << when;
    EXPECT_EQ(story.result->runs, story.kill_after == 0 ? 1 : 2) << when;
}

TEST(Drill, OfProbesGoesOnWhereverTheToolDiesAndLeavesNothing) {
    for (const DrillMove move : {DrillMove::kSwitchover, DrillMove::kFailover}) {
        LinkBench bench(mirror::LinkKind::kReplica);
        bench.run([move](LinkBench& b) -> Task<void> {
            co_await begin(b);
            int words = 1;
            for (int kill_after = 0; kill_after < words; ++kill_after) {
                Story story;
                story.plan = plan_for(move, DrillScope::kProbes);
                story.kill_after = kill_after;
                co_await drill(b, story);
                if (kill_after == 0) words = static_cast<int>(story.told.size());
                expect_whole(story);
                if (!story.result) co_return;
                EXPECT_EQ(story.result->refused, true);
                if (move == DrillMove::kSwitchover)
                    EXPECT_TRUE(story.result->findings.lost.empty()) << "after " << kill_after;
                EXPECT_TRUE(co_await b.produce("source", kLog, "b", 1)) << "a real topic has moved";
            }
            EXPECT_GE(words, 8);
            EXPECT_TRUE(co_await b.target_equals_source(kLog, kLog));
            EXPECT_TRUE(co_await b.eventually([&b] {
                return b.status().topics.size() == 1 && b.status().verdict == mirror::Verdict::kOk;
            }));
        });
    }
}

TEST(Drill, OfEverythingGoesOnWhereverTheToolDies) {
    for (const DrillMove move : {DrillMove::kSwitchover, DrillMove::kFailover}) {
        int words = 1;
        for (int kill_after = 0; kill_after < words; ++kill_after) {
            LinkBench bench(mirror::LinkKind::kReplica);
            bench.run([&](LinkBench& b) -> Task<void> {
                co_await begin(b);
                Story story;
                story.plan = plan_for(move, DrillScope::kEverything);
                story.kill_after = kill_after;
                co_await drill(b, story);
                if (kill_after == 0) words = static_cast<int>(story.told.size());
                expect_whole(story);
                if (story.result && move == DrillMove::kSwitchover)
                    EXPECT_TRUE(story.result->findings.lost.empty()) << "after " << kill_after;
                if (story.result && kill_after > 0) {
                    const auto missed = missed_objectives(*story.result);
                    const bool is_unknown =
                        !missed.empty() && missed.front().contains("RPO is unknown");
                    const std::string& last =
                        story.told.at(static_cast<std::size_t>(kill_after - 1));
                    if (!last.starts_with("detected"))
                        EXPECT_EQ(is_unknown, last == "killed source") << last;
                }
                EXPECT_TRUE(co_await b.produce("target", kLog, "new", 1));
                if (move == DrillMove::kSwitchover)
                    EXPECT_FALSE(co_await b.produce("source", kLog, "late", 1));
            });
        }
    }
}

TEST(Drill, ResumedWithoutAWitnessTakesNoCreditForAnOperatorsSwitchover) {
    LinkBench bench(mirror::LinkKind::kReplica);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await begin(b);
        Story story;
        story.plan = plan_for(DrillMove::kSwitchover, DrillScope::kEverything);
        story.kill_after = 4;
        story.stays_dead = true;
        co_await drill(b, story);
        EXPECT_EQ(story.told.back(), "source begins the switchover");
        ClusterPool pool(b.cluster("target").world(), bench_topology());
        const auto plan = co_await plan_switchover(pool, bench_topology().links.front(), b.soon());
        EXPECT_FALSE(plan.value().has_begun);
        EXPECT_TRUE(co_await run_switchover(pool, *plan, 30s));
        co_await pool.stop();
        story.stays_dead = false;
        co_await drill(b, story);
        EXPECT_TRUE(missed_objectives(story.result.value()).at(0).contains("an operator's"));
    });
}

// Gives up what the dead tool has left; the cluster that clients write to then.
Task<std::string> give_up(LinkBench& b) {
    client::ClusterClient& standby = b.cluster("target");
    ClusterPool pool(standby.world(), bench_topology());
    const auto open = co_await find_open_drill(standby, "link", b.soon());
    const std::string name = open.value().value().plan.probes.topic;
    const auto said = co_await abort_drill(pool, bench_topology().links.front(), name, b.soon());
    co_await pool.stop();
    EXPECT_TRUE(said);
    const auto after = co_await find_open_drill(standby, "link", b.soon());
    EXPECT_TRUE(after && !*after) << "still open";
    co_return said && said->text.contains("clients write to target") ? "target" : "source";
}

// Aborts the drill when it says `said`. Its fault leaves the primary running.
void expect_stop_after_abort(DrillMove move, const std::string& said) {
    LinkBench bench(mirror::LinkKind::kReplica);
    bench.run([&](LinkBench& b) -> Task<void> {
        co_await begin(b);
        runtime::World& world = b.cluster("target").world();
        ClusterPool pool(world, bench_topology());
        runtime::TaskGroup operators(world);
        DrillHooks hooks;
        hooks.interrupted = [] { return false; };
        hooks.lose_primary = []() -> Task<Result<std::string>> { co_return "ran the fault"; };
        hooks.tell = [&](const std::string& what) {
            if (!what.starts_with(said)) return;
            operators.spawn([&b]() -> Task<void> { EXPECT_EQ(co_await give_up(b), "source"); });
        };
        DrillResult state{plan_for(move, DrillScope::kEverything), {}, {}, {}};
        state.plan.baseline = 5s;
        const Instant began = world.now();
        const auto result = co_await run_drill(
            pool, bench_topology().links.front(), std::move(state), std::move(hooks)
        );
        EXPECT_LT(world.now() - began, 45s);
        co_await operators.join();
        co_await pool.stop();
        EXPECT_EQ(result ? ErrorCode::kNone : result.error().code(), kDrillWasDismissed);
        EXPECT_TRUE(co_await b.produce("source", kLog, "still the primary", 1));
        const auto open = co_await find_open_drill(b.cluster("target"), "link", b.soon());
        EXPECT_TRUE(open && !*open);
    });
}

TEST(Drill, AbortedWhileItRunsStopsAndMovesNothing) {
    expect_stop_after_abort(DrillMove::kSwitchover, "baseline");
    expect_stop_after_abort(DrillMove::kFailover, "ran the fault");
}

TEST(Drill, SuspendedAndAbortedChangesNothingWhenItContinues) {
    for (const DrillMove move : {DrillMove::kSwitchover, DrillMove::kFailover}) {
        for (int words = 1; words <= 7; ++words) {
            LinkBench bench(mirror::LinkKind::kReplica);
            bench.run([&](LinkBench& b) -> Task<void> {
                co_await begin(b);
                Story story;
                story.plan = plan_for(move, DrillScope::kEverything);
                story.kill_after = words;
                std::string primary;
                Instant aborted;
                story.while_suspended = [&]() -> Task<void> {
                    primary = co_await give_up(b);
                    aborted = b.simulator().now();
                };
                co_await drill(b, story);
                EXPECT_LT(b.simulator().now() - aborted, 35s) << words;
                EXPECT_TRUE(story.trouble.contains("was aborted")) << words << story.trouble;
                const auto open = co_await find_open_drill(b.cluster("target"), "link", b.soon());
                EXPECT_TRUE(open && !*open) << words;
                if (move == DrillMove::kFailover) co_await b.sleep(150s);
                EXPECT_TRUE(co_await b.produce(primary, kLog, "after", 1)) << words;
                if (primary == "source") EXPECT_TRUE(co_await b.target_equals_source(kLog, kLog));
            });
        }
    }
}

// What an abort leaves if it reaches only the standby while no mirror runs.
Task<void> leave_fence_behind(LinkBench& b) {
    b.crash_soon(b.mirror(), 0s, 1h);
    co_await b.sleep(10ms);
    ClusterPool pool(b.cluster("target").world(), bench_topology());
    const Link& link = bench_topology().links.front();
    const LinkStatus state = (co_await link_state(pool, link, b.soon())).value();
    kafka::AlterMirrorLinkRequest fence;
    fence.link_name = link.name.value;
    fence.operation = kafka::kLinkFence;
    fence.authority_epoch = 1;
    fence.writer_cluster_id = b.cluster("target").metadata().cluster_id();
    fence.topics = state.bound;
    fence.planned = true;
    EXPECT_TRUE(co_await client::send_link_order(b.cluster("source"), fence, b.soon()));
    EXPECT_TRUE(co_await order_link(pool, link, kafka::kLinkCallOff, b.soon()));
    co_await pool.stop();
}

TEST(Drill, AbortedAgainLiftsTheFenceWithoutAMirror) {
    bool has_ordered = false;
    for (int kill_after = 1; !has_ordered; ++kill_after)
        LinkBench(mirror::LinkKind::kReplica).run([&](LinkBench& b) -> Task<void> {
            co_await begin(b);
            Story story;
            story.plan = plan_for(DrillMove::kSwitchover, DrillScope::kEverything);
            story.kill_after = kill_after;
            story.stays_dead = true;
            co_await drill(b, story);
            const auto open = co_await find_open_drill(b.cluster("target"), "link", b.soon());
            has_ordered = open.value().value().may_order_move();
            if (!has_ordered) co_return;
            co_await leave_fence_behind(b);
            EXPECT_FALSE(co_await b.produce("source", kLog, "fenced", 1));
            EXPECT_EQ(co_await give_up(b), "source");
            EXPECT_TRUE(co_await b.produce("source", kLog, "after", 1));
        });
}

TEST(Drill, GivenUpAnywhereLeavesOneWriter) {
    for (const DrillMove move : {DrillMove::kSwitchover, DrillMove::kFailover}) {
        std::set<std::string> writers;
        bool died = true;
        for (int kill_after = 1; died; ++kill_after) {
            LinkBench bench(mirror::LinkKind::kReplica);
            bench.run([&](LinkBench& b) -> Task<void> {
                co_await begin(b);
                Story story;
                story.plan = plan_for(move, DrillScope::kEverything);
                story.kill_after = kill_after;
                story.stays_dead = true;
                co_await drill(b, story);
                died = !story.result;
                if (!died) co_return;
                const std::string writer = co_await give_up(b);
                writers.insert(writer);
                // A primary that was killed is back by then.
                if (move == DrillMove::kFailover) co_await b.sleep(150s);
                const std::string other = writer == "source" ? "target" : "source";
                EXPECT_TRUE(co_await b.produce(writer, kLog, "after", 1)) << story.told.back();
                EXPECT_FALSE(co_await b.produce(other, kLog, "late", 1)) << story.told.back();
            });
        }
        EXPECT_EQ(writers.size(), 2U) << "killed before the move and after it";
    }
}

}  // namespace
}  // namespace sealane::topology
