// sealane cluster remove, voter add, voter remove: who belongs to a cluster.

#include "common/client/admin_cluster.hpp"
#include "topology/cli/cluster/cluster_command.hpp"
#include "topology/cli/output.hpp"
#include "topology/cluster/cluster_reader.hpp"
#include "topology/cluster/reassignment.hpp"
#include "topology/cluster/voter_admission.hpp"

#include <algorithm>
#include <charconv>

namespace sealane::topology {
namespace {

using runtime::Task;

Result<QuorumState> known_quorum(const ClusterState& state) {
    if (state.quorum) return *state.quorum;
    if (state.quorum_error.empty())
        return fail(ErrorCode::kUnsupportedVersion, "this cluster has no metadata quorum");
    return fail(
        ErrorCode::kRequestTimedOut,
        "the metadata quorum does not answer: " + state.quorum_error +
            "; a majority of its voters must run"
    );
}

Task<Status> take_vote_away(ClusterSession& session, const ClusterState& state, BrokerId broker) {
    SEALANE_CO_TRY(const QuorumState quorum, known_quorum(state));
    const std::string name = std::to_string(broker.value);
    const QuorumNode* voter = quorum.voter(broker);
    if (voter == nullptr)
        co_return fail(ErrorCode::kVoterNotFound, "broker " + name + " is not a voter");
    if (quorum.voters.size() == 1)
        co_return fail(ErrorCode::kInvalidRequest, "broker " + name + " is the only voter");
    client::ClusterAdmin admin(session.cluster);
    SEALANE_CO_CHECK(co_await admin.remove_voter(broker, voter->directory, session.deadline));
    note(
        "broker " + name + " is no longer a voter; " + std::to_string(quorum.voters.size() - 1) +
        " voter(s) are left"
    );
    co_return Status{};
}

// A broker that still lives would come back at once.
Task<Result<ClusterState>> await_end(
    ClusterSession& session, ClusterState state, BrokerId broker, Progress& progress
) {
    constexpr Duration kLonger = std::chrono::seconds(10);  // than sessions usually last
    const Instant limit = std::min(session.deadline, session.context.world.now() + kLonger);
    while (true) {
        const ClusterBroker* found = state.broker(broker);
        if (found == nullptr || found->fenced) co_return state;
        const std::string name = "broker " + std::to_string(broker.value);
        if (session.context.world.now() >= limit || session.context.interrupted()) {
            co_return fail(
                ErrorCode::kInvalidRequest,
                name + " is running; stop it (SIGTERM), then run: sealane cluster remove " +
                    std::to_string(broker.value) + " " + session.access
            );
        }
        progress.update("waiting until " + name + " has stopped");
        co_await session.context.world.sleep(500ms);
        SEALANE_CO_TRY(
            state, co_await read_cluster_state(session.cluster, session.access, session.deadline)
        );
    }
}

Task<Result<ExitCode>> remove(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    SEALANE_CO_TRY(const BrokerId broker, parse_broker(invocation.arguments.front()));
    const std::string id = std::to_string(broker.value);
    SEALANE_CO_TRY(
        ClusterState state,
        co_await read_cluster_state(session.cluster, session.access, session.deadline)
    );
    const auto loads = broker_loads(state);
    const auto load = loads.find(broker);
    const bool votes = state.quorum && state.quorum->voter(broker) != nullptr;
    if (load == loads.end() && !votes)
        co_return fail(ErrorCode::kNotFound, "there is no broker " + id + " in " + session.name);
    if (load != loads.end() && load->second.holds > 0) {
        co_return fail(
            ErrorCode::kInvalidRequest,
            "broker " + id + " holds " + std::to_string(load->second.holds) +
                " replica(s); move them first: sealane cluster drain " + id + " " + session.access
        );
    }
    if (!state.quorum) SEALANE_CO_CHECK(known_quorum(state));
    if (votes && !invocation.enabled("voter")) {
        co_return fail(
            ErrorCode::kInvalidRequest,
            "broker " + id +
                " is a voter of the metadata quorum; to remove it from the quorum too: sealane "
                "cluster remove " +
                id + " --voter " + session.access
        );
    }
    if (votes) SEALANE_CO_CHECK(co_await take_vote_away(session, state, broker));
    Progress progress(invocation.enabled("quiet"));
    SEALANE_CO_TRY(state, co_await await_end(session, std::move(state), broker, progress));
    client::ClusterAdmin admin(session.cluster);
    if (state.broker(broker) != nullptr)
        SEALANE_CO_CHECK(co_await admin.unregister_broker(broker, session.deadline));
    progress.done("broker " + id + " has been removed from " + session.name);
    co_return ExitCode::kOk;
}

Task<Result<ExitCode>> remove_voter(ClusterSession& session) {
    SEALANE_CO_TRY(
        const BrokerId broker, parse_broker(session.context.invocation.arguments.front())
    );
    SEALANE_CO_TRY(
        const ClusterState state,
        co_await read_cluster_state(session.cluster, session.access, session.deadline)
    );
    SEALANE_CO_CHECK(co_await take_vote_away(session, state, broker));
    co_return ExitCode::kOk;
}

// After a controller has lost its vote, the quorum needs a moment to list it as an observer.
Task<Result<ClusterState>> state_with_follower(ClusterSession& session, BrokerId broker) {
    runtime::World& world = session.context.world;
    const Instant limit =
        world.now() + std::min<Duration>(10s, (session.deadline - world.now()) / 2);
    for (;; co_await world.sleep(200ms)) {
        auto state = co_await read_cluster_state(session.cluster, session.access, session.deadline);
        if (!state || !state->quorum || world.now() >= limit) co_return state;
        const ClusterBroker* registered = state->broker(broker);
        if (registered == nullptr || registered->fenced ||
            state->quorum->voter(broker) != nullptr ||
            std::ranges::count(state->quorum->observers, broker, &QuorumNode::id) > 0)
            co_return state;
    }
}

Task<Result<ExitCode>> add_voter(ClusterSession& session) {
    SEALANE_CO_TRY(
        const BrokerId broker, parse_broker(session.context.invocation.arguments.front())
    );
    const std::string name = "broker " + std::to_string(broker.value);
    SEALANE_CO_TRY(const ClusterState state, co_await state_with_follower(session, broker));
    SEALANE_CO_TRY(const QuorumState quorum, known_quorum(state));
    if (quorum.voter(broker) != nullptr) {
        note(name + " is already a voter");
        co_return ExitCode::kOk;
    }
    SEALANE_CO_CHECK(co_await admit_voter(session.cluster, state, broker, session.deadline));
    const std::size_t count = quorum.voters.size() + 1;
    note(
        name + " votes; " + std::to_string(count) + " voters survive the loss of " +
        std::to_string((count - 1) / 2)
    );
    co_return ExitCode::kOk;
}

CommandSpec broker_command(
    std::string words, std::string summary, std::string details, ClusterBody body
) {
    return cluster_command({
        .words = std::move(words),
        .arguments = "BROKER",
        .summary = std::move(summary),
        .details = std::move(details),
        .arguments_min = 1,
        .arguments_max = 1,
        .body = std::move(body),
    });
}

}  // namespace

std::vector<CommandSpec> membership_commands() {
    CommandSpec removal = broker_command(
        "remove",
        "Remove a stopped, empty broker from a cluster",
        "The command refuses while the broker is running, holds replicas (drain it first), or is a "
        "voter\n"
        "(--voter removes it from the quorum).",
        remove
    );
    removal.flags.insert(removal.flags.begin(), "voter");
    return {
        std::move(removal),
        broker_command(
            "voter add",
            "Add a broker to the voters of the metadata quorum",
            "The broker must be running, and `sealane cluster info` must show it as an observer.",
            add_voter
        ),
        broker_command(
            "voter remove",
            "Remove a broker from the voters of the metadata quorum",
            "The broker keeps serving clients. A majority of the voters must be running.",
            remove_voter
        ),
        elect_command(),
        read_set_aside_command(),
    };
}

}  // namespace sealane::topology
