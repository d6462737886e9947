#pragma once
// FailoverWatch: passes messages between a link's target and its witness. It brings the target the
// witness's consent to an operator's failover. For a pair it also reports the witness's verdict
// regularly, and begins the failover that the witness grants. It decides nothing and keeps nothing,
// so every mirror of the target runs one.

#include "common/failover/rejoin_plan.hpp"
#include "common/runtime/task_group.hpp"
#include "mirror/witness/witness_call.hpp"

#include <string>

namespace sealane::mirror {

class FailoverWatch {
 public:
    explicit FailoverWatch(HalfContext& context);

    [[nodiscard]] runtime::Task<void> loop(runtime::TaskGroup& tasks);
    // Shown by `sealane pair status`. Empty: there is none.
    void set_rejoin_outcome(const Status& outcome) {
        watch_.rejoin_problem = outcome ? "" : outcome.error().to_string();
        watch_.rejoin_error = outcome ? ErrorCode::kNone : outcome.error().code();
    }
    void set_rejoin_phase(failover::RejoinPhase phase) {
        watch_.rejoin_phase = std::to_underlying(phase);
    }

 private:
    [[nodiscard]] runtime::Task<void> watch_link();
    [[nodiscard]] runtime::Task<void> watch_pair();
    // Tells the witness the epoch of a target that has nothing to claim.
    [[nodiscard]] runtime::Task<void> announce(kafka::StandbyReport report);
    [[nodiscard]] runtime::Task<void> ask_for_consent(
        kafka::StandbyClaim claim, kafka::StandbyMemory memory
    );
    [[nodiscard]] runtime::Task<void> take_over(kafka::FailoverGrant grant);
    [[nodiscard]] runtime::Task<bool> bring_consent(std::int32_t epoch, kafka::FailoverGrant grant);
    [[nodiscard]] Instant soon() const;

    HalfContext& context_;
    runtime::Log log_;
    WitnessCall witness_;
    kafka::MirrorWatch watch_;  // for the next call of the target
    Instant next_witness_call_;
    Instant next_announcement_;
    std::string refusal_;  // as it was logged last
};

}  // namespace sealane::mirror
