// What precedes the rebuild of a damaged replica: restoring its segments, and checking for space.

#include "broker/log/directory/disk_space.hpp"
#include "broker/log/directory/upkeep.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "broker/replication/repairs.hpp"
#include "common/base/text.hpp"
#include "common/runtime/damaged_file.hpp"

namespace sealane::broker {

using runtime::Task;

Task<Result<LogRepair>> Repairs::plan_restore(const ClosedLog& log, std::set<Offset> segments) {
    const auto is_needed = [this, &log] {
        return !owner_.stopping() && state_of(log) != nullptr &&
               table_.facts(log.partition).standing.leader == ReplicaStanding::Leader::kOther;
    };
    SEALANE_CO_TRY(
        LogSurvey survey, co_await survey_log(world_.files(), log, is_needed, std::move(segments))
    );
    co_return LogRepair(
        world_.files(),
        log,
        std::move(survey),
        [this, &log, is_needed](EpochRange range) { return gather(log, range, is_needed); }
    );
}

// The log is closed only once the repair is known to be possible.
Task<Result<bool>> Repairs::restore_segments(TopicPartition id, ReplicaAttempts attempts) {
    if (!table_.may_restore_segments(id)) co_return false;
    LogDirectory& directory = table_.directory_of(id);
    const ClosedLog log = directory.describe_for_repair(id, table_.image()->topic(id.topic)->id);
    std::set<Offset> segments;
    if (const PartitionLog* open = directory.find(id)) segments = open->suspect_segments();
    // A replica that waits for space is not read again in every round.
    const auto needed = needed_bytes_.find(id);
    if (needed != needed_bytes_.end() && !co_await check_room(id, needed->second)) co_return false;
    auto trial = co_await plan_restore(log, std::exchange(segments, {}));
    if (!trial) co_return false;
    const auto is_possible = co_await trial->can_restore();
    if (!is_possible && !runtime::is_file_damage(is_possible.error()))
        co_return fail(is_possible.error());
    if (!is_possible.value_or(false)) co_return false;
    std::uint64_t largest = 0;
    std::uint64_t damaged = 0;
    for (const LogGap& gap : trial->survey().gaps) {
        segments.insert(gap.segment);
        largest = std::max(largest, gap.segment_size);
        damaged += gap.end - gap.begin;
    }
    if (!co_await check_room(id, largest + damaged)) co_return false;
    SEALANE_CO_CHECK(co_await table_.close_to_restore(id, attempts));
    // Closing replays the journal, which may have changed the files.
    SEALANE_CO_TRY(LogRepair work, co_await plan_restore(log, segments));
    SEALANE_CO_CHECK(co_await work.restore(directory.set_aside_store()));
    SEALANE_CO_CHECK(co_await table_.open_repaired(id));
    ++repaired_;
    log_.info(
        "damaged segments restored",
        {{"partition", id.to_string()}, {"segments", segments.size()}, {"damaged_bytes", damaged}}
    );
    co_return true;
}

// Any repair that fits will do, so the smallest refused size is kept.
Task<Status> Repairs::check_room(TopicPartition id, std::uint64_t bytes) {
    DiskSpace& disk = table_.directory_of(id).disk();
    co_await disk.observe();
    if (disk.budget().facts().total_bytes == 0 || bytes <= disk.budget().available_bytes()) {
        needed_bytes_.erase(id);
        co_return Status{};
    }
    const auto [needed, is_new] = needed_bytes_.try_emplace(id, bytes);
    needed->second = std::min(needed->second, bytes);
    if (is_new)
        log_.warning(
            "a damaged replica waits for disk space",
            {{"partition", id.to_string()}, {"needed_bytes", bytes}}
        );
    co_return fail(ErrorCode::kNoSpace);
}

Task<Status> Repairs::check_room_for_copy(TopicPartition id) {
    // An outdated log says nothing about the size of its leader's.
    const PartitionPtr open = table_.find(id);
    if (open != nullptr && open->fault() == ReplicaFault::kOutdated) co_return Status{};
    const auto files =
        co_await world_.files().list(table_.directory_of(id).describe_for_repair(id, {}).directory);
    if (!files) co_return Status{};
    std::uint64_t bytes = 0;
    for (const runtime::DirectoryEntry& file : *files)
        if (file.name.ends_with(kLogSuffix)) bytes += file.size;
    co_return co_await check_room(id, bytes);
}

std::map<TopicPartition, std::string> Repairs::lacking_room() const {
    std::map<TopicPartition, std::string> reasons;
    for (const auto& [id, bytes] : needed_bytes_) {
        if (table_.replica(id) == nullptr) continue;
        LogDirectory& directory = table_.directory_of(id);
        reasons[id] = concat(
            "the repair of ",
            directory.describe_for_repair(id, {}).directory,
            " needs ",
            size_in_words(bytes),
            ", but only ",
            size_in_words(directory.disk().budget().available_bytes()),
            " are available"
        );
    }
    return reasons;
}

}  // namespace sealane::broker
