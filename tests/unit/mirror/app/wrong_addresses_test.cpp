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

// Forwards the connections to its host's port 9092 to the same port of another host.
class TunnelServer {
 public:
    TunnelServer(runtime::World& world, std::string to)
        : world_(world), to_(std::move(to)), tasks_(world) {}

    Task<Status> start() {
        SEALANE_CO_TRY(listener_, co_await world_.network().listen(broker_on("tunnel"), {}));
        tasks_.spawn([this] { return accept_loop(); });
        co_return Status{};
    }

 private:
    using Shared = std::shared_ptr<runtime::Stream>;
    Task<void> accept_loop() {
        while (auto accepted = co_await listener_->accept()) {
            auto made = co_await world_.network().connect(broker_on(to_), {}, world_.now() + 5s);
            if (!made) continue;
            const Shared front = *std::move(accepted);
            const Shared back = *std::move(made);
            tasks_.spawn([front, back] { return forward(front, back); });
            tasks_.spawn([front, back] { return forward(back, front); });
        }
    }
    static Task<void> forward(Shared from, Shared to) {
        std::vector<std::byte> block(4096);
        while (const auto count = co_await from->read_some(block, Instant::never())) {
            BufferChain bytes;
            bytes.append(BufferSlice::copy_of(ByteView(block.data(), *count)));
            if (!co_await to->write(std::move(bytes), Instant::never())) break;
        }
        to->close();
    }

    runtime::World& world_;
    std::string to_;
    std::unique_ptr<runtime::Listener> listener_;
    runtime::TaskGroup tasks_;
};

// An aggregate link that bootstraps one of its clusters through a tunnel, and a third cluster
// "other" with topics of its own. The mirror reaches all advertised addresses directly.
class TunnelBench {
 public:
    TunnelBench(testing::Target target, const std::string& cluster, std::string leads_to)
        : link(LinkKind::kAggregate, OnGap::kStop, 1, target),
          leads_to_(std::move(leads_to)),
          other_(link.simulator(), link.network(), "other", make_other),
          tunnel_(link.simulator(), link.network(), "tunnel", [this](simulation::SimWorld& world) {
              return std::make_unique<testing::Running<TunnelServer>>(world, leads_to_);
          }) {
        other_.start();
        tunnel_.start();
        auto& clusters = link.mirror_config().clusters;
        std::ranges::find(clusters, cluster, &ClusterAccess::name)->bootstrap = {broker_on("tunnel")
        };
        restart_mirror(link);
        link.run([this](LinkBench& b) { return fill(b); });
    }

    void point_to(std::string host) {
        leads_to_ = std::move(host);
        tunnel_.crash();
        tunnel_.start();
    }
    // Like a tunnel that is the only route to `host`.
    void move_from_to(const std::string& old_host, std::string host) {
        link.network().cut("mirror", old_host);
        link.network().reset_between("mirror", old_host);
        point_to(std::move(host));
    }
    void expect_replication() {
        link.run([](LinkBench& b) -> Task<void> {
            EXPECT_TRUE(co_await b.produce("source", kLog0, "b", 5));
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
            EXPECT_TRUE(co_await b.eventually([&] { return b.status().verdict == Verdict::kOk; }))
                << b.status().cause;
        });
    }
    void expect_refusal_of_other() {
        link.run([this](LinkBench& b) -> Task<void> {
            co_await b.sleep(40s);
            // The verdict holds while the mirror tries again.
            for (int i = 0; i < 6000 && b.status().verdict == Verdict::kBroken; ++i)
                co_await b.sleep(1ms);
            const LinkStatus status = b.status();
            EXPECT_EQ(status.verdict, Verdict::kBroken) << status.cause;
            const std::string source_id = co_await id_of_cluster(b, "source");
            for (const std::string& id : {source_id, other_id_})
                EXPECT_TRUE(status.cause.contains(id)) << id << " in " << status.cause;
            EXPECT_EQ(co_await b.read("target", kLog0), co_await b.read("source", kLog0));
            EXPECT_EQ(std::ranges::count(co_await topics_at(b, "target"), "wages"), 0);
        });
    }

    LinkBench link;

 private:
    static std::unique_ptr<simulation::Program> make_other(simulation::SimWorld& world) {
        broker::BrokerConfig config;
        config.node_id = BrokerId(1);
        config.log_dir = "/data";
        config.listeners = {{"plain", broker_on("other"), broker_on("other"), std::nullopt}};
        config.offsets_topic_partitions = 1;
        return std::make_unique<testing::Running<broker::Broker>>(world, config);
    }
    Task<void> fill(LinkBench& b) {
        co_await b.create("source", "log", 1);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 10));
        client::ClientOptions options;
        options.bootstrap = {broker_on("other")};
        client::ClusterClient other(b.cluster("source").world(), options);
        client::Admin admin(other);
        for (const std::string topic : {"log", "wages"})
            EXPECT_TRUE(co_await admin.create_topic({topic, 1, 1, {}}, b.soon()));
        client::Producer producer(other, {.linger = 0ms, .delivery_timeout = 20s});
        const auto record = kafka::text_record(std::nullopt, "wrong", WallTime{1'000'000});
        for (int i = 0; i < 50; ++i)
            EXPECT_TRUE(co_await producer.send("log", PartitionId(0), record, b.soon()));
        other_id_ = other.metadata().cluster_id();
        co_await producer.stop();
        co_await other.stop();
    }

    std::string leads_to_;
    std::string other_id_;
    simulation::SimProcess other_;
    simulation::SimProcess tunnel_;
};

class RepointedTunnel : public ::testing::TestWithParam<testing::Target> {};

TEST_P(RepointedTunnel, BreaksTheLinkUntilItLeadsToTheSourceAgain) {
    TunnelBench bench(GetParam(), "source", "source");
    bench.expect_replication();
    bench.move_from_to("source", "other");
    bench.expect_refusal_of_other();
    restart_mirror(bench.link);
    bench.expect_refusal_of_other();
    bench.link.network().heal_all();
    bench.point_to("source");
    bench.expect_replication();
}

TEST_P(RepointedTunnel, EndsTheRefusalOfALinkIntoItself) {
    for (const auto& [cluster, wrong] : {std::pair("source", "target"), {"target", "source"}}) {
        SCOPED_TRACE(cluster);
        TunnelBench bench(GetParam(), cluster, wrong);
        bench.link.simulator().run_for(10s);
        EXPECT_TRUE(bench.link.status().cause.contains("the same cluster"));
        bench.point_to(cluster);
        bench.expect_replication();
    }
}

INSTANTIATE_TEST_SUITE_P(
    EitherTarget,
    RepointedTunnel,
    ::testing::Values(testing::Target::kSealane, testing::Target::kForeign),
    [](const auto& one) { return one.param == testing::Target::kForeign ? "kafka" : "sealane"; }
);

TEST(WrongAddresses, AReplacedSourceIsReplicatedIntoKafkaOnceTheLinksPositionsAreDeleted) {
    TunnelBench bench(testing::Target::kForeign, "source", "source");
    bench.expect_replication();
    bench.move_from_to("source", "other");
    bench.expect_refusal_of_other();
    const std::string positions = kafka::positions_topic_of("link");
    EXPECT_TRUE(bench.link.status().cause.contains("sealane link renew 'link'"));
    bench.link.mirror().crash();
    bench.link.run([&positions](LinkBench& b) -> Task<void> {
        client::Admin admin(b.cluster("target"));
        EXPECT_TRUE(co_await admin.delete_topic(positions, b.soon()));
    });
    bench.link.mirror().start();
    bench.link.run([](LinkBench& b) -> Task<void> {
        co_await b.sleep(20s);
        EXPECT_EQ(b.status().verdict, Verdict::kOk) << b.status().cause;
        EXPECT_EQ((co_await b.read("target", kLog0)).size(), 65U);
    });
}

}  // namespace
}  // namespace sealane::mirror
