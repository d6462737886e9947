// The generator and its judge, without a simulation.
#include "common/base/text.hpp"
#include "common/config/link_option_table.hpp"
#include "tests/simulation/deployments/judge.hpp"
#include "tests/simulation/deployments/pair_table.hpp"
#include "tests/simulation/deployments/topology_file.hpp"
#include "tests/simulation/deployments/values.hpp"
#include "topology/model/parse.hpp"
#include "topology/rules/rules.hpp"

#include <gmock/gmock.h>

namespace sealane::simulation::deployments {
namespace {

topology::Findings findings_for(const Choices& choices) {
    const std::string file = topology_file(Layout(choices));
    const auto parsed = topology::parse_topology(file, std::string("topology.yaml"));
    EXPECT_TRUE(parsed) << parsed.error().detail() << "\n" << file;
    return parsed ? topology::judge(*parsed) : topology::Findings{};
}

TEST(DrawnFiles, HaveEveryLinkOptionThatIsNotExempt) {
    const std::map<std::string_view, std::string_view> exempt{
        {"acls", "the applications have no identities"},
        {"acl_principals", "the applications have no identities"},
        {"begin", "the judge expects every record from a site's first one on"},
        {"group_prefix", "no group reads at a site"},
    };
    std::string files;
    for (std::uint64_t seed = 1; seed <= 200; ++seed)
        files += topology_file(Layout(draw_plan(seed).choices));
    for (const config::LinkOption& option : config::link_option_table()) {
        const std::string_view key = option.topology_key;
        if (key.empty()) continue;
        EXPECT_NE(files.contains(concat(" ", key, ": ")), exempt.contains(key))
            << "either draw " << key << " in options.cpp, or exempt it here with a reason";
    }
}

TEST(DrawnFiles, AreValid) {
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
        const Choices choices = draw_plan(seed).choices;
        for (const topology::Finding& finding : findings_for(choices)) {
            EXPECT_TRUE(
                finding.severity == topology::Severity::kWarning &&
                std::ranges::count(conflict_table(), finding.rule, &Conflict::rule) == 0
            ) << to_string(finding, concat("seed ", seed));
        }
    }
}

TEST(DrawnFiles, LeaveOutOnlyWhatValidationReports) {
    for (const Conflict& conflict : conflict_table()) {
        Choices choices;
        choices.set("regions=2");
        for (const std::string_view condition : conflict.conditions) {
            if (const Option* const any_value = find_option(condition)) {
                choices.set(condition, any_value->values.back().name);
            } else {
                choices.set(condition);
            }
        }
        EXPECT_GT(
            std::ranges::count(findings_for(choices), conflict.rule, &topology::Finding::rule), 0
        ) << conflict.rule;
    }
}

TEST(DrawnPlans, HaveEveryAllowedPair) {
    PairTable table;
    EXPECT_THAT(table.missing(), testing::Contains("partitions=spread-over-2 move"));
    for (std::uint64_t seed = 1; seed <= 2000; ++seed) table.add(draw_plan(seed));
    EXPECT_THAT(table.missing(), testing::IsEmpty()) << table.text();
}

TEST(DrawnPlans, AreReadBackFromTheirText) {
    for (std::uint64_t seed = 1; seed <= 50; ++seed)
        EXPECT_EQ(parse_plan_text(draw_plan(seed).text()).value(), draw_plan(seed));
    for (const char* text :
         {"sites=9", "groups-links=yes", "rebuild west", "rebuild east; sites=2"})
        EXPECT_FALSE(parse_plan_text(text)) << text;
}

TEST(DrawnPlans, ShrinkToWhatTheFailureNeeds) {
    const auto plan = parse_plan_text(
        "sites=3; regions=2; groups-links=yes; fleet=yes; move billing; rebuild store2; grow store1"
    );
    const auto fails = [](const Plan& one) {
        return one.choices.has("fleet") && one.text().contains("rebuild");
    };
    EXPECT_EQ(shrink_plan(plan.value(), fails).text(), "sites=2; fleet=yes; rebuild store2");
}

// store1 has written the records 0 and 1, and store2 record 2. All have the same key.
class DeploymentJudge : public testing::Test {
 protected:
    DeploymentJudge() {
        for (const char* site : {"store1", "store1", "store2"})
            ledger_.push_back({{ledger_.size(), "key", value_}, site, SentRecord::Fate::kStored, 0}
            );
    }

    // Returns the kinds of the violations if the region has these partitions.
    std::string verdict(const std::vector<std::vector<RecordId>>& partitions) {
        TopicContent content;
        for (const auto& ids : partitions) {
            content.emplace_back();
            for (const RecordId id : ids) content.back().push_back({id, "key", seen_value_});
        }
        const Judge judge(layout_, ledger_, {{"east", content}}, kCompactionLagMs);
        const Place& east = layout_.place_of("east");
        std::string kinds;
        for (const Violations& found :
             {judge.check_log(east),
              judge.check_complete(east, admitted_),
              judge.check_placement(east, admitted_)})
            for (const auto& one : found) kinds += one.kind;
        return kinds;
    }

    Fields value_{{"sale", "1"}, {"country", "KR"}, {"customer", "Kim"}, {"card", "secret"}};
    Fields seen_value_ = value_;
    Layout layout_{parse_plan_text("sites=2")->choices};
    Ledger ledger_;
    Admissions admitted_;
};

TEST_F(DeploymentJudge, WantsEachRecordOnceAndInItsKeysOrder) {
    EXPECT_EQ(verdict({{2, 0, 1}}), "");
    EXPECT_EQ(verdict({{0, 1, 2}, {2}}), "doubled");
    EXPECT_EQ(verdict({{1, 0, 2}}), "reordered");
    EXPECT_EQ(verdict({{0, 2}, {1}}), "moved-key");
    EXPECT_EQ(verdict({{1, 2}}), "not-carried");
    ledger_[1].is_aborted = true;
    EXPECT_EQ(verdict({{0, 1, 2}}), "aborted");
    ledger_[0].content.value.reset();
    EXPECT_EQ(verdict({{0, 1, 2}}), "altered");
}

TEST_F(DeploymentJudge, ExcusesOnlyAReportedLossOfWhatTheSiteLacks) {
    admitted_.losses["store1"] = {1, 1};
    EXPECT_EQ(verdict({{1, 2}}), "not-carried");
    ledger_[0].fate = ledger_[1].fate = SentRecord::Fate::kExpired;
    EXPECT_EQ(verdict({{1, 2}}), "");
    EXPECT_EQ(verdict({{2}}), "silent-loss");
    EXPECT_EQ(verdict({{0, 1, 2}}), "overstated-loss");
}

TEST_F(DeploymentJudge, WantsOneTableFromACompactedTopic) {
    layout_.choices.set("cleanup=compact");
    EXPECT_EQ(verdict({{1}}), "");
    EXPECT_EQ(verdict({{0}}), "not-carried");
    EXPECT_EQ(verdict({{1}, {2}}), "split-key");
    ledger_[2].timestamp_ms = 1;  // too young for the cleaner
    EXPECT_EQ(verdict({{1}}), "not-carried");
}

TEST_F(DeploymentJudge, WantsOnlyWhatTheRulesLetCross) {
    layout_.choices.set("filter=field");
    (*ledger_[1].content.value)["country"] = "JP";
    EXPECT_EQ(verdict({{0, 2}}), "");
    EXPECT_EQ(verdict({{0, 1, 2}}), "leaked");
    layout_.choices.set("mask=keep");
    EXPECT_EQ(verdict({{0, 2}}), "altered");
    seen_value_ = {{"sale", "1"}, {"country", "KR"}};
    EXPECT_EQ(verdict({{0, 2}}), "");
    EXPECT_EQ(verdict({{2}}), "not-carried");
}

TEST(DrawnValues, AreSwappedByTheSchemaOfAnotherSite) {
    const Fields fields{{"card", "secret"}, {"sale", "1"}};
    SchemaRegistry own;
    SchemaRegistry other;
    const std::string bytes = encode_avro_value(fields, 0, own, "sales");
    EXPECT_EQ(decode_avro_value(bytes, own, "sales"), fields);
    EXPECT_TRUE(decode_avro_value(bytes, own, "sales.all").contains("undecodable"));
    EXPECT_NE(encode_avro_value(fields, 1, other, "sales"), bytes);
    EXPECT_EQ(
        decode_avro_value(bytes, other, "sales"), (Fields{{"card", "1"}, {"sale", "secret"}})
    );
}

TEST_F(DeploymentJudge, OwesAGroupWhatFollowsItsFirstCommit) {
    GroupHistory group;
    group.add(0);
    group.note_commits({ledger_[0]});
    EXPECT_THAT(group.unread(ledger_, {0, 1, 2}), testing::ElementsAre(1U));
}

}  // namespace
}  // namespace sealane::simulation::deployments
