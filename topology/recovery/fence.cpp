#include "topology/recovery/fence.hpp"

#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/kafka_fence.hpp"
#include "common/link/link_order.hpp"
#include "topology/links/kafka_standby.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/kafka_fencing.hpp"
#include "topology/model/name_sets.hpp"

#include <algorithm>

namespace sealane::topology {

using runtime::Task;

kafka::TopicScope scope_of(const Link& link) {
    NameSet topics = NameSet::of(link.topics);
    if (!link.pair.empty()) {
        topics.include.push_back(config::pair_groups_log(link.pair));
        topics.include.push_back(config::pair_transactions_log(link.pair));
    }
    kafka::TopicScope scope;
    scope.patterns.push_back({std::move(topics.include), std::move(topics.exclude)});
    return scope;
}

Task<FenceOutcome> fence_source(ClusterPool& pool, const Link& link, Instant deadline) {
    const std::string& from = link.from.value;
    if (pool.silent(from) == nullptr) co_await pool.call({from}, deadline);
    if (pool.silent(from) != nullptr) co_return FenceOutcome{false, unfenced_text(pool, from)};
    const auto state = co_await link_state(pool, link, deadline);
    const auto target = pool.get(link.to.value);
    if (!state || !target || !co_await (*target)->refresh({}, deadline))
        co_return FenceOutcome{false, from + " is not fenced yet"};
    co_return co_await fence_source(pool, link, *state, deadline);
}

Task<FenceOutcome> fence_source(
    ClusterPool& pool, const Link& link, const LinkStatus& state, Instant deadline
) {
    const std::string& from = link.from.value;
    const auto target = pool.get(link.to.value);
    const auto source = pool.get(from);
    if (!target || !source ||
        ((*target)->metadata().cluster_id().empty() && !co_await (*target)->refresh({}, deadline)))
        co_return FenceOutcome{false, from + " is not fenced yet"};
    kafka::AlterMirrorLinkRequest request;
    request.link_name = link.name.value;
    request.operation = kafka::kLinkFence;
    request.authority_epoch = state.authority_epoch;
    request.writer_cluster_id = (*target)->metadata().cluster_id();
    request.topics = state.bound;
    request.ends = state.ends;
    request.scope = state.scope.empty() ? scope_of(link) : state.scope;
    if (source_pair_of(pool.topology(), link) != nullptr) request.source_reign = 1;
    const Status declared = co_await declare_if_kafka(pool, from, deadline);
    auto answer = co_await client::send_link_request(**source, std::move(request), deadline);
    if (!declared) answer = fail(declared.error());
    if (answer && answer->error_code == ErrorCode::kNone && link.from_kafka) {
        if (is_fenced_by_hand(pool.topology(), from))
            co_return FenceOutcome{
                false,
                from + " is not fenced, because it has fence: manual: keep its producers away",
                answer->fenced,
                true
            };
        const Status holds = co_await client::check_fenced(**source, answer->fenced, deadline);
        if (holds)
            co_return FenceOutcome{
                true, from + " is fenced with ACLs, which do not stop super users", answer->fenced
            };
        answer = fail(holds.error());
    }
    if (answer && answer->error_code == ErrorCode::kNone)
        co_return FenceOutcome{true, from + " is fenced", answer->fenced};
    const std::string why =
        answer ? answer->error_message.value_or("it refuses") : answer.error().to_string();
    co_return FenceOutcome{
        false, from + " cannot be fenced, and its clients may still be writing: " + why
    };
}

Task<void> tell_of_move(ClusterPool& pool, const Link& link, Instant deadline) {
    const std::string& to = link.to.value;
    if (pool.silent(to) == nullptr) co_await pool.call({to}, deadline);
    if (pool.silent(to) != nullptr) co_return;
    const auto state = co_await link_state(pool, link, deadline);
    if (state && state->writes_at_target()) (void)co_await fence_source(pool, link, deadline);
}

Task<Result<bool>> fence_abandoned_target(
    ClusterPool& pool, const Link& link, std::int32_t taken, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    kafka::MirrorLinksRequest question;
    question.link_name = link.name.value;
    SEALANE_CO_TRY(
        const auto known, co_await client::send_link_request(*source, question, deadline)
    );
    for (const kafka::MirrorLinksResponse::Fence& fence : known.fences) {
        if (fence.authority_epoch <= taken || fence.writer_cluster_id != known.cluster_id) continue;
        kafka::AlterMirrorLinkRequest request;
        request.link_name = link.name.value;
        request.operation = kafka::kLinkCallOff;
        request.authority_epoch = fence.authority_epoch;
        SEALANE_CO_CHECK(co_await alter_link(pool, link, std::move(request), deadline));
        co_return true;
    }
    co_return false;
}

Task<Status> take_back(
    ClusterPool& pool, const Link& link, GivenUpTakeovers given_up, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    kafka::MirrorLinksRequest question;
    question.link_name = link.name.value;
    SEALANE_CO_TRY(
        const auto known, co_await client::send_link_request(*source, question, deadline)
    );
    const auto fence =
        std::ranges::find(known.fences, link.name.value, &kafka::MirrorLinksResponse::Fence::link);
    if (fence == known.fences.end()) co_return Status{};
    // An earlier run may have ended before it had removed Kafka's ACLs.
    if (fence->topics.empty())
        co_return link.from_kafka ? co_await client::apply_fence(*source, deadline) : Status{};
    const bool also_taken = fence->authority_epoch < given_up.below_epoch;
    if (!fence->planned && !also_taken)
        co_return fail(
            ErrorCode::kInvalidRequest, link.to.value + " has taken over from " + link.from.value
        );
    kafka::AlterMirrorLinkRequest request;
    request.link_name = link.name.value;
    request.operation = kafka::kLinkFence;
    // Ends the switchover first. A pair's coordinators would take the next request for its abort,
    // and assume that their clients have never been elsewhere.
    if (fence->planned && also_taken && given_up.may_continue_switchover && !link.pair.empty()) {
        request.authority_epoch = fence->authority_epoch;
        request.writer_cluster_id = fence->writer_cluster_id;
        SEALANE_CO_CHECK(co_await send_link_order(*source, request, deadline));
    }
    request.authority_epoch = fence->authority_epoch + 1;
    request.writer_cluster_id = known.cluster_id;
    SEALANE_CO_CHECK(co_await send_link_order(*source, std::move(request), deadline));
    co_return Status{};
}

}  // namespace sealane::topology
