#include "broker/mirrored/origin_map.hpp"

#include "common/base/assert.hpp"
#include "common/base/endian.hpp"
#include "common/kafka/messages/mirror_renewal.hpp"
#include "common/kafka/records/batch_digest.hpp"

#include <algorithm>
#include <bit>

namespace sealane::broker {
namespace {

// A relayed run has its root's shift in the place of the hole's reason, which joins the length.
constexpr std::int64_t kHoleReasons = 32;

bool is_relayed_entry(const HistoryEntry& entry) {
    return entry.key % 4 == 0 && entry.key != kLocalRecordsKey;
}

}  // namespace

std::uint64_t runs_key_of(const kafka::MirrorOrigin& origin) {
    ByteWriter bytes;
    bytes.append(std::as_bytes(std::span(origin.topic_id.bytes)));
    append_be(bytes, origin.partition_index.value);
    bytes.append(as_bytes(origin.topic_name));
    bytes.append_zeros(1);
    bytes.append(as_bytes(origin.cluster_id));
    const auto hash = kafka::hash_bytes(bytes.view());
    return (load_be<std::uint64_t>(std::as_bytes(std::span(hash)).data()) << 2U) | 2U;
}

HistoryEntry OriginRun::entry(std::uint64_t key) const {
    const std::int64_t hole = hole_reason == kafka::kNoHole ? 0 : source_base - hole_base;
    return {target_base, target_end(), key, {source_base - target_base, hole, hole_reason}, true};
}

std::uint64_t path_key_of(const kafka::MirrorOrigin& origin, const kafka::MirrorOrigin& root) {
    if (origin == root) return runs_key_of(origin);
    return ((runs_key_of(origin) ^ std::rotl(runs_key_of(root), 21)) & ~std::uint64_t{7}) | 4U;
}

std::int64_t root_shift_of(const HistoryEntry& entry) {
    return entry.values[is_relayed_entry(entry) ? 2 : 0];
}

HistoryEntry OriginRun::entry(const RelayedRun& relayed) const {
    HistoryEntry made = entry(relayed.key);
    const auto hole = std::clamp<std::int64_t>(made.values[1], 0, INT64_MAX / kHoleReasons / 2);
    made.values = {made.values[0], (hole * kHoleReasons) + hole_reason, relayed.root_shift};
    return made;
}

OriginRun OriginRun::of(const HistoryEntry& entry) {
    auto [shift, hole, reason] = entry.values;
    if (is_relayed_entry(entry)) {
        reason = hole % kHoleReasons;
        hole /= kHoleReasons;
    }
    OriginRun run{entry.base + shift, entry.base, entry.end - entry.base};
    if (!entry.is_announced || reason == kafka::kNoHole) return run;
    run.hole_base = run.source_base - hole;
    run.hole_reason = static_cast<std::int8_t>(reason);
    return run;
}

kafka::MirrorOrigin OriginFork::lost_origin(kafka::MirrorOrigin origin) const {
    origin.cluster_id.append(kafka::kRetiredOrigin).append(std::to_string(target_end.value));
    return origin;
}

// Two forks without a run between them are one.
void KnownOrigin::add_fork(OriginFork fork) {
    if (forks.empty() || forks.back().target_end < fork.target_end) {
        forks.push_back(fork);
    } else {
        forks.back().source_from = std::min(forks.back().source_from, fork.source_from);
    }
}

void OriginMap::begin_run(
    const kafka::MirrorOrigin& origin, OriginRun run, LeaderEpoch source_epoch
) {
    run.count = 0;
    open_ = OpenRun{index_of(origin), run, source_epoch};
    mapped_from_ = std::min(mapped_from_, run.target_base - 1);
}

void OriginMap::extend(std::int64_t count, std::optional<RelayedRun> relayed) {
    SEALANE_ASSERT(open_ && count > 0);
    KnownOrigin& of = origins_[open_->origin];
    OriginRun& run = open_->run;
    if (run.count == 0) {
        SEALANE_ASSERT(of.runs_source_end <= run.source_base);
        if (of.began == kNoOffset) of.began = run.target_base;
        // What was passed over before it is a hole as well.
        const bool passed = run.hole_reason == kafka::kNoHole && of.runs_source_end != kNoOffset &&
                            of.runs_source_end < run.source_base;
        if (passed) run.hole_reason = kafka::kHoleControlBatches;
        if (passed) run.hole_base = of.runs_source_end;
    }
    run.count += count;
    if (relayed) of.relayed_keys.insert(relayed->key);
    history_.add(relayed ? run.entry(*relayed) : run.entry(of.key));
    of.position = {run.source_end(), open_->epoch, run.target_end()};
    of.runs_source_end = run.source_end();
    of.runs_target_end = run.target_end();
}

void OriginMap::note_relay(const kafka::MirrorOrigin& origin, const kafka::MirrorOrigin& root) {
    if (origin != root && find(origin) != nullptr)
        origins_[index_of(origin)].relayed_keys.insert(path_key_of(origin, root));
}

std::optional<std::pair<kafka::MirrorOrigin, OriginRun>> OriginMap::open_run() const {
    if (!open_) return std::nullopt;
    return std::pair(origins_[open_->origin].origin, open_->run);
}

KnownOrigin& OriginMap::note_pass(
    const kafka::MirrorOrigin& origin, Offset target_end, std::optional<RelayedRun> relayed
) {
    KnownOrigin& of = origins_[index_of(origin)];
    if (of.began == kNoOffset) of.began = target_end;
    mapped_from_ = std::min(mapped_from_, target_end - 1);
    history_.add({target_end, target_end, passes_key(relayed ? relayed->key : of.key), {}, true});
    open_.reset();
    return of;
}

void OriginMap::pass_to(
    const kafka::MirrorOrigin& origin, OriginPosition position, std::optional<RelayedRun> relayed
) {
    KnownOrigin& of = note_pass(origin, position.target_end, relayed);
    SEALANE_ASSERT(position.next >= of.position.next);
    if (of.position.target_end != kNoOffset) position.target_end = of.position.target_end;
    of.position = position;
}

void OriginMap::fork(const kafka::MirrorOrigin& origin, OriginPosition position) {
    KnownOrigin& of = note_pass(origin, position.target_end);
    of.position = position;
    if (of.runs_source_end <= position.next) return;
    of.add_fork({of.runs_target_end, position.next, of.runs_source_end});
    of.runs_source_end = position.next;
}

void OriginMap::note_others(Offset base, Offset end) {
    if (base < mapped_from_) return;
    history_.add({base, end, kLocalRecordsKey});
    local_end_ = end;
}

void OriginMap::trim_to(Offset start) {
    history_.log_starts_at(start);
    for (KnownOrigin& of : origins_)
        std::erase_if(of.forks, [start](const auto& fork) { return fork.target_end <= start; });
}

void OriginMap::clear() {
    *this = OriginMap();
}

std::optional<OriginPosition> OriginMap::position(const kafka::MirrorOrigin& origin) const {
    const KnownOrigin* const of = find(origin);
    if (of == nullptr) return std::nullopt;
    return of->position;
}

std::vector<std::pair<kafka::MirrorOrigin, OriginPosition>> OriginMap::positions() const {
    std::vector<std::pair<kafka::MirrorOrigin, OriginPosition>> all;
    for (const KnownOrigin& of : origins_) {
        if (of.position.target_end != kNoOffset) all.emplace_back(of.origin, of.position);
        for (const OriginFork& fork : of.forks) {
            const OriginPosition lost{fork.source_end, kNoLeaderEpoch, fork.target_end};
            all.emplace_back(fork.lost_origin(of.origin), lost);
        }
    }
    return all;
}

const KnownOrigin* OriginMap::find(const kafka::MirrorOrigin& origin) const {
    const auto found = std::ranges::find(origins_, origin, &KnownOrigin::origin);
    return found == origins_.end() || found->position.target_end == kNoOffset ? nullptr : &*found;
}

std::size_t OriginMap::index_of(const kafka::MirrorOrigin& origin) {
    const auto found = std::ranges::find(origins_, origin, &KnownOrigin::origin);
    if (found != origins_.end()) return static_cast<std::size_t>(found - origins_.begin());
    origins_.push_back({origin, runs_key_of(origin)});
    return origins_.size() - 1;
}

}  // namespace sealane::broker
