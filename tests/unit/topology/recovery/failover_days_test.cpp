// Status, failover and switchover on two simulated clusters, as the commands run them.
#include "common/client/group_consumer.hpp"
#include "common/link/rejoin_steps.hpp"
#include "tests/unit/mirror/app/link_bench.hpp"
#include "tests/unit/topology/recovery/bench_topology.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/recovery/failover_report.hpp"
#include "topology/recovery/switchover.hpp"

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
