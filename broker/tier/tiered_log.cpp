#include "broker/tier/tiered_log.hpp"

#include "broker/log/segment/batch_run.hpp"
#include "broker/tier/remote_segment.hpp"
#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

// The index may point a little before the batch.
constexpr std::size_t kSlackAfterSearch = 16U << 10U;

Task<Result<TieredBatches>> read_from(
    RemoteSegment& remote,
    const TieredSegment& entry,
    LogRead request,
    std::uint64_t position,
    std::size_t wanted
) {
    SEALANE_CO_TRY(const auto file, co_await remote.files().log(*remote.segment()));
    for (const std::uint64_t size = remote.segment()->size; position < size;) {
        SEALANE_CO_TRY(const BufferSlice bytes, co_await file->read_at(position, wanted));
        const BatchRun run = select_batches(bytes.view(), request, entry.end);
        if (run.next != kNoOffset) {
            const TierPlace next{entry.id, static_cast<std::uint32_t>(position + run.end)};
            co_return TieredBatches{bytes.slice(run.begin, run.end - run.begin), run.next, next};
        }
        if (!run.damage.empty() || position + run.begin + run.wanted > size)
            co_return fail(
                ErrorCode::kCorrupt,
                concat(remote.files().directory(), " has no batch at position ", position + run.end)
            );
        if (run.wanted == 0 && run.begin < bytes.size()) co_return TieredBatches{{}, request.from};
        position += run.begin;
        wanted = std::max(run.wanted, wanted);
    }
    co_return TieredBatches{{}, entry.end};
}

Task<Result<HistoryBlock>> find_block(
    HistoryReader& reader, const HistoryFile& file, HistoryReader::Goal goal
) {
    SEALANE_CO_TRY(auto block, co_await reader.find(std::move(goal)));
    if (!block) co_return fail(ErrorCode::kCorrupt, file.path + " is incomplete");
    co_return *std::move(block);
}

}  // namespace

std::span<const TieredSegment> TieredLog::overlapping(OffsetRange range) const {
    if (range.from >= range.to) return {};
    const std::span<const TieredSegment> all = catalogue_->segments;
    const std::size_t first = catalogue_->index_of(range.from);
    const std::size_t end = std::min(all.size(), catalogue_->index_of(range.to - 1) + 1);
    return first < end && all[first].from < range.to ? all.subspan(first, end - first)
                                                     : all.first(0);
}

template <class Work>
auto TieredLog::with_files(const TieredSegment& entry, bool needs_indexes, Work work) const
    -> std::invoke_result_t<Work&, RemoteSegment&> {
    RemoteSegment remote(store_, folder_, entry);
    Status done;
    if (needs_indexes) done = co_await remote.load_contents();
    if (done) {
        auto outcome = co_await work(remote);
        if (outcome) co_return outcome;
        done = fail(outcome.error());
    }
    const Error& cause = done.error();
    const bool begins_known_row = damage_ && damage_->lost == TierDamage::Lost::kSegments &&
                                  damage_->offsets.from == entry.from;
    if (cause.code() != ErrorCode::kKafkaStorageError && !begins_known_row)
        damage_ = TierDamage{{entry.from, entry.end}, cause, TierDamage::Lost::kSegments};
    co_return fail(ErrorCode::kKafkaStorageError, cause.detail());
}

Task<Result<TieredBatches>> TieredLog::read(LogRead request, std::optional<TierPlace> place) const {
    const auto found = overlapping({request.from, request.from + 1});
    if (found.empty())
        co_return fail(
            ErrorCode::kKafkaStorageError,
            concat("the tier's catalogue lacks offset ", request.from.value)
        );
    const TieredSegment& entry = found.front();
    if (request.from == entry.from) place = TierPlace{entry.id, 0};
    const bool is_known = place && place->segment == entry.id;
    co_return co_await with_files(
        entry,
        !is_known,
        [&](RemoteSegment& remote) -> Task<Result<TieredBatches>> {
            const std::size_t wanted = std::max<std::size_t>(request.max_bytes, 1);
            if (is_known)
                co_return co_await read_from(remote, entry, request, place->position, wanted);
            SEALANE_CO_TRY(
                const std::uint32_t position,
                co_await remote.files().floor_position(*remote.segment(), request.from)
            );
            co_return co_await read_from(
                remote, entry, request, position, wanted + kSlackAfterSearch
            );
        }
    );
}

Task<Result<std::optional<TimestampOffset>>> TieredLog::offset_for_timestamp(
    WallTime at, OffsetRange range
) const {
    for (const TieredSegment& entry : overlapping(range)) {
        if (entry.max_timestamp_ms < at.ms) continue;
        const auto search = [&](RemoteSegment& remote) {
            const OffsetRange own{std::max(range.from, entry.from), range.to};
            return first_record_since(world_.waits(), remote.files(), remote.segment(), at, own);
        };
        SEALANE_CO_TRY(const auto found, co_await with_files(entry, true, search));
        if (found) co_return found;
    }
    co_return std::nullopt;
}

Task<Result<WallTime>> TieredLog::largest_timestamp(OffsetRange range) const {
    WallTime largest;
    const auto all = overlapping(range);
    // The first segment comes last, because it may have to be read.
    for (auto entry = all.rbegin(); entry != all.rend(); ++entry) {
        WallTime own{entry->max_timestamp_ms};
        if (own > largest &&
            (entry->max_timestamp_offset < range.from || entry->base < catalogue_->rewritten_to)) {
            const auto read_all = [&](RemoteSegment& remote) {
                return largest_time_from(remote.files(), remote.segment(), range.from);
            };
            SEALANE_CO_TRY(own, co_await with_files(*entry, false, read_all));
        }
        largest = std::max(largest, own);
    }
    co_return largest;
}

Task<Status> TieredLog::add_to_digest(OffsetRange range, RangeDigest& digest) const {
    for (const TieredSegment& entry : overlapping(range)) {
        const auto add = [&](RemoteSegment& remote) {
            const OffsetRange own{std::max(range.from, entry.from), range.to};
            return broker::add_to_digest(
                remote.files(), remote.segment(), folder_.topic_id, own, digest
            );
        };
        SEALANE_CO_CHECK(co_await with_files(entry, true, add));
    }
    co_return Status{};
}

Task<Result<DigestHash>> TieredLog::digest_within(const TieredSegment& entry, OffsetRange range)
    const {
    if (range.from == entry.from && range.to == entry.end) co_return entry.digest.bytes;
    RangeDigest digest;
    SEALANE_CO_CHECK(co_await add_to_digest(range, digest));
    co_return digest.hash;
}

Task<Status> TieredLog::probe_objects(const TieredSegment& entry) const {
    co_return co_await with_files(entry, false, [&](RemoteSegment&) -> Task<Status> {
        SEALANE_CO_CHECK(co_await store_.probe_all(TierStream::of_batches(folder_, entry)));
        co_return co_await store_.probe_all(TierStream::of_indexes(folder_, entry));
    });
}

Task<Status> TieredLog::check_objects(OffsetRange range) const {
    for (const TieredSegment& entry : overlapping(range))
        SEALANE_CO_CHECK(co_await probe_objects(entry));
    co_return Status{};
}

// The listing only spares requests: a segment that it does not show whole is asked for.
Task<Status> TieredLog::take_inventory(Offset from) const {
    const std::span<const TieredSegment> all = overlapping({from, catalogue_->end()});
    if (all.empty()) co_return Status{};
    ObjectTally tally(all, store_.envelope_overhead());
    const auto count = [&tally](const store::StoredObject& object) {
        tally.add(object.key, object.size);
    };
    const Status listed = co_await store_.for_each_current_object(folder_.prefix, count);
    for (auto entry = all.begin(); entry != all.end(); ++entry) {
        // An archived object is listed like any other, and a lifecycle rule takes the oldest first.
        if (entry != all.begin() && tally.is_complete(*entry)) continue;
        const Status found = co_await probe_objects(*entry);
        if (found) continue;
        if (!damage_ || damage_->offsets.from != entry->from) co_return found;
        // One finding covers a whole row of segments.
        damage_->offsets.to = entry->end;
        for (auto next = entry + 1; listed && next != all.end() && tally.is_absent(*next); ++next)
            damage_->offsets.to = next->end;
        co_return found;
    }
    // The oldest segment needs the oldest key.
    SEALANE_CO_CHECK(co_await contents_of(all.front()));
    co_return Status{};
}

Task<Status> TieredLog::check_whole(const TieredSegment& entry) const {
    constexpr std::uint64_t kObjectContent = kEnvelopesInObject * kEnvelopeContent;
    SEALANE_CO_CHECK(co_await probe_objects(entry));
    co_return co_await with_files(entry, false, [&](RemoteSegment&) -> Task<Status> {
        for (const TierStream& stream :
             {TierStream::of_batches(folder_, entry), TierStream::of_indexes(folder_, entry)})
            for (std::uint64_t at = 0; at < stream.size; at += kObjectContent)
                SEALANE_CO_CHECK(
                    co_await store_.read(stream, {at, std::min(kObjectContent, stream.size - at)})
                );
        co_return Status{};
    });
}

Task<Result<bool>> TieredLog::scan_file(
    const TieredSegment& entry, std::string_view suffix, HistoryScan& scan
) const {
    scan.from = std::max(scan.from, entry.from);
    co_return co_await with_files(entry, true, [&](RemoteSegment& remote) -> Task<Result<bool>> {
        const HistoryFile file = remote.history_file(suffix);
        SEALANE_CO_TRY(auto reader, co_await HistoryReader::open(remote, file));
        const auto is_reached = [&](const HistorySummary& summary) {
            return summary.to >= entry.end || summary.has_entry_for(scan);
        };
        while (scan.from < entry.end) {
            SEALANE_CO_TRY(const HistoryBlock block, co_await find_block(reader, file, is_reached));
            for (const HistoryEntry& one : block.entries)
                if (!scan.offer(one)) co_return false;
            scan.from = std::max(scan.from, block.summary.to);
        }
        co_return true;
    });
}

// Once the latest entries include a wanted one, those of all later segments do.
Task<Result<bool>> TieredLog::scan_history(std::string_view suffix, HistoryScan& scan, Offset below)
    const {
    const auto has_wanted = [&](const TieredSegment& entry) -> Task<Result<bool>> {
        SEALANE_CO_TRY(const SegmentContents contents, co_await contents_of(entry));
        co_return contents.summary_of(suffix).has_entry_for(scan);
    };
    for (auto left = overlapping({scan.from, below}); !left.empty();) {
        // The next segment is tried first, then the last one, and then the rest is bisected.
        std::size_t low = 0;
        std::size_t high = left.size();
        for (std::size_t probe = 0; low < high;
             probe = high == left.size() ? high - 1 : (low + high) / 2) {
            SEALANE_CO_TRY(const bool is_wanted, co_await has_wanted(left[probe]));
            if (is_wanted) {
                high = probe;
            } else {
                low = probe + 1;
            }
        }
        if (high == left.size()) {
            scan.from = left.back().end;
            break;
        }
        SEALANE_CO_TRY(const bool continues, co_await scan_file(left[high], suffix, scan));
        if (!continues) co_return false;
        left = left.subspan(high + 1);
    }
    co_return true;
}

Task<Status> TieredLog::scan_aborted(std::string_view suffix, HistoryScan scan, Offset to) const {
    for (const TieredSegment& entry : overlapping({scan.from, catalogue_->end()})) {
        if (entry.earliest_aborted == kNoOffset || entry.earliest_aborted >= to) continue;
        SEALANE_CO_TRY(const bool continues, co_await scan_file(entry, suffix, scan));
        if (!continues) break;
    }
    co_return Status{};
}

Task<Result<std::int64_t>> TieredLog::listed_below(
    const TieredSegment& entry, std::string_view suffix, Offset at
) const {
    if (at <= entry.from || entry.listed_offsets == 0) co_return 0;
    if (at >= entry.end) co_return entry.listed_offsets;
    co_return co_await with_files(
        entry,
        true,
        [&](RemoteSegment& remote) -> Task<Result<std::int64_t>> {
            const HistoryFile file = remote.history_file(suffix);
            SEALANE_CO_TRY(auto reader, co_await HistoryReader::open(remote, file));
            const auto holds = [at](const HistorySummary& summary) { return summary.to > at; };
            SEALANE_CO_TRY(const HistoryBlock block, co_await find_block(reader, file, holds));
            co_return block.listed_below(at);
        }
    );
}

Task<Result<std::int64_t>> TieredLog::count_listed(std::string_view suffix, OffsetRange range)
    const {
    std::int64_t count = 0;
    for (const TieredSegment& entry : overlapping(range)) {
        SEALANE_CO_TRY(const std::int64_t before, co_await listed_below(entry, suffix, range.from));
        SEALANE_CO_TRY(const std::int64_t through, co_await listed_below(entry, suffix, range.to));
        count += through - before;
    }
    co_return count;
}

Task<Result<SegmentContents>> TieredLog::contents_of(const TieredSegment& entry) const {
    co_return co_await with_files(
        entry,
        true,
        [](RemoteSegment& remote) -> Task<Result<SegmentContents>> { co_return remote.contents(); }
    );
}

Task<Result<std::vector<StateSnapshot>>> TieredLog::snapshots_of(
    const TieredSegment& entry, std::vector<std::string> suffixes
) const {
    using Snapshots = std::vector<StateSnapshot>;
    co_return co_await with_files(
        entry,
        true,
        [&](RemoteSegment& remote) -> Task<Result<Snapshots>> {
            Snapshots all;
            for (const std::string& suffix : suffixes) {
                SEALANE_CO_TRY(BufferSlice bytes, co_await remote.read_whole(suffix));
                all.push_back({suffix, std::move(bytes)});
            }
            co_return all;
        }
    );
}

}  // namespace sealane::broker
