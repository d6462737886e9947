#include "topology/judge/failed_requests.hpp"

namespace sealane::topology {

bool refuses_operator(const Error& error) {
    const ErrorCode code = error.code();
    return code == ErrorCode::kTlsFailed || code == ErrorCode::kPermissionDenied ||
           code == ErrorCode::kSaslAuthenticationFailed ||
           code == ErrorCode::kClusterAuthorizationFailed;
}

std::string failed_contact_text(const Error& error) {
    return refuses_operator(error) ? "refuses the operator" : "does not respond";
}

std::string restored_contact_text(const Error& error) {
    return refuses_operator(error) ? "accepts the operator" : "responds";
}

std::string refusal_remark(const Error* refusal) {
    return refusal != nullptr ? " (" + refusal->to_string() + ")" : "";
}

bool rules_out_check(const Error& error) {
    const ErrorCode code = error.code();
    return code == ErrorCode::kTopicAuthorizationFailed ||
           code == ErrorCode::kClusterAuthorizationFailed || code == ErrorCode::kUnsupportedVersion;
}

StatusFinding failed_request(const Survey& survey, const std::string& cluster, std::string text) {
    FindingKind kind = FindingKind::kCheckFailed;
    if (survey.silence(cluster) != nullptr) kind = FindingKind::kClusterUnreachable;
    if (survey.refusal(cluster) != nullptr) kind = FindingKind::kClusterRefuses;
    return {kind, cluster, std::move(text)};
}

StatusFinding failed_check(const std::string& question, const Error& error) {
    StatusFinding finding = unchecked_warning(question, error);
    if (!rules_out_check(error)) finding.kind = FindingKind::kCheckFailed;
    return finding;
}

StatusFinding unchecked_warning(const std::string& question, const Error& error) {
    return {
        FindingKind::kOtherWarning,
        "",
        "it is unknown whether " + question + ": " + error.to_string(),
        std::nullopt,
        true
    };
}

void add_failure(StatusFinding failure, LinkStatus& status) {
    using enum FindingKind;
    for (const FindingKind kind : {kClusterUnreachable, kClusterRefuses, kCheckFailed})
        if (first_finding(status.findings, kind, failure.subject) != nullptr) return;
    status.add(std::move(failure));
}

}  // namespace sealane::topology
