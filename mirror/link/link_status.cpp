#include "mirror/link/link_status.hpp"

#include "mirror/link/link_verdict.hpp"

#include <algorithm>
#include <set>

namespace sealane::mirror {
namespace {

// A note ranks below every other finding.
bool is_worse_verdict(Verdict one, Verdict other) {
    if (one == Verdict::kOk || other == Verdict::kOk) return one != Verdict::kOk;
    return worse(other, one) != other;
}

std::vector<kafka::LinkFinding> distinct_findings(const LinkStatus& status) {
    std::map<Verdict, std::vector<LinkFinding>, decltype(&is_worse_verdict)> ranked(is_worse_verdict
    );
    for (const LinkFinding& one : status.findings) ranked[one.verdict].push_back(one);
    std::vector<LinkFinding> sorted;
    for (auto& [verdict, equals] : ranked) std::ranges::move(equals, std::back_inserter(sorted));
    // A verdict such as PAUSED or LAGGING needs no fault.
    if (status.verdict != Verdict::kOk &&
        (sorted.empty() || sorted.front().verdict != status.verdict)) {
        if (sorted.empty()) sorted.push_back({.text = status.cause, .stop = status.stopped_by});
        sorted.front().verdict = status.verdict;
    }
    std::vector<kafka::LinkFinding> distinct;
    std::set<std::pair<std::string_view, std::string_view>> seen;
    for (const LinkFinding& one : sorted) {
        const std::string_view code = one.stop == Cause::kNone ? one.code : name_of(one.stop);
        if (seen.emplace(code, one.topic.empty() ? one.text : one.topic).second)
            distinct.push_back(
                {std::string(code), std::string(name_of(one.verdict)), one.topic, one.text}
            );
    }
    return distinct;
}

void list_findings(const LinkStatus& status, kafka::LinkReport& report) {
    std::vector<kafka::LinkFinding> all = distinct_findings(status);
    std::set<std::string> unlisted_codes;
    for (const kafka::LinkFinding& one : all) unlisted_codes.insert(one.code);
    for (kafka::LinkFinding& one : all) {
        const std::size_t reserved = unlisted_codes.erase(one.code) > 0 ? 0 : unlisted_codes.size();
        if (report.findings.size() + reserved < kMostReportedFindings) {
            report.findings.push_back(std::move(one));
        } else {
            ++report.unlisted_findings;
        }
    }
}

void list_warnings(const LinkStatus& status, kafka::LinkReport& report) {
    constexpr std::size_t kMostWarnings = 10;
    for (const std::string& warning : status.warnings)
        if (report.warnings.size() < kMostWarnings) report.warnings.push_back(warning);
    if (const std::size_t more = status.warnings.size() - report.warnings.size(); more > 0)
        report.warnings.push_back(
            std::to_string(more) + " more warnings are on the mirror's page /links"
        );
    for (const std::string& warning : report.warnings)
        report.warning_codes.push_back(status.code_of_warning(warning));
}

}  // namespace

void LinkStatus::add(LinkFinding finding) {
    if (finding.verdict != Verdict::kOk) verdict = worse(verdict, finding.verdict);
    if (finding.text.empty()) return;
    if (findings.empty() || is_worse_verdict(finding.verdict, verdict_of_cause)) {
        cause = finding.text;
        stopped_by = finding.stop;
        verdict_of_cause = finding.verdict;
    }
    findings.push_back(std::move(finding));
}

kafka::LinkReport report_of(const LinkStatus& status) {
    kafka::LinkReport report;
    report.verdict = name_of(status.verdict);
    report.cause = status.cause;
    report.cause_code = status.cause_code();
    list_findings(status, report);
    list_warnings(status, report);
    for (const TopicStatus& topic : status.topics)
        if (topic.cause.cause == Cause::kTopicDeleted)
            report.missing_topics.push_back(topic.source_topic);
    report.connected = status.connected;
    if (status.role != "consumer") report.bandwidth_limit = status.bandwidth_limit;
    report.throttled = status.throttled;
    report.line_rate = status.line_rate.value_or(-1);
    if (status.catch_up_time) report.catch_up_ms = to_ms(*status.catch_up_time);
    if (status.rights.follow) report.acl_trouble = status.rights.trouble;
    return report;
}

}  // namespace sealane::mirror
