#pragma once
// sealane link waive

#include "topology/cli/command.hpp"
#include "topology/links/link_lease.hpp"

namespace sealane::topology {

inline constexpr std::string_view kOtherSideIsOff = "other-side-is-off";

// No lease keeps the link's target from writing, so its source goes on only at the operator's word.
[[nodiscard]] Status check_target_is_off(const Invocation& invocation, const Link& link);

[[nodiscard]] runtime::Task<ExitCode> waive(
    CommandContext context, const Topology& topology, const Link& link
);

}  // namespace sealane::topology
