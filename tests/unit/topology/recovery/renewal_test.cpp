// `link renew` for an aggregate link whose mirror works against it.

#include "common/client/transactional_producer.hpp"
#include "common/link/link_writers.hpp"
#include "tests/unit/mirror/app/link_bench.hpp"
#include "tests/unit/topology/recovery/bench_topology.hpp"
#include "topology/recovery/source_renewal.hpp"

namespace sealane::topology {
namespace {

using mirror::kLog0;
using mirror::testing::LinkBench;
using runtime::Task;

// Takes the link's transactional ID again and again, as a mirror does that is reconnecting.
Task<void> take_link_id_until(LinkBench& bench, Instant end) {
    client::ClusterClient& target = bench.cluster("target");
    client::TransactionalProducer producer(target, client::transactional_id_of("link"), 60s);
    while (target.world().now() < end) EXPECT_TRUE(co_await producer.begin_anew(bench.soon()));
}

Task<void> renew_against_a_rival(LinkBench& bench, ClusterPool& pool) {
    Link link = pool.topology().links.front();
    link.kind = LinkKind::kAggregate;
    const auto plan = co_await plan_source_renewal(pool, link, std::nullopt, 30s);
    EXPECT_TRUE(plan && plan->state.kept && plan->recreated.size() == 1);
    if (!plan) co_return;
    const Instant rival_ends = pool.world().now() + 1s;
    runtime::TaskGroup rival(pool.world());
    rival.spawn([&] { return take_link_id_until(bench, rival_ends); });
    const Status renewed = co_await run_source_renewal(pool, *plan, 30s);
    EXPECT_TRUE(renewed) << renewed.error().to_string();
    EXPECT_GE(pool.world().now(), rival_ends) << "the rival aborted no attempt";
    co_await rival.join();
}

TEST(Renewal, IsRepeatedWhenTheMirrorTakesItsTransactionalIdBack) {
    const auto kafka_like = mirror::testing::Target::kForeign;
    LinkBench links(mirror::LinkKind::kAggregate, mirror::OnGap::kStop, 1, kafka_like);
    links.run([](LinkBench& bench) -> Task<void> {
        co_await bench.create("source", kLog0.topic, 1);
        EXPECT_TRUE(co_await bench.produce("source", kLog0, "old", 1));
        EXPECT_TRUE(co_await bench.target_equals_source(kLog0, kLog0));
        client::Admin admin(bench.cluster("source"));
        EXPECT_TRUE(co_await admin.delete_topic(kLog0.topic, bench.soon()));
        co_await bench.create("source", kLog0.topic, 1);
        EXPECT_TRUE(co_await bench.produce("source", kLog0, "new", 1));
        ClusterPool pool(bench.cluster("source").world(), bench_topology());
        co_await renew_against_a_rival(bench, pool);
        co_await pool.stop();
        co_await bench.sleep(60s);
        const std::vector<std::string> both{"old0", "new0"};
        EXPECT_EQ(co_await bench.read("target", kLog0), both);
    });
}

Task<void> renew_and_await(LinkBench& bench, ClusterPool& pool) {
    const Link& link = pool.topology().links.front();
    const auto plan = co_await plan_source_renewal(pool, link, std::nullopt, 30s);
    EXPECT_TRUE(plan && plan->changes_primary());
    if (!plan) co_return;
    EXPECT_TRUE(co_await run_source_renewal(pool, *plan, 30s));
    const OperationContext context{pool.world(), [] { return false; }};
    const auto status = co_await await_renewed_link(context, pool, link, &*plan, bench.soon());
    EXPECT_TRUE(status) << status.error().to_string();
}

// The mirror lists the source's topics only every 10 s, and `delay` moves the renewal within them.
Task<void> renew_before_the_next_listing(LinkBench& bench, Duration delay) {
    co_await bench.create("source", kLog0.topic, 1);
    EXPECT_TRUE(co_await bench.produce("source", kLog0, "old", 1));
    EXPECT_TRUE(co_await bench.target_equals_source(kLog0, kLog0));
    co_await bench.sleep(delay);
    client::Admin admin(bench.cluster("source"));
    EXPECT_TRUE(co_await admin.delete_topic(kLog0.topic, bench.soon()));
    co_await bench.create("source", kLog0.topic, 1);
    EXPECT_TRUE(co_await bench.produce("source", kLog0, "new", 1));
    Topology topology = bench_topology();
    topology.links.front().kind = LinkKind::kAggregate;
    ClusterPool pool(bench.cluster("source").world(), topology);
    co_await renew_and_await(bench, pool);
    co_await pool.stop();
    const std::vector<std::string> both{"old0", "new0"};
    EXPECT_EQ(co_await bench.read("target", kLog0), both);
}

TEST(Renewal, SucceedsBeforeTheMirrorHasNoticedTheRecreatedTopic) {
    using mirror::testing::Target;
    for (const Target target : {Target::kSealane, Target::kForeign})
        for (const Duration delay : {1s, 4s, 7s}) {
            LinkBench links(mirror::LinkKind::kAggregate, mirror::OnGap::kStop, 1, target);
            links.mirror_config().topic_interval = 10s;
            links.mirror().crash();
            links.mirror().start();
            links.run([delay](LinkBench& bench) {
                return renew_before_the_next_listing(bench, delay);
            });
        }
}

}  // namespace
}  // namespace sealane::topology
