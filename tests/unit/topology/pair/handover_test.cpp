// A primary that still responds, but cannot serve, leaves its role to a standby that can.
#include "broker/pair/listener_certificate.hpp"
#include "common/identity/identity_files.hpp"
#include "common/identity/issue.hpp"
#include "common/kafka/messages/list_offsets.hpp"
#include "tests/unit/topology/pair/steady_writer.hpp"

#include <gmock/gmock.h>

#include <filesystem>

namespace sealane::topology::testing {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;

Task<void> expect_no_loss_at_tokyo(ThreeSites& sites, SteadyWriter& writer) {
    co_await writer.stop();
    EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), writer.acknowledged);
}

// Ends early at a takeover.
Task<void> flap(ThreeSites& sites, std::string site, Texts others, Duration down, Duration up) {
    const Instant end = sites.world().now() + 60s;
    while (sites.world().now() < end && !co_await has_taken_over(sites)) {
        for (const std::string& other : others) sites.cut(site, other);
        co_await sites.sleep(down);
        sites.heal();
        co_await sites.sleep(up);
    }
}

Task<void> expect_advice(ThreeSites& sites, std::string cause, std::string step) {
    co_await sites.becomes([&](const PairStatus& now) {
        const std::string text = pair_status_text({now});
        return text.contains(cause) && text.contains(step);
    });
}

Task<void> repair_and_restart(ThreeSites& sites, std::string host) {
    co_await sites.apply(host, &SiteProcess::crash);
    sites.disk(host).faults = {};
    co_await sites.apply(host, &SiteProcess::start);
}

TEST(Handover, AFullPrimaryIsReportedAndReplaced) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        sites.fill_disk("korea-1");
        co_await sites.sleep(2s);
        EXPECT_THAT(
            (co_await sites.status()).problems, Contains(HasSubstr("broker 1 has a full disk"))
        );
        EXPECT_THAT(sites.gauge("korea", "sealane_pair_impaired"), Contains(1));
        EXPECT_LT(co_await time_to_takeover(sites), 18s);
        sites.disk("korea-1").faults = {};
        co_await expect_rejoin(sites, writer);
    });
}

TEST(Handover, AStandbyThatIsFullTooLeavesThePrimaryItsConsumers) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        for (const char* host : {"korea-1", "tokyo-1"}) sites.fill_disk(host);
        co_await expect_no_takeover(sites);
        const PairStatus status = co_await sites.status();
        EXPECT_FALSE(is_ready_for_switchover(sites.pair(), status));
        EXPECT_THAT(sites.gauge("korea", "sealane_pair_primary"), Contains(1));
    });
}

TEST(Handover, AFullStandbyTakesOverOnlyWhenItHasSpaceAgain) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        sites.fill_disk("tokyo-1");
        co_await sites.apply("korea", &SiteProcess::crash);
        co_await expect_no_takeover(sites);
        EXPECT_THAT(sites.gauge("tokyo", "sealane_pair_automatic_failover_ready"), Contains(0));
        sites.disk("tokyo-1").faults = {};
        EXPECT_LT(co_await time_to_takeover(sites), 15s);
    });
}

TEST(Handover, AFullPrimaryKeepsItsLeaseWhenTheStandbyIsLostMeanwhile) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        sites.fill_disk("korea-1");
        co_await sites.sleep(5s);
        co_await sites.apply("tokyo", &SiteProcess::crash);
        co_await sites.sleep(12s);
        EXPECT_THAT(sites.gauge("korea", "sealane_pair_primary"), Contains(1));
    });
}

TEST(Handover, OneLostBrokerMovesNothingAndASecondOneDoes) {
    ThreeSites(3).play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        co_await sites.apply("korea-2", &SiteProcess::crash);
        co_await expect_no_takeover(sites);
        co_await sites.apply("korea-3", &SiteProcess::crash);
        EXPECT_LT(co_await time_to_takeover(sites), 22s);
        co_await expect_no_loss_at_tokyo(sites, writer);
    });
}

TEST(Handover, APrimaryWhoseDisksAllHangIsReplaced) {
    ThreeSites(3).play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        co_await sites.sleep(2s);
        for (const char* host : {"korea-1", "korea-2", "korea-3"})
            sites.disk(host).faults.sync_latency = 600s;
        EXPECT_LT(co_await time_to_takeover(sites), 25s);
        co_await expect_no_loss_at_tokyo(sites, writer);
    });
}

TEST(Handover, OccasionalStallsWithinTheLeaseMoveNothing) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        for (int stall = 0; stall < 5; ++stall) {
            sites.disk("korea-1").faults.sync_latency = 7s;
            co_await sites.sleep(1s);
            sites.disk("korea-1").faults = {};
            co_await sites.sleep(40s);
            EXPECT_FALSE(co_await has_taken_over(sites)) << stall;
        }
        co_await writer.stop();
    });
}

TEST(Handover, APrimaryWhoseSyncsFailIsReportedAndReplaced) {
    for (const auto& [brokers, paths] :
         {std::pair(1, "/orders-"), std::pair(1, "/__cluster_metadata-"), std::pair(3, "/")}) {
        ThreeSites(brokers).play([brokers, paths](ThreeSites& sites) -> Task<void> {
            SteadyWriter writer(sites, kBothSites, kOrders);
            SteadyWriter second(sites, kBothSites, {kOrders.topic, PartitionId(1)});
            co_await sites.sleep(2s);
            for (int id = 1; id <= brokers; ++id)
                sites.disk("korea-" + std::to_string(id)).faults.bad_paths = paths;
            co_await sites.sleep(8s);
            EXPECT_THAT(sites.gauge("korea", "sealane_pair_impaired"), Contains(1)) << paths;
            EXPECT_LT(co_await time_to_takeover(sites), 18s) << paths;
            co_await second.stop();
            co_await expect_no_loss_at_tokyo(sites, writer);
        });
    }
}

TEST(Handover, APrimaryWhoseMirrorsCannotReachItsLeadersIsReportedAndReplaced) {
    for (const auto& [brokers, limit] :
         {std::pair(Texts{"korea-1", "korea-2"}, 25s), std::pair(Texts{"korea-2"}, 50s)}) {
        ThreeSites(3).play([&brokers, limit](ThreeSites& sites) -> Task<void> {
            client::Admin admin(sites.cluster("korea"));
            must(co_await admin.create_topic({"orders.wide", 3, -1, {}}, sites.soon()));
            SteadyWriter writer(sites, kBothSites, kOrders);
            co_await sites.sleep(4s);
            for (const std::string& broker : brokers) sites.cut("korea-m", broker);
            EXPECT_LT(co_await time_to_takeover(sites), limit) << brokers.front();
            co_await sites.sleep(5s);
            EXPECT_THAT(
                (co_await sites.status()).risks,
                Contains(HasSubstr("cannot reach " + brokers.front()))
            );
            sites.heal();
            co_await expect_rejoin(sites, writer);
        });
    }
}

TEST(Handover, OneMirrorThatCannotReachTheLeadersMovesNothing) {
    ThreeSites(3).play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        const std::string mirror = sites.active_mirror("korea");
        for (const char* broker : {"korea-1", "korea-2"}) sites.cut(mirror, broker);
        co_await expect_no_takeover(sites);
        EXPECT_THAT((co_await sites.status()).risks, Contains(HasSubstr(mirror + " cannot reach")));
        co_await writer.stop();
        EXPECT_LT(writer.longest_pause, 15s);
    });
}

TEST(Handover, APrimaryKeepsItsLeaseWhenTheWitnessHangsMeanwhile) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await sites.sleep(4s);
        sites.fill_disk("korea-1");
        sites.disk("region-1").faults.sync_latency = 600s;
        for (int second = 0; second < 30; ++second) {
            co_await sites.sleep(1s);
            EXPECT_THAT(sites.gauge("korea", "sealane_pair_primary"), Contains(1)) << second;
        }
    });
}

TEST(Handover, AFullPrimaryKeepsItsLeaseWhenTheWitnessIsFullToo) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        sites.disk("region-1").faults.capacity = 0;
        co_await sites.sleep(20s);
        sites.fill_disk("korea-1");
        for (int look = 0; look < 8; ++look) {
            co_await sites.sleep(5s);
            EXPECT_THAT(sites.gauge("korea", "sealane_pair_primary"), Contains(1)) << look;
        }
    });
}

TEST(Handover, ASwitchoverFromAFullPrimaryWithoutTheWitnessNamesTheWaiverThatItNeeds) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const Link& link = *sites.topology.find_link("korea->tokyo");
        co_await sites.apply("region", &SiteProcess::crash);
        co_await sites.sleep(10s);
        EXPECT_EQ(
            must(co_await plan_switchover(*sites.pool, link, sites.soon())).blocked_writes, ""
        );
        sites.fill_disk("korea-1");
        co_await sites.sleep(3s);
        EXPECT_THAT(
            must(co_await plan_switchover(*sites.pool, link, sites.soon())).blocked_writes,
            HasSubstr("pair waive shop")
        );
    });
}

TEST(ForcedFailover, LeavesThePrimaryAloneIfTheWitnessCannotConsent) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const Link& link = *sites.topology.find_link("korea->tokyo");
        const auto earlier =
            must(co_await plan_failover(*sites.pool, link, {.force = true}, sites.soon()));
        co_await sites.apply("region", &SiteProcess::crash);
        co_await sites.sleep(6s);
        const auto plan = co_await plan_failover(*sites.pool, link, {.force = true}, sites.soon());
        EXPECT_THAT(plan ? "" : plan.error().detail(), HasSubstr("sealane switchover shop tokyo"));
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "still the primary"));

        EXPECT_FALSE(co_await run_failover(*sites.pool, earlier, sites.soon()));
        co_await expect_advice(sites, "witness region has not consented", "--down=korea,region");
        co_await sites.apply("region", &SiteProcess::start);
        EXPECT_LT(co_await time_to_takeover(sites), 30s);
    });
}

TEST(Handover, APrimaryWithoutTheLeaseClosesItsConnectionsAndClaimsNoSync) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        client::ClientOptions options;
        options.bootstrap.push_back({"korea-1", 9095, ""});
        client::ClusterClient application(sites.world(), options);
        const auto connection = must(co_await application.any_connection(sites.soon()));
        sites.cut("korea-m", "korea-1");
        co_await sites.sleep(10s);
        EXPECT_TRUE(co_await connection->send(kafka::ListOffsetsRequest{}, sites.soon()));
        co_await sites.sleep(6s);
        EXPECT_FALSE(co_await connection->send(kafka::ListOffsetsRequest{}, sites.soon()));
        EXPECT_TRUE(sites.gauge("korea", "sealane_pair_sync_state").empty());
        co_await application.stop();
    });
}

TEST(Handover, AFlappingPrimaryIsReplacedInsteadOfContinuingAlone) {
    for (const auto& [down, up] :
         {std::pair(4s, 2s),
          std::pair(5s, 4s),
          std::pair(5s, 5s),
          std::pair(8s, 1s),
          std::pair(7s, 7s)}) {
        ThreeSites().play([down, up](ThreeSites& sites) -> Task<void> {
            SteadyWriter writer(sites, kBothSites, kOrders);
            co_await sites.sleep(4s);
            co_await flap(sites, "korea", {"tokyo", "region"}, down, up);
            EXPECT_TRUE(co_await has_taken_over(sites)) << "down for " << down.count() << " s";
            co_await expect_rejoin(sites, writer);
        });
    }
}

TEST(Handover, APrimaryWhoseNetworkFailsAgainInEachJoinIsReplaced) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        co_await sites.sleep(4s);
        // The gauge has a value for each phase while the primary has its lease.
        const auto await_phase = [&sites](kafka::SyncPhase phase) -> Task<bool> {
            for (int step = 0; step < 1000; ++step) {
                const auto phases = sites.gauge("korea", "sealane_pair_sync_state");
                if (phases.empty()) break;
                if (phases.at(static_cast<std::size_t>(phase)) > 0) co_return true;
                co_await sites.sleep(20ms);
            }
            co_return false;
        };
        for (int round = 0; round < 3; ++round) {
            sites.cut("korea", "tokyo");
            co_await sites.sleep(100ms);
            sites.cut("korea", "region");
            co_await sites.sleep(5s);
            sites.heal();
            EXPECT_TRUE(co_await await_phase(kafka::SyncPhase::kJoining) || round == 2) << round;
        }
        EXPECT_LT(co_await time_to_takeover(sites), 20s);
        co_await expect_rejoin(sites, writer);
    });
}

TEST(Handover, AFlappingStandbyOrWitnessMovesNothing) {
    for (const std::string site : {"tokyo", "region"}) {
        ThreeSites().play([site](ThreeSites& sites) -> Task<void> {
            SteadyWriter writer(sites, kBothSites, kOrders);
            co_await flap(sites, site, {"korea", site == "tokyo" ? "region" : "tokyo"}, 7s, 3s);
            EXPECT_FALSE(co_await has_taken_over(sites)) << site;
            co_await writer.stop();
            EXPECT_LT(writer.longest_pause, 7s) << site;
        });
    }
}

TEST(Handover, OneIsolationWithinTheLeaseMovesNothing) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        co_await sites.sleep(4s);
        co_await flap(sites, "korea", {"tokyo", "region"}, 10s, 50s);
        EXPECT_FALSE(co_await has_taken_over(sites));
        co_await writer.stop();
    });
}

TEST(Handover, ARenewalThatDropsTheAdvertisedHostMakesACertificateInvalid) {
    const std::string file = ::testing::TempDir() + "host-" + std::to_string(::getpid()) + ".crt";
    ThreeSites().play([&file](ThreeSites& sites) -> Task<void> {
        const auto validity = identity::Validity::days_from(sites.world().wall(), 1);
        const auto authority = must(identity::make_authority({"ca", "shop"}, validity));
        broker::ListenerConfig listener;
        listener.address.host = "tokyo-1";
        listener.tls.emplace().certificate_file = file;
        broker::ListenerCertificate certificate(sites.world(), listener);
        std::vector<bool> is_invalid;
        for (const std::string host : {"korea-1", "tokyo-1", "korea-1", "tokyo-1"}) {
            const auto issued =
                identity::make_server_certificate(authority, {"pair", "shop"}, {host}, validity);
            must(identity::write_credential(must(issued), file, file + ".key"));
            co_await sites.sleep(2s);
            is_invalid.push_back(certificate.is_invalid());
        }
        EXPECT_EQ(is_invalid, (std::vector{false, false, true, false}));
    });
    for (const std::string& one : {file, file + ".key"}) std::filesystem::remove(one);
}

TEST(PairStatus, AdvisesARestartOfAStandbyThatHangsWhileItTakesOver) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        co_await sites.sleep(2s);
        for (const char* other : {"tokyo", "region"}) sites.cut("korea", other);
        co_await sites.sleep(500ms);
        sites.disk("tokyo-1").faults.sync_latency = 600s;
        co_await sites.sleep(25s);
        sites.heal();
        co_await expect_advice(sites, "broker 1 has a stalled disk", "restart its broker");
        co_await repair_and_restart(sites, "tokyo-1");
        co_await expect_rejoin(sites, writer);
    });
}

TEST(PairStatus, AdvisesARestartWhenAnOfflineLogBlocksTheRejoin) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        co_await sites.sleep(2s);
        for (const char* other : {"tokyo", "region"}) sites.cut("korea", other);
        EXPECT_LT(co_await time_to_takeover(sites), 25s);
        sites.disk("tokyo-1").faults.bad_paths = "/orders-0";
        co_await expect_advice(sites, "has taken the log offline", "sealane status");
        sites.heal();
        co_await expect_advice(sites, "korea cannot rejoin by itself", "restart its broker");
        const PairStatus blocked = co_await sites.status();
        EXPECT_THAT(pair_status_text({blocked}), ::testing::Not(HasSubstr("sealane rejoin '")));
        EXPECT_FALSE(is_ready_for_switchover(sites.pair(), blocked));
        const Link& link = *sites.topology.find_link("korea->tokyo");
        const auto plan = co_await plan_rejoin(*sites.pool, link, sites.soon());
        EXPECT_THAT(plan ? "" : plan.error().detail(), HasSubstr("restart its broker"));
        co_await repair_and_restart(sites, "tokyo-1");
        co_await expect_rejoin(sites, writer);
    });
}

TEST(PairStatus, AdvisesASwitchoverFromANewPrimaryThatIsFull) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        co_await sites.sleep(2s);
        for (const char* other : {"tokyo", "region"}) sites.cut("korea", other);
        EXPECT_LT(co_await time_to_takeover(sites), 25s);
        sites.heal();
        co_await expect_rejoin(sites, writer);
        sites.fill_disk("tokyo-1");
        co_await expect_advice(sites, "has a full disk", "sealane switchover shop korea");
        const PairStatus full = co_await sites.status();
        EXPECT_TRUE(is_ready_for_switchover(sites.pair(), full)) << pair_status_text({full});
        const Link& link = *sites.topology.find_link("tokyo->korea");
        const auto plan = must(co_await plan_switchover(*sites.pool, link, sites.soon()));
        must(co_await run_switchover(*sites.pool, plan, 30s));
        EXPECT_EQ(co_await values_at(sites, "korea", kOrders), writer.acknowledged);
        EXPECT_TRUE(co_await is_acknowledged(sites, "korea", "back", kOrders, 30s));
    });
}

TEST(PairStatus, AdvisesStoppingAnActiveMirrorThatReachesNoOtherSite) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        SteadyWriter writer(sites, kBothSites, kOrders);
        const std::string mirror = sites.active_mirror("korea");
        for (const char* other : {"tokyo", "region"}) sites.cut(mirror, other);
        co_await expect_advice(
            sites, "on " + mirror + " cannot reach", "so that another mirror of korea takes over"
        );
        co_await sites.apply(mirror, &SiteProcess::crash);
        co_await sites.becomes([](const PairStatus& now) {
            return now.primary == "korea" && now.is_ready() &&
                   now.sync.state == SyncHealth::kInSync;
        });
        co_await expect_no_loss_at_tokyo(sites, writer);
    });
}

TEST(PairStatus, NamesASpareMirrorThatCannotReachAnotherSite) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        for (const std::string peer : {"region-m1", "korea-m2"}) {
            sites.cut("tokyo-m2", peer);
            co_await sites.sleep(18s);
            EXPECT_THAT(
                (co_await sites.status()).risks,
                Contains(HasSubstr("on tokyo-m2 cannot reach the mirror at " + peer))
            );
            sites.heal();
            co_await sites.becomes_protected("korea");
        }
    });
}

TEST(PairStatus, NamesTheExpiringCertificateOfAMirrorAtAnySite) {
    const std::string file =
        ::testing::TempDir() + "expiring-" + std::to_string(::getpid()) + ".crt";
    ThreeSites().play([&file](ThreeSites& sites) -> Task<void> {
        const auto issue = [&](Duration left) {
            const WallTime now = sites.world().wall();
            const identity::Validity validity{{now.ms - to_ms(20h)}, {now.ms + to_ms(left)}};
            must(identity::write_credential(
                must(identity::make_authority({"pair", "shop"}, validity)), file, file + ".key"
            ));
        };
        issue(1h);
        sites.change_mirror = [&file](mirror::MirrorConfig& config) {
            mirror::ClusterAccess unused = config.clusters.front();
            unused.name = "unused";
            unused.tls->certificate_file = file;
            config.clusters.push_back(unused);
        };
        for (const std::string host : {"korea-m2", "tokyo-m2", "region-m1"}) {
            co_await sites.apply(host, &SiteProcess::crash);
            co_await sites.apply(host, &SiteProcess::start);
            co_await sites.sleep(6s);
            EXPECT_THAT(
                (co_await sites.status()).risks,
                Contains(::testing::AllOf(HasSubstr(file + " expires at"), HasSubstr(host)))
            );
        }
        issue(20h);
        co_await sites.becomes_protected("korea");
    });
    for (const std::string& one : {file, file + ".key"}) std::filesystem::remove(one);
}

TEST(PairStatus, NamesTheLastMirrorOfTheWitness) {
    ThreeSites(1, 1, "  - {domain: region, host: region-m2, address: 'region-m2:9790'}\n")
        .play([](ThreeSites& sites) -> Task<void> {
            co_await sites.apply("region-m2", &SiteProcess::crash);
            co_await sites.sleep(9s);
            EXPECT_THAT(
                (co_await sites.status()).risks, Contains(HasSubstr("domain region lacks a mirror"))
            );
        });
}

TEST(PairStatus, NamesAPrimaryThatDoesNotReachTheWitness) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        sites.cut("korea", "region");
        co_await sites.sleep(16s);
        EXPECT_THAT(
            (co_await sites.status()).risks,
            Contains(HasSubstr("korea has no lease from witness region"))
        );
        sites.heal();
        co_await sites.becomes_protected("korea");
    });
}

}  // namespace
}  // namespace sealane::topology::testing
