#include "mirror/target/unattended_rejoin.hpp"

#include "common/config/pair_logs.hpp"
#include "common/link/rejoin.hpp"
#include "mirror/link/name_filter.hpp"
#include "mirror/target/remote_primary.hpp"

#include <algorithm>
#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kLookForFenceEvery = 1s;
constexpr Duration kRetryRejoinAfter = 5s;
constexpr Duration kCommandRejoinsWithin = 10s;
constexpr Duration kRejoinStepTimeout = 30s;

failover::SharedTopics topics_at_takeover(RejoinResponse taken) {
    std::ranges::move(taken.deleted_topics, std::back_inserter(taken.topics));
    std::ranges::move(taken.deleted_ends, std::back_inserter(taken.ends));
    return failover::shared_topics(taken.topics, taken.ends, false);
}

std::int8_t describe_step(const kafka::MirrorLinksResponse::Fence& fence) {
    return fence.is_switchover ? kRejoinDescribeSwitchover : kRejoinDescribe;
}

bool only_changes_role(const client::RejoinComparison& plan) {
    const auto differs = [](const failover::RejoinTopic& topic) {
        return topic.deletes_at_old() || topic.grows_at_new();
    };
    return plan.parts.empty() && plan.cuts_nothing && std::ranges::none_of(plan.topics, differs);
}

}  // namespace

Instant UnattendedRejoin::step_deadline() const {
    return board_.world().now() + kRejoinStepTimeout;
}

Task<void> UnattendedRejoin::loop(runtime::TaskGroup& session) {
    std::string problem;
    const Duration pause =
        board_.context.half.automatic_failover ? kLookForFenceEvery : kRetryRejoinAfter;
    while (co_await session.sleep(problem.empty() ? pause : kRetryRejoinAfter)) {
        const std::optional<Fence> fence = co_await find_fence();
        Status done;
        if (fence && !awaits_command(*fence)) done = co_await rejoin(*fence, session);
        watch_.set_rejoin_phase(failover::RejoinPhase::kFenced);
        if (session.stopping()) break;
        const std::string now = done ? "" : done.error().to_string();
        watch_.set_rejoin_outcome(done);
        if (std::exchange(problem, now) == now || now.empty()) continue;
        board_.world()
            .log("mirror.pair")
            .warning(
                "the old primary cannot rejoin by itself; see sealane status",
                {{"pair", board_.context.half.pair}, {"why", now}}
            );
    }
    watch_.set_rejoin_outcome({});
}

Task<std::optional<UnattendedRejoin::Fence>> UnattendedRejoin::find_fence() {
    const HalfConfig& half = board_.context.half;
    kafka::MirrorLinksRequest request;
    request.link_name = half.reverse_link;
    auto told = co_await board_.context.cluster.send_any(request, board_.world().now() + kPatience);
    if (!told || told->fences.empty()) co_return std::nullopt;
    Fence& fence = told->fences.front();
    if (fence.planned || fence.topics.empty() || fence.ends.empty() ||
        !(half.automatic_failover || fence.is_switchover) ||
        fence.authority_epoch == left_to_operator_ ||
        fence.writer_cluster_id != board_.source_cluster_id)
        co_return std::nullopt;
    request.link_name = half.link;
    const auto own =
        co_await board_.context.cluster.send_any(request, board_.world().now() + kPatience);
    if (!own || own->links.empty()) co_return std::nullopt;
    const auto& link = own->links.front();
    std::set<std::string_view> replicas;
    if (!kafka::has_opened(link.state))
        for (const kafka::MirrorLinkTopic& topic : link.topics) replicas.insert(topic.target_topic);
    // Other topics prove nothing: an interrupted rejoin may have replaced them already.
    const bool has_rejoined = std::ranges::any_of(fence.topics, [&replicas](const auto& topic) {
        return config::is_pair_log(topic.source_topic) && replicas.contains(topic.source_topic);
    });
    // An operator who has paused the link does not expect it to truncate logs.
    if (has_rejoined || link.state == kafka::kLinkPaused) co_return std::nullopt;
    co_return std::move(fence);
}

bool UnattendedRejoin::awaits_command(const Fence& fence) {
    if (!fence.is_switchover) return false;
    const Instant now = board_.world().now();
    if (std::exchange(seen_switchover_, fence.authority_epoch) != fence.authority_epoch)
        saw_switchover_ = now;
    return now - saw_switchover_ < kCommandRejoinsWithin;
}

Task<Result<std::optional<RejoinResponse>>> UnattendedRejoin::read_takeover(
    const Fence& fence, runtime::TaskGroup& session
) {
    SEALANE_CO_TRY(
        RejoinResponse taken, co_await ask({.step = describe_step(fence)}, step_deadline(), session)
    );
    if (taken.authority_epoch == 0) left_to_operator_ = fence.authority_epoch;
    if (taken.authority_epoch != fence.authority_epoch) co_return std::nullopt;
    if (!taken.serves_all_steps)
        co_return fail(
            ErrorCode::kUnsupportedVersion,
            "the new primary's mirror is an earlier version, which does not report aborted "
            "transactions"
        );
    // Only records can be salvaged. A rejoin undoes all else, such as a longer retention.
    // A switchover has replicated those changes too.
    if (fence.was_alone && !fence.is_switchover)
        co_return fail(
            ErrorCode::kPolicyViolation,
            "it may have continued without its standby, and acknowledged records and changes of "
            "topics that the new primary lacks"
        );
    co_return taken;
}

Task<Status> UnattendedRejoin::rejoin(Fence fence, runtime::TaskGroup& session) {
    const HalfConfig& half = board_.context.half;
    SEALANE_CO_TRY(auto taken, co_await read_takeover(fence, session));
    if (!taken) co_return Status{};
    RemotePrimary new_primary(
        board_.world(),
        describe_step(fence),
        [this, &session](RejoinRequest request, Instant deadline) {
            return ask(std::move(request), deadline, session);
        }
    );
    const NameFilter topics(half.topics_include, half.topics_exclude);
    client::RejoinOrder order{
        .failover = {fence.link, fence.authority_epoch, fence.topics},
        .reverse_link = half.link,
        .shared = topics_at_takeover(*std::move(taken)),
        .replicates = [&topics](const std::string& name) { return topics.takes(name); },
        .follows_log_start = board_.follows_log_start(),
        .is_unattended = true
    };
    client::Rejoin steps(board_.context.cluster, new_primary, std::move(order), kRejoinStepTimeout);
    SEALANE_CO_TRY(const auto plan, co_await steps.compare(fence.topics));
    watch_.set_rejoin_phase(failover::RejoinPhase::kCompared);
    std::int64_t salvaged = 0;
    if (!fence.is_switchover) {
        SEALANE_CO_TRY(salvaged, co_await steps.save(plan));
    } else if (!only_changes_role(plan)) {
        left_to_operator_ = fence.authority_epoch;
        co_return fail(
            ErrorCode::kPolicyViolation, "it has records or topics that the new primary lacks"
        );
    }
    watch_.set_rejoin_phase(failover::RejoinPhase::kSaved);
    runtime::Log log = board_.world().log("mirror.pair");
    if (plan.missing_records > 0)
        log.error(
            "the failover lost committed records, which are in the salvage now; see sealane status",
            {{"pair", half.pair}, {"records", *plan.missing_records}}
        );
    if (half.lease > Duration(0))
        SEALANE_CO_CHECK(co_await ask({.step = kRejoinBindLease}, step_deadline(), session));
    const Status follows = co_await steps.truncate(plan);
    board_.link_state_stale = true;
    board_.tell();
    if (follows)
        log.info(
            "the old primary has rejoined as the standby",
            {{"pair", half.pair}, {"salvaged_records", salvaged}}
        );
    co_return follows;
}

Task<Result<RejoinResponse>> UnattendedRejoin::ask(
    RejoinRequest request, Instant deadline, runtime::TaskGroup& session
) {
    if (session.stopping()) co_return fail(Error::stopped());
    request.round = ++round_;
    response_.reset();
    board_.stream->send(std::move(request));
    deadline = std::min(deadline, board_.world().now() + 2 * kPatience);
    while (!response_ && !session.stopping() && board_.world().now() < deadline)
        co_await board_.changed.wait_until(deadline);
    if (!response_)
        co_return fail(ErrorCode::kDeadlineExceeded, "the new primary's mirror does not respond");
    // The status needs this one code. Others must not pass for results of the comparison.
    const bool is_offline = response_->error_code == ErrorCode::kKafkaStorageError;
    if (response_->error)
        co_return fail(
            is_offline ? response_->error_code : ErrorCode::kInvalidRequest, *response_->error
        );
    co_return *std::exchange(response_, std::nullopt);
}

void UnattendedRejoin::take(const RejoinResponse& response) {
    if (response.round != round_) return;
    response_ = response;
    board_.tell();
}

}  // namespace sealane::mirror
