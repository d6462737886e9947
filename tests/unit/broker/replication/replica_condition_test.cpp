// The table of cases, tried with every condition and every combination of facts.

#include "broker/replication/replica_condition.hpp"

#include <gtest/gtest.h>

#include <map>
#include <set>
#include <utility>

namespace sealane::broker {
namespace {

// Reads a number as one choice for each fact.
class FactChoices {
 public:
    explicit FactChoices(int number) : rest_(number) {}
    template <class Value>
    Value up_to(Value last) {
        const int count = static_cast<int>(last) + 1;
        return static_cast<Value>(std::exchange(rest_, rest_ / count) % count);
    }
    bool flag() { return up_to(1) == 1; }
    [[nodiscard]] bool is_past_last() const { return rest_ != 0; }

 private:
    int rest_;
};

class ReplicaCases : public testing::Test {
 protected:
    using Action = ReplicaAction;
    using Condition = ReplicaCondition;
    using Leader = ReplicaStanding::Leader;

    static std::vector<ReplicaFacts> all_facts() {
        std::vector<ReplicaFacts> all;
        for (int number = 0;; ++number) {
            FactChoices choose(number);
            const ReplicaFacts facts{
                choose.up_to(Condition::kRepaired),
                {choose.up_to(Leader::kOther), choose.flag(), choose.flag(), choose.flag()},
                {choose.flag(), choose.flag(), choose.flag()},
                choose.up_to(ReplicaTail::kSuperseded),
                choose.flag(),
                choose.flag(),
                choose.flag(),
                choose.flag(),
            };
            if (choose.is_past_last()) return all;
            all.push_back(facts);
        }
    }
    // Throws if no facts do.
    static const std::vector<ReplicaFacts>& facts_that_lead_to(Action action) {
        static const auto kByAction = [] {
            std::map<Action, std::vector<ReplicaFacts>> sorted;
            for (const ReplicaFacts& facts : all_facts())
                sorted[action_for(facts)].push_back(facts);
            return sorted;
        }();
        return kByAction.at(action);
    }
    static Action action_for(const ReplicaFacts& facts) { return judge_replica(facts).action; }
};

TEST_F(ReplicaCases, ExactlyOneCaseMatchesAndEveryCaseIsUsed) {
    const auto all = all_facts();
    ASSERT_EQ(all.size(), 11U * 3 * 6 * 1024);
    std::set<const ReplicaCase*> used;
    for (std::size_t i = 0; i < all.size(); ++i) {
        int matches = 0;
        for (const ReplicaCase& row : replica_cases()) matches += row.matches(all[i]) ? 1 : 0;
        ASSERT_EQ(matches, 1) << "combination " << i;
        used.insert(&judge_replica(all[i]));
    }
    EXPECT_EQ(used.size(), replica_cases().size());
}

TEST_F(ReplicaCases, RecordsAreDeletedOnlyAfterARejoinOrAnUncleanElection) {
    for (const ReplicaFacts& facts : facts_that_lead_to(Action::kDropTail)) {
        ASSERT_EQ(facts.condition, Condition::kContesting);
        ASSERT_TRUE(facts.is_tail_given_up);
        ASSERT_NE(facts.tail, ReplicaTail::kCompared);
    }
    for (const ReplicaFacts& facts : facts_that_lead_to(Action::kRepairWithLoss)) {
        ASSERT_EQ(facts.condition, Condition::kRepairing);
        ASSERT_EQ(facts.standing.leader, Leader::kSelf);
    }
}

TEST_F(ReplicaCases, ATailIsSetAsideOnlyWhenNoElectionCanSaveIt) {
    for (const ReplicaFacts& facts : facts_that_lead_to(Action::kSetTailAside))
        ASSERT_TRUE(is_decided(facts.tail) || facts.attempts.is_objection_unheard);
}

TEST_F(ReplicaCases, ALogIsSetAsideOnlyAfterAnotherReplicaHasTakenOver) {
    for (const Action action : {Action::kRebuild, Action::kAbandonRepair}) {
        for (const ReplicaFacts& facts : facts_that_lead_to(action)) {
            ASSERT_EQ(facts.standing.leader, Leader::kOther);
            ASSERT_FALSE(facts.standing.is_counted_on);
            ASSERT_TRUE(facts.is_loss_reported || facts.condition == Condition::kRepairing);
        }
    }
}

TEST_F(ReplicaCases, NeitherAShortageNorAnOnlyReplicaCountsAsLost) {
    for (const Action action : {Action::kReportLost, Action::kRebuild}) {
        for (const ReplicaFacts& facts : facts_that_lead_to(action)) {
            ASSERT_FALSE(facts.standing.is_sole);
            ASSERT_TRUE(
                facts.condition == Condition::kDamaged ||
                (facts.condition == Condition::kUnopenable && facts.attempts.has_tried_reopening)
            );
        }
    }
}

TEST_F(ReplicaCases, ALogThatDoesNotOpenIsRetriedThenReportedThenRebuilt) {
    ReplicaFacts facts;
    facts.condition = Condition::kUnopenable;
    facts.standing = {.leader = Leader::kOther, .is_counted_on = true};
    EXPECT_EQ(action_for(facts), Action::kReopen);
    facts.attempts.has_tried_reopening = true;
    EXPECT_EQ(action_for(facts), Action::kReportLost);
    facts.is_loss_reported = facts.attempts.has_reported_loss = true;
    EXPECT_EQ(action_for(facts), Action::kNone);
    facts.standing.is_counted_on = false;
    EXPECT_EQ(action_for(facts), Action::kRebuild);
}

TEST_F(ReplicaCases, WithoutALeaderALostLogIsRepairedUnlessItsDiskFails) {
    ReplicaFacts facts;
    facts.condition = Condition::kDamaged;
    facts.is_loss_reported = facts.standing.is_marked_lost = true;
    EXPECT_EQ(action_for(facts), Action::kNone);
    facts.is_repairable = true;
    EXPECT_EQ(action_for(facts), Action::kCloseForRepair);
    facts.has_longer_predecessor = true;
    EXPECT_EQ(action_for(facts), Action::kTakeBackPredecessor);
    facts.condition = Condition::kRepairing;
    EXPECT_EQ(action_for(facts), Action::kRepair);
    facts.condition = Condition::kRepaired;
    EXPECT_EQ(action_for(facts), Action::kReportFound);
}

TEST(RetiredLogs, ALogIsRedundantOnlyIfNothingSuggestsThatItHasMoreThanItsLeader) {
    std::set<RetirementReason> used;
    for (int number = 0;; ++number) {
        FactChoices choose(number);
        const RetiredLog log{
            choose.up_to(ReplicaFault::kContradicting),
            choose.up_to(ReplicaTail::kSuperseded),
            choose.up_to(ReplicaTail::kSuperseded),
            choose.flag(),
            choose.flag(),
        };
        if (choose.is_past_last()) break;
        const bool may_have_more =
            log.guards_start || log.is_replaced || has_missed_election(log.stated_tail) ||
            log.fault == ReplicaFault::kContradicting ||
            (log.fault == ReplicaFault::kOutdated && has_lost_election(log.tail));
        ASSERT_EQ(judge_retired_log(log) != RetirementReason::kRedundant, may_have_more) << number;
        ASSERT_EQ(may_be_taken_back(log), !may_have_more && log.fault == ReplicaFault::kDamaged)
            << number;
        used.insert(judge_retired_log(log));
    }
    EXPECT_EQ(used.size(), std::to_underlying(RetirementReason::kRedundant) + 1U);
}

}  // namespace
}  // namespace sealane::broker
