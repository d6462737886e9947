#include "common/backup/checkpoint_builder.hpp"

#include <algorithm>
#include <iterator>

namespace sealane::backup {

void CheckpointBuilder::Draft::add(const Checkpoint& part) {
    if (parts == 0) sum.previous = part.previous;
    sum.digest = part.digest;
    sum.last_point_ms = part.last_point_ms;
    sum.current_as_of_ms = std::max(sum.current_as_of_ms, part.current_as_of_ms);
    if (part.interval_ms > 0) sum.interval_ms = part.interval_ms;
    sum.point_manifest = std::max(sum.point_manifest, part.point_manifest);
    sum.last_as_pair_primary_ms =
        std::max(sum.last_as_pair_primary_ms, part.last_as_pair_primary_ms);
    history.merge(part.topics);
    for (const LogSpan& span : part.logs) {
        std::vector<LogSpan>& known = logs[span.log];
        if (known.empty() || known.back().to != span.from) known.push_back({span.log, span.from});
        known.back().to = span.to;
        known.back().bytes += span.bytes;
        known.back().parts |= std::int64_t{1} << parts;
    }
    std::ranges::copy(PackMark::decode(part.packs), std::back_inserter(packs));
    ++parts;
}

Checkpoint CheckpointBuilder::Draft::finish(const RestorePoint& point) const {
    Checkpoint whole = sum;
    whole.point = point.changes_since(&before);
    whole.pair_epoch = point.pair_epoch;
    whole.stale_groups_cause = point.stale_groups_cause;
    whole.topics = history.saved();
    for (const auto& [log, spans] : logs) std::ranges::copy(spans, std::back_inserter(whole.logs));
    whole.packs = PackMark::encode(packs);
    return whole;
}

std::vector<CheckpointBuilder::Built> CheckpointBuilder::add(const ChainedManifest& next) {
    const Manifest& manifest = next.manifest;
    SEALANE_ASSERT(is_continued_by(next.number, manifest.previous));
    Checkpoint part;
    part.previous = manifest.previous;
    part.digest = next.digest;
    part.last_point_ms = manifest.last_point_ms;
    part.current_as_of_ms = manifest.current_as_of_ms;
    part.interval_ms = manifest.interval_ms;
    for (const SectionEntry& entry : manifest.sections)
        for (const RunExtent& run : entry.runs)
            part.logs.push_back({run.log, run.from, run.to, run.bytes});
    part.packs = PackMark::encode(PackMark::all_of(manifest));
    if (manifest.has_point) {
        part.point_manifest = next.number;
        if (manifest.pair_epoch != kNotPairPrimary)
            part.last_as_pair_primary_ms = manifest.last_point_ms;
        drafts_.front().history.note(point_, manifest.point, WallTime{manifest.last_point_ms});
    }
    point_.advance(manifest);
    return add_part(1, part);
}

std::vector<CheckpointBuilder::Built> CheckpointBuilder::add(
    ManifestRange range, const Checkpoint& stored
) {
    SEALANE_ASSERT(is_continued_by(range.first, stored.previous));
    point_.advance(merged_manifest(stored));
    return add_part(range.count, stored);
}

std::vector<CheckpointBuilder::Built> CheckpointBuilder::add_part(
    std::int64_t manifests, const Checkpoint& part
) {
    next_ += manifests;
    digest_ = part.digest;
    std::vector<Built> built;
    for (std::size_t level = 0; level < drafts_.size(); ++level) {
        const std::int64_t span = kCheckpointSpans.at(level);
        Draft& draft = drafts_.at(level);
        if (span > manifests) {
            draft.add(built.empty() ? part : built.back().checkpoint);
            if (draft.parts < kCheckpointParts) break;
            built.push_back({{next_ - span, span}, draft.finish(point_)});
        }
        draft = Draft();
        draft.before = point_;
    }
    return built;
}

}  // namespace sealane::backup
