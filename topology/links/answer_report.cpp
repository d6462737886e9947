#include "topology/links/answer_report.hpp"

#include "common/base/text.hpp"
#include "topology/judge/topology_answers.hpp"

#include <algorithm>
#include <array>
#include <map>

namespace sealane::topology {
namespace {

constexpr std::size_t kMostOfOneKind = 3;

std::string finding_sentence(const StatusFinding& finding) {
    if (finding.text.empty()) return std::string(finding.row().meaning);
    if (finding.kind == FindingKind::kWitnessUnreachable)
        return finding.subject + " does not answer, so " + finding.text;
    return (finding.kind == FindingKind::kPaused ? "the replication was paused " : "") +
           finding.text;
}

std::vector<std::string> cause_lines(const std::vector<StatusCause>& causes) {
    std::vector<std::string> lines;
    std::map<FindingKind, std::size_t> counts;
    for (const auto& [finding, symptoms] : causes) {
        if (finding.kind != FindingKind::kOtherWarning && ++counts[finding.kind] > kMostOfOneKind)
            continue;
        std::string codes(finding.row().code);
        for (const FindingKind kind : symptoms)
            codes += concat(kind == symptoms.front() ? "; hence " : ", ", catalogue_row(kind).code);
        lines.push_back(
            finding.kind == FindingKind::kOtherWarning
                ? "warning: " + finding.text
                : finding_sentence(finding) + " [" + codes + "]"
        );
    }
    for (const auto& [kind, count] : counts)
        if (count > kMostOfOneKind)
            lines.push_back(concat(
                count - kMostOfOneKind,
                " more, which --output=json lists [",
                catalogue_row(kind).code,
                "]"
            ));
    return lines;
}

// Words the worst answers to one question. `labels` has a word for each grade.
template <class Grade>
std::string worst_answer_line(
    const std::vector<StatusAnswer>& answers,
    Grade StatusAnswer::* grade,
    std::string StatusAnswer::* text,
    const std::vector<std::string>& labels
) {
    std::map<Grade, std::vector<const StatusAnswer*>> by_grade;
    for (const StatusAnswer& one : answers)
        if (!(one.*text).empty()) by_grade[one.*grade].push_back(&one);
    if (by_grade.empty()) return "not checked";
    const auto& [worst, named] = *by_grade.rbegin();
    const bool is_alone = by_grade.size() == 1 && named.size() == 1;
    std::string line = labels.at(static_cast<std::size_t>(worst));
    for (std::size_t i = 0; i < std::min(named.size(), kMostOfOneKind); ++i)
        line += (i == 0 ? ", " : "; ") + named[i]->*text +
                (is_alone ? "" : " (" + named[i]->name + ")");
    if (named.size() > kMostOfOneKind)
        line += concat("; and ", named.size() - kMostOfOneKind, " more");
    for (const auto& [other, rest] : by_grade)
        if (other != worst)
            line += concat(
                "; ",
                labels.at(static_cast<std::size_t>(other)),
                " for ",
                rest.front()->name,
                rest.size() == 1 ? "" : concat(" and ", rest.size() - 1, " more")
            );
    return line;
}

boost::json::value command_or_null(const std::optional<SuggestedCommand>& command) {
    return command ? boost::json::value(command->text()) : boost::json::value();
}

}  // namespace

std::string writes_answer_text(const std::vector<StatusAnswer>& answers) {
    return worst_answer_line(
        answers,
        &StatusAnswer::writes,
        &StatusAnswer::writes_text,
        {"yes", "UNKNOWN", "PARTLY", "NO", "SPLIT BRAIN"}
    );
}

std::string protection_answer_text(const std::vector<StatusAnswer>& answers) {
    return worst_answer_line(
        answers,
        &StatusAnswer::protection,
        &StatusAnswer::protection_text,
        {"yes", "AT RISK", "UNKNOWN", "NO"}
    );
}

std::string answers_text(const std::vector<StatusAnswer>& answers) {
    if (answers.empty()) return "";
    const NextStep next = most_urgent_step(answers);
    std::string text = "Writes:    " + writes_answer_text(answers);
    text += "\nProtected: " + protection_answer_text(answers);
    text += "\nNext:      " + (next.advice.empty() ? "nothing to do" : next.advice) +
            (next.command ? ": " + next.command->text() : "") + "\n\n";
    std::string lines;
    std::set<std::string> unreachable;
    for (const StatusAnswer& answer : answers) {
        // A lost cluster gets one line, however many links it has.
        std::vector<StatusCause> causes;
        for (const StatusCause& one : answer.causes)
            if (one.finding.kind != FindingKind::kClusterUnreachable ||
                unreachable.insert(one.finding.subject).second)
                causes.push_back(one);
        for (const std::string& line : cause_lines(causes))
            lines += answer.name + ": " + line + "\n";
    }
    return text + lines + (lines.empty() ? "" : "\n");
}

std::vector<std::string> further_faults(const LinkStatus& link, const StatusFindings& related) {
    std::set<std::string> unshown;
    for (const StatusFinding& one : link.findings)
        if (one.is_fault() && !link.cause.contains(one.text)) unshown.insert(one.text);
    std::vector<StatusCause> causes = causes_among(related);
    std::erase_if(causes, [&unshown](const StatusCause& one) {
        return !unshown.contains(one.finding.text);
    });
    return cause_lines(causes);
}

boost::json::array status_findings_json(const StatusFindings& findings) {
    boost::json::array rows;
    for (const StatusFinding& one : findings)
        rows.push_back(boost::json::object{
            {"code", one.row().code},
            {"level", name_of(one.row().level)},
            {"subject", one.subject},
            {"text", finding_sentence(one)},
            {"remedy", command_or_null(one.remedy)}
        });
    return rows;
}

boost::json::object status_answer_json(const StatusAnswer& answer) {
    return {
        {"writes", name_of(answer.writes)},
        {"protected", name_of(answer.protection)},
        {"next", answer.next.advice},
        {"command", command_or_null(answer.next.command)}
    };
}

}  // namespace sealane::topology
