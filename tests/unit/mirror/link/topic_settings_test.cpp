#include "mirror/link/topic_settings.hpp"

#include "common/config/pair_logs.hpp"
#include "mirror/link/explicit_settings.hpp"

#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

using Settings = std::vector<Topics::Config>;
using Changes = std::vector<SettingChange>;

const Settings kCompacted{{"cleanup.policy", "compact"}, {"retention.ms", "5"}};

TEST(ExplicitSettings, AreResetOnlyIfTheSourceReportsThemAndThePolicyFollows) {
    Topics::Topic source;
    const TargetSettings there{{"min.insync.replicas", {"3", true}}};
    EXPECT_TRUE(to_match_explicit(source, {}, there).empty());
    source.defaults = {{"min.insync.replicas", "2"}};
    const std::vector<SettingChange> reset{{"min.insync.replicas", std::nullopt}};
    EXPECT_EQ(to_match_explicit(source, {}, there), reset);
    EXPECT_TRUE(to_match_explicit(source, {.exclude = {"min.*"}}, there).empty());
}

TEST(TopicSettings, CarriesWhatAReaderSees) {
    const Settings source{
        {"retention.ms", "5"},
        {"sealane.flush", "os"},
        {"min.insync.replicas", "2"},
        {"cleanup.policy", "compact"}
    };
    EXPECT_EQ(carried_settings(source, TargetKind::kForeign), kCompacted);
    EXPECT_EQ(carried_settings(source, TargetKind::kSealane).size(), 3U);
}

TEST(TopicSettings, AnExcludedCompressionLevelSurvivesAFailback) {
    const std::string level = "compression.zstd.level";
    const config::TopicPolicy excluding{.exclude = {level}};
    Topics::Topic original;
    original.configs = {{level, "9"}};
    EXPECT_EQ(to_match_producer_settings(original, {}, {}), (Changes{{level, "9"}}));
    EXPECT_TRUE(to_match_producer_settings(original, excluding, {}).empty());
    Topics::Topic copy;
    const TargetSettings there{{level, {"9", true}}};
    EXPECT_EQ(to_match_producer_settings(copy, {}, there), (Changes{{level, std::nullopt}}));
    copy.local_configs = local_settings(original, excluding);
    EXPECT_TRUE(to_match_producer_settings(copy, {}, there).empty());
}

TEST(TopicSettings, APairsOverridesSpareItsCoordinatorLogs) {
    config::TopicPolicy policy;
    policy.overrides["cleanup.policy"] = "delete";
    Topics::Topic topic;
    topic.name = "orders";
    topic.configs = kCompacted;
    EXPECT_FALSE(compacts(wanted_settings(topic, policy, {})));
    topic.name = config::pair_groups_log("orders");
    EXPECT_EQ(wanted_settings(topic, policy, {}), kCompacted);
    EXPECT_TRUE(local_settings(topic, policy).empty());
}

TEST(TopicSettings, AReplicaBecomesAsItsSourceWhoeverChangedIt) {
    const TargetSettings there{
        {"cleanup.policy", {"delete", false}},
        {"retention.ms", {"5", true}},
        {"segment.ms", {"7", true}},
        {"max.message.bytes", {"99", false}},
        {"min.insync.replicas", {"2", true}}
    };
    const Changes expected{{"cleanup.policy", "compact"}, {"segment.ms", std::nullopt}};
    EXPECT_EQ(to_be_equal(kCompacted, there), expected);
}

TEST(TopicSettings, AnAggregateGetsWhatChangedAlsoBackToTheDefault) {
    EXPECT_TRUE(to_pass_on(kCompacted, kCompacted).empty());
    const Changes removed{{"cleanup.policy", std::nullopt}};
    EXPECT_EQ(to_pass_on(kCompacted, {{"retention.ms", "5"}}), removed);
    const Changes changed{{"retention.ms", "6"}};
    EXPECT_EQ(to_pass_on({{"retention.ms", "5"}}, {{"retention.ms", "6"}}), changed);
}

TEST(TopicSettings, AnAggregateThatWasThereKeepsForHowLongItKeeps) {
    const TargetSettings there{
        {"cleanup.policy", {"delete", false}}, {"retention.ms", {"100", true}}
    };
    const Changes expected{{"cleanup.policy", "compact"}};
    EXPECT_EQ(to_fit(kCompacted, there), expected);
}

}  // namespace
}  // namespace sealane::mirror
