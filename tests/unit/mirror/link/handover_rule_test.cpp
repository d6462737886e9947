#include "mirror/link/handover_rule.hpp"

#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

class HandoverRuleTest : public ::testing::Test {
 protected:
    enum class Contact : std::uint8_t { kNone, kWitness, kStandby, kBoth };

    void pass(Duration span, Contact contact = Contact::kBoth) {
        for (; span > Duration(0); span -= HandoverRule::kTick) {
            rule.tick();
            rule.list_brokers(listed);
            rule.reach_broker(BrokerId(1));
            rule.hear_broker(BrokerId(1), report, lacks_controller);
            if (contact == Contact::kWitness || contact == Contact::kBoth)
                rule.hear_witness(standby_is_ready, round_trip);
            if (contact == Contact::kStandby || contact == Contact::kBoth) rule.hear_standby();
        }
    }
    [[nodiscard]] bool withholds() const { return !rule.why_withheld(BrokerId(1)).empty(); }

    HandoverRule rule{15s};
    std::vector<BrokerId> listed{BrokerId(1)};
    kafka::DescribePairResponse report;
    bool lacks_controller = false;
    bool standby_is_ready = true;
    Duration round_trip = 300ms;
};

TEST_F(HandoverRuleTest, OnlyAReadyAndHealthyStandbyIsASuccessor) {
    report.health.cannot_serve = true;
    for (const bool is_ready : {false, true}) {
        for (const bool is_impaired : {false, true}) {
            standby_is_ready = is_ready;
            report.health.other_is_impaired = is_impaired;
            pass(1s);
            EXPECT_EQ(withholds(), is_ready && !is_impaired);
            EXPECT_NE(rule.may_continue_alone(), withholds());
        }
    }
}

TEST_F(HandoverRuleTest, ADoubtAboutTheStandbyHoldsOnlyWhileItsBrokerResponds) {
    listed = {BrokerId(1), BrokerId(2)};
    report.health.cannot_serve = true;
    kafka::DescribePairResponse doubt;
    doubt.health.other_is_impaired = true;
    rule.hear_broker(BrokerId(2), doubt, false);
    for (int second = 0; second < 5; ++second) {
        rule.reach_broker(BrokerId(2));
        pass(1s);
        EXPECT_FALSE(withholds());
    }
    pass(2s);
    EXPECT_TRUE(withholds());
}

TEST_F(HandoverRuleTest, AMirrorWithoutTheWitnessReliesOnAnotherOne) {
    report.health.cannot_serve = true;
    pass(1s);
    EXPECT_TRUE(rule.witness_vouches());
    pass(20s, Contact::kStandby);
    EXPECT_FALSE(withholds());
    rule.hear_of_successor();
    EXPECT_TRUE(withholds());
    EXPECT_FALSE(rule.witness_vouches()) << "two mirrors must not keep an old response alive";
    pass(1s, Contact::kStandby);
    EXPECT_FALSE(withholds());
}

TEST_F(HandoverRuleTest, AnElectionOfTheControllerIsNoFault) {
    lacks_controller = true;
    pass(29s);
    EXPECT_FALSE(withholds());
    pass(2s);
    EXPECT_TRUE(withholds());
}

TEST_F(HandoverRuleTest, UnreachableBrokersCountOnlyWhileTheyAreLiveAndLead) {
    listed = {BrokerId(1), BrokerId(2), BrokerId(3)};
    report.sync.led = report.sync.partitions = 6;
    pass(60s);
    EXPECT_FALSE(withholds());
    report.sync.led = 2;
    pass(1s);
    EXPECT_TRUE(withholds());
    EXPECT_FALSE(rule.may_continue_alone());
    listed = {BrokerId(1)};
    pass(1s);
    EXPECT_FALSE(withholds());
}

TEST_F(HandoverRuleTest, AWitnessThatWasSilentForALeaseMustBeHeardBeforeTheNextOne) {
    pass(1s);
    pass(14s, Contact::kNone);
    EXPECT_TRUE(rule.may_ask_witness_for_lease());
    pass(1s, Contact::kNone);
    EXPECT_FALSE(rule.may_ask_witness_for_lease());
    pass(HandoverRule::kTick, Contact::kWitness);
    EXPECT_TRUE(rule.may_ask_witness_for_lease());
}

TEST_F(HandoverRuleTest, OnlyLosingAndRegainingTheWitnessTooIsFlapping) {
    for (const Contact between : {Contact::kStandby, Contact::kBoth}) {
        pass(90s);
        for (int flap = 0; flap < 3; ++flap) {
            pass(6s, Contact::kNone);
            pass(3s, between);
        }
        EXPECT_EQ(withholds(), between == Contact::kBoth);
        pass(1s);
        EXPECT_EQ(withholds(), between == Contact::kBoth);
    }
    pass(8s, Contact::kStandby);
    EXPECT_FALSE(withholds());
}

TEST_F(HandoverRuleTest, APrimaryThatReachesTheWitnessSteadilyContinuesAlone) {
    pass(3s, Contact::kWitness);
    rule.set_leaving(true);
    EXPECT_TRUE(rule.may_continue_alone());
}

TEST_F(HandoverRuleTest, OnlyPromptResponsesSinceTheStallRuleOutPacketLoss) {
    pass(5s);
    EXPECT_FALSE(rule.needs_more_responses());
    rule.set_note_waits(true);
    for (const Duration took : {500ms, 300ms, 320ms, 300ms, 900ms, 300ms, 400ms, 300ms, 310ms}) {
        EXPECT_FALSE(rule.may_continue_alone());
        rule.hear_witness(true, took);
        EXPECT_EQ(rule.needs_more_responses(), took < 500ms && took != 310ms);
    }
    EXPECT_TRUE(rule.may_continue_alone());
}

TEST_F(HandoverRuleTest, AWitnessWithUnevenResponseTimesDelaysThePrimaryByTenSecondsAtMost) {
    pass(5s);
    for (int second = 0; second < 10; ++second) {
        rule.set_note_waits(true);
        EXPECT_FALSE(rule.may_continue_alone()) << second;
        for (const Duration took : {300ms, 700ms}) {
            round_trip = took;
            pass(500ms, Contact::kWitness);
        }
    }
    EXPECT_TRUE(rule.may_continue_alone());
}

TEST_F(HandoverRuleTest, SlowResponsesDelayNothingWithoutASuccessor) {
    pass(5s);
    rule.set_note_waits(true);
    rule.hear_witness(false, 900ms);
    EXPECT_TRUE(rule.may_continue_alone());
}

TEST_F(HandoverRuleTest, ALuckyCallAfterAnIsolationDoesNotRuleOutTheFailover) {
    standby_is_ready = false;
    pass(1s);
    standby_is_ready = true;
    pass(3s, Contact::kNone);
    rule.set_leaving(true);
    pass(1s, Contact::kNone);
    EXPECT_FALSE(rule.may_continue_alone());
    pass(1s, Contact::kWitness);
    EXPECT_FALSE(rule.may_continue_alone());
    pass(10s, Contact::kWitness);
    EXPECT_TRUE(rule.may_continue_alone());
}

TEST_F(HandoverRuleTest, OnlyAFreshResponseShowsThatThereIsNoSuccessor) {
    standby_is_ready = false;
    pass(1s);
    pass(2s, Contact::kNone);
    rule.set_leaving(true);
    EXPECT_FALSE(rule.may_continue_alone());
    pass(HandoverRule::kTick, Contact::kWitness);
    EXPECT_TRUE(rule.may_continue_alone());
}

TEST_F(HandoverRuleTest, AWitnessOfAnEarlierVersionDoesNotKeepThePrimaryWaiting) {
    rule.set_leaving(true);
    pass(5s, Contact::kNone);
    EXPECT_TRUE(rule.may_continue_alone());
}

}  // namespace
}  // namespace sealane::mirror
