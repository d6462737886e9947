// A source that lets clients write only while the link's target promises not to take over. With a
// witness and in moves: the simulation's scenario `leases`.
#include "common/kafka/messages/mirror_lease.hpp"
#include "tests/unit/mirror/app/link_bench.hpp"

namespace sealane::mirror {
namespace {

using runtime::Task;
using testing::LinkBench;

const TopicPartition kLeased{"log", PartitionId(0)};
constexpr Duration kLease = 20s;

Task<bool> lease_comes_to(LinkBench& b, Duration length) {
    kafka::MirrorLeaseRequest question;
    question.link_name = "link";
    for (const Instant limit = b.soon(); b.simulator().now() < limit;) {
        const auto held = co_await b.cluster("source").send_any(question, limit);
        if (held && held->terms.lease_ms == to_ms(length)) co_return true;
        co_await b.sleep(100ms);
    }
    co_return false;
}

Task<void> begin_leases(LinkBench& b) {
    for (HalfConfig& half : b.mirror_config().halves) half.lease = kLease;
    b.crash_soon(b.mirror(), 0s, 1s);
    co_await b.create("source", "log", 1);
    EXPECT_TRUE(co_await lease_comes_to(b, kLease));
    EXPECT_TRUE(co_await b.produce("source", kLeased, "a", 5));
    EXPECT_TRUE(co_await b.target_equals_source(kLeased, kLeased));
}

TEST(Lease, ClientsStopWhileTheTargetIsAwayAndGoOnWhenItIsBack) {
    LinkBench bench(LinkKind::kReplica);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await begin_leases(b);
        b.network().cut("target", "mirror");
        co_await b.sleep(kLease * 3 / 4);
        EXPECT_TRUE(co_await b.produce("source", kLeased, "b", 1)) << "a short cut does nothing";
        co_await b.sleep(kLease / 4);
        EXPECT_FALSE(co_await b.produce("source", kLeased, "c", 1));
        b.network().heal_all();
        EXPECT_TRUE(co_await b.produce("source", kLeased, "d", 1));
    });
}

TEST(Lease, AFailoverOutlastsItWhicheverControllerHasPromised) {
    for (const std::string victim : {"target", "target-2", "target-3"}) {
        LinkBench bench(LinkKind::kReplica, OnGap::kStop, 1, testing::Target::kSealane, 3);
        bench.run([&victim](LinkBench& b) -> Task<void> {
            co_await begin_leases(b);
            co_await b.sleep(2 * kLease);
            b.network().cut("mirror", "source");
            b.crash_soon(b.broker(victim), 1s, 3s);
            kafka::AlterMirrorLinkRequest request;
            request.link_name = "link";
            request.operation = kafka::kLinkPromote;
            request.takes_authority = true;
            while (true) {
                const auto told = co_await b.cluster("target").send_any(request, b.soon());
                if (told && told->link_state == kafka::kLinkPromoted) break;
                co_await b.sleep(100ms);
            }
            EXPECT_FALSE(co_await b.produce("source", kLeased, "late", 1)) << victim;
            EXPECT_TRUE(co_await b.produce("target", kLeased, "new", 1)) << victim;
        });
    }
}

TEST(Lease, EndsWhenEitherHalfHasNone) {
    for (const HalfRole role : {HalfRole::kConsumer, HalfRole::kProducer}) {
        LinkBench bench(LinkKind::kReplica);
        bench.run([role](LinkBench& b) -> Task<void> {
            co_await begin_leases(b);
            std::ranges::find(b.mirror_config().halves, role, &HalfConfig::role)->lease = 0s;
            b.crash_soon(b.mirror(), 0s, 1s);
            EXPECT_TRUE(co_await lease_comes_to(b, 0s));
            co_await b.sleep(2 * kLease);
            EXPECT_TRUE(co_await b.produce("source", kLeased, "free", 1));
        });
    }
}

}  // namespace
}  // namespace sealane::mirror
