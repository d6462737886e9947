#include "mirror/source/source_sync.hpp"

#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/link/leases.hpp"
#include "mirror/witness/witness_call.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kSyncRoundEvery = 200ms;
// The rounds of an asynchronous pair only compare and raise the mark.
constexpr Duration kMarkRoundEvery = 1s;
// A mark costs a record in the metadata log of each site.
constexpr Duration kMarkCommitsEvery = 1s;
constexpr Duration kSyncReportTimeout = 500ms;
constexpr Duration kSyncRequestTimeout = 3s;
constexpr Duration kConfirmTimeout = 1s;
constexpr Duration kRepeatNoteEvery = 3s;
constexpr Duration kStandbySilentAfter = 3s;  // it is heard once a second
// Brokers learn of a topic at different times, so one look is not enough.
constexpr Duration kListNewTopicsFor = 1s;
// Writers may be waiting for a recreated topic, which leaves the number of partitions as it was.
constexpr Duration kListForWritersFor = 4s;
constexpr std::size_t kMostConfirmations = 1U << 20U;

// Whether `next` directly follows `last` through a stall or its end, so that the leaders have not
// stopped waiting for the same standby. A flapping network repeats these two steps.
bool is_stall_or_its_end(const kafka::SyncState& last, const kafka::SyncState& next) {
    using enum kafka::SyncPhase;
    return next.phase() == (last.phase() == kLeaving ? kJoining : kLeaving) &&
           next.number > last.number && next.number < last.number + kafka::kSyncPhases &&
           next.first_number == last.first_number && next.joined_ms == last.joined_ms &&
           next.terms == last.terms && !next.waived;
}

bool has_joined_records(const std::vector<kafka::SyncReport>& reports, std::int64_t number) {
    std::int64_t joined = 0;
    for (const kafka::SyncReport& report : reports)
        if (report.state.number == number) joined += std::ssize(report.joined);
    return !reports.empty() && joined >= reports.front().partitions;
}

kafka::SyncReceipt receipt_of(
    const kafka::WitnessAnswer& answer, const std::string& link, const kafka::SyncState& noted
) {
    kafka::SyncReceipt receipt{noted.authority_epoch, noted.number, answer.accepted};
    const kafka::WitnessRecord::Link* known = answer.record.find(link);
    if (known != nullptr && known->note.authority_epoch == noted.authority_epoch)
        receipt.recorded = known->note.number;
    if (known != nullptr) receipt.seen_mark = known->note.mark;
    return receipt;
}

void keep_highest(
    std::map<kafka::SyncPartition, kafka::Confirmation>& offsets, const kafka::Confirmation& one
) {
    kafka::Confirmation& known = offsets.try_emplace(one.of, one).first->second;
    if (one.end >= known.end) known = one;
}

}  // namespace

SourceSync::SourceSync(
    HalfContext& context,
    runtime::TaskGroup& tasks,
    HandoverRule& handover,
    std::function<void()> ping
)
    : context_(context),
      tasks_(tasks),
      handover_(handover),
      ping_(std::move(ping)),
      changed_(context.world.waits()),
      confirm_lane_(context.cluster.own_lane(client::Lane::kControl)),
      report_lane_(context.cluster.own_lane(client::Lane::kControl)) {}

void SourceSync::start() {
    if (context_.half.kind != LinkKind::kReplica) return;
    if (context_.half.pair.empty()) return tasks_.spawn([this] { return end_sync(); });
    tasks_.on_stop([this] { changed_.notify_all(); });
    tasks_.spawn([this] { return round_loop(); });
    if (context_.half.witness_socket) tasks_.spawn([this] { return note_loop(); });
}

kafka::SyncTerms SourceSync::terms() const {
    const HalfConfig& half = context_.half;
    if (!half.is_synchronous()) return {};
    kafka::TopicPatterns scope{half.topics_include, half.topics_exclude};
    std::erase_if(scope.include, config::is_pair_log);
    return {
        half.pair,
        std::move(scope),
        {half.synchronous_include, half.synchronous_exclude},
        half.degrade_after ? static_cast<std::int32_t>(to_ms(*half.degrade_after)) : -1,
        half.witness_socket.has_value()
    };
}

// The link may have belonged to a synchronous pair, whose leaders would wait for ever.
Task<void> SourceSync::end_sync() {
    do {
        const Instant deadline = context_.world.now() + kSyncRequestTimeout;
        if (co_await client::end_sync(context_.cluster, context_.half.link, deadline)) co_return;
    } while (co_await tasks_.sleep(kSyncRequestTimeout));
}

Task<void> SourceSync::round_loop() {
    // Terms are sent until they hold. Two mirrors whose files differ would otherwise take turns.
    bool sets_terms = true;
    while (!tasks_.stopping()) {
        auto request = client::lease_order(context_.half.link, kafka::kSyncRound);
        kafka::SyncRound& round = request.sync_round;
        round.reports = co_await collect_reports();
        round.sets_terms = sets_terms;
        round.terms = terms();
        round.receipt = receipt_;
        round.change_support = change_support_;
        if (changes_joined_ != state_.number) changes_joined_ = -1;
        round.changes_joined = changes_joined_;
        records_joined_ = has_joined_records(round.reports, state_.number) ? state_.number : -1;
        if (context_.world.now() - standby_heard_ <= kStandbySilentAfter)
            round.standby_cluster_id = standby_cluster_id_;
        const bool is_primary =
            std::ranges::count(round.reports, kafka::kSyncPrimary, &kafka::SyncReport::role) > 0;
        const bool has_reports = !round.reports.empty();
        if (has_reports) {
            standby_mark_ =
                std::ranges::max(round.reports, {}, &kafka::SyncReport::seen_mark).seen_mark;
            if (std::exchange(has_lost_records_, false) && is_primary)
                co_await report_lost_records();
        }
        const Instant deadline = context_.world.now() + kSyncRequestTimeout;
        const auto response =
            co_await client::alter_lease(context_.cluster, std::move(request), deadline);
        if (response && has_reports) {
            const kafka::SyncState& stored = response->sync_state;
            // A state that was never stored, or that `cluster release` has removed, has no time.
            sets_terms = stored.terms != terms() && (sets_terms || stored.since_ms < 0);
            adopt(is_primary ? stored : kafka::SyncState{});
        }
        const bool is_frequent = sets_terms || context_.half.is_synchronous() || has_lost_records_;
        (void)co_await changed_.wait_until(
            context_.world.now() + (is_frequent ? kSyncRoundEvery : kMarkRoundEvery)
        );
    }
}

void SourceSync::adopt(const kafka::SyncState& state) {
    if (state.number != state_.number)
        has_only_stalled_ =
            (has_only_stalled_ || state_.is_in_sync()) && is_stall_or_its_end(state_, state);
    if (std::exchange(state_, state) == state) return;
    changed_.notify_all();
    ping_();
}

void SourceSync::on_lost_records() {
    has_lost_records_ = true;
    changed_.notify_all();
}

Task<void> SourceSync::report_lost_records() {
    const auto response = co_await client::alter_lease(
        context_.cluster,
        client::lease_order(context_.half.link, kafka::kSyncBehind),
        context_.world.now() + kSyncRequestTimeout
    );
    // Earlier versions do not know the operation.
    if (!response && response.error().code() != ErrorCode::kInvalidRequest)
        has_lost_records_ = true;
}

Task<Status> SourceSync::mark_change(bool is_commit) {
    const Instant now = context_.world.now();
    if (state_.mark == 0 || (is_commit && now < next_commit_mark_)) co_return Status{};
    if (is_commit) next_commit_mark_ = now + kMarkCommitsEvery;
    auto request = client::lease_order(context_.half.link, kafka::kSyncMark);
    request.sync_round.receipt.seen_mark = standby_mark_;
    const auto response = co_await client::alter_lease(
        context_.cluster, std::move(request), now + kSyncRequestTimeout
    );
    if (!response && response.error().code() != ErrorCode::kInvalidRequest)
        co_return fail(response.error());
    if (response && state_.mark > 0 && response->sync_state.mark > state_.mark)
        adopt(response->sync_state);
    co_return Status{};
}

Task<std::vector<kafka::SyncReport>> SourceSync::collect_reports() {
    std::vector<kafka::SyncReport> reports;
    runtime::TaskGroup requests(context_.world);
    for (const BrokerId broker : context_.cluster.metadata().broker_ids())
        requests.spawn([this, broker, &reports] { return ask_broker(broker, reports); });
    co_await requests.join();
    if (reports.empty()) co_return reports;
    const std::int32_t partitions =
        std::ranges::max_element(reports, {}, &kafka::SyncReport::partitions)->partitions;
    if (std::exchange(partitions_, partitions) != partitions)
        lists_topics_until_ = context_.world.now() + kListNewTopicsFor;
    co_return reports;
}

Task<void> SourceSync::ask_broker(BrokerId broker, std::vector<kafka::SyncReport>& reports) {
    kafka::DescribePairRequest request{context_.half.pair};
    request.sync_link = context_.half.link;
    auto response = co_await context_.cluster.send_to(
        broker, report_lane_, std::move(request), context_.world.now() + kSyncReportTimeout
    );
    if (!response || response->error_code != ErrorCode::kNone) co_return;
    const Duration stalled = std::chrono::milliseconds(response->sync.stalled_ms);
    for (const kafka::SyncPartition& partition : std::exchange(response->sync.overdue, {})) {
        bool is_known = false;
        for (const auto& [worker, offsets] : latest_) {
            const auto known = offsets.find(partition);
            if (known == offsets.end()) continue;
            keep_highest(outboxes_[broker].repeats, known->second);
            is_known = true;
        }
        if (!is_known && stalled > Duration(0) && stalled < kListForWritersFor)
            lists_topics_until_ = context_.world.now() + kListNewTopicsFor;
    }
    flush(broker);
    reports.push_back(std::move(response->sync));
}

Task<void> SourceSync::note_loop() {
    WitnessCall witness(context_);
    while (!tasks_.stopping()) {
        const kafka::SyncState noted = state_;
        const bool is_leaving = noted.phase() == kafka::SyncPhase::kLeaving;
        handover_.set_leaving(is_leaving);
        // In both states the standby has every acknowledged record, and a note would rule out the
        // failover.
        const bool may_wait = is_leaving || has_only_stalled_;
        handover_.set_note_waits(may_wait);
        bool is_answered = !may_wait || handover_.may_continue_alone();
        if (noted.since_ms >= 0 && is_answered) {
            const auto answer = co_await witness.note(
                {noted.authority_epoch, noted.number, noted.is_in_sync(), noted.reason, noted.mark}
            );
            is_answered = answer.has_value();
            if (answer) {
                receipt_ = receipt_of(*answer, context_.half.link, noted);
                if (is_leaving) changed_.notify_all();
            }
        }
        const Instant next =
            context_.world.now() + (is_answered ? kRepeatNoteEvery : kSyncRoundEvery);
        while (!tasks_.stopping() && state_ == noted && context_.world.now() < next)
            (void)co_await changed_.wait_until(next);
    }
}

void SourceSync::hear(const Confirmed& frame, const Sender& sender) {
    const auto& [standby_cluster_id, began, worker] = sender;
    // A late frame about the former standby would erase the confirmations of the new one, which an
    // idle partition never repeats.
    if (standby_cluster_id != standby_cluster_id_ && began < newest_session_ &&
        context_.world.now() < standby_heard_ + kStandbySilentAfter)
        return;
    newest_session_ = std::max(newest_session_, began);
    if (frame.authority_epoch != epoch_ || standby_cluster_id != standby_cluster_id_) {
        // A worker that is behind must not erase what the others have confirmed.
        if (!worker.is_zero() && frame.authority_epoch < epoch_ &&
            standby_cluster_id == standby_cluster_id_)
            return;
        epoch_ = frame.authority_epoch;
        standby_cluster_id_ = standby_cluster_id;
        latest_.clear();
        for (auto& [broker, outbox] : outboxes_) outbox = {{}, {}, outbox.is_sending};
    }
    standby_heard_ = context_.world.now();
    handover_.hear_standby();
    // Without a witness, the standby's own record is the one that a failover relies on.
    if (!context_.half.witness_socket && frame.recorded_epoch == state_.authority_epoch &&
        frame.recorded_number >= state_.number) {
        const bool accepted = frame.recorded_number == state_.number;
        receipt_ = {state_.authority_epoch, state_.number, accepted, frame.recorded_number};
    }
    take_offsets(frame, latest_[worker]);
}

void SourceSync::take_offsets(const Confirmed& frame, Offsets& latest) {
    const client::MetadataCache& metadata = context_.cluster.metadata();
    std::set<BrokerId> leaders;
    const auto take = [&](const kafka::Confirmation& one, bool is_exact) {
        const client::TopicInfo* topic = metadata.topic(one.of.topic_id);
        const std::int32_t index = one.of.partition.value;
        // The standby is in another security domain, and must not fill this mirror's memory.
        const bool is_known =
            topic != nullptr && index >= 0 && index < std::ssize(topic->partitions);
        if (!is_known && latest.size() >= kMostConfirmations) return;
        latest.insert_or_assign(one.of, one);
        const auto leader =
            is_known ? metadata.leader({topic->name, one.of.partition}) : std::nullopt;
        if (!leader) return;
        leaders.insert(leader->broker);
        Outbox& outbox = outboxes_[leader->broker];
        if (!is_exact) return keep_highest(outbox.repeats, one);
        outbox.fresh.insert_or_assign(one.of, one);
        outbox.repeats.erase(one.of);
    };
    for (const kafka::Confirmation& one : frame.at_least) take(one, false);
    for (const kafka::Confirmation& one : frame.offsets) take(one, true);
    for (const kafka::SyncPartition& partition : frame.handed_over) latest.erase(partition);
    for (const BrokerId leader : leaders) flush(leader);
}

void SourceSync::flush(BrokerId broker) {
    Outbox& outbox = outboxes_[broker];
    if (outbox.is_sending || (outbox.fresh.empty() && outbox.repeats.empty())) return;
    outbox.is_sending = true;
    tasks_.spawn([this, broker] { return deliver_to(broker); });
}

// What does not arrive is reported as overdue, by whichever broker leads the partition then.
Task<void> SourceSync::deliver_to(BrokerId broker) {
    Outbox& outbox = outboxes_[broker];
    while (!tasks_.stopping() && (!outbox.fresh.empty() || !outbox.repeats.empty())) {
        // A repeat is newer than a fresh confirmation of its partition, and must not overtake it.
        std::vector<kafka::UpdatePairRequest> requests;
        for (const bool is_repeat : {false, true}) {
            const Offsets offsets = std::exchange(is_repeat ? outbox.repeats : outbox.fresh, {});
            if (offsets.empty()) continue;
            kafka::UpdatePairRequest& request = requests.emplace_back();
            request.pair = context_.half.pair;
            request.confirmations = {standby_cluster_id_, epoch_, is_repeat, {}};
            for (const auto& [id, one] : offsets) request.confirmations.offsets.push_back(one);
        }
        for (kafka::UpdatePairRequest& request : requests)
            (void)co_await context_.cluster.send_to(
                broker, confirm_lane_, std::move(request), context_.world.now() + kConfirmTimeout
            );
    }
    outbox.is_sending = false;
}

Task<void> SourceSync::wait_for_topics(runtime::TaskGroup& session, Duration pause) {
    const Instant until = context_.world.now() + pause;
    const Duration step = context_.half.is_synchronous() ? std::min(pause, kSyncRoundEvery) : pause;
    while (co_await session.sleep(step))
        if (context_.world.now() >= until || context_.world.now() < lists_topics_until_) co_return;
}

// Offsets are replicated only up to the standby's records, so those come first.
std::optional<std::int64_t> SourceSync::joining_number() const {
    const bool is_due = state_.phase() == kafka::SyncPhase::kJoining &&
                        records_joined_ == state_.number && changes_joined_ != state_.number;
    return is_due ? std::optional(state_.number) : std::nullopt;
}

void SourceSync::on_changes_joined(std::int64_t number) {
    changes_joined_ = number;
    changed_.notify_all();
}

}  // namespace sealane::mirror
