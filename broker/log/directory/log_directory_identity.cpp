// The data directory remembers which log it had under each name. What the checkpoints and the
// cluster know about a replica does not hold for a directory that was put in its place.

#include "broker/log/directory/log_directory_inner.hpp"
#include "broker/log/repair/log_repair.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "common/base/crc32c.hpp"
#include "common/base/text.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {
constexpr std::string_view kIdentitiesFile = "log-identity-checkpoint";
constexpr std::string_view kPurgeOffsetsFile = "purge-offset-checkpoint";

Offset fingerprint_of(const PartitionLog& log) {
    return Offset(log.created().ms ^ crc32c(as_bytes(log.topic_id().to_string())));
}
}  // namespace

Task<Status> LogDirectory::Inner::read_identities() {
    SEALANE_CO_CHECK(co_await read_offsets(kIdentitiesFile, saved_identities));
    identities = saved_identities;
    co_return co_await read_offsets(kPurgeOffsetsFile, saved_purge_offsets);
}

Task<Status> LogDirectory::Inner::write_identities() {
    OffsetCheckpoint purges = saved_purge_offsets;
    std::erase_if(purges, [this](const auto& entry) {
        return logs.contains(entry.first) || !identities.contains(entry.first);
    });
    auto known = identities.begin();
    for (const auto& [partition, one] : logs) {
        while (known != identities.end() && known->first < partition) ++known;
        if (known == identities.end() || known->first != partition)
            known = identities.emplace_hint(known, partition, fingerprint_of(*one));
        if (one->purged_to() > Offset(0)) purges.emplace(partition, one->purged_to());
    }
    SEALANE_CO_CHECK(
        co_await write_offsets(kPurgeOffsetsFile, std::move(purges), saved_purge_offsets)
    );
    if (identities == saved_identities) co_return Status{};
    co_return co_await write_offsets(kIdentitiesFile, identities, saved_identities);
}

Task<Result<bool>> LogDirectory::Inner::accept_loss_if_asked(
    TopicPartition partition, Uuid topic_id, std::vector<LogState*> states
) {
    auto& files = world.files();
    const LogOpening known = opening_of(partition, {});
    const std::string request = concat(known.directory, "/", kAcceptLossFile);
    if (!co_await files.open(request, runtime::OpenMode::kRead)) co_return false;
    // Only replicated partitions have a high watermark. Their other replicas must learn of a loss.
    if (high_watermarks.contains(partition)) {
        log.warning(
            "accept-loss is only for a partition with one replica; start the other replicas, or "
            "run sealane cluster elect --unclean",
            {{"partition", partition.to_string()}}
        );
        SEALANE_CO_CHECK(co_await files.remove(request));
        co_return false;
    }
    const ClosedLog closed_log{
        partition, topic_id, known.directory, known.recovery_point, known.promised, Offset(0)
    };
    SEALANE_CO_TRY(LogSurvey survey, co_await survey_log(files, closed_log, [] { return true; }));
    const auto turn = co_await turns.take();
    // The result is another log, so a partition with more replicas does not count on it.
    identities[partition] = Offset(0);
    SEALANE_CO_CHECK(co_await write_identities());
    LogRepair repair(
        files,
        closed_log,
        std::move(survey),
        [](EpochRange) -> Task<Result<LogRepair::Offer>> { co_return LogRepair::Offer{{}, false}; }
    );
    SEALANE_CO_CHECK(co_await repair.apply(LogRepair::Loss::kAccepted, set_aside, std::move(states))
    );
    SEALANE_CO_CHECK(co_await files.remove(request));
    SEALANE_CO_CHECK(co_await files.sync_directory(known.directory));
    co_return true;
}

bool LogDirectory::is_replaced(const TopicPartition& partition) const {
    const auto log = inner_->logs.find(partition);
    const auto expected = inner_->identities.find(partition);
    return log != inner_->logs.end() && expected != inner_->identities.end() &&
           fingerprint_of(*log->second) != expected->second;
}

void LogDirectory::accept_replacement(const TopicPartition& partition) {
    inner_->identities.erase(partition);
}

}  // namespace sealane::broker
