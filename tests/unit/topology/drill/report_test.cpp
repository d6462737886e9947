// What a drill says of itself: its verdict, and a timeline that can be read.

#include "topology/drill/report.hpp"

#include "topology/drill/label_rows.hpp"
#include "topology/drill/timeline_svg.hpp"

#include <gmock/gmock.h>

#include <regex>

namespace sealane::topology {
namespace {

using ::testing::Contains;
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

TEST(DrillReport, ALostRecordIsSaidHoweverYoungItWas) {
    const DrillResult result = drill_that_lost(3);
    ASSERT_LT(result.findings.rpo, *result.plan.objectives.rpo);
    EXPECT_THAT(missed_objectives(result), Contains("3 acknowledged records were lost"));
    EXPECT_THAT(report_text(result), Not(HasSubstr("objectives met")));
    EXPECT_THAT(report_json(result), HasSubstr(R"("verdict":"objectives missed")"));
    EXPECT_THAT(report_html(result), HasSubstr("3 acknowledged records were lost"));
}

struct Box {
    double left = 0;
    double right = 0;
    double y = 0;
    std::string text;
};

std::vector<Box> texts_of(const std::string& svg) {
    static const std::regex kText(R"re(<text x="([\d.]+)" y="([\d.]+)">([^<]*)</text>)re");
    std::vector<Box> boxes;
    for (std::sregex_iterator at(svg.begin(), svg.end(), kText), end; at != end; ++at) {
        const double left = std::stod((*at)[1]);
        const std::string text = (*at)[3];
        boxes.push_back({left, left + text_width(text), std::stod((*at)[2]), text});
    }
    return boxes;
}

TEST(DrillReport, TheTextOfAnEventStaysText) {
    DrillResult result = drill_that_lost(3);
    result.events.front().what = "ssh k <script>";
    EXPECT_FALSE(report_html(result).contains("<script>"));
    EXPECT_TRUE(report_html(result).contains("ssh k &lt;script&gt;"));
}

TEST(DrillReport, NoTextOfTheTimelineLiesOnAnother) {
    constexpr double kLetterHeight = 12;
    DrillResult result = drill_that_lost(3);
    for (const std::int64_t end_ms : {14'000, 60'000, 900'000}) {
        result.log.times.end = at_ms(end_ms);
        const auto boxes = texts_of(timeline_svg(result));
        ASSERT_GT(boxes.size(), result.events.size());
        for (std::size_t i = 0; i < boxes.size(); ++i) {
            for (std::size_t j = 0; j < i; ++j) {
                const Box& a = boxes[i];
                const Box& b = boxes[j];
                const bool apart =
                    a.right <= b.left || b.right <= a.left || std::abs(a.y - b.y) >= kLetterHeight;
                EXPECT_TRUE(apart) << a.text << " lies on " << b.text << ", end " << end_ms;
            }
        }
    }
}

}  // namespace
}  // namespace sealane::topology
