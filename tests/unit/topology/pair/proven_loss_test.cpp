// A synchronous pair keeps what it has acknowledged, or says that it has not.

#include "common/kafka/messages/mirror_append.hpp"
#include "common/kafka/messages/pair.hpp"
#include "tests/unit/topology/pair/site_steps.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/links/pair_loss.hpp"
#include "topology/recovery/down_assertion.hpp"
#include "topology/recovery/lease.hpp"
#include "topology/recovery/promotion.hpp"
#include "topology/recovery/same_decision.hpp"
#include "topology/recovery/working_primary.hpp"

namespace sealane::topology::testing {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::Not;

const Link& outward(ThreeSites& sites) {
    return *sites.topology.find_link("korea->tokyo");
}

template <class T>
std::string refusal_of(const Result<T>& result) {
    return result ? "" : result.error().detail();
}

Task<PairFailover> last_failover(ThreeSites& sites) {
    co_return (co_await sites.status()).last_failover.value_or(PairFailover{});
}

Task<failover::LossVerdict> fail_over_to_tokyo(ThreeSites& sites, FailoverOptions options = {}) {
    const auto plan =
        must(co_await plan_failover(*sites.pool, outward(sites), options, sites.soon()));
    co_return must(co_await run_failover(*sites.pool, plan, sites.soon())).verdict;
}

Task<void> await_rejoin(ThreeSites& sites) {
    co_await sites.becomes([](const PairStatus& now) {
        return now.primary == "tokyo" && now.is_ready() && now.sync.state == SyncHealth::kInSync;
    });
}

// Loses korea after `prepare`, and lets it rejoin: once by itself and once by the commands. Both
// must salvage the same records, and correct the failover's report.
void expect_salvage(
    const ThreeSites::Script& prepare, const Texts& salvage, bool needs_operator = false
) {
    for (const bool by_command : {false, true}) {
        SCOPED_TRACE(by_command ? "by command" : "unattended");
        ThreeSites().play([&](ThreeSites& sites) -> Task<void> {
            if (by_command)
                must(co_await hold_pair(*sites.pool, sites.pair(), "", "", sites.soon()));
            co_await prepare(sites);
            if (by_command) co_await fail_over_to_tokyo(sites);
            EXPECT_LT(co_await time_to_takeover(sites), 40s);
            co_await sites.apply("korea", &SiteProcess::start);
            if (by_command || needs_operator) {
                co_await sites.sleep(10s);
                co_await sites.pool->call({"korea"}, sites.soon());
                EXPECT_EQ((co_await sites.status()).rejoin, failover::RejoinPhase::kFenced);
                const auto plan =
                    must(co_await plan_rejoin(*sites.pool, outward(sites), sites.soon()));
                EXPECT_THAT(rejoin_plan_text(plan), HasSubstr("WARNING: the failover lost"));
                must(co_await run_rejoin(*sites.pool, plan, sites.soon()));
            }
            co_await await_rejoin(sites);
            EXPECT_EQ(co_await values_at(sites, "korea", kSalvagedOrders), salvage);
            const PairFailover last = co_await last_failover(sites);
            EXPECT_FALSE(last.lossless) << last.text;
            EXPECT_EQ(last.missing_records, std::ssize(salvage));
            EXPECT_THAT((co_await sites.status()).risks, Contains(HasSubstr("CORRECTION")));
            must(co_await resume_pair(*sites.pool, sites.pair(), sites.soon()));
            co_await sites.becomes_protected("tokyo");
        });
    }
}

Task<void> lose_korea_during_a_commit(ThreeSites& sites) {
    client::TransactionalProducer producer(sites.cluster("korea"), "billing", 60s);
    must(co_await begin_order(sites, producer, "acknowledged"));
    must(co_await producer.commit(sites.soon()));
    EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), Texts{"acknowledged"});
    must(co_await begin_order(sites, producer, "in doubt"));
    co_await sites.apply("korea-m", &SiteProcess::crash);
    EXPECT_FALSE(co_await producer.commit(sites.world().now() + 8s));
    co_await sites.apply("korea-1", &SiteProcess::crash);
}

Task<void> lose_korea_after_a_waiver(ThreeSites& sites) {
    co_await sites.apply("tokyo", &SiteProcess::crash);
    co_await sites.apply("region", &SiteProcess::crash);
    must(co_await check_may_continue_alone(*sites.pool, outward(sites), sites.soon()));
    must(co_await waive_lease(*sites.pool, outward(sites), sites.soon()));
    EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "alone"));
    co_await sites.apply("korea", &SiteProcess::crash);
    co_await sites.apply("region", &SiteProcess::start);
    co_await sites.apply("tokyo", &SiteProcess::start);
    co_await sites.sleep(5s);
}

// An earlier version applied the standby's own retention. Here the private API moves its log start.
Task<void> lose_korea_after_tokyo_deleted_records(ThreeSites& sites) {
    for (const char* text : {"a", "b", "c"})
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", text));
    const LinkStatus link = must(co_await link_state(*sites.pool, outward(sites), sites.soon()));
    const Uuid id = must(co_await sites.cluster("korea").topic("orders", sites.soon())).id;
    const kafka::MirrorOrigin origin{
        sites.cluster("korea").metadata().cluster_id(), id, "orders", PartitionId(0)
    };
    kafka::MirrorAppendRequest trim;
    trim.link_name = link.link;
    trim.link_epoch = link.epoch;
    trim.timeout_ms = 3000;
    kafka::MirrorAppendRequest::Run run;
    run.expected_source_offset = Offset(3);
    run.source_base_offset = Offset(2);
    trim.topics.push_back({"orders", {{PartitionId(0), origin, {run}}}});
    must(co_await sites.cluster("tokyo").send_any(trim, sites.soon()));
    EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), Texts{"c"});
    co_await sites.apply("korea", &SiteProcess::crash);
}

std::size_t count_set_aside(
    ThreeSites& sites, const std::string& host, const std::string& path = "/var"
) {
    std::size_t count = 0;
    for (const runtime::DirectoryEntry& entry : must(sites.disk(host).list(path))) {
        if (entry.name.starts_with("orders-0.") && entry.name.ends_with("-diverged")) ++count;
        if (entry.is_directory) count += count_set_aside(sites, host, path + "/" + entry.name);
    }
    return count;
}

Task<void> recreate_orders(ThreeSites& sites, std::string name) {
    client::Admin admin(sites.cluster(name));
    must(co_await admin.delete_topic("orders", sites.soon()));
    must(co_await admin.create_topic({"orders", 2, -1, {}}, sites.soon()));
    EXPECT_TRUE(co_await is_acknowledged(sites, name, "new"));
}

TEST(OneRejoin, SalvagesATransactionThatOnlyTheOldPrimaryCommitted) {
    expect_salvage(lose_korea_during_a_commit, {"in doubt"});
}

TEST(OneRejoin, SalvagesWhatWasAcknowledgedUnderAWaiver) {
    expect_salvage(lose_korea_after_a_waiver, {"alone"}, true);
}

TEST(OneRejoin, LetsAnOperatorSeeWhichChangesUnderAWaiverItUndoes) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        for (const char* other : {"tokyo", "region"}) sites.cut("korea", other);
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        must(co_await waive_lease(*sites.pool, outward(sites), sites.soon()));
        co_await sites.sleep(5s);
        must(co_await configure_orders(sites, "korea", "retention.ms", "-1"));
        sites.heal();
        co_await sites.sleep(30s);
        EXPECT_THAT(
            (co_await sites.status()).problems, Contains(HasSubstr("continued without its standby"))
        );
        auto plan = must(co_await plan_rejoin(*sites.pool, outward(sites), sites.soon()));
        co_await add_differences(*sites.pool, plan, sites.soon());
        EXPECT_THAT(rejoin_plan_text(plan), HasSubstr("orders has retention.ms=-1 at korea"));
        must(co_await run_rejoin(*sites.pool, plan, sites.soon()));
        co_await sites.sleep(10s);
        const PairStatus status = co_await sites.status();
        EXPECT_THAT(status.risks, Contains(HasSubstr("undid the changes of topics")));
        EXPECT_FALSE(status.last_failover->lossless) << status.last_failover->text;
    });
}

TEST(LossVerdict, StopsAFailoverThatWasConfirmedAsLosslessAndNoLongerIs) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "in sync"));
        co_await sites.sleep(3s);
        const auto plan =
            must(co_await plan_failover(*sites.pool, outward(sites), {.force = true}, sites.soon())
            );
        EXPECT_TRUE(plan.verdict.is_none()) << plan.verdict.reason;
        sites.cut("korea", "tokyo");
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "alone", kOrders, 20s));
        EXPECT_THAT(
            refusal_of(co_await run_failover(*sites.pool, plan, sites.soon())),
            HasSubstr("may lose records by now")
        );
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "still the primary"));
    });
}

TEST(LossVerdict, TellsWhenThePrimaryLeftSyncAfterTheLastCheck) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "in sync"));
        co_await sites.sleep(3s);
        auto plan =
            must(co_await plan_failover(*sites.pool, outward(sites), {.force = true}, sites.soon())
            );
        EXPECT_TRUE(plan.verdict.is_none()) << plan.verdict.reason;
        sites.cut("korea", "tokyo");
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "alone", kOrders, 20s));
        plan.has_begun = true;  // skips the check before the promotion
        const auto outcome = must(co_await run_failover(*sites.pool, plan, sites.soon()));
        EXPECT_TRUE(outcome.is_worse_than_planned) << outcome.verdict.reason;
    });
}

TEST(LossVerdict, DoesNotCountTheRecordsOfTheNewPrimaryAsLeftBehind) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await fail_over_to_tokyo(sites, {.force = true});
        EXPECT_TRUE(co_await is_acknowledged(sites, "tokyo", "new"));
        const LinkStatus status = co_await link_status(*sites.pool, outward(sites), sites.soon());
        EXPECT_THAT(status.cause, HasSubstr("; 0 records that tokyo never got"));
    });
}

TEST(OneRejoin, SalvagesTheStartOfALogThatTheNewPrimaryLacks) {
    expect_salvage(lose_korea_after_tokyo_deleted_records, {"a", "b"});
}

TEST(OneRejoin, ConfirmsTheVerdictDespiteAnUnacknowledgedTailAndALaterTrim) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "trimmed"));
        co_await sites.apply("korea-m", &SiteProcess::crash);
        EXPECT_FALSE(co_await is_acknowledged(sites, "korea", "waits"));
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        client::Admin admin(sites.cluster("tokyo"));
        must(co_await admin.delete_records(kOrders, Offset(1), sites.soon()));
        co_await sites.apply("korea-m", &SiteProcess::start);
        co_await await_rejoin(sites);
        EXPECT_EQ(co_await values_at(sites, "korea", kSalvagedOrders), Texts{"waits"});
        const PairFailover last = co_await last_failover(sites);
        EXPECT_TRUE(last.lossless) << last.text;
        EXPECT_EQ(last.missing_records, 0);
    });
}

TEST(OneRejoin, NeedsNoOperatorForCreatedGrownAndRecreatedTopics) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "old"));
        co_await sites.apply("korea-m", &SiteProcess::crash);
        client::Admin admin(sites.cluster("korea"));
        must(co_await admin.create_partitions("clicks", 3, sites.soon()));
        EXPECT_FALSE(co_await admin.create_topic({"orders2", 1, -1, {}}, sites.world().now() + 3s));
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        co_await recreate_orders(sites, "tokyo");
        co_await sites.apply("korea-m", &SiteProcess::start);
        co_await await_rejoin(sites);
        EXPECT_EQ(co_await values_at(sites, "korea", kOrders), Texts{"new"});
        EXPECT_EQ(count_set_aside(sites, "korea-1"), 1U);
        EXPECT_TRUE(co_await is_acknowledged(sites, "tokyo", "a", {"orders2", PartitionId(0)}));
        EXPECT_TRUE(co_await is_acknowledged(sites, "tokyo", "a", {"clicks", PartitionId(2)}));
    });
}

TEST(LossVerdict, NamesAbortedTransactions) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await lose_korea_during_a_commit(sites);
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        EXPECT_THAT((co_await last_failover(sites)).text, HasSubstr("aborted transactions"));
    });
}

TEST(LossVerdict, BelievesTheOperatorAboutAWaiver) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        must(co_await hold_pair(*sites.pool, sites.pair(), "", "", sites.soon()));
        co_await lose_korea_after_a_waiver(sites);
        EXPECT_FALSE((co_await fail_over_to_tokyo(sites, {.was_waived = true})).is_none());
        EXPECT_THAT((co_await last_failover(sites)).text, HasSubstr("the link was waived"));
    });
}

TEST(LossVerdict, SeesSettingsThatTheTopologyFileDoesNotHave) {
    ThreeSites(3).play([](ThreeSites& sites) -> Task<void> {
        must(co_await configure_orders(sites, "korea", "unclean.leader.election.enable", "true"));
        EXPECT_THAT((co_await sites.status()).risks, Contains(HasSubstr("unclean.leader")));
        must(co_await configure_orders(sites, "korea", "sealane.flush", "os"));
        co_await sites.sleep(3s);
        EXPECT_EQ((co_await sites.status()).if_lost.loss, Loss::kUnknown);
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        EXPECT_THAT((co_await last_failover(sites)).text, HasSubstr("sealane.flush=os"));
    });
}

TEST(LossVerdict, ReportsARunningPatternThatMatchesNothing) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        for (Link& link : sites.topology.links) link.synchronous.include.front().value = "true";
        co_await sites.apply("korea-m", &SiteProcess::crash);
        co_await sites.apply("korea-m", &SiteProcess::start);
        co_await sites.sleep(15s);
        const PairStatus status = co_await sites.status();
        EXPECT_EQ(status.if_lost.loss, Loss::kUnreplicated);
        EXPECT_THAT(status.risks, Contains(HasSubstr("no topic matches")));
        EXPECT_THAT(status.warnings, Contains(HasSubstr("'true' matches no topic")));
    });
}

TEST(Standby, DeletesOnlyWhatThePrimaryDeletes) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "kept"));
        EXPECT_THAT(
            refusal_of(co_await configure_orders(sites, "tokyo", "retention.ms", "1")),
            HasSubstr("at the primary")
        );
        client::Admin admin(sites.cluster("tokyo"));
        const client::ConfigResource brokers{client::ConfigResource::Type::kBroker, ""};
        const client::ConfigChange change{.key = "log.retention.ms", .value = "1"};
        must(co_await admin.alter_configs(brokers, {change}, sites.soon()));
        sites.topology.clusters.at(1).options.push_back(
            {{"log.retention.check.interval.ms", {}}, "500"}
        );
        co_await sites.apply("tokyo-1", &SiteProcess::crash);
        co_await sites.apply("tokyo-1", &SiteProcess::start);
        co_await sites.sleep(10s);
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), Texts{"kept"});
    });
}

TEST(Standby, FollowsARecreatedTopicAndSetsTheOldCopyAside) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "old"));
        const Instant began = sites.world().now();
        co_await recreate_orders(sites, "korea");
        EXPECT_LT(sites.world().now() - began, 3s);
        EXPECT_EQ((co_await sites.status()).sync.state, SyncHealth::kInSync);
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), Texts{"new"});
        EXPECT_EQ(count_set_aside(sites, "tokyo-1"), 1U);
    });
}

TEST(Standby, SetsTheCopyOfADeletedTopicAside) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "old"));
        client::Admin admin(sites.cluster("korea"));
        must(co_await admin.delete_topic("orders", sites.soon()));
        co_await sites.sleep(20s);
        EXPECT_EQ(count_set_aside(sites, "tokyo-1"), 1U);
        must(co_await plan_switchover(*sites.pool, outward(sites), sites.soon()));
    });
}

TEST(Standby, KeepsATopicThatAPrimaryFromASnapshotNeverHad) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const TopicPartition later{"orders2", PartitionId(0)};
        simulation::Disk snapshot;
        copy_disk_tree(sites.disk("korea-1"), snapshot, "/var");
        client::Admin admin(sites.cluster("korea"));
        must(co_await admin.create_topic({later.topic, 1, -1, {}}, sites.soon()));
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "only copy", later));
        co_await restore_broker(sites, "korea-1", snapshot);
        co_await sites.sleep(40s);
        EXPECT_EQ(co_await values_at(sites, "tokyo", later), Texts{"only copy"});
    });
}

TEST(Standby, GetsTheRecordsOfAnIdlePartitionAgainAfterARestore) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        simulation::Disk snapshot;
        copy_disk_tree(sites.disk("tokyo-1"), snapshot, "/var");
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "last"));
        co_await restore_broker(sites, "tokyo-1", snapshot);
        co_await sites.sleep(8s);
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), Texts{"last"});
    });
}

TEST(Standby, FollowsARebuiltClusterAfterTheFailback) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await rebuild_brokers(sites, "korea");
        co_await await_rejoin(sites);
        const Link& back = *sites.topology.find_link("tokyo->korea");
        const auto plan = must(co_await plan_switchover(*sites.pool, back, sites.soon()));
        must(co_await run_switchover(*sites.pool, plan, 30s));
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "after"));
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), Texts{"after"});
    });
}

TEST(OrdinaryCommit, IsNotAcknowledgedToARetryAfterTheFailover) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        client::TransactionalProducer producer(sites.cluster("korea"), "billing", 60s);
        must(co_await begin_order(sites, producer, "in doubt"));
        co_await sites.apply("korea-m", &SiteProcess::crash);
        EXPECT_FALSE(co_await producer.commit(sites.world().now() + 8s));
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        co_await sites.apply("korea-m", &SiteProcess::start);
        co_await await_rejoin(sites);
        const Status retried = co_await producer.commit(sites.soon());
        EXPECT_EQ(retried ? ErrorCode::kNone : retried.error().code(), ErrorCode::kProducerFenced);
    });
}

TEST(Standby, RefusesAPromotionEvenFromAFileThatLacksThePair) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        Link link = outward(sites);
        EXPECT_THAT(
            refusal_of(co_await promote_link(*sites.pool, link, sites.soon())),
            HasSubstr("sealane switchover shop tokyo")
        );
        link.pair.clear();
        EXPECT_THAT(
            refusal_of(co_await promote_link(*sites.pool, link, sites.soon())),
            HasSubstr("two primaries")
        );
        EXPECT_FALSE(co_await has_taken_over(sites));
    });
}

TEST(Standby, TakesOverFromAPrimaryThatDiesDuringASwitchover) {
    for (const Duration delay : {0ms, 1200ms}) {
        ThreeSites().play([delay](ThreeSites& sites) -> Task<void> {
            EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "kept"));
            // The switchover waits a second for this transaction.
            client::TransactionalProducer producer(sites.cluster("korea"), "billing", 60s);
            must(co_await begin_order(sites, producer, "open"));
            kafka::AlterMirrorLinkRequest request;
            request.link_name = "korea->tokyo";
            request.operation = kafka::kLinkSwitchOver;
            must(co_await alter_link(*sites.pool, outward(sites), request, sites.soon()));
            co_await sites.sleep(delay);
            co_await sites.apply("korea", &SiteProcess::crash);
            EXPECT_LT(co_await time_to_takeover(sites), 40s);
            co_await sites.apply("korea", &SiteProcess::start);
            co_await await_rejoin(sites);
            EXPECT_TRUE((co_await last_failover(sites)).lossless);
            EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), Texts{"kept"});
        });
    }
}

TEST(Witness, IsReportedUntilItHasHeardOfAWaiver) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const auto is_unheard = HasSubstr("the witness has not heard of the waiver");
        for (const char* hosts : {"tokyo", "region", "korea-m"})
            co_await sites.apply(hosts, &SiteProcess::crash);
        must(co_await waive_lease(*sites.pool, outward(sites), sites.soon()));
        co_await sites.apply("region", &SiteProcess::start);
        co_await sites.sleep(10s);
        EXPECT_THAT(pair_status_text({co_await sites.status()}), is_unheard);
        const Pair& pair = sites.topology.pairs.front();
        EXPECT_THAT(refusal_of(co_await resume_pair(*sites.pool, pair, sites.soon())), is_unheard);
        co_await sites.apply("korea-m", &SiteProcess::start);
        co_await sites.sleep(20s);
        EXPECT_THAT(pair_status_text({co_await sites.status()}), Not(is_unheard));
        must(co_await resume_pair(*sites.pool, pair, sites.soon()));
    });
}

TEST(Witness, IsCorrectedByAWaivedPrimaryThatIsNotFencedYet) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await sites.apply("korea-m", &SiteProcess::crash);
        must(co_await waive_lease(*sites.pool, outward(sites), sites.soon()));
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "alone"));
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        EXPECT_FALSE((co_await last_failover(sites)).lossless);
        EXPECT_THAT(
            pair_status_text({co_await sites.status()}), HasSubstr("korea still accepts writes")
        );
    });
}

TEST(Witness, LearnsOfAForcedFailoverAndStopsTheOutdatedPrimary) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await sites.apply("korea", &SiteProcess::crash);
        co_await sites.apply("region", &SiteProcess::crash);
        EXPECT_FALSE((co_await fail_over_to_tokyo(sites, {.other_side_is_off = true})).is_none());
        co_await sites.apply("region", &SiteProcess::start);
        co_await sites.sleep(10s);
        co_await sites.apply("tokyo", &SiteProcess::crash);
        co_await sites.apply("korea", &SiteProcess::start);
        co_await sites.sleep(10s);
        EXPECT_FALSE(co_await is_acknowledged(sites, "korea", "outdated"));
        const std::string status = pair_status_text({co_await sites.status()});
        EXPECT_THAT(status, HasSubstr("tokyo has taken over"));
        EXPECT_THAT(status, Not(HasSubstr("pair waive")));
        EXPECT_THAT(
            refusal_of(co_await check_may_continue_alone(*sites.pool, outward(sites), sites.soon())
            ),
            HasSubstr("korea is outdated")
        );
        const Link& back = *sites.topology.find_link("tokyo->korea");
        EXPECT_THAT(
            refusal_of(co_await check_working_primary(*sites.pool, back)),
            HasSubstr("sealane failover shop korea --down=tokyo")
        );
        EXPECT_FALSE(co_await plan_failover(*sites.pool, back, {.force = true}, sites.soon()));
        const FailoverOptions down = must(co_await check_down_assertion(
            *sites.pool, back, "tokyo", Texts(1, "tokyo"), sites.soon()
        ));
        const auto plan = must(co_await plan_failover(*sites.pool, back, down, sites.soon()));
        must(co_await run_failover(*sites.pool, plan, sites.soon()));
        must(co_await check_working_primary(*sites.pool, back));
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "resumed"));
    });
}

TEST(Witness, GivesNoLeaseAfterARebuildUntilItHasHeardTheStandby) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        sites.cut("tokyo", "korea");
        sites.cut("tokyo", "region");
        co_await rebuild_brokers(sites, "region");
        co_await sites.apply("korea", &SiteProcess::start);
        EXPECT_FALSE(co_await is_acknowledged(sites, "korea", "outdated", kOrders, 40s));
    });
}

TEST(Witness, ConfirmsARestartedPrimary) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await sites.apply("tokyo", &SiteProcess::crash);
        co_await sites.apply("korea", &SiteProcess::crash);
        co_await sites.apply("korea", &SiteProcess::start);
        co_await sites.sleep(8s);
        const auto pair = must(co_await sites.cluster("korea").send_any(
            kafka::DescribePairRequest{"shop"}, sites.soon()
        ));
        EXPECT_EQ(pair.route, kafka::kPairServes);
    });
}

TEST(SilentSites, LeaveTheLossUnknownWhileTheStandbyRepeatsTheWitness) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        sites.cut("korea", "tokyo");
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "alone", kOrders, 30s));
        for (const char* site : {"region", "korea"})
            co_await sites.apply(site, &SiteProcess::crash);
        EXPECT_THAT(pair_status_text({co_await sites.status()}), Not(HasSubstr("nothing is lost")));
    });
}

TEST(SilentSites, LeaveThePrimaryUnknown) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        co_await sites.apply("tokyo", &SiteProcess::crash);
        const PairStatus status = co_await sites.status();
        EXPECT_EQ(status.primary, "");
        EXPECT_THAT(status.risks, Contains(HasSubstr("the witness last knew tokyo")));
    });
}

TEST(LastFailover, IsCorrectedIfTheNewPrimaryHasLostItsFiles) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "in sync"));
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        co_await sites.apply("tokyo-1", &SiteProcess::crash);
        sites.disk("tokyo-1").remove_tree("/var/lib/sealane/tokyo-1/orders-0");
        for (const char* hosts : {"tokyo-1", "korea"})
            co_await sites.apply(hosts, &SiteProcess::start);
        co_await await_sync_from(sites, "tokyo");
        EXPECT_THAT(pair_status_text({co_await sites.status()}), HasSubstr("CORRECTION"));
    });
}

TEST(LastFailover, IsNotLosslessOnceItsPrimaryWasAbandoned) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        EXPECT_TRUE(co_await is_acknowledged(sites, "tokyo", "abandoned"));
        co_await sites.apply("tokyo", &SiteProcess::crash);
        co_await sites.apply("korea", &SiteProcess::start);
        co_await sites.sleep(3s);
        const Link& back = *sites.topology.find_link("tokyo->korea");
        const auto plan =
            must(co_await plan_failover(*sites.pool, back, {true, true}, sites.soon()));
        must(co_await run_failover(*sites.pool, plan, sites.soon()));
        co_await sites.apply("tokyo", &SiteProcess::start);
        co_await sites.sleep(10s);
        co_await reconnect(sites);
        const auto rejoin = must(co_await plan_rejoin(*sites.pool, back, sites.soon()));
        must(co_await run_rejoin(*sites.pool, rejoin, sites.soon()));
        const PairFailover last = (co_await sites.status()).last_failover.value_or(PairFailover{});
        EXPECT_FALSE(last.lossless);
        EXPECT_THAT(last.text, HasSubstr("has since been abandoned"));
    });
}

TEST(AbandonedPrimary, HasItsRejoinPlannedBeforeItsMirrorsAreBack) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_LT(co_await time_to_takeover(sites), 40s);
        EXPECT_TRUE(co_await is_acknowledged(sites, "tokyo", "abandoned"));
        co_await sites.apply("tokyo", &SiteProcess::crash);
        co_await sites.apply("korea", &SiteProcess::start);
        co_await sites.sleep(3s);
        const Link& back = *sites.topology.find_link("tokyo->korea");
        const auto plan =
            must(co_await plan_failover(*sites.pool, back, {true, true}, sites.soon()));
        must(co_await run_failover(*sites.pool, plan, sites.soon()));
        co_await sites.apply("tokyo-1", &SiteProcess::start);
        co_await sites.sleep(10s);
        co_await reconnect(sites);
        const auto rejoin = must(co_await plan_rejoin(*sites.pool, back, sites.soon()));
        EXPECT_EQ(rejoin.parts.size(), 1U);
        co_await sites.apply("tokyo-m", &SiteProcess::start);
        must(co_await run_rejoin(*sites.pool, rejoin, sites.soon()));
        co_await await_sync_from(sites, "korea");
    });
}

TEST(LastFailover, IsNotCorrectedForATrimThatTheOldPrimarysSnapshotLacks) {
    for (const bool is_restored_first : {false, true}) {
        SCOPED_TRACE(is_restored_first);
        ThreeSites().play([is_restored_first](ThreeSites& sites) -> Task<void> {
            for (const char* text : {"trimmed", "kept"})
                EXPECT_TRUE(co_await is_acknowledged(sites, "korea", text));
            simulation::Disk snapshot;
            copy_disk_tree(sites.disk("korea-1"), snapshot, "/var");
            must(co_await trim_at(sites, "korea", kOrders, 1));
            if (!is_restored_first) {
                co_await sites.apply("korea", &SiteProcess::crash);
                EXPECT_LT(co_await time_to_takeover(sites), 40s);
            }
            co_await restore_site(sites, "korea", snapshot);
            co_await await_sync_from(sites, "tokyo");
            const PairStatus status = co_await sites.status();
            EXPECT_TRUE(status.last_failover.value_or(PairFailover{}).lossless)
                << pair_status_text({status});
            EXPECT_EQ(co_await values_at(sites, "korea", kOrders), Texts{"kept"});
        });
    }
}

TEST(LastFailover, IsNotLosslessOnceTheOldPrimaryShowsThatItWasAlone) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        simulation::Disk snapshot;
        copy_disk_tree(sites.disk("region-1"), snapshot, "/var");
        sites.cut("korea", "tokyo");
        sites.cut("region", "tokyo");
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "alone", kOrders, 30s));
        co_await sites.apply("korea", &SiteProcess::crash);
        co_await restore_site(sites, "region", snapshot);
        sites.heal();
        EXPECT_LT(co_await time_to_takeover(sites), 60s);
        co_await sites.apply("korea", &SiteProcess::start);
        co_await reconnect(sites);
        co_await sites.becomes([](const PairStatus& now) {
            return now.rejoin && now.last_failover && !now.last_failover->lossless;
        });
    });
}

TEST(OutdatedPlan, OfARejoinKeepsTheRecordsOfALaterFailover) {
    for (const bool has_tail : {false, true}) {
        SCOPED_TRACE(has_tail);
        ThreeSites().play([has_tail](ThreeSites& sites) -> Task<void> {
            const Link& back = *sites.topology.find_link("tokyo->korea");
            const auto lose_korea = [&sites](const char* tail) -> Task<RejoinPlan> {
                if (tail != nullptr) {
                    sites.cut("korea", "tokyo");
                    EXPECT_TRUE(co_await is_acknowledged(sites, "korea", tail, kOrders, 30s));
                }
                co_await sites.apply("korea", &SiteProcess::crash);
                sites.heal();
                co_await fail_over_to_tokyo(sites);
                co_await sites.apply("korea", &SiteProcess::start);
                co_await sites.sleep(10s);
                co_await reconnect(sites);
                co_return must(co_await plan_rejoin(*sites.pool, outward(sites), sites.soon()));
            };
            must(co_await hold_pair(*sites.pool, sites.pair(), "", "", sites.soon()));
            const RejoinPlan first = co_await lose_korea(has_tail ? "first" : nullptr);
            must(co_await run_rejoin(*sites.pool, first, sites.soon()));
            co_await await_sync_from(sites, "tokyo");
            const auto failback = must(co_await plan_switchover(*sites.pool, back, sites.soon()));
            must(co_await run_switchover(*sites.pool, failback, 60s));
            co_await await_sync_from(sites, "korea");
            const RejoinPlan second = co_await lose_korea("second");

            EXPECT_FALSE(is_same_rejoin(first, second));
            EXPECT_THAT(
                refusal_of(co_await run_rejoin(*sites.pool, first, sites.soon())),
                HasSubstr("has changed again")
            );
            const auto again =
                must(co_await plan_rejoin(*sites.pool, outward(sites), sites.soon()));
            EXPECT_TRUE(is_same_rejoin(second, again));
            must(co_await run_rejoin(*sites.pool, again, sites.soon()));
            EXPECT_THAT(co_await values_at(sites, "korea", kSalvagedOrders), Contains("second"));
        });
    }
}

TEST(OutdatedPlan, OfASwitchoverDeletesOnlyTheCopiesThatWereShown) {
    const SwitchoverPlan shown{{}, false, 1, {{"orders", true, 10}}};
    EXPECT_TRUE(is_same_switchover(shown, shown));
    EXPECT_TRUE(is_same_switchover(shown, {{}, false, 1, {}}));
    EXPECT_FALSE(is_same_switchover(shown, {{}, false, 1, {{"orders", true, 11}}}));
    EXPECT_FALSE(is_same_switchover(shown, {{}, false, 1, {{"clicks", true, 1}}}));
    EXPECT_FALSE(is_same_switchover(shown, {{}, false, 3, shown.stale_copies}));
}

TEST(OutdatedPlan, OfASwitchoverDeletesNoTopicAtTheNewPrimary) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const auto first =
            must(co_await plan_switchover(*sites.pool, outward(sites), sites.soon()));
        SwitchoverPlan suspended = first;
        suspended.stale_copies.push_back({"orders", true, 0});
        must(co_await run_switchover(*sites.pool, first, 60s));
        EXPECT_TRUE(co_await is_acknowledged(sites, "tokyo", "live"));
        EXPECT_FALSE(co_await run_switchover(*sites.pool, suspended, 10s));
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), Texts{"live"});
    });
}

TEST(Forecast, AStandbyWithoutCopiesIsNoStandby) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        must(co_await hold_pair(*sites.pool, sites.pair(), "", "", sites.soon()));
        co_await sites.apply("korea", &SiteProcess::crash);
        co_await rebuild_brokers(sites, "tokyo");
        co_await sites.sleep(10s);
        co_await reconnect(sites);
        const PairStatus status = co_await sites.status();
        EXPECT_NE(status.if_lost.loss, Loss::kNothing);
        EXPECT_THAT(status.if_lost.text, Not(HasSubstr("over to tokyo"))) << status.if_lost.text;
        EXPECT_FALSE(status.is_protected());
    });
}

TEST(FailoverPreview, KnowsThatThePrimaryHasJustLeftSync) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        must(co_await hold_pair(*sites.pool, sites.pair(), "", "", sites.soon()));
        sites.cut("korea", "tokyo");
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "alone", kOrders, 30s));
        sites.pool->set_silent("korea", Error(ErrorCode::kDeadlineExceeded));
        const auto facts = co_await read_loss_facts(*sites.pool, outward(sites), sites.soon());
        EXPECT_EQ(failover::judge_loss(facts).kind, failover::LossVerdict::Kind::kUnreplicated);
    });
}

}  // namespace
}  // namespace sealane::topology::testing
