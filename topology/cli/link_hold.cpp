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
    note(session.name + " keeps nothing for link " + request.link_name + " any more");
    co_return ExitCode::kOk;
}

}  // namespace

CommandSpec release_command() {
    return cluster_command({
        .words = "release",
        .arguments = "LINK",
        .summary = "Keep nothing for a link any more that this cluster is the source of",
        .details = "A cluster keeps what links have not carried longer than retention says "
                   "(sealane.mirror.hold.ms),\n"
                   "and reports what expired all the same. For a link that is gone for good, this "
                   "ends both.\n"
                   "Clients need its lease no more, and a witness forgets it.\n"
                   "A mirror that still runs has it kept again.",
        .arguments_min = 1,
        .arguments_max = 1,
        .body = release,
    });
}

}  // namespace sealane::topology
