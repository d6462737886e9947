#include "common/backup/gap_copies.hpp"

#include <algorithm>
#include <cstdlib>

namespace sealane::backup {
namespace {

using GapRanges = std::vector<GapCopies::Range>;

// Logs grow at their end and expire at their start, so a generation's nearest point has the most.
std::vector<GapCopies> nearest_other_points(const std::vector<Generation>& all, std::int64_t own) {
    std::vector<GapCopies> points;
    WallTime unserved{0};  // an earlier time would select an earlier generation
    for (const Generation& one : all) {
        if (!one.has_points()) continue;
        if (one.number < own) points.push_back({one.number, one.last_point, {}});
        if (one.number > own)
            points.push_back({one.number, std::max(one.first_point, unserved), {}});
        unserved = WallTime{one.last_point.ms + 1};
    }
    std::ranges::sort(points, {}, [own](const GapCopies& one) {
        return std::pair(std::abs(one.generation - own), one.generation);
    });
    return points;
}

// Returns what the point has of `missing`, and leaves the rest there.
GapRanges take_stored_ranges(
    const FoundPoint& found, const std::map<std::string, Uuid>& topic_ids, GapRanges& missing
) {
    GapRanges stored;
    for (GapCopies::Range rest : std::exchange(missing, {})) {
        const auto move_until = [&rest](Offset end, GapRanges& into) {
            end = std::min(end, rest.to);
            if (rest.from < end)
                into.push_back({rest.partition, std::exchange(rest.from, end), end});
        };
        const auto topic = found.point.topics.find(rest.partition.topic);
        const auto index = static_cast<std::size_t>(rest.partition.partition.value);
        if (topic != found.point.topics.end() && topic_ids.contains(topic->first) &&
            topic->second.id == topic_ids.at(topic->first) &&
            index < topic->second.partitions.size()) {
            const SavedPartition& saved = topic->second.partitions[index];
            move_until(saved.start, missing);
            for (const OffsetGap& gap : found.logs.gaps_in(saved)) {
                move_until(gap.from, stored);
                move_until(gap.to, missing);
            }
            move_until(saved.end, stored);
        }
        move_until(rest.to, missing);
    }
    return stored;
}

}  // namespace

runtime::Task<Result<std::vector<GapCopies>>> find_gap_copies(
    Archive& archive, const RestorePlan& plan
) {
    GapRanges missing;
    for (const MissingRecords& one : missing_records(plan))
        if (one.producer == kNoProducerId)
            missing.push_back({one.partition, one.from, one.to.value_or(Offset(INT64_MAX))});
    std::vector<GapCopies> copies;
    if (missing.empty()) co_return copies;
    std::map<std::string, Uuid> topic_ids;
    for (const PlannedTopic& topic : plan.topics) topic_ids[topic.saved.name] = topic.saved.id;
    SEALANE_CO_TRY(const auto all, co_await archive.generations());
    for (GapCopies& other : nearest_other_points(all, plan.generation.number)) {
        const auto found = co_await find_point(archive, other.time, LostManifests::kAccept);
        if (!found && found.error().code() != ErrorCode::kCorrupt &&
            found.error().code() != ErrorCode::kNotFound)
            co_return fail(found.error());
        if (!found || found->generation.number != other.generation) continue;
        other.ranges = take_stored_ranges(*found, topic_ids, missing);
        if (!other.ranges.empty()) copies.push_back(std::move(other));
        if (missing.empty()) break;
    }
    co_return copies;
}

}  // namespace sealane::backup
