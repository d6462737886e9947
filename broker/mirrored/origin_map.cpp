// OriginMap: runs per origin, found by binary search on either side.
#include "broker/mirrored/origin_map.hpp"

#include "common/base/assert.hpp"

#include <algorithm>

namespace sealane::broker {

void OriginMap::begin_run(
    const kafka::MirrorOrigin& origin, OriginRun run, LeaderEpoch source_epoch
) {
    SEALANE_ASSERT(
        by_target_.empty() ||
        origins_[by_target_.back().origin].runs.back().target_end() <= run.target_base
    );
    run.count = 0;
    open_ = OpenRun{index_of(origin), run, source_epoch};
}

void OriginMap::extend(std::int64_t count) {
    SEALANE_ASSERT(open_ && count > 0);
    PerOrigin& of = origins_[open_->origin];
    if (open_->run.count == 0) {
        SEALANE_ASSERT(of.runs.empty() || of.runs.back().source_end() <= open_->run.source_base);
        if (of.began == kNoOffset) of.began = open_->run.target_base;
        // What was passed over before it is a hole as well.
        const bool passed = open_->run.hole_reason == kafka::kNoHole && !of.runs.empty() &&
                            of.runs.back().source_end() < open_->run.source_base;
        if (passed) open_->run.hole_reason = kafka::kHoleControlBatches;
        if (passed) open_->run.hole_base = of.runs.back().source_end();
        of.runs.push_back(open_->run);
        by_target_.push_back({open_->run.target_base, open_->origin});
    }
    open_->run.count += count;
    of.runs.back().count = open_->run.count;
    of.position = {open_->run.source_end(), open_->epoch, open_->run.target_end()};
}

void OriginMap::pass_to(const kafka::MirrorOrigin& origin, OriginPosition position) {
    PerOrigin& of = origins_[index_of(origin)];
    SEALANE_ASSERT(position.next >= of.position.next);
    const Offset before = of.position.target_end;
    if (before != kNoOffset) position.target_end = before;
    if (of.began == kNoOffset) of.began = position.target_end;
    of.position = position;
    open_.reset();
}

void OriginMap::fork(const kafka::MirrorOrigin& origin, OriginPosition position) {
    const std::size_t index = index_of(origin);
    open_.reset();
    std::deque<OriginRun> lost = split_off(origins_[index], position.next);
    PerOrigin& of = origins_[index];
    if (of.began == kNoOffset) of.began = position.target_end;
    // Who has read everything below has not read what was lost, which lies there still.
    if (!lost.empty()) position.target_end = lost.front().target_base;
    of.position = position;
    if (lost.empty()) return;
    PerOrigin left{origin, {}, std::move(lost), kNoOffset};
    left.origin.cluster_id += "/until-" + std::to_string(left.runs.back().target_end().value);
    left.position = {left.runs.back().source_end(), kNoLeaderEpoch, left.runs.back().target_end()};
    left.began = left.runs.front().target_base;
    for (const OriginRun& run : left.runs) {
        const auto at =
            std::ranges::lower_bound(by_target_, run.target_base, {}, &RunStart::target_base);
        const bool known = at != by_target_.end() && at->target_base == run.target_base;
        if (known) at->origin = origins_.size();
        if (!known) by_target_.insert(at, {run.target_base, origins_.size()});
    }
    origins_.push_back(std::move(left));
}

std::deque<OriginRun> OriginMap::split_off(PerOrigin& of, Offset from) {
    std::deque<OriginRun> rest;
    while (!of.runs.empty() && of.runs.back().source_end() > from) {
        OriginRun run = of.runs.back();
        of.runs.pop_back();
        const std::int64_t stays = std::max<std::int64_t>(0, from - run.source_base);
        if (stays > 0) {
            of.runs.push_back(run);
            of.runs.back().count = stays;
            run = {from, run.target_base + stays, run.count - stays};
        }
        rest.push_front(run);
    }
    return rest;
}

Offset OriginMap::newest_end() const {
    Offset newest = kNoOffset;
    for (const PerOrigin& of : origins_) newest = std::max(newest, of.position.target_end);
    return newest;
}

void OriginMap::note_others(Offset base, Offset end) {
    const Offset mirrored = newest_end();
    if (mirrored == kNoOffset) return;  // what was there before any origin is no reader's concern
    if (!others_.empty() && others_.back().base >= mirrored) {
        others_.back().end = end;
    } else {
        others_.push_back({base, end});
    }
}

void OriginMap::guess_others() {
    Offset end{0};  // of the runs so far
    for (const RunStart& start : by_target_) {
        // One control batch announces each run.
        if (end > Offset(0) && start.target_base > end + 1)
            others_.push_back({end, start.target_base - 1});
        const OriginRun* run = run_holding(origins_[start.origin], start.target_base);
        if (run != nullptr) end = std::max(end, run->target_end());
    }
    for (PerOrigin& of : origins_)
        of.began = of.runs.empty() ? of.position.target_end : of.runs.front().target_base;
}

void OriginMap::trim_to(Offset start) {
    while (!others_.empty() && others_.front().end <= start) others_.pop_front();
    while (!by_target_.empty()) {
        PerOrigin& of = origins_[by_target_.front().origin];
        const bool is_open = open_ && open_->run.count > 0 &&
                             open_->run.target_base == by_target_.front().target_base;
        if (is_open || of.runs.front().target_end() > start) return;
        of.runs.pop_front();
        by_target_.pop_front();
    }
}

void OriginMap::clear() {
    *this = OriginMap();
}

std::optional<OriginPosition> OriginMap::position(const kafka::MirrorOrigin& origin) const {
    const PerOrigin* of = find(origin);
    if (of == nullptr || of->position.target_end == kNoOffset) return std::nullopt;
    return of->position;
}

std::vector<std::pair<kafka::MirrorOrigin, OriginPosition>> OriginMap::positions() const {
    std::vector<std::pair<kafka::MirrorOrigin, OriginPosition>> all;
    for (const PerOrigin& of : origins_)
        if (of.position.target_end != kNoOffset) all.emplace_back(of.origin, of.position);
    return all;
}

std::optional<Offset> OriginMap::to_target(const kafka::MirrorOrigin& origin, Offset source) const {
    const PerOrigin* of = find(origin);
    if (of == nullptr || of->position.target_end == kNoOffset) return std::nullopt;
    if (source > of->position.next) return std::nullopt;
    const auto run = std::ranges::upper_bound(of->runs, source, {}, &OriginRun::source_end);
    if (run == of->runs.end()) return of->position.target_end;
    // The first run that ends after it holds it, or begins behind the hole that it lies in.
    return run->target_base + std::max<std::int64_t>(0, source - run->source_base);
}

std::optional<Offset> OriginMap::resume_at(const kafka::MirrorOrigin& origin, Offset source) const {
    const auto exact = to_target(origin, source);
    if (!exact) return std::nullopt;
    const Offset began = find(origin)->began;
    const auto others = std::ranges::upper_bound(others_, began, {}, &OriginStretch::end);
    return others == others_.end() ? *exact : std::min(*exact, std::max(began, others->base));
}

std::optional<Offset> OriginMap::first_unread(
    const kafka::MirrorOrigin& origin, Offset source, Offset here
) const {
    const PerOrigin* own = find(origin);
    if (own == nullptr || own->began == kNoOffset) return here;
    std::optional<Offset> first;
    const auto take = [&first](Offset unread) { first = std::min(first.value_or(unread), unread); };
    // The origin's first announcement is at `began - 1`. The map does not know what precedes it.
    if (here < own->began - 1) take(here);
    const auto copy = std::ranges::upper_bound(own->runs, source, {}, &OriginRun::source_end);
    if (copy != own->runs.end())
        take(copy->target_base + std::max<std::int64_t>(0, source - copy->source_base));
    const auto local = std::ranges::upper_bound(others_, here, {}, &OriginStretch::end);
    if (local != others_.end()) take(std::max(here, local->base));
    for (const PerOrigin& other : origins_) {
        if (&other == own) continue;
        const auto run = std::ranges::upper_bound(other.runs, here, {}, &OriginRun::target_end);
        if (run != other.runs.end()) take(std::max(here, run->target_base));
    }
    return first;
}

std::optional<Offset> OriginMap::resume_at_origin(const kafka::MirrorOrigin& origin, Offset target)
    const {
    const PerOrigin* of = find(origin);
    if (of == nullptr || of->began == kNoOffset || target < of->began) return std::nullopt;
    const auto run = std::ranges::upper_bound(of->runs, target, {}, &OriginRun::target_end);
    if (run == of->runs.end()) return of->position.next;
    return run->source_base + std::max<std::int64_t>(0, target - run->target_base);
}

std::optional<OriginMap::Source> OriginMap::to_source(Offset target) const {
    const auto after = std::ranges::upper_bound(by_target_, target, {}, &RunStart::target_base);
    if (after == by_target_.begin()) return std::nullopt;
    const PerOrigin& of = origins_[std::prev(after)->origin];
    const OriginRun* run = run_holding(of, target);
    if (run == nullptr) return std::nullopt;
    return Source{of.origin, run->source_base + (target - run->target_base)};
}

std::vector<OriginMap::FoundRun> OriginMap::runs_from(
    const kafka::MirrorOrigin* origin, Offset from, std::size_t limit
) const {
    std::vector<FoundRun> found;
    if (origin != nullptr) {
        const PerOrigin* of = find(*origin);
        if (of == nullptr) return found;
        auto run = std::ranges::upper_bound(of->runs, from, {}, &OriginRun::source_end);
        for (; run != of->runs.end() && found.size() < limit; ++run)
            found.push_back({of->origin, *run});
        return found;
    }
    auto start = std::ranges::upper_bound(by_target_, from, {}, &RunStart::target_base);
    if (start != by_target_.begin()) --start;
    for (; start != by_target_.end() && found.size() < limit; ++start) {
        const PerOrigin& of = origins_[start->origin];
        const OriginRun* run = run_holding(of, start->target_base);
        SEALANE_ASSERT(run != nullptr);
        if (run->target_end() > from) found.push_back({of.origin, *run});
    }
    return found;
}

const OriginMap::PerOrigin* OriginMap::find(const kafka::MirrorOrigin& origin) const {
    const auto found = std::ranges::find(origins_, origin, &PerOrigin::origin);
    return found == origins_.end() ? nullptr : &*found;
}

std::size_t OriginMap::index_of(const kafka::MirrorOrigin& origin) {
    const auto found = std::ranges::find(origins_, origin, &PerOrigin::origin);
    if (found == origins_.end()) {
        origins_.push_back({origin, {}, {}, kNoOffset});
        return origins_.size() - 1;
    }
    return static_cast<std::size_t>(found - origins_.begin());
}

const OriginRun* OriginMap::run_holding(const PerOrigin& of, Offset target) {
    const auto run = std::ranges::upper_bound(of.runs, target, {}, &OriginRun::target_end);
    if (run == of.runs.end() || run->target_base > target) return nullptr;
    return &*run;
}

}  // namespace sealane::broker
