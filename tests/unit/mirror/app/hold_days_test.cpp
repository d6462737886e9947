// A source whose records expire while the mirror is away: it waits for the mirror, but not for
// ever.
#include "tests/unit/mirror/app/link_bench.hpp"

namespace sealane::mirror {
namespace {

using runtime::Task;
using testing::LinkBench;

// Records are 20 s old at most, and a segment holds two of them.
std::map<std::string, std::string> short_lived(std::string hold_ms) {
    return {
        {"retention.ms", "20000"},
        {"segment.bytes", "1100"},
        {"message.timestamp.type", "LogAppendTime"},
        {"sealane.mirror.hold.ms", std::move(hold_ms)}
    };
}

// Ten records carried, then ten more while the mirror is away for a minute; the source restarts.
Task<void> fall_behind(LinkBench& b, std::string hold_ms) {
    co_await b.create("source", "log", 1, short_lived(std::move(hold_ms)));
    EXPECT_TRUE(co_await b.produce("source", kLog0, "before", 10, 400));
    EXPECT_TRUE(co_await b.eventually([&b] { return b.partition("log", 0).position == Offset(10); })
    );
    co_await b.sleep(40s);  // the source is told
    b.crash_soon(b.mirror(), 0ms, 70s);
    co_await b.sleep(100ms);
    EXPECT_TRUE(co_await b.produce("source", kLog0, "while", 10, 400));
    b.expire_soon();
    b.crash_soon(b.broker("source"), 5s, 1s);
    co_await b.sleep(60s);
}

Task<Offset> log_start(LinkBench& b) {
    const auto found = co_await client::list_offset(
        b.cluster("source"), kLog0, client::StartAt::earliest(), b.soon()
    );
    EXPECT_TRUE(found);
    co_return found ? found->offset : kNoOffset;
}

// As the source knows it.
Task<Offset> carried(LinkBench& b) {
    const auto answer =
        co_await b.cluster("source").send_any(kafka::MirrorLinksRequest{}, b.soon());
    const bool there = answer && answer->holds.size() == 1 && !answer->holds[0].partitions.empty();
    EXPECT_TRUE(there);
    co_return there ? answer->holds[0].partitions[0].carried : kNoOffset;
}

TEST(HoldDay, WhatIsNotCarriedStaysPastItsRetention) {
    for (const LinkKind kind : {LinkKind::kReplica, LinkKind::kAggregate}) {
        LinkBench bench(kind);
        bench.run([](LinkBench& b) -> Task<void> {
            co_await fall_behind(b, "3600000");
            EXPECT_EQ(co_await log_start(b), Offset(10)) << "what was carried expires as always";
            EXPECT_TRUE(co_await b.eventually([&b] {
                return b.partition("log", 0).position == Offset(20);
            })) << b.status().cause;
            EXPECT_TRUE(b.gaps().empty());
            co_await b.sleep(60s);
            EXPECT_EQ(co_await log_start(b), Offset(20)) << "nothing waits any more";
        });
    }
}

TEST(HoldDay, WhatWaitedTooLongIsGivenUpAndNoted) {
    LinkBench bench(LinkKind::kAggregate, OnGap::kLedger);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await fall_behind(b, "10000");
        EXPECT_EQ(co_await log_start(b), Offset(20));
        EXPECT_EQ(co_await carried(b), Offset(10)) << "so ten records are lost";
        co_await b.sleep(15s);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "after", 1));
        EXPECT_TRUE(co_await b.eventually([&b] {
            return b.partition("log", 0).position == Offset(21);
        })) << b.status().cause;
        EXPECT_EQ(b.gaps().size(), 1U);
        co_await b.sleep(40s);
        EXPECT_EQ(co_await carried(b), Offset(21));
    });
}

}  // namespace
}  // namespace sealane::mirror
