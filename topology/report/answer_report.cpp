#include "topology/report/answer_report.hpp"

#include "common/base/text.hpp"

#include <algorithm>
#include <map>

namespace sealane::topology {
namespace {

constexpr std::size_t kMostOfOneKind = 5;

std::string finding_sentence(const StatusFinding& finding) {
    if (finding.text.empty()) return std::string(finding.row().meaning);
    if (finding.kind == FindingKind::kWitnessUnreachable)
        return finding.subject + " does not answer, so " + finding.text;
    return (finding.kind == FindingKind::kPaused ? "the replication was paused " : "") +
           finding.text;
}

boost::json::value command_or_null(const std::optional<SuggestedCommand>& command) {
    return command ? boost::json::value(command->text()) : boost::json::value();
}

std::vector<NamedCause> unshown_causes(
    const std::string& name, const LinkStatus& link, const StatusFindings& related
) {
    std::set<std::string> unshown;
    for (const StatusFinding& one : link.findings)
        if (one.is_fault() && !link.cause.contains(one.text)) unshown.insert(one.text);
    std::vector<NamedCause> causes;
    for (const StatusCause& one : causes_among(related))
        if (unshown.contains(one.finding.text)) causes.push_back({name, one});
    return causes;
}

}  // namespace

std::vector<std::string> cause_lines(const std::vector<NamedCause>& causes) {
    std::vector<std::string> lines;
    std::map<FindingKind, std::size_t> counts;
    for (const auto& [name, cause] : causes) {
        const auto& [finding, symptoms] = cause;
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
        if (!name.empty()) lines.back().insert(0, name + ": ");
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

std::vector<std::string> further_faults(const LinkStatus& link, const StatusFindings& related) {
    return cause_lines(unshown_causes("", link, related));
}

std::vector<std::string> further_faults(const std::vector<LinkStatus>& links) {
    std::vector<NamedCause> causes;
    for (const LinkStatus& link : links)
        for (NamedCause& one : unshown_causes(link.link, link, link.findings))
            causes.push_back(std::move(one));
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
