#include "common/backup/pair_backup.hpp"

#include "common/base/mutants.hpp"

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

// Empty if the cluster has no point as the primary by that time. `damage` gets the lost manifests,
// which may hide one.
Task<Result<std::optional<LastPrimaryPoint>>> last_primary_point(
    Archive& archive,
    std::size_t cluster,
    std::optional<WallTime> time,
    LostManifests lost,
    std::vector<std::string>& damage
) {
    auto found = co_await find_point(archive, time, lost);
    if (!found) co_return fail(found.error());
    for (const std::string& one : found->lost_manifests)
        damage.push_back(config::pair_cluster_folder(cluster) + ": " + one);
    const WallTime last = found->last_as_pair_primary;
    if (last.ms < 0) co_return std::nullopt;
    const bool is_still_primary = last == found->point.time;
    if (!is_still_primary) found = co_await find_point(archive, last, lost);
    if (!found) co_return fail(found.error());
    co_return LastPrimaryPoint{{cluster, *std::move(found), std::nullopt}, is_still_primary};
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
    std::optional<Error> absent;  // why one part has no point at all for that time
    for (std::size_t i = 0; i < archives.size(); ++i) {
        auto one = co_await last_primary_point(*archives.at(i).archive, i, time, lost, damage);
        if (!one && one.error().code() == ErrorCode::kNotFound) {
            absent = one.error().in(archives.at(i).name);
            continue;
        }
        if (!one) co_return fail(one.error().in(archives.at(i).name));
        if (*one) candidates.push_back(**std::move(one));
    }
    for (LastPrimaryPoint& one : candidates)
        if (!damage.empty()) one.point.found.lost_manifests = damage;
    if (candidates.empty())
        co_return fail(
            ErrorCode::kNotFound,
            "neither cluster has a restore point as the primary for that time; `sealane backup "
            "list` shows what there is"
        );
    if (absent && !candidates.front().is_still_primary)
        co_return fail(
            ErrorCode::kNotFound,
            absent->detail() +
                "; the other cluster was not the primary then, and its last point as the primary "
                "is --time=" +
                point_time_text(candidates.front().point.found.point.time)
        );
    if (candidates.back().point.found.point.time < candidates.front().point.found.point.time)
        std::swap(candidates.front(), candidates.back());
    LastPrimaryPoint& earlier = candidates.front();
    PairPoint& later = candidates.back().point;
    // An isolated old primary keeps taking points until it learns of the failover.
    const bool has_replaced_later =
        earlier.is_still_primary &&
        earlier.point.found.point.pair_epoch > later.found.point.pair_epoch;
    if (!has_replaced_later || SEALANE_MUTANT("backup-follows-old-primary"))
        co_return std::move(later);
    earlier.point.diverged_point = later.found.point.time;
    co_return std::move(earlier.point);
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
