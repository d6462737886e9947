#pragma once
// Every change of a cluster's role.
//
// A  The authority epoch never falls.
// B  A target becomes the primary only in an epoch of its own, and follows only in one of the
// source. C  Repeating an event changes nothing, so every command can be rerun.

#include "common/base/result.hpp"
#include "common/failover/role.hpp"

#include <optional>
#include <string_view>

namespace sealane::failover {

struct Event {
    enum class Kind : std::uint8_t {
        // At the link's target.
        kSwitchOver,
        kCaughtUp,  // it has the last records of the switchover in `epoch`
        kAbort,     // the switchover in `epoch`; without an epoch, any switchover
        kFailOver,  // by an operator or by the witness's grant
        kAbortFailover,
        kDetach,
        kLogsReady,  // all leaders have opened or truncated their logs
        kAbandoned,  // the source has continued in `epoch`
        kRejoin,
        // At the link's source.
        kHandOver,  // a switchover has begun in `epoch`
        kReplaced,  // the target has taken over in `epoch`
        kResume,    // the source continues in `epoch`
    };
    Kind kind = Kind::kSwitchOver;
    std::optional<AuthorityEpoch> epoch = std::nullopt;
};

// Returns the next role. Refuses with kFencedStateEpoch if the event is outdated, and with
// kInvalidRequest if the role does not allow it.
[[nodiscard]] Result<Role> transition(Role role, Event event);

[[nodiscard]] std::string_view name_of(Role::Kind role);
[[nodiscard]] std::string_view name_of(Event::Kind event);

}  // namespace sealane::failover
