#pragma once
// The metadata directory as files, for the checks and repairs that run before the quorum opens it.

#include "broker/log/partition_log.hpp"
#include "broker/quorum/control_batches.hpp"

#include <functional>

namespace sealane::broker::quorum {

// Three small files hold one log position each. `directory` is that of the metadata log.
//
// The node has lost a log that ended at most here. The file is beside the directory, so that it
// outlives the directory's replacement.
[[nodiscard]] std::string lost_log_path(const std::string& directory);
// The log conflicts with that of the leader of this epoch, and the next start replaces it.
[[nodiscard]] std::string diverged_path(const std::string& directory);
// The log is committed at least up to here.
[[nodiscard]] std::string committed_path(const std::string& directory);

// Stands for a lost log whose end is not known. No log is as up to date as this.
inline constexpr LogEnd kUnknownLogEnd{LeaderEpoch(INT32_MAX), Offset(0)};

// Returns no value if there is no such file, and kUnknownLogEnd if it is damaged.
[[nodiscard]] runtime::Task<Result<std::optional<LogEnd>>> read_position(
    runtime::FileSystem& files, std::string path
);
[[nodiscard]] runtime::Task<Status> write_position(
    runtime::FileSystem& files, std::string path, LogEnd position
);
// Succeeds if there is no such file.
[[nodiscard]] runtime::Task<Status> remove_durably(runtime::FileSystem& files, std::string path);

// Returns no value if there is no quorum-state. kCorrupt: it is damaged or older than `last`.
[[nodiscard]] runtime::Task<Result<std::optional<ElectionState>>> read_election_state(
    runtime::FileSystem& files, std::string directory, LeaderEpoch last
);
[[nodiscard]] runtime::Task<Status> write_election_state(
    runtime::FileSystem& files, std::string directory, ElectionState state
);

// Calls `visit` for each batch in [from, to), until the log or `visit` returns an error.
using BatchVisitor = std::function<Status(const kafka::RecordBatch&)>;
[[nodiscard]] runtime::Task<Status> for_each_batch(
    PartitionLog& log, Offset from, Offset to, BatchVisitor visit
);

// Whether the stored bytes are wrong or gone, as opposed to a failure that may pass.
[[nodiscard]] bool is_damage(const Error& error);

// The newest snapshot and the log after it, committed or not, up to the first damage.
struct StoredMetadata {
    std::vector<kafka::RecordBatch> batches;  // without control batches
    LogEnd end;
    std::optional<VoterSet> voters;  // of the last VotersRecord, or else of the last election
    std::optional<WallTime> formed_at;
    std::optional<Error> damage;
};
[[nodiscard]] runtime::Task<Result<StoredMetadata>> read_stored_metadata(
    runtime::FileSystem& files, PartitionLog& log
);

// Makes `first` the beginning of a new generation. The next start restarts the log after it. After
// a crash in between, the node holds its old metadata and does not stand for election.
[[nodiscard]] runtime::Task<Status> begin_generation(
    runtime::World& world, std::string directory, SnapshotContent first
);

}  // namespace sealane::broker::quorum
