#include "broker/tier/catalogue.hpp"

#include "common/kafka/codec/instantiate.hpp"

#include <algorithm>

template struct sealane::kafka::MessageCodec<sealane::broker::Catalogue>;
template struct sealane::kafka::MessageCodec<sealane::broker::SegmentContents>;

namespace sealane::broker {
namespace {

// Far beyond any real file, and small enough that sums of them cannot overflow.
constexpr std::int64_t kLargestTieredFile = std::int64_t{1} << 34U;

bool is_size_of_file(std::int64_t bytes) {
    return bytes >= 0 && bytes <= kLargestTieredFile;
}

bool is_plausible(const TieredSegment& one) {
    return one.base >= Offset(0) && one.base <= one.from && one.from < one.end && one.bytes >= 0 &&
           one.bytes <= INT32_MAX && is_size_of_file(one.index_bytes) && one.contents_bytes >= 0 &&
           one.contents_bytes <= one.index_bytes && one.listed_offsets >= 0 &&
           one.listed_offsets <= one.end - one.from;
}

std::vector<EpochStart> epoch_starts_of(const std::vector<TieredEpoch>& epochs) {
    std::vector<EpochStart> starts;
    starts.reserve(epochs.size());
    for (const TieredEpoch& one : epochs) starts.push_back({one.epoch, one.start});
    return starts;
}

std::vector<TieredEpoch> tiered_epochs_of(const EpochCache& cache) {
    std::vector<TieredEpoch> epochs;
    for (const EpochStart& one : cache.entries()) epochs.push_back({one.epoch, one.start});
    return epochs;
}

}  // namespace

WallTime TieredSegment::newest(Offset log_start) const {
    // As on the disk, a record from the future no longer keeps its segment once it is deleted.
    const bool is_gone = max_timestamp_ms > id.created_ms && max_timestamp_offset < log_start;
    return {max_timestamp_ms < 0 || is_gone ? id.created_ms : max_timestamp_ms};
}

std::size_t Catalogue::index_of(Offset offset) const {
    const auto found = std::ranges::upper_bound(segments, offset, {}, &TieredSegment::end);
    return static_cast<std::size_t>(found - segments.begin());
}

EpochCache Catalogue::epoch_cache() const {
    return EpochCache::from(epoch_starts_of(epochs)).value_or(EpochCache());
}

bool Catalogue::append(const UploadedSegment& uploaded) {
    if (!segments.empty() && uploaded.segment.from != end()) return false;
    segments.push_back(uploaded.segment);
    EpochCache cache = epoch_cache();
    for (const EpochStart& one : uploaded.epochs.entries())
        if (one.epoch > cache.latest()) cache.assign(one.epoch, one.start);
    epochs = tiered_epochs_of(cache);
    rewritten_to = std::max(rewritten_to, uploaded.rewritten_to);
    return true;
}

void Catalogue::drop_below(Offset start) {
    segments.erase(
        segments.begin(), segments.begin() + static_cast<std::ptrdiff_t>(index_of(start))
    );
    EpochCache cache = segments.empty() ? EpochCache() : epoch_cache();
    if (!segments.empty()) cache.truncate_from_start(segments.front().from);
    epochs = tiered_epochs_of(cache);
}

void Catalogue::drop_beyond(Offset last_end) {
    segments.resize(index_of(last_end));
    std::erase_if(epochs, [this](const TieredEpoch& one) { return one.start >= end(); });
    rewritten_to = std::min(rewritten_to, last_end);
}

Result<Catalogue> decode_catalogue(BufferSlice bytes) {
    auto catalogue = kafka::decode<Catalogue>(std::move(bytes), 0);
    if (!catalogue) return fail(ErrorCode::kCorrupt, catalogue.error().detail());
    const auto leaves_gap = [](const TieredSegment& one, const TieredSegment& next) {
        return one.end != next.from;
    };
    const std::vector<TieredSegment>& all = catalogue->segments;
    if (all.empty() || !std::ranges::all_of(all, is_plausible) ||
        std::ranges::adjacent_find(all, leaves_gap) != all.end())
        return fail(ErrorCode::kCorrupt, "its segments do not fit together");
    if (!EpochCache::from(epoch_starts_of(catalogue->epochs)))
        return fail(ErrorCode::kCorrupt, "its leader epochs do not ascend");
    return catalogue;
}

TierCommit commit_of(
    const Catalogue& catalogue, TierObjectId id, const TierCommit& before, Offset empty_at
) {
    TierCommit commit{.generation = before.generation + 1, .catalogue = {id.created_ms, {}}};
    commit.start = commit.end = commit.first_end = empty_at;
    commit.since_ms = before.generation > 0 ? before.since_ms : id.created_ms;
    if (catalogue.segments.empty()) return commit;
    const TieredSegment& first = catalogue.segments.front();
    commit.catalogue = id;
    commit.start = first.from;
    commit.end = catalogue.end();
    commit.last_epoch = catalogue.epochs.empty() ? kNoLeaderEpoch : catalogue.epochs.back().epoch;
    commit.first_end = first.end;
    commit.first_newest_ms = std::min(first.newest(first.from), first.newest(first.end)).ms;
    commit.since_ms = std::min(commit.since_ms, first.id.created_ms);
    for (const TieredSegment& one : catalogue.segments) {
        commit.bytes += one.bytes;
        commit.max_timestamp_ms = std::max(commit.max_timestamp_ms, one.max_timestamp_ms);
    }
    return commit;
}

std::vector<SegmentFacts> facts_for_retention(
    const Catalogue& catalogue, Offset log_start, Offset local_start
) {
    std::vector<SegmentFacts> facts;
    for (std::size_t i = catalogue.index_of(log_start); i < catalogue.segments.size(); ++i) {
        const TieredSegment& one = catalogue.segments[i];
        if (one.from >= local_start) break;
        const auto bytes = static_cast<std::uint64_t>(one.end <= local_start ? one.bytes : 0);
        facts.push_back(
            {one.from, std::min(one.end, local_start), bytes, one.newest(log_start), false}
        );
    }
    return facts;
}

const SegmentContents::File* SegmentContents::find(std::string_view suffix) const {
    const auto found = std::ranges::find(files, suffix, &File::suffix);
    return found == files.end() ? nullptr : &*found;
}

HistorySummary SegmentContents::summary_of(std::string_view suffix) const {
    HistorySummary summary{end};
    const auto found = std::ranges::find(latest, suffix, &LatestEntries::suffix);
    if (found == latest.end()) return summary;
    for (const LatestEntries::Entry& one : found->entries) {
        HistoryEntry entry{one.base, one.end, static_cast<std::uint64_t>(one.key)};
        std::ranges::copy(one.values, entry.values.begin());
        entry.is_announced = one.is_announced;
        summary.latest.push_back(entry);
    }
    return summary;
}

void SegmentContents::add_summary(std::string_view suffix, const HistorySummary& summary) {
    LatestEntries& added = latest.emplace_back(std::string(suffix));
    for (const HistoryEntry& one : summary.latest)
        added.entries.push_back(
            {one.base,
             one.end,
             static_cast<std::int64_t>(one.key),
             {one.values.begin(), one.values.end()},
             one.is_announced}
        );
}

Result<SegmentContents> decode_contents(BufferSlice bytes) {
    auto contents = kafka::decode<SegmentContents>(std::move(bytes), 0);
    if (!contents) return fail(ErrorCode::kCorrupt, contents.error().detail());
    for (const SegmentContents::File& file : contents->files)
        if (!is_size_of_file(file.position) || !is_size_of_file(file.size))
            return fail(ErrorCode::kCorrupt, "a file has an impossible size");
    for (const LatestEntries& history : contents->latest)
        for (const LatestEntries::Entry& one : history.entries)
            if (one.values.size() != HistoryEntry{}.values.size() || one.base < Offset(0) ||
                one.end < one.base)
                return fail(ErrorCode::kCorrupt, "an entry of a history is impossible");
    return contents;
}

}  // namespace sealane::broker
