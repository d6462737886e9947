#include "topology/judge/status_finding.hpp"

#include <algorithm>
#include <set>

namespace sealane::topology {
namespace {

// A fault of one cluster does not explain a finding about another cluster.
const StatusFinding& root_cause_of(const StatusFinding& finding, const StatusFindings& all) {
    for (const FindingKind kind : finding.row().explained_by) {
        const StatusFinding* cause = first_finding(all, kind);
        if (cause != nullptr && !cause->subject.empty())
            cause = first_finding(all, kind, finding.subject);
        if (cause != nullptr) return root_cause_of(*cause, all);
    }
    // Both links of a pair, and both of its clusters, may report the same fault.
    const bool may_repeat =
        finding.kind == FindingKind::kClusterUnreachable ||
        finding.kind == FindingKind::kClusterRefuses || finding.kind == FindingKind::kMirrorDown ||
        finding.kind == FindingKind::kNoContact || finding.kind == FindingKind::kNoWitnessContact ||
        finding.kind == FindingKind::kNoPrimary;
    return may_repeat ? *first_finding(all, finding.kind, finding.subject) : finding;
}

}  // namespace

const StatusFinding* first_finding(
    const StatusFindings& findings, FindingKind kind, std::string_view subject
) {
    const auto found = std::ranges::find_if(findings, [&](const StatusFinding& one) {
        return one.kind == kind && (subject.empty() || one.subject == subject);
    });
    return found == findings.end() ? nullptr : &*found;
}

StatusFindings with_warnings(StatusFindings findings, const std::vector<std::string>& warnings) {
    std::set<std::string> known;
    for (const StatusFinding& one : findings) known.insert(one.text);
    for (const std::string& warning : warnings)
        if (!known.contains(warning)) findings.push_back({FindingKind::kOtherWarning, "", warning});
    return findings;
}

std::vector<StatusCause> causes_among(const StatusFindings& findings) {
    std::vector<std::optional<std::set<FindingKind>>> symptoms(findings.size());
    for (const StatusFinding& one : findings) {
        if (one.row().level == FindingLevel::kInfo) continue;
        const StatusFinding& root = root_cause_of(one, findings);
        auto& of_root = symptoms.at(static_cast<std::size_t>(&root - findings.data()));
        if (!of_root) of_root.emplace();
        if (one.kind != root.kind) of_root->insert(one.kind);
    }
    std::vector<StatusCause> causes;
    for (int urgency = 0; urgency <= kNeedsNoAction; ++urgency)
        for (std::size_t i = 0; i < findings.size(); ++i)
            if (symptoms[i] && findings[i].row().urgency == urgency)
                causes.push_back({findings[i], {symptoms[i]->begin(), symptoms[i]->end()}});
    return causes;
}

}  // namespace sealane::topology
