// Opening: what the disk says, and that it fits together.

#include "broker/quorum/quorum_inner.hpp"

namespace sealane::broker::quorum {

using runtime::Task;

Task<Status> Quorum::Inner::open(PartitionLog& metadata_log, std::string in) {
    log = &metadata_log;
    directory = std::move(in);
    if (log->offline_cause()) co_return fail(log->offline_cause()->in("metadata log"));
    SEALANE_CO_CHECK(co_await snapshots.open(directory));
    SEALANE_CO_CHECK(co_await fit_log_to_snapshot());
    RaftStart start;
    auto& files = world.files();
    const LeaderEpoch last = last_epoch_in_log();
    SEALANE_CO_TRY(const auto election, co_await read_election_state(files, directory, last));
    // A new directory has no such file, nor has one of a single broker from before quorums.
    start.election = election.value_or(ElectionState{last, kNoBroker, {}});
    SEALANE_CO_TRY(const auto lost, co_await read_position(files, lost_log_path(directory)));
    start.lost_log = lost.value_or(LogEnd{});
    opened_with_metadata = is_repairing = lost.has_value();
    SEALANE_CO_TRY(const auto committed, co_await read_position(files, committed_path(directory)));
    saved_committed = committed.value_or(LogEnd{}).offset;
    committed_at_start = std::min(saved_committed, log->end_offset());
    SEALANE_CO_TRY(start.voters, co_await read_voters());
    const bool was_static_voter = opened_with_metadata && !start.voters.has_records() &&
                                  discovers_voters() && static_voters.find(config.node) != nullptr;
    if (!was_static_voter) static_voters = {};
    start.configured = configured_voters();
    if (!start.voters.has_records()) start.voters.reset(start.configured, false);
    start.log_start = log->log_start_offset();
    start.log_end = log->end_offset();
    // An empty log has no epochs: its file of them may be older than the snapshot that it follows.
    if (start.log_start < start.log_end) start.epochs = log->epochs();
    start.durable_end = log->durable_offset();
    start.snapshot = snapshots.latest();
    RaftConfig core;
    core.self = {config.node, config.directory_id};
    core.fetch_timeout = config.fetch_timeout;
    core.election_timeout = config.election_timeout;
    raft = std::make_unique<Raft>(core, std::move(start), world.rng().fork());
    noted = {raft->epoch(), kNoBroker};
    if (const Status kept = co_await reserve.keep(directory); !kept) {
        lines.warning("no room kept for metadata", {{"error", kept.error()}});
    }
    for (const QuorumConfig::Voter& voter : config.voters) {
        peers.set_address(voter.id, AddressSource::kConfiguration, voter.endpoint);
    }
    learn_endpoints();
    log->set_listener(this);
    co_return Status{};
}

// A crash may have come between the arrival of a snapshot and the restart of the log behind it; and
// what the log lost of its unsynced end may lie below a snapshot's end. What a snapshot holds is
// committed: the log goes on behind it.
Task<Status> Quorum::Inner::fit_log_to_snapshot() {
    const auto snapshot = snapshots.latest();
    const Offset start = log->log_start_offset();
    if (!snapshot || snapshot->end < start) {
        if (start == Offset(0)) co_return Status{};
        co_return fail(
            ErrorCode::kCorrupt,
            directory + ": the log begins at offset " + std::to_string(start.value) +
                " and no snapshot holds what was before"
        );
    }
    const LeaderEpoch last =
        snapshot->end > start ? log->epochs().epoch_at(snapshot->end - 1) : snapshot->epoch;
    if (snapshot->end <= log->end_offset() && last == snapshot->epoch) co_return Status{};
    lines.warning(
        "metadata log restarts behind its snapshot",
        {{"snapshot", snapshot->end}, {"log_end", log->end_offset()}}
    );
    co_return co_await log->restart_at(snapshot->end);
}

LeaderEpoch Quorum::Inner::last_epoch_in_log() const {
    LeaderEpoch last = std::max(log->epochs().latest(), LeaderEpoch(0));
    const auto snapshot = snapshots.latest();
    return snapshot ? std::max(last, snapshot->epoch) : last;
}

VoterSet Quorum::Inner::configured_voters() const {
    if (discovers_voters()) return static_voters;
    std::vector<VoterNode> nodes;
    for (const auto& voter : config.voters) {
        VoterNode& node = nodes.emplace_back();
        node.key = {voter.id, voter.directory_id};
        node.endpoints.push_back({config.listener, voter.endpoint.host, voter.endpoint.port});
    }
    if (nodes.empty()) nodes.push_back({{config.node, config.directory_id}, {}});
    return VoterSet(nodes);
}

// The newest set wins: of the log, of the snapshot, of the configuration.
Task<Result<VoterHistory>> Quorum::Inner::read_voters() {
    VoterHistory history;
    history.reset(configured_voters(), false);
    Offset next = log->log_start_offset();
    if (const auto snapshot = snapshots.latest()) {
        SEALANE_CO_TRY(const SnapshotContent content, co_await snapshots.read(*snapshot));
        if (content.voters) history.reset(*content.voters, true);
        next = std::max(next, snapshot->end);
        opened_with_metadata = true;
        formed_at = content.formed_at;
    }
    const auto note = [&](const kafka::RecordBatch& batch) -> Status {
        SEALANE_TRY(const BatchFacts facts, facts_of(batch));
        opened_with_metadata |= !batch->is_control();
        if (auto voters = voters_of_election(batch)) static_voters = *std::move(voters);
        if (facts.voters) history.add(facts.base, *facts.voters);
        return {};
    };
    SEALANE_CO_CHECK(co_await for_each_batch(*log, next, log->end_offset(), note));
    co_return history;
}

}  // namespace sealane::broker::quorum
