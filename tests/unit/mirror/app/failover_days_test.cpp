// The target of a replica link takes over while its source is down: who may write when it is back.
#include "common/client/transactional_producer.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "tests/unit/mirror/app/pair_steps.hpp"

#include <algorithm>

namespace sealane::mirror {
namespace {

using runtime::Task;
using testing::add_way_back;
using testing::ask;
using testing::becomes_fenced;
using testing::fail_over;
using testing::forget_transaction;
using testing::is_fenced;
using testing::LinkBench;
using testing::rejoin;
using testing::switch_to;

TEST(Failover, TheSourceIsFencedWhenItIsBack) {
    LinkBench bench(LinkKind::kReplica);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 1);
        co_await b.create("source", "__own", 1);  // no topic of the link
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 5));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
        b.crash_soon(b.broker("source"), 0s, 60s);
        co_await b.sleep(5s);
        co_await fail_over(b);
        EXPECT_TRUE(co_await b.produce("target", kLog0, "new", 3));
        co_await b.sleep(55s);
        EXPECT_TRUE(co_await becomes_fenced(b));
        const Status refused = co_await b.produce("source", kLog0, "late", 1);
        EXPECT_FALSE(refused) << "two clusters write one topic";
        EXPECT_EQ((co_await b.read("source", kLog0)).size(), 5U);
        EXPECT_EQ((co_await b.read("target", kLog0)).size(), 8U);
    });
}

TEST(Failover, APromotionWithoutAuthorityLeavesTheSourceAlone) {
    LinkBench bench(LinkKind::kReplica);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 1);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 5));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
        EXPECT_EQ((co_await b.alter(kafka::kLinkPromote)).link_state, kafka::kLinkPromoted);
        co_await b.sleep(10s);
        EXPECT_FALSE(co_await is_fenced(b));
        EXPECT_TRUE(co_await b.produce("source", kLog0, "b", 1));
        // And is taken later, if somebody asks for it.
        co_await fail_over(b);
        EXPECT_TRUE(co_await becomes_fenced(b));
    });
}

Task<void> order_move(LinkBench& b, std::int8_t operation) {
    const auto answer = co_await b.alter(operation);
    EXPECT_EQ(answer.error_code, ErrorCode::kNone) << answer.error_message.value_or("");
}

Task<bool> becomes_promoted(LinkBench& b) {
    for (int i = 0; i < 1200; ++i) {
        const auto answer =
            co_await b.cluster("target").send_any(kafka::MirrorLinksRequest{}, b.soon());
        if (answer && !answer->links.empty() && answer->links[0].state == kafka::kLinkPromoted)
            co_return true;
        co_await b.sleep(100ms);
    }
    co_return false;
}

// Writes to the source until it refuses, and says what was acknowledged.
Task<std::vector<std::string>> write_until_refused(LinkBench& b) {
    std::vector<std::string> acknowledged;
    for (int i = 0; i < 2000; ++i) {
        const std::string tag = "n" + std::to_string(i) + ".";
        if (!co_await b.produce("source", kLog0, tag, 1)) break;
        acknowledged.push_back(tag + "0");
    }
    co_return acknowledged;
}

TEST(Switchover, LosesNothingThatWasAcknowledgedWhoeverCrashes) {
    for (const std::string victim : {"", "source", "target", "mirror"}) {
        for (const Duration after : {300ms, 1100ms}) {
            if (victim.empty() && after != 300ms) continue;
            LinkBench bench(LinkKind::kReplica);
            bench.run([&](LinkBench& b) -> Task<void> {
                co_await b.create("source", "log", 1);
                EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 5));
                EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
                co_await order_move(b, kafka::kLinkSwitchOver);
                if (!victim.empty())
                    b.crash_soon(victim == "mirror" ? b.mirror() : b.broker(victim), after, 5s);
                const auto acknowledged = co_await write_until_refused(b);
                EXPECT_TRUE(co_await becomes_promoted(b)) << victim;
                const auto there = co_await b.read("target", kLog0);
                for (const std::string& text : acknowledged)
                    EXPECT_EQ(std::ranges::count(there, text), 1) << text << ", " << victim;
                EXPECT_TRUE(co_await b.produce("target", kLog0, "new", 1));
                EXPECT_FALSE(co_await b.produce("source", kLog0, "late", 1));
            });
        }
    }
}

// A transaction with one record in the source's topic.
Task<void> open_transaction(LinkBench& b, client::TransactionalProducer& producer) {
    kafka::RecordBatchBuilder builder({});
    EXPECT_TRUE(builder.add(kafka::text_record(std::nullopt, "open", WallTime{1'000'000})));
    const auto batch = std::move(builder).build();
    EXPECT_TRUE(co_await producer.begin_anew(b.soon()));
    std::vector<client::TransactionalProducer::Batches> parts;
    parts.push_back({kLog0, {batch->bytes()}});
    const auto written = co_await producer.write(std::move(parts), b.soon());
    EXPECT_TRUE(written && !written->at(0).error);
}

TEST(Switchover, GivesATransactionAMomentToEnd) {
    for (const bool ends : {true, false}) {
        LinkBench bench(LinkKind::kReplica);
        bench.run([ends](LinkBench& b) -> Task<void> {
            co_await b.create("source", "log", 1);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 1));
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
            client::TransactionalProducer producer(b.cluster("source"), "me", 60s);
            co_await open_transaction(b, producer);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "behind", 3));
            co_await order_move(b, kafka::kLinkSwitchOver);
            EXPECT_TRUE(co_await becomes_fenced(b));
            if (ends) EXPECT_TRUE(co_await producer.commit(b.soon()));
            EXPECT_TRUE(co_await becomes_promoted(b));
            if (!ends) EXPECT_FALSE(co_await producer.commit(b.soon())) << "it was aborted";
            EXPECT_EQ((co_await b.read("target", kLog0)).size(), ends ? 5U : 4U);
        });
    }
}

TEST(Switchover, IsCalledOffWhileItWaits) {
    LinkBench bench(LinkKind::kReplica);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 1);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 1));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
        client::TransactionalProducer producer(b.cluster("source"), "me", 60s);
        co_await open_transaction(b, producer);
        co_await order_move(b, kafka::kLinkSwitchOver);
        EXPECT_TRUE(co_await becomes_fenced(b));
        co_await order_move(b, kafka::kLinkCallOff);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "b", 5)) << "producers retry until then";
        // The one that was open may have been aborted.
        co_await open_transaction(b, producer);
        EXPECT_TRUE(co_await producer.commit(b.soon()));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << "the link runs as before";
    });
}

TEST(WayHome, TheOldSourceFollowsWithoutItsTailAndTakesOverAgain) {
    LinkBench bench(LinkKind::kReplica);
    add_way_back(bench);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 1);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 5));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
        kafka::AlterMirrorLinkRequest pause;
        pause.operation = kafka::kLinkPause;
        (void)co_await ask(b, "source", pause);
        // The target takes over while nothing is carried.
        b.crash_soon(b.mirror(), 0s, 20s);
        co_await b.sleep(1s);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "tail", 3));
        co_await fail_over(b);
        EXPECT_TRUE(co_await b.produce("target", kLog0, "new", 4));
        EXPECT_TRUE(co_await becomes_fenced(b));
        co_await rejoin(b, "source", Offset(5));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
        EXPECT_EQ((co_await b.read("source", kLog0)).size(), 9U);
        EXPECT_FALSE(co_await b.produce("source", kLog0, "late", 1));
        co_await switch_to(b, "source");
        EXPECT_TRUE(co_await b.produce("source", kLog0, "home", 2));
        EXPECT_FALSE(co_await b.produce("target", kLog0, "late", 1));
        co_await rejoin(b, "target", Offset(9));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
        EXPECT_EQ((co_await b.read("target", kLog0)).size(), 11U);
        // And once more, as from the beginning.
        co_await switch_to(b, "target");
        EXPECT_TRUE(co_await b.produce("target", kLog0, "again", 1));
        EXPECT_FALSE(co_await b.produce("source", kLog0, "late", 1));
    });
}

TEST(WayHome, ATransactionOfBeforeLeavesNothingInTheCopy) {
    LinkBench bench(LinkKind::kReplica);
    add_way_back(bench);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 1);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 5));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
        co_await forget_transaction(b, 60'000);
        co_await fail_over(b);
        EXPECT_TRUE(co_await becomes_fenced(b));
        co_await rejoin(b, "source", Offset(5));
        co_await b.sleep(70s);
        EXPECT_TRUE(co_await b.produce("target", kLog0, "new", 4));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
        EXPECT_EQ((co_await b.read("source", kLog0)).size(), 9U);
    });
}

}  // namespace
}  // namespace sealane::mirror
