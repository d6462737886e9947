#pragma once
// `sealane link renew`: accepts a source or a topic that was replaced or restored.

#include "topology/cli/recovery/link_session.hpp"

namespace sealane::topology {

[[nodiscard]] runtime::Task<Result<ExitCode>> renew_link(const LinkSession& session);

}  // namespace sealane::topology
