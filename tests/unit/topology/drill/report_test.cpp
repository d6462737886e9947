// What a drill says of itself: its verdict, and a timeline that can be read.

#include "topology/drill/report.hpp"

#include "topology/drill/timeline_svg.hpp"

#include <gmock/gmock.h>

#include <numeric>
#include <regex>

namespace sealane::topology {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

Instant at_ms(std::int64_t ms) {
    return Instant{ms * 1'000'000};
}

// A drill of 14 s in which the last `lost` acknowledged records never arrived. Its events are as
// close as they are with real processes.
DrillResult drill_that_lost(std::int64_t lost) {
    constexpr std::int64_t kSent = 500;
    DrillResult result{.plan = {}, .log = {}, .findings = {}, .events = {}, .promoted = {}};
    result.plan.link = "korea->tokyo";
    result.plan.primary = "korea";
    result.plan.standby = "tokyo";
    result.plan.probes.records_per_second = 100;
    result.plan.objectives.rpo = Duration(1s);
    result.plan.objectives.rto = Duration(30s);
    result.log.times.killed = at_ms(5000);
    result.log.times.first_write = at_ms(8310);
    result.log.times.first_read = at_ms(8312);
    result.log.times.end = at_ms(14'000);
    for (std::int64_t n = 0; n < kSent; ++n) {
        Probe probe;
        probe.sent = at_ms(10 * n);
        probe.acked = at_ms(10 * n + 5);
        probe.acked_by_primary = true;
        probe.delivered = 1;
        result.log.probes.push_back(probe);
        if (n < kSent - lost) result.log.stored.push_back({PartitionId(0), Offset(n), n});
    }
    result.findings = analyze(result.log);
    result.events = {
        {at_ms(0), "baseline: probes to korea"},
        {at_ms(5000), "killed korea (SIGKILL)"},
        {at_ms(8200), "detected the loss of korea"},
        {at_ms(8250), "promoted tokyo"},
        {at_ms(8310), "producers resume at tokyo"},
        {at_ms(8312), "consumers resume at tokyo"},
        {at_ms(13'990), "verified"}
    };
    return result;
}

TEST(DrillReport, ObjectivesAreMetWhenNothingWasLost) {
    const DrillResult result = drill_that_lost(0);
    EXPECT_THAT(missed_objectives(result), IsEmpty());
    EXPECT_THAT(report_text(result), HasSubstr("objectives met"));
}

TEST(DrillReport, ARehearsalWithAnUnknownResultIsNotCalledReady) {
    using enum ReadinessCheck::Verdict;
    DrillResult result = drill_that_lost(0);
    result.checks = {{"link", kOk, "", ""}, {"way back", kWarning, "", ""}};
    EXPECT_THAT(report_text(result), HasSubstr("ready: a failover would work"));
    EXPECT_THAT(report_text(result), ::testing::EndsWith("objectives met\n"));
    for (const char* name : {"pair clients", "pair clients", "off site"})
        result.checks.push_back({name, kUnknown, "", ""});
    const std::string unknown = ", but these checks are unknown: pair clients, off site";
    EXPECT_THAT(report_text(result), Not(HasSubstr("ready")));
    EXPECT_THAT(report_text(result), HasSubstr("unconfirmed: no check failed" + unknown));
    EXPECT_THAT(report_text(result), ::testing::EndsWith("objectives met" + unknown + "\n"));
    EXPECT_THAT(report_html(result), HasSubstr("Objectives met" + unknown));
    EXPECT_THAT(report_json(result), HasSubstr(R"("unknown_checks":["pair clients","off site"])"));
    result.checks.push_back({"reach", kFailed, "", ""});
    EXPECT_THAT(report_text(result), HasSubstr("NOT READY"));
}

TEST(DrillReport, ALostRecordIsSaidHoweverYoungItWas) {
    const DrillResult result = drill_that_lost(3);
    ASSERT_LT(result.findings.rpo, *result.plan.objectives.rpo);
    EXPECT_THAT(missed_objectives(result), Contains("3 acknowledged records were lost"));
    EXPECT_THAT(report_text(result), Not(HasSubstr("objectives met")));
    EXPECT_THAT(report_json(result), HasSubstr(R"("verdict":"objectives missed")"));
    EXPECT_THAT(report_html(result), HasSubstr("3 acknowledged records were lost"));
}

// The texts of the chart that have this attribute.
std::vector<std::string> labels_of(const DrillResult& result, const std::string& attribute) {
    const std::string svg = timeline_svg(result, count_acknowledgements(result.log));
    const std::regex text("<text[^>]*" + attribute + "[^>]*>([^<]*)</text>");
    std::vector<std::string> labels;
    for (std::sregex_iterator at(svg.begin(), svg.end(), text), end; at != end; ++at)
        labels.push_back((*at)[1]);
    return labels;
}

TEST(DrillReport, TheTextOfAnEventStaysText) {
    DrillResult result = drill_that_lost(3);
    result.events.front().what = "ssh k <script>";
    EXPECT_FALSE(report_html(result).contains("<script>"));
    EXPECT_TRUE(report_html(result).contains("ssh k &lt;script&gt;"));
}

TEST(DrillReport, TimesHaveUnitsThatFit) {
    const std::string html = report_html(drill_that_lost(0));
    EXPECT_THAT(html, HasSubstr("objective 30 s<"));
    EXPECT_THAT(html, HasSubstr(">3.31 s<"));
    EXPECT_THAT(html, Not(HasSubstr("000.0 ms")));
}

TEST(DrillReport, BothAxesHaveRoundNumbers) {
    const DrillResult result = drill_that_lost(0);
    EXPECT_THAT(labels_of(result, "\"end\""), ElementsAre("0", "20", "40", "60", "80", "100"));
    EXPECT_THAT(labels_of(result, "y=\"227\""), ElementsAre("0 s", "5 s", "10 s"));
}

TEST(DrillReport, EventsThatAreCloseShareALabel) {
    DrillResult result = drill_that_lost(0);
    EXPECT_THAT(labels_of(result, "mark"), ElementsAre("1", "2", "3–6", "7"));
    result.log.times.end = at_ms(900'000);
    EXPECT_THAT(labels_of(result, "mark"), ElementsAre("1–7"));
}

TEST(DrillReport, ABurstIsTruncatedAndItsRateIsStated) {
    DrillResult result = drill_that_lost(0);
    for (std::size_t n = 200; n < 500; ++n) result.log.probes[n].acked = at_ms(8310);
    EXPECT_EQ(labels_of(result, "\"end\"").back(), "200");
    EXPECT_THAT(report_html(result), HasSubstr("per second, peak 3,000"));
}

TEST(DrillReport, TheCountsOfALongDrillStayShortAndComplete) {
    DrillResult result = drill_that_lost(0);
    result.log.times.end = at_ms(86'400'000);
    const Acknowledgements counts = count_acknowledgements(result.log);
    EXPECT_LE(counts.primary.size(), kTimelineBucketsMax);
    EXPECT_EQ(std::reduce(counts.primary.begin(), counts.primary.end()), 500);
    EXPECT_EQ(acknowledgements_from(acknowledgements_json(counts)), counts);
}

TEST(DrillReport, StoredCountsThatMakeNoChartAreRefused) {
    EXPECT_FALSE(acknowledgements_from(nullptr));
    for (const Acknowledgements& wrong :
         {Acknowledgements{0, {1}, {1}},
          Acknowledgements{100, {}, {}},
          Acknowledgements{100, {1, 2}, {1}},
          Acknowledgements{100, {-1}, {1}},
          Acknowledgements{100, {INT64_MAX}, {1}}})
        EXPECT_FALSE(acknowledgements_from(acknowledgements_json(wrong)));
}

}  // namespace
}  // namespace sealane::topology
