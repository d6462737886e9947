#pragma once
// Plans failovers, switchovers and rejoins. Each next_step() returns a decision, a refusal that
// says what to run instead, or the fact that it needs next. The caller fetches that fact and calls
// it again, so costly facts are read only when they matter. An empty fact has not been fetched.

#include "common/base/result.hpp"
#include "topology/judge/link_facts.hpp"

#include <map>
#include <variant>

namespace sealane::topology {

template <class Fact, class Decision>
using PlanningStep = Result<std::variant<Fact, Decision>>;

// Refuses a link that has no primary to change.
[[nodiscard]] Status check_is_replica(const Link& link);
// Why the source of such a link can neither rejoin nor fail back.
[[nodiscard]] Error lacks_reverse_link(const Link& link);

struct FailoverOptions {
    bool force = false;              // also if the current primary is alive
    bool other_side_is_off = false;  // the operator says so, in place of waiting for a lease
    bool was_waived = false;  // the operator says that the primary continued without its standby
    // --down names the lost primary. An abandonment then needs no other confirmation, while an
    // ordinary failover still waits for a witness that runs.
    bool primary_is_down = false;
};

enum class SourceLife : std::uint8_t {
    kAlive,
    kSilent,  // not long enough to be lost: to be asked again
    kLost,
};

enum class FailoverFact : std::uint8_t { kLaterTakeover, kAbandonment, kSourceLife, kWitness };

struct FailoverFacts {
    LinkStatus state;
    bool source_is_silent = false;
    // Whether the source may have taken over again while the target was away.
    std::optional<bool> may_have_later_takeover = std::nullopt;
    bool has_abandonment_plan = false;  // the source can be abandoned, and will be
    std::optional<SourceLife> source = std::nullopt;
    std::string sign_of_life = {};  // "korea answers"
    std::optional<bool> witness_responds = std::nullopt;
};

// What remains to be done at the target, after any abandonment of the source.
enum class FailoverDecision : std::uint8_t { kOnlyAbandon, kPromote, kResume, kIsPrimary };

// `reverse` is null if the topology has no reverse link.
[[nodiscard]] PlanningStep<FailoverFact, FailoverDecision> next_step(
    const Link& link, const Link* reverse, const FailoverFacts& facts, FailoverOptions options
);

// What must hold before a switchover is ordered.
enum class SwitchoverCheck : std::uint8_t {
    kSourceIsCurrent,
    kTargetIsClose,
    kLogsAreOnline,
    kClientsCanFollow,
    kStaleCopiesExplain,  // the target is not close, and has stale copies that may be deleted
    kKafkaCanBeFenced,
    kSourceCanHandOver,
};

struct SwitchoverFacts {
    LinkStatus state;
    bool source_is_silent = false;
    std::map<SwitchoverCheck, Status> checks = {};
};

struct SwitchoverDecision {
    bool has_begun = false;
    std::int32_t authority_epoch = 0;  // that the target takes
};

[[nodiscard]] PlanningStep<SwitchoverCheck, SwitchoverDecision> next_step(
    const Link& link, const SwitchoverFacts& facts
);

// Decides kTargetIsClose from the link's full status. `dropped_copy` is the advice for the copy of
// a topic that has left the pair, and empty if there is no such copy.
[[nodiscard]] Status judge_closeness(
    const Link& link, const LinkStatus& status, const Result<std::string>& dropped_copy
);

enum class RejoinFact : std::uint8_t { kReverseState, kUnheardAbandonment };

struct RejoinFacts {
    LinkStatus state;
    bool source_is_silent = false;
    std::optional<LinkStatus> reverse_state = std::nullopt;
    // The source was asked whether it has abandoned the target, and `state` shows the result.
    bool knows_of_abandonment = false;
};

enum class RejoinStage : std::uint8_t {
    kNotBegun,
    kTruncating,  // an earlier run has salvaged everything
    kFollows,
};

struct RejoinDecision {
    RejoinStage stage = RejoinStage::kNotBegun;
    Link link;         // from the old primary to the new one
    Link back;         // from the new primary to the old one
    LinkStatus moved;  // of the link that knows where the clusters diverge
    std::int32_t back_epoch = -1;
};

[[nodiscard]] PlanningStep<RejoinFact, RejoinDecision> next_step(
    const Link& link, const Link* reverse, const RejoinFacts& facts
);

}  // namespace sealane::topology
