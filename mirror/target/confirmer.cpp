#include "mirror/target/confirmer.hpp"

#include "common/link/leases.hpp"

#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {
constexpr Duration kRecordStateTimeout = 3s;
constexpr Duration kWatchForRejoinFor = 3s;
constexpr Duration kWatchForRejoinEvery = 100ms;
}  // namespace

void Confirmer::start(runtime::TaskGroup& session) {
    epoch_.reset();
    heard_ = recorded_ = {};
    is_recording_due_ = board_.primary_waits = false;
    if (board_.confirms) session.spawn([this, &session] { return confirm_loop(session); });
    // Also without synchronous topics: the standby has to learn that there are none any more.
    if (!board_.context.half.pair.empty())
        session.spawn([this, &session] { return record_loop(session); });
}

void Confirmer::on_link(const kafka::MirrorLinksResponse::Link& link) {
    if (board_.context.half.pair.empty() || link.epoch < board_.link_epoch) return;
    // A switchover takes the next odd epoch while the source's records still arrive.
    const std::int32_t epoch = link.authority_epoch / 2 * 2;
    const bool has_changed = epoch_.value_or(epoch) != epoch;
    epoch_ = epoch;
    // Every partition is confirmed again from its position. The log may have been truncated.
    if (board_.confirms && (has_changed || link.epoch > board_.link_epoch)) board_.restart_copies();
    // Once a second, this also shows that the standby responds.
    if (link.state != kafka::kLinkRunning) return;
    if (board_.confirms) withdraw_stopped_copies();
    send();
}

// A standby that has returned with other disks confirms each log again. Where it has none that the
// link can continue, the primary would still count the confirmation of the former disks.
void Confirmer::withdraw_stopped_copies() {
    for (const auto& [name, topic] : board_.topics) {
        const bool is_stopped = topic.cause && topic.cause->cause != Cause::kTopicDeleted;
        if (board_.is_worker || (!is_stopped && topic.blocker.empty())) continue;
        for (std::int32_t i = 0; i < topic.source_partitions; ++i)
            if (is_stopped || !board_.copies.contains({name, PartitionId(i)}))
                board_.confirmations.offsets.push_back({{topic.id, PartitionId(i)}, kNoOffset});
    }
    for (const auto& [key, carried] : board_.copies)
        if (carried.copy.cause() && carried.copy.cause()->cause == Cause::kDiverged)
            board_.confirmations.offsets.push_back(
                {{carried.origin.topic_id, key.second}, kNoOffset}
            );
}

void Confirmer::send() {
    if (!epoch_ || board_.stream == nullptr) return;
    Confirmed frame = std::exchange(board_.confirmations, {});
    frame.authority_epoch = *epoch_;
    frame.recorded_epoch = recorded_.authority_epoch;
    frame.recorded_number = board_.is_worker ? -1 : recorded_.number;
    board_.stream->send(std::move(frame));
}

Task<void> Confirmer::confirm_loop(runtime::TaskGroup& session) {
    while (!session.stopping()) {
        if (board_.confirmations != Confirmed{}) send();
        co_await board_.flow.wait_until(Instant::never());
    }
}

void Confirmer::on_primary_state(const kafka::SyncState& state) {
    if (state == kafka::SyncState{}) return;
    board_.primary_waits =
        state.is_on() && state.phase() != kafka::SyncPhase::kAlone && !state.waived;
    if (state == recorded_) return;
    heard_ = state;
    is_recording_due_ = true;
    board_.tell();
}

// A standby of an earlier version stores no mark, and any standby ignores an outdated number.
bool Confirmer::has_stored_mark() const {
    return recorded_.mark >= heard_.mark ||
           (recorded_.is_on() && (recorded_.mark == 0 || recorded_.number > heard_.number));
}

// After a failure the next ping brings the state again.
Task<void> Confirmer::record_loop(runtime::TaskGroup& session) {
    HalfContext& context = board_.context;
    while (!session.stopping()) {
        if (!std::exchange(is_recording_due_, false)) {
            co_await board_.changed.wait_until(Instant::never());
            continue;
        }
        auto request = client::lease_order(context.half.link, kafka::kSyncRecord);
        request.sync_state = heard_;
        const auto response = co_await client::alter_lease(
            context.cluster, std::move(request), context.world.now() + kRecordStateTimeout
        );
        if (!response) continue;
        recorded_ = response->sync_state;
        if (board_.running()) send();
        // After a switchover, writers wait until this side notices that its cluster has rejoined.
        const Instant until = context.world.now() + kWatchForRejoinFor;
        while (recorded_.phase() == kafka::SyncPhase::kJoining && !is_recording_due_ &&
               context.world.now() < until) {
            board_.link_state_stale = true;
            board_.tell();
            if (!co_await session.sleep(kWatchForRejoinEvery)) co_return;
        }
    }
}

}  // namespace sealane::mirror
