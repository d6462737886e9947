#pragma once
// sealane link renew: lets a link carry a topic that was deleted and made again at the source.

#include "topology/cli/command.hpp"
#include "topology/links/link_status.hpp"

namespace sealane::topology {

// The command's arguments are the link and the source topic.
[[nodiscard]] runtime::Task<ExitCode> renew_topic(
    CommandContext context, const Topology& topology, const Link& link
);

}  // namespace sealane::topology
