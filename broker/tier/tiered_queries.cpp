// Reads and searches that may need both tiers. Below the local start they go to the catalogue.

#include "broker/tier/tiered_partition.hpp"
#include "common/base/coverage_marks.hpp"
#include "common/base/crc32c.hpp"
#include "common/base/endian.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr std::string_view kSavedContentsFile = "/tiered-contents";
constexpr std::uint64_t kLargestSavedContents = 64U << 20U;

std::uint32_t checksum_of_contents(ByteView bytes, const TierFolder& folder) {
    return crc32c(bytes, crc32c(as_bytes(folder.prefix)));
}

std::unexpected<Error> just_deleted() {
    return fail(ErrorCode::kOffsetOutOfRange, "the records have just been deleted");
}

}  // namespace

template <class Query>
std::invoke_result_t<Query&, Offset> TieredPartition::at_stable_start(Query query) {
    for (;;) {
        SEALANE_CO_CHECK(check_open());
        const Offset start = local_start();
        auto outcome = co_await query(start);
        SEALANE_CO_CHECK(check_open());
        if (start == local_start() || !has_tiered_part()) co_return outcome;
    }
}

Task<Result<std::optional<LogReadOutcome>>> TieredPartition::read(
    LogRead request, Download download
) {
    if (download == Download::kInBackground) {
        auto taken = windows_.take(request, partition_.local_start());
        if (!taken) co_return fail(ErrorCode::kKafkaStorageError, taken.error().detail());
        co_return taken;
    }
    SEALANE_CO_TRY(const TieredLog tiered, co_await open_up_to(request.from + 1));
    auto read = co_await tiered.read(request);
    if (request.from < partition_.log_start()) co_return just_deleted();
    SEALANE_CO_CHECK(read);
    co_return LogReadOutcome{std::move(read->batches), read->next};
}

Task<Result<DownloadedWindow>> TieredPartition::download(
    LogRead request, std::optional<TierPlace> place
) {
    SEALANE_CO_CHECK(check_open());
    SEALANE_CO_TRY(const TieredLog tiered, co_await open_up_to(request.from + 1));
    SEALANE_CO_TRY(TieredBatches records, co_await tiered.read(request, place));
    SEALANE_CO_CHECK(check_open());
    SEALANE_MARK("fetch-from-tier");
    const Offset decided_to = partition_.last_stable();
    auto aborted = co_await find_aborted({request.from, records.next});
    // A reader of uncommitted records does not need them, and the others then search by themselves.
    if (!aborted) co_return DownloadedWindow{std::move(records), {}, kNoOffset};
    co_return DownloadedWindow{std::move(records), *std::move(aborted), decided_to};
}

Task<Result<std::vector<AbortedRange>>> TieredPartition::aborted_in(Offset from, Offset to) {
    if (from >= to && partition_.is_only_in_tier(from)) co_return std::vector<AbortedRange>{};
    if (auto known = windows_.aborted_in({from, to})) co_return *std::move(known);
    co_return co_await find_aborted({from, to});
}

// The marker of a transaction may be on the disk while its records are only in the tier.
Task<Result<std::vector<AbortedRange>>> TieredPartition::find_aborted(OffsetRange range) {
    return at_stable_start([this, range](Offset start) -> Task<Result<std::vector<AbortedRange>>> {
        if (!partition_.is_only_in_tier(range.from))
            co_return co_await log().aborted_in(range.from, range.to);
        SEALANE_CO_TRY(const TieredLog tiered, co_await open_up_to(start));
        std::vector<AbortedRange> found;
        for (LogState* state : partition_.states())
            if (auto scan = state->find_aborted(range.from, range.to, found))
                SEALANE_CO_CHECK(co_await tiered.scan_aborted(
                    state->history()->suffix(), *std::move(scan), range.to
                ));
        SEALANE_CO_CHECK(check_open());
        SEALANE_CO_TRY(
            const auto local, co_await log().aborted_in(tiered.catalogue().end(), range.to)
        );
        if (range.from < partition_.log_start()) co_return just_deleted();
        found.insert(found.end(), local.begin(), local.end());
        co_return found;
    });
}

Task<Result<std::optional<TimestampOffset>>> TieredPartition::offset_for_timestamp(
    WallTime at, Offset up_to
) {
    return at_stable_start(
        [this, at, up_to](Offset start) -> Task<Result<std::optional<TimestampOffset>>> {
            if (has_tiered_part() && (commit_.max_timestamp_ms >= at.ms || commit_.end < start)) {
                SEALANE_CO_TRY(const TieredLog tiered, co_await open_up_to(start));
                const OffsetRange range{partition_.log_start(), std::min(start, up_to)};
                SEALANE_CO_TRY(const auto found, co_await tiered.offset_for_timestamp(at, range));
                if (found) co_return found;
                SEALANE_CO_CHECK(check_open());
            }
            co_return co_await log().offset_for_timestamp(at, up_to);
        }
    );
}

Task<Result<std::optional<TimestampOffset>>> TieredPartition::max_timestamp_record() {
    return at_stable_start([this](Offset start) -> Task<Result<std::optional<TimestampOffset>>> {
        SEALANE_CO_TRY(const auto local, co_await log().max_timestamp_record());
        SEALANE_CO_CHECK(check_open());
        if (!has_tiered_part() ||
            (local && local->timestamp.ms > commit_.max_timestamp_ms && commit_.end >= start))
            co_return local;
        SEALANE_CO_TRY(const TieredLog tiered, co_await open_up_to(start));
        const OffsetRange range{partition_.log_start(), start};
        SEALANE_CO_TRY(const WallTime largest, co_await tiered.largest_timestamp(range));
        if (largest.ms < 0 || (local && local->timestamp > largest)) co_return local;
        SEALANE_CO_TRY(const auto found, co_await tiered.offset_for_timestamp(largest, range));
        co_return found ? found : local;
    });
}

Task<Result<std::int64_t>> TieredPartition::count_records(Offset from, Offset to) {
    return at_stable_start([this, from, to](Offset start) -> Task<Result<std::int64_t>> {
        for (LogState* state : partition_.states()) {
            const Offset first =
                std::max({from, state->lists_records_from(), partition_.log_start()});
            if (first >= std::min(start, to)) continue;
            SEALANE_CO_TRY(const TieredLog tiered, co_await open_up_to(start));
            // The catalogue has the counts of whole segments.
            const Catalogue& catalogue = tiered.catalogue();
            const Offset split =
                std::min(to, catalogue.segments[catalogue.index_of(start - 1)].end);
            SEALANE_CO_TRY(
                const std::int64_t listed,
                co_await tiered.count_listed(state->history()->suffix(), {first, split})
            );
            SEALANE_CO_CHECK(check_open());
            SEALANE_CO_TRY(const std::int64_t local, co_await log().count_records(split, to));
            co_return (first - from) + listed + local;
        }
        co_return co_await log().count_records(from, to);
    });
}

Task<Result<RangeDigest>> TieredPartition::digest_of_range(Offset from, Offset to) {
    return at_stable_start([this, from, to](Offset start) -> Task<Result<RangeDigest>> {
        if (!has_tiered_part() || from >= std::min(start, to))
            co_return co_await log().digest_of_range(from, to);
        SEALANE_CO_TRY(const TieredLog tiered, co_await open_up_to(start));
        RangeDigest digest;
        SEALANE_CO_CHECK(co_await tiered.add_to_digest({from, std::min(start, to)}, digest));
        SEALANE_CO_CHECK(check_open());
        co_return co_await log().digest_of_range(start, to, digest);
    });
}

Task<Status> TieredPartition::save_contents(SegmentContents contents) {
    SEALANE_CO_CHECK(check_open());
    SEALANE_CO_TRY(const BufferSlice encoded, kafka::encode(contents, 0));
    ByteWriter bytes;
    append_be(bytes, checksum_of_contents(encoded.view(), folder_));
    bytes.append(encoded.view());
    saved_contents_ = std::move(contents);
    co_return co_await runtime::write_file_atomically(
        context_.world.files(),
        log().directory() + std::string(kSavedContentsFile),
        std::move(bytes).freeze()
    );
}

Task<bool> TieredPartition::may_have_in_tier(std::string_view suffix, const HistoryScan& scan) {
    if (!saved_contents_) {
        const std::string path = log().directory() + std::string(kSavedContentsFile);
        const auto bytes =
            co_await runtime::read_file(context_.world.files(), path, kLargestSavedContents);
        const bool is_intact =
            bytes && bytes->size() >= sizeof(std::uint32_t) &&
            load_be<std::uint32_t>(bytes->data()) ==
                checksum_of_contents(bytes->view().subspan(sizeof(std::uint32_t)), folder_);
        if (!saved_contents_ && is_intact)
            saved_contents_ =
                decode_contents(bytes->from(sizeof(std::uint32_t))).value_or(SegmentContents{});
    }
    co_return !saved_contents_ || saved_contents_->end < local_start() ||
        saved_contents_->summary_of(suffix).has_entry_for(scan);
}

Task<Status> TieredPartition::scan_history(const LogState& state, HistoryScan scan) {
    const std::string_view suffix = log().history_suffix(state);
    scan.from = std::max(scan.from, partition_.log_start());
    Offset visited_to = kNoOffset;
    while (partition_.is_only_in_tier(scan.from)) {
        const bool needs_tier = co_await may_have_in_tier(suffix, scan);
        SEALANE_CO_CHECK(check_open());
        if (!needs_tier) {
            scan.from = local_start();
            break;
        }
        const Offset start = local_start();
        SEALANE_CO_TRY(const TieredLog tiered, co_await open_up_to(start));
        SEALANE_CO_TRY(const bool continues, co_await tiered.scan_history(suffix, scan, start));
        SEALANE_CO_CHECK(check_open());
        if (!continues) co_return Status{};
        visited_to = scan.from = std::max(scan.from, start);
    }
    // The local files are divided at other offsets, so an entry may have been visited in part.
    scan.visit = [visited_to, visit = std::move(scan.visit)](HistoryEntry entry) {
        entry.begin_at(visited_to);
        return visit(entry);
    };
    const Offset local_from = scan.from;
    SEALANE_CO_CHECK(co_await log().scan_history(state, std::move(scan)));
    if (partition_.is_only_in_tier(local_from))
        co_return fail(
            ErrorCode::kKafkaStorageError, "segments have left the disk during a search"
        );
    co_return Status{};
}

}  // namespace sealane::broker
