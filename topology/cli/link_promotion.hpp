#pragma once
// sealane link promote: opens what the link has carried, and says what it has not.

#include "topology/cli/command.hpp"
#include "topology/links/link_status.hpp"

#include <boost/json/object.hpp>

namespace sealane::topology {

[[nodiscard]] runtime::Task<ExitCode> promote_link(
    CommandContext context, const Topology& topology, const Link& link
);

// What the target answered to a change of a link's state.
[[nodiscard]] std::string altered_text(
    const Link& link, const kafka::AlterMirrorLinkResponse& answer
);
[[nodiscard]] boost::json::object altered_json(
    const Link& link, const kafka::AlterMirrorLinkResponse& answer
);

}  // namespace sealane::topology
