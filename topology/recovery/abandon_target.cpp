#include "topology/recovery/abandon_target.hpp"

#include "common/client/list_offsets.hpp"
#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/kafka_fence.hpp"
#include "common/link/link_order.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/judge/failed_requests.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/model/kafka_fencing.hpp"
#include "topology/model/quorum.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/recovery/far_standby.hpp"
#include "topology/recovery/lease.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;
using Fence = kafka::MirrorLinksResponse::Fence;
using kafka::MirrorHold;

constexpr Duration kLookAtTargetAgain = 500ms;
constexpr ResponseTimeout kLookPatience{2s};

// The old source's fence. One without topics: the right to write has come back. None: it never
// went.
Task<Result<std::optional<Fence>>> fence_of(
    ClusterPool& pool, const Link& moved, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(moved.from.value));
    kafka::MirrorLinksRequest request;
    request.link_name = moved.name.value;
    const auto answer = co_await client::send_link_request(*source, std::move(request), deadline);
    if (!answer) co_return fail(answer.error().in(moved.from.value));
    const auto fence = std::ranges::find(answer->fences, moved.name.value, &Fence::link);
    if (fence != answer->fences.end()) co_return *fence;
    const auto held = std::ranges::find(answer->holds, moved.name.value, &MirrorHold::link);
    co_return held == answer->holds.end() && !moved.from_kafka ? std::nullopt
                                                               : std::optional(Fence{});
}

// Silent for as long as the link's `detection` says. A cluster that refuses the operator is alive.
Task<bool> is_lost(ClusterPool& pool, const Link& moved, Instant deadline) {
    runtime::World& world = pool.world();
    const auto target = pool.get(moved.to.value);
    const Instant began = world.now();
    while (target) {
        const Status answered = co_await (*target)->refresh({}, world.now() + kLookPatience);
        if (answered) co_return false;
        if (refuses_operator(answered.error())) {
            pool.set_silent(moved.to.value, answered.error());
            co_return false;
        }
        if (world.now() - began >= moved.detection || world.now() + kLookAtTargetAgain >= deadline)
            break;
        co_await world.sleep(kLookAtTargetAgain);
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
        if (now && !config::is_pair_log(end.topic))
            records += std::max<std::int64_t>(0, now->offset - end.end_offset);
    }
    co_return records;
}

// The name under which an operator fails over from the link's target to its source.
std::string failover_back_name(const Topology& topology, const Link& link) {
    const Link* const reverse = reverse_link(topology, link);
    return reverse != nullptr ? reverse->name.value : link.to.value + "->" + link.from.value;
}

// Fences the source as a switchover in the unheard epoch would have. That lets open transactions
// end, and lifting the fence then gives the source a higher epoch than the target can have.
Task<Status> assume_takeover(ClusterPool& pool, const AbandonPlan& plan, Instant deadline) {
    const Link& link = plan.link;
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    kafka::AlterMirrorLinkRequest request;
    request.link_name = link.name.value;
    request.operation = kafka::kLinkFence;
    request.authority_epoch = plan.unheard_epoch;
    request.planned = true;
    request.scope = scope_of(link);
    request.writer_cluster_id =
        cluster_id_of(pool.topology(), *pool.topology().find_cluster(link.to.value));
    // The id of a cluster that was not set up from the topology file is known only to its links.
    SEALANE_CO_TRY(
        const auto known,
        co_await client::send_link_request(*source, kafka::MirrorLinksRequest{}, deadline)
    );
    for (const auto& one : known.links)
        if (one.name == failover_back_name(pool.topology(), link))
            request.writer_cluster_id = one.source_cluster_id;
    SEALANE_CO_CHECK(co_await send_link_order(*source, std::move(request), deadline));
    co_return Status{};
}

Task<FenceOutcome> fence_of_target(ClusterPool& pool, const Link& link, Instant deadline) {
    const std::string& target = link.to.value;
    const auto state = co_await link_state(pool, link, deadline);
    if (!state || state->writes_at_target())
        co_return FenceOutcome{false, target + " is not fenced yet"};
    Status holds{};
    if (link.into_kafka)
        holds = co_await client::check_fenced(**pool.get(target), state->bound, deadline);
    co_return FenceOutcome{
        holds.has_value(),
        target + (holds ? " is fenced" : " is not fenced: " + holds.error().detail())
    };
}

std::string not_abandoned_text(const Topology& topology, const AbandonPlan& plan) {
    const std::string& source = plan.link.from.value;
    const std::string command =
        link_command("failover", failover_back_name(topology, plan.link), " --force");
    return plan.link.to.value + " does not answer. If it has taken over and " + source +
           " has not heard of that, it will fence " + source + " when it is back. To keep " +
           source + " as the primary, run " + (plan.unheard_epoch > 0 ? "now: " : "then: ") +
           command;
}

}  // namespace

Task<bool> target_has_followed(ClusterPool& pool, const Link& link, Instant deadline) {
    const auto fence = co_await fence_of(pool, link, deadline);
    co_return fence && *fence && (*fence)->topics.empty() &&
        AuthorityEpoch{(*fence)->authority_epoch}.source_writes();
}

Task<Result<AbandonPlan>> plan_abandon_target(
    ClusterPool& pool, const Link& link, FailoverOptions options, Instant deadline
) {
    const std::string name = failover_back_name(pool.topology(), link);
    SEALANE_CO_TRY(auto fence, co_await fence_of(pool, link, deadline));
    if (!fence || fence->topics.empty()) {
        co_await tell_of_move(pool, link, deadline);
        SEALANE_CO_TRY(fence, co_await fence_of(pool, link, deadline));
    }
    if (!fence && co_await has_unheard_takeover(pool, link, deadline)) fence.emplace();
    if (!fence)
        co_return fail(
            ErrorCode::kInvalidRequest,
            "link " + name + " has replicated no topic: there is nothing to fail over to"
        );
    AbandonPlan plan;
    plan.link = link;
    if (fence->topics.empty()) {
        // The source is not fenced, and a target that refuses cannot be asked about a takeover.
        plan.target_is_lost = pool.silent(link.to.value) != nullptr;
        // A source that has lifted a fence may have done so in an earlier run of this operation.
        if (plan.target_is_lost && fence->since == kNoLeaderEpoch)
            plan.unheard_epoch = AuthorityEpoch{fence->authority_epoch}.next_of_target().value;
        plan.is_done = plan.unheard_epoch == 0 || !options.force;
        if (!plan.is_done) SEALANE_CO_CHECK(check_target_is_off(link, options.other_side_is_off));
        co_return plan;
    }
    plan.target_is_lost = co_await is_lost(pool, link, deadline);
    if (!plan.target_is_lost && !link.has_kafka()) {
        const auto state = co_await link_state(pool, link, deadline);
        plan.target_has_forgotten =
            state && !state->is_taken() && state->authority_epoch < fence->authority_epoch;
    }
    if (plan.target_has_forgotten && !options.force)
        co_return fail(
            ErrorCode::kInvalidRequest,
            link.to.value +
                " had taken over and has returned with empty or older disks. Start it "
                "with its latest disks. If they are gone, and you accept losing all that clients "
                "wrote to it, run: " +
                link_command("failover", name, " --force")
        );
    if (!plan.target_is_lost && !options.force)
        co_return fail(
            ErrorCode::kInvalidRequest,
            link.to.value + " answers" + refusal_remark(pool.refusal(link.to.value)) +
                ", so no record has to be lost. Rejoin, and then switch over: " +
                link_command("rejoin", link.name.value) +
                "\nTo give up what it has got since it took over: " +
                link_command("failover", name, " --force")
        );
    if (!plan.target_has_forgotten)
        SEALANE_CO_CHECK(check_target_is_off(link, options.other_side_is_off));
    plan.records_kept = co_await records_kept(pool, link, *fence, deadline);
    co_return plan;
}

Task<Result<FenceOutcome>> run_abandon_target(
    ClusterPool& pool, const AbandonPlan& plan, Instant deadline
) {
    const Link& link = plan.link;
    const std::string& target = link.to.value;
    if (plan.is_done) {
        co_await release_pair_standby(pool, link, deadline);
        if (link.from_kafka)
            SEALANE_CO_CHECK(co_await take_back(pool, link, kNoTakeover, deadline));
        if (plan.target_is_lost)
            co_return FenceOutcome{false, not_abandoned_text(pool.topology(), plan)};
        co_return co_await fence_of_target(pool, link, deadline);
    }
    SEALANE_CO_CHECK(co_await waive_lease(pool, link, deadline));
    if (plan.unheard_epoch > 0) SEALANE_CO_CHECK(co_await assume_takeover(pool, plan, deadline));
    SEALANE_CO_CHECK(co_await take_back(pool, link, kEveryTakeover, deadline));
    co_await release_pair_standby(pool, link, deadline);
    if (plan.target_is_lost) co_return FenceOutcome{false, unfenced_text(pool, target)};
    if (plan.target_has_forgotten) co_return co_await fence_of_target(pool, link, deadline);
    const auto fence = co_await fence_of(pool, link, deadline);
    if (!fence || !*fence) co_return FenceOutcome{false, target + " is not fenced yet"};
    kafka::AlterMirrorLinkRequest close;
    close.link_name = link.name.value;
    close.operation = kafka::kLinkCallOff;
    close.authority_epoch = (*fence)->authority_epoch;
    const auto closed = co_await alter_link(pool, link, std::move(close), deadline);
    if (closed && !link.into_kafka) co_return FenceOutcome{true, target + " is fenced"};
    if (closed) co_return co_await fence_of_target(pool, link, deadline);
    co_return FenceOutcome{false, target + " is not fenced yet: " + closed.error().to_string()};
}

const Link* reversed_link(const Topology& topology, const std::string& name) {
    const auto found = std::ranges::find_if(topology.links, [&name](const Link& link) {
        const auto is_named = [&](const Text& from) {
            return link.to.value + "->" + from.value == name;
        };
        return link.kind == LinkKind::kReplica && std::ranges::any_of(link.sources(), is_named);
    });
    return found == topology.links.end() ? nullptr : &*found;
}

}  // namespace sealane::topology
