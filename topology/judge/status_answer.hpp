#pragma once
// The three questions of an operator on call: who accepts writes, whether the data is protected,
// and what to do next.

#include "topology/judge/pair_findings.hpp"

namespace sealane::topology {

// Whether a second cluster has the data, from the best answer to the worst.
enum class Protected : std::uint8_t { kYes, kAtRisk, kUnknown, kNo };

struct NextStep {
    int urgency = kNeedsNoAction;  // as in the catalogue
    std::string advice = {};       // empty if there is nothing to do
    std::optional<SuggestedCommand> command = std::nullopt;
};

struct NamedCause {
    std::string name;  // of the pair, link or cluster that has it
    StatusCause cause;
};

// A question that does not apply has an empty text.
struct StatusAnswer {
    std::string name;          // of the pair, link or cluster
    std::string primary = {};  // empty if there is none, or it is unknown
    Writes writes = Writes::kYes;
    std::string writes_text = {};
    Protected protection = Protected::kYes;
    std::string protection_text = {};
    NextStep next = {};
    std::vector<StatusCause> causes = {};
};

// The catalogue's advice with the finding's remedy. It is empty if the finding needs no action.
[[nodiscard]] NextStep step_for(const StatusFinding& cause);

// The findings of the pair and of the link from its primary.
[[nodiscard]] StatusFindings findings_of(const PairStatus& status);

// Fills only the causes and the next step.
[[nodiscard]] StatusAnswer answer_for_findings(std::string name, const StatusFindings& findings);
[[nodiscard]] StatusAnswer answer_for_pair(const PairStatus& status);
// For a link outside a pair, together with its reverse link, which may be null. `primary` is the
// cluster that applications write to, and is empty if there is none.
[[nodiscard]] StatusAnswer answer_for_link(
    const LinkStatus& link, const LinkStatus* reverse, const std::string& primary
);

[[nodiscard]] std::string_view name_of(Protected protection);

}  // namespace sealane::topology
