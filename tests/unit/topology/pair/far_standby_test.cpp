// The roles and records of a pair and its far standby. The pair does not name it, as in 0.4.0.

#include "topology/recovery/far_standby.hpp"

#include "common/client/admin_cluster.hpp"
#include "common/kafka/messages/clients.hpp"
#include "tests/unit/topology/pair/far_operator.hpp"
#include "topology/links/far_status.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/links/link_release.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/links/stranded_groups.hpp"
#include "topology/recovery/failover.hpp"
#include "topology/recovery/salvage_catalog.hpp"
#include "topology/recovery/salvage_replay.hpp"
#include "topology/recovery/switchover.hpp"

namespace sealane::topology::testing {
namespace {

void play_far(const std::function<Task<void>(ThreeSites&, FarOperator&)>& script) {
    ThreeSites(1, 1, kFarLinks).play([&script](ThreeSites& sites) -> Task<void> {
        FarOperator op{sites};
        co_await op.write("korea", "a");
        co_await script(sites, op);
    });
}

TEST(FarStandby, TakesOverFromEitherPrimaryAndHandsRecordsAndOffsetsBack) {
    play_far([](ThreeSites& sites, FarOperator& op) -> Task<void> {
        must(co_await op.switch_over("korea->tokyo"));
        co_await op.write("tokyo", "b");
        must(co_await commit_at(sites, "tokyo", "pair:shop:billing", 2));
        must(co_await op.switch_over("dr"));
        EXPECT_EQ(co_await committed_at(sites, "region", "billing"), 2);
        co_await op.expect_refusal("tokyo");
        EXPECT_FALSE((co_await sites.status()).is_ready());
        co_await op.expect_status({"yes, region accepts writes\n", "Protected: yes, tokyo has"});
        EXPECT_TRUE(co_await find_far_primary(*sites.pool, sites.pair(), "tokyo", sites.soon()));
        EXPECT_FALSE(co_await op.switch_over("tokyo->korea"));
        co_await op.write("region", "c");
        must(co_await commit_at(sites, "region", "billing", 3));
        EXPECT_EQ(
            group_name_at_target(
                sites.topology, *sites.topology.find_link("dr"), "pair:shop:billing"
            ),
            "billing"
        );
        EXPECT_FALSE(co_await op.switch_over("region->korea"));
        must(co_await op.switch_over("region->tokyo"));
        co_await op.expect_refusal("region");
        co_await sites.becomes_protected("tokyo");
        must(co_await op.switch_over("tokyo->korea"));
        EXPECT_EQ(co_await committed_at(sites, "korea", "pair:shop:billing"), 3);
        must(co_await op.switch_over("dr"));
        must(co_await op.switch_over("region->korea"));
        co_await op.write("korea", "d");
        co_await op.expect_everywhere({"a", "b", "c", "d"});
    });
}

TEST(FarStandby, TheStatusFollowsThePrimaryOfThePair) {
    play_far([](ThreeSites& sites, FarOperator& op) -> Task<void> {
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_LT(co_await time_to_takeover(sites), 60s);
        co_await op.write("tokyo", "b");
        co_await op.expect_status(
            {"yes, tokyo accepts writes\n",
             "AT RISK, korea is down; all records still reach region\n",
             "Start korea"}
        );
        co_await sites.apply("tokyo", &SiteProcess::crash);
        co_await sites.sleep(30s);
        co_await op.expect_status({"fail over to region: sealane failover"});
        const Link* const far = co_await op.open("dr");
        const Texts notes = co_await far_takeover_notes(*sites.pool, *far);
        EXPECT_TRUE(notes.at(0).contains("No lease stops"));
        EXPECT_TRUE(notes.at(1).contains("point them to region. The users, ACLs"));
        EXPECT_TRUE(notes.at(2).contains("the version of korea is unknown"));
    });
}

TEST(FarStandby, TheSecondClusterIsNotTakenForARebuiltSource) {
    play_far([](ThreeSites& sites, FarOperator& op) -> Task<void> {
        must(co_await op.switch_over("korea->tokyo"));
        const Link* const far = co_await op.open("dr");
        const auto state = must(co_await link_state(*sites.pool, *far, sites.soon()));
        EXPECT_TRUE(must(co_await find_stale_copies(*sites.pool, *far, state, sites.soon())).empty()
        );

        client::ClusterAdmin admin(sites.cluster("tokyo"));
        auto versions = must(co_await admin.features(std::nullopt, sites.soon()));
        EXPECT_TRUE(knows_far_fence(versions));
        std::erase_if(versions.api_keys, [](const auto& api) {
            return static_cast<kafka::ApiKey>(api.api_key) >= kafka::kDescribeClientsApi;
        });
        EXPECT_FALSE(knows_far_fence(versions));
    });
}

TEST(FarStandby, StaysThePrimaryThroughAFailoverWithinThePair) {
    play_far([](ThreeSites& sites, FarOperator& op) -> Task<void> {
        must(co_await op.switch_over("dr"));
        co_await op.write("region", "b");
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_LT(co_await time_to_takeover(sites), 60s);
        co_await op.expect_refusal("tokyo");
        co_await op.write("region", "c");
        co_await sites.apply("korea", &SiteProcess::start);
        co_await sites.sleep(20s);
        co_await op.expect_refusal("korea");
        co_await op.expect_status({"tokyo is fenced; 0 records", "its standby: sealane rejoin"});
        EXPECT_EQ(co_await op.rejoin("dr"), 0);
        must(co_await op.switch_over("region->tokyo"));
        co_await op.write("tokyo", "d");
        co_await op.expect_everywhere({"a", "b", "c", "d"});
    });
}

TEST(FarStandby, FencesALostPairWhenItReturnsAndSalvagesItsTail) {
    play_far([](ThreeSites& sites, FarOperator& op) -> Task<void> {
        co_await sites.apply("region-m", &SiteProcess::crash);
        co_await op.write("korea", "tail");
        must(co_await commit_at(sites, "korea", "pair:shop:billing", 2));
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_FALSE(co_await op.fail_over("dr")) << "tokyo is up";
        const Link* const far = co_await op.open("dr");
        co_await reject_operator(*sites.pool, "tokyo");
        const auto plan = co_await plan_failover(*sites.pool, *far, {}, sites.soon());
        EXPECT_TRUE(error_text(plan).contains("the pair can continue there")) << error_text(plan);
        co_await sites.apply("tokyo", &SiteProcess::crash);
        co_await sites.apply("region-m", &SiteProcess::start);
        must(co_await op.fail_over("dr"));
        co_await op.write("region", "b");
        co_await op.expect_status(
            {"yes, region accepts writes\n", "Point the applications to region"}
        );
        co_await op.apply_to_pair(&SiteProcess::start);
        co_await sites.sleep(15s);
        co_await reconnect(sites);
        co_await op.expect_refusal("korea");
        EXPECT_EQ(co_await op.rejoin("dr"), 1);
        must(co_await op.switch_over("region->korea"));
        co_await op.write("korea", "c");
        co_await op.expect_everywhere({"a", "b", "c"});
        EXPECT_EQ(co_await committed_at(sites, "korea", "pair:shop:billing"), 1);
        co_await sites.becomes_protected("korea");
        must(co_await op.switch_over("korea->tokyo"));
        const auto salvage = must(
            co_await read_salvage_catalog(*sites.pool, *sites.topology.find_link("dr"), {}, 30s)
        );
        EXPECT_EQ(salvage.tails.size(), 1U);
        co_await sites.becomes_protected("tokyo");
        co_await op.expect_status({"1 record waits in the salvage", "them: sealane salvage list"});
        must(co_await run_replay({sites.world(), [] { return false; }}, *sites.pool, salvage, {}));
        co_await op.expect_status({"nothing to do"});
    });
}

TEST(FarStandby, ATailThatBothClustersSalvageIsProducedOnce) {
    play_far([](ThreeSites& sites, FarOperator& op) -> Task<void> {
        must(co_await commit_at(sites, "korea", "pair:shop:billing", 1));
        co_await sites.sleep(15s);
        co_await sites.apply("region-m", &SiteProcess::crash);
        co_await op.write("korea", "tail");
        co_await op.apply_to_pair(&SiteProcess::crash);
        co_await sites.apply("region-m", &SiteProcess::start);
        must(co_await op.fail_over("dr"));
        co_await op.write("region", "b");
        co_await sites.apply("tokyo", &SiteProcess::start);
        co_await sites.sleep(5s);
        co_await reconnect(sites);
        EXPECT_LT(co_await time_to_takeover(sites), 60s);
        const Link* const far = co_await op.open("dr");
        auto plan = must(co_await plan_rejoin(*sites.pool, *far, sites.soon()));
        co_await add_differences(*sites.pool, plan, sites.soon());
        EXPECT_EQ(plan.differences, Texts{});
        EXPECT_FALSE(co_await run_rejoin(*sites.pool, plan, sites.soon())) << "korea is down";
        co_await sites.apply("korea", &SiteProcess::start);
        co_await sites.sleep(30s);
        must(co_await op.switch_over("region->tokyo"));
        for (const std::string name : {"dr", "korea->tokyo"}) {
            const Link* const link = co_await op.open(name);
            const auto salvage = must(co_await read_salvage_catalog(*sites.pool, *link, {}, 30s));
            EXPECT_EQ(salvage.tails.size(), 1U) << name;
            must(co_await run_replay(
                {sites.pool->world(), [] { return false; }}, *sites.pool, salvage, {}
            ));
        }
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), (Texts{"a", "b", "tail"}));
    });
}

TEST(FarStandby, TheStatusLeadsThroughItsLossAsThePrimary) {
    play_far([](ThreeSites& sites, FarOperator& op) -> Task<void> {
        must(co_await op.switch_over("dr"));
        must(co_await op.switch_over("region->korea"));
        must(co_await op.fail_over("dr", {.force = true}));
        co_await op.write("region", "b");
        co_await sites.apply("region", &SiteProcess::crash);
        co_await sites.sleep(30s);
        co_await op.expect_status({"to the pair: sealane failover 'region->korea'"});
        must(co_await op.fail_over("region->korea"));
        co_await sites.apply("region", &SiteProcess::start);
        co_await sites.sleep(15s);
        co_await op.expect_refusal("region");
        co_await op.expect_status({"Writes:    yes, korea", "sealane rejoin 'dr'"});
    });
}

// An empty `advice` means that the links may be removed.
Task<void> expect_without_far_links(ThreeSites& sites, std::string advice) {
    Topology file = sites.topology;
    std::erase_if(file.links, [](const Link& link) { return link.pair.empty(); });
    ClusterPool pool(sites.pool->world(), file);
    const LinkRemoval removal{"dr", {"korea", "tokyo"}};
    const auto objection = co_await check_link_removal(pool, removal, sites.soon());
    const PairStatus status = co_await pair_status(pool, file.pairs.front(), sites.soon());
    EXPECT_EQ(objection.has_value(), !advice.empty());
    EXPECT_EQ(answer_for_pair(status).writes, advice.empty() ? Writes::kYes : Writes::kNo);
    if (objection) {
        EXPECT_TRUE(objection->is_refusal && objection->text.contains(advice)) << objection->text;
        EXPECT_FALSE(status.is_ready());
        EXPECT_TRUE(answer_for_pair(status).causes.at(0).finding.text.contains(advice));
        // Outside a pair, topics may move for good while their new primary stays.
        file.pairs.clear();
        for (const bool retires : {false, true}) {
            const LinkRemoval ordinary{"dr", {"korea"}, retires};
            const auto found = co_await check_link_removal(pool, ordinary, sites.soon());
            EXPECT_TRUE(found && found->is_refusal == retires);
        }
    }
    co_await pool.stop();
}

TEST(FarStandby, CanBeRemovedOnlyAfterTheFailback) {
    play_far([](ThreeSites& sites, FarOperator& op) -> Task<void> {
        must(co_await op.switch_over("dr"));
        co_await expect_without_far_links(sites, "sealane switchover 'region->korea'");
        must(co_await op.switch_over("region->korea"));
        co_await expect_without_far_links(sites, "");
    });
}

TEST(FarStandby, AnEarlierFailbackNeitherDelaysNorMisleadsTheStatus) {
    play_far([](ThreeSites& sites, FarOperator& op) -> Task<void> {
        must(co_await commit_at(sites, "korea", "pair:shop:billing", 1));
        for (const std::string link :
             {"dr", "region->korea", "korea->tokyo", "dr", "region->tokyo"})
            must(co_await op.switch_over(link));
        co_await op.write("tokyo", "b");
        const Link* back = co_await op.open("region->korea");
        const Instant begun = sites.pool->world().now();
        EXPECT_TRUE((co_await link_status(*sites.pool, *back, sites.soon())).rests);
        EXPECT_LT(sites.pool->world().now() - begun, 2s);

        for (const std::string site : {"korea", "tokyo"}) sites.cut(site, "region");
        const Link* const far = co_await op.open("dr");
        kafka::AlterMirrorLinkRequest promotion;
        promotion.link_name = "dr";
        promotion.operation = kafka::kLinkPromote;
        promotion.takes_authority = true;
        must(co_await alter_link(*sites.pool, *far, promotion, sites.soon()));
        co_await sites.sleep(5s);
        co_await op.expect_status({"SPLIT BRAIN", "Keep producers away from tokyo"});
        back = co_await op.open("region->tokyo");
        const LinkStatus status = co_await link_status(*sites.pool, *back, sites.soon());
        EXPECT_FALSE(status.has(FindingKind::kSourceNotFenced)) << status.cause;
    });
}

TEST(FarStandby, AnEmptyStandbyIsNoCopy) {
    for (const int copied : {0, 969}) {
        LinkStatus link;
        link.from = "region";
        link.partitions.push_back({kOrders, Offset(970), Offset(copied), Offset(0)});
        link.verdict = LinkHealth::kOk;
        const StatusAnswer answer = answer_for_link(link, nullptr, "region");
        EXPECT_EQ(answer.protection, copied == 0 ? Protected::kNo : Protected::kYes);
    }
}

TEST(FarStandby, CountsTheRecordsOfARecreatedTopicAsLost) {
    play_far([](ThreeSites& sites, FarOperator& op) -> Task<void> {
        must(co_await op.fail_over("dr", {.force = true}));
        const Link* const far = co_await op.open("dr");
        LinkStatus status = co_await link_status(*sites.pool, *far, sites.soon());
        EXPECT_EQ(status.fence.value().lost.records, 0);
        // The far cluster knows the topics by other IDs than the pair has now.
        for (auto& topic : status.bound) topic.source_topic_id = {};
        for (auto& partition : status.partitions) partition.topic_id = {};
        EXPECT_EQ(
            (co_await count_unreplicated(*sites.pool, *far, status, sites.soon())).records, 1
        );
    });
}

Task<void> rebuild_pair_from_far(ThreeSites& sites, FarOperator& op) {
    must(co_await op.switch_over("korea->tokyo"));
    co_await op.apply_to_pair(&SiteProcess::crash);
    must(co_await op.fail_over("dr"));
    co_await op.write("region", "b");
    for (const std::string host : {"korea-1", "tokyo-1"}) sites.disk(host).wipe();
    // The witness would take the first cluster for a snapshot.
    for (const Text& link : sites.pair().links) {
        kafka::AlterMirrorLinkRequest release;
        release.link_name = link.value;
        release.operation = kafka::kLinkRelease;
        must(co_await sites.cluster("region").send_any(release, sites.soon()));
    }
    co_await op.apply_to_pair(&SiteProcess::start);
    co_await sites.sleep(40s);
}

TEST(FarStandby, RefillsAPairThatWasRebuiltWithEmptyDisks) {
    play_far([](ThreeSites& sites, FarOperator& op) -> Task<void> {
        co_await rebuild_pair_from_far(sites, op);
        must(co_await op.switch_over("region->korea"));
        co_await op.write("korea", "c");
        co_await op.expect_everywhere({"a", "b", "c"});
    });
}

TEST(FarStandby, FollowsARebuiltPairThatHasHadFewerFailovers) {
    play_far([](ThreeSites& sites, FarOperator& op) -> Task<void> {
        co_await rebuild_pair_from_far(sites, op);
        // The far cluster rejoins before its mirror has registered the rebuilt pair.
        co_await sites.apply("region-m", &SiteProcess::crash);
        must(co_await op.fail_over("region->korea", {.force = true}));
        co_await op.rejoin("region->korea");
        co_await sites.apply("region-m", &SiteProcess::start);
        co_await sites.sleep(20s);
        co_await op.write("korea", "c");
        co_await op.expect_everywhere({"a", "b", "c"});
    });
}

TEST(FarStandby, IsNotOkIfItsMirrorCannotConnectAfterTheRejoin) {
    play_far([](ThreeSites& sites, FarOperator& op) -> Task<void> {
        must(co_await op.switch_over("dr"));
        sites.cut("korea", "region");
        co_await sites.sleep(40s);
        must(co_await op.fail_over("region->korea", {.force = true}));
        co_await op.rejoin("region->korea");
        co_await sites.sleep(60s);
        const Link* const far = co_await op.open("dr");
        const auto status = co_await ask_links(*sites.pool, std::vector(1, far), sites.soon());
        EXPECT_EQ(status.front().verdict, LinkHealth::kStalled) << status.front().cause;
    });
}

TEST(FarStandby, IsNotOkIfItIsResumedWhileItsMirrorCannotConnect) {
    play_far([](ThreeSites& sites, FarOperator& op) -> Task<void> {
        const Link* const far = co_await op.open("dr");
        must(co_await order_link(*sites.pool, *far, kafka::kLinkPause, sites.soon()));
        co_await sites.sleep(10s);
        sites.cut("korea", "region");
        co_await sites.sleep(60s);
        must(co_await order_link(*sites.pool, *far, kafka::kLinkResume, sites.soon()));
        co_await sites.sleep(20s);
        const auto status = co_await ask_links(*sites.pool, std::vector(1, far), sites.soon());
        EXPECT_EQ(status.front().verdict, LinkHealth::kStalled) << status.front().cause;
    });
}

TEST(FarStandby, IsGivenUpByBothClustersWhenItIsLostAsThePrimary) {
    play_far([](ThreeSites& sites, FarOperator& op) -> Task<void> {
        must(co_await op.switch_over("dr"));
        co_await op.write("region", "b");
        co_await sites.apply("region", &SiteProcess::crash);
        must(co_await op.fail_over("region->korea"));
        must(co_await op.switch_over("korea->tokyo"));
        co_await op.write("tokyo", "c");
        co_await sites.apply("region", &SiteProcess::start);
        co_await sites.sleep(15s);
        co_await op.expect_refusal("region");
        co_await op.rejoin("dr");
        co_await op.expect_everywhere({"a", "b", "c"});
    });
}

TEST(FarStandby, TakesOverAgainWhenThePairIsLostDuringTheFailback) {
    play_far([](ThreeSites& sites, FarOperator& op) -> Task<void> {
        must(co_await op.switch_over("dr"));
        co_await sites.apply("korea-m", &SiteProcess::crash);
        kafka::AlterMirrorLinkRequest order;
        order.link_name = "region->korea";
        order.operation = kafka::kLinkSwitchOver;
        must(co_await sites.cluster("korea").send_any(order, sites.soon()));
        // The mirrors have delivered the fence of that switchover, and nothing more.
        order.operation = kafka::kLinkFence;
        order.authority_epoch = 1;
        order.planned = true;
        order.writer_cluster_id = sites.cluster("korea").metadata().cluster_id();
        order.scope = scope_of(*sites.topology.find_link(order.link_name));
        must(co_await sites.cluster("region").send_any(order, sites.soon()));
        co_await op.apply_to_pair(&SiteProcess::crash);
        co_await op.expect_refusal("region");
        must(co_await op.fail_over("dr"));
        co_await op.apply_to_pair(&SiteProcess::start);
        co_await sites.sleep(20s);
        co_await op.expect_refusal("korea");
        co_await op.write("region", "b");
        must(co_await op.switch_over("region->korea"));
        co_await op.write("korea", "c");
        co_await op.expect_everywhere({"a", "b", "c"});
    });
}

TEST(FarStandby, SalvagesWhatAFailoverOfThePairHasLost) {
    play_far([](ThreeSites& sites, FarOperator& op) -> Task<void> {
        const TopicPartition clicks{"clicks", PartitionId(0)};
        co_await op.write("korea", "a", clicks);
        sites.cut("korea", "tokyo");
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "lost", clicks));
        co_await sites.sleep(1s);
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_LT(co_await time_to_takeover(sites), 60s);
        co_await op.write("tokyo", "b", clicks);
        co_await op.write("tokyo", "c", clicks);
        const auto status = co_await ask_links(
            *sites.pool, std::vector(1, sites.topology.find_link("dr")), sites.soon()
        );
        EXPECT_TRUE(status.front().has(FindingKind::kLogsDiverged));
        EXPECT_EQ(co_await op.rejoin("dr"), 1);
        EXPECT_EQ(co_await values_at(sites, "region", clicks), (Texts{"a", "b", "c"}));
    });
}

TEST(FarStandby, TheFailoverOfALinkFromOneClusterFencesBoth) {
    ThreeSites all(
        1, 1, "links: [{name: dr, from: korea, to: region, kind: replica, topics: [orders]}]"
    );
    all.play([](ThreeSites& sites) -> Task<void> {
        FarOperator op{sites};
        co_await op.write("korea", "a");
        must(co_await op.fail_over("dr", {.force = true}));
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_LT(co_await time_to_takeover(sites), 60s);
        co_await op.expect_refusal("tokyo");
        co_await op.write("region", "b");
    });
}

TEST(FarStandby, ALinkFromOneClusterSwitchesOverOnlyAfterItsConversion) {
    ThreeSites all(
        1, 1, "links: [{name: dr, from: korea, to: region, kind: replica, topics: [orders]}]"
    );
    all.play([](ThreeSites& sites) -> Task<void> {
        FarOperator op{sites};
        co_await op.write("korea", "a");
        EXPECT_FALSE(co_await op.switch_over("dr"));
        // A new copy would lack this record.
        must(co_await trim_at(sites, "korea", kOrders, 1));
        must(co_await op.switch_over("korea->tokyo"));
        sites.topology.links.front().or_from = sites.pair().clusters[1];
        for (const std::string mirrors : {"tokyo-m", "region-m"}) {
            co_await sites.apply(mirrors, &SiteProcess::crash);
            co_await sites.apply(mirrors, &SiteProcess::start);
        }
        co_await sites.sleep(10s);
        co_await op.write("tokyo", "b");
        must(co_await op.switch_over("dr"));
        EXPECT_EQ(co_await values_at(sites, "region", kOrders), (Texts{"a", "b"}));
    });
}

}  // namespace
}  // namespace sealane::topology::testing
