#pragma once
// Checks of a store that clusters name as their tier, for `sealane backup init`, `plan` and
// `apply`.

#include "topology/cli/backup/backup_store.hpp"

namespace sealane::topology {

// Fails if the tier has objects, which a new key could not read.
[[nodiscard]] runtime::Task<Status> check_tier_is_empty(
    runtime::World& world, config::StoreAccess store
);
// Tests the credentials, and reports the lifecycle rules that would delete or archive segments.
[[nodiscard]] runtime::Task<Result<ExitCode>> probe_tier_store(
    const CommandContext& context, const ChosenStore& chosen
);
// Fails for such a rule in any tier. Prints a warning for rules that cannot be read. It skips
// stores whose credentials this machine lacks.
[[nodiscard]] runtime::Task<Status> check_tier_lifecycles(
    runtime::World& world, const Topology& topology
);

}  // namespace sealane::topology
