// Status, failover and switchover on two simulated clusters, as the commands run them.
#include "common/client/group_consumer.hpp"
#include "common/link/rejoin_steps.hpp"
#include "mirror/control/status_json.hpp"
#include "tests/unit/mirror/app/link_bench.hpp"
#include "tests/unit/topology/recovery/bench_topology.hpp"
#include "topology/links/mirror_page.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/recovery/failover_report.hpp"
#include "topology/recovery/last_word.hpp"
#include "topology/recovery/switchover.hpp"

#include <boost/json/parse.hpp>
#include <gmock/gmock.h>

namespace sealane::topology {
namespace {

using mirror::testing::LinkBench;
using runtime::Task;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

const Link& the_link() {
    return bench_topology().links.front();
}

// Runs `script` when ten records have been replicated.
void with_replica(const std::function<Task<void>(LinkBench&, ClusterPool&)>& script) {
    LinkBench bench(mirror::LinkKind::kReplica);
    bench.run([&script](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 1);
        EXPECT_TRUE(co_await b.produce("source", mirror::kLog0, "a", 10));
        EXPECT_TRUE(co_await b.target_equals_source(mirror::kLog0, mirror::kLog0));
        ClusterPool pool(b.cluster("source").world(), bench_topology());
        co_await script(b, pool);
        co_await pool.stop();
    });
}

Task<void> take_down(LinkBench& b, mirror::testing::SimProcess& process) {
    b.crash_soon(process, 0s, 500s);
    co_await b.sleep(100ms);
}

Task<LinkStatus> status_now(LinkBench& b, ClusterPool& pool) {
    std::vector<const Link*> one{&the_link()};
    co_return (co_await ask_links(pool, std::move(one), b.soon())).front();
}

TEST(Failover, CountsWhatIsLostAtASourceThatAnswers) {
    with_replica([](LinkBench& b, ClusterPool& pool) -> Task<void> {
        co_await take_down(b, b.mirror());
        EXPECT_TRUE(co_await b.produce("source", mirror::kLog0, "late", 7));
        const auto refused = co_await plan_failover(pool, the_link(), {}, b.soon());
        EXPECT_THAT(
            refused ? "" : refused.error().detail(), HasSubstr("sealane switchover 'link'")
        );
        const auto plan = co_await plan_failover(pool, the_link(), {.force = true}, b.soon());
        EXPECT_TRUE(plan);
        if (!plan) co_return;
        EXPECT_THAT(failover_plan_text(*plan), HasSubstr("Lost: 7 records, counted at source"));
        EXPECT_TRUE(co_await b.produce("source", mirror::kLog0, "while-the-operator-thinks", 2));
        const auto outcome = co_await run_failover(pool, *plan, b.soon());
        EXPECT_TRUE(outcome && outcome->source.fenced);
        EXPECT_EQ(outcome ? outcome->left_behind.transform(&LossCount::estimate) : std::nullopt, 9);
    });
}

TEST(Failover, CountsAllRecordsOfARecreatedTopicAndWarnsOfLostDisks) {
    with_replica([](LinkBench& b, ClusterPool& pool) -> Task<void> {
        client::Admin admin(b.cluster("source"));
        EXPECT_TRUE(co_await admin.delete_topic("log", b.soon()));
        co_await b.create("source", "log", 1);
        EXPECT_TRUE(co_await b.produce("source", mirror::kLog0, "again", 4));
        EXPECT_THAT((co_await status_now(b, pool)).cause, HasSubstr("If it has lost its data"));
        const auto plan = co_await plan_failover(pool, the_link(), {.force = true}, b.soon());
        EXPECT_THAT(plan ? failover_plan_text(*plan) : "", HasSubstr("Lost: 4 records"));
        EXPECT_THAT(
            plan ? failover_plan_text(*plan) : "",
            HasSubstr("the topic log was recreated at source")
        );
    });
}

LastWord last_word_of_mirror(LinkBench& b) {
    const auto page = boost::json::parse(mirror::links_json({b.status()}));
    return last_word_in(*entry_of(page, "link", "producer"));
}

// Runs `script` when the link is paused, and the mirror knows that it is three records behind.
void with_paused_replica(const std::function<Task<void>(LinkBench&, ClusterPool&)>& script) {
    with_replica([&script](LinkBench& b, ClusterPool& pool) -> Task<void> {
        EXPECT_TRUE(co_await order_link(pool, the_link(), kafka::kLinkPause, b.soon()));
        co_await b.sleep(10s);
        EXPECT_TRUE(co_await b.produce("source", mirror::kLog0, "paused", 3));
        co_await b.sleep(10s);
        const LastWord word = last_word_of_mirror(b);
        EXPECT_TRUE(word.recreated.empty() && word.not_carried.empty() && word.blind_for());
        EXPECT_EQ(word.records(), 3);
        EXPECT_TRUE(b.status().lag.now);
        co_await script(b, pool);
    });
}

void expect_unknown_loss(LinkBench& b) {
    EXPECT_FALSE(b.status().lag.now);
    EXPECT_GE(b.status().lag.age_ms, 10'000);
    EXPECT_EQ(last_word_of_mirror(b).blind_for(), std::nullopt);
}

TEST(Failover, KnowsATopicThatWasCreatedDuringAPause) {
    with_paused_replica([](LinkBench& b, ClusterPool&) -> Task<void> {
        co_await b.create("source", "new", 1);
        co_await b.sleep(10s);
        expect_unknown_loss(b);
        const LastWord word = last_word_of_mirror(b);
        EXPECT_THAT(word.not_carried, ElementsAre("new"));
        EXPECT_EQ(failover_loss_json({word}).at("missing_topics"), boost::json::array{"new"});
    });
}

TEST(Failover, KnowsNoLossOfATopicThatGrewDuringAPause) {
    with_paused_replica([](LinkBench& b, ClusterPool&) -> Task<void> {
        client::Admin admin(b.cluster("source"));
        EXPECT_TRUE(co_await admin.create_partitions("log", 2, b.soon()));
        co_await b.sleep(10s);
        expect_unknown_loss(b);
    });
}

TEST(Failover, KnowsATopicThatWasRecreatedDuringAPauseAlsoAfterALateResumption) {
    with_paused_replica([](LinkBench& b, ClusterPool& pool) -> Task<void> {
        client::Admin admin(b.cluster("source"));
        EXPECT_TRUE(co_await admin.delete_topic("log", b.soon()));
        co_await b.create("source", "log", 1);
        EXPECT_TRUE(co_await b.produce("source", mirror::kLog0, "again", 14));
        co_await b.sleep(10s);
        expect_unknown_loss(b);
        co_await take_down(b, b.broker("source"));
        for (const bool resumes : {false, true}) {
            if (resumes)
                EXPECT_TRUE(co_await order_link(pool, the_link(), kafka::kLinkResume, b.soon()));
            co_await b.sleep(10s);
            const LastWord word = last_word_of_mirror(b);
            EXPECT_THAT(word.recreated, ElementsAre("log")) << resumes;
            EXPECT_EQ(word.records(), 0) << "14 less 10 would be wrong";
        }
    });
}

TEST(Failover, AMirrorThatRestartsDuringAPauseDoesNotCallItsLagZero) {
    with_paused_replica([](LinkBench& b, ClusterPool&) -> Task<void> {
        b.crash_soon(b.mirror(), 0s, 1s);
        co_await b.sleep(20s);
        expect_unknown_loss(b);
        EXPECT_THAT(last_word_of_mirror(b).not_carried, ElementsAre());
    });
}

TEST(Failover, DoesNotCallASilentSourceFencedOrItsLossZero) {
    with_replica([](LinkBench& b, ClusterPool& pool) -> Task<void> {
        co_await take_down(b, b.broker("source"));
        const auto plan = co_await plan_failover(pool, the_link(), {}, b.soon());
        EXPECT_TRUE(plan && plan->loss);
        if (!plan || !plan->loss) co_return;
        EXPECT_THAT(failover_plan_text(*plan), HasSubstr("Lost: unknown"));
        EXPECT_TRUE(failover_loss_json(*plan->loss).at("records").is_null());
        const auto outcome = co_await run_failover(pool, *plan, b.soon());
        EXPECT_TRUE(outcome && !outcome->source.fenced && !outcome->left_behind);
        EXPECT_TRUE(co_await b.produce("target", mirror::kLog0, "new", 1));
    });
}

TEST(LinkStatus, IsNotOkWhileRecordsWaitLongerThanTheRpo) {
    with_replica([](LinkBench& b, ClusterPool& pool) -> Task<void> {
        EXPECT_EQ((co_await status_now(b, pool)).verdict, LinkHealth::kOk);
        co_await take_down(b, b.mirror());
        EXPECT_TRUE(co_await b.produce("source", mirror::kLog0, "late", 1));
        co_await b.sleep(6s);
        const LinkStatus status = co_await status_now(b, pool);
        EXPECT_EQ(status.verdict, LinkHealth::kLagging);
        EXPECT_THAT(status.cause, HasSubstr("exceeds the RPO objective of 5s"));
    });
}

TEST(LinkStatus, NamesATopicThatTheMirrorDoesNotSee) {
    with_replica([](LinkBench& b, ClusterPool& pool) -> Task<void> {
        co_await take_down(b, b.mirror());
        co_await b.create("source", "hidden", 1);
        EXPECT_TRUE(co_await b.produce("source", {"hidden", PartitionId(0)}, "a", 1));
        co_await b.sleep(6s);
        const LinkStatus status = co_await status_now(b, pool);
        EXPECT_EQ(status.verdict, LinkHealth::kLagging);
        EXPECT_THAT(status.cause, HasSubstr("hidden is not replicated"));
    });
}

TEST(LinkStatus, NamesEveryGroupThatStaysAtTheOldPrimary) {
    with_replica([](LinkBench& b, ClusterPool& pool) -> Task<void> {
        client::ClusterClient& source = b.cluster("source");
        client::GroupOptions options;
        options.topics = {"log"};
        options.group_id = "billing";
        client::GroupConsumer billing(source, options);
        options.group_id = "audit";
        client::GroupConsumer audit(source, options);
        for (client::GroupConsumer* group : {&billing, &audit}) {
            const auto records = co_await group->poll(b.soon());
            EXPECT_TRUE(records && !records->empty());
        }
        EXPECT_TRUE(co_await billing.commit(b.soon())) << "audit never commits";
        EXPECT_FALSE((co_await status_now(b, pool)).stranded) << "the source is the primary";
        const auto plan = co_await plan_failover(pool, the_link(), {.force = true}, b.soon());
        EXPECT_TRUE(plan && co_await run_failover(pool, *plan, b.soon()));
        const LinkStatus status = co_await status_now(b, pool);
        EXPECT_THAT(
            status.stranded.value_or(std::vector<StrandedGroup>()),
            ElementsAre(StrandedGroup{"audit", true}, StrandedGroup{"billing", true})
        );
        const auto ready = co_await idle_groups(source, status.ends, b.soon());
        EXPECT_THAT(ready ? "" : ready.error().detail(), HasSubstr("audit, billing"));
        co_await billing.stop();
        co_await audit.stop();
        EXPECT_TRUE(co_await idle_groups(source, status.ends, b.soon()));
    });
}

}  // namespace
}  // namespace sealane::topology
