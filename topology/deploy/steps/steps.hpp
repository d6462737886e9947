#pragma once
// The planner: orders the steps that lead from a situation to the file, and leaves pending those
// that would make something worse. It keeps no state, so a plan may be abandoned after any step.

#include "topology/deploy/steps/situation.hpp"

namespace sealane::topology {

enum class StepKind : std::uint8_t {
    kCopyKeys,           // all files of a process whose configuration stays
    kRenewCertificates,  // only the certificates, ahead of the configuration
    kResume,             // starts a broker with the configuration that its host has
    kStart,
    kReload,
    kRestart,
    kRestartSingle,  // of a single broker, for which no moment is better than another
    kRetire,         // stops and disables a process on which nothing depends; its data stays
    kWithdraw,       // the same for a broker that takes part in a cluster that stays
    kAddVoter,
    kRemoveVoter,
    kDrain,
    kUnregister,
    kBeginDissolution,
    kFinishDissolution,
};

struct DeploymentStep {
    StepKind kind = StepKind::kStart;
    std::optional<std::size_t> process = {};  // in Situation::processes
    std::string cluster = {};
    BrokerId broker = kNoBroker;
    BrokerIds awaited = {};  // the step is complete when these brokers have joined the cluster
};

struct PendingChange {
    std::string what;
    std::string why;
};

struct StepPlan {
    std::vector<DeploymentStep> steps;
    std::vector<PendingChange> pending;
    std::vector<std::string> effects;   // on applications and on protection
    std::vector<std::string> refusals;  // if there is one, no step may run
    std::set<std::string> unfinished;   // clusters that still need their applied revision
    std::set<std::string> replaced;     // clusters that keep none of their hosts
    // The clusters whose voters are being changed while the steps run, and still afterwards.
    std::set<std::string> changing_voters;
    std::set<std::string> unsettled_voters;
    // The steps give a cluster its quorum, and only then can the rest be planned.
    bool needs_second_round = false;

    void add(StepKind kind, const Situation& situation, const ProcessFacts& process);
    // The process still gets its certificates.
    void defer(const Situation& situation, const ProcessFacts& process, std::string why);
};

[[nodiscard]] StepPlan plan_steps(const Situation& situation);

// "add broker 4 to the voters of east"
[[nodiscard]] std::string step_text(const Situation& situation, const DeploymentStep& step);

}  // namespace sealane::topology
