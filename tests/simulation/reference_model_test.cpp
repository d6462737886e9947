#include "tests/simulation/scenario/reference_model.hpp"

#include <gtest/gtest.h>

namespace sealane::simulation {
namespace {

const Fact kPartitionsOfOne{"a.one"};
const Fact kAnnMayRead{"a.one", Fact::Kind::kAcl, "User:ann"};
const Fact kBatchOffset{"a.one", Fact::Kind::kGroupOffset, "a.batch"};

// Returns the first property that is violated, or "".
std::string model_verdict(const ReferenceModel& model, const Facts& primary, const Facts& standby) {
    checker::Report report;
    model.judge("a", primary, standby, report);
    return report.empty() ? "" : report.take().front().kind;
}

TEST(ReferenceModel, ARevokedAclMustBeGoneFromBothClusters) {
    ReferenceModel model;
    model.change(kAnnMayRead, 1);
    model.change(kAnnMayRead, 0);
    const Facts granted{{kAnnMayRead, 1}};
    EXPECT_EQ(model_verdict(model, {}, {}), "");
    EXPECT_EQ(model_verdict(model, {}, granted), "wrong-acl");
    EXPECT_EQ(model_verdict(model, granted, granted), "wrong-acl");
}

TEST(ReferenceModel, AFailoverMayLoseOnlyChangesSinceTheLastQuietMoment) {
    ReferenceModel model;
    const Facts two{{kPartitionsOfOne, 2}};
    const Facts three{{kPartitionsOfOne, 3}};
    model.change(kPartitionsOfOne, 2);
    model.settle("a", two, two);
    model.change(kPartitionsOfOne, 3);
    model.failed_over("b");
    EXPECT_EQ(model_verdict(model, two, two), "wrong-topic");
    model.failed_over("a");
    EXPECT_EQ(model_verdict(model, two, two), "");
    EXPECT_EQ(model_verdict(model, three, three), "");
    EXPECT_EQ(model_verdict(model, two, three), "wrong-topic");
    EXPECT_EQ(model_verdict(model, {}, {}), "wrong-topic");
}

TEST(ReferenceModel, ARejoinMustNotRestoreATopicThatTheNewPrimaryDeleted) {
    ReferenceModel model;
    const Facts two{{kPartitionsOfOne, 2}};
    model.change(kPartitionsOfOne, 2);
    model.settle("a", two, two);
    model.failed_over("a");
    model.deleted("a.one");
    model.rejoined("a");
    EXPECT_EQ(model_verdict(model, {}, {}), "");
    EXPECT_EQ(model_verdict(model, two, two), "wrong-topic");
}

TEST(ReferenceModel, AFailoverMayLowerAnOffsetButNotRaiseIt) {
    ReferenceModel model;
    const Facts lowered{{kBatchOffset, 30}};
    const Facts raised{{kBatchOffset, 60}};
    model.change(kBatchOffset, 50);
    EXPECT_EQ(model_verdict(model, lowered, lowered), "wrong-offset");
    model.failed_over("a");
    EXPECT_EQ(model_verdict(model, lowered, lowered), "");
    EXPECT_EQ(model_verdict(model, raised, raised), "wrong-offset");
}

}  // namespace
}  // namespace sealane::simulation
