#include "topology/cli/link_switchover.hpp"

#include "topology/cli/cluster_session.hpp"
#include "topology/cli/link_promotion.hpp"
#include "topology/cli/link_rejoin.hpp"
#include "topology/cli/link_waiver.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/question.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/links/link_lease.hpp"
#include "topology/links/mirror_word.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kLookAtLink = 100ms;

// `epoch`: of the switchover. A broker that answers may not have heard of it yet.
bool has_moved(const LinkStatus& state, std::int32_t epoch) {
    return state.state == "promoted" && state.is_taken() && state.authority_epoch >= epoch;
}
bool is_called_off(const LinkStatus& state, std::int32_t epoch) {
    return !state.is_taken() && state.authority_epoch > epoch;
}

std::string command_for(const Link& link, std::string_view flags) {
    return "sealane link switchover '" + link.name.value + "'" + std::string(flags);
}

Task<Result<kafka::AlterMirrorLinkResponse>> order(
    ClusterPool& pool, const Link& link, std::int8_t operation, Instant deadline
) {
    kafka::AlterMirrorLinkRequest request;
    request.link_name = link.name.value;
    request.operation = operation;
    return alter_link(pool, link, std::move(request), deadline);
}

// Only a standby that follows closely: writers wait for as long as it takes to catch up.
Task<Status> check_close(
    CommandContext context, ClusterPool& pool, const Link& link, Instant deadline
) {
    std::vector<const Link*> one{&link};
    const auto all = co_await ask_links(pool, std::move(one), deadline);
    const LinkStatus& status = all.front();
    for (const LinkPartitionStatus& partition : status.partitions)
        if (!status.binds(partition.source.topic))
            co_return fail(
                ErrorCode::kInvalidRequest,
                partition.source.topic +
                    " is not carried yet; its clients would have nothing to move to"
            );
    if (status.verdict == "OK" && status.lag_is_known) co_return Status{};
    co_return fail(
        ErrorCode::kInvalidRequest,
        link.to.value + " does not follow " + link.from.value + " closely: link " +
            link.name.value + " is " + status.verdict +
            (status.cause.empty() ? "" : ", " + status.cause)
    );
}

// Clients have moved, whatever comes of the way back.
Task<ExitCode> turn_round(
    CommandContext context, ClusterPool& pool, const Link& link, LinkStatus moved, Duration took
) {
    const bool json = context.invocation.json();
    if (!json)
        print(
            "clients may write to " + link.to.value + " now, after " + duration_text(took) + "\n"
        );
    bool follows = false;
    if (const Link* back = way_back(pool.topology(), link)) {
        const Status turned = co_await follow_planned(context, pool, link, *back);
        follows = turned.has_value();
        if (!follows)
            note(
                link.from.value + " does not follow yet: " + turned.error().to_string() +
                "\nto go on: sealane link rejoin '" + link.name.value + "'"
            );
    }
    if (json)
        print_json(boost::json::object{
            {"link", link.name.value},
            {"state", moved.state},
            {"epoch", moved.epoch},
            {"source_follows", follows}
        });
    co_return ExitCode::kOk;
}

Task<ExitCode> watch(
    CommandContext context, ClusterPool& pool, const Link& link, std::int32_t epoch
) {
    const Instant began = context.world.now();
    const auto deadline = command_deadline(context);
    while (deadline && context.world.now() < *deadline && !context.interrupted()) {
        const auto state = co_await link_state(pool, link, *deadline);
        if (state && has_moved(*state, epoch))
            co_return co_await turn_round(context, pool, link, *state, context.world.now() - began);
        if (state && is_called_off(*state, epoch))
            co_return refused({ErrorCode::kInvalidRequest, "the switchover was called off"});
        co_await context.world.sleep(kLookAtLink);
    }
    note(
        "The switchover goes on, and writers of " + link.from.value +
        " wait: the link's mirrors must run. To see it end: " + command_for(link, "") +
        "\nTo call it off: " + command_for(link, " --abort")
    );
    co_return ExitCode::kUnreachable;
}

Task<ExitCode> call_off(
    CommandContext context, ClusterPool& pool, const Link& link, Instant deadline
) {
    co_await pool.call({link.to.value}, deadline);
    Status given_up{};
    if (const Error* silent = pool.silent(link.to.value)) {
        if (!context.invocation.enabled("force")) {
            const ExitCode code = refused(silent->in(link.to.value));
            note(
                "If " + link.to.value + " is off, " + link.from.value +
                " can go on without it: " + command_for(link, " --abort --force")
            );
            co_return code;
        }
        given_up = check_target_is_off(context.invocation, link);
        if (given_up) given_up = co_await take_back(pool, link, false, deadline);
        if (given_up) given_up = co_await waive_lease(pool, link, deadline);
    } else {
        const auto answer = co_await order(pool, link, kafka::kLinkCallOff, deadline);
        if (!answer) given_up = fail(answer.error());
        // The link's mirrors tell the source too, a second later.
        if (answer) (void)co_await take_back(pool, link, false, deadline);
    }
    if (!given_up) co_return refused(given_up.error());
    print("called off: clients write to " + link.from.value + " as before\n");
    co_return ExitCode::kOk;
}

Task<ExitCode> run_switchover(
    CommandContext context, ClusterPool& pool, const Link& link, Instant deadline
) {
    if (context.invocation.enabled("abort"))
        co_return co_await call_off(context, pool, link, deadline);
    const auto state = co_await link_state(pool, link, deadline);
    if (!state) co_return refused(state.error());
    if (!state->taken_back_by.empty())
        co_return refused(
            {ErrorCode::kInvalidRequest,
             "clients write to " + link.from.value + " again, and " + link.to.value +
                 " does not follow yet: sealane link rejoin '" + state->taken_back_by + "'"}
        );
    if (!state->switching_over && !state->is_taken()) {
        const Status close = co_await check_close(context, pool, link, deadline);
        if (!close) co_return refused(close.error());
        note(
            "Writers of " + link.from.value + " wait until " + link.to.value +
            " has everything; nothing is lost. Then clients write to " + link.to.value + "."
        );
        const auto end = co_await confirm(
            context, "Switch over to " + link.to.value + "?", command_for(link, " --yes")
        );
        if (end) co_return *end;
        const Instant limit = command_deadline(context).value_or(deadline);
        const auto ordered = co_await order(pool, link, kafka::kLinkSwitchOver, limit);
        if (!ordered) co_return refused(ordered.error());
    }
    const std::int32_t epoch = state->authority_epoch + (state->is_taken() ? 0 : 1);
    co_return co_await watch(context, pool, link, epoch);
}

}  // namespace

Task<ExitCode> switch_over(CommandContext context, const Topology& topology, const Link& link) {
    const auto deadline = command_deadline(context);
    if (!deadline) co_return refused(deadline.error());
    ClusterPool pool = open_pool(context, topology);
    const ExitCode code = co_await run_switchover(context, pool, link, *deadline);
    co_await pool.stop();
    co_return code;
}

}  // namespace sealane::topology
