// Voters that lost their disks can form a second quorum with the same cluster ID, whose epochs and
// offsets repeat those of the first. Empty nodes therefore wait while another node holds metadata,
// and a node follows only a leader whose log has the same formation time as its own.

#include "broker/quorum/quorum_inner.hpp"
#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::broker::quorum {

using runtime::Task;

namespace {

// Longer than the pause between two rounds of votes, or two fetches of a node without a leader.
constexpr Duration kSurvivorMemory = 3s;
constexpr Duration kReportSurvivorInterval = 10s;
// Holds the header of a snapshot and the batch after it.
constexpr std::int32_t kSnapshotHeadBytes = 512;

}  // namespace

void Quorum::Inner::note_survivor(BrokerId node) {
    survivor = node;
    survivor_until = world.now() + kSurvivorMemory;
}

bool Quorum::Inner::waits_for_survivor() {
    if (world.now() >= survivor_until) return false;
    if (world.now() < report_survivor_at) return true;
    report_survivor_at = world.now() + kReportSurvivorInterval;
    lines.warning(
        "not forming a new metadata quorum, because another node holds this cluster's metadata; "
        "if no leader is elected, stop the empty nodes, then stop that node and run "
        "sealane-broker --config=FILE --recover_quorum on it",
        {{"node", survivor}}
    );
    return true;
}

bool Quorum::Inner::may_form_quorum(std::uint64_t round) {
    const auto was_asked = [this, round](const auto& voter) {
        if (voter.first == config.node) return true;
        const auto found = pre_votes.find(voter.first);
        return found != pre_votes.end() &&
               (found->second.round == round || world.now() < found->second.counts_until);
    };
    return std::ranges::all_of(raft->voters().nodes(), was_asked) && !waits_for_survivor();
}

Task<std::optional<WallTime>> Quorum::Inner::own_formation_time() {
    if (formed_at || raft->log_start() > Offset(0) || raft->log_end() == Offset(0))
        co_return formed_at;
    const bool is_final = known_committed() > Offset(0);
    const auto first = co_await read_log(Offset(0), raft->log_end(), 1);
    const auto time = first ? formation_time_of_log(*first) : std::nullopt;
    if (is_final && time) formed_at = time;
    co_return time;
}

// It asks as a reader and not as a replica, so the leader takes nothing for acknowledged.
Task<Result<kafka::FetchResponse::PartitionData>> Quorum::Inner::read_at_leader(
    std::shared_ptr<client::Connection> leader, LeaderEpoch epoch, LogEnd position
) {
    kafka::FetchRequest request = fetch_request(epoch, position);
    request.replica_state.replica_id = kNoBroker;
    request.max_wait_ms = 0;
    request.max_bytes = 1;
    // An earlier fetch may still be parked on this connection.
    const Instant deadline = world.now() + config.fetch_wait + config.request_timeout;
    SEALANE_CO_TRY(const auto reply, co_await exchange(leader, std::move(request), deadline));
    if (reply.responses.empty() || reply.responses[0].partitions.empty())
        co_return fail(ErrorCode::kInvalidRequest, "no partition in the response");
    const auto& partition = reply.responses[0].partitions[0];
    // A leader that cannot read an old record can still replicate new ones.
    const ErrorCode code = partition.error_code;
    if (code != ErrorCode::kNone && code != ErrorCode::kKafkaStorageError) co_return fail(code);
    co_return partition;
}

Task<Result<Quorum::Inner::Formation>> Quorum::Inner::ask_formation(
    std::shared_ptr<client::Connection> leader, LeaderEpoch epoch
) {
    SEALANE_CO_TRY(const auto partition, co_await read_at_leader(leader, epoch, {}));
    Formation formation;
    formation.is_committed = partition.high_watermark > Offset(0);
    if (partition.snapshot_id.end_offset != kNoOffset) {
        const SnapshotId id{partition.snapshot_id.end_offset, partition.snapshot_id.epoch};
        SEALANE_CO_TRY(formation.time, co_await ask_snapshot_formation(leader, epoch, id));
    } else if (partition.records) {
        formation.time = formation_time_of_log(partition.records->joined());
    }
    co_return formation;
}

Task<Result<std::optional<WallTime>>> Quorum::Inner::ask_snapshot_formation(
    std::shared_ptr<client::Connection> leader, LeaderEpoch epoch, SnapshotId id
) {
    std::string head;
    while (std::ssize(head) < kSnapshotHeadBytes) {
        kafka::FetchSnapshotRequest request = snapshot_request(epoch, id, std::ssize(head));
        request.replica_id = kNoBroker;
        request.max_bytes = kSnapshotHeadBytes;
        const Instant deadline = world.now() + config.request_timeout;
        SEALANE_CO_TRY(const auto reply, co_await exchange(leader, std::move(request), deadline));
        if (reply.topics.empty() || reply.topics[0].partitions.empty())
            co_return fail(ErrorCode::kInvalidRequest, "no partition in the response");
        const auto& partition = reply.topics[0].partitions[0];
        if (partition.error_code == ErrorCode::kKafkaStorageError) break;
        if (partition.error_code != ErrorCode::kNone) co_return fail(partition.error_code);
        head += partition.unaligned_records.text();
        if (partition.unaligned_records.empty() || std::ssize(head) >= partition.size) break;
    }
    co_return formation_time_of_snapshot(BufferSlice::copy_of(head));
}

// One check for each connection is enough: a process that has lost its disk was restarted.
Task<Status> Quorum::Inner::check_formation(
    std::shared_ptr<client::Connection> leader, FetchAnswer& answer
) {
    const BrokerId node = answer.asked.to;
    if (answer.view.leader != node || checked_leaders[node].lock() == leader) co_return Status{};
    const bool is_committed = known_committed() > Offset(0);
    const auto own = co_await own_formation_time();
    if (!own) {
        if (answer.error == ErrorCode::kNone) checked_leaders[node] = leader;
        co_return Status{};
    }
    SEALANE_CO_TRY(const Formation other, co_await ask_formation(leader, answer.view.epoch));
    if (!other.time || other.time == own) {
        checked_leaders[node] = leader;
        co_return Status{};
    }
    if (!is_committed) {
        // This node's first record may be that of a first leader that nobody else heard of.
        checked_leaders.clear();
        answer.snapshot.reset();
        answer.diverging = LogEnd{};
        co_return Status{};
    }
    // The same holds for the other node, if it is a deposed leader that has committed nothing.
    if (!other.is_committed && answer.view.epoch < raft->epoch())
        co_return fail(ErrorCode::kFencedLeaderEpoch);
    const Error refusal(
        ErrorCode::kCorrupt,
        concat(
            "node ",
            node.value,
            " leads another metadata quorum with the same cluster.id, which was formed ",
            *other.time > *own ? "after" : "before",
            " the one that this node belongs to. The newer one was formed by voters with empty "
            "disks. This node keeps its metadata and partitions. To return to the older cluster, "
            "stop the nodes of the newer one and restore their disks, or empty them and run "
            "sealane-broker --config=FILE --recover_quorum on a survivor. To join the other quorum "
            "without this node's data, move its log.dir away"
        )
    );
    figures.refused = refusal;
    give_up(refusal);
    co_return fail(Error::stopped());
}

Task<void> Quorum::Inner::check_rival_leader(LeaderView seen) {
    const BrokerId known = raft->election().leader;
    const bool is_rival = seen.epoch == raft->epoch() && known != kNoBroker &&
                          seen.leader != kNoBroker && seen.leader != known &&
                          seen.leader != config.node;
    if (!is_rival) co_return;
    const Instant deadline = world.now() + config.request_timeout;
    const auto open = co_await peers.connection_to(seen.leader, PeerLane::kMetadata, deadline);
    if (!open) co_return;
    FetchAnswer answer;
    answer.asked.to = seen.leader;
    answer.view = seen;
    if (!co_await check_formation(*open, answer)) co_return;
    (void)co_await step([seen](Raft& core, Instant now, Effects& fx) {
        core.follow_rival(now, seen, fx);
    });
}

}  // namespace sealane::broker::quorum
