// Explicit plans, which stay the same when the generator's tables change.
#include "tests/simulation/deployments/run.hpp"

#include <gtest/gtest.h>

namespace sealane::simulation::deployments {
namespace {

ScenarioResult expect_promises_kept(const std::string& text) {
    ScenarioResult result = run_plan(parse_plan_text(text).value(), 1, {});
    for (const auto& [kind, detail] : result.violations)
        ADD_FAILURE() << kind << ": " << detail << "\nreplay: tests/simulation/run --scenario "
                      << "deployments --seed 1 --shards 1 --plan '" << text << "'";
    return result;
}

// `conflict` is an option that validation only warns of in this plan.
std::string broken_promises(const std::string& text, std::string_view conflict) {
    Plan plan = parse_plan_text(text).value();
    plan.choices.set(conflict);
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
    expect_promises_kept("sites=2; global=yes; edit partitions=spread-over-2; rebuild east");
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
    expect_promises_kept("regions=2; groups-links=yes; declared-partitions=2; rebuild east");
}

TEST(SavedDeployments, WhatOnlyASiblingHasIsReported) {
    expect_promises_kept("regions=2; rebuild store1; rebuild west");
    expect_promises_kept("regions=2; restore store1; rebuild west");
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

TEST(SavedDeployments, AFarStandbyFollowsARecreatedTopic) {
    expect_promises_kept("pair=first-site; far-standby=yes; recreate store1");
}

TEST(SavedDeployments, ARegionContinuesFromItsBackup) {
    expect_promises_kept("global=yes; backup=east; expire store1; restore-backup east");
}

TEST(SavedDeployments, SitesAndPairsContinueFromTheirBackups) {
    expect_promises_kept("backup=store1; restore-backup store1");
    expect_promises_kept("pair=first-region; backup=east; restore-backup east");
    expect_promises_kept("pair=first-site; backup=store1; rebuild store1; restore-backup store1");
}

TEST(SavedDeployments, RulesKeepATableRight) {
    expect_promises_kept("cleanup=compact; filter=field; mask=hash; rebuild east");
}

TEST(SavedDeployments, SitesWithCollidingSchemaIdsAreDecoded) {
    expect_promises_kept("sites=2; global=yes; schemas=yes; mask=hash; add-field store1");
}

TEST(SavedDeployments, KafkaIsASiteAndATarget) {
    expect_promises_kept("sites=2; kafka-site=yes; kafka-lake=yes; power-outage lake");
}

// This one does not keep its promises, but the product must not claim that it does.
TEST(SavedDeployments, TheRehearsalOfAMoveIntoAPairFails) {
    const std::string plan = "regions=2; groups-links=yes; move billing; move billing";
    EXPECT_EQ(broken_promises(plan, "pair=first-region"), "read-again");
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

TEST(SavedDeployments, AGroupLeavesALostRegion) {
    expect_promises_kept("regions=2; global=yes; groups-links=yes; evacuate billing");
}

TEST(SavedDeployments, ARegionThatIsAPairChangesItsPrimary) {
    expect_promises_kept("pair=first-region; switchover east; power-outage east-b");
}

TEST(SavedDeployments, ReplayExactly) {
    const std::string plan = "restore store1";
    EXPECT_EQ(expect_promises_kept(plan).hash, expect_promises_kept(plan).hash);
}

}  // namespace
}  // namespace sealane::simulation::deployments
