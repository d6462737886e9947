// The state of one link as its target has it. A Sealane cluster keeps links and tells it; elsewhere
// (Apache Kafka, or a cluster whose mirror.principals lack the mirror) it lies in the link's topic.

#include "common/kafka/messages/mirror_renewal.hpp"
#include "common/link/link_notebook.hpp"
#include "common/link/link_order.hpp"
#include "common/runtime/at_once.hpp"
#include "topology/judge/stored_state.hpp"
#include "topology/links/link_logs.hpp"
#include "topology/links/link_status.hpp"
#include "topology/links/link_topics.hpp"
#include "topology/links/who_asks.hpp"
#include "topology/links/written_side.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;
using Answer = kafka::AlterMirrorLinkResponse;

// A copy that is gone, or was made anew, has nothing of what was carried.
Task<Status> forget_gone(
    client::ClusterClient& target, kafka::LinkPositions& kept, Instant deadline
) {
    std::set<std::string> copies;
    for (const auto& [origin, position] : kept.positions) copies.insert(position.target_topic);
    SEALANE_CO_CHECK(co_await target.refresh(std::move(copies), deadline));
    std::erase_if(kept.positions, [&target](const auto& entry) {
        const client::TopicInfo* now = target.metadata().topic(entry.second.target_topic);
        return now == nullptr || now->id != entry.second.target_topic_id;
    });
    co_return Status{};
}

Task<Status> read_noted_state(
    client::ClusterClient& target, const Link& link, LinkAtTarget& stored, Instant deadline
) {
    SEALANE_CO_TRY(stored.positions, co_await positions_kept_by(target, link, deadline));
    if (!stored.positions) co_return Status{};
    for (const auto& [origin, position] : stored.positions->positions)
        if (!kafka::is_retired(origin)) stored.source_cluster_id = origin.cluster_id;
    SEALANE_CO_CHECK(co_await forget_gone(target, *stored.positions, deadline));
    client::LinkNotebook notebook(target, link.name.value);
    SEALANE_CO_CHECK(co_await notebook.read(deadline));
    stored.order = notebook.notes().order;
    co_return Status{};
}

// Pausing and resuming a link that the target does not keep.
Task<Result<Answer>> note_order(
    ClusterPool& pool,
    client::ClusterClient& target,
    const Link& link,
    std::int8_t operation,
    Instant deadline
) {
    if (operation != kafka::kLinkPause && operation != kafka::kLinkResume)
        co_return fail(
            ErrorCode::kInvalidRequest,
            link.to.value +
                " does not serve the mirror API to this principal. Links into it can only be "
                "paused, resumed and renewed. Their topics are always writable"
        );
    client::LinkNotebook notebook(target, link.name.value);
    SEALANE_CO_CHECK(co_await notebook.read(deadline));
    kafka::LinkOrder order = notebook.notes().order;
    const std::int8_t state =
        operation == kafka::kLinkPause ? kafka::kLinkPaused : kafka::kLinkRunning;
    if (order.state != state) {
        order.state = state;
        ++order.epoch;
        order.by = who_asks(pool.topology(), link.to.value);
        const WallTime now = pool.world().wall();
        order.at_ms = now.ms;
        SEALANE_CO_TRY(auto note, kafka::note_of(order, now));
        std::vector<kafka::Record> notes;
        notes.push_back(std::move(note));
        SEALANE_CO_CHECK(co_await notebook.write(std::move(notes), deadline));
    }
    Answer answer;
    answer.link_state = order.state;
    answer.link_epoch = order.epoch;
    co_return answer;
}

}  // namespace

Task<Result<LinkAtTarget>> read_link_at_target(
    client::ClusterClient& target, const Link& link, Instant deadline
) {
    const bool is_aggregate = link.kind == LinkKind::kAggregate;
    // Only a replica link depends on the other links and fences, of which a hub has hundreds.
    kafka::MirrorLinksRequest request;
    if (is_aggregate && !link.has_kafka()) request.link_name = link.name.value;
    auto roles = co_await client::send_link_request(target, std::move(request), deadline);
    if (!roles && roles.error().code() != ErrorCode::kUnsupportedVersion)
        co_return fail(roles.error());
    if (roles && roles->error_code != ErrorCode::kNone)
        co_return fail(roles->error_code, "asking for link " + link.name.value);
    if (!roles && !is_aggregate && !link.into_kafka)
        co_return fail(
            ErrorCode::kUnsupported,
            "it does not serve the mirror API to this principal; if it is Apache Kafka, declare it "
            "as kind: kafka"
        );
    LinkAtTarget stored;
    if (roles) stored.roles = *std::move(roles);
    stored.roles.holds.clear();
    const auto has_begun = [&link](const auto& one) {
        return link.name == one.name && !one.topics.empty();
    };
    // A link goes on as it began, also when the mirror gets more rights.
    if (is_aggregate && std::ranges::none_of(stored.roles.links, has_begun)) {
        SEALANE_CO_CHECK(co_await read_noted_state(target, link, stored, deadline));
    } else if (link.into_kafka) {
        SEALANE_CO_TRY(stored.positions, co_await positions_kept_by(target, link, deadline));
        if (!stored.positions) stored.positions.emplace();
        SEALANE_CO_CHECK(co_await forget_gone(target, *stored.positions, deadline));
    }
    co_return stored;
}

Task<Status> read_link_state(
    client::ClusterClient& target, const Link& link, LinkStatus& status, Instant deadline
) {
    SEALANE_CO_TRY(const LinkAtTarget stored, co_await read_link_at_target(target, link, deadline));
    take_stored_state(link, stored, status);
    co_return Status{};
}

Task<Result<LinkStatus>> link_state(ClusterPool& pool, const Link& link, Instant deadline) {
    if (const Error* why = pool.given_up(link.to.value)) co_return fail(why->in(link.to.value));
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link.to.value));
    LinkStatus status;
    status.link = link.name.value;
    status.kind = link.kind;
    const Status read = co_await read_link_state(*target, link, status, deadline);
    if (!read) co_return fail(read.error().in(link.to.value));
    co_return status;
}

namespace {

Task<Result<Answer>> alter_at_all_targets(
    ClusterPool& pool, const Link& link, kafka::AlterMirrorLinkRequest request, Instant deadline
) {
    std::vector<Link> targets = (co_await written_side(pool, link, deadline)).per_target();
    for (Link& one : targets) {
        one.or_to.reset();
        one.third_to.reset();
    }
    SEALANE_CO_TRY(Answer answer, co_await alter_link(pool, targets[0], request, deadline));
    std::optional<Error> failure;
    const auto alter_standby = [&](Link standby) -> Task<void> {
        const auto done = co_await alter_link(pool, standby, request, deadline);
        if (done) co_return;
        const std::string before =
            failure ? failure->detail() + ". It is also"
                    : "link " + link.name.value + " is " +
                          std::string(name_of(link_state_of(answer.link_state))) +
                          " at the primary " + targets[0].to.value + ", but";
        failure.emplace(
            done.error().code(),
            before + " unchanged at " + standby.to.value + " (" + done.error().detail() +
                "); rerun the command before " + standby.to.value + " takes over"
        );
    };
    co_await runtime::for_each_at_once<Link>(
        pool.world(), std::vector(targets.begin() + 1, targets.end()), alter_standby
    );
    if (failure) co_return fail(*std::move(failure));
    co_return answer;
}

}  // namespace

Task<Result<Answer>> alter_link(
    ClusterPool& pool, const Link& link, kafka::AlterMirrorLinkRequest request, Instant deadline
) {
    const bool pauses_or_resumes =
        request.operation == kafka::kLinkPause || request.operation == kafka::kLinkResume;
    if (link.or_to && pauses_or_resumes)
        co_return co_await alter_at_all_targets(pool, link, std::move(request), deadline);
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link.to.value));
    const auto kept = co_await positions_kept_by(*target, link, deadline);
    if (!kept) co_return fail(kept.error().in(link.to.value));
    if (*kept && !link.into_kafka)
        co_return co_await note_order(pool, *target, link, request.operation, deadline);
    request.asked_by = who_sits_here();
    auto answer = co_await send_link_order(*target, std::move(request), deadline);
    const bool is_silent = !answer && client::is_transient_for_order(answer.error().code());
    co_return is_silent ? fail(answer.error().in(link.to.value)) : answer;
}

Task<Result<Answer>> order_link(
    ClusterPool& pool,
    const Link& link,
    std::int8_t operation,
    Instant deadline,
    std::int32_t expected_epoch
) {
    kafka::AlterMirrorLinkRequest request;
    request.link_name = link.name.value;
    request.operation = operation;
    request.expected_epoch = expected_epoch;
    return alter_link(pool, link, std::move(request), deadline);
}

}  // namespace sealane::topology
