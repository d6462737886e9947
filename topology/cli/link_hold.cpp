#include "topology/cli/link_hold.hpp"

#include "common/kafka/messages/mirror.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/output.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

Task<Result<ExitCode>> release(ClusterSession& session) {
    kafka::AlterMirrorLinkRequest request;
    request.link_name = session.context.invocation.arguments.front();
    request.operation = kafka::kLinkRelease;
    SEALANE_CO_TRY(const auto answer, co_await session.cluster.send_any(request, session.deadline));
    if (answer.error_code != ErrorCode::kNone)
        co_return fail(answer.error_code, answer.error_message.value_or(""));
    note(session.name + " has released link " + request.link_name);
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
