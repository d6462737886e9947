#include "common/client/cluster_id_check.hpp"

#include <gtest/gtest.h>

namespace sealane::client {
namespace {

using Outcome = ClusterIdCheck::Outcome;

ClusterIdCheck::Sighting at_bootstrap(std::string host, std::string id, bool old_answers = false) {
    return {{std::move(host), 9092, ""}, std::move(id), true, old_answers};
}
ClusterIdCheck::Sighting at_advertised(std::string host, std::string id) {
    return {{std::move(host), 9092, ""}, std::move(id), false, false};
}

TEST(ClusterIdCheck, AnAdvertisedAddressNeverChangesTheExpectedId) {
    ClusterIdCheck check;
    EXPECT_EQ(check.judge(at_bootstrap("tunnel", "ours")), Outcome::kSame);
    EXPECT_EQ(check.judge(at_advertised("one", "ours")), Outcome::kSame);
    EXPECT_EQ(check.judge(at_advertised("one", "theirs")), Outcome::kOther);
    EXPECT_EQ(check.judge(at_advertised("two", "")), Outcome::kOther);
    EXPECT_EQ(check.expected_id(), "ours");
    EXPECT_EQ(check.reported_by().host, "tunnel");
}

TEST(ClusterIdCheck, AStrangerInTheBootstrapListDoesNotTakeOverDuringAnOutage) {
    ClusterIdCheck check;
    EXPECT_EQ(check.judge(at_bootstrap("one", "ours")), Outcome::kSame);
    EXPECT_EQ(check.judge(at_bootstrap("stranger", "theirs")), Outcome::kOther);
    EXPECT_EQ(check.judge(at_bootstrap("stranger", "theirs")), Outcome::kOther);
    EXPECT_EQ(check.expected_id(), "ours");
}

TEST(ClusterIdCheck, ARebuiltClusterIsFollowedOnceTheOldOneIsGone) {
    ClusterIdCheck check;
    EXPECT_EQ(check.judge(at_bootstrap("one", "old")), Outcome::kSame);
    EXPECT_EQ(check.judge(at_bootstrap("two", "old")), Outcome::kSame);
    EXPECT_EQ(check.judge(at_bootstrap("two", "new", true)), Outcome::kOther);
    EXPECT_EQ(check.judge(at_bootstrap("two", "new")), Outcome::kReplaced);
    EXPECT_EQ(check.judge(at_advertised("three", "new")), Outcome::kSame);
    EXPECT_EQ(check.judge(at_advertised("four", "old")), Outcome::kOther);
    EXPECT_EQ(check.reported_by().host, "two");
}

}  // namespace
}  // namespace sealane::client
