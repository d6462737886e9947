#include "common/backup/pair_backup.hpp"

#include "common/backup/log_reader.hpp"
#include "common/backup/pair_epoch.hpp"
#include "common/backup/spare_packs.hpp"
#include "common/base/mutants.hpp"
#include "common/base/text.hpp"

#include <algorithm>
#include <iterator>
#include <ranges>
#include <tuple>
#include <utility>

namespace sealane::backup {

using runtime::Task;

namespace {

struct LastPrimaryPoint {
    PairPoint point;
    bool is_still_primary = false;  // as far as the cluster's own backup knows

    [[nodiscard]] const RestorePoint& saved() const { return point.found.point; }
    [[nodiscard]] PairEpoch epoch() const { return PairEpoch::of(saved().pair_epoch); }
};

// The near clusters are compared by their own links alone, because one of them may have missed
// turns. A near point without a turn says nothing about a far standby.
bool has_more_authority(const PairEpoch& one, const PairEpoch& other) {
    if (!one.is_of_far_standby() && !other.is_of_far_standby())
        return one.near_authority > other.near_authority;
    return one.far_turn && other.far_turn && *one.far_turn > *other.far_turn;
}

bool supersedes(const RestorePoint& one, const RestorePoint& other) {
    const bool is_of_primary = one.pair_epoch != kNotPairPrimary;
    if (is_of_primary != (other.pair_epoch != kNotPairPrimary)) return is_of_primary;
    const PairEpoch own = PairEpoch::of(std::max(one.pair_epoch, 0));
    const PairEpoch others = PairEpoch::of(std::max(other.pair_epoch, 0));
    return has_more_authority(own, others) ||
           (!has_more_authority(others, own) && one.time > other.time);
}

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
            const auto is_listed = [&](const MissingRecords& one) {
                return one.partition == id && one.from <= from && one.to >= later.end;
            };
            if (from < later.end && std::ranges::none_of(found.later_records, is_listed))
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

// The damage may be in a standby's part, and an earlier point would then lose records needlessly.
Task<Error> with_intact_primary(
    Error damage, std::vector<NamedArchive> others, std::optional<WallTime> time
) {
    if (damage.code() != ErrorCode::kCorrupt) co_return damage;
    std::string name;
    WallTime latest;
    for (const NamedArchive& other : others) {
        const auto found = co_await find_point(*other.archive, time);
        if (!found || found->point.pair_epoch == kNotPairPrimary || found->point.time < latest)
            continue;
        name = other.name;
        latest = found->point.time;
    }
    if (name.empty()) co_return damage;
    co_return Error(
        damage.code(),
        concat(
            name,
            " is the better choice if its point ",
            point_time_text(latest),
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

// An isolated old primary keeps taking points until it learns of the failover.
Task<Result<bool>> has_replaced(
    const LastPrimaryPoint& earlier, const LastPrimaryPoint& later, NamedArchive of_later
) {
    if (!earlier.is_still_primary || !has_more_authority(earlier.epoch(), later.epoch()) ||
        SEALANE_MUTANT("backup-follows-old-primary"))
        co_return false;
    const auto is_rebuilt =
        co_await was_rebuilt_since(*of_later.archive, earlier.saved(), later.saved());
    if (!is_rebuilt) co_return fail(is_rebuilt.error().in(of_later.name));
    co_return !*is_rebuilt;
}

Task<Result<LastPrimaryPoint>> choose_primary(
    std::vector<NamedArchive> archives, std::vector<LastPrimaryPoint> candidates
) {
    // A far standby that was lost as the primary never learns that its turn has ended.
    for (LastPrimaryPoint& far : candidates)
        for (const LastPrimaryPoint& near : candidates)
            if (far.epoch().is_of_far_standby() && has_more_authority(near.epoch(), far.epoch()))
                far.is_still_primary = far.is_still_primary && near.saved().time < far.saved().time;
    std::ranges::sort(candidates, {}, [](const LastPrimaryPoint& one) {
        return std::pair(one.saved().time, one.point.cluster);
    });
    const LastPrimaryPoint& latest = candidates.back();
    const LastPrimaryPoint* chosen = &latest;
    for (const LastPrimaryPoint& earlier : candidates | std::views::reverse | std::views::drop(1)) {
        SEALANE_CO_TRY(
            const bool replaced,
            co_await has_replaced(earlier, *chosen, archives.at(chosen->point.cluster))
        );
        if (replaced) chosen = &earlier;
    }
    LastPrimaryPoint result = *chosen;
    if (chosen == &latest) co_return result;
    result.point.diverged_point = latest.saved().time;
    result.point.diverged_cluster = latest.point.cluster;
    co_return result;
}

// A part that has no point at all for the wanted time, or that cannot be read.
struct AbsentPart {
    std::size_t index = 0;
    Error why;
    bool had_earlier_points = false;  // it may have been the primary's then
};

Task<Status> check_not_needed(
    AbsentPart absent,
    const LastPrimaryPoint* chosen,
    std::vector<NamedArchive> archives,
    std::optional<WallTime> time
) {
    const bool is_unreadable = absent.why.code() != ErrorCode::kNotFound;
    // The far standby had not been added yet, or had been removed.
    if (absent.index == kFarPart && chosen != nullptr && !chosen->epoch().far_turn &&
        (chosen->is_still_primary || (!is_unreadable && !absent.had_earlier_points)))
        co_return Status{};
    if (is_unreadable) {
        archives.erase(archives.begin() + static_cast<std::ptrdiff_t>(absent.index));
        co_return fail(co_await with_intact_primary(absent.why, archives, time));
    }
    if (chosen == nullptr || (chosen->is_still_primary && !absent.had_earlier_points))
        co_return Status{};
    co_return fail(
        ErrorCode::kNotFound,
        concat(
            absent.why.detail(),
            "; the other cluster ",
            chosen->is_still_primary ? "may not have been" : "was not",
            " the primary then. To restore what it had, name ",
            archives.at(chosen->point.cluster).name,
            chosen->is_still_primary ? "" : " and add --accept-gaps"
        )
    );
}

}  // namespace

Task<Result<std::size_t>> count_pair_parts(store::Store& store) {
    for (const std::size_t part : {kFarPart, std::size_t{0}, std::size_t{1}}) {
        SEALANE_CO_TRY(
            const auto manifests, co_await store.list(config::pair_cluster_folder(part) + "/log/")
        );
        if (!manifests.empty()) co_return part == kFarPart ? kFarPart + 1 : kFarPart;
    }
    co_return 0;
}

Task<Result<PairPoint>> find_pair_point(
    std::vector<NamedArchive> archives, std::optional<WallTime> time, LostManifests lost
) {
    std::vector<LastPrimaryPoint> candidates;
    std::vector<std::string> damage;
    std::vector<RestorePoint> at_time(archives.size());
    std::vector<AbsentPart> absent;
    for (std::size_t i = 0; i < archives.size(); ++i) {
        auto one = co_await last_primary_point(
            *archives.at(i).archive, i, time, lost, damage, at_time.at(i)
        );
        if (one) {
            if (*one) candidates.push_back(**std::move(one));
            continue;
        }
        absent.push_back({i, one.error().in(archives.at(i).name)});
        at_time.at(i) = {};
        if (one.error().code() == ErrorCode::kNotFound) {
            SEALANE_CO_TRY(const auto all, co_await archives.at(i).archive->generations());
            absent.back().had_earlier_points =
                !all.empty() && (all.front().earlier_point.ms > 0 || all.front().number > 1);
        } else if (i != kFarPart || candidates.empty()) {
            SEALANE_CO_CHECK(co_await check_not_needed(absent.back(), nullptr, archives, time));
        }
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
    SEALANE_CO_TRY(
        LastPrimaryPoint chosen, co_await choose_primary(archives, std::move(candidates))
    );
    for (const AbsentPart& part : absent)
        SEALANE_CO_CHECK(co_await check_not_needed(part, &chosen, archives, time));
    chosen.point.lacks_far_part = archives.size() == kFarPart && chosen.epoch().far_turn;
    FoundPoint& found = chosen.point.found;
    // Each part may be ahead by an interval.
    const WallTime newest = std::ranges::max_element(at_time, {}, &RestorePoint::time)->time;
    const WallTime wanted = time.value_or(std::max(archives[0].archive->world().wall(), newest));
    const bool is_on_schedule =
        chosen.is_still_primary &&
        (wanted.ms - found.current_as_of.ms) / kIntervalsWithoutOutage < found.interval_ms;
    for (std::size_t i = 0; i < archives.size() && !is_on_schedule; ++i)
        SEALANE_CO_CHECK(co_await add_later_records(archives.at(i), at_time.at(i), found));
    co_return std::move(chosen.point);
}

Task<Status> scan_pair_records(
    Archive& own, std::vector<Archive*> others, RestorePlan& plan, ByteProgress progress
) {
    RestorePlan alone = plan;
    SEALANE_CO_CHECK(co_await scan_records(own, alone, progress));
    if (alone.check_no_gaps()) {
        plan = std::move(alone);
        co_return Status{};
    }
    SEALANE_CO_TRY(plan.spare_packs, co_await SparePacks::find(own, std::move(others), alone));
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
    if (supersedes(one.newest, pair.newest)) pair.newest = std::move(one.newest);
}

}  // namespace sealane::backup
