#include "topology/rules/finding.hpp"

#include <algorithm>

namespace sealane::topology {

std::string to_string(const Finding& finding, const std::string& file) {
    std::string text = file;
    if (finding.mark.line > 0) {
        text += ":" + std::to_string(finding.mark.line) + ":" + std::to_string(finding.mark.column);
    }
    text += finding.severity == Severity::kError ? ": error[" : ": warning[";
    text += finding.rule + "]: ";
    if (!finding.where.empty()) text += finding.where + ": ";
    text += finding.what;
    if (!finding.mend.empty()) text += "; " + finding.mend;
    return text;
}

bool has_errors(const Findings& findings) {
    return std::ranges::any_of(findings, [](const Finding& finding) {
        return finding.severity == Severity::kError;
    });
}

}  // namespace sealane::topology
