// What a fleet needs of a link: a source that dials, spread partitions, and completeness.
#include "common/client/group_kinds.hpp"
#include "common/client/group_request.hpp"
#include "common/link/link_notebook.hpp"
#include "common/link/lost_progress.hpp"
#include "tests/unit/mirror/app/transactional_writer.hpp"

namespace sealane::mirror::fleet {
namespace {

using runtime::Task;
using testing::End;
using testing::LinkBench;

WallTime wall(LinkBench& b) {
    return b.cluster("source").world().wall();
}

Task<WallTime> complete_until(LinkBench& b) {
    const std::set<std::string> links{"link"};
    const auto all = [](const std::string&) { return true; };
    const auto stored =
        co_await client::read_checked_progress(b.cluster("target"), links, all, b.soon());
    const auto& routes = stored.value().at("link").routes;
    WallTime until{routes.empty() ? kafka::kNeverComplete : INT64_MAX};
    for (const kafka::RouteProgress& route : routes) {
        until.ms = std::min(until.ms, route.listed_ms);
        for (const auto& topic : route.topics) until.ms = std::min(until.ms, topic.until_ms);
    }
    co_return until;
}

// Whether the link is complete until now 20 s later.
Task<bool> becomes_complete(LinkBench& b) {
    const WallTime now = wall(b);
    co_await b.sleep(20s);
    co_return co_await complete_until(b) >= now;
}

TEST(Completeness, WaitsForAnOpenTransaction) {
    LinkBench(LinkKind::kAggregate).run([](LinkBench& b) -> Task<void> {
        EXPECT_TRUE(co_await becomes_complete(b));
        co_await b.create("source", "log", 2);
        testing::TransactionalWriter writer(b, kLog0, "till");
        co_await writer.transact("open", 2, End::kStayOpen);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "behind", 1));
        EXPECT_FALSE(co_await becomes_complete(b));
        co_await writer.transact("next", 1, End::kCommit);
        EXPECT_TRUE(co_await becomes_complete(b));
    });
}

TEST(Completeness, WaitsForNewTopicsAndPartitions) {
    LinkBench(LinkKind::kAggregate).run([](LinkBench& b) -> Task<void> {
        for (const TopicPartition& added : {kLog0, kLog1}) {
            EXPECT_TRUE(co_await becomes_complete(b));
            co_await b.alter(kafka::kLinkPause);
            client::Admin admin(b.cluster("source"));
            if (added == kLog0) co_await b.create("source", "log", 1);
            if (added == kLog1) EXPECT_TRUE(co_await admin.create_partitions("log", 2, b.soon()));
            EXPECT_TRUE(co_await b.produce("source", added, "a", 1));
            EXPECT_FALSE(co_await becomes_complete(b));
            co_await b.alter(kafka::kLinkResume);
        }
        EXPECT_TRUE(co_await becomes_complete(b));
    });
}

TEST(Completeness, OfASilentSiteStaysUntilTheTargetTopicIsDeleted) {
    LinkBench(LinkKind::kAggregate).run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 1);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 1));
        const WallTime written = wall(b);
        EXPECT_TRUE(co_await becomes_complete(b));
        b.crash_soon(b.broker("source"), 0s, 600s);
        b.crash_soon(b.mirror(), 5s, 1s);
        EXPECT_FALSE(co_await becomes_complete(b));
        EXPECT_GE((co_await complete_until(b)).ms, written.ms);
        client::Admin admin(b.cluster("target"));
        EXPECT_TRUE(co_await admin.delete_topic("log", b.soon()));
        EXPECT_EQ((co_await complete_until(b)).ms, kafka::kNeverComplete);
    });
}

TEST(Completeness, EndsWhileTheTargetLacksRecordsThatItHad) {
    LinkBench(LinkKind::kAggregate).run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 1);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 3));
        EXPECT_TRUE(co_await becomes_complete(b));
        simulation::Disk snapshot;
        testing::copy_disk_tree(b.broker("target").disk(), snapshot, "/data");
        EXPECT_TRUE(co_await b.produce("source", kLog0, "b", 3));
        EXPECT_TRUE(co_await becomes_complete(b));
        const std::set<std::string> links{"link"};
        const auto kept = co_await client::read_progress(b.cluster("target"), links, b.soon());
        b.crash_soon(b.mirror(), 0s, 30s);
        b.crash_soon(b.broker("target"), 0s, 2s);
        co_await b.sleep(1s);
        b.broker("target").disk().wipe();
        testing::copy_disk_tree(snapshot, b.broker("target").disk(), "/data");
        co_await b.sleep(5s);
        // As if the link's topic were on another broker.
        client::Producer producer(b.cluster("target"), {});
        EXPECT_TRUE(co_await client::write_progress(
            b.cluster("target"), producer, "link", kept.value().at("link"), b.soon()
        ));
        co_await producer.stop();
        EXPECT_EQ((co_await complete_until(b)).ms, kafka::kNeverComplete);
        co_await b.sleep(40s);
        EXPECT_TRUE(co_await becomes_complete(b));
    });
}

TEST(Completeness, PassesALedgeredGapAndCountsIt) {
    LinkBench(LinkKind::kAggregate, OnGap::kLedger).run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 1);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 3));
        EXPECT_TRUE(co_await becomes_complete(b));
        b.crash_soon(b.mirror(), 0s, 5s);
        co_await b.sleep(1s);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "lost", 4));
        const WallTime written = wall(b);
        client::Admin admin(b.cluster("source"));
        EXPECT_TRUE(co_await admin.delete_records(kLog0, Offset(7), b.soon()));
        co_await b.sleep(20s);
        EXPECT_TRUE(co_await becomes_complete(b));
        const std::set<std::string> links{"link"};
        const auto stored = co_await client::read_progress(b.cluster("target"), links, b.soon());
        const auto& hop = stored.value().at("link").routes.at(0).topics.at(0).hops.at(0);
        EXPECT_EQ(hop.lost, 4);
        EXPECT_GE(hop.lost_ms, written.ms);
    });
}

TEST(Completeness, ReportsThatALinkBeganAfterDeletedRecords) {
    for (const int deleted : {0, 2, 3})
        LinkBench(LinkKind::kAggregate).run([deleted](LinkBench& b) -> Task<void> {
            b.crash_soon(b.mirror(), 0s, 10s);
            co_await b.sleep(1s);
            co_await b.create("source", "log", 1);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 3));
            const WallTime written = wall(b);
            client::Admin admin(b.cluster("source"));
            EXPECT_TRUE(co_await admin.delete_records(kLog0, Offset(deleted), b.soon()));
            co_await b.sleep(30s);
            EXPECT_TRUE(co_await becomes_complete(b));
            const std::set<std::string> links{"link"};
            const auto stored =
                co_await client::read_progress(b.cluster("target"), links, b.soon());
            const auto& hop = stored.value().at("link").routes.at(0).topics.at(0).hops.at(0);
            EXPECT_EQ(hop.lost_ms >= written.ms, deleted > 0) << deleted;
        });
}

TEST(TranslatedCommit, NeverReachesARestartedBroker) {
    LinkBench(LinkKind::kAggregate).run([](LinkBench& b) -> Task<void> {
        client::ClusterClient& target = b.cluster("target");
        co_await b.create("target", "log", 1);
        EXPECT_TRUE(co_await client::fetch_committed(target, "g", std::nullopt, b.soon()));
        const auto open = co_await client::connect_to_coordinator(target, "g", b.soon());
        const auto commit = [&](Offset offset) {
            return client::set_group_offsets(
                target,
                "g",
                client::GroupKind::kConsumer,
                {{kLog0, {offset, kNoLeaderEpoch, ""}}},
                b.soon(),
                open.value()
            );
        };
        EXPECT_TRUE(co_await commit(Offset(1)));
        b.crash_soon(b.broker("target"), 5s, 1s);
        co_await b.sleep(10s);
        EXPECT_FALSE(co_await commit(Offset(2)));
        const auto stored = co_await client::fetch_committed(target, "g", std::nullopt, b.soon());
        EXPECT_EQ(stored.value().at(kLog0).offset, Offset(1));
    });
}

TEST(RelayTopic, AcceptsLinksButNoProducers) {
    for (const bool is_relay : {true, false})
        LinkBench(LinkKind::kAggregate).run([is_relay](LinkBench& b) -> Task<void> {
            co_await b.create(
                "target", "log", 1, {{"sealane.relay.only", is_relay ? "True" : "false"}}
            );
            co_await b.create("source", "log", 1);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 3));
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
            EXPECT_NE((co_await b.produce("target", kLog0, "own", 1)).has_value(), is_relay);
        });
}

TEST(Completeness, WaitsForAnUpstreamSiteThatHasNeverConnected) {
    LinkBench(LinkKind::kAggregate).run([](LinkBench& b) -> Task<void> {
        MirrorConfig config = b.running_config();
        HalfConfig& upstream = config.halves.emplace_back(b.running_config().halves.back());
        upstream.link = "store";
        upstream.cluster = "source";
        upstream.socket.unix_path = "/run/store.sock";
        EXPECT_TRUE(co_await b.running().change(config));
        EXPECT_FALSE(co_await becomes_complete(b));
        EXPECT_TRUE(co_await b.running().change(b.running_config()));
        EXPECT_TRUE(co_await becomes_complete(b));
    });
}

TEST(Spread, APartitionStaysWhereItBegan) {
    using enum config::PartitionPlacement;
    for (const auto first : {kSpread, kSame})
        LinkBench(LinkKind::kAggregate).run([first](LinkBench& b) -> Task<void> {
            std::int32_t count = 7;
            co_await b.create("target", "log", count);
            client::Admin admin(b.cluster("target"));
            for (const auto placement : {first, kSpread, kSame}) {
                b.mirror_config().halves.back().partitions = placement;
                for (HalfConfig& half : b.mirror_config().halves) half.groups_include.clear();
                b.crash_soon(b.mirror(), 0s, 1s);
                if (count == 7) co_await b.create("source", "log", 1);
                EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 5));
                EXPECT_TRUE(co_await becomes_complete(b)) << b.status().cause;
                EXPECT_TRUE(co_await admin.create_partitions("log", ++count, b.soon()));
            }
            std::vector<std::size_t> sizes;
            for (std::int32_t i = 0; i < count; ++i)
                sizes.push_back((co_await b.read("target", {"log", PartitionId(i)})).size());
            EXPECT_EQ(std::ranges::count(sizes, 0U), count - 1);
            EXPECT_EQ(std::ranges::max(sizes), 15U);
            EXPECT_EQ(sizes.front() == 0, first == kSpread);
        });
}

TEST(Spread, KeepsTheRotationOfAnEarlierVersion) {
    for (const bool is_upgraded : {true, false})
        LinkBench(LinkKind::kAggregate).run([is_upgraded](LinkBench& b) -> Task<void> {
            co_await b.create("target", "log", 7);
            const kafka::LinkSettings old_note{{{"partitions", "spread"}}};
            const std::vector notes(1, kafka::note_of("log spread", old_note, wall(b)).value());
            client::LinkNotebook notebook(b.cluster("target"), "store->hub");
            if (is_upgraded) EXPECT_TRUE(co_await notebook.write(notes, b.soon()));
            b.mirror_config().halves.back().partitions = config::PartitionPlacement::kSpread;
            b.mirror_config().halves.back().topic_policy.spread_as = "store";
            for (HalfConfig& half : b.mirror_config().halves) {
                half.link = "store->hub";
                half.groups_include.clear();
            }
            b.crash_soon(b.mirror(), 0s, 1s);
            co_await b.create("source", "log", 1);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 5));
            const TopicPartition placed{"log", PartitionId(is_upgraded ? 2 : 4)};
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, placed));
        });
}

// The hub runs as mirror() and the store as second(), which listens nowhere. The simulated network
// takes a certificate's path for its subject.
void start_dialing(LinkBench& b, const MirrorConfig& both, HalfRole role, const std::string& name) {
    const runtime::Endpoint port{"mirror", 9790, ""};
    const bool is_hub = role == HalfRole::kProducer;
    MirrorConfig& config = b.mirror_config() = both;
    std::erase_if(config.halves, [role](const HalfConfig& half) { return half.role != role; });
    config.links.emplace().tls.certificate_file = name;
    if (is_hub) config.links->address = port;
    HalfConfig& half = config.halves.front();
    half.dial = config::Dial::kSource;
    half.peer = is_hub ? "User:CN=store" : "User:CN=hub";
    half.socket = is_hub ? runtime::Endpoint{} : port;
    simulation::SimProcess& process = is_hub ? b.mirror() : b.second();
    if (process.program() != nullptr) process.crash();
    process.start();
}

TEST(DialSource, OutlastsRestartsOfBothMirrors) {
    LinkBench bench(LinkKind::kAggregate);
    const MirrorConfig both = bench.mirror_config();
    start_dialing(bench, both, HalfRole::kProducer, "hub");
    bench.run([](LinkBench& b) { return b.create("source", "log", 1); });
    for (const bool is_hub : {false, true, false}) {
        start_dialing(
            bench,
            both,
            is_hub ? HalfRole::kProducer : HalfRole::kConsumer,
            is_hub ? "hub" : "store"
        );
        bench.run([](LinkBench& b) -> Task<void> {
            EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 5));
            co_await b.sleep(60s);
            EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0)) << b.status().cause;
        });
    }
}

TEST(DialSource, BothSidesCheckTheirPeer) {
    for (const auto& [hub, store] : {std::pair{"hub", "other"}, std::pair{"other", "store"}}) {
        LinkBench bench(LinkKind::kAggregate);
        const MirrorConfig both = bench.mirror_config();
        start_dialing(bench, both, HalfRole::kProducer, hub);
        start_dialing(bench, both, HalfRole::kConsumer, store);
        bench.simulator().run_for(10s);
        EXPECT_FALSE(bench.status().connected);
        const auto& source = dynamic_cast<testing::Running<Mirror>&>(*bench.second().program());
        EXPECT_TRUE(source.server.status().links.front().cause.contains("User:CN=other"));
    }
}

}  // namespace
}  // namespace sealane::mirror::fleet
