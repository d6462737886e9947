// "Nothing is lost" needs every piece of evidence.

#include "common/failover/loss.hpp"

#include <gtest/gtest.h>

#include <functional>

namespace sealane::failover {
namespace {

using Verdict = LossVerdict::Kind;

LossVerdict verdict_if(const std::function<void(LossFacts&)>& change) {
    LossFacts facts{.record = SyncStatement{true}, .is_witnessed = true, .coverage = {3, 0, true}};
    change(facts);
    return judge_loss(facts);
}

TEST(JudgeLoss, NamesTheTopicsThatItCovers) {
    const LossVerdict all = verdict_if([](auto&) {});
    EXPECT_TRUE(all.is_none() && all.in_sync && !all.unless_waived);
    EXPECT_EQ(all.scope_text(), " (3 topics)");
    EXPECT_EQ(
        verdict_if([](auto& f) { f.coverage = {1, 2}; }).scope_text(),
        " in the synchronous topics (1 of 3)"
    );
    EXPECT_EQ(verdict_if([](auto& f) { f.coverage = {0, 2}; }).kind, Verdict::kUnreplicated);
}

TEST(JudgeLoss, MissingEvidenceIsUnknown) {
    EXPECT_EQ(judge_loss({}).kind, Verdict::kUnknown);
    EXPECT_EQ(verdict_if([](auto& f) { f.record.reset(); }).kind, Verdict::kUnknown);
    EXPECT_EQ(verdict_if([](auto& f) { f.coverage.weakness = "unclean"; }).kind, Verdict::kUnknown);
    const LossVerdict of_old_standby = verdict_if([](auto& f) { f.coverage = {}; });
    EXPECT_EQ(of_old_standby.kind, Verdict::kUnknown);
    EXPECT_TRUE(of_old_standby.in_sync);
    EXPECT_TRUE(verdict_if([](auto& f) { f.is_witnessed = false; }).unless_waived);
}

TEST(JudgeLoss, AnyClusterOrTheOperatorCanRefuteTheRecord) {
    for (const LossVerdict& verdict :
         {verdict_if([](auto& f) { f.was_waived = true; }),
          verdict_if([](auto& f) { f.primary = SyncStatement{false, "alone"}; }),
          verdict_if([](auto& f) { f.coverage.deleted_copy = "orders"; })}) {
        EXPECT_EQ(verdict.kind, Verdict::kUnreplicated);
        EXPECT_FALSE(verdict.in_sync);
    }
}

TEST(JudgeLoss, TheRejoinSettlesAbortedTransactions) {
    kafka::Takeover takeover{{{1, 1}, true, true}};
    takeover.coverage = {3, 0, true};
    takeover.coverage.aborted_partitions = 1;
    EXPECT_EQ(judge_loss(facts_of(takeover)).kind, Verdict::kUnknown);
    takeover.missing_records = 0;
    EXPECT_EQ(judge_loss(facts_of(takeover)).kind, Verdict::kNone);
    takeover.was_alone = true;
    EXPECT_EQ(judge_loss(facts_of(takeover)).kind, Verdict::kUnreplicated);
    takeover.missing_records = 20;
    EXPECT_EQ(judge_loss(facts_of(takeover)).kind, Verdict::kCounted);
}

}  // namespace
}  // namespace sealane::failover
