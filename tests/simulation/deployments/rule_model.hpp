#pragma once
// What the record rules of a drawn file mean, as the manual describes them.

#include "tests/simulation/deployments/judge.hpp"

namespace sealane::simulation::deployments {

// What a consumer at `place` must get for a record of a site. Empty if the record must not be
// there.
[[nodiscard]] std::optional<SeenRecord> expected_at(
    const Layout& layout, const Place& place, SeenRecord record
);

}  // namespace sealane::simulation::deployments
