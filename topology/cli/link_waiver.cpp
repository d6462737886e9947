#include "topology/cli/link_waiver.hpp"

#include "topology/cli/cluster_session.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/question.hpp"
#include "topology/cli/topology_source.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

Task<Result<ExitCode>> ask_and_waive(CommandContext context, ClusterPool& pool, const Link& link) {
    const std::string& from = link.from.value;
    const std::string& to = link.to.value;
    if (!link.lease)
        co_return fail(
            ErrorCode::kInvalidRequest,
            "link " + link.name.value + " has no lease: its on_isolation is write"
        );
    note(
        "Clients of " + from + " will write without a lease until " + to + " is heard again.\nIf " +
        to + " is only cut off and somebody fails over to it, both clusters take writes."
    );
    if (const auto end =
            co_await confirm(context, "Is " + to + " off?", waive_command(link) + " --yes"))
        co_return *end;
    SEALANE_CO_TRY(const Instant deadline, command_deadline(context));
    SEALANE_CO_CHECK(co_await waive_lease(pool, link, deadline));
    if (context.invocation.json()) {
        print_json(boost::json::object{{"link", link.name.value}, {"lease", "waived"}});
    } else {
        print(from + " needs no lease until " + to + " is back\n");
    }
    co_return ExitCode::kOk;
}

}  // namespace

Task<ExitCode> waive(CommandContext context, const Topology& topology, const Link& link) {
    ClusterPool pool = open_pool(context, topology);
    const auto code = co_await ask_and_waive(context, pool, link);
    co_await pool.stop();
    co_return code ? *code : refused(code.error());
}

Status check_target_is_off(const Invocation& invocation, const Link& link) {
    if (!link.lease || invocation.enabled(kOtherSideIsOff)) return {};
    return fail(
        ErrorCode::kPolicyViolation,
        link.to.value +
            " may be taking writes, and no lease stops it; make sure that it is off, and say so "
            "with --other-side-is-off"
    );
}

}  // namespace sealane::topology
