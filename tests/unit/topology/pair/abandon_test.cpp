// The new primary is lost before the old one has heard of the failover.
#include "tests/unit/topology/pair/pair_bench.hpp"
#include "topology/recovery/down_assertion.hpp"
#include "topology/recovery/failover_report.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::testing {
namespace {

using ::testing::HasSubstr;

const TopicPartition kSalvagedOrders{"salvage.orders", PartitionId(0)};

Task<void> replicate_orders(PairBench& b) {
    co_await b.bench.create("source", "orders", 1);
    co_await b.write("source", kOrders, {"a"});
    co_await b.replicate();
}

// The target takes over while the source is down, and is down itself when the source is back.
Task<void> lose_one_after_the_other(PairBench& b) {
    co_await b.stop_mirror();
    co_await b.write("source", kOrders, {"tail"});
    co_await b.lose_primary();
    co_await b.write("target", kOrders, {"abandoned"});
    co_await b.set_running(b.bench.broker("target"), false);
    co_await b.restart("source");
}

Task<FailoverOutcome> fail_over_to_source(PairBench& b, FailoverOptions options) {
    const auto plan = must(co_await plan_failover(*b.pool, b.link("back"), options, b.soon()));
    co_return must(co_await run_failover(*b.pool, plan, b.soon()));
}

Task<void> expect_source_stays_primary(PairBench& b) {
    const FailoverOutcome gentle = co_await fail_over_to_source(b, {});
    EXPECT_THAT(gentle.source.text, HasSubstr("run now: sealane failover 'back' --force"));
    const auto plan =
        must(co_await plan_failover(*b.pool, b.link("back"), {.force = true}, b.soon()));
    EXPECT_THAT(failover_plan_text(plan), HasSubstr("source is not fenced, and stays the primary"));
    for (int run = 0; run < 2; ++run) (void)co_await fail_over_to_source(b, {.force = true});
    co_await b.write("source", kOrders, {"b"});
    co_await b.restart("target");
    co_await b.bench.sleep(30s);
    co_await b.write("source", kOrders, {"c"});
    EXPECT_THAT(
        (co_await link_status(*b.pool, b.link("link"), b.soon())).cause,
        HasSubstr("which has abandoned target")
    );
    co_await b.rejoin();
    EXPECT_EQ(co_await b.read("target", kOrders), (Texts{"a", "tail", "b", "c"}));
    EXPECT_EQ((co_await b.bench.read("target", kSalvagedOrders)), Texts{"abandoned"});
}

TEST(Abandon, KeepsASourceThatNeverHeardOfTheFailoverAsThePrimary) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await replicate_orders(b);
        co_await lose_one_after_the_other(b);
        co_await expect_source_stays_primary(b);
    });
}

TEST(Abandon, DoesSoAfterAnEarlierFailbackToo) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await replicate_orders(b);
        co_await b.switch_over("link");
        co_await b.switch_over("back");
        co_await lose_one_after_the_other(b);
        co_await expect_source_stays_primary(b);
    });
}

TEST(Abandon, IsFoundByARejoinOfEitherLinkBeforeAMirrorReportsIt) {
    for (const std::string named : {"link", "back"}) {
        PairBench().run([&named](PairBench& b) -> Task<void> {
            co_await replicate_orders(b);
            co_await b.switch_over("link");
            co_await b.switch_over("back");
            co_await lose_one_after_the_other(b);
            (void)co_await fail_over_to_source(b, {.force = true});
            co_await b.write("source", kOrders, {"b"});
            co_await b.stop_mirror();
            co_await b.restart("target");
            co_await b.rejoin(named);
            co_await b.set_running(b.bench.mirror(), true);
            co_await b.replicate();
            EXPECT_EQ(co_await b.read("target", kOrders), (Texts{"a", "tail", "b"}));
            EXPECT_EQ((co_await b.bench.read("target", kSalvagedOrders)), Texts{"abandoned"});
        });
    }
}

TEST(Abandon, OfAStandbyThatNeverTookOverLeavesTheNextFailoverIntact) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await replicate_orders(b);
        co_await b.set_running(b.bench.broker("target"), false);
        (void)co_await fail_over_to_source(b, {.force = true});
        co_await b.write("source", kOrders, {"b"});
        co_await b.restart("target");
        co_await b.bench.sleep(10s);
        co_await b.stop_mirror();
        co_await b.fail_over();
        co_await b.bench.sleep(10s);
        co_await b.write("target", kOrders, {"c"});
        co_await b.rejoin();
        EXPECT_EQ(co_await b.read("source", kOrders), (Texts{"a", "b", "c"}));
    });
}

TEST(Abandon, APrimaryThatRefusesTheOperatorIsNotLost) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await replicate_orders(b);
        co_await b.stop_mirror();
        co_await b.fail_over();
        co_await b.replicate();
        co_await reject_operator(*b.pool, "target");
        const auto plan = co_await plan_failover(*b.pool, b.link("back"), {}, b.soon());
        EXPECT_THAT(error_text(plan), HasSubstr("target answers (TLS_FAILED"));
        const auto down =
            co_await check_down_assertion(*b.pool, b.link("link"), "target", {"target"}, b.soon());
        EXPECT_THAT(error_text(down), HasSubstr("target responds (TLS_FAILED"));
    });
}

TEST(Abandon, ASwitchoverIsNotAbortedWithoutATargetThatRefusesTheOperator) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await replicate_orders(b);
        co_await reject_operator(*b.pool, "target");
        const auto abort = [&b](FailoverOptions options = {.force = true}) {
            return abort_switchover(*b.pool, b.link("link"), options, b.soon());
        };
        EXPECT_THAT(error_text(co_await abort()), HasSubstr("TLS_FAILED"));
        must(co_await abort({.force = true, .other_side_is_off = true}));
        co_await b.set_running(b.bench.broker("target"), false);
        must(co_await abort());
    });
}

TEST(Abandon, IsShownByTheStatusBeforeTheTargetIsFenced) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await replicate_orders(b);
        co_await b.stop_mirror();
        co_await b.fail_over();
        co_await b.stop_mirror();
        co_await b.set_running(b.bench.broker("target"), false);
        (void)co_await fail_over_to_source(b, {});
        co_await b.restart("target");
        EXPECT_THAT(
            (co_await link_status(*b.pool, b.link("link"), b.soon())).cause,
            HasSubstr("target is not fenced yet: its clients may still be writing")
        );
    });
}

}  // namespace
}  // namespace sealane::topology::testing
