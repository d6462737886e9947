// Raft assumes that a disk keeps what it has synced. These steps protect committed metadata from a
// node whose directory was damaged, emptied or restored from an old copy.

#include "broker/log/repair/set_aside.hpp"
#include "broker/quorum/quorum_inner.hpp"
#include "common/base/coverage_marks.hpp"
#include "common/base/mutants.hpp"
#include "common/base/text.hpp"

namespace sealane::broker::quorum {

using runtime::Task;

namespace {

constexpr Duration kSurveyInterval = 200ms;
// A voter that holds the committed records wins within a few elections. If it does not, then the
// logs have diverged already, or that voter is gone.
constexpr Duration kCommittedElsewhereTime = 10s;
// Voters that are started together do not listen at the same moment.
constexpr Duration kWaitForAllVoters = 3s;
constexpr Duration kSaveCommittedInterval = 200ms;
constexpr Duration kReportNoLeaderInterval = 10s;
constexpr Duration kHandOverInterval = 30s;

}  // namespace

// No node has the epoch of this request, so the response holds nothing but the voter's state. The
// request also tells an empty voter that this node holds metadata.
Task<Offset> Quorum::Inner::ask_committed(BrokerId voter) {
    kafka::FetchRequest request = fetch_request(kNoLeaderEpoch, {});
    const Instant deadline = world.now() + config.election_timeout;
    // That lane is idle before clients are served, so a timeout here breaks off no vote.
    const auto reply = co_await ask(voter, PeerLane::kForward, std::move(request), deadline);
    if (!reply || reply->responses.empty() || reply->responses[0].partitions.empty())
        co_return kNoOffset;
    const auto& partition = reply->responses[0].partitions[0];
    const LeaderView view{
        partition.current_leader.leader_epoch, partition.current_leader.leader_id
    };
    if (generation_of(view.epoch) > generation_of(raft->epoch())) {
        (void)co_await step([view](Raft& core, Instant now, Effects& fx) {
            core.on_epoch_answer(now, {ErrorCode::kNone, view}, fx);
        });
    }
    co_return std::max(partition.high_watermark, Offset(0));
}

// A starting node cannot tell whether its disk is an old copy. Until it has caught up with a
// leader, it asks the other voters what is committed, and supports no candidate with less.
Task<void> Quorum::Inner::survey_loop() {
    Offset committed{0};
    Instant counts_until = world.now();
    const Instant waits_until =
        world.now() + (raft->log_end() > Offset(0) ? kWaitForAllVoters : Duration(0));
    const auto require = [this](Offset offset) {
        return step([offset](Raft& core, Instant now, Effects& fx) {
            core.require_offset(now, offset, fx);
        });
    };
    while (!raft->has_caught_up() && !figures.failed) {
        runtime::TaskGroup round(world);
        bool have_all_responded = true;
        for (const auto& voter : raft->voters().nodes()) {
            if (voter.first == config.node) continue;
            round.spawn([&, id = voter.first]() -> Task<void> {
                const Offset reported = co_await ask_committed(id);
                if (reported == kNoOffset) have_all_responded = false;
                if (reported <= committed) co_return;
                committed = reported;
                counts_until = world.now() + kCommittedElsewhereTime;
            });
        }
        co_await round.join();
        const Offset known = world.now() < counts_until ? committed : Offset(0);
        const bool waits = !have_all_responded && world.now() < waits_until;
        if (waits) SEALANE_MARK("waiting-for-silent-voter");
        const bool abstains = waits && !SEALANE_MUTANT("hasty-first-election");
        (void)co_await require(abstains ? Offset(INT64_MAX) : known);
        has_surveyed = true;
        news.notify_all();
        if (!co_await tasks.sleep(kSurveyInterval)) co_return;
    }
    has_surveyed = true;
    news.notify_all();
}

Task<void> Quorum::Inner::wait_for_survey() {
    while (!has_surveyed && !tasks.stopping() && !figures.failed)
        (void)co_await news.wait_until(Instant::never());
}

// Both files err on the safe side while they are outdated, so a failed write is only retried.
Task<void> Quorum::Inner::save_progress() {
    if (is_repairing && raft->has_caught_up()) {
        is_repairing = !co_await remove_durably(world.files(), lost_log_path(directory));
        if (!is_repairing)
            lines.info("metadata repaired from the leader", {{"end_offset", raft->log_end()}});
    }
    const Offset committed = remembered_committed();
    const bool is_sole_voter = raft->is_voter() && raft->voters().size() == 1;
    if (committed == saved_committed || is_sole_voter) co_return;
    const LogEnd position{raft->epoch_before(committed), committed};
    if (co_await write_position(world.files(), committed_path(directory), position))
        saved_committed = committed;
}

Task<void> Quorum::Inner::progress_loop() {
    Instant quiet_since = world.now();
    while (co_await tasks.sleep(kSaveCommittedInterval) && !figures.failed) {
        co_await save_progress();
        quiet_since = raft->is_leader() ? world.now() : std::max(quiet_since, figures.last_contact);
        const bool is_due = world.now() >= quiet_since + kReportNoLeaderInterval;
        if (!is_due || known_committed() == Offset(0)) continue;
        quiet_since = world.now();
        lines.warning(
            concat("the metadata quorum has no leader: ", kRecoveryAdvice),
            {{"voters", reach().voters},
             {"reached", reach().reached},
             {"end_offset", raft->log_end()}}
        );
    }
}

// Voters that have forgotten an epoch can use its number again, and then equal epochs and offsets
// no longer mean equal records. Such a leader is a new process, so one check for each connection is
// enough.
Task<Status> Quorum::Inner::check_last_batch(
    std::shared_ptr<client::Connection> leader, FetchAnswer& answer
) {
    const FetchPlan asked = answer.asked;
    const LogEnd last{asked.position.epoch, asked.position.offset - 1};
    const auto reject_last_epoch = [&] {
        // If the snapshot holds part of that epoch, truncating the log is not enough.
        const auto id = raft->snapshot();
        const bool is_in_snapshot = id && id->epoch == last.epoch;
        if (is_in_snapshot) SEALANE_MARK("snapshot-holds-reused-epoch");
        answer.diverging = LogEnd{last.epoch - 1, is_in_snapshot ? id->end - 1 : last.offset};
        if (SEALANE_MUTANT("reused-epoch-in-own-snapshot")) answer.diverging->offset = last.offset;
    };
    // A leader has every record of its own epoch, so another leader wrote these.
    if (answer.diverging && last.epoch == asked.epoch) reject_last_epoch();
    const bool continues =
        answer.error == ErrorCode::kNone && !answer.diverging && !answer.snapshot;
    if (!continues || compared_leaders[asked.to].lock() == leader) co_return Status{};
    if (last.offset >= raft->log_start()) {
        const auto own = co_await read_log(last.offset, asked.position.offset, 1);
        SEALANE_CO_TRY(const auto other, co_await read_at_leader(leader, asked.epoch, last));
        // If the leader has that batch only in its snapshot, a starting node takes the snapshot.
        if (other.snapshot_id.end_offset > last.offset && !raft->has_caught_up() &&
            raft->high_watermark() <= last.offset) {
            SEALANE_MARK("last-batch-in-leaders-snapshot");
            if (SEALANE_MUTANT("unverified-metadata-tail")) co_return Status{};
            answer.snapshot = SnapshotId{other.snapshot_id.end_offset, other.snapshot_id.epoch};
            co_return Status{};
        }
        const bool are_known = own && !own->empty() && other.records && !other.records->empty();
        if (are_known && own->text() != other.records->joined().text()) {
            reject_last_epoch();
            co_return Status{};
        }
    }
    compared_leaders[asked.to] = leader;
    co_return Status{};
}

// `target` is the data directory. A snapshot consists of record batches too, so its copy is a
// segment.
Task<Status> Quorum::Inner::copy_directory_to(std::string target) {
    const auto write = [this](SegmentWriter& writer) -> Task<Status> {
        Offset next = log->log_start_offset();
        if (const auto id = raft->snapshot()) {
            SEALANE_CO_TRY(const auto head, co_await snapshots.read_chunk(*id, 0, 1));
            const std::string path = directory + "/" + snapshot_file_name(*id);
            const auto size = static_cast<std::uint64_t>(head.size);
            SEALANE_CO_CHECK(co_await writer.append_file(Offset(0), path, 0, size));
            SEALANE_CO_CHECK(co_await writer.finish());
            next = id->end;
        }
        while (next < log->end_offset()) {
            SEALANE_CO_TRY(
                LogReadOutcome read, co_await log->read({.from = next, .up_to = log->end_offset()})
            );
            if (read.records.empty()) break;
            SEALANE_CO_CHECK(co_await writer.append(next, std::move(read.records)));
            next = read.next_offset;
        }
        co_return Status{};
    };
    // After a recovery, the operator has accepted the loss already.
    const bool was_recovered = generation_of(raft->end().epoch) < generation_of(raft->epoch());
    const SetAsideReason reason{
        was_recovered ? SetAsideKind::kDiverged : SetAsideKind::kLost,
        "its metadata log, which may hold changes that the quorum has lost"
    };
    SetAsideStore store(world, std::move(target));
    co_return co_await store.save(log->topic_partition(), reason, write);
}

Task<bool> Quorum::Inner::keep_copy(std::string_view reason) {
    lines.warning(reason, {{"committed", remembered_committed()}, {"end_offset", raft->log_end()}});
    const std::string data_directory = directory.substr(0, directory.rfind('/'));
    const Status copied = co_await cut_log([&] { return copy_directory_to(data_directory); });
    if (!copied) give_up(copied.error().in("setting a copy of the metadata log aside"));
    co_return copied.has_value();
}

Task<bool> Quorum::Inner::keep_what_snapshot_lacks(const SnapshotContent& snapshot) {
    const Offset committed = remembered_committed();
    if (config.lacks_committed == nullptr || committed == Offset(0)) co_return true;
    QuorumConfig::Batches own;
    Offset next{0};
    if (const auto id = raft->snapshot()) {
        // The leader's snapshot repairs metadata that cannot be read.
        auto content = co_await snapshots.read(*id);
        if (!content) co_return true;
        own = std::move(content->batches);
        next = id->end;
    }
    const auto collect = [&own](const kafka::RecordBatch& batch) {
        own.push_back(batch.bytes());
        return Status{};
    };
    if (!co_await for_each_batch(*log, next, committed, collect)) co_return true;
    if (!config.lacks_committed(snapshot.batches, own, {committed, raft->epoch_before(committed)}))
        co_return true;
    const std::string conflict = "the leader's snapshot lacks committed metadata";
    if (!co_await keep_copy(conflict)) co_return false;
    if (!raft->has_caught_up()) co_return true;
    // The replicas are open, and only a start compares them with their leaders.
    give_up(Error(ErrorCode::kCorrupt, conflict + ". To follow the leader, restart this node"));
    co_return false;
}

// The image in memory holds the conflicting records, so only a restart can replace the log.
Task<void> Quorum::Inner::leave_diverged(std::string conflict) {
    // Without a formation time, the leader may be that of an empty cluster with the same ID.
    const LogEnd leaders{raft->epoch(), Offset(0)};
    const bool is_noted =
        formed_at && co_await write_position(world.files(), diverged_path(directory), leaders);
    give_up(Error(
        ErrorCode::kCorrupt,
        concat(
            conflict,
            ". Another voter has lost metadata. To follow the leader, ",
            is_noted ? "restart this node, which sets its metadata log aside"
                     : "move " + directory + " away and restart this node",
            ". To keep this node's metadata, stop all nodes, ",
            config.is_controller ? "" : "replace one voter's copy of " + directory + " with it, ",
            "and run sealane-broker --config=FILE --recover_quorum ",
            config.is_controller ? "here" : "on that voter"
        )
    ));
}

// A replica that needs the damaged bytes can get them only from another leader.
Task<void> Quorum::Inner::hand_over_if_damaged(Error cause) {
    if (!is_damage(cause) || world.now() < hand_over_not_before) co_return;
    hand_over_not_before = world.now() + kHandOverInterval;
    lines.error(
        "this node cannot serve its damaged metadata; restart it to fetch a copy from another "
        "voter",
        {{"cause", cause}}
    );
    if (raft->voters().size() == 1) co_return;
    (void)co_await step([](Raft& core, Instant now, Effects& fx) { core.resign(now, fx); });
}

}  // namespace sealane::broker::quorum
