#include "topology/drill/drill_verdict.hpp"

#include "common/runtime/task_group.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/drill/drill_run.hpp"
#include "topology/links/mirror_page.hpp"

namespace sealane::topology {
namespace {

constexpr ResponseTimeout kRecordAttemptTimeout{5s};
constexpr const char* kDrillMissed = "objectives missed";

}  // namespace

std::string verdict_key(const std::string& drill) {
    return drill + std::string(audit::kVerdictKeySuffix);
}

std::string copied_verdict_key(const std::string& drill) {
    return drill + std::string(audit::kCopiedVerdictKeySuffix);
}

audit::DrillVerdict drill_verdict(
    const DrillPlan& plan, std::string verdict, std::string reason, WallTime now
) {
    // Moving only the probes does not show that the real topics would move.
    const std::string move =
        std::string(name_of(plan.move)) + (plan.scope == DrillScope::kProbes ? "-of-probes" : "");
    return {
        .drill = plan.probes.topic,
        .subject = plan.subject.empty() ? plan.link : plan.subject,
        .kind = (plan.is_rehearsal ? "rehearsal" : move) +
                std::string(plan.standby_is_far ? kFarDrillSuffix : ""),
        .verdict = std::move(verdict),
        .reason = std::move(reason),
        .version = plan.version,
        .by = plan.by,
        .time = now
    };
}

audit::DrillVerdict final_verdict(const DrillResult& result, WallTime now) {
    if (result.phase == DrillPhase::kAborted)
        return drill_verdict(
            result.plan, "aborted", result.events.empty() ? "" : result.events.back().what, now
        );
    std::string missed;
    for (const std::string& one : missed_objectives(result))
        missed += (missed.empty() ? "" : "; ") + one;
    return drill_verdict(
        result.plan, missed.empty() ? std::string(audit::kDrillPassed) : kDrillMissed, missed, now
    );
}

runtime::Task<Status> record_attempt(
    ClusterPool& pool, DrillPlan plan, audit::DrillVerdict verdict
) {
    runtime::World& world = pool.world();
    const std::string key = verdict.verdict == audit::kDrillStarted
                                ? verdict.drill + std::string(audit::kStartKeySuffix)
                                : verdict_key(verdict.drill);
    std::vector<DrillJournal::Entry> entries{{key, to_json(verdict)}};
    if (ends_before_probes(verdict.verdict)) {
        // Readers list drills by their states, and must not resume this one.
        DrillResult state{plan, {}, {}};
        state.phase = DrillPhase::kAborted;
        state.started_at_ms = verdict.time.ms;
        state.events.push_back({state.log.times.start, verdict.reason});
        entries.emplace_back(verdict.drill, state_json(state));
    }
    Status outcome = fail(ErrorCode::kBadConfig, "neither cluster has an address");
    runtime::TaskGroup writes(world);
    for (const std::string& name : {plan.standby, plan.primary})
        if (const auto cluster = pool.get(name))
            writes.spawn([&, cluster]() -> runtime::Task<void> {
                DrillJournal journal(**cluster);
                const Status written =
                    co_await journal.write(entries, world.now() + kRecordAttemptTimeout);
                if (!outcome) outcome = written;
                co_await journal.stop();
            });
    co_await writes.join();
    co_return outcome;
}

std::string verdict_of_report(const boost::json::value& report) {
    if (!report.is_object()) return "";
    if (const auto* checks = report.get_object().if_contains("checks");
        checks != nullptr && checks->is_array())
        for (const boost::json::value& check : checks->get_array())
            if (check.is_object() &&
                text_of(check.get_object(), "verdict") == name_of(ReadinessCheck::Verdict::kFailed))
                return kDrillMissed;
    return text_of(report.get_object(), "verdict");
}

}  // namespace sealane::topology
