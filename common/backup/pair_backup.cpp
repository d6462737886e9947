#include "common/backup/pair_backup.hpp"

#include "common/backup/log_reader.hpp"
#include "common/backup/spare_packs.hpp"
#include "common/base/mutants.hpp"
#include "common/base/text.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

namespace sealane::backup {

using runtime::Task;

namespace {

struct LastPrimaryPoint {
    PairPoint point;
    bool is_still_primary = false;  // as far as the cluster's own backup knows
};

const SavedTopic* topic_or_copy(const RestorePoint& point, const std::string& name) {
    for (const auto* const topics : {&point.topics, &point.copies})
        if (const auto found = topics->find(name); found != topics->end()) return &found->second;
    return nullptr;
}

Offset saved_end(const SavedTopic* topic, std::size_t partition) {
    return topic != nullptr && partition < topic->partitions.size()
               ? topic->partitions[partition].end
               : Offset(0);
}

// A standby keeps the topics that its primary has deleted, so only what it has received since the
// primary's backup was last current counts.
Task<Status> add_later_records(
    NamedArchive standby, const RestorePoint& at_wanted_time, FoundPoint& found
) {
    if (at_wanted_time.copies.empty() || at_wanted_time.time <= found.current_as_of)
        co_return Status{};
    const auto before =
        co_await find_point(*standby.archive, found.current_as_of, LostManifests::kAccept);
    if (!before && before.error().code() != ErrorCode::kNotFound &&
        before.error().code() != ErrorCode::kCorrupt)
        co_return fail(before.error().in(standby.name));
    const std::string cause = concat(
        "the primary's backup has no point for the wanted time, but ",
        standby.name,
        " has the standby's copy"
    );
    for (const auto& [name, copy] : at_wanted_time.copies) {
        const SavedTopic* const old = before ? topic_or_copy(before->point, name) : nullptr;
        const bool is_recreated = old != nullptr && old->id != copy.id;
        for (std::size_t i = 0; i < copy.partitions.size(); ++i) {
            const SavedPartition& later = copy.partitions[i];
            const Offset end = saved_end(topic_or_copy(found.point, name), i);
            if (later.end == (is_recreated ? end : saved_end(old, i))) continue;
            const Offset from = is_recreated ? later.start : std::max(later.start, end);
            const TopicPartition id{name, PartitionId(static_cast<std::int32_t>(i))};
            if (from < later.end)
                found.later_records.push_back({id, from, later.end, kNoProducerId, cause});
        }
    }
    co_return Status{};
}

// Empty if the cluster has no point as the primary by that time. `damage` gets the lost manifests,
// which may hide one. `at_time` gets the cluster's last point in any role.
Task<Result<std::optional<LastPrimaryPoint>>> last_primary_point(
    Archive& archive,
    std::size_t cluster,
    std::optional<WallTime> time,
    LostManifests lost,
    std::vector<std::string>& damage,
    RestorePoint& at_time
) {
    auto found = co_await find_point(archive, time, lost);
    if (!found) co_return fail(found.error());
    for (const std::string& one : found->lost_manifests)
        damage.push_back(config::pair_cluster_folder(cluster) + ": " + one);
    at_time = found->point;
    const WallTime last = found->last_as_pair_primary;
    if (last.ms < 0) co_return std::nullopt;
    const bool is_still_primary = last == found->point.time;
    if (!is_still_primary) found = co_await find_point(archive, last, lost);
    if (!found) co_return fail(found.error());
    co_return LastPrimaryPoint{{cluster, *std::move(found), std::nullopt}, is_still_primary};
}

// The damage may be in the standby's part, and an earlier point would then lose records needlessly.
Task<Error> with_intact_primary(Error damage, NamedArchive other, std::optional<WallTime> time) {
    if (damage.code() != ErrorCode::kCorrupt) co_return damage;
    const auto found = co_await find_point(*other.archive, time);
    if (!found || found->point.pair_epoch == kNotPairPrimary) co_return damage;
    co_return Error(
        damage.code(),
        concat(
            other.name,
            " is the better choice if its point ",
            point_time_text(found->point.time),
            " is recent enough: that cluster was the primary then, and its manifests are intact. "
            "The other part is damaged: ",
            damage.detail()
        )
    );
}

// Whether all topics of `later` are younger than the other cluster's last point. Then the pair was
// rebuilt after the loss of both clusters, and its epochs have begun again.
Task<Result<bool>> was_rebuilt_since(
    Archive& own, const RestorePoint& other, const RestorePoint& later
) {
    const auto has_records = [](const auto& entry) { return offsets_written(entry.second) > 0; };
    if (std::ranges::none_of(later.topics, has_records) || shares_topic(other, later))
        co_return false;
    const auto then = co_await find_point(own, other.time, LostManifests::kAccept);
    if (!then && then.error().code() == ErrorCode::kNotFound) co_return true;
    if (!then) co_return fail(then.error());
    co_return !shares_topic(then->point, later);
}

Task<Result<LastPrimaryPoint>> choose_primary(
    std::array<NamedArchive, 2> archives, std::vector<LastPrimaryPoint> candidates
) {
    if (candidates.back().point.found.point.time < candidates.front().point.found.point.time)
        std::swap(candidates.front(), candidates.back());
    LastPrimaryPoint& earlier = candidates.front();
    const PairPoint& later = candidates.back().point;
    // An isolated old primary keeps taking points until it learns of the failover.
    const bool has_replaced_later =
        earlier.is_still_primary &&
        earlier.point.found.point.pair_epoch > later.found.point.pair_epoch;
    if (!has_replaced_later || SEALANE_MUTANT("backup-follows-old-primary"))
        co_return std::move(candidates.back());
    const NamedArchive& own = archives.at(later.cluster);
    const auto is_rebuilt =
        co_await was_rebuilt_since(*own.archive, earlier.point.found.point, later.found.point);
    if (!is_rebuilt) co_return fail(is_rebuilt.error().in(own.name));
    if (*is_rebuilt) co_return std::move(candidates.back());
    earlier.point.diverged_point = later.found.point.time;
    co_return std::move(earlier);
}

}  // namespace

Task<Result<bool>> holds_pair_backup(store::Store& store) {
    for (const std::size_t cluster : {0U, 1U}) {
        SEALANE_CO_TRY(
            const auto manifests,
            co_await store.list(config::pair_cluster_folder(cluster) + "/log/")
        );
        if (!manifests.empty()) co_return true;
    }
    co_return false;
}

Task<Result<PairPoint>> find_pair_point(
    std::array<NamedArchive, 2> archives, std::optional<WallTime> time, LostManifests lost
) {
    std::vector<LastPrimaryPoint> candidates;
    std::vector<std::string> damage;
    std::array<RestorePoint, 2> at_time;
    std::optional<Error> absent;      // why one part has no point at all for that time
    bool had_earlier_points = false;  // that part may have been the primary's then
    for (std::size_t i = 0; i < archives.size(); ++i) {
        auto one = co_await last_primary_point(
            *archives.at(i).archive, i, time, lost, damage, at_time.at(i)
        );
        if (!one && one.error().code() == ErrorCode::kNotFound) {
            absent = one.error().in(archives.at(i).name);
            SEALANE_CO_TRY(const auto all, co_await archives.at(i).archive->generations());
            had_earlier_points =
                !all.empty() && (all.front().earlier_point.ms > 0 || all.front().number > 1);
            continue;
        }
        if (!one)
            co_return fail(co_await with_intact_primary(
                one.error().in(archives.at(i).name), archives.at(1 - i), time
            ));
        if (*one) candidates.push_back(**std::move(one));
    }
    for (LastPrimaryPoint& one : candidates)
        if (!damage.empty()) one.point.found.lost_manifests = damage;
    if (candidates.empty())
        co_return fail(
            ErrorCode::kNotFound,
            "neither cluster has a restore point as the primary for that time; `sealane backup "
            "list` shows what there is. To restore a standby's copy, name its part of the store "
            "and add --accept-gaps"
        );
    if (const LastPrimaryPoint& only = candidates.front();
        absent && (had_earlier_points || !only.is_still_primary))
        co_return fail(
            ErrorCode::kNotFound,
            concat(
                absent->detail(),
                "; the other cluster ",
                only.is_still_primary ? "may not have been" : "was not",
                " the primary then. To restore what it had, name ",
                archives.at(only.point.cluster).name,
                only.is_still_primary ? "" : " and add --accept-gaps"
            )
        );
    SEALANE_CO_TRY(
        LastPrimaryPoint chosen, co_await choose_primary(archives, std::move(candidates))
    );
    FoundPoint& found = chosen.point.found;
    // Either part may be ahead by an interval.
    const WallTime wanted = time.value_or(
        std::max({archives[0].archive->world().wall(), at_time[0].time, at_time[1].time})
    );
    const bool is_on_schedule =
        chosen.is_still_primary &&
        (wanted.ms - found.current_as_of.ms) / kIntervalsWithoutOutage < found.interval_ms;
    for (std::size_t i = 0; i < archives.size() && !is_on_schedule; ++i)
        SEALANE_CO_CHECK(co_await add_later_records(archives.at(i), at_time.at(i), found));
    co_return std::move(chosen.point);
}

Task<Status> scan_pair_records(
    Archive& own, Archive& other, RestorePlan& plan, ByteProgress progress
) {
    RestorePlan alone = plan;
    SEALANE_CO_CHECK(co_await scan_records(own, alone, progress));
    if (alone.check_no_gaps()) {
        plan = std::move(alone);
        co_return Status{};
    }
    SEALANE_CO_TRY(plan.spare_packs, co_await SparePacks::find(own, other, alone));
    co_return co_await scan_records(own, plan, std::move(progress));
}

void add_to_pair_report(ArchiveReport& pair, ArchiveReport one, const std::string& name) {
    for (GenerationReport& generation : one.generations) generation.store = name;
    for (TopicEvent& event : one.events) event.store = name;
    std::ranges::move(one.generations, std::back_inserter(pair.generations));
    std::ranges::move(one.events, std::back_inserter(pair.events));
    std::ranges::sort(pair.events, {}, [](const TopicEvent& event) {
        return std::tie(event.after, event.topic, event.change);
    });
    std::ranges::copy(one.points_as_pair_primary, std::back_inserter(pair.points));
    std::ranges::sort(pair.points);
    if (std::tie(one.newest.pair_epoch, one.newest.time) >
        std::tie(pair.newest.pair_epoch, pair.newest.time))
        pair.newest = std::move(one.newest);
}

}  // namespace sealane::backup
