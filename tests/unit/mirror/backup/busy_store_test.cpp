// A store that throttles or stalls, and a link that throttles its full copies.

#include "tests/unit/mirror/backup/backup_bench.hpp"

namespace sealane::mirror::testing {
namespace {

TEST(BusyStore, FiveMinutesOfThrottlingAreNoDamage) {
    for (const auto& [status, code, prefix] :
         {std::tuple{503, "SlowDown", "data/"}, std::tuple{403, "SlowDown", "log/"}}) {
        BackupBench b;
        b.link().schedule.interval = 10s;
        b.play([&]() -> Task<void> {
            co_await b.create(kLive, "log", 1);
            must(co_await b.produce(kLive, kLog0, "a", 5));
            const WallTime time = co_await b.backed_up();
            b.bucket.refusal = {status, code};
            b.bucket.refused_prefix = prefix;
            co_await b.restart_mirror();
            const auto restored = co_await b.restore_readable(kSpare);
            EXPECT_TRUE(!restored && restored.error().code() == ErrorCode::kBusy)
                << error_text(restored);
            co_await b.sleep(4min);
            co_await b.expect_verdict(Verdict::kStalled, code);
            b.bucket.refusal.reset();
            co_await b.sleep(1min);
            co_await b.backed_up();
            EXPECT_THAT(b.status().warnings, ::testing::IsEmpty());
            EXPECT_THAT(b.bucket.keys("log/00000002/"), ::testing::IsEmpty());
            must(co_await b.restore(kSpare, time));
            EXPECT_EQ((co_await b.records(kSpare, kLog0)).size(), 5U);
        });
    }
}

TEST(BusyStore, ATimeoutAndACutListingAreRepeated) {
    BackupBench b;
    b.bucket.add("key", "content");
    b.run([&](LinkBench&) -> Task<void> {
        const auto bucket = must(store::open_store(b.world(), b.link().store, 10s));
        b.bucket.unanswered = 1;
        b.bucket.cut_listings = 2;
        EXPECT_EQ(must(co_await bucket->list("")).size(), 1U);
    });
}

TEST(BusyStore, AFullCopyIsThrottledWhileNewRecordsAreNot) {
    BackupBench b;
    b.link().schedule.full_every = 1min;
    b.link().schedule.full_bandwidth = 20'000;
    b.play([&]() -> Task<void> {
        co_await b.create(kLive, "log", 8);
        co_await b.backed_up();
        const auto write_800_kb = [&]() -> Task<void> {
            const WallTime began = b.world().wall();
            for (int i = 0; i < 8; ++i)
                must(co_await b.produce(kLive, {"log", PartitionId(i)}, "a", 2, 50'000));
            const WallTime stored = co_await b.backed_up();
            EXPECT_LT(stored.ms - began.ms, 10'000);
        };
        co_await write_800_kb();
        co_await b.sleep(1min);
        co_await write_800_kb();
        co_await b.sleep(45s);
        const backup::Generation second = (co_await b.verify()).generations.at(1).generation;
        EXPECT_GT(second.first_point.ms - second.began.ms, 30'000);
        EXPECT_LT(second.first_point.ms - second.began.ms, 45'000);
        must(co_await b.restore(kSpare, second.first_point));
        EXPECT_EQ((co_await b.records(kSpare, kLog0)).size(), 4U);
    });
}

}  // namespace
}  // namespace sealane::mirror::testing
