#include "broker/quorum/stored_metadata.hpp"

#include "broker/log/checkpoint_text.hpp"
#include "broker/quorum/quorum_state_file.hpp"
#include "broker/quorum/snapshot_store.hpp"
#include "common/base/text.hpp"
#include "common/kafka/records/batch_cursor.hpp"

namespace sealane::broker::quorum {

using runtime::Task;

namespace {

constexpr std::uint64_t kLargestStateFile = 1U << 20U;
constexpr std::size_t kScanBytes = 1U << 20U;

Status add_snapshot(StoredMetadata& stored, const SnapshotContent& content) {
    for (const BufferSlice& bytes : content.batches) {
        SEALANE_TRY(auto batch, kafka::RecordBatch::parse(bytes));
        stored.batches.push_back(std::move(batch));
    }
    stored.end = {content.id.epoch, content.id.end};
    stored.voters = content.voters;
    stored.formed_at = content.formed_at;
    return {};
}

Status add_batch(StoredMetadata& stored, const kafka::RecordBatch& batch) {
    SEALANE_TRY(const BatchFacts facts, facts_of(batch));
    if (facts.base != stored.end.offset) {
        return fail(
            ErrorCode::kCorrupt, concat("no batch begins at offset ", stored.end.offset.value)
        );
    }
    if (facts.base == Offset(0)) stored.formed_at = formation_time_of_log(batch.bytes());
    if (auto voters = voters_of_election(batch)) stored.voters = std::move(voters);
    if (facts.voters) stored.voters = facts.voters;
    if (!batch->is_control()) stored.batches.push_back(batch);
    stored.end = {facts.epoch, facts.end};
    return {};
}

Task<Status> read_into(StoredMetadata& stored, runtime::FileSystem& files, PartitionLog& log) {
    SnapshotStore snapshots(files);
    SEALANE_CO_CHECK(co_await snapshots.open(log.directory()));
    if (const auto id = snapshots.latest()) {
        SEALANE_CO_TRY(const SnapshotContent content, co_await snapshots.read(*id));
        SEALANE_CO_CHECK(add_snapshot(stored, content));
    }
    const LogEnd snapshot = stored.end;
    const Offset start = log.log_start_offset();
    if (snapshot.offset < start) {
        co_return fail(
            ErrorCode::kCorrupt,
            concat("the log begins at offset ", start.value, " and no snapshot reaches there")
        );
    }
    // A crash may leave a leader's snapshot beside the log that it was about to replace.
    const LeaderEpoch before =
        snapshot.offset > start ? log.epochs().epoch_at(snapshot.offset - 1) : snapshot.epoch;
    if (before != snapshot.epoch && before != kNoLeaderEpoch) co_return Status{};
    if (snapshot.offset > log.end_offset()) co_return Status{};
    bool epochs_match = true;
    const auto add = [&](const kafka::RecordBatch& batch) {
        epochs_match &= log.epochs().epoch_at(batch->base_offset()) == batch->leader_epoch();
        return add_batch(stored, batch);
    };
    SEALANE_CO_CHECK(co_await for_each_batch(log, snapshot.offset, log.end_offset(), add));
    if (!epochs_match)
        co_return fail(ErrorCode::kCorrupt, "leader-epoch-checkpoint does not match the log");
    // The records that the snapshot covers are still replayed and served.
    const auto skip = [](const kafka::RecordBatch&) { return Status{}; };
    co_return co_await for_each_batch(log, start, snapshot.offset, skip);
}

}  // namespace

std::string lost_log_path(const std::string& directory) {
    return directory + ".lost";
}

std::string diverged_path(const std::string& directory) {
    return directory + "/diverged";
}

std::string committed_path(const std::string& directory) {
    return directory + "/committed";
}

Task<Result<std::optional<LogEnd>>> read_position(runtime::FileSystem& files, std::string path) {
    const auto text = co_await runtime::read_file(files, path, kLargestStateFile);
    if (!text && text.error().code() == ErrorCode::kNotFound) co_return std::nullopt;
    if (!text) co_return fail(text.error().in(path));
    const auto decoded = decode_epoch_checkpoint(text->text());
    if (!decoded || decoded->entries().size() != 1) co_return kUnknownLogEnd;
    co_return LogEnd{decoded->entries().front().epoch, decoded->entries().front().start};
}

Task<Status> write_position(runtime::FileSystem& files, std::string path, LogEnd position) {
    EpochCache entry;
    entry.assign(position.epoch, position.offset);
    return runtime::write_file_atomically(
        files, std::move(path), BufferSlice::copy_of(encode_epoch_checkpoint(entry))
    );
}

Task<Status> remove_durably(runtime::FileSystem& files, std::string path) {
    const Status removed = co_await files.remove(path);
    if (!removed && removed.error().code() != ErrorCode::kNotFound) co_return removed;
    co_return co_await files.sync_directory(path.substr(0, path.rfind('/')));
}

Task<Result<std::optional<ElectionState>>> read_election_state(
    runtime::FileSystem& files, std::string directory, LeaderEpoch last
) {
    const std::string path = concat(directory, "/", kQuorumStateFile);
    const auto text = co_await runtime::read_file(files, path, kLargestStateFile);
    if (!text && text.error().code() == ErrorCode::kNotFound) co_return std::nullopt;
    if (!text) co_return fail(text.error().in(path));
    const auto state = parse_quorum_state(text->text());
    if (!state) co_return fail(ErrorCode::kCorrupt, path + " " + state.error().detail());
    if (state->epoch >= last) co_return *state;
    co_return fail(
        ErrorCode::kCorrupt,
        concat(
            path,
            " is of epoch ",
            state->epoch.value,
            ", older than the log's last epoch ",
            last.value
        )
    );
}

Task<Status> write_election_state(
    runtime::FileSystem& files, std::string directory, ElectionState state
) {
    return runtime::write_file_atomically(
        files, concat(directory, "/", kQuorumStateFile), quorum_state_text(state)
    );
}

Task<Status> for_each_batch(PartitionLog& log, Offset from, Offset to, BatchVisitor visit) {
    std::size_t bytes = kScanBytes;
    while (from < to) {
        auto outcome = co_await log.read({from, bytes, to});
        // One damaged batch fails the whole read, so the batches before it are read one by one.
        if (!outcome && is_damage(outcome.error()) && std::exchange(bytes, 1) > 1) continue;
        SEALANE_CO_TRY(const LogReadOutcome read, std::move(outcome));
        if (read.records.empty()) break;
        SEALANE_CO_TRY(
            const auto batches,
            kafka::split_batches(read.records.joined(), kafka::Truncation::kIsError)
        );
        for (const kafka::RecordBatch& batch : batches) SEALANE_CO_CHECK(visit(batch));
        from = read.next_offset;
    }
    co_return Status{};
}

bool is_damage(const Error& error) {
    const ErrorCode code = error.code();
    return code == ErrorCode::kCorrupt || code == ErrorCode::kCorruptMessage ||
           code == ErrorCode::kLogDirNotFound || code == ErrorCode::kSnapshotNotFound;
}

Task<Result<StoredMetadata>> read_stored_metadata(runtime::FileSystem& files, PartitionLog& log) {
    StoredMetadata stored;
    const Status read = co_await read_into(stored, files, log);
    if (!read) stored.damage = read.error();
    if (log.offline_cause()) stored.damage = log.offline_cause();
    if (stored.damage && !is_damage(*stored.damage)) co_return fail(*stored.damage);
    co_return stored;
}

Task<Status> begin_generation(runtime::World& world, std::string directory, SnapshotContent first) {
    auto& files = world.files();
    SEALANE_CO_TRY(BufferSlice bytes, snapshot_bytes(first, world.wall()));
    const ElectionState election{first.id.epoch, kNoBroker, {}};
    SEALANE_CO_CHECK(co_await write_election_state(files, directory, election));
    SEALANE_CO_CHECK(co_await remove_durably(files, diverged_path(directory)));
    SEALANE_CO_CHECK(co_await remove_durably(files, lost_log_path(directory)));
    SnapshotStore snapshots(files);
    SEALANE_CO_CHECK(co_await snapshots.open(directory));
    co_return co_await snapshots.write(first.id, std::move(bytes));
}

}  // namespace sealane::broker::quorum
