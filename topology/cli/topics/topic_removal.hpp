#pragma once
// sealane topic trim and delete: they show what is lost, and ask.

#include "topology/cli/cluster_session.hpp"

namespace sealane::topology {

[[nodiscard]] runtime::Task<Result<ExitCode>> trim_topic(ClusterSession& session);
[[nodiscard]] runtime::Task<Result<ExitCode>> delete_topics(ClusterSession& session);

}  // namespace sealane::topology
