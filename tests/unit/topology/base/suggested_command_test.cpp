#include "topology/base/suggested_command.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

TEST(SuggestedCommand, QuotesEveryArgumentAndValue) {
    const SuggestedCommand reset{"group reset", {"a'$(id)'"}, {{"topic", "y z"}, {"yes"}}};
    EXPECT_EQ(reset.text({}), R"(sealane group reset 'a'\''$(id)'\''' --topic='y z' --yes)");
    const SuggestedCommand removal{"topic delete", {"--yes"}, {{"cluster", "korea"}}};
    EXPECT_EQ(removal.text({}), "sealane topic delete --cluster=korea -- --yes");
}

TEST(SuggestedCommand, NamesTheTopologyWhereTheCommandNeedsIt) {
    const CommandFlags place{{"topology", "my file.yaml"}, {"home", "/h"}};
    EXPECT_EQ(
        (SuggestedCommand{"link rejoin", {"korea->tokyo"}}.text(place)),
        "sealane rejoin 'korea->tokyo' --topology='my file.yaml' --home=/h"
    );
    EXPECT_EQ(SuggestedCommand{"demo up"}.text(place), "sealane demo up --home=/h");
    EXPECT_EQ(
        (SuggestedCommand{"topology apply", {"a.yaml"}}.text(place)),
        "sealane topology apply a.yaml"
    );
    EXPECT_EQ(
        SuggestedCommand{"acl list"}.with({{"bootstrap", "h:1"}}).text(place),
        "sealane acl list --bootstrap=h:1"
    );
}

TEST(SuggestedCommand, KeepsTheNounOfARecoveryVerbOnlyBeforeAnAmbiguousName) {
    keep_noun_before("twice");
    EXPECT_EQ((SuggestedCommand{"pair failover", {"twice"}}.text()), "sealane pair failover twice");
    EXPECT_EQ((SuggestedCommand{"pair failover", {"once"}}.text()), "sealane failover once");
    EXPECT_EQ((SuggestedCommand{"pair resume", {"once"}}.text()), "sealane pair resume once");
}

}  // namespace
}  // namespace sealane::topology
