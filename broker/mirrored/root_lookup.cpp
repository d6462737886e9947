#include "broker/mirrored/root_lookup.hpp"

#include <algorithm>
#include <map>
#include <memory>

namespace sealane::broker {
namespace {

// The positions that the unread entries of one path lower.
struct UnreadPath {
    std::optional<std::size_t> root;
    // A sibling that an earlier version has filled knows these records by their source's offsets.
    std::optional<std::size_t> source;
    Offset ordered_from;
    Offset target_end;
};

kafka::RootPosition position_before_scan(const kafka::RootState& root, Offset target) {
    kafka::RootPosition position{root.origin, root.next, root.last_epoch(), {}, root.gaps};
    for (const kafka::RootFork& fork : root.forks) {
        if (fork.target_end <= target)
            position.forks.push_back(fork);
        else
            position.offset = std::min(position.offset, fork.from);
    }
    return position;
}

// A root's records are unread from this offset on, unless they are below `target_from`.
struct UnreadFrom {
    Offset offset{0};
    Offset target_from{0};
    Offset ordered_from{0};
    std::vector<kafka::RootGap> gaps = {};  // unread as well, and at least partly stored here
};

UnreadFrom unread_from(const kafka::RootState& root, const kafka::RootPosition& read, Offset here) {
    UnreadFrom unread{read.offset, here, root.target_ordered_from};
    for (const kafka::RootGap& gap : read.gaps) {
        const RootStretch stored = stretch_at(root, gap.from);
        if (stored.has_arrived || stored.end < gap.end) unread.gaps.push_back(gap);
    }
    for (const kafka::RootEpoch& epoch : root.epochs)
        if (read.epoch != kNoLeaderEpoch && epoch.epoch > read.epoch)
            unread.offset = std::min(unread.offset, epoch.from);
    for (const kafka::RootFork& fork : root.forks) {
        const bool is_read = std::ranges::any_of(read.forks, [&](const kafka::RootFork& passed) {
            return passed.from <= fork.from && passed.end >= fork.end;
        });
        if (!is_read && fork.target_end > here) {
            unread.offset = std::min(unread.offset, fork.from);
            unread.ordered_from = std::max(unread.ordered_from, fork.target_end);
            return unread;
        }
        if (fork.from <= unread.offset)
            unread.target_from = std::max(unread.target_from, fork.target_end);
    }
    return unread;
}

Offset first_unread_of(const HistoryEntry& entry, const UnreadFrom& unread) {
    const std::int64_t shift = root_shift_of(entry);
    const Offset first = std::max(entry.base, unread.target_from);
    Offset offset = unread.offset;
    for (const kafka::RootGap& gap : unread.gaps)
        if (gap.end > first + shift) offset = std::min(offset, gap.from);
    return std::max(first, offset - shift);
}

struct RangesOfPath {
    kafka::RootRange pattern;
    std::vector<kafka::RootFork> forks;

    void add(const HistoryEntry& entry, std::vector<kafka::RootRange>& ranges) const {
        const std::int64_t shift = root_shift_of(entry);
        Offset lost_from = entry.end;
        for (const kafka::RootFork& fork : forks)
            if (fork.target_end > entry.base)
                lost_from = std::clamp(fork.from - shift, entry.base, lost_from);
        for (const bool is_lost : {false, true}) {
            kafka::RootRange range = pattern;
            range.is_lost = is_lost;
            range.target_base = is_lost ? lost_from : entry.base;
            range.root_base = range.target_base + shift;
            range.count = (is_lost ? entry.end : lost_from) - range.target_base;
            if (range.count > 0) ranges.push_back(std::move(range));
        }
    }
};

}  // namespace

HistoryScan root_positions_at(
    const RootMap& roots, Offset target, std::vector<kafka::RootPosition>& positions
) {
    positions.clear();
    for (const kafka::RootState& root : roots.all())
        if (root.target_begin <= target) positions.push_back(position_before_scan(root, target));
    const auto index_of = [&](const kafka::MirrorOrigin& origin) -> std::optional<std::size_t> {
        const auto at =
            std::ranges::lower_bound(positions, origin, {}, &kafka::RootPosition::origin);
        if (at == positions.end() || at->origin != origin) return std::nullopt;
        return static_cast<std::size_t>(at - positions.begin());
    };
    const auto open = std::make_shared<std::map<std::uint64_t, UnreadPath>>();
    for (const kafka::RootState& root : roots.all())
        for (const kafka::RootPath& path : root.paths)
            if (path.target_end > target)
                (*open)[path_key_of(path.source, root.origin)] = {
                    index_of(root.origin),
                    index_of(path.source),
                    root.target_ordered_from,
                    path.target_end
                };
    const auto take = [open, target, &positions](const HistoryEntry& entry) {
        const UnreadPath path = open->at(entry.key);
        const auto lower = [&](std::optional<std::size_t> index, std::int64_t shift) {
            if (!index) return;
            Offset& offset = positions[*index].offset;
            offset = std::min(offset, std::max(target, entry.base) + shift);
        };
        lower(path.root, root_shift_of(entry));
        lower(path.source, OriginRun::of(entry).source_base - entry.base);
        if (entry.base >= path.ordered_from || entry.end >= path.target_end) open->erase(entry.key);
        return !open->empty();
    };
    const auto is_open = [open](const HistoryEntry& entry, Offset) {
        return open->contains(entry.key);
    };
    return {open->empty() ? Offset(INT64_MAX) : target, take, is_open};
}

HistoryScan first_unread_of_roots(
    const OriginMap& map,
    const RootMap& roots,
    const kafka::MirrorOrigin& self,
    const kafka::RootReader& reader,
    Offset& unread
) {
    const Offset here = reader.read_here;
    const auto by_key = std::make_shared<std::map<std::uint64_t, UnreadFrom>>();
    Offset local = here;
    for (const kafka::RootPosition& position : reader.positions) {
        if (position.origin == self) local = std::max(local, position.offset);
        const kafka::RootState* const root = roots.find(position.origin);
        if (root == nullptr) continue;
        const UnreadFrom from = unread_from(*root, position, here);
        for (const kafka::RootPath& path : root->paths)
            (*by_key)[path_key_of(path.source, root->origin)] = from;
    }
    (*by_key)[kLocalRecordsKey] = {local, here};
    if (local < map.mapped_from()) {
        unread = std::min(unread, local);
        return {Offset(INT64_MAX), {}};
    }
    const auto from_of = [by_key, here](const HistoryEntry& entry) {
        const auto found = by_key->find(entry.key);
        return found == by_key->end() ? UnreadFrom{Offset(0), here} : found->second;
    };
    const auto take = [from_of, &unread](const HistoryEntry& entry) {
        const Offset first = first_unread_of(entry, from_of(entry));
        if (first < entry.end) unread = std::min(unread, first);
        return first >= entry.end;
    };
    const auto may_be_unread = [from_of](const HistoryEntry& entry, Offset scanned_to) {
        if (!has_records(entry)) return false;
        const UnreadFrom from = from_of(entry);
        const Offset root_end = entry.end + root_shift_of(entry);
        if (!from.gaps.empty() && root_end > from.gaps.front().from) return true;
        return scanned_to < from.ordered_from || first_unread_of(entry, from) < entry.end;
    };
    return {here, take, may_be_unread};
}

HistoryScan root_ranges_from(
    const RootMap& roots, Offset from, std::size_t limit, std::vector<kafka::RootRange>& ranges
) {
    std::map<std::uint64_t, RangesOfPath> by_key;
    for (const kafka::RootState& root : roots.all())
        for (const kafka::RootPath& path : root.paths)
            by_key[path_key_of(path.source, root.origin)] = {
                {.root = root.origin, .source_cluster_id = path.source.cluster_id}, root.forks
            };
    const auto take = [paths = std::move(by_key), from, limit, &ranges](HistoryEntry entry) {
        entry.base = std::max(entry.base, from);
        if (const auto path = paths.find(entry.key); path != paths.end())
            path->second.add(entry, ranges);
        return ranges.size() < limit;
    };
    return {from, take, [](const HistoryEntry& entry, Offset) { return has_records(entry); }};
}

}  // namespace sealane::broker
