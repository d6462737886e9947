// Transactional topics through aggregate links, into clusters with and without the mirror API:
// committed records arrive once, aborted ones never.
#include "tests/unit/mirror/app/transactional_writer.hpp"

namespace sealane::mirror {
namespace {

using runtime::Task;
using testing::End;
using testing::LinkBench;
using testing::Target;
using Writer = testing::TransactionalWriter;

constexpr Target kTargets[] = {Target::kSealane, Target::kForeign};

TEST(Transactions, CommittedRecordsArriveOnceAndAbortedOnesNever) {
    for (const Target target : kTargets) {
        SCOPED_TRACE(target == Target::kForeign ? "foreign" : "sealane");
        LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, target);
        bench.run([](LinkBench& b) -> Task<void> {
            co_await b.create("source", "log", 1);
            Writer one(b, kLog0, "one");
            Writer two(b, kLog0, "two");
            co_await one.transact("a", 3, End::kCommit);
            co_await two.transact("lost", 3, End::kAbort);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "plain", 2));
            co_await one.transact("b", 3, End::kCommit);
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
            EXPECT_EQ((co_await b.read("target", kLog0)).size(), 8U);
            // A transaction that is open hides itself and what lies behind it, as at the source.
            co_await two.transact("open", 2, End::kStayOpen);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "behind", 2));
            co_await b.sleep(40s);
            EXPECT_EQ((co_await b.read("target", kLog0)).size(), 8U);
            EXPECT_EQ(b.status().verdict, Verdict::kOk) << b.status().cause;
            co_await two.transact("c", 2, End::kCommit);
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
            EXPECT_EQ((co_await b.read("target", kLog0)).size(), 12U);
            EXPECT_EQ(b.status().copied_records, 12);
        });
    }
}

TEST(Transactions, NothingIsLostOrDoubledWhenProcessesAreKilled) {
    for (std::uint64_t seed = 1; seed <= 12; ++seed) {
        SCOPED_TRACE("seed " + std::to_string(seed));
        LinkBench bench(LinkKind::kAggregate, OnGap::kStop, seed, kTargets[seed % 2]);
        bench.run([](LinkBench& b) -> Task<void> {
            co_await b.create("source", "log", 1);
            Writer one(b, kLog0, "one");
            Writer two(b, kLog0, "two");
            for (int i = 0; i < 8; ++i) {
                testing::SimProcess* victims[] = {
                    &b.mirror(), &b.mirror(), &b.broker("target"), &b.broker("source")
                };
                b.crash_soon(
                    *victims[b.rng().below(4)], Duration(b.rng().between(0, 600'000'000)), 200ms
                );
                runtime::TaskGroup writers(b.cluster("source").world());
                const std::string tag = std::to_string(i) + ".";
                writers.spawn([&] {
                    return one.transact(
                        "a" + tag, 4, b.rng().chance(1, 3) ? End::kAbort : End::kCommit
                    );
                });
                writers.spawn([&] { return two.transact("b" + tag, 4, End::kCommit); });
                co_await writers.join();
                co_await b.sleep(300ms);
            }
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
            EXPECT_GE((co_await b.read("target", kLog0)).size(), 32U);
        });
    }
}

// A source far away is read in many ranges at once, and each answer tells only of the aborted
// transactions that reach into it.
TEST(Transactions, AreToldApartInManyAnswersAtOnce) {
    LinkBench bench(LinkKind::kAggregate);
    bench.run([](LinkBench& b) -> Task<void> {
        b.crash_soon(b.mirror(), 0ms, 20s);
        co_await b.create("source", "log", 1);
        constexpr std::size_t kPadding = 300'000;
        Writer one(b, kLog0, "one", kPadding);
        Writer two(b, kLog0, "two", kPadding);
        std::int64_t kept = 0;
        for (int i = 0; i < 20; ++i) {
            const bool aborts = b.rng().chance(1, 2);
            runtime::TaskGroup writers(b.cluster("source").world());
            const std::string tag = std::to_string(i) + ".";
            writers.spawn([&] {
                return one.transact("a" + tag, 5, aborts ? End::kAbort : End::kCommit);
            });
            writers.spawn([&] { return two.transact("b" + tag, 2, End::kCommit); });
            co_await writers.join();
            kept += aborts ? 2 : 7;
        }
        b.network().latency_min = b.network().latency_max = 60ms;
        EXPECT_TRUE(co_await b.eventually([&b, kept] { return b.status().copied_records == kept; }))
            << b.status().copied_records << " of " << kept << " " << b.status().cause;
        b.network().latency_min = b.network().latency_max = 1ms;
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
    });
}

// Behind the last record there is only a marker: a group that has read everything is behind it.
TEST(Transactions, AGroupBehindTheLastMarkerGoesOnBehindTheLastRecord) {
    for (const Target target : kTargets) {
        SCOPED_TRACE(target == Target::kForeign ? "foreign" : "sealane");
        LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, target);
        bench.run([](LinkBench& b) -> Task<void> {
            co_await b.create("source", "log", 1);
            Writer one(b, kLog0, "one");
            co_await one.transact("a", 3, End::kCommit);
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
            std::map<TopicPartition, client::CommittedOffset> commit;
            commit[kLog0] = {Offset(4), kNoLeaderEpoch, ""};
            EXPECT_TRUE(
                co_await client::commit_offsets(b.cluster("source"), "g", commit, {}, b.soon())
            );
            EXPECT_TRUE(co_await b.eventually([&b] {
                const auto groups = b.status().groups;
                return groups.size() == 1 && groups[0].offsets == 1;
            }));
            const auto there =
                co_await client::fetch_committed(b.cluster("target"), "g", std::nullopt, b.soon());
            EXPECT_TRUE(there && there->contains(kLog0));
            if (!there || !there->contains(kLog0)) co_return;
            co_await one.transact("b", 1, End::kCommit);
            client::Consumer consumer(
                b.cluster("target"), {.isolation = client::Isolation::kReadCommitted}
            );
            consumer.assign(kLog0, client::StartAt::at(there->at(kLog0).offset));
            const auto records = co_await consumer.poll(b.soon());
            EXPECT_TRUE(records && !records->empty());
            if (records && !records->empty())
                EXPECT_EQ(records->front().record.value->text(), "b0");
            co_await consumer.stop();
        });
    }
}

// Retention empties a quiet topic up to its end, which is behind the last marker; the mirror,
// started again then, has missed nothing.
TEST(Transactions, AQuietTopicMayExpireWholly) {
    for (const Target target : kTargets) {
        SCOPED_TRACE(target == Target::kForeign ? "foreign" : "sealane");
        LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, target);
        bench.run([](LinkBench& b) -> Task<void> {
            co_await b.create("source", "log", 1);
            Writer one(b, kLog0, "one");
            co_await one.transact("a", 3, End::kCommit);
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
            co_await b.sleep(15s);
            client::Admin admin(b.cluster("source"));
            const auto deleted = co_await admin.delete_records(kLog0, Offset(4), b.soon());
            EXPECT_TRUE(deleted);
            b.crash_soon(b.mirror(), 0ms, 200ms);
            co_await b.sleep(5s);
            co_await one.transact("b", 2, End::kCommit);
            EXPECT_TRUE(co_await b.eventually([&b] { return b.status().copied_records == 2; }))
                << b.status().cause;
            EXPECT_EQ((co_await b.read("target", kLog0)).size(), 5U);
        });
    }
}

}  // namespace
}  // namespace sealane::mirror
