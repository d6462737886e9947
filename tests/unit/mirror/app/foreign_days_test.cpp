// Aggregate links into a cluster that serves no mirror API, as Apache Kafka: a broker of ours that
// does not know the mirror.
#include "common/link/link_notebook.hpp"
#include "common/link/link_positions.hpp"
#include "common/link/link_topic.hpp"
#include "tests/unit/mirror/app/link_bench.hpp"

namespace sealane::mirror {
namespace {

using runtime::Task;
using testing::LinkBench;
using testing::Target;

TEST(ForeignTarget, HoldsExactlyWhatTheSourceHolds) {
    LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, Target::kForeign);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 2, {{"retention.ms", "1000000"}});
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 30));
        EXPECT_TRUE(co_await b.produce("source", kLog1, "b", 30, 20'000));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
        EXPECT_TRUE(co_await b.target_equals_source(kLog1, kLog1));
        EXPECT_TRUE(co_await b.eventually([&b] { return b.status().verdict == Verdict::kOk; }));
        EXPECT_TRUE(b.status().lag.now);
        if (b.status().lag.now) EXPECT_EQ(b.status().lag.now->records, 0);
        EXPECT_EQ(b.status().copied_records, 60);
        client::ConfigResource resource;
        resource.name = "log";
        client::Admin target(b.cluster("target"));
        const auto carried = co_await target.describe_configs(resource, b.soon());
        EXPECT_TRUE(carried);
        if (carried) EXPECT_EQ(carried->at("retention.ms").value, "1000000");
        // Managed clusters refuse topics with smaller segments.
        resource.name = "__sealane_link.link";
        const auto positions = co_await target.describe_configs(resource, b.soon());
        EXPECT_TRUE(positions);
        if (positions)
            EXPECT_GE(std::stoll(positions->at("segment.bytes").value.value_or("0")), 52'428'800);
    });
}

TEST(ForeignTarget, RefusesAReplicaAndSaysWhy) {
    LinkBench bench(LinkKind::kReplica, OnGap::kStop, 1, Target::kForeign);
    bench.run([](LinkBench& b) -> Task<void> {
        EXPECT_TRUE(co_await b.eventually([&b] { return b.status().verdict == Verdict::kBroken; }));
        EXPECT_NE(b.status().cause.find("cannot hold a replica"), std::string::npos);
    });
}

// What a group that has read everything at the source would read at the target; nothing: it has no
// offset there.
Task<std::optional<std::size_t>> left_for_group(LinkBench& b) {
    const auto there =
        co_await client::fetch_committed(b.cluster("target"), "g", std::nullopt, b.soon());
    if (!there || !there->contains(kLog0)) co_return std::nullopt;
    client::ConsumerOptions options;
    options.isolation = client::Isolation::kReadCommitted;
    client::Consumer consumer(b.cluster("target"), options);
    consumer.assign(kLog0, client::StartAt::at(there->at(kLog0).offset));
    const auto records = co_await consumer.poll(b.cluster("target").world().now() + 1s);
    co_await consumer.stop();
    if (!records) co_return std::nullopt;
    co_return records->size();
}

Task<void> group_has_nothing_left(LinkBench& b) {
    const auto end = co_await client::list_offset(
        b.cluster("source"), kLog0, client::StartAt::latest(), b.soon()
    );
    EXPECT_TRUE(end);
    if (!end) co_return;
    const std::map<TopicPartition, client::CommittedOffset> all{{kLog0, {end->offset, {}, ""}}};
    EXPECT_TRUE(co_await client::commit_offsets(b.cluster("source"), "g", all, {}, b.soon()));
    std::optional<std::size_t> left;
    for (int i = 0; i < 40 && left != 0U; ++i) {
        co_await b.sleep(500ms);
        left = co_await left_for_group(b);
    }
    EXPECT_EQ(left, 0U);
}

TEST(ForeignTarget, NothingIsLostOrDoubledWhenProcessesAreKilled) {
    for (std::uint64_t seed = 1; seed <= 12; ++seed) {
        SCOPED_TRACE("seed " + std::to_string(seed));
        LinkBench bench(LinkKind::kAggregate, OnGap::kStop, seed, Target::kForeign);
        bench.run([seed](LinkBench& b) -> Task<void> {
            co_await b.create("source", "log", 1);
            // On a longer way more is under way when something dies.
            if (seed % 2 == 0) b.network().latency_min = b.network().latency_max = 10ms;
            for (int i = 0; i < 6; ++i) {
                testing::SimProcess* victims[] = {
                    &b.mirror(), &b.mirror(), &b.broker("target"), &b.broker("source")
                };
                b.crash_soon(
                    *victims[b.rng().below(4)], Duration(b.rng().between(0, 400'000'000)), 200ms
                );
                const Status sent =
                    co_await b.produce("source", kLog0, "r" + std::to_string(i) + ".", 20);
                EXPECT_TRUE(sent) << sent.error().to_string();
                co_await b.sleep(700ms);
            }
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
            EXPECT_EQ((co_await b.read("target", kLog0)).size(), 120U);
            co_await group_has_nothing_left(b);
        });
    }
}

// The principal leaves or enters mirror.principals of a Sealane cluster; the mirror may be started
// again meanwhile, or not.
Task<void> change_rights(LinkBench& b, Target target, bool restart) {
    b.change_target(target);
    b.crash_soon(b.broker("target"), 0ms, 200ms);
    if (restart) b.crash_soon(b.mirror(), 300ms, 100ms);
    co_await b.sleep(1s);
}

TEST(ForeignTarget, ALinkThatLosesItsRightsWaitsForThem) {
    for (const bool restart : {false, true}) {
        SCOPED_TRACE(restart ? "restarted" : "not restarted");
        LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, Target::kSealane);
        bench.run([restart](LinkBench& b) -> Task<void> {
            co_await b.create("source", "log", 1);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 10));
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
            co_await change_rights(b, Target::kForeign, restart);
            // A topic that has nothing at the target yet must not begin the other way either.
            const TopicPartition early{"early", PartitionId(0)};
            co_await b.create("source", "early", 1);
            EXPECT_TRUE(co_await b.produce("source", early, "e", 10));
            EXPECT_TRUE(co_await b.produce("source", kLog0, "b", 10));
            EXPECT_TRUE(co_await b.eventually([&b] {
                return b.status().verdict == Verdict::kBroken &&
                       b.status().cause.contains("mirror.principals");
            })) << b.status().cause;
            co_await b.sleep(20s);
            EXPECT_EQ((co_await b.read("target", kLog0)).size(), 10U);
            EXPECT_TRUE((co_await b.read("target", early)).empty());
            co_await change_rights(b, Target::kSealane, restart);
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
            EXPECT_TRUE(co_await b.target_equals_source(early, early)) << b.status().cause;
            EXPECT_TRUE(co_await b.eventually([&b] { return b.status().verdict == Verdict::kOk; }));
        });
    }
}

TEST(ForeignTarget, ALinkThatGetsRightsGoesOnAsItBegan) {
    for (const bool restart : {false, true}) {
        SCOPED_TRACE(restart ? "restarted" : "not restarted");
        LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, Target::kForeign);
        bench.run([restart](LinkBench& b) -> Task<void> {
            co_await b.create("source", "log", 1);
            for (const Target target : {Target::kForeign, Target::kSealane, Target::kForeign}) {
                co_await change_rights(b, target, restart);
                EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 10));
                EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
            }
            EXPECT_EQ((co_await b.read("target", kLog0)).size(), 30U);
        });
    }
}

Task<void> order(LinkBench& b, client::LinkNotebook& notebook, std::int8_t state) {
    EXPECT_TRUE(co_await notebook.read(b.soon()));
    kafka::LinkOrder order = notebook.notes().order;
    order.state = state;
    ++order.epoch;
    order.by = "alice@laptop";
    std::vector<kafka::Record> notes;
    notes.push_back(*kafka::note_of(order, WallTime{1}));
    EXPECT_TRUE(co_await notebook.write(std::move(notes), b.soon()));
}

TEST(ForeignTarget, ALostPositionDuplicatesNothingUntilThatIsAccepted) {
    for (const bool loses_topic : {false, true}) {
        SCOPED_TRACE(loses_topic);
        LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, Target::kForeign);
        bench.run([loses_topic](LinkBench& b) -> Task<void> {
            client::ClusterClient& target = b.cluster("target");
            co_await b.create("source", "log", 1);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 3));
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
            client::LinkPositionsReader early(target, "link");
            co_await b.sleep(1s);
            EXPECT_TRUE(co_await early.read(b.soon()));
            // These are more records than the mirror reads without asking for the producer's state.
            const std::vector local(
                11'000,
                kafka::text_record(std::nullopt, std::string(100, 'v'), target.world().wall())
            );
            EXPECT_TRUE(co_await client::write_records(target, kLog0, local, {}, b.soon()));
            EXPECT_TRUE(co_await b.produce("source", kLog0, "b", 2));
            EXPECT_TRUE(co_await b.eventually([&b] { return b.status().copied_records == 5; }));
            b.crash_soon(b.mirror(), 0ms, 5s);
            co_await b.sleep(1s);
            if (loses_topic) {
                client::Admin admin(target);
                EXPECT_TRUE(co_await admin.delete_topic(early.partition().topic, b.soon()));
            } else {
                const auto& [origin, position] = *early.positions().positions.begin();
                const std::vector older(1, *kafka::position_record(origin, position, WallTime{1}));
                EXPECT_TRUE(
                    co_await client::write_records(target, early.partition(), older, {}, b.soon())
                );
            }
            co_await b.sleep(40s);
            EXPECT_EQ(b.status().verdict, Verdict::kBroken);
            EXPECT_TRUE(b.status().cause.contains("lost the link's position")) << b.status().cause;
            EXPECT_EQ((co_await b.read("target", kLog0)).size(), local.size() + 5);
            client::LinkNotebook notebook(target, "link");
            co_await order(b, notebook, kafka::kLinkPaused);
            EXPECT_TRUE(co_await b.eventually([&b] {
                return b.status().verdict == Verdict::kPaused;
            }));
            co_await order(b, notebook, kafka::kLinkRunning);
            EXPECT_TRUE(co_await b.eventually([&] {
                return b.status().copied_records == (loses_topic ? 5 : 2);
            }));
        });
    }
}

TEST(ForeignTarget, ALinkThatIsPausedStaysSoUntilItIsResumed) {
    LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, Target::kForeign);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 1);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 10));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
        client::LinkNotebook notebook(b.cluster("target"), "link");
        co_await order(b, notebook, kafka::kLinkPaused);
        const auto is_paused = [&b] { return b.status().verdict == Verdict::kPaused; };
        EXPECT_TRUE(co_await b.eventually(is_paused));
        EXPECT_EQ(b.status().changed.by, "alice@laptop");
        EXPECT_TRUE(co_await b.produce("source", kLog0, "b", 10));
        b.crash_soon(b.mirror(), 0ms, 200ms);
        co_await b.sleep(1s);
        EXPECT_TRUE(co_await b.eventually(is_paused));
        co_await b.sleep(10s);
        EXPECT_EQ((co_await b.read("target", kLog0)).size(), 10U);
        co_await order(b, notebook, kafka::kLinkRunning);
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
        EXPECT_TRUE(co_await b.eventually([&b] { return b.status().verdict == Verdict::kOk; }));
    });
}

}  // namespace
}  // namespace sealane::mirror
