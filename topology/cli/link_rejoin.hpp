#pragma once
// sealane link rejoin: the old source of a link becomes the standby. Keeps what only it has, then
// lets it follow the new writer over the link that leads back; only the difference is copied.

#include "topology/cli/command.hpp"
#include "topology/links/link_status.hpp"

namespace sealane::topology {

[[nodiscard]] runtime::Task<ExitCode> rejoin(
    CommandContext context, const Topology& topology, const Link& link
);

// The same without a question, as the end of a switchover. Refused where records would be cut.
[[nodiscard]] runtime::Task<Status> follow_planned(
    CommandContext context, ClusterPool& pool, const Link& link, const Link& back
);

}  // namespace sealane::topology
