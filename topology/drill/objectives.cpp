#include "topology/drill/drill_run.hpp"

#include <algorithm>

namespace sealane::topology {

bool has_missed_the_fault(const DrillResult& result) {
    const std::optional<Instant>& detected = result.log.times.detected;
    if (result.runs == 1 || result.plan.scope == DrillScope::kProbes || !detected) return false;
    return std::ranges::none_of(result.log.probes, [&](const Probe& probe) {
        return probe.sent < *detected && *detected - probe.sent < result.plan.detection.silence;
    });
}

std::vector<std::string> missed_objectives(const DrillResult& result) {
    std::vector<std::string> missed;
    const DrillFindings& findings = result.findings;
    const Objectives& objectives = result.plan.objectives;
    for (const ReadinessCheck& check : result.checks)
        if (check.verdict == ReadinessCheck::Verdict::kFailed)
            missed.push_back("the check '" + check.name + "' failed: " + check.what);
    if (has_missed_the_fault(result))
        missed.emplace_back(
            "the RPO is unknown, because the drill was interrupted while the primary failed"
        );
    if (result.has_missed_order)
        missed.push_back(
            "the drill was interrupted during the " + std::string(name_of(result.plan.move)) +
            ", and cannot tell its own order from an operator's; run a new drill"
        );
    // Whatever the RPO allows: somebody was promised these records.
    if (!findings.lost.empty())
        missed.push_back(
            std::to_string(findings.lost.size()) + " acknowledged records " +
            (result.log.is_played ? "would have been lost" : "were lost")
        );
    if (result.refused == false)
        missed.push_back(
            result.plan.primary + " accepted a record after " + result.plan.standby +
            " had taken over"
        );
    if (findings.acked < findings.sent)
        missed.push_back(
            std::to_string(findings.sent - findings.acked) + " records were never acknowledged"
        );
    if (findings.reordered != 0)
        missed.push_back(std::to_string(findings.reordered) + " records were reordered");
    if (findings.skipped_by_consumer != 0) {
        missed.push_back(
            std::to_string(findings.skipped_by_consumer) +
            " records were never delivered to the consumer"
        );
    }
    if (objectives.rpo && findings.rpo > *objectives.rpo) {
        missed.push_back(
            "RPO " + std::to_string(to_ms(findings.rpo)) + " ms, objective " +
            std::to_string(to_ms(*objectives.rpo)) + " ms"
        );
    }
    const auto rto = std::max(
        findings.rto_write.value_or(Duration::max()), findings.rto_read.value_or(Duration::max())
    );
    if (objectives.rto && rto > *objectives.rto) {
        missed.push_back(
            "RTO " + std::to_string(to_ms(rto)) + " ms, objective " +
            std::to_string(to_ms(*objectives.rto)) + " ms"
        );
    }
    if (objectives.rto && findings.failback_pause > objectives.rto) {
        missed.push_back(
            "the failback stopped writes for " + std::to_string(to_ms(*findings.failback_pause)) +
            " ms, objective " + std::to_string(to_ms(*objectives.rto)) + " ms"
        );
    }
    return missed;
}

}  // namespace sealane::topology
