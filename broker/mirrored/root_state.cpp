#include "broker/mirrored/root_state.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::broker {
namespace {

// These bound a root's state, whatever its age.
constexpr std::size_t kMostRootGaps = 64;
constexpr std::size_t kMostRootEpochs = 8;
constexpr std::size_t kMostRootForks = 16;

kafka::RootPath& path_from(kafka::RootState& root, const kafka::MirrorOrigin& source) {
    const auto found = std::ranges::find(root.paths, source, &kafka::RootPath::source);
    if (found != root.paths.end()) return *found;
    return root.paths.emplace_back(source, kafka::kHoleUnknown);
}

void limit_gaps(kafka::RootState& root) {
    if (root.gaps.size() <= kMostRootGaps) return;
    const kafka::RootGap& oldest = root.gaps.front();
    if (oldest.reason != kafka::kHoleBeforeFirst) root.written_off += oldest.end - oldest.from;
    root.gaps.erase(root.gaps.begin());
}

void add_gap_until(kafka::RootState& root, Offset end, std::int8_t reason) {
    if (end <= root.next) return;
    root.gaps.push_back({root.next, end, reason});
    root.next = end;
    limit_gaps(root);
}

void close_gaps(kafka::RootState& root, Offset from, Offset end) {
    if (from >= end || root.gaps.empty() || root.gaps.back().end <= from) return;
    std::vector<kafka::RootGap> left;
    for (const kafka::RootGap& gap : root.gaps) {
        if (gap.from < from) left.push_back({gap.from, std::min(gap.end, from), gap.reason});
        if (gap.end > end) left.push_back({std::max(gap.from, end), gap.end, gap.reason});
    }
    root.gaps = std::move(left);
    limit_gaps(root);
}

void rewind_root(kafka::RootState& root, Offset to) {
    close_gaps(root, to, root.next);
    root.next = std::min(root.next, to);
    std::erase_if(root.epochs, [to](const kafka::RootEpoch& epoch) { return epoch.from >= to; });
    for (kafka::RootPath& path : root.paths) {
        path.break_reason = kafka::kHoleUnknown;
        path.stored_end = kNoOffset;
    }
}

// Every path that had lost records reports the fork, and only the first report counts.
bool is_new_fork(
    const kafka::RootState& root, const kafka::RootPath& path, const kafka::RootRun& run
) {
    if (run.base >= root.next) return false;
    if (root.paths.size() == 1 || path.stored_end > run.base) return true;
    return std::ranges::none_of(root.forks, [&](const kafka::RootFork& fork) {
        return fork.from >= run.base && fork.from < run.expected && fork.from != path.forked_at;
    });
}

void fork_root(
    kafka::RootState& root, kafka::RootPath& path, const kafka::RootRun& run, Offset target_base
) {
    if (is_new_fork(root, path, run)) {
        if (root.forks.size() >= kMostRootForks) {
            root.target_ordered_from =
                std::max(root.target_ordered_from, root.forks.front().target_end);
            root.forks.erase(root.forks.begin());
        }
        Offset stored_to{0};
        for (const kafka::RootPath& one : root.paths)
            stored_to = std::max(stored_to, std::min(one.target_end, target_base));
        root.forks.push_back(
            {run.base, root.next, stored_to, root.last_epoch(), root.max_timestamp_ms}
        );
        rewind_root(root, run.base);
    }
    // A path that replays several forks reports them one by one, even if their offsets overlap.
    const auto unreported = unreported_forks(root, path.source);
    if (std::ranges::find(unreported, run.base, &kafka::RootFork::from) != unreported.end()) {
        path.forked_at = run.base;
        return;
    }
    for (const kafka::RootFork& fork : root.forks)
        if (fork.from >= run.base && fork.from < std::max(run.expected, run.base + 1))
            path.forked_at = fork.from;
}

// The leader knew of no gap below `run.expected`. If this log ends earlier, compaction has removed
// the announcements in between.
void pass_hole(kafka::RootState& root, const kafka::RootRun& run) {
    if (run.expected == kNoOffset) return add_gap_until(root, run.base, kafka::kHoleUnknown);
    root.next = std::max(root.next, std::min(run.expected, run.base));
    if (kafka::is_gap(run.hole_reason)) return add_gap_until(root, run.base, run.hole_reason);
    if (run.hole_reason == kafka::kHoleFiltered && run.base > root.next)
        root.filtered += run.base - root.next;
    close_gaps(root, run.expected, run.base);
    root.next = std::max(root.next, run.base);
}

void note_root_epoch(kafka::RootState& root, const RootBatch& batch) {
    if (batch.epoch <= root.last_epoch()) return;
    root.epochs.push_back({batch.epoch, batch.base, batch.timestamp_ms});
    if (root.epochs.size() <= kMostRootEpochs) return;
    // The oldest two become one, which begins early and has the later epoch.
    root.epochs[0].epoch = root.epochs[1].epoch;
    root.epochs[0].timestamp_ms = -1;
    root.epochs.erase(root.epochs.begin() + 1);
}

}  // namespace

const kafka::RootPath* find_path(const kafka::RootState& root, const kafka::MirrorOrigin& source) {
    const auto found = std::ranges::find(root.paths, source, &kafka::RootPath::source);
    return found == root.paths.end() ? nullptr : &*found;
}

std::span<const kafka::RootFork> unreported_forks(
    const kafka::RootState& root, const kafka::MirrorOrigin& source
) {
    const kafka::RootPath* const path = find_path(root, source);
    if (path == nullptr) return root.forks;
    const auto reported = std::ranges::find(
        root.forks | std::views::reverse, path->forked_at, &kafka::RootFork::from
    );
    return {reported.base(), root.forks.end()};
}

void break_path(kafka::RootState& root, const kafka::MirrorOrigin& source, std::int8_t reason) {
    for (kafka::RootPath& path : root.paths)
        if (path.source == source && path.break_reason != kafka::kHoleInLedger &&
            (kafka::is_gap(reason) || path.break_reason == kafka::kNoHole))
            path.break_reason = reason;
}

void begin_root_run(
    kafka::RootState& root,
    const kafka::MirrorOrigin& source,
    const kafka::RootRun& run,
    Offset target_base
) {
    if (root.paths.empty()) {
        root.target_begin = target_base;
        const Offset first =
            run.expected == kNoOffset ? run.base : std::min(run.expected, run.base);
        add_gap_until(root, first, kafka::kHoleBeforeFirst);
    }
    kafka::RootPath& path = path_from(root, source);
    if (run.hole_reason == kafka::kForked) return fork_root(root, path, run, target_base);
    if (run.hole_reason == kafka::kRewound) {
        root.target_ordered_from = target_base;
        return rewind_root(root, run.base);
    }
    pass_hole(root, run);
    if (!run.leaves_break) path.break_reason = kafka::kNoHole;
}

void add_root_batch(
    kafka::RootState& root,
    const kafka::MirrorOrigin& source,
    const RootBatch& batch,
    Offset target_end
) {
    if (batch.base < root.next) root.target_ordered_from = target_end;
    close_gaps(root, batch.base, batch.end);
    root.next = std::max(root.next, batch.end);
    root.max_timestamp_ms = std::max(root.max_timestamp_ms, batch.timestamp_ms);
    note_root_epoch(root, batch);
    kafka::RootPath& path = path_from(root, source);
    path.stored_end = std::max(path.stored_end, batch.end);
    path.target_end = target_end;
}

RootStretch stretch_at(const kafka::RootState& root, Offset offset) {
    if (offset >= root.next) return {Offset(INT64_MAX), false};
    const auto gap = std::ranges::upper_bound(root.gaps, offset, {}, &kafka::RootGap::end);
    if (gap == root.gaps.end()) return {root.next, true};
    return gap->from > offset ? RootStretch{gap->from, true} : RootStretch{gap->end, false};
}

}  // namespace sealane::broker
