// Addresses that lead to another cluster or to none, as they do behind tunnels and NAT.
#include "tests/unit/mirror/app/link_bench.hpp"

namespace sealane::mirror {
namespace {

using runtime::Task;
using testing::LinkBench;

runtime::Endpoint broker_on(std::string host) {
    return {std::move(host), 9092, ""};
}

// The mirror bootstraps `cluster` through a tunnel, and its advertised address leads to `host`.
void tunnel_to(MirrorConfig& config, const std::string& cluster, const std::string& host) {
    ClusterAccess& access = *std::ranges::find(config.clusters, cluster, &ClusterAccess::name);
    access.bootstrap = {broker_on("tunnel")};
    access.address_map = {
        {broker_on("tunnel"), broker_on(cluster)}, {broker_on(cluster), broker_on(host)}
    };
}

void restart_mirror(LinkBench& bench) {
    bench.mirror().crash();
    bench.mirror().start();
}

Task<std::string> id_of_cluster(LinkBench& b, std::string cluster) {
    EXPECT_TRUE(co_await b.cluster(cluster).refresh({}, b.soon()));
    co_return b.cluster(cluster).metadata().cluster_id();
}

Task<std::vector<std::string>> topics_at(LinkBench& b, std::string cluster) {
    EXPECT_TRUE(co_await b.cluster(cluster).refresh_all(b.soon()));
    co_return b.cluster(cluster).metadata().topic_names();
}

void rebuild_soon(LinkBench& b, const std::string& cluster) {
    b.simulator().schedule(b.simulator().now(), [&broker = b.broker(cluster)] {
        broker.crash();
        broker.disk().wipe();
        broker.start();
    });
}

struct Misrouting {
    std::string cluster;
    std::string leads_to;
    testing::Target target;
};
class WrongAddress : public ::testing::TestWithParam<Misrouting> {};

TEST_P(WrongAddress, StallsTheLinkUntilTheAddressIsMapped) {
    const Misrouting& wrong = GetParam();
    LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, wrong.target);
    tunnel_to(bench.mirror_config(), wrong.cluster, wrong.leads_to);
    restart_mirror(bench);
    bench.run([&wrong](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 1);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 10));
        const auto source_topics = co_await topics_at(b, "source");
        co_await b.sleep(60s);
        const LinkStatus status = b.status();
        EXPECT_EQ(status.verdict, Verdict::kStalled);
        std::vector<std::string> words{
            wrong.cluster + " cluster " + wrong.cluster + ": ", wrong.cluster + ":9092"
        };
        if (wrong.leads_to == "nowhere") {
            words.emplace_back("cannot be reached");
        } else {
            words.push_back(co_await id_of_cluster(b, "source"));
            words.push_back(co_await id_of_cluster(b, "target"));
        }
        for (const std::string& word : words)
            EXPECT_TRUE(status.cause.contains(word)) << word << " in " << status.cause;
        EXPECT_EQ(status.copied_records, 0);
        EXPECT_EQ(co_await topics_at(b, "source"), source_topics);
        EXPECT_EQ((co_await b.read("source", kLog0)).size(), 10U);
    });
    tunnel_to(bench.mirror_config(), wrong.cluster, wrong.cluster);
    restart_mirror(bench);
    bench.run([](LinkBench& b) -> Task<void> {
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
        EXPECT_TRUE(co_await b.eventually([&] { return b.status().verdict == Verdict::kOk; }));
    });
}

INSTANTIATE_TEST_SUITE_P(
    EitherEnd,
    WrongAddress,
    ::testing::Values(
        Misrouting{"source", "target", testing::Target::kSealane},
        Misrouting{"source", "nowhere", testing::Target::kSealane},
        Misrouting{"target", "source", testing::Target::kSealane},
        Misrouting{"target", "nowhere", testing::Target::kSealane},
        Misrouting{"target", "source", testing::Target::kForeign},
        Misrouting{"target", "nowhere", testing::Target::kForeign}
    ),
    [](const auto& one) {
        return one.param.cluster + "_to_" + one.param.leads_to +
               (one.param.target == testing::Target::kForeign ? "_kafka" : "");
    }
);

TEST(WrongAddresses, ALinkRecoversByItselfWhenTheAddressBecomesReachable) {
    LinkBench bench(LinkKind::kReplica, OnGap::kStop, 1, testing::Target::kSealane, 3);
    bench.network().cut("mirror", "target-3");
    bench.run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 3);
        EXPECT_TRUE(co_await b.eventually([&] {
            return b.status().cause.contains("advertised address target-3:9092");
        })) << b.status().cause;
        EXPECT_EQ(b.status().verdict, Verdict::kStalled);
        b.network().heal_all();
        EXPECT_TRUE(co_await b.eventually([&] { return b.status().verdict == Verdict::kOk; }))
            << b.status().cause;
    });
}

TEST(WrongAddresses, ALinkFromAClusterIntoItselfIsRefused) {
    LinkBench bench(LinkKind::kAggregate);
    bench.mirror_config().clusters.back().bootstrap = {broker_on("source")};
    bench.mirror_config().halves.back().target_topic = "copy.{topic}";
    restart_mirror(bench);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 1);
        co_await b.sleep(10s);
        EXPECT_EQ(b.status().verdict, Verdict::kBroken);
        const std::string id = co_await id_of_cluster(b, "source");
        EXPECT_TRUE(b.status().cause.contains("the same cluster, with the ID " + id))
            << b.status().cause;
        EXPECT_EQ(std::ranges::count(co_await topics_at(b, "source"), "copy.log"), 0);
    });
}

TEST(WrongAddresses, ATargetThatWasRebuiltWithEmptyDisksIsFilledAgain) {
    for (const auto& [kind, target] :
         {std::pair(LinkKind::kReplica, testing::Target::kSealane),
          std::pair(LinkKind::kAggregate, testing::Target::kSealane),
          std::pair(LinkKind::kAggregate, testing::Target::kForeign)}) {
        LinkBench bench(kind, OnGap::kStop, 1, target);
        bench.run([](LinkBench& b) -> Task<void> {
            co_await b.create("source", "log", 1);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 10));
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
            const std::string before = co_await id_of_cluster(b, "target");
            rebuild_soon(b, "target");
            co_await b.sleep(10s);
            EXPECT_NE(co_await id_of_cluster(b, "target"), before);
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
            EXPECT_TRUE(co_await b.eventually([&] { return b.status().verdict == Verdict::kOk; }));
        });
    }
}

TEST(WrongAddresses, TopicsOfANewClusterAtTheSourceAddressAreNotReplicated) {
    LinkBench bench(LinkKind::kAggregate);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 1);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 10));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
        const std::string before = co_await id_of_cluster(b, "source");
        rebuild_soon(b, "source");
        co_await b.sleep(2s);
        co_await b.create("source", "wages", 1);
        co_await b.sleep(20s);
        EXPECT_EQ(b.status().verdict, Verdict::kBroken);
        EXPECT_TRUE(b.status().cause.contains(before)) << b.status().cause;
        EXPECT_EQ(std::ranges::count(co_await topics_at(b, "target"), "wages"), 0);
    });
}

}  // namespace
}  // namespace sealane::mirror
