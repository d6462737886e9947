#include "topology/cli/link_fail_back.hpp"

#include "common/client/list_offsets.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/link_waiver.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/question.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/links/link_lease.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;
using Fence = kafka::MirrorLinksResponse::Fence;
using kafka::MirrorHold;

constexpr Duration kLookAgain = 500ms;
constexpr Duration kLookPatience = 2s;

// The old source's fence. One without topics: the right to write has come back. None: it never
// went.
Task<Result<std::optional<Fence>>> fence_of(
    ClusterPool& pool, const Link& moved, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(moved.from.value));
    kafka::MirrorLinksRequest request;
    request.link_name = moved.name.value;
    const auto answer = co_await source->send_any(std::move(request), deadline);
    if (!answer) co_return fail(answer.error().in(moved.from.value));
    const auto fence = std::ranges::find(answer->fences, moved.name.value, &Fence::link);
    if (fence != answer->fences.end()) co_return *fence;
    const auto held = std::ranges::find(answer->holds, moved.name.value, &MirrorHold::link);
    co_return held == answer->holds.end() ? std::nullopt : std::optional(Fence{});
}

// Silent for as long as the link's `detection` says.
Task<bool> is_lost(ClusterPool& pool, const Link& moved, Instant deadline) {
    runtime::World& world = pool.world();
    const auto target = pool.get(moved.to.value);
    const Instant began = world.now();
    while (target) {
        const Status answered = co_await (*target)->refresh({}, world.now() + kLookPatience);
        if (answered) co_return false;
        if (world.now() - began >= moved.detection || world.now() + kLookAgain >= deadline) break;
        co_await world.sleep(kLookAgain);
    }
    co_return true;
}

// What the old source had acknowledged and the lost target never got: it counts again.
Task<std::optional<std::int64_t>> records_kept(
    ClusterPool& pool, const Link& moved, Fence fence, Instant deadline
) {
    const auto source = pool.get(moved.from.value);
    if (!source || fence.ends.empty()) co_return std::nullopt;
    std::map<TopicPartition, client::StartAt> places;
    for (const kafka::MirrorLinkEnd& end : fence.ends)
        places.emplace(TopicPartition{end.topic, end.partition_index}, client::StartAt::latest());
    const auto ends = co_await client::list_offsets(**source, std::move(places), false, deadline);
    std::int64_t records = 0;
    for (const kafka::MirrorLinkEnd& end : fence.ends) {
        const auto& now = ends.at({end.topic, end.partition_index});
        if (now) records += std::max<std::int64_t>(0, now->offset - end.end_offset);
    }
    co_return records;
}

std::string cost_text(const Link& moved, bool lost, std::optional<std::int64_t> kept) {
    const std::string& source = moved.from.value;
    const std::string& target = moved.to.value;
    std::string text = target + (lost ? " does not answer.\n" : " answers.\n");
    text += "Everything that clients wrote to " + target + " since it took over is given up.\n" +
            source + " goes on from where it was left";
    if (kept) text += ", with " + count_text(*kept) + " records that " + target + " never got";
    return text + ".\nIf " + target +
           " comes back it still has what it was written, and lets no client write.";
}

Task<ExitCode> go_on(CommandContext context, ClusterPool& pool, const Link& moved, bool lost) {
    const auto deadline = command_deadline(context);
    if (!deadline) co_return refused(deadline.error());
    Status back = co_await waive_lease(pool, moved, *deadline);
    if (back) back = co_await take_back(pool, moved, true, *deadline);
    if (!back) co_return refused(back.error());
    const auto fence = co_await fence_of(pool, moved, *deadline);
    if (!lost && fence && *fence) {
        // Its mirrors tell it too.
        kafka::AlterMirrorLinkRequest close;
        close.link_name = moved.name.value;
        close.operation = kafka::kLinkCallOff;
        close.authority_epoch = (*fence)->authority_epoch;
        const auto closed = co_await alter_link(pool, moved, std::move(close), *deadline);
        if (!closed) note(moved.to.value + " is not closed yet: " + closed.error().to_string());
    }
    if (context.invocation.json()) {
        print_json(boost::json::object{{"link", moved.name.value}, {"writer", moved.from.value}});
    } else {
        print("clients may write to " + moved.from.value + " now\n");
    }
    co_return ExitCode::kOk;
}

}  // namespace

const Link* reversed_link(const Topology& topology, const std::string& name) {
    const auto found = std::ranges::find_if(topology.links, [&name](const Link& link) {
        return link.kind == LinkKind::kReplica && link.to.value + "->" + link.from.value == name;
    });
    return found == topology.links.end() ? nullptr : &*found;
}

Task<ExitCode> fail_back(
    CommandContext context, ClusterPool& pool, const Link& moved, Instant deadline
) {
    const std::string& source = moved.from.value;
    auto fence = co_await fence_of(pool, moved, deadline);
    if (fence && (!*fence || (*fence)->topics.empty())) {
        co_await tell_of_move(pool, moved, deadline);
        fence = co_await fence_of(pool, moved, deadline);
    }
    if (!fence) co_return refused(fence.error());
    if (!*fence) {
        co_return refused(
            {ErrorCode::kInvalidRequest,
             "link " + moved.to.value + "->" + source +
                 " has carried no topic: there is nothing to fail over to"}
        );
    }
    if ((*fence)->topics.empty()) {
        print("clients write to " + source + " already\n");
        co_return ExitCode::kOk;
    }
    const std::string command = "sealane link failover '" + moved.to.value + "->" + source + "'";
    const bool lost = co_await is_lost(pool, moved, deadline);
    const bool forced = context.invocation.enabled("force");
    if (!lost && !forced) {
        print_error(
            {ErrorCode::kBadConfig,
             moved.to.value + " answers, so nothing need be lost: sealane link rejoin '" +
                 moved.name.value + "', and then a switchover\nTo give up what it has got since: " +
                 command + " --force"}
        );
        co_return ExitCode::kFailed;
    }
    if (const Status off = check_target_is_off(context.invocation, moved); !off)
        co_return refused(off.error());
    note(cost_text(moved, lost, co_await records_kept(pool, moved, **fence, deadline)));
    const auto end = co_await confirm(
        context,
        "Let clients write to " + source + " again?",
        command + (moved.lease ? " --other-side-is-off" : "") +
            (forced ? " --force --yes" : " --yes")
    );
    if (end) co_return *end;
    co_return co_await go_on(context, pool, moved, lost);
}

Task<ExitCode> fail_back(CommandContext context, const Topology& topology, const Link& moved) {
    const auto deadline = command_deadline(context);
    if (!deadline) co_return refused(deadline.error());
    ClusterPool pool = open_pool(context, topology);
    const ExitCode code = co_await fail_back(context, pool, moved, *deadline);
    co_await pool.stop();
    co_return code;
}

}  // namespace sealane::topology
