// The kinds of groups, and their settings in links.
#include "common/client/group_kinds.hpp"

#include "mirror/offsets/group_settings_merge.hpp"

#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

TEST(GroupKinds, FollowTheTypeOrElseTheProtocol) {
    using enum client::GroupKind;
    EXPECT_EQ(client::classify_group("", "").kind, kConsumer);
    EXPECT_EQ(client::classify_group("Classic", "consumer").kind, kConsumer);
    EXPECT_EQ(client::classify_group("classic", "connect").kind, kCoordination);
    EXPECT_EQ(client::classify_group("classic", "share").kind, kCoordination);
    EXPECT_EQ(client::classify_group("", "share").kind, kShare);
    EXPECT_EQ(client::classify_group("streams", "streams").kind, kStreams);
    EXPECT_EQ(client::classify_group("quantum", "consumer").kind, kUnknown);
}

TEST(GroupKinds, HaveObstaclesAtATargetThatLacksTheirApis) {
    kafka::ApiVersionsResponse all;
    all.api_keys = {{88, 0, 0}, {91, 0, 0}};
    const auto at = [](const client::ApiRanges& served, const char* type) -> std::string {
        const auto found =
            client::obstacle_for_group("g", client::classify_group(type), "t", served);
        if (!found) return "";
        return found->loses_position ? "lost" : "named";
    };
    EXPECT_EQ(at({}, "consumer"), "");
    EXPECT_EQ(at({}, "streams"), "named");
    EXPECT_EQ(at({}, "share"), "lost");
    EXPECT_EQ(at(client::ApiRanges(all), "streams"), "");
    EXPECT_EQ(at(client::ApiRanges(all), "share"), "");
    EXPECT_EQ(at(client::ApiRanges(all), "quantum"), "lost");
}

TEST(GroupSettingsMerge, AppliesTheSourcesChangesAndKeepsThoseOfTheTarget) {
    const std::map<std::string, std::string> none;
    const std::map<std::string, std::string> one{{"key", "1"}};
    const std::map<std::string, std::string> two{{"key", "2"}};
    EXPECT_EQ(merge_group_settings(none, one, none), one);
    EXPECT_EQ(merge_group_settings(one, two, one), two);
    EXPECT_EQ(merge_group_settings(one, none, one), none);
    EXPECT_EQ(merge_group_settings(none, one, two), two);
    EXPECT_EQ(merge_group_settings(one, none, two), two);
    EXPECT_EQ(merge_group_settings(one, one, none), none);
}

}  // namespace
}  // namespace sealane::mirror
