#include "common/kafka/records/versioned_record.hpp"
#include "common/link/link_report_json.hpp"
#include "mirror/control/status_json.hpp"
#include "mirror/link/link_status.hpp"

#include <boost/json/parse.hpp>
#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

// The stored report as 0.4.0 reads and writes it.
struct ReleasedReport : kafka::LinkReport {
    static void fields(auto& io, auto& m) {
        io.field("AtMs", m.at_ms, kafka::Since{0});
        io.field("Verdict", m.verdict, kafka::Since{0});
        io.field("Cause", m.cause, kafka::Since{0});
        io.field("Warnings", m.warnings, kafka::Since{0});
        io.field("MissingTopics", m.missing_topics, kafka::Since{0});
        io.field("CauseCode", m.cause_code, kafka::Since{0}, kafka::Tagged{0});
        io.field("WarningCodes", m.warning_codes, kafka::Since{0}, kafka::Tagged{1});
    }
};

// Each topic has two stopped partitions, and a group has a lesser fault.
LinkStatus with_stopped_topics(int count) {
    LinkStatus status;
    status.add({Verdict::kStalled, "group g", kafka::report_code::kGroupNotReplicated});
    for (int i = 0; i < 2 * count; ++i) {
        const std::string topic = "t" + std::to_string(i / 2);
        status.add(
            {.verdict = Verdict::kBroken,
             .text = topic + "-" + std::to_string(i % 2),
             .topic = topic,
             .stop = Cause::kTooLarge}
        );
    }
    return status;
}

TEST(LinkFindings, NameEachTopicOnceWithTheWorstFirst) {
    const kafka::LinkReport report = report_of(with_stopped_topics(2));
    const std::vector<kafka::LinkFinding> expected{
        {"RECORD_TOO_LARGE", "BROKEN", "t0", "t0-0"},
        {"RECORD_TOO_LARGE", "BROKEN", "t1", "t1-0"},
        {"GROUP_NOT_REPLICATED", "STALLED", "", "group g"},
    };
    EXPECT_EQ(report.findings, expected);
    EXPECT_EQ(report.unlisted_findings, 0);
}

TEST(LinkFindings, AreBoundedButOneKindNeverHidesAnother) {
    const kafka::LinkReport report = report_of(with_stopped_topics(100));
    ASSERT_EQ(report.findings.size(), kMostReportedFindings);
    EXPECT_EQ(report.findings.back().text, "group g");
    EXPECT_EQ(report.unlisted_findings, 101 - std::ssize(report.findings));
}

TEST(LinkFindings, ANoteChangesNoVerdict) {
    for (const Verdict verdict : {Verdict::kPromoted, Verdict::kOk, Verdict::kLagging}) {
        LinkStatus status;
        status.verdict = verdict;
        status.add({Verdict::kOk, "throttled"});
        EXPECT_EQ(status.verdict, verdict);
        EXPECT_EQ(report_of(status).findings.at(0).verdict, name_of(verdict));
    }
}

TEST(LinkFindings, AreTheSameOverHttpAndInTheStoredReport) {
    LinkStatus status = with_stopped_topics(30);
    status.warnings.assign(15, "a warning");
    status.bandwidth_limit = 1000;
    status.throttled = true;
    kafka::LinkNotes notes;
    ASSERT_TRUE(notes.apply(kafka::note_of(report_of(status), WallTime{1}).value()));
    const auto page = boost::json::parse(links_json({status})).at("links").at(0).as_object();
    for (const auto& [key, value] : kafka::report_json(notes.report.value()))
        EXPECT_EQ(page.at(key), value) << key;
    EXPECT_EQ(kafka::findings_in(page), notes.report->findings);
}

TEST(LinkFindings, ReleasedVersionsExchangeTheFirstOne) {
    const auto written = kafka::versioned(report_of(with_stopped_topics(2))).value();
    const auto released = kafka::read_versioned<ReleasedReport>(written).value();
    const auto read = kafka::read_versioned<kafka::LinkReport>(kafka::versioned(released).value());
    const boost::json::object entry = kafka::report_json(read.value());
    const std::vector<kafka::LinkFinding> first{{"RECORD_TOO_LARGE", "BROKEN", "", "t0-0"}};
    EXPECT_EQ(kafka::findings_in(entry), first);
    EXPECT_FALSE(entry.contains("throttled")) << "it is unknown";
}

}  // namespace
}  // namespace sealane::mirror
