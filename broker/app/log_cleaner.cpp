#include "broker/app/log_cleaner.hpp"

#include "broker/log/directory/upkeep.hpp"
#include "broker/metadata/topic_decisions.hpp"
#include "common/runtime/damaged_file.hpp"

namespace sealane::broker {

using runtime::Task;

LogCleaner::LogCleaner(
    runtime::World& world,
    const CleanerConfig& config,
    PartitionTable& partitions,
    const RetentionHold& hold,
    const MetadataLoss& loss
)
    : world_(world),
      config_(config),
      partitions_(partitions),
      hold_(hold),
      loss_(loss),
      log_(world.log("broker.cleaner")),
      tasks_(world) {}

void LogCleaner::start() {
    tasks_.spawn([this] { return run(); });
}

Task<void> LogCleaner::run() {
    while (co_await tasks_.sleep(config_.backoff)) {
        bool more = true;
        while (more && !tasks_.stopping()) more = co_await clean_directories();
    }
}

bool LogCleaner::may_clean(Partition& partition) const {
    if (tasks_.stopping() || partition.closed() || partition.damage()) return false;
    if (!partition.config().cleanup_compact || loss_.pauses_cleanup_of(partition)) return false;
    // What coordinators keep must not grow for ever.
    return hold_.may_compact(partition) &&
           (config_.enable || is_internal_topic(partition.id().topic));
}

Task<LogCleaner::Pass> LogCleaner::plan_pass(LogDirectory& directory) {
    Pass pass;
    std::vector<PartitionPtr> all;
    for (const auto& [id, partition] : partitions_.all()) {
        if (!may_clean(*partition) || &partitions_.directory_of(id) != &directory) continue;
        const auto failed = uncleanable_.find(id);
        if (failed != uncleanable_.end() && failed->second.partition.lock() == partition) {
            pass.is_complete = false;
        } else {
            all.push_back(partition);
        }
    }
    const WallTime now = partitions_.context().cleanup_time();
    for (const PartitionPtr& partition : all) {
        if (!may_clean(*partition)) continue;
        const auto due = co_await partition->log().cleaning_due(now, partition->readable_stable());
        if (!due) {
            pass.is_complete = false;
            continue;
        }
        pass.largest_ratio = std::max(pass.largest_ratio, due->dirty_ratio());
        if (due->due) pass.due.emplace(due->clean_bytes + due->dirty_bytes, partition);
    }
    co_return pass;
}

// Small logs come first, so that restarts during a long cleaning do not keep them waiting.
Task<bool> LogCleaner::clean_directories() {
    std::erase_if(uncleanable_, [](const auto& item) { return item.second.partition.expired(); });
    const std::uint64_t cleanings_before = cleanings_;
    double largest_ratio = 0;
    for (LogDirectory* directory : partitions_.store().online()) {
        Pass pass = co_await plan_pass(*directory);
        largest_ratio = std::max(largest_ratio, pass.largest_ratio);
        largest_ratio_ = std::max(largest_ratio_, largest_ratio);
        last_run_ = world_.wall();
        for (const auto& [bytes, partition] : pass.due)
            if (may_clean(*partition) && !co_await clean(partition)) pass.is_complete = false;
        if (pass.is_complete && !tasks_.stopping())
            directory->upkeep().note_complete_pass(UpkeepTask::kCompaction);
    }
    largest_ratio_ = largest_ratio;
    co_return cleanings_ > cleanings_before;
}

Task<bool> LogCleaner::clean(PartitionPtr partition) {
    last_run_ = world_.wall();
    CleaningOrder order;
    order.now = partitions_.context().cleanup_time();
    order.bound = partition->readable_stable();
    order.map_bytes = static_cast<std::size_t>(config_.dedupe_buffer_bytes);
    order.pace = [this](std::uint64_t bytes) { return pace(bytes); };
    order.holds = hold_.purge_holds(*partition);
    const auto done = co_await partition->log().clean(std::move(order));
    if (!done) {
        note_failure(partition, done.error());
        co_return false;
    }
    note_result(*done);
    if (!done->finished) co_return false;  // somebody took records away: the next round sees
    log_.info(
        "compacted a log",
        {{"partition", partition->id().to_string()},
         {"read_bytes", done->read_bytes},
         {"written_bytes", done->written_bytes},
         {"dropped_records", done->dropped_records},
         {"segments_before", done->segments_before},
         {"segments_after", done->segments_after},
         {"first_dirty_offset", done->first_dirty}}
    );
    co_return true;
}

void LogCleaner::note_result(const CleaningResult& result) {
    if (result.finished) ++cleanings_;
    read_bytes_ += result.read_bytes;
    written_bytes_ += result.written_bytes;
    dropped_records_ += result.dropped_records;
}

void LogCleaner::note_failure(const PartitionPtr& partition, const Error& cause) {
    if (cause.is_stopped() || partition->closed() || partition->directory().offline_cause()) return;
    const ErrorCode code = cause.code();
    const bool for_good = code == ErrorCode::kCorrupt || code == ErrorCode::kCorruptMessage ||
                          code == ErrorCode::kOutOfBounds || code == ErrorCode::kNotFound;
    log_.error(
        for_good ? "a log cannot be compacted" : "compaction failed and is tried again",
        {{"partition", partition->id().to_string()}, {"cause", cause}}
    );
    if (for_good) uncleanable_.insert_or_assign(partition->id(), Uncleanable{partition, cause});
    // An only replica tries again after an I/O error, because nothing could repair it.
    if (runtime::is_file_damage(cause) && (for_good || partition->replica_count() > 1))
        partition->note_damage(cause);
}

Task<bool> LogCleaner::pace(std::uint64_t bytes) {
    // At full speed others still get their turn.
    const double seconds =
        static_cast<double>(bytes) / static_cast<double>(config_.io_bytes_per_second);
    co_return co_await tasks_.sleep(Duration(static_cast<std::int64_t>(seconds * 1e9)));
}

void LogCleaner::collect(runtime::MetricSink& sink) const {
    const auto counter = [&sink](std::string_view name, std::string_view help, auto value) {
        sink.counter(name, help, static_cast<double>(value));
    };
    counter("sealane_cleaner_cleanings_total", "Logs compacted.", cleanings_);
    counter("sealane_cleaner_read_bytes_total", "Bytes that compaction read.", read_bytes_);
    counter(
        "sealane_cleaner_written_bytes_total", "Bytes that compaction wrote again.", written_bytes_
    );
    counter(
        "sealane_cleaner_dropped_records_total",
        "Records that compaction dropped.",
        dropped_records_
    );
    sink.gauge(
        "sealane_cleaner_max_dirty_ratio", "The dirtiest log, when last looked at.", largest_ratio_
    );
    sink.gauge(
        "sealane_cleaner_last_run_seconds",
        "When the cleaner last looked, Unix time.",
        static_cast<double>(last_run_.ms) / 1000
    );
    sink.gauge(
        "sealane_cleaner_uncleanable_partitions",
        "Logs that could not be compacted.",
        static_cast<double>(uncleanable_.size())
    );
}

}  // namespace sealane::broker
