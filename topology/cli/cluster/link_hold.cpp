#include "topology/cli/cluster/link_hold.hpp"

#include "topology/cli/cluster_session.hpp"
#include "topology/cli/output.hpp"
#include "topology/links/link_release.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

Task<Result<ExitCode>> release(ClusterSession& session) {
    const std::string& link = session.context.invocation.arguments.front();
    SEALANE_CO_CHECK(co_await release_removed_link(session.cluster, link, session.deadline));
    note(session.name + " has released link " + link);
    co_return ExitCode::kOk;
}

}  // namespace

CommandSpec release_command() {
    return cluster_command({
        .words = "release",
        .arguments = "LINK",
        .summary = "Release what this cluster keeps for a removed link",
        .details = "A source cluster keeps unreplicated records beyond their retention, for up to\n"
                   "sealane.mirror.hold.ms, and reports those that expire anyway. Run this command "
                   "for a link that has\n"
                   "been removed for good. It ends the hold and the report, lifts the link's "
                   "lease, and makes a\n"
                   "witness forget the link. A standby may create topics under the link's patterns "
                   "again; its copies stay\n"
                   "read-only until you delete them. A mirror that still runs the link restores "
                   "the hold.",
        .arguments_min = 1,
        .arguments_max = 1,
        .body = release,
    });
}

}  // namespace sealane::topology
