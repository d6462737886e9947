#include "topology/status/answer_lines.hpp"
#include "topology/status/explanations.hpp"

#include <gmock/gmock.h>

#include <fstream>
#include <iomanip>
#include <sstream>

namespace sealane::topology {
namespace {

std::string file_in_tree(const std::string& path) {
    std::ostringstream text;
    text << std::ifstream(SEALANE_SOURCE_DIR "/" + path).rdbuf();
    return text.str();
}

bool names_code(const std::string& text, std::string_view code) {
    for (const char* before : {"[", "; hence ", ", "})
        for (const char* after : {"]", ";", ","})
            if (text.contains(before + std::string(code) + after)) return true;
    return false;
}

TEST(Catalogue, TheStatusNamesBothOfAnyTwoFaults) {
    Topology topology;
    topology.links.emplace_back().kind = LinkKind::kAggregate;
    StatusFacts facts;
    for (const CatalogueRow& first : finding_catalogue()) {
        for (const CatalogueRow& second : finding_catalogue()) {
            if (std::max(first.level, second.level) > FindingLevel::kRisk ||
                second.kind <= first.kind)
                continue;
            LinkStatus link;
            link.from = "a";
            link.add({second.kind, "a", "second"});
            link.add({first.kind, "a", "first"});
            EXPECT_EQ(
                link.verdict, first.verdict.value_or(second.verdict.value_or(LinkHealth::kOk))
            );
            facts.links[""] = &link;
            const std::string text = answer_text(judge_topology(topology, facts));
            EXPECT_TRUE(names_code(text, first.code) && names_code(text, second.code)) << text;
        }
    }
}

TEST(Catalogue, ALostClusterDoesNotExplainTheMirrorOfAnother) {
    const StatusFinding lost{FindingKind::kClusterUnreachable, "a"};
    EXPECT_EQ(causes_among({lost, {FindingKind::kMirrorDown, "a"}}).size(), 1U);
    EXPECT_EQ(causes_among({lost, {FindingKind::kMirrorDown, "b"}}).size(), 2U);
}

// The console and `sealane explain` do not print the findings below the advice.
TEST(Catalogue, NoAdviceDependsOnTheLayout) {
    for (const CatalogueRow& row : finding_catalogue())
        EXPECT_FALSE(row.advice.contains("below") || row.advice.contains("above")) << row.code;
}

TEST(Catalogue, NoKindExplainsItself) {
    std::set<FindingKind> grounded;
    const auto is_grounded = [&grounded](FindingKind kind) { return grounded.contains(kind); };
    for (std::size_t round = 0; round < finding_catalogue().size(); ++round)
        for (const CatalogueRow& row : finding_catalogue())
            if (std::ranges::all_of(row.explained_by, is_grounded)) grounded.insert(row.kind);
    EXPECT_EQ(grounded.size(), finding_catalogue().size());
}

TEST(Catalogue, APairThatServesNoClientsIsNotReady) {
    for (const int serving : {0, 1}) {
        PairStatus status;
        status.primary = "a";
        status.link.emplace().conclude();
        status.at_primary = {serving, 1 - serving, true};
        judge_pair_service(status);
        EXPECT_EQ(status.is_ready(), serving == 1);
        EXPECT_EQ(answer_for_pair(status).writes, serving == 1 ? Writes::kYes : Writes::kNo);
    }
}

TEST(Catalogue, MissingViewsAloneDoNotShowThatWritesAreBlocked) {
    PairStatus status;
    status.primary = "a";
    status.link.emplace().conclude();
    status.at_primary = {1, 0, false};
    status.sync.state = SyncHealth::kInSync;
    EXPECT_EQ(answer_for_pair(status).writes, Writes::kUnknown);
    status.link->add({FindingKind::kMirrorDown, "b"});
    EXPECT_EQ(answer_for_pair(status).writes, Writes::kPartly);
}

TEST(Catalogue, HasEachConditionOfABroker) {
    std::istringstream header(file_in_tree("common/kafka/messages/broker_conditions.hpp"));
    int count = 0;
    for (std::string word; header >> word;) {
        if (word != "=" || !(header >> std::quoted(word))) continue;
        const CatalogueRow* const row = find_catalogue_row(word);
        EXPECT_TRUE(row != nullptr && row->code == word) << word;
        ++count;
    }
    EXPECT_GT(count, 20);
}

TEST(Catalogue, EachFindingRuleAndAlertIsExplained) {
    std::map<std::string, std::string> texts;
    for (const Explanation& one : all_explanations(
             file_in_tree("ops/docs/reference/exit-codes.md"),
             file_in_tree("ops/prometheus/sealane.rules.yml")
         )) {
        EXPECT_TRUE(texts.emplace(one.code, explanation_text(one)).second) << one.code;
        EXPECT_FALSE(one.title.empty() || texts[one.code].contains("{{")) << texts[one.code];
        if (one.kind == "alert" || (one.kind == "finding" && !one.fix.empty()))
            EXPECT_NE(file_in_tree("ops/docs/" + one.manual.substr(0, one.manual.find('#'))), "")
                << one.code;
    }
    EXPECT_THAT(texts["disk-filling"], ::testing::HasSubstr("cluster/disk-full.md"));
    EXPECT_THAT(texts["T004"], ::testing::HasSubstr("To fix it: "));
    EXPECT_THAT(texts["SealaneLinkBroken"], ::testing::HasSubstr("link-broken or link-stalled"));
}

TEST(Catalogue, TheManualAndTheAlertsShareItsCodes) {
    const std::string page = file_in_tree("ops/docs/reference/exit-codes.md");
    std::set<std::string> codes;
    for (const CatalogueRow& row : finding_catalogue()) {
        EXPECT_EQ(&catalogue_row(row.kind), &row) << row.code << " is out of order";
        EXPECT_TRUE(codes.emplace(row.code).second) << row.code;
        EXPECT_TRUE(page.contains("`" + std::string(row.code) + "`")) << row.code;
    }
    std::istringstream rules(file_in_tree("ops/prometheus/sealane.rules.yml"));
    std::map<std::string, int> counts;
    for (std::string word; rules >> word;) {
        ++counts[word];
        // tests/interop/alerts checks the code that is a template.
        if (word == "finding:" && rules >> word && word != "'{{")
            EXPECT_TRUE(codes.contains(word)) << word;
    }
    EXPECT_GT(counts["finding:"], 0);
    EXPECT_EQ(counts["runbook_url:"], counts["alert:"]) << "each alert links to its remedy";
}

}  // namespace
}  // namespace sealane::topology
