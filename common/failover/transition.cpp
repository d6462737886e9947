#include "common/failover/transition.hpp"

#include "common/base/assert.hpp"
#include "common/base/text.hpp"

#include <algorithm>
#include <array>

namespace sealane::failover {

namespace {

using Is = Role::Kind;
using On = Event::Kind;

enum class EpochRule : std::uint8_t {
    kSame,
    kOfSource,
    kNextOfTarget,
    kLater,  // the event's epoch, which must be higher than the role's
    kSameOrLater,
};

struct TransitionRow {
    Is from;
    On event;
    Is to;
    EpochRule epoch;
};

constexpr auto kTransitions = std::to_array<TransitionRow>({
    {Is::kStandby, On::kSwitchOver, Is::kCatchingUp, EpochRule::kNextOfTarget},
    {Is::kStandby, On::kAbort, Is::kStandby, EpochRule::kSame},
    {Is::kStandby, On::kFailOver, Is::kTakingOver, EpochRule::kNextOfTarget},
    {Is::kStandby, On::kDetach, Is::kDetaching, EpochRule::kSame},
    {Is::kStandby, On::kRejoin, Is::kRejoining, EpochRule::kSame},
    {Is::kCatchingUp, On::kSwitchOver, Is::kCatchingUp, EpochRule::kSame},
    {Is::kCatchingUp, On::kCaughtUp, Is::kTakingOver, EpochRule::kSame},
    {Is::kCatchingUp, On::kAbort, Is::kStandby, EpochRule::kOfSource},
    // The source still acknowledges records in the epoch of a switchover.
    {Is::kCatchingUp, On::kFailOver, Is::kTakingOver, EpochRule::kNextOfTarget},
    {Is::kTakingOver, On::kSwitchOver, Is::kTakingOver, EpochRule::kSame},
    {Is::kTakingOver, On::kCaughtUp, Is::kTakingOver, EpochRule::kSame},
    {Is::kTakingOver, On::kFailOver, Is::kTakingOver, EpochRule::kSame},
    {Is::kTakingOver, On::kAbortFailover, Is::kStandby, EpochRule::kOfSource},
    {Is::kTakingOver, On::kDetach, Is::kTakingOver, EpochRule::kSame},
    {Is::kTakingOver, On::kLogsReady, Is::kPrimary, EpochRule::kSame},
    {Is::kPrimary, On::kSwitchOver, Is::kPrimary, EpochRule::kSame},
    {Is::kPrimary, On::kCaughtUp, Is::kPrimary, EpochRule::kSame},
    {Is::kPrimary, On::kFailOver, Is::kPrimary, EpochRule::kSame},
    {Is::kPrimary, On::kDetach, Is::kPrimary, EpochRule::kSame},
    {Is::kPrimary, On::kAbandoned, Is::kFenced, EpochRule::kLater},
    {Is::kPrimary, On::kHandOver, Is::kHandingOver, EpochRule::kLater},
    {Is::kPrimary, On::kReplaced, Is::kFenced, EpochRule::kLater},
    {Is::kPrimary, On::kResume, Is::kPrimary, EpochRule::kLater},
    {Is::kHandingOver, On::kHandOver, Is::kHandingOver, EpochRule::kLater},
    {Is::kHandingOver, On::kReplaced, Is::kFenced, EpochRule::kSameOrLater},
    {Is::kHandingOver, On::kResume, Is::kPrimary, EpochRule::kLater},
    {Is::kFenced, On::kCaughtUp, Is::kFenced, EpochRule::kSame},
    {Is::kFenced, On::kFailOver, Is::kTakingOver, EpochRule::kNextOfTarget},
    {Is::kFenced, On::kAbandoned, Is::kFenced, EpochRule::kLater},
    {Is::kFenced, On::kRejoin, Is::kRejoining, EpochRule::kOfSource},
    // The source has become the primary again over the reverse link, which leaves this record as it
    // is.
    {Is::kFenced, On::kHandOver, Is::kHandingOver, EpochRule::kLater},
    {Is::kFenced, On::kReplaced, Is::kFenced, EpochRule::kLater},
    {Is::kFenced, On::kResume, Is::kPrimary, EpochRule::kLater},
    {Is::kRejoining, On::kRejoin, Is::kRejoining, EpochRule::kSame},
    {Is::kRejoining, On::kLogsReady, Is::kStandby, EpochRule::kSame},
    {Is::kDetaching, On::kDetach, Is::kDetaching, EpochRule::kSame},
    {Is::kDetaching, On::kFailOver, Is::kTakingOver, EpochRule::kNextOfTarget},
    {Is::kDetaching, On::kLogsReady, Is::kDetached, EpochRule::kSame},
    {Is::kDetached, On::kDetach, Is::kDetached, EpochRule::kSame},
    {Is::kDetached, On::kFailOver, Is::kPrimary, EpochRule::kNextOfTarget},
    {Is::kDetached, On::kAbandoned, Is::kFenced, EpochRule::kLater},
});

// Returns no epoch if the event is outdated.
std::optional<AuthorityEpoch> epoch_after(EpochRule rule, AuthorityEpoch now, const Event& event) {
    const AuthorityEpoch named = event.epoch.value_or(now);
    if (rule == EpochRule::kLater) return named > now ? std::optional(named) : std::nullopt;
    if (rule == EpochRule::kSameOrLater) return named >= now ? std::optional(named) : std::nullopt;
    if (named != now) return std::nullopt;
    if (rule == EpochRule::kSame) return now;
    return rule == EpochRule::kOfSource ? now.of_source() : now.next_of_target();
}

bool names_epoch_of_wrong_cluster(const Event& event) {
    if (!event.epoch || event.kind == On::kAbort || event.kind == On::kCaughtUp) return false;
    return event.epoch->source_writes() !=
           (event.kind == On::kAbandoned || event.kind == On::kResume);
}

}  // namespace

Result<Role> transition(Role role, Event event) {
    if (names_epoch_of_wrong_cluster(event))
        return fail(
            ErrorCode::kInvalidRequest,
            "even authority epochs are the source's, odd ones the target's"
        );
    if (role.epoch.value > INT32_MAX - 2)
        return fail(ErrorCode::kInvalidRequest, "the link has used up its authority epochs");
    if (role.kind == Is::kStandby && event.kind == On::kCaughtUp)
        return fail(ErrorCode::kFencedStateEpoch, "the switchover was aborted");
    const auto* const row = std::ranges::find_if(kTransitions, [&](const TransitionRow& one) {
        return one.from == role.kind && one.event == event.kind;
    });
    if (row == kTransitions.end())
        return fail(
            ErrorCode::kInvalidRequest,
            concat("the cluster is ", name_of(role.kind), ", so it cannot ", name_of(event.kind))
        );
    const auto epoch = epoch_after(row->epoch, role.epoch, event);
    if (!epoch)
        return fail(
            ErrorCode::kFencedStateEpoch,
            concat("the request is outdated: the authority epoch is ", role.epoch.value)
        );
    SEALANE_ASSERT(*epoch >= role.epoch);
    SEALANE_ASSERT(event.kind != On::kFailOver || row->to == role.kind || epoch->target_writes());
    SEALANE_ASSERT(role.kind != Is::kFenced || row->to != Is::kPrimary || *epoch > role.epoch);
    return Role{row->to, *epoch};
}

std::string_view name_of(Role::Kind role) {
    constexpr std::array<std::string_view, 9> kNames{
        "the standby",
        "catching up",
        "taking over",
        "the primary",
        "handing over",
        "fenced",
        "rejoining",
        "detaching",
        "detached"
    };
    return kNames.at(static_cast<std::size_t>(role));
}

std::string_view name_of(Event::Kind event) {
    constexpr std::array<std::string_view, 12> kNames{
        "switch over",
        "finish a switchover",
        "abort a switchover",
        "fail over",
        "abort a failover",
        "detach",
        "open its logs",
        "be abandoned",
        "rejoin",
        "hand over",
        "be replaced",
        "resume"
    };
    return kNames.at(static_cast<std::size_t>(event));
}

}  // namespace sealane::failover
