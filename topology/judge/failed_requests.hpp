#pragma once
// The findings for the parts of a survey that are errors.

#include "topology/judge/survey.hpp"

namespace sealane::topology {

// Whether a connection has failed although the cluster runs, as with an expired certificate.
[[nodiscard]] bool refuses_operator(const Error& error);
// Continues the name of a cluster that the operator has failed to contact with this error.
[[nodiscard]] std::string failed_contact_text(const Error& error);
// Continues the same name in "rerun this command when NAME".
[[nodiscard]] std::string restored_contact_text(const Error& error);
// Continues "NAME responds" with the refusal in parentheses. It is empty without a refusal.
[[nodiscard]] std::string refusal_remark(const Error* refusal);
// Whether the operator lacks an ACL for a check, or the cluster is too old for it.
[[nodiscard]] bool rules_out_check(const Error& error);

// For a request on which the role or the lag of `cluster` depends.
[[nodiscard]] StatusFinding failed_request(
    const Survey& survey, const std::string& cluster, std::string text
);
// For any other check. `question` continues "it is unknown whether ". It is a warning if the check
// is ruled out.
[[nodiscard]] StatusFinding failed_check(const std::string& question, const Error& error);
// For a check whose worst outcome is a warning.
[[nodiscard]] StatusFinding unchecked_warning(const std::string& question, const Error& error);

// Adds one of these, unless a lost cluster or another failed request explains it.
void add_failure(StatusFinding failure, LinkStatus& status);

}  // namespace sealane::topology
