// sealane cluster decommission, recommission: the controller empties brokers and keeps them empty.

#include "common/client/admin.hpp"
#include "common/client/admin_request.hpp"
#include "common/kafka/messages/configs.hpp"
#include "topology/cli/cluster/cluster_command.hpp"
#include "topology/cli/cluster/reassignment_run.hpp"
#include "topology/cli/output.hpp"
#include "topology/cluster/cluster_reader.hpp"

#include <algorithm>
#include <utility>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::size_t kMostBrokersAtOnce = 1000;

Result<std::set<BrokerId>> registered_brokers_named(
    const ClusterSession& session, const ClusterState& state
) {
    std::set<BrokerId> brokers;
    for (const std::string& text : session.context.invocation.arguments) {
        SEALANE_TRY(const BrokerId id, parse_broker(text));
        if (state.broker(id) == nullptr)
            return fail(ErrorCode::kNotFound, "there is no broker " + text + " in " + session.name);
        brokers.insert(id);
    }
    return brokers;
}

// Admin::alter_configs would ask each broker itself, and a broker that is down must be drained too.
Task<Status> set_draining(ClusterSession& session, std::set<BrokerId> brokers, bool draining) {
    using Operation = client::ConfigChange::Operation;
    kafka::IncrementalAlterConfigsRequest request;
    for (const BrokerId id : brokers) {
        auto& resource = request.resources.emplace_back();
        resource.resource_type = std::to_underlying(client::ConfigResource::Type::kBroker);
        resource.resource_name = std::to_string(id.value);
        resource.configs.push_back(
            {"sealane.broker.drain",
             std::to_underlying(draining ? Operation::kSet : Operation::kDelete),
             "true"}
        );
    }
    const auto judge = [](const auto& answer) {
        return client::all_taken(answer.responses, "sealane.broker.drain");
    };
    SEALANE_CO_CHECK(
        co_await client::ask_anyone(session.cluster, std::move(request), judge, session.deadline)
    );
    co_return Status{};
}

// Refuses if the cluster could not work after these brokers have stopped.
Status check_can_leave(
    const ClusterState& state, const std::set<BrokerId>& leaving, const placement::DiskUsage& disks
) {
    SEALANE_CHECK(plan_balance(state, {.exclude = leaving, .topics = {}}, disks));
    if (!state.quorum) return {};
    const auto& voters = state.quorum->voters;
    const auto staying =
        static_cast<std::size_t>(std::ranges::count_if(voters, [&](const QuorumNode& voter) {
            return !leaving.contains(voter.id);
        }));
    if (staying > voters.size() / 2) return {};
    return fail(
        ErrorCode::kInvalidRequest,
        "without these brokers the metadata quorum would have no majority, so nothing was changed; "
        "first take them out of controller.quorum.bootstrap.servers, and remove their votes with "
        "sealane cluster voter remove"
    );
}

Task<Result<ExitCode>> decommission(ClusterSession& session) {
    SEALANE_CO_TRY(
        ClusterState state,
        co_await read_cluster_state(session.cluster, session.access, session.deadline)
    );
    SEALANE_CO_TRY(const std::set<BrokerId> leaving, registered_brokers_named(session, state));
    const auto disks = co_await read_disks(session.cluster, state, session.deadline);
    SEALANE_CO_CHECK(check_can_leave(state, leaving, disk_usage_of(disks)));
    SEALANE_CO_CHECK(co_await set_draining(session, leaving, true));
    const std::string names = "broker " + id_list({leaving.begin(), leaving.end()});
    Progress progress(session.context.invocation.enabled("quiet"));
    const Instant deadline = patient_deadline(session);
    while (true) {
        // A topic may have been placed on them just before the setting took effect.
        co_await session.context.world.sleep(1s);
        SEALANE_CO_TRY(
            state, co_await read_cluster_state(session.cluster, session.access, deadline)
        );
        std::int64_t left = 0;
        for (const auto& [id, load] : broker_loads(state))
            left += leaving.contains(id) ? load.holds : 0;
        if (left == 0) break;
        const std::string text = std::to_string(left) + " replica(s) are left on " + names;
        const bool interrupted = session.context.interrupted();
        if (interrupted || session.context.world.now() >= deadline) {
            co_return fail(
                interrupted ? ErrorCode::kStopped : ErrorCode::kDeadlineExceeded,
                text + ", and the cluster continues by itself; rerun the command to watch"
            );
        }
        progress.update(text);
    }
    progress.done("no replica is left on " + names);
    note("stop each, then run: sealane cluster remove BROKER " + session.access);
    co_return ExitCode::kOk;
}

Task<Result<ExitCode>> recommission(ClusterSession& session) {
    SEALANE_CO_TRY(
        const ClusterState state,
        co_await read_cluster_state(session.cluster, session.access, session.deadline)
    );
    SEALANE_CO_TRY(const std::set<BrokerId> staying, registered_brokers_named(session, state));
    SEALANE_CO_CHECK(co_await set_draining(session, staying, false));
    note("broker " + id_list({staying.begin(), staying.end()}) + " may get replicas again");
    co_return ExitCode::kOk;
}

}  // namespace

std::vector<CommandSpec> decommission_commands() {
    return {
        cluster_command({
            .words = "decommission",
            .arguments = "BROKER...",
            .summary =
                "Have the controller empty brokers and keep them empty, before they are removed",
            .details = "Unlike drain, this keeps new topics off the brokers, and it continues if "
                       "the command is\n"
                       "interrupted. It changes nothing if too few brokers or voters would remain.",
            .arguments_min = 1,
            .arguments_max = kMostBrokersAtOnce,
            .body = decommission,
        }),
        cluster_command({
            .words = "recommission",
            .arguments = "BROKER...",
            .summary = "Let decommissioned brokers get replicas again",
            .details = "Reassignments that have started still finish. With "
                       "sealane.auto.balance.enable, the brokers get\n"
                       "their share back.",
            .arguments_min = 1,
            .arguments_max = kMostBrokersAtOnce,
            .body = recommission,
        }),
    };
}

}  // namespace sealane::topology
