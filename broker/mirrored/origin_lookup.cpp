#include "broker/mirrored/origin_lookup.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

constexpr Offset kBeyondHistory{INT64_MAX};

HistoryScan empty_scan() {
    return {kBeyondHistory, {}};
}

struct BranchPart {
    OriginRun run;
    const OriginFork* lost_in = nullptr;  // null if the source still has these records
};

// Splits a run by the forks that followed it. A record is lost in the first fork that reached it.
std::vector<BranchPart> branch_parts(const KnownOrigin& of, const HistoryEntry& entry) {
    std::vector<BranchPart> parts{{OriginRun::of(entry)}};
    for (const OriginFork& fork : of.forks) {
        OriginRun& left = parts.front().run;
        if (fork.target_end <= left.target_base || fork.source_from >= left.source_end()) continue;
        const std::int64_t stays = fork.source_from - left.source_base;
        if (stays <= 0) {
            parts.front().lost_in = &fork;
            break;
        }
        const OriginRun lost{fork.source_from, left.target_base + stays, left.count - stays};
        left.count = stays;
        parts.insert(parts.begin() + 1, {lost, &fork});
    }
    return parts;
}

// The runs of an origin that end after a source offset. They include all that the source still has,
// and no run that ends by that offset follows them.
struct RunsAfter {
    RunsAfter(const OriginMap& map, const KnownOrigin& of, Offset offset)
        : key(of.key), relayed_keys(of.relayed_keys), source(offset), from(of.began) {
        for (const OriginFork& fork : of.forks)
            if (fork.source_from <= source) from = fork.target_end;
        // The recent entries spare a search of the files.
        for (const HistoryEntry& entry : map.history().recent())
            if (owns(entry.key) && !include(entry)) from = std::max(from, entry.end);
        if (source >= of.runs_source_end) from = std::max(from, map.history().end());
    }
    [[nodiscard]] bool include(const HistoryEntry& entry) const {
        return owns(entry.key) && entry.end > from && OriginRun::of(entry).source_end() > source;
    }

    [[nodiscard]] bool owns(std::uint64_t other) const {
        return other == key || relayed_keys.contains(other);
    }

    std::uint64_t key;
    std::set<std::uint64_t> relayed_keys;
    Offset source;
    Offset from;  // a target offset
};

// No record that is not the origin's is between `here` and the result.
Offset others_from(const OriginMap& map, const KnownOrigin& own, Offset here) {
    const bool has_lost = !own.forks.empty() && own.forks.back().target_end > here;
    if (has_lost || map.local_end() > here) return here;
    Offset first = map.history().end();
    for (const KnownOrigin& other : map.origins())
        if (other.key != own.key && other.runs_target_end > here)
            first = std::min(first, other.began);
    return std::max(first, here);
}

// Holds for each run that ends after `from` and has lost records, and for all runs behind it.
bool may_have_lost(const KnownOrigin& of, const HistoryEntry& entry, Offset from) {
    return entry.end > from && std::ranges::any_of(of.forks, [&](const OriginFork& fork) {
               const bool reaches = OriginRun::of(entry).source_end() > fork.source_from;
               return fork.target_end > from && (reaches || entry.end > fork.target_end);
           });
}

std::optional<Offset> first_unread_in(
    const HistoryEntry& entry, const KnownOrigin& own, Offset source, Offset here
) {
    if (!own.owns(entry.key)) return std::max(here, entry.base);
    for (const auto& [run, lost_in] : branch_parts(own, entry)) {
        if (lost_in != nullptr && run.target_end() > here) return std::max(here, run.target_base);
        if (lost_in == nullptr && run.source_end() > source)
            return run.target_base + (std::max(source, run.source_base) - run.source_base);
    }
    return std::nullopt;
}

// Lowers `first` to the first unread record that the history lists.
HistoryScan scan_for_unread(
    const OriginMap& map,
    const KnownOrigin& own,
    Offset source,
    Offset here,
    std::optional<Offset>& first
) {
    const RunsAfter copies(map, own, source);
    const auto take = [own, source, here, &first](const HistoryEntry& entry) {
        const auto unread = first_unread_in(entry, own, source, here);
        if (unread) first = std::min(first.value_or(*unread), *unread);
        return !unread;
    };
    const auto may_be_unread = [own, copies, here](const HistoryEntry& entry, Offset from) {
        if (!own.owns(entry.key)) return has_records(entry) && entry.end > here;
        return copies.include(entry) || may_have_lost(own, entry, std::max(here, from));
    };
    return {std::min(copies.from, others_from(map, own, here)), take, may_be_unread};
}

// Joins the parts of a run that spans two segments. Returns false if the run exceeds the limit.
bool add_found_run(std::vector<FoundRun>& found, FoundRun next, std::size_t limit) {
    if (!found.empty() && found.back().run.target_end() == next.run.target_base &&
        found.back().origin == next.origin) {
        found.back().run.count += next.run.count;
        return true;
    }
    if (found.size() >= limit) return false;
    found.push_back(std::move(next));
    return true;
}

// Selects at least the entries that hold runs of the origin after a source offset.
HistoryScan select_runs_of(const OriginMap& map, const kafka::MirrorOrigin& origin, Offset source) {
    if (const KnownOrigin* const of = map.find(origin)) {
        const RunsAfter runs(map, *of, source);
        return {runs.from, {}, [runs](const auto& entry, Offset) { return runs.include(entry); }};
    }
    for (const KnownOrigin& of : map.origins()) {
        const auto is_it = [&](const auto& fork) { return fork.lost_origin(of.origin) == origin; };
        if (std::ranges::none_of(of.forks, is_it)) continue;
        const auto may_be_lost = [of](const HistoryEntry& entry, Offset from) {
            return of.owns(entry.key) && may_have_lost(of, entry, from);
        };
        return {of.began, {}, may_be_lost};
    }
    return empty_scan();
}

}  // namespace

HistoryScan first_unread(
    const OriginMap& map,
    const kafka::MirrorOrigin& origin,
    Offset source,
    Offset here,
    std::optional<Offset>& unread
) {
    const KnownOrigin* const own = map.find(origin);
    if (own == nullptr || here < map.mapped_from()) {
        unread = here;
        return empty_scan();
    }
    unread.reset();
    return scan_for_unread(map, *own, source, here, unread);
}

HistoryScan resume_at(
    const OriginMap& map,
    const kafka::MirrorOrigin& origin,
    Offset source,
    std::optional<Offset>& target
) {
    target.reset();
    const KnownOrigin* const own = map.find(origin);
    if (own == nullptr || source > own->position.next) return empty_scan();
    target = own->position.target_end;
    return scan_for_unread(map, *own, source, map.mapped_from(), target);
}

HistoryScan resume_at_origin(
    const OriginMap& map,
    const kafka::MirrorOrigin& origin,
    Offset target,
    std::optional<Offset>& source
) {
    source.reset();
    const KnownOrigin* const known = map.find(origin);
    if (known == nullptr || target < known->began) return empty_scan();
    source = known->position.next;
    if (target >= known->runs_target_end) return empty_scan();
    const auto take = [of = *known, target, &source](const HistoryEntry& entry) {
        const auto [run, lost_in] = branch_parts(of, entry).front();
        if (lost_in != nullptr || run.target_end() <= target) return true;
        source = run.source_base + std::max<std::int64_t>(0, target - run.target_base);
        return false;
    };
    return {target, take, [of = *known](const auto& entry, Offset) { return of.owns(entry.key); }};
}

HistoryScan runs_from(
    const OriginMap& map,
    const std::optional<kafka::MirrorOrigin>& origin,
    Offset from,
    std::size_t limit,
    std::vector<FoundRun>& found
) {
    const auto is_run = [](const HistoryEntry& entry, Offset) {
        return has_records(entry) && entry.key != kLocalRecordsKey;
    };
    HistoryScan scan = origin ? select_runs_of(map, *origin, from) : HistoryScan{from, {}, is_run};
    scan.visit = [&map, origin, from, limit, &found](const HistoryEntry& entry) {
        const auto of = std::ranges::find_if(map.origins(), [&](const KnownOrigin& one) {
            return one.owns(entry.key);
        });
        if (of == map.origins().end()) return true;
        for (const auto& [run, lost_in] : branch_parts(*of, entry)) {
            FoundRun next{lost_in == nullptr ? of->origin : lost_in->lost_origin(of->origin), run};
            const bool is_asked = origin ? next.origin == *origin && run.source_end() > from
                                         : run.target_end() > from;
            if (is_asked && !add_found_run(found, std::move(next), limit)) return false;
        }
        return true;
    };
    return scan;
}

}  // namespace sealane::broker
