// Rehearsals, drills and the console of a pair that names its far standby.

#include "tests/simulation/scenario/programs.hpp"
#include "tests/unit/topology/pair/far_operator.hpp"
#include "tests/unit/topology/pair/steady_writer.hpp"
#include "topology/console/pair_watch.hpp"
#include "topology/drill/drill_run.hpp"
#include "topology/drill/readiness.hpp"
#include "topology/drill/readiness_reader.hpp"
#include "topology/drill/report.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/status/waiting_salvage.hpp"

#include <boost/json/serialize.hpp>
#include <gmock/gmock.h>

namespace sealane::topology::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr const char* kFarLink = "korea->region";

void play_with_far_standby(const std::function<Task<void>(FarOperator&)>& script) {
    ThreeSites(1, 1, "", "far_standby: region", {}, ", 'drill.shop.*'")
        .play([&script](ThreeSites& sites) -> Task<void> {
            FarOperator op{sites};
            co_await sites.sleep(5s);
            co_await script(op);
        });
}

// Runs or resumes a drill of the link, and interrupts it after a message that contains `stop_at`.
Task<Result<DrillResult>> drill_link(
    FarOperator& op, std::string name, DrillScope scope, std::string stop_at = ""
) {
    ThreeSites& sites = op.sites;
    const Link& link = *co_await op.open(name);
    DrillResult state{};
    DrillPlan& plan = state.plan;
    plan.link = name;
    plan.primary = link.from.value;
    plan.standby = link.to.value;
    plan.pair = "shop";
    plan.standby_is_far = !link.far_pair.empty();
    plan.move = DrillMove::kSwitchover;
    plan.scope = scope;
    plan.probes.topic = std::string(plan.standby_is_far ? "drill.shop.far." : "drill.shop.") +
                        std::to_string(sites.world().wall().ms);
    plan.probes.records_per_second = 10;
    plan.after = 2s;
    const auto open =
        must(co_await find_open_drill(sites.cluster(plan.standby), name, sites.soon()));
    bool is_stopped = false;
    DrillHooks hooks;
    hooks.tell = [&](const std::string& text) {
        is_stopped = is_stopped || (!stop_at.empty() && text.contains(stop_at));
    };
    hooks.interrupted = [&is_stopped] { return is_stopped; };
    co_return co_await run_drill(*sites.pool, link, open.value_or(state), hooks);
}

Task<std::string> abort_far_drill(FarOperator& op) {
    const Link& link = *co_await op.open(kFarLink);
    ThreeSites& sites = op.sites;
    const auto open =
        must(co_await find_open_drill(sites.cluster("region"), kFarLink, sites.soon()));
    const std::string drill = open ? open->plan.probes.topic : "none";
    co_return must(co_await abort_drill(*sites.pool, link, drill, sites.soon())).text;
}

// Leaves out the checks of certificate files, which the simulated world does not have.
Task<std::string> rehearsal_text(FarOperator& op, std::string name) {
    const Link& link = *co_await op.open(name);
    for (const auto& [key, address] : mirror_addresses(op.sites.topology))
        op.sites.pool->set_mirror(key, address);
    auto checks = co_await check_readiness(*op.sites.pool, link, op.sites.world().now() + 60s);
    std::erase_if(checks, [](const ReadinessCheck& one) { return one.what.contains("pki/"); });
    co_return checks_text(checks);
}

Task<void> expect_no_probes(ThreeSites& sites) {
    co_await reconnect(sites);
    for (const Text& member : sites.pair().members()) {
        client::Admin admin(sites.cluster(member.value));
        for (const auto& topic : must(co_await admin.list_topics(sites.soon())))
            EXPECT_THAT(topic.name, Not(HasSubstr("drill."))) << member.value;
    }
}

Task<void> expect_clean_pair(FarOperator& op, std::string primary) {
    co_await expect_no_probes(op.sites);
    co_await op.sites.sleep(20s);
    co_await expect_no_probes(op.sites);
    co_await op.sites.becomes_protected(primary);
    const std::string near = primary == "korea" ? "korea->tokyo" : "tokyo->korea";
    EXPECT_THAT(co_await rehearsal_text(op, near), Not(HasSubstr("FAILED")));
}

void expect_exact(const Result<DrillResult>& result) {
    ASSERT_TRUE(result) << result.error().to_string();
    EXPECT_EQ(missed_objectives(*result), Texts{});
    EXPECT_EQ(result->findings.duplicates, 0);
    EXPECT_EQ(result->refused, true);
}

TEST(FarDrill, RehearsalsLeaveProductionAloneAndNothingBehind) {
    play_with_far_standby([](FarOperator& op) -> Task<void> {
        SteadyWriter writer(op.sites, kBothSites, kOrders);
        for (const std::string link : {kFarLink, "korea->tokyo", kFarLink}) {
            SCOPED_TRACE(link);
            expect_exact(co_await drill_link(op, link, DrillScope::kProbes));
            co_await expect_clean_pair(op, "korea");
        }
        co_await writer.stop();
        EXPECT_LT(writer.longest_pause, 1s);
        co_await op.sites.sleep(3s);
        co_await op.expect_everywhere(writer.acknowledged);
    });
}

TEST(FarDrill, SwitchesOverAndBackFromEitherNearCluster) {
    play_with_far_standby([](FarOperator& op) -> Task<void> {
        SteadyWriter writer(op.sites, kBothSites, kOrders);
        for (const std::string primary : {"korea", "tokyo"}) {
            SCOPED_TRACE(primary);
            if (primary == "tokyo") {
                expect_exact(co_await drill_link(op, "korea->tokyo", DrillScope::kEverything));
                co_await expect_clean_pair(op, primary);
                expect_exact(co_await drill_link(op, kFarLink, DrillScope::kProbes));
            }
            const auto result = co_await drill_link(op, kFarLink, DrillScope::kEverything);
            expect_exact(result);
            if (!result) break;
            EXPECT_LT(result->findings.failback_pause.value_or(1h), 8s);
            EXPECT_EQ(result->log.times.other_outages, 0s);
            EXPECT_THAT(report_text(*result), HasSubstr("failback to " + primary));
            co_await expect_clean_pair(op, primary);
        }
        co_await writer.stop();
        co_await op.sites.sleep(3s);
        co_await op.expect_everywhere(writer.acknowledged);
    });
}

TEST(FarDrill, ResumesOnEitherSideOfTheFailback) {
    for (const std::string stop_at : {"producers resume at region", "producers resume at korea"})
        play_with_far_standby([&stop_at](FarOperator& op) -> Task<void> {
            EXPECT_FALSE(co_await drill_link(op, kFarLink, DrillScope::kEverything, stop_at));
            const auto result = must(co_await drill_link(op, kFarLink, DrillScope::kEverything));
            EXPECT_EQ(missed_objectives(result), Texts{}) << stop_at;
            co_await expect_clean_pair(op, "korea");
        });
}

TEST(FarDrill, AnAbortNamesThePrimaryAndDeletesTheProbes) {
    play_with_far_standby([](FarOperator& op) -> Task<void> {
        EXPECT_FALSE(co_await drill_link(op, kFarLink, DrillScope::kProbes, "promoted"));
        EXPECT_THAT(co_await abort_far_drill(op), HasSubstr("clients write to korea as before"));
        co_await expect_clean_pair(op, "korea");

        EXPECT_FALSE(
            co_await drill_link(op, kFarLink, DrillScope::kEverything, "begins the failback")
        );
        const std::string text = co_await abort_far_drill(op);
        EXPECT_THAT(text, HasSubstr("clients write to region"));
        EXPECT_THAT(text, HasSubstr("To fail back, run: sealane switchover shop korea"));
        co_await expect_no_probes(op.sites);
        EXPECT_THAT(co_await rehearsal_text(op, "korea->tokyo"), HasSubstr("fail back first"));
        must(co_await op.switch_over("region->korea"));
        co_await expect_clean_pair(op, "korea");

        EXPECT_FALSE(co_await drill_link(op, kFarLink, DrillScope::kEverything, "resume at korea"));
        EXPECT_THAT(co_await abort_far_drill(op), HasSubstr("clients write to korea, which had"));
        co_await expect_clean_pair(op, "korea");
    });
}

Task<void> commit_through_pair(ThreeSites& sites, std::int64_t offset) {
    client::ClusterClient application(
        sites.world(), pair_client_options(sites.topology, sites.pair())
    );
    std::map<TopicPartition, client::CommittedOffset> offsets;
    offsets[kOrders].offset = Offset(offset);
    must(co_await client::commit_offsets(application, "billing", offsets, {}, sites.soon()));
    co_await application.stop();
    co_await sites.sleep(8s);
}

Task<void> remove_far_pair_listener(ThreeSites& sites) {
    sites.change_broker = [](broker::BrokerConfig& config) {
        std::erase_if(config.listeners, [](const auto& listener) {
            return listener.pair.has_value();
        });
    };
    co_await sites.apply("region-1", &SiteProcess::crash);
    co_await sites.apply("region-1", &SiteProcess::start);
    co_await sites.sleep(30s);
}

TEST(FarDrill, ARehearsalFindsTheAggregateLinksThatWouldNotFollow) {
    const std::string links = R"(links:
  - {name: out, from: shop, to: hub, kind: aggregate, topics: [clicks]}
  - {name: in, from: hub, to: shop, kind: aggregate, topics: [orders.hub]}
)";
    ThreeSites all(1, 1, links, "far_standby: region", {"hub"});
    for (MirrorProcess& one : all.topology.mirrors) one.admin = HostPort{one.address->host, 9744};
    all.mirror_program = simulation::mirror_program;
    all.play([](ThreeSites& sites) -> Task<void> {
        using ::testing::ContainsRegex;
        for (const MirrorProcess& one : sites.topology.mirrors) {
            co_await sites.apply(one.address->host, &SiteProcess::crash);
            co_await sites.apply(one.address->host, &SiteProcess::start);
            co_await sites.sleep(5s);
        }
        FarOperator op{sites};
        client::Admin admin(sites.cluster("hub"));
        must(co_await admin.create_topic({"orders.hub", 1, -1, {}}, sites.soon()));
        co_await sites.sleep(20s);
        for (const std::string link : {kFarLink, "korea->tokyo"})
            EXPECT_THAT(
                co_await rehearsal_text(op, link),
                ContainsRegex("ok +these links would follow to [a-z]+: out, in")
            );
        sites.cut("tokyo", "region-m");
        co_await sites.sleep(20s);
        EXPECT_THAT(
            co_await rehearsal_text(op, kFarLink), HasSubstr("tokyo has no recent view of region")
        );
        sites.heal();
        sites.cut("hub", "region");
        co_await sites.sleep(120s);
        for (const std::string link : {kFarLink, "korea->tokyo"}) {
            const std::string text = co_await rehearsal_text(op, link);
            for (const std::string name : {"in", "out"})
                EXPECT_THAT(
                    text,
                    ContainsRegex(
                        "FAILED[a-z: ]+link " + name + ": .*not follow a failover to region"
                    )
                );
        }
        co_await sites.apply("hub", &SiteProcess::crash);
        EXPECT_THAT(
            co_await rehearsal_text(op, kFarLink),
            HasSubstr("it is unknown whether these links would follow to region: out, in")
        );
    });
}

TEST(FarDrill, EveryRehearsalFindsWhatApplicationsWouldMissThere) {
    play_with_far_standby([](FarOperator& op) -> Task<void> {
        ThreeSites& sites = op.sites;
        co_await op.write("korea", "a");
        co_await commit_through_pair(sites, 1);
        std::string text = co_await rehearsal_text(op, kFarLink);
        EXPECT_THAT(text, HasSubstr("the pair listener of region leads to korea"));
        EXPECT_THAT(text, HasSubstr("region has the listener, users, ACLs and quotas"));
        EXPECT_THAT(text, Not(HasSubstr("FAILED")));
        EXPECT_THAT(co_await rehearsal_text(op, "korea->tokyo"), Not(HasSubstr("FAILED")));

        co_await sites.apply("region-m", &SiteProcess::crash);
        co_await op.write("korea", "b", {"orders", PartitionId(1)});
        co_await op.write("korea", "c");
        co_await commit_through_pair(sites, 2);
        EXPECT_THAT(co_await rehearsal_text(op, kFarLink), HasSubstr("billing"));
        co_await sites.apply("region-m", &SiteProcess::start);

        co_await remove_far_pair_listener(sites);
        text = co_await rehearsal_text(op, "korea->tokyo");
        EXPECT_THAT(text, HasSubstr("far standby  FAILED   member: region: no listener"));
        EXPECT_THAT(text, HasSubstr("far standby  FAILED   pair clients:"));
        EXPECT_THAT(text, HasSubstr("NOT READY"));

        co_await sites.apply("region-1", &SiteProcess::crash);
        text = co_await rehearsal_text(op, "korea->tokyo");
        EXPECT_THAT(text, HasSubstr("far standby  FAILED   reach:"));
    });
}

class WatchedMembers {
 public:
    explicit WatchedMembers(ThreeSites& sites)
        : sites_(sites),
          topology_(sites.topology),
          state_(
              ConsoleContext{{sites.world(), [] { return false; }}, DemoHome::at("/no-demo")},
              topology_
          ),
          pairs_(state_) {
        state_.start();
        pairs_.start();
    }

    // The verdict and the writer of the pair's row, and the verdict of its far standby's.
    Task<Texts> shown() {
        co_await sites_.sleep(60s);
        co_return Texts{
            field("shop", "verdict"), field("shop", "writer"), field(kFarLink, "verdict")
        };
    }
    [[nodiscard]] std::string field(const std::string& row, const std::string& key) {
        const boost::json::value& value = state_.board().row("pairs", row)->at(key);
        return value.is_string() ? value.get_string().c_str() : boost::json::serialize(value);
    }
    Task<void> stop() { return state_.stop(); }

 private:
    ThreeSites& sites_;
    Topology topology_;  // operations change the direction of the other one's far link
    ConsoleState state_;
    PairWatch pairs_;
};

TEST(FarConsole, ShowsWhoWritesThroughTheLossOfBothNearSites) {
    play_with_far_standby([](FarOperator& op) -> Task<void> {
        WatchedMembers console(op.sites);
        EXPECT_THAT(co_await console.shown(), ElementsAre("READY", "korea", "READY"));
        EXPECT_EQ(console.field("shop", "far_standby"), "region");
        EXPECT_EQ(console.field(kFarLink, "far_of"), "shop");
        EXPECT_THAT(console.field(kFarLink, "links"), HasSubstr("region->tokyo"));
        EXPECT_THAT(
            console.field(kFarLink, "if_primary_lost"), HasSubstr("follow it by themselves")
        );
        must(co_await op.switch_over("korea->tokyo"));
        EXPECT_THAT(co_await console.shown(), ElementsAre("READY", "tokyo", "READY"));

        co_await op.apply_to_pair(&SiteProcess::crash);
        EXPECT_THAT(co_await console.shown(), ElementsAre("PRIMARY_LOST", "tokyo", "PRIMARY_LOST"));
        EXPECT_THAT(console.field(kFarLink, "next"), HasSubstr("failover shop region"));
        must(co_await op.fail_over(kFarLink));
        EXPECT_THAT(
            co_await console.shown(), ElementsAre("AT_FAR_STANDBY", "region", "FAILED_OVER")
        );
        EXPECT_THAT(console.field("shop", "next"), Not(HasSubstr("failover")));
        co_await op.apply_to_pair(&SiteProcess::start);
        EXPECT_THAT(
            co_await console.shown(), ElementsAre("AT_FAR_STANDBY", "region", "FAILED_OVER")
        );
        EXPECT_THAT(console.field(kFarLink, "next"), HasSubstr("rejoin shop"));
        co_await op.rejoin(kFarLink);
        EXPECT_THAT(co_await console.shown(), ElementsAre("AT_FAR_STANDBY", "region", "READY"));
        EXPECT_EQ(console.field("shop", "problems"), "[]");
        EXPECT_THAT(console.field(kFarLink, "failback"), HasSubstr("switchover shop tokyo"));
        must(co_await op.switch_over("region->tokyo"));
        EXPECT_THAT(co_await console.shown(), ElementsAre("READY", "tokyo", "READY"));

        co_await remove_far_pair_listener(op.sites);
        EXPECT_EQ((co_await console.shown()).back(), "NOT_READY");
        EXPECT_THAT(console.field(kFarLink, "cause"), HasSubstr("no listener"));
        co_await console.stop();
    });
}

TEST(FarDrill, ItsSalvagedProbesAreNoTaskForTheOperator) {
    play_with_far_standby([](FarOperator& op) -> Task<void> {
        ThreeSites& sites = op.sites;
        const TopicPartition probes{"drill.shop.far.1700000000000", PartitionId(0)};
        client::Admin admin(*must(sites.pool->get("korea")));
        must(co_await admin.create_topic({probes.topic, 1, -1, {}}, sites.soon()));
        co_await sites.sleep(10s);
        co_await sites.apply("region-m", &SiteProcess::crash);
        co_await op.write("korea", "probe", probes);
        co_await op.write("korea", "order");
        co_await op.apply_to_pair(&SiteProcess::crash);
        co_await sites.apply("region-m", &SiteProcess::start);
        must(co_await op.fail_over(kFarLink));
        co_await op.apply_to_pair(&SiteProcess::start);
        co_await sites.sleep(15s);
        EXPECT_EQ(co_await op.rejoin(kFarLink), 2);
        const std::set<std::string> links{kFarLink};
        const auto waiting = co_await read_waiting_salvage(*sites.pool, links);
        EXPECT_EQ(must(waiting.at(kFarLink)).records, 1);
    });
}

}  // namespace
}  // namespace sealane::topology::testing
