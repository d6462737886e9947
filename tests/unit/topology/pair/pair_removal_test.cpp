// A pair is removed from the topology, or its topics change.
#include "topology/deploy/clusters/pair_removal.hpp"

#include "common/client/transactional_producer.hpp"
#include "tests/unit/topology/pair/three_sites.hpp"
#include "topology/deploy/differences.hpp"
#include "topology/drill/drill_moves.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::testing {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

const Texts kMirrorHosts{"korea-m1", "korea-m2", "tokyo-m1", "tokyo-m2", "region-m1"};

Task<PairChanges> changes_in(ThreeSites& sites, std::set<std::string> dropped = {}) {
    return look_at_pairs(*sites.pool, sealane_clusters(sites.topology), std::move(dropped));
}

// With acks=all, on the ordinary listener. Returns the error's text, which is empty on success.
Task<std::string> refusal_of_write(ThreeSites& sites, std::string cluster, std::string topic) {
    client::Producer producer(sites.cluster(cluster), {.linger = 0ms, .delivery_timeout = 2s});
    const auto record = kafka::text_record(std::nullopt, "x", sites.world().wall());
    const auto sent = co_await producer.send(topic, PartitionId(0), record, sites.soon());
    co_await producer.stop();
    co_return sent ? "" : sent.error().to_string();
}

Task<Status> create_at(ThreeSites& sites, std::string cluster, std::string topic) {
    client::Admin admin(sites.cluster(cluster));
    co_return co_await admin.create_topic({topic, 1, -1, {}}, sites.soon());
}

Task<void> delete_at(ThreeSites& sites, std::string cluster, std::string topic) {
    client::Admin admin(sites.cluster(cluster));
    must(co_await admin.delete_topic(topic, sites.soon()));
}

Task<void> restart_from_file(ThreeSites& sites, Texts hosts) {
    for (const std::string& host : hosts) {
        co_await sites.apply(host, &ThreeSites::Process::crash);
        co_await sites.apply(host, &ThreeSites::Process::start);
        co_await sites.sleep(3s);
    }
}

Task<void> switch_to_tokyo(ThreeSites& sites) {
    const Link& outward = *sites.topology.find_link("korea->tokyo");
    const auto planned = must(co_await plan_switchover(*sites.pool, outward, sites.soon()));
    must(co_await run_switchover(*sites.pool, planned, 30s));
    co_await sites.becomes_protected("tokyo");
}

void drop_pair_from_file(ThreeSites& sites) {
    sites.topology.pairs.clear();
    sites.topology.links.clear();
}

void set_pair_topics(ThreeSites& sites, const Texts& patterns) {
    std::vector<Text> include;
    for (const std::string& pattern : patterns) include.push_back({pattern, {}});
    sites.topology.pairs.front().topics.include = include;
    for (Link& link : sites.topology.links) link.topics.include = include;
}

// The steps of `topology apply`, on hosts that are slow enough for a failover between two mirrors.
Task<void> remove_pair_at(ThreeSites& sites, std::string primary) {
    drop_pair_from_file(sites);
    const PairChanges changes = co_await changes_in(sites);
    EXPECT_THAT(changes.removed.at("shop").links, ElementsAre("korea->tokyo", "tokyo->korea"));
    EXPECT_THAT(changes.warnings, ElementsAre(HasSubstr("read-only copies of clicks, orders")));
    must(co_await begin_pair_removal(*sites.pool, changes));
    for (const std::string& host : kMirrorHosts) {
        EXPECT_EQ(co_await refusal_of_write(sites, primary, "orders"), "") << host;
        co_await sites.apply(host, &ThreeSites::Process::crash);
        must(co_await release_removed_links(*sites.pool, changes));
        co_await sites.sleep(20s);
    }
    EXPECT_TRUE((co_await changes_in(sites)).has_work());
    must(co_await finish_pair_removal(*sites.pool, changes));
    co_await restart_from_file(sites, {"korea-1", "tokyo-1"});
    co_await sites.sleep(30s);
    EXPECT_FALSE((co_await changes_in(sites)).has_work());
}

TEST(PairRemoval, ThePrimaryKeepsWritingAndTheStandbyGetsItsNamesBack) {
    for (const std::string primary : {"korea", "tokyo"})
        ThreeSites().play([&primary](ThreeSites& sites) -> Task<void> {
            const std::string standby = primary == "korea" ? "tokyo" : "korea";
            if (primary == "tokyo") co_await switch_to_tokyo(sites);
            co_await remove_pair_at(sites, primary);
            EXPECT_EQ(co_await refusal_of_write(sites, primary, "orders"), "");
            EXPECT_NE(co_await refusal_of_write(sites, standby, "orders"), "");
            EXPECT_TRUE(sites.gauge(standby, "sealane_pair_automatic_failover_ready").empty());
            co_await delete_at(sites, standby, "orders");
            for (const std::string topic : {"orders", "orders2"}) {
                must(co_await create_at(sites, standby, topic));
                EXPECT_EQ(co_await refusal_of_write(sites, standby, topic), "") << topic;
            }
            EXPECT_NE(co_await refusal_of_write(sites, standby, "clicks"), "");
        });
}

TEST(PairRemoval, ThePairCanBeDeclaredAgain) {
    for (const std::string primary : {"korea", "tokyo"})
        ThreeSites().play([&primary](ThreeSites& sites) -> Task<void> {
            const std::string standby = primary == "korea" ? "tokyo" : "korea";
            if (primary == "tokyo") co_await switch_to_tokyo(sites);
            const Topology with_pair = sites.topology;
            co_await remove_pair_at(sites, primary);
            for (const std::string& cluster : {primary, standby})
                for (const std::string log : {"__pair.shop.groups", "__pair.shop.transactions"})
                    co_await delete_at(sites, cluster, log);
            sites.topology = with_pair;
            EXPECT_EQ(pair_changes_text(co_await changes_in(sites)), "");
            co_await restart_from_file(sites, {"korea-1", "tokyo-1"});
            for (const std::string& host : kMirrorHosts)
                co_await sites.apply(host, &ThreeSites::Process::start);
            co_await sites.becomes_protected(primary);
            EXPECT_EQ(co_await refusal_of_write(sites, primary, "orders"), "");
            EXPECT_FALSE(co_await create_at(sites, standby, "orders2"));
        });
}

TEST(PairRemoval, FreesAPrimaryWhoseBrokersAndMirrorsWereChangedByHand) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        drop_pair_from_file(sites);
        for (const std::string& host : kMirrorHosts)
            co_await sites.apply(host, &ThreeSites::Process::crash);
        co_await restart_from_file(sites, {"korea-1", "tokyo-1"});
        EXPECT_NE(co_await refusal_of_write(sites, "korea", "orders"), "");
        const PairChanges changes = co_await changes_in(sites);
        must(co_await begin_pair_removal(*sites.pool, changes));
        must(co_await finish_pair_removal(*sites.pool, changes));
        EXPECT_EQ(co_await refusal_of_write(sites, "korea", "orders"), "");
    });
}

TEST(PairRemoval, FindsBothLinksAtThePrimaryAlone) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        drop_pair_from_file(sites);
        co_await sites.apply("tokyo", &ThreeSites::Process::crash);
        const PairChanges changes = co_await changes_in(sites);
        EXPECT_THAT(changes.removed.at("shop").links, ElementsAre("korea->tokyo", "tokyo->korea"));
        EXPECT_THAT(pair_changes_text(changes), HasSubstr("  ? "));
    });
}

TEST(PairRemoval, DoesNotFinishWhileMirrorsRunThePair) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        drop_pair_from_file(sites);
        const PairChanges changes = co_await changes_in(sites);
        must(co_await begin_pair_removal(*sites.pool, changes));
        const Status done = co_await finish_pair_removal(*sites.pool, changes);
        EXPECT_THAT(done ? "" : done.error().detail(), HasSubstr("a mirror still runs pair shop"));
        EXPECT_TRUE((co_await changes_in(sites)).has_work());
        EXPECT_EQ(co_await refusal_of_write(sites, "korea", "orders"), "");
    });
}

TEST(PairRemoval, IsRefusedWhileATransactionIsOpen) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        client::ClientOptions options;
        options.bootstrap.push_back({"korea-1", 9095, ""});
        client::ClusterClient application(sites.world(), options);
        client::TransactionalProducer producer(application, "billing", 60s);
        must(co_await producer.begin_anew(sites.soon()));
        kafka::RecordBatchBuilder builder({});
        EXPECT_TRUE(builder.add(sites.world().wall(), std::nullopt, as_bytes(std::string_view("x")))
        );
        std::vector<client::TransactionalProducer::Batches> parts{
            {kOrders, {std::move(builder).build()->bytes()}}
        };
        must(co_await producer.write(std::move(parts), sites.soon()));
        drop_pair_from_file(sites);
        EXPECT_THAT(
            (co_await changes_in(sites)).refusals,
            ElementsAre(HasSubstr("has open transactions of billing"))
        );
        must(co_await producer.commit(sites.soon()));
        co_await sites.sleep(1s);
        EXPECT_THAT((co_await changes_in(sites)).refusals, ElementsAre());
        co_await application.stop();
    });
}

TEST(PairRemoval, LinksThatStayStopWaitingAtOnceAndLoseTheirLeaseWhenTheyGo) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        sites.topology.pairs.clear();
        for (Link& link : sites.topology.links) {
            link.pair.clear();
            link.synchronous = {};
            link.automatic_failover = false;
        }
        PairChanges changes = co_await changes_in(sites);
        EXPECT_THAT(changes.removed.at("shop").links, ElementsAre());
        must(co_await begin_pair_removal(*sites.pool, changes));
        co_await restart_from_file(sites, kMirrorHosts);
        must(co_await finish_pair_removal(*sites.pool, changes));
        co_await restart_from_file(sites, {"korea-1", "tokyo-1"});
        co_await sites.sleep(10s);
        EXPECT_FALSE((co_await changes_in(sites)).has_work());
        EXPECT_EQ(co_await refusal_of_write(sites, "korea", "orders"), "");

        sites.topology.links.clear();
        EXPECT_FALSE((co_await changes_in(sites)).has_work());
        changes = co_await changes_in(sites, {"korea->tokyo", "tokyo->korea"});
        EXPECT_THAT(changes.leased_links, Contains("korea->tokyo"));
        must(co_await begin_pair_removal(*sites.pool, changes));
        for (const std::string& host : kMirrorHosts)
            co_await sites.apply(host, &ThreeSites::Process::crash);
        must(co_await finish_pair_removal(*sites.pool, changes));
        co_await sites.sleep(30s);
        EXPECT_EQ(co_await refusal_of_write(sites, "korea", "orders"), "");
    });
}

TEST(PairTopics, AWiderPatternIsRefusedAndDoesNotStopTheStandbysOwnTopic) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await switch_to_tokyo(sites);
        must(co_await create_at(sites, "korea", "refunds"));
        must(co_await create_at(sites, "tokyo", "returns"));
        set_pair_topics(sites, {"orders*", "clicks", "returns"});
        EXPECT_EQ(pair_changes_text(co_await changes_in(sites)), "");
        set_pair_topics(sites, {"orders*", "clicks", "re*"});
        EXPECT_THAT(
            (co_await changes_in(sites)).refusals,
            ElementsAre(HasSubstr("would cover refunds at its standby korea"))
        );
        for (Link& link : sites.topology.links) link.synchronous.include = {{"*", {}}};
        co_await restart_from_file(sites, {"korea-1", "tokyo-1"});
        for (const std::string& host : kMirrorHosts) co_await restart_from_file(sites, {host});
        co_await sites.sleep(10s);
        EXPECT_EQ(co_await refusal_of_write(sites, "korea", "refunds"), "");
        EXPECT_THAT(
            (co_await sites.status()).problems, Contains(HasSubstr("refunds exists only at"))
        );
    });
}

TEST(PairTopics, ANarrowerPatternNamesTheCopyUntilItIsDeleted) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        set_pair_topics(sites, {"orders*"});
        EXPECT_THAT(
            (co_await changes_in(sites)).warnings,
            ElementsAre(AllOf(HasSubstr("stops replicating clicks"), HasSubstr("copies at tokyo")))
        );
        co_await restart_from_file(sites, {"korea-1", "tokyo-1"});
        co_await restart_from_file(sites, kMirrorHosts);
        co_await sites.sleep(10s);
        EXPECT_THAT(
            (co_await sites.status()).problems,
            ElementsAre(HasSubstr("sealane topic delete clicks --cluster=tokyo"))
        );
        EXPECT_EQ((co_await sites.status()).if_lost.synchronous_topics, 1);
        const Link& link = *sites.topology.find_link("korea->tokyo");
        const auto planned = co_await plan_switchover(*sites.pool, link, sites.soon());
        EXPECT_THAT(
            planned ? "" : planned.error().detail(), HasSubstr("delete clicks --cluster=tokyo")
        );
        co_await delete_at(sites, "tokyo", "clicks");
        co_await sites.becomes_protected("korea");
        co_await switch_to_tokyo(sites);
    });
}

TEST(PairTopics, TheCopyOfARemovedTopicIsNamedInAFailoverAndIfItIsTheLastOne) {
    for (const bool fails_over : {true, false}) {
        ThreeSites().play([fails_over](ThreeSites& sites) -> Task<void> {
            set_pair_topics(sites, {"orders*"});
            co_await restart_from_file(sites, {"korea-1", "tokyo-1"});
            co_await restart_from_file(sites, kMirrorHosts);
            co_await sites.becomes([](const PairStatus& now) { return now.is_protected(); });
            if (!fails_over) {
                co_await delete_at(sites, "korea", "clicks");
                EXPECT_THAT(
                    (co_await sites.status()).problems, Contains(HasSubstr("deleted the original"))
                );
                co_return;
            }
            const Link& link = *sites.topology.find_link("korea->tokyo");
            const auto plan =
                must(co_await plan_failover(*sites.pool, link, {.force = true}, sites.soon()));
            EXPECT_THAT(plan.dropped_copy, HasSubstr("topic clicks is no longer in the pair"));
            must(co_await run_failover(*sites.pool, plan, sites.soon()));
            EXPECT_THAT(
                (co_await sites.status()).warnings, Contains(HasSubstr("accepts writes since"))
            );
        });
    }
}

TEST(PairTopics, AMirrorOnAHostThatHasLeftTheFileIsDrift) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        Differences found;
        must(co_await find_strange_mirrors(*sites.pool, sites.pair(), found, sites.soon()));
        EXPECT_TRUE(found.empty());
        sites.topology.mirrors.erase(sites.topology.mirrors.begin());
        must(co_await find_strange_mirrors(*sites.pool, sites.pair(), found, sites.soon()));
        EXPECT_THAT(found.empty() ? "" : found[0].what, HasSubstr("korea-m1, korea-m2, but"));
    });
}

TEST(PairTopics, ASwitchoverWithAnOutdatedFileReversesEveryTopic) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        set_pair_topics(sites, {"orders*"});
        EXPECT_THAT((co_await sites.status()).warnings, Contains(HasSubstr("topic clicks, which")));
        EXPECT_EQ((co_await sites.status()).link.value_or(LinkStatus{}).partitions.size(), 3U);
        co_await switch_to_tokyo(sites);
        EXPECT_EQ(co_await refusal_of_write(sites, "tokyo", "clicks"), "");
        EXPECT_TRUE((co_await sites.status()).link.value_or(LinkStatus{}).binds("clicks"));
    });
}

TEST(PairTopics, TheProbesOfAnUnfinishedRehearsalDoNotStopTheReverseLink) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        set_pair_topics(sites, {"orders*", "clicks*", "drill.*"});
        co_await restart_from_file(sites, {"korea-1", "tokyo-1"});
        co_await restart_from_file(sites, kMirrorHosts);
        const std::string probes = "drill.shop.1700000000000";
        must(co_await create_at(sites, "korea", probes));
        co_await sites.sleep(10s);
        const DrillClusters clusters{sites.cluster("korea"), sites.cluster("tokyo"), [] {
                                         return false;
                                     }};
        must(co_await move_probes(clusters, "korea->tokyo", probes, sites.soon()));
        co_await switch_to_tokyo(sites);
        EXPECT_THAT((co_await sites.status()).problems, ElementsAre());
    });
}

TEST(PairTopics, RenamedLinksAreRefusedWithoutAdviceToDelete) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await switch_to_tokyo(sites);
        for (Link& link : sites.topology.links) link.name.value += "-new";
        for (Text& name : sites.topology.pairs.front().links) name.value += "-new";
        EXPECT_THAT((co_await changes_in(sites)).refusals, ElementsAre(HasSubstr("were renamed")));
        const PairStatus status = co_await sites.status();
        EXPECT_EQ(status.primary, "");
        EXPECT_THAT(status.problems, ElementsAre(HasSubstr("were renamed")));
    });
}

TEST(PairTopics, TheStatusNamesAPauseAndAStaleCopy) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await delete_at(sites, "korea", "clicks");
        co_await sites.sleep(5s);
        EXPECT_THAT(
            pair_status_text({co_await sites.status()}), HasSubstr("clicks: deleted at the source")
        );
        const Link& link = *sites.topology.find_link("korea->tokyo");
        const auto planned = co_await plan_switchover(*sites.pool, link, sites.soon());
        EXPECT_THAT(
            planned ? "" : planned.error().detail(),
            HasSubstr("sealane switchover shop tokyo --delete-stale-copies")
        );
        kafka::AlterMirrorLinkRequest pause;
        pause.link_name = link.name.value;
        pause.operation = kafka::kLinkPause;
        must(co_await alter_link(*sites.pool, link, pause, sites.soon()));
        EXPECT_THAT(
            pair_status_text({co_await sites.status()}),
            AllOf(HasSubstr("was paused by "), HasSubstr("sealane link resume 'korea->tokyo'"))
        );
    });
}

}  // namespace
}  // namespace sealane::topology::testing
