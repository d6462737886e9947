// Two mirrors that run the same link, on two hosts: one carries, the other takes over.
#include "tests/unit/mirror/app/link_bench.hpp"

namespace sealane::mirror {
namespace {

using runtime::Task;
using testing::LinkBench;
using testing::Target;

Verdict verdict_of(testing::SimProcess& mirror) {
    return LinkBench::status_of(mirror).verdict;
}

void run_two(LinkKind kind, Target target) {
    LinkBench bench(kind, OnGap::kStop, 1, target);
    bench.mirror().crash();
    for (HalfConfig& half : bench.mirror_config().halves) half.standby = true;
    bench.run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 1);
        b.crash_soon(b.mirror(), 0ms, 100ms);
        EXPECT_TRUE(co_await b.eventually([&b] { return verdict_of(b.mirror()) == Verdict::kOk; }))
            << b.status().cause;
        b.crash_soon(b.second(), 0ms, 100ms);
        EXPECT_TRUE(co_await b.eventually([&b] {
            return verdict_of(b.second()) == Verdict::kStandby;
        })) << LinkBench::status_of(b.second()).cause;
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 20));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
        co_await b.sleep(30s);
        EXPECT_EQ(verdict_of(b.mirror()), Verdict::kOk);
        EXPECT_EQ(verdict_of(b.second()), Verdict::kStandby);
        EXPECT_EQ(LinkBench::status_of(b.second()).copied_records, 0);
        // The one that carries dies in the middle, and comes back much later.
        b.crash_soon(b.mirror(), 50ms, 60s);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "b", 20));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0))
            << LinkBench::status_of(b.second()).cause;
        EXPECT_TRUE(co_await b.eventually([&b] {
            return verdict_of(b.mirror()) == Verdict::kStandby;
        })) << b.status().cause;
        EXPECT_EQ(verdict_of(b.second()), Verdict::kOk);
        // And once more the other way round.
        b.crash_soon(b.second(), 50ms, 60s);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "c", 20));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
        EXPECT_EQ((co_await b.read("target", kLog0)).size(), 60U);
    });
}

TEST(Standby, TakesOverAnAggregate) {
    run_two(LinkKind::kAggregate, Target::kSealane);
}
TEST(Standby, TakesOverAReplica) {
    run_two(LinkKind::kReplica, Target::kSealane);
}
TEST(Standby, TakesOverALinkIntoApacheKafka) {
    run_two(LinkKind::kAggregate, Target::kForeign);
}

}  // namespace
}  // namespace sealane::mirror
