// A pair whose members have lost objects of their tiers.

#include "common/link/rejoin_steps.hpp"
#include "tests/unit/topology/pair/standby_steps.hpp"
#include "topology/verify/link_verifier.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::testing {
namespace {

using ::testing::HasSubstr;

// Of the files below the folder whose names contain the text, in the order of their names.
Texts files_below(simulation::Disk& disk, const std::string& folder, const std::string& part = "") {
    Texts paths;
    for (const runtime::DirectoryEntry& entry : must(disk.list(folder))) {
        const std::string path = folder + "/" + entry.name;
        if (entry.is_directory)
            std::ranges::copy(files_below(disk, path, part), std::back_inserter(paths));
        else if (entry.name.contains(part))
            paths.push_back(path);
    }
    std::ranges::sort(paths);
    return paths;
}

constexpr const char* kTierKey = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";

std::function<void(broker::BrokerConfig&)> with_tier(std::string key) {
    return [key = std::move(key)](broker::BrokerConfig& config) {
        config.tier.store.url = "/tier";
        config.tier.store.key = key;
        config.tier.interval = 1s;
        config.retention_check_interval = 1s;
    };
}

// Returns the values, which only the tiers of the two clusters have then.
Task<Texts> write_to_tiers(ThreeSites& sites, int brokers = 1) {
    sites.change_broker = with_tier(kTierKey);
    for (const std::string site : {"tokyo", "korea"}) {
        const auto folder = std::make_shared<simulation::Disk>();
        folder->is_remote = true;
        for (int id = 1; id <= brokers; ++id) {
            const std::string host = site + "-" + std::to_string(id);
            co_await sites.apply(host, &SiteProcess::crash);
            sites.disk(host).mounts["/tier"] = folder;
            co_await sites.apply(host, &SiteProcess::start);
            co_await sites.sleep(5s);
            co_await reconnect(sites);
            co_await await_sync_from(sites, "korea");
        }
    }
    must(co_await configure_orders(sites, "korea", "remote.storage.enable", "true"));
    must(co_await configure_orders(sites, "korea", "local.retention.ms", "1000"));
    Texts values;
    for (int i = 0; i < 3; ++i) {
        values.push_back("tiered " + std::to_string(i));
        co_await write_at_korea(sites, Texts(1, values.back()));
        co_await sites.sleep(10s);
    }
    co_return values;
}

void lose_segment(ThreeSites& sites, const std::string& host, std::size_t index) {
    simulation::Disk& folder = sites.disk(host).at("/tier");
    must(folder.remove(files_below(folder, "/tier", ".log.").at(index)));
}

Task<bool> is_tier_intact(ThreeSites& sites, std::string site) {
    const client::TierProblems problems =
        must(co_await client::check_tiers(sites.cluster(site), std::vector(1, kOrders), 20s));
    const bool is_intact = problems.empty();
    co_return is_intact;
}

TEST(TieredStandby, MakesUpForATierThatEitherClusterHasLost) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        const Texts values = co_await write_to_tiers(sites);
        const auto lose_tier = [&sites](std::string host) -> Task<PairStatus> {
            co_await sites.sleep(30s);
            EXPECT_EQ(sites.gauge(host, "sealane_tier_local_bytes"), std::vector{0.0});
            co_await sites.apply(host, &SiteProcess::crash);
            simulation::Disk& folder = sites.disk(host).at("/tier");
            for (const std::string& path : files_below(folder, "/tier")) must(folder.remove(path));
            co_await sites.apply(host, &SiteProcess::start);
            co_await sites.sleep(10s);
            co_await reconnect(sites);
            co_return co_await sites.status();
        };
        PairStatus status = co_await lose_tier("tokyo-1");
        EXPECT_THAT(pair_status_text({status}), HasSubstr("damaged at tokyo"));
        EXPECT_FALSE(status.is_ready());
        EXPECT_FALSE(co_await plan_switchover(*sites.pool, link_to_tokyo(sites), sites.soon()));
        co_await rejoin_pair(sites, "korea");
        co_await sites.sleep(5s);
        EXPECT_EQ(co_await values_at(sites, "tokyo", kOrders), values);

        status = co_await lose_tier("korea-1");
        EXPECT_THAT(pair_status_text({status}), HasSubstr("sealane switchover shop tokyo"));
        const auto plan =
            must(co_await plan_switchover(*sites.pool, link_to_tokyo(sites), sites.soon()));
        must(co_await run_switchover(*sites.pool, plan, 30s));
        co_await sites.sleep(5s);
        co_await rejoin_pair(sites, "tokyo");
        EXPECT_EQ(co_await values_at(sites, "korea", kOrders), values);
    });
}

TEST(TieredStandby, IsNotEmptiedForAPrimaryWhoseTierLacksASegmentThatNobodyHasRead) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await write_to_tiers(sites);
        lose_segment(sites, "korea-1", 1);
        lose_segment(sites, "tokyo-1", 2);
        EXPECT_FALSE(co_await is_tier_intact(sites, "tokyo"));
        const Link& link = *sites.topology.find_link("tokyo->korea");
        const auto plan = must(co_await plan_rejoin(*sites.pool, link, sites.soon()));
        EXPECT_THAT(plan.cuts, ::testing::IsEmpty());
        EXPECT_EQ(sites.gauge("korea-1", "sealane_tier_damaged_partitions"), std::vector{1.0});
        co_await sites.sleep(6s);
        const PairStatus status = co_await sites.status();
        EXPECT_TRUE(status.has(FindingKind::kBothDamaged));
        EXPECT_THAT(pair_status_text({status}), ::testing::Not(HasSubstr("sealane switchover")));
    });
}

TEST(TieredStandby, IsCheckedBeforeItReplacesAPrimaryWithADamagedTier) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await write_to_tiers(sites);
        lose_segment(sites, "korea-1", 1);
        lose_segment(sites, "tokyo-1", 2);
        EXPECT_FALSE(co_await is_tier_intact(sites, "korea"));
        const auto plan = co_await plan_switchover(*sites.pool, link_to_tokyo(sites), sites.soon());
        EXPECT_THAT(plan ? "" : plan.error().detail(), HasSubstr("old records of orders-0"));
    });
}

TEST(TieredStandby, WithAMissingSegmentFailsAVerificationAndDoesNotTakeOver) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await write_to_tiers(sites);
        const auto verify = [&sites] {
            return verify_link(
                sites.cluster("korea"),
                sites.cluster("tokyo"),
                link_to_tokyo(sites),
                [](std::int64_t) {},
                sites.soon(),
                VerifyBy::kDigests
            );
        };
        EXPECT_EQ(must(co_await verify()).different(), 0);
        lose_segment(sites, "tokyo-1", 1);
        co_await sites.sleep(1s);
        Texts differences;
        const LinkVerdict verdict = must(co_await verify());
        for (const PartitionVerdict& one : verdict.partitions)
            std::ranges::copy(one.differences, std::back_inserter(differences));
        EXPECT_THAT(
            differences, ::testing::ElementsAre(HasSubstr("tokyo cannot read old records"))
        );
        co_await sites.sleep(10s);
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_EQ(co_await time_to_takeover(sites), 90s);
    });
}

TEST(TieredStandby, LeavesSyncWhicheverOfItsBrokersLeadsTheDamagedPartition) {
    ThreeSites(3).play([](ThreeSites& sites) -> Task<void> {
        co_await write_to_tiers(sites, 3);
        // The mirror takes the view from the first broker.
        client::ClusterClient& tokyo = sites.cluster("tokyo");
        if (must(co_await tokyo.leader(kOrders, sites.soon())).broker == BrokerId(1)) {
            co_await sites.apply("tokyo-1", &SiteProcess::crash);
            co_await sites.sleep(15s);
            co_await sites.apply("tokyo-1", &SiteProcess::start);
            co_await sites.sleep(10s);
        }
        co_await sites.apply("tokyo-mirror", &SiteProcess::crash);
        co_await sites.apply("tokyo-mirror", &SiteProcess::start);
        co_await reconnect(sites);
        co_await await_sync_from(sites, "korea");
        lose_segment(sites, "tokyo-1", 1);
        co_await sites.sleep(1s);
        EXPECT_FALSE(co_await is_tier_intact(sites, "tokyo"));
        EXPECT_EQ(sites.gauge("tokyo-1", "sealane_tier_damaged_partitions"), std::vector{0.0});
        co_await sites.sleep(20s);
        co_await sites.apply("korea", &SiteProcess::crash);
        EXPECT_EQ(co_await time_to_takeover(sites), 90s);
    });
}

TEST(TieredStandby, WithAnotherKeyForItsTierStopsASwitchover) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        co_await write_to_tiers(sites);
        const auto restart_with = [&sites](std::string key) -> Task<void> {
            sites.change_broker = with_tier(std::move(key));
            co_await sites.apply("tokyo-1", &SiteProcess::crash);
            co_await sites.apply("tokyo-1", &SiteProcess::start);
            co_await sites.sleep(10s);
            co_await reconnect(sites);
            co_await await_sync_from(sites, "korea");
        };
        co_await restart_with("QUJDREVGR0hJSktMTU5PUFFSU1RVVldYWVowMTIzNDU=");
        const auto plan = co_await plan_switchover(*sites.pool, link_to_tokyo(sites), sites.soon());
        EXPECT_THAT(plan ? "" : plan.error().detail(), HasSubstr("old records of orders-0"));
        co_await restart_with(kTierKey);
        EXPECT_TRUE(co_await plan_switchover(*sites.pool, link_to_tokyo(sites), sites.soon()));
    });
}

}  // namespace
}  // namespace sealane::topology::testing
