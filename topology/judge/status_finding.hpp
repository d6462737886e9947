#pragma once
// One fact about a link or a pair that an operator should know. Decisions use its kind, subject and
// remedy, and never its text.

#include "topology/base/suggested_command.hpp"
#include "topology/judge/catalogue.hpp"

namespace sealane::topology {

struct StatusFinding {
    FindingKind kind = FindingKind::kNote;
    std::string subject = {};  // a cluster, topic or partition; empty for the whole link or pair
    std::string text = {};     // empty if the catalogue's meaning says it all
    std::optional<SuggestedCommand> remedy = std::nullopt;  // never taken from a mirror's text
    bool is_unchecked = false;  // the text names a check that could not be made

    [[nodiscard]] const CatalogueRow& row() const { return catalogue_row(kind); }
    [[nodiscard]] bool is_fault() const { return row().level <= FindingLevel::kRisk; }
};
using StatusFindings = std::vector<StatusFinding>;

inline constexpr const char* kReplicationFactorSubject = "the replication factor";

// Returns the first finding of that kind, or null. An empty `subject` matches any.
[[nodiscard]] const StatusFinding* first_finding(
    const StatusFindings& findings, FindingKind kind, std::string_view subject = {}
);

// Adds the warnings that have no finding of their own, such as those of a mirror.
[[nodiscard]] StatusFindings with_warnings(
    StatusFindings findings, const std::vector<std::string>& warnings
);

struct StatusCause {
    StatusFinding finding;
    std::vector<FindingKind> symptoms = {};
};

// Groups the findings by their cause, with the most urgent first. Every fault and warning is a
// cause or a symptom of one.
[[nodiscard]] std::vector<StatusCause> causes_among(const StatusFindings& findings);

}  // namespace sealane::topology
