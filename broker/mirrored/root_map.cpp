#include "broker/mirrored/root_map.hpp"

#include "common/base/assert.hpp"
#include "common/kafka/records/versioned_record.hpp"

#include <algorithm>

template struct sealane::kafka::MessageCodec<sealane::broker::RootMap>;

namespace sealane::broker {

std::int8_t path_break_of(std::int8_t hole_reason, bool lacks_root) {
    if (hole_reason == kafka::kHoleInLedger) return hole_reason;
    if (lacks_root || hole_reason == kafka::kForked) return kafka::kHoleUnknown;
    // A hole has only one reason, so a filtered one may include compacted offsets.
    const bool is_thinned =
        hole_reason == kafka::kHoleCompacted || hole_reason == kafka::kHoleFiltered;
    return is_thinned ? kafka::kHoleCompacted : kafka::kNoHole;
}

void RootMap::begin(const kafka::MirrorRunRecord& run, Offset target_base) {
    const std::int8_t broken =
        path_break_of(run.hole_reason, !run.root.is_set() && !run.origin_chain.empty());
    if (broken != kafka::kNoHole)
        for (kafka::RootState& root : roots_) break_path(root, run.origin, broken);
    for (const kafka::RootState& root : run.restated_roots) {
        state_of(root.origin) = root;
        has_relayed_ = has_relayed_ || root.paths.size() > 1 || root.origin != run.origin;
    }
    open_ = kafka::root_of(run).value_or(kafka::RootRun{});
    open_source_ = run.origin;
    open_target_base_ = target_base;
    open_count_ = 0;
    has_relayed_ = has_relayed_ || run.root.is_set();
    if (!open_.is_set() || run.source_last_offset >= run.source_base_offset) return;
    kafka::RootState& root = state_of(open_.origin);
    begin_root_run(root, open_source_, open_, target_base);
    // The hole that took this run's records may have taken later announcements too. A link's
    // first run reports no hole.
    if (broken == kafka::kHoleCompacted || run.expected_source_offset == kNoOffset)
        break_path(root, open_source_, kafka::kHoleCompacted);
}

void RootMap::extend(std::int64_t count, std::int64_t records, std::int64_t timestamp_ms) {
    if (!open_.is_set()) return;
    kafka::RootState& root = state_of(open_.origin);
    if (open_count_ == 0) begin_root_run(root, open_source_, open_, open_target_base_);
    const Offset base = open_.base + open_count_;
    open_count_ += count;
    const RootBatch batch{base, base + count, open_.epoch, timestamp_ms};
    add_root_batch(root, open_source_, batch, open_target_base_ + open_count_);
    root.arrived += records;
    root.filtered += count - records;
}

void RootMap::adopt_run(const kafka::MirrorOrigin& origin, const OriginRun& run) {
    kafka::RootState& root = state_of(origin);
    const Offset base = run.source_base;
    if (base < root.next)
        begin_root_run(root, origin, {{}, root.next, base, kafka::kForked}, run.target_base);
    const Offset expected = run.hole_reason == kafka::kNoHole ? base : run.hole_base;
    begin_root_run(root, origin, {{}, expected, base, run.hole_reason}, run.target_base);
    add_root_batch(root, origin, {base, run.source_end()}, run.target_end());
    root.arrived += run.count;
}

void RootMap::adopt_positions(const OriginMap& map) {
    for (const KnownOrigin& of : map.origins()) {
        if (of.position.target_end == kNoOffset) continue;
        kafka::RootState& root = state_of(of.origin);
        const Offset next = of.position.next;
        const std::int8_t reason = next < root.next ? kafka::kForked : kafka::kRestated;
        begin_root_run(root, of.origin, {{}, next, next, reason}, of.position.target_end);
        root.target_begin = of.began;
        root.paths.front().target_end = of.runs_target_end;
        if (of.position.last_epoch != kNoLeaderEpoch)
            root.epochs = {{of.position.last_epoch, Offset(0)}};
    }
    if (const auto open = map.open_run()) {
        const auto& [origin, run] = *open;
        open_source_ = origin;
        open_ = {origin, run.source_base, run.source_base};
        open_target_base_ = run.target_base;
        open_count_ = run.count;
    }
}

std::optional<RelayedRun> RootMap::open_relay() const {
    if (!open_.is_set() || open_.origin == open_source_) return std::nullopt;
    return RelayedRun{path_key_of(open_source_, open_.origin), open_.base - open_target_base_};
}

const kafka::RootState* RootMap::find(const kafka::MirrorOrigin& root) const {
    const auto at = std::ranges::lower_bound(roots_, root, {}, &kafka::RootState::origin);
    return at != roots_.end() && at->origin == root ? &*at : nullptr;
}

std::vector<kafka::RootState> RootMap::offered_by(const kafka::MirrorOrigin& source) const {
    std::vector<kafka::RootState> offered;
    for (const kafka::RootState& root : roots_)
        if (find_path(root, source) != nullptr) offered.push_back(root);
    return offered;
}

kafka::RootState& RootMap::state_of(const kafka::MirrorOrigin& root) {
    const auto at = std::ranges::lower_bound(roots_, root, {}, &kafka::RootState::origin);
    if (at != roots_.end() && at->origin == root) return *at;
    return *roots_.insert(at, kafka::RootState{root});
}

BufferSlice RootMap::save() const {
    auto bytes = kafka::versioned(*this);
    SEALANE_ASSERT(bytes.has_value());
    return *std::move(bytes);
}

Result<RootMap> RootMap::restore(const BufferSlice& bytes) {
    return kafka::read_versioned<RootMap>(bytes);
}

}  // namespace sealane::broker
