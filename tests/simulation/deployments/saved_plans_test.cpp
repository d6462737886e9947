// Explicit plans, which stay the same when the generator's tables change.
#include "common/base/text.hpp"
#include "tests/simulation/deployments/run.hpp"
#include "tests/simulation/regressions/expected_mark.hpp"

#include <gtest/gtest.h>

namespace sealane::simulation::deployments {
namespace {

ScenarioResult expect_promises_kept(const std::string& text, std::uint64_t seed = 1) {
    ScenarioResult result = run_plan(parse_plan_text(text).value(), seed, {});
    for (const auto& [kind, detail] : result.violations)
        ADD_FAILURE() << kind << ": " << detail << "\nreplay: tests/simulation/run --scenario "
                      << "deployments --seed " << seed << " --shards 1 --plan '" << text << "'";
    return result;
}

std::string broken_promises(const Plan& plan) {
    const ScenarioResult result = run_plan(plan, 1, {});
    std::string kinds;
    for (const auto& one : result.violations) kinds += (kinds.empty() ? "" : " ") + one.kind;
    return kinds;
}

TEST(SavedDeployments, ADeclaredPartitionCountWins) {
    expect_promises_kept("site-partitions=3; declared-partitions=2");
}

TEST(SavedDeployments, AClonedSiteIsRefused) {
    expect_promises_kept("clone store1");
}

TEST(SavedDeployments, KafkaGetsNothingFromAClonedSite) {
    expect_promises_kept("kafka-lake=yes; clone store1");
}

TEST(SavedDeployments, BothRegionsSpreadASiteAlike) {
    expect_promises_kept("regions=2; declared-partitions=4; partitions=spread");
}

TEST(SavedDeployments, AGroupMovesBetweenRegionsThatSpreadASiteDifferently) {
    expect_promises_kept(
        "regions=2; groups-links=yes; declared-partitions=4; partitions=spread; "
        "grow-declared topology; rebuild west; move billing; move billing; evacuate billing"
    );
}

TEST(SavedDeployments, ARegionSpreadsAlikeAfterGrowthAndARebuild) {
    expect_promises_kept(
        "regions=2; global=yes; declared-partitions=4; partitions=spread-over-2; "
        "grow-declared topology; rebuild east"
    );
}

TEST(SavedDeployments, AnEditMovesNoSiteThatIsRebuilt) {
    expect_promises_kept("declared-partitions=4; edit partitions=spread; rebuild store1");
    expect_promises_kept(
        "declared-partitions=4; partitions=spread; edit partitions=same; rebuild store1"
    );
}

TEST(SavedDeployments, AnEditThatWouldMoveASiteIsReported) {
    const std::string plan = "sites=2; global=yes; edit partitions=spread-over-2; rebuild east";
    // Without the warning, the operator would have to rebuild the region a second time.
    EXPECT_EQ(expect_promises_kept(plan).notes, "");
}

TEST(SavedDeployments, ARefillBringsWhatTheSitesHaveLost) {
    expect_promises_kept(
        "sites=2; regions=2; global=yes; groups-links=yes; expire store1; rebuild store2; "
        "replace east"
    );
}

TEST(SavedDeployments, RegionsRefillEachOtherInTurn) {
    expect_promises_kept("regions=2; cleanup=compact; restore store1; replace west; replace east");
}

// A cluster of several brokers keeps its ID when it is rebuilt.
TEST(SavedDeployments, RecordsReturnToARebuiltRegionThatTheyHavePassed) {
    expect_promises_kept(
        "regions=2; global=yes; east-brokers=3; replace west; expire store1; replace east"
    );
}

TEST(SavedDeployments, ARebuiltSiteKeepsItsPartition) {
    expect_promises_kept(
        "declared-partitions=4; partitions=spread; grow-declared topology; rebuild store1"
    );
}

TEST(SavedDeployments, SplitKeysAreReported) {
    expect_promises_kept("sites=2; cleanup=compact; keys=shared; site-partitions=mixed");
}

TEST(SavedDeployments, ARebuiltRegionReportsItsLoss) {
    expect_promises_kept("expire store1; rebuild east");
}

TEST(SavedDeployments, AWaitingConsumerGetsItsBacklog) {
    // The consumer races with its offsets, and comes first with only some seeds.
    const ExpectedMark came_first("early-member-removed");
    for (std::uint64_t seed = 1; seed <= 6; ++seed)
        expect_promises_kept(
            "regions=2; groups-links=yes; declared-partitions=2; rebuild east", seed
        );
}

TEST(SavedDeployments, WhatOnlyASiblingHasIsReported) {
    expect_promises_kept("regions=2; rebuild store1; rebuild west");
    expect_promises_kept("regions=2; restore store1; rebuild west");
}

// The outage gives the site's cleaner time to run before the region is rebuilt.
TEST(SavedDeployments, WhatASiteHasCompactedIsNotLostAtARebuiltRegion) {
    expect_promises_kept(
        "regions=2; cleanup=compact; backup=store1; route-outage store1; rebuild east; "
        "restore-backup store1"
    );
}

TEST(SavedDeployments, WhatOnlyAPairWithANewPrimaryHasIsReported) {
    expect_promises_kept(
        "regions=2; pair=first-region; switchover east; recreate store1; rebuild west"
    );
}

TEST(SavedDeployments, WhatOnlyALaterTierHasIsReported) {
    expect_promises_kept("global=yes; recreate store1; rebuild east");
    expect_promises_kept("global=yes; restore store1; rebuild east");
    expect_promises_kept("global=yes; rebuild store1; rebuild east");
}

TEST(SavedDeployments, ASiteInOtherPartitionsStopsTheLinkToALaterTier) {
    const ScenarioResult result = expect_promises_kept(
        "global=yes; declared-partitions=4; partitions=spread; grow-declared topology; rebuild east"
    );
    EXPECT_EQ(result.notes, "rebuilt east again");
}

// No `spread_over` fits both stores, so the operator ends up deleting the later tier's topic.
TEST(SavedDeployments, ALaterTierIsFilledAgainIfNoPlacementFits) {
    const ScenarioResult result = expect_promises_kept(
        "global=yes; declared-partitions=4; partitions=spread; grow-declared topology; "
        "add-site topology; rebuild east"
    );
    EXPECT_EQ(result.notes, "deleted the topic at global");
}

TEST(SavedDeployments, AFarMemberTakesOverFromBothSitesAndHandsBack) {
    expect_promises_kept(
        "pair=first-site; pair-mode=synchronous; far-standby=member; switchover store1; "
        "far-takeover store1"
    );
}

TEST(SavedDeployments, ThePairContinuesAfterTheLossOfItsFarMemberAsThePrimary) {
    expect_promises_kept("pair=first-site; far-standby=member; transactions=yes; far-loss store1");
}

TEST(SavedDeployments, AnAbandonedFarStandbyRejoinsUnderThePairsName) {
    expect_promises_kept("pair=first-site; far-standby=member; far-abandoned store1");
}

TEST(SavedDeployments, AFarStandbyFollowsARecreatedTopic) {
    expect_promises_kept("pair=first-site; far-standby=yes; recreate store1");
}

TEST(SavedDeployments, AFarStandbyFollowsAPairWhoseFirstClusterWasRebuilt) {
    expect_promises_kept(
        "pair=first-site; pair-mode=automatic; far-standby=yes; switchover store1; "
        "rebuild store1; switchover store1"
    );
}

TEST(SavedDeployments, ARegionContinuesFromItsBackup) {
    expect_promises_kept("global=yes; backup=east; expire store1; restore-backup east");
}

TEST(SavedDeployments, SitesAndPairsContinueFromTheirBackups) {
    expect_promises_kept("backup=store1; restore-backup store1");
    expect_promises_kept("pair=first-region; backup=east; restore-backup east");
    expect_promises_kept("pair=first-site; backup=store1; rebuild store1; restore-backup store1");
}

TEST(SavedDeployments, VerifyFindsRefilledRecordsOfARestoredSite) {
    expect_promises_kept("regions=2; backup=store1; replace west; restore-backup store1");
}

TEST(SavedDeployments, ARemovedLinkDoesNotPreventARestore) {
    expect_promises_kept("regions=2; backup=east; replace east; restore-backup east");
}

TEST(SavedDeployments, RulesKeepATableRight) {
    expect_promises_kept("cleanup=compact; filter=field; mask=hash; rebuild east");
}

TEST(SavedDeployments, AMaskedCopyDoesNotProtectAPair) {
    expect_promises_kept("pair=first-site; mask=keep; power-outage store1-b");
}

TEST(SavedDeployments, SitesWithCollidingSchemaIdsAreDecoded) {
    expect_promises_kept("sites=2; global=yes; schemas=yes; mask=hash; add-field store1");
}

TEST(SavedDeployments, KafkaIsASiteAndATarget) {
    expect_promises_kept("sites=2; kafka-site=yes; kafka-lake=yes; power-outage lake");
}

// This one does not keep its promises, but the product must not claim that it does.
TEST(SavedDeployments, TheRehearsalOfAMoveIntoAPairFails) {
    Plan plan = parse_plan_text("regions=2; groups-links=yes; move billing; move billing").value();
    plan.choices.set("pair=first-region");  // validation only warns of it
    EXPECT_EQ(broken_promises(plan), "read-again");
}

// The limit that the manual states: a restored topic is a new origin for a rebuilt region.
TEST(SavedDeployments, ARebuiltRegionRepeatsWhatASiteHasRestoredUnlessItIsTrimmed) {
    const std::string restore = "global=yes; backup=store1; restore-backup store1";
    Plan plan = parse_plan_text(restore).value();
    plan.events.push_back({"rebuild", "east"});
    EXPECT_EQ(broken_promises(plan), "overstated-loss doubled");
    plan.events.insert(plan.events.end() - 1, {"expire", "store1"});
    EXPECT_EQ(broken_promises(plan), "");
}

TEST(SavedDeployments, ARegionThatIsRebuiltAfterASitesSwitchoverRepeatsNothing) {
    const std::string events = "pair=first-site; switchover store1; rebuild ";
    expect_promises_kept("global=yes; " + events + "east");
    expect_promises_kept("regions=2; groups-links=yes; " + events + "west; move billing");
}

TEST(SavedDeployments, APairHasNoLagAfterItsFirstClusterWasRebuilt) {
    expect_promises_kept("pair=first-site; rebuild store1; switchover store1");
}

// The limit that the manual states: a pair's origin is the ID of its first cluster.
TEST(SavedDeployments, ARebuiltRegionRepeatsTheRecordsOfAPairWhoseFirstClusterIsNew) {
    Plan plan =
        parse_plan_text("global=yes; pair=first-site; rebuild store1; switchover store1").value();
    plan.events.push_back({"rebuild", "east"});
    EXPECT_EQ(broken_promises(plan), "doubled");
}

TEST(SavedDeployments, VerifyReportsRecordsThatHaveArrivedUnderTwoOrigins) {
    const std::pair<const char*, Event> cases[] = {
        // Neither the cluster ID nor the topic ID connects the two origins.
        {"sites=2; global=yes; backup=store1; rebuild store1; restore-backup store1",
         {"rebuild", "east"}},
        {"regions=2; transactions=yes; backup=store1; restore-backup store1", {"replace", "east"}},
    };
    for (const auto& [text, event] : cases) {
        Plan plan = parse_plan_text(text).value();
        plan.events.push_back(event);
        const std::string broken = broken_promises(plan);
        EXPECT_TRUE(broken.contains("doubled") && !broken.contains("false-verify"))
            << text << ": " << broken;
    }
}

TEST(SavedDeployments, AFleetBehindNatGrowsAndRecovers) {
    expect_promises_kept(
        "fleet=yes; dial=source; nat=yes; naming=rename; add-site topology; recreate store1; "
        "outlast-retention store1; grow store1; edit line=narrow"
    );
}

TEST(SavedDeployments, StoresBehindNatAreRenewedFromTheHeadOffice) {
    expect_promises_kept("dial=source; nat=yes; restore store1; rebuild store1");
}

TEST(SavedDeployments, TheStatusSaysWhyItCannotSeeABackupBehindNat) {
    expect_promises_kept("backup=store1; dial=source; nat=yes");
}

TEST(SavedDeployments, AGroupLeavesALostRegion) {
    expect_promises_kept("regions=2; global=yes; groups-links=yes; evacuate billing");
}

TEST(SavedDeployments, ARegionThatIsAPairChangesItsPrimary) {
    expect_promises_kept("pair=first-region; switchover east; power-outage east-b");
}

TEST(SavedDeployments, AFormerPrimaryReportsNoExpiryForLinksThatHaveLeftIt) {
    expect_promises_kept("pair=first-site; switchover store1; expire store1; switchover store1");
}

TEST(SavedDeployments, ARejoinSavesWhatARestoredSiteHasLost) {
    // Lasting warnings, of replication factors or of the declared count, must not hide the salvage.
    const std::string small_far = "far-standby=yes; east-brokers=3; restore-in-failover store1";
    EXPECT_EQ(expect_promises_kept("pair=first-region; " + small_far).notes, "salvaged");
    for (const std::string options : {"declared-partitions=4; ", "mask=hash; ", "filter=key; "})
        for (const std::string event : {"restore-in-failover", "rejoin-without-site"}) {
            const std::string plan = concat("pair=first-region; ", options, event, " store1");
            EXPECT_EQ(expect_promises_kept(plan).notes, "salvaged") << plan;
        }
}

TEST(SavedDeployments, ATieredPairFailsOverAndRejoins) {
    const ExpectedMark read("fetch-from-tier");
    const std::string plan = "pair=first-region; tier=yes; restore-in-failover store1";
    EXPECT_EQ(expect_promises_kept(plan).notes, "salvaged");
}

TEST(SavedDeployments, AGroupMovesBetweenTieredRegionsAfterARebuild) {
    const ExpectedMark read("fetch-from-tier");
    expect_promises_kept(
        "regions=2; groups-links=yes; tier=yes; tier-outage east; rebuild west; move billing"
    );
}

TEST(SavedDeployments, ATieredRegionRemembersWhatARestoredSiteHasLost) {
    expect_promises_kept("tier=yes; restore store1");
}

TEST(SavedDeployments, ARegionThatLagsBehindARebuiltPairMemberHasLostNothing) {
    expect_promises_kept(
        "regions=2; pair=first-region; pair-mode=synchronous; east-mirrors=2; "
        "topic-config=relay-only; line=lingering; rebuild east"
    );
}

TEST(SavedDeployments, ARegionThatLagsBehindAPairsStandbyHasLostNothing) {
    expect_promises_kept(
        "regions=2; pair=first-region; pair-mode=synchronous; switchover east; recreate store1; "
        "route-outage store1"
    );
}

TEST(SavedDeployments, AcknowledgementsOfLostJobsSkipNoNewOnes) {
    const ExpectedMark truncated("takeover-truncates-share-ranges");
    expect_promises_kept(
        "pair=first-region; east-brokers=3; site-partitions=3; share-groups=yes; "
        "restore-in-failover store1"
    );
}

TEST(SavedDeployments, ASynchronousPairRepeatsNoConfirmedJob) {
    expect_promises_kept(
        "pair=first-site; pair-mode=synchronous; transactions=yes; share-groups=yes; "
        "switchover store1; power-outage store1-b"
    );
}

TEST(SavedDeployments, WorkersFindTheirBacklogAtARegion) {
    expect_promises_kept("sites=2; share-groups=linked; move-workers store1");
}

TEST(SavedDeployments, AProtectedTopicIsDeletedOnlyOnPurpose) {
    expect_promises_kept("pair=first-site; protected=yes; recreate store1");
}

TEST(SavedDeployments, ARenewalThatMayNotDeleteACopyCanBeRerun) {
    expect_promises_kept("pair=first-site; far-standby=yes; protected=yes; recreate store1");
}

TEST(SavedDeployments, ARefillRepeatsNothingAfterTwoFailoversWithLoss) {
    expect_promises_kept(
        "regions=2; global=yes; pair=first-site; far-standby=member; far-uneven-return store1; "
        "far-abandoned store1; replace west"
    );
}

TEST(SavedDeployments, ReplayExactly) {
    const std::string plan = "restore store1";
    EXPECT_EQ(expect_promises_kept(plan).hash, expect_promises_kept(plan).hash);
}

}  // namespace
}  // namespace sealane::simulation::deployments
