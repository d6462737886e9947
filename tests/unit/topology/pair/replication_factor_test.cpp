// The replication factor of a pair's topics at its standby and its far standby.
#include "common/client/admin_cluster.hpp"
#include "tests/unit/topology/pair/three_sites.hpp"
#include "topology/drill/readiness_reader.hpp"
#include "topology/drill/report.hpp"
#include "topology/links/mirror_word.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::testing::replication_factor {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

constexpr Duration kMirrorHasCompared = 15s;

Task<void> create_at_primary(ThreeSites& sites, std::string topic, std::int16_t replicas) {
    client::Admin admin(sites.cluster("korea"));
    must(co_await admin.create_topic({std::move(topic), 1, replicas, {}}, sites.soon()));
    co_await sites.sleep(kMirrorHasCompared);
}

Task<std::size_t> replicas_at(ThreeSites& sites, std::string cluster, std::string topic) {
    must(co_await sites.cluster(cluster).refresh_all(sites.soon()));
    const auto info = must(co_await sites.cluster(cluster).topic(topic, sites.soon()));
    co_return info.partitions.at(0).replicas.size();
}

Task<void> reassign_copy(ThreeSites& sites, std::string topic, std::vector<BrokerId> replicas) {
    client::ClusterAdmin admin(sites.cluster("tokyo"));
    std::vector<client::PartitionTarget> targets{{{topic, PartitionId(0)}, replicas}};
    must(co_await admin.reassign(std::move(targets), sites.soon()));
    co_await sites.sleep(kMirrorHasCompared);
}

Task<Texts> warnings_of(ThreeSites& sites, std::string name) {
    const Link* const link = sites.topology.find_link(name);
    co_return (co_await ask_links(*sites.pool, std::vector(1, link), sites.soon())).at(0).warnings;
}

Task<std::string> rehearsal_of(ThreeSites& sites) {
    const Link& link = *sites.topology.find_link("korea->tokyo");
    co_return checks_text(co_await check_readiness(*sites.pool, link, sites.world().now() + 60s));
}

TEST(PairReplicationFactor, ACopyHasThePrimarysAndAnotherOneIsReportedUntilItIsReassigned) {
    ThreeSites(3).play([](ThreeSites& sites) -> Task<void> {
        co_await create_at_primary(sites, "orders.two", 2);
        EXPECT_EQ(co_await replicas_at(sites, "tokyo", "orders.two"), 2U);
        EXPECT_EQ(co_await replicas_at(sites, "tokyo", "orders"), 3U);
        EXPECT_THAT(co_await warnings_of(sites, "korea->tokyo"), IsEmpty());

        const std::vector<BrokerId> one{BrokerId(1)};
        co_await reassign_copy(sites, "orders.two", one);
        EXPECT_THAT(
            co_await warnings_of(sites, "korea->tokyo"),
            ElementsAre(AllOf(
                HasSubstr("orders.two has replication factor 2 at the primary but 1 at tokyo"),
                HasSubstr("plan --cluster=tokyo --topic=orders.two --replication-factor=2")
            ))
        );
        EXPECT_THAT(co_await rehearsal_of(sites), HasSubstr("replicas     FAILED   orders.two"));

        const std::vector<BrokerId> two{BrokerId(1), BrokerId(2)};
        co_await reassign_copy(sites, "orders.two", two);
        EXPECT_THAT(co_await warnings_of(sites, "korea->tokyo"), IsEmpty());
        EXPECT_THAT(co_await rehearsal_of(sites), Not(HasSubstr("replicas     ")));
    });
}

TEST(PairReplicationFactor, ABrokerThatIsDownCostsNoReplica) {
    ThreeSites(5).play([](ThreeSites& sites) -> Task<void> {
        co_await sites.apply("tokyo-5", &ThreeSites::Process::crash);
        co_await sites.sleep(20s);
        co_await create_at_primary(sites, "orders.five", 5);
        EXPECT_EQ(co_await replicas_at(sites, "tokyo", "orders.five"), 5U);
    });
}

TEST(PairReplicationFactor, ASmallFarStandbyCopiesTheTopicAndSaysWhatItCannotGive) {
    ThreeSites all(
        3, 1, R"(links: [{name: dr, from: shop, to: region, kind: replica, topics: ["orders*"]}])"
    );
    all.play([](ThreeSites& sites) -> Task<void> {
        co_await create_at_primary(sites, "orders.two", 2);
        EXPECT_EQ(co_await replicas_at(sites, "region", "orders.two"), 1U);
        EXPECT_THAT(
            co_await warnings_of(sites, "dr"),
            Contains(HasSubstr("region cannot give more until it runs 2 brokers"))
        );
    });
}

}  // namespace
}  // namespace sealane::topology::testing::replication_factor
