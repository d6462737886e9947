// An aggregate link whose source is a primary and its standby, while topics and partitions are
// created around a failover: the aggregate gets every record of the current primary.
#include "tests/unit/mirror/app/region_bench.hpp"

#include <set>

namespace sealane::mirror {
namespace {

using runtime::Task;
using testing::RegionBench;

constexpr RegionBench::Shape kSourcePair{.source_pair = true, .target_pair = false};

// A link can fail over only once it has replicated a topic.
Task<void> start_with_another_topic(RegionBench& b) {
    client::Admin admin(b.cluster("seoul"));
    EXPECT_TRUE(co_await admin.create_topic({"first", 1, 1, {}}, b.soon()));
    co_await b.sleep(5s);
}

// Seoul continues without busan, which has taken over.
Task<void> abandon_busan(RegionBench& b) {
    b.heal();
    while ((co_await b.links("seoul")).fences.empty()) co_await b.sleep(100ms);
    kafka::AlterMirrorLinkRequest request;
    request.link_name = "seoul->busan";
    request.operation = kafka::kLinkFence;
    request.authority_epoch = 2;
    request.writer_cluster_id = (co_await b.links("seoul")).cluster_id;
    const auto answer = co_await b.cluster("seoul").send_any(request, b.soon());
    EXPECT_TRUE(answer && answer->error_code == ErrorCode::kNone);
}

Task<void> expect_none_missing(RegionBench& b, PartitionId partition) {
    co_await b.sleep(20s);
    const auto aggregated = co_await b.read("korea", Offset(0), partition);
    EXPECT_EQ(
        std::set(aggregated.begin(), aggregated.end()),
        std::set(b.produced().begin(), b.produced().end())
    );
    EXPECT_EQ(b.status("korea").verdict, Verdict::kOk) << b.status("korea").cause;
}

TEST(SourcePair, ATopicThatTheNewPrimaryNeverGotContinuesWhenItIsCreatedThere) {
    for (const bool mirror_restarts : {false, true}) {
        RegionBench(kSourcePair).run([mirror_restarts](RegionBench& b) -> Task<void> {
            co_await start_with_another_topic(b);
            co_await b.kill("mirror-busan");
            co_await b.create("seoul");
            co_await b.produce("seoul", 3);
            co_await b.expect_all_once("korea");
            co_await b.fail_over_to("busan");
            co_await b.start("mirror-busan");
            co_await b.sleep(10s);
            EXPECT_EQ(b.status("korea").verdict, Verdict::kOk) << b.status("korea").cause;
            if (mirror_restarts) co_await b.reconfigure("korea", kSourcePair);
            co_await b.create("busan");
            co_await b.produce("busan", 5);
            co_await b.expect_all_once("korea");
        });
    }
}

TEST(SourcePair, ATopicThatIsRecreatedAtTheNewPrimaryStillStops) {
    RegionBench(kSourcePair).run([](RegionBench& b) -> Task<void> {
        co_await b.create("seoul");
        co_await b.produce("seoul", 3);
        co_await b.expect_all_once("korea");
        co_await b.kill("mirror-korea");
        co_await b.fail_over_to("busan");
        client::Admin admin(b.cluster("busan"));
        EXPECT_TRUE(co_await admin.delete_topic("log", b.soon()));
        co_await b.create("busan");
        co_await b.produce("busan", 2);
        co_await b.start("mirror-korea");
        co_await b.sleep(20s);
        EXPECT_EQ(b.status("korea").verdict, Verdict::kBroken);
        EXPECT_EQ((co_await b.read("korea")).size(), 3U);
    });
}

TEST(SourcePair, ATopicThatWasFirstReadAtAnAbandonedStandbyContinuesAtThePrimary) {
    RegionBench(kSourcePair).run([](RegionBench& b) -> Task<void> {
        co_await b.kill("mirror-korea");
        co_await b.create("seoul");
        co_await b.produce("seoul", 3);
        co_await b.expect_all_once("busan");
        co_await b.fail_over_to("busan");
        co_await b.start("mirror-korea");
        co_await b.produce("busan", 2);
        co_await b.expect_all_once("korea");
        co_await abandon_busan(b);
        co_await b.produce("seoul", 4);
        co_await expect_none_missing(b, PartitionId(0));
    });
}

TEST(SourcePair, APartitionThatBothClustersAddedIsReadWholeAfterTheStandbyIsAbandoned) {
    for (const int at_busan : {1, 3, 5}) {
        RegionBench(kSourcePair).run([at_busan](RegionBench& b) -> Task<void> {
            const auto add_partition = [&b](std::string site, int records) -> Task<void> {
                client::Admin admin(b.cluster(site));
                EXPECT_TRUE(co_await admin.create_partitions("log", 2, b.soon()));
                co_await b.produce(site, records, PartitionId(1));
            };
            co_await b.create("seoul");
            co_await b.sleep(5s);
            for (const char* site : {"korea", "busan"})
                co_await b.kill(std::string("mirror-") + site);
            co_await add_partition("seoul", 3);
            co_await b.fail_over_to("busan");
            co_await b.start("mirror-busan");
            co_await b.sleep(5s);
            co_await b.start("mirror-korea");
            co_await add_partition("busan", at_busan);
            co_await b.sleep(10s);
            co_await abandon_busan(b);
            co_await b.produce("seoul", 4, PartitionId(1));
            co_await expect_none_missing(b, PartitionId(1));
        });
    }
}

}  // namespace
}  // namespace sealane::mirror
