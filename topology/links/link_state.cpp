// The state of one link as its target has it. A Sealane cluster keeps links and tells it; elsewhere
// (Apache Kafka, or a cluster whose mirror.principals lack the mirror) it lies in the link's topic.

#include "common/kafka/messages/mirror_renewal.hpp"
#include "common/link/link_notebook.hpp"
#include "common/link/link_order.hpp"
#include "common/link/pair_of_clusters.hpp"
#include "topology/base/wave_name.hpp"
#include "topology/links/link_status.hpp"
#include "topology/links/link_topics.hpp"
#include "topology/links/who_asks.hpp"
#include "topology/links/written_side.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;
using Answer = kafka::AlterMirrorLinkResponse;

// Whether the link is for some of these topics, and fills none of them.
bool is_left_out(
    const Link& link, const LinkStatus& status, const std::vector<kafka::MirrorLinkTopic>& topics
) {
    bool selected = false;
    for (const kafka::MirrorLinkTopic& topic : topics) {
        if (status.binds(topic.source_topic)) return false;
        selected = selected || link.topics.selects(topic.source_topic);
    }
    return selected && link.kind == LinkKind::kReplica;
}

// Whether the target keeps links, for us.
Task<Result<bool>> read_kept_state(
    client::ClusterClient& target, const Link& link, LinkStatus& status, Instant deadline
) {
    const auto answer =
        co_await client::send_link_request(target, kafka::MirrorLinksRequest{}, deadline);
    if (!answer && answer.error().code() == ErrorCode::kUnsupportedVersion) co_return false;
    if (!answer) co_return fail(answer.error());
    if (answer->error_code != ErrorCode::kNone)
        co_return fail(answer->error_code, "asking for link " + link.name.value);
    for (const auto& found : answer->links) {
        if (found.name == probe_link_of(link.name.value) || found.split_from == link.name.value)
            for (const auto& topic : found.topics) status.drilled.insert(topic.source_topic);
        if (found.name != link.name.value) continue;
        status.state = link_state_of(found.state);
        status.epoch = found.epoch;
        status.bound = found.topics;
        status.source_cluster_id = found.source_cluster_id;
        status.scope = found.scope;
        status.authority_epoch = found.authority_epoch;
        status.ends = found.ends;
        status.switching_over = found.switching_over;
        status.awaits_witness = found.awaits_witness;
        status.rejoined = found.rejoined;
        const bool follows = found.rejoined && !kafka::has_opened(found.state);
        status.changed_by = found.changed_by;
        status.changed_at = WallTime{found.changed_at_ms};
        const auto* const abandoned_by = client::abandoning_fence(found, *answer);
        if (abandoned_by != nullptr) status.closed = abandoned_by->topics;
        for (const auto& fence : answer->fences) {
            // A drill moves only its probes, and that says nothing about who is the primary.
            if (fence.link.ends_with(probe_link_of(""))) continue;
            if (fence.link.contains(kWaveInfix) && link.wave_of.empty()) continue;
            const bool is_closed =
                kafka::has_opened(found.state) && client::is_taken_back(found, fence);
            if (is_closed && (fence.link != found.name || abandoned_by != nullptr))
                status.taken_back_by = fence.link;
            if (!follows && fence.writer_cluster_id == found.source_cluster_id &&
                is_left_out(link, status, fence.topics))
                status.awaits_rejoin = true;
        }
    }
    // A source that was down when the drill ended keeps the topic, and the link replicates it
    // again.
    for (const kafka::MirrorLinkTopic& topic : status.bound)
        status.drilled.erase(topic.source_topic);
    co_return true;
}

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

std::vector<kafka::MirrorLinkTopic> bound_by(const kafka::LinkPositions& kept) {
    std::vector<kafka::MirrorLinkTopic> topics;
    for (const auto& [origin, position] : kept.positions) {
        const kafka::MirrorLinkTopic one{origin.topic_name, origin.topic_id, position.target_topic};
        const bool known = std::ranges::any_of(topics, [&one](const auto& topic) {
            return topic.source_topic == one.source_topic;
        });
        if (!known && !kafka::is_retired(origin)) topics.push_back(one);
    }
    return topics;
}

Task<Status> read_noted_state(
    client::ClusterClient& target, const Link& link, LinkStatus& status, Instant deadline
) {
    SEALANE_CO_TRY(status.kept, co_await positions_kept_by(target, link, deadline));
    if (!status.kept) co_return Status{};
    status.source_cluster_id.clear();
    for (const auto& [origin, position] : status.kept->positions)
        if (!kafka::is_retired(origin)) status.source_cluster_id = origin.cluster_id;
    SEALANE_CO_CHECK(co_await forget_gone(target, *status.kept, deadline));
    client::LinkNotebook notebook(target, link.name.value);
    SEALANE_CO_CHECK(co_await notebook.read(deadline));
    const kafka::LinkOrder& order = notebook.notes().order;
    status.state = link_state_of(order.state);
    status.epoch = order.epoch;
    status.bound = bound_by(*status.kept);
    status.changed_by = order.by;
    status.changed_at = WallTime{order.at_ms};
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

Task<Status> read_link_state(
    client::ClusterClient& target, const Link& link, LinkStatus& status, Instant deadline
) {
    status.state = LinkState::kAbsent;
    status.has_kafka = link.has_kafka();
    SEALANE_CO_TRY(
        const bool keeps_links, co_await read_kept_state(target, link, status, deadline)
    );
    // A link goes on as it began, also when the mirror gets more rights.
    if (link.kind == LinkKind::kAggregate && status.bound.empty())
        co_return co_await read_noted_state(target, link, status, deadline);
    if (link.into_kafka) {
        SEALANE_CO_TRY(auto kept, co_await positions_kept_by(target, link, deadline));
        status.kept = std::move(kept).value_or(kafka::LinkPositions{});
        co_return co_await forget_gone(target, *status.kept, deadline);
    }
    if (keeps_links || link.kind == LinkKind::kAggregate) co_return Status{};
    co_return fail(
        ErrorCode::kUnsupported,
        "it does not serve the mirror API to this principal; if it is Apache Kafka, declare it as "
        "kind: kafka"
    );
}

Task<void> count_rights(
    client::ClusterClient& target, const Link& link, LinkStatus& status, Instant deadline
) {
    if (!link.acls) co_return;
    client::LinkNotebook notebook(target, link.name.value);
    const Status read = co_await notebook.read(deadline);
    status.rights = notebook.notes().rights.size();
    if (!read) status.rights_trouble = read.error().to_string();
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

Task<Result<Answer>> alter_at_both_targets(
    ClusterPool& pool, const Link& link, kafka::AlterMirrorLinkRequest request, Instant deadline
) {
    std::vector<Link> targets = (co_await written_side(pool, link, deadline)).per_target();
    for (Link& one : targets) one.or_to.reset();
    SEALANE_CO_TRY(Answer answer, co_await alter_link(pool, targets[0], request, deadline));
    const auto standby = co_await alter_link(pool, targets[1], request, deadline);
    if (standby) co_return answer;
    co_return fail(
        standby.error().code(),
        "link " + link.name.value + " is " +
            std::string(name_of(link_state_of(answer.link_state))) + " at the primary " +
            targets[0].to.value + ", but unchanged at " + targets[1].to.value + " (" +
            standby.error().detail() + "); rerun the command before " + targets[1].to.value +
            " takes over"
    );
}

}  // namespace

Task<Result<Answer>> alter_link(
    ClusterPool& pool, const Link& link, kafka::AlterMirrorLinkRequest request, Instant deadline
) {
    const bool pauses_or_resumes =
        request.operation == kafka::kLinkPause || request.operation == kafka::kLinkResume;
    if (link.or_to && pauses_or_resumes)
        co_return co_await alter_at_both_targets(pool, link, std::move(request), deadline);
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
