#include "mirror/backup/point_coverage.hpp"

#include "common/config/backup_settings.hpp"
#include "common/config/drill_topic.hpp"
#include "mirror/transport/frames.hpp"

#include <algorithm>
#include <utility>

namespace sealane::mirror {
namespace {

// A point may come at the start of one interval, and the next at the end of the following one.
constexpr int kIntervalsOnSchedule = 2;

}  // namespace

void PointCoverage::resume(const LogCursors& cursors, WallTime last_point) {
    if (last_point <= last_point_) return;
    last_point_ = last_point;
    ends_.clear();
    for (const auto& [key, cursor] : cursors) ends_[key] = cursor.next;
}

runtime::Task<Status> PointCoverage::note_unread(
    TopicPartition id, backup::LogCursor cursor, Offset start
) {
    ends_.try_emplace({cursor.topic_id, id.partition}, cursor.next);
    return skip_to(std::move(id), cursor.topic_id, start);
}

runtime::Task<Status> PointCoverage::note_gaps_before(const backup::RestorePoint& point) {
    if (point.time.ms - last_point_.ms <= kIntervalsOnSchedule * to_ms(interval_))
        co_return Status{};
    for (const auto& [name, topic] : point.topics) {
        std::int32_t index = 0;
        for (const backup::SavedPartition& saved : topic.partitions) {
            const TopicPartition id{name, PartitionId(index++)};
            SEALANE_CO_CHECK(co_await skip_to(id, topic.id, saved.start));
        }
    }
    co_return Status{};
}

void PointCoverage::advance_to(const backup::RestorePoint& point) {
    if (point.time < last_point_) return;
    const auto before = std::exchange(ends_, {});
    bool has_survivor = !point.replicas.empty();
    for (const auto& [name, topic] : point.topics) {
        std::int32_t index = 0;
        for (const backup::SavedPartition& saved : topic.partitions) {
            const std::pair key{topic.id, PartitionId(index++)};
            const auto known = before.find(key);
            has_survivor = has_survivor || known != before.end();
            // A rehearsal's probes are the only topic of a standby's points, and are then deleted.
            if (name.starts_with(config::kBackupDrillPrefix) || config::is_drill_topic(name))
                continue;
            if (!saved.is_offline)
                ends_[key] = saved.end;
            else if (known != before.end())
                ends_[key] = std::max(known->second, saved.end);
        }
    }
    if (!has_survivor &&
        std::ranges::any_of(before, [](const auto& end) { return end.second > Offset(0); }))
        wiped_after_ = last_point_;
    last_point_ = point.time;
}

runtime::Task<Status> PointCoverage::skip_to(TopicPartition id, Uuid topic_id, Offset start) {
    const auto found = ends_.find({topic_id, id.partition});
    if (found == ends_.end() || found->second >= start) co_return Status{};
    const Offset from = found->second;
    world_.log("mirror.backup")
        .warning(
            "the source deleted records before they were backed up",
            {{"link", link_}, {"partition", id.to_string()}, {"offset", from}}
        );
    SEALANE_CO_CHECK(co_await ledger_.add(
        {link_,
         id.topic,
         topic_id,
         id.partition,
         from,
         start,
         std::string(name_of(Cause::kExpired)),
         "the source deleted these records before they were backed up",
         world_.wall()}
    ));
    ++gaps_;
    ends_[{topic_id, id.partition}] = start;
    co_return Status{};
}

}  // namespace sealane::mirror
