#include "broker/app/metadata_repair.hpp"

#include "broker/app/wiring.hpp"
#include "broker/quorum/quorum_state_file.hpp"
#include "broker/quorum/stored_metadata.hpp"
#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

struct Loss {
    enum class Extent : std::uint8_t { kVote, kLog, kDivergedLog };
    Error cause;
    Extent extent = Extent::kLog;
    quorum::LogEnd end = quorum::kUnknownLogEnd;
    std::optional<quorum::ElectionState> election = std::nullopt;
};

bool has_other_voters(const quorum::QuorumConfig& config) {
    if (config.voters.empty()) return !config.bootstrap_servers.empty();
    return std::ranges::any_of(config.voters, [&config](const auto& voter) {
        return voter.id != config.node;
    });
}

// A read error may pass, and may concern every voter, so only an operator gives such a log up.
Error with_metadata_advice(const Error& error, const std::string& path) {
    if (error.code() != ErrorCode::kIo) return error.in("metadata log");
    return {
        ErrorCode::kIo,
        error.detail() +
            ". Repair the disk. Or, if the other voters run and form a majority, move " + path +
            " out of the data directory and start again, which copies their metadata"
    };
}

Task<Result<std::optional<Loss>>> find_loss(
    runtime::FileSystem& files, LogDirectory& directory, std::string path, bool is_repairing
) {
    const auto failed = directory.failed().find(metadata_partition());
    if (failed != directory.failed().end()) {
        if (!quorum::is_damage(failed->second))
            co_return fail(with_metadata_advice(failed->second, path));
        if (!directory.is_missing(failed->first)) co_return Loss{failed->second};
    }
    PartitionLog* log = directory.find(metadata_partition());
    quorum::StoredMetadata stored;
    if (log != nullptr) {
        auto read = co_await quorum::read_stored_metadata(files, *log);
        if (!read) co_return fail(with_metadata_advice(read.error(), path));
        stored = *std::move(read);
    }
    const auto election = co_await quorum::read_election_state(files, path, stored.end.epoch);
    if (!election && !quorum::is_damage(election.error())) co_return fail(election.error());
    SEALANE_CO_TRY(
        const auto diverged, co_await quorum::read_position(files, quorum::diverged_path(path))
    );
    if (stored.damage || diverged) {
        const Error conflict(ErrorCode::kCorrupt, path + " has diverged from the leader's log");
        Loss loss{stored.damage.value_or(conflict)};
        if (diverged) loss.extent = Loss::Extent::kDivergedLog;
        loss.election = election.value_or(std::nullopt);
        if (loss.election && log != nullptr && !log->offline_cause())
            loss.end = diverged.value_or(quorum::LogEnd{loss.election->epoch, log->end_offset()});
        co_return loss;
    }
    if (!election) {
        // If a readable state is older than the log, either may be wrong: no checksum covers a
        // batch's epoch. One from a later generation would keep all voters from being elected.
        const bool is_readable =
            (co_await quorum::read_election_state(files, path, LeaderEpoch(0))).has_value();
        co_return Loss{election.error(), is_readable ? Loss::Extent::kLog : Loss::Extent::kVote};
    }
    const bool has_partitions = directory.logs().size() > (log == nullptr ? 0U : 1U);
    if (stored.end.offset > Offset(0) || !has_partitions || is_repairing) co_return std::nullopt;
    co_return Loss{Error(ErrorCode::kCorrupt, path + " is empty or gone, but there are partitions")
    };
}

Task<Result<PartitionLog*>> find_or_create(LogDirectory& directory) {
    if (PartitionLog* log = directory.find(metadata_partition())) co_return log;
    co_return co_await directory.create(
        metadata_partition(), quorum::kMetadataTopicId, metadata_log_settings()
    );
}

// Returns where the damaged files are now, which is empty if there were none.
Task<Result<std::string>> set_aside(
    runtime::FileSystem& files, LogDirectory& directory, std::string path, Loss::Extent extent
) {
    if (extent == Loss::Extent::kVote) {
        const std::string file = concat(path, "/", quorum::kQuorumStateFile);
        SEALANE_CO_CHECK(co_await files.rename(file, file + ".damaged"));
        co_return file + ".damaged";
    }
    SetAsideReason reason{SetAsideKind::kDamaged, "a damaged metadata log"};
    if (extent == Loss::Extent::kDivergedLog)
        reason = {SetAsideKind::kLost, "its metadata log, with changes that the quorum has lost"};
    auto kept = co_await directory.set_aside(metadata_partition(), reason);
    if (!kept && kept.error().code() == ErrorCode::kUnknownTopicOrPartition)
        co_return std::string();
    co_return kept;
}

}  // namespace

Task<Result<PartitionLog*>> open_metadata_log(
    runtime::World& world, LogDirectory& directory, std::string log_dir, quorum::QuorumConfig config
) {
    auto& files = world.files();
    const std::string path = log_dir + "/" + metadata_partition().to_string();
    const std::string note = quorum::lost_log_path(path);
    const bool is_alone = !has_other_voters(config);
    SEALANE_CO_TRY(const auto earlier, co_await quorum::read_position(files, note));
    const bool is_repairing = earlier && !is_alone;
    SEALANE_CO_TRY(auto loss, co_await find_loss(files, directory, path, is_repairing));
    // A dedicated controller has no partitions, but the checkpoints show that it had a log.
    if (!loss && !is_alone && directory.is_missing(metadata_partition()))
        loss = Loss{directory.failed().at(metadata_partition())};
    if (!loss && directory.find(metadata_partition()) == nullptr) {
        // The new log takes over any segments that were written back after their directory was
        // deleted, so it is checked too.
        SEALANE_CO_CHECK(co_await find_or_create(directory));
        SEALANE_CO_TRY(loss, co_await find_loss(files, directory, path, is_repairing));
    }
    if (!loss) co_return directory.find(metadata_partition());
    if (is_alone) {
        co_return fail(
            ErrorCode::kCorrupt,
            concat(
                "metadata log: ",
                loss->cause.detail(),
                ". No other voter has a copy: restore ",
                path,
                " if you can, then run sealane-broker --config=FILE --recover_quorum to continue "
                "with what is readable"
            )
        );
    }
    // The note comes first, so that no crash lets this node vote as if it had never held a log.
    const quorum::LogEnd end = std::max(loss->end, earlier.value_or(quorum::LogEnd{}));
    SEALANE_CO_CHECK(co_await quorum::write_position(files, note, end));
    SEALANE_CO_TRY(const auto kept, co_await set_aside(files, directory, path, loss->extent));
    world.log("broker.quorum")
        .warning(
            "damaged or missing metadata is fetched from the other voters",
            {{"cause", loss->cause}, {"kept", kept}}
        );
    SEALANE_CO_TRY(PartitionLog* const log, co_await find_or_create(directory));
    if (loss->election)
        SEALANE_CO_CHECK(co_await quorum::write_election_state(files, path, *loss->election));
    co_return log;
}

}  // namespace sealane::broker
