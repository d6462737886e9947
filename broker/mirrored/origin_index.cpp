// OriginIndex. Snapshot: int16 version 2, uint32 CRC-32C of the rest, int64 next target offset of
// the awaited batch (-1: none), int32 count and int32s of the awaited checksums (count -2: none, an
// int64 end of the run instead), int32 size and bytes of the roots, the map. Version 1 has no
// roots.
#include "broker/mirrored/origin_index.hpp"

#include "broker/mirrored/origin_conversion.hpp"
#include "common/base/crc32c.hpp"
#include "common/base/endian.hpp"
#include "common/kafka/records/batch_patch.hpp"

#include <map>

namespace sealane::broker {
namespace {

constexpr std::int16_t kWholeMapVersion = 0;
constexpr std::int16_t kRootlessVersion = 1;
constexpr std::int16_t kSnapshotVersion = 2;
// A log without origins keeps version 0, so that a downgraded broker need not replay it.
constexpr std::string_view kEmptyWholeMap("\0\4\0", 3);
constexpr std::size_t kCrcEnd = 6;
constexpr std::size_t kAwaitedAt = 6;
constexpr std::size_t kCountAt = 14;
constexpr std::size_t kCrcsAt = 18;
constexpr std::int32_t kCompleteRun = -2;

Error does_not_continue(const kafka::MirrorRunRecord& run, std::optional<Offset> next) {
    return Error(
        ErrorCode::kOutOfOrderSequenceNumber,
        "the run starts at source offset " + std::to_string(run.expected_source_offset.value) +
            " and partition " + std::to_string(run.origin.partition_index.value) + " of " +
            run.origin.topic_name +
            (next ? " continues at " + std::to_string(next->value) : " is not here yet")
    );
}

}  // namespace

// Nothing was before source offset 0, so a run that expects it may begin an origin as well.
bool OriginIndex::continues(const kafka::MirrorOrigin& origin, Offset expected) const {
    const auto position = map_.position(origin);
    return position ? position->next == expected : expected == kNoOffset || expected == Offset(0);
}

void OriginIndex::extend(std::int64_t count, std::int64_t records, std::int64_t timestamp_ms) {
    map_.extend(count, roots_.open_relay());
    roots_.extend(count, records, timestamp_ms);
}

Result<std::optional<DuplicateAppend>> OriginIndex::admit(
    std::span<const kafka::RecordBatchView> batches, AppendOrigin origin
) {
    if (origin != AppendOrigin::kCoordinator) return std::nullopt;
    std::map<kafka::MirrorOrigin, Offset> next;  // after the runs of this append looked at so far
    std::size_t runs = 0;
    std::size_t known = 0;
    for (const kafka::RecordBatchView& batch : batches) {
        SEALANE_TRY(const auto run, kafka::run_announced_by(batch));
        if (!run) continue;
        ++runs;
        const auto position = map_.position(run->origin);
        const bool goes_back = run->hole_reason == kafka::kForked;
        const bool restates = run->hole_reason == kafka::kRestated && position &&
                              position->next == run->source_base_offset;
        if (position && !goes_back && !restates && run->source_last_offset < position->next) {
            ++known;
            continue;
        }
        const auto earlier = next.find(run->origin);
        std::optional<Offset> expected;
        if (earlier != next.end()) {
            expected = earlier->second;
        } else if (position) {
            expected = position->next;
        }
        const bool follows = expected ? *expected == run->expected_source_offset
                                      : continues(run->origin, run->expected_source_offset);
        if (!follows) return fail(does_not_continue(*run, expected));
        next[run->origin] = run->source_last_offset + 1;
    }
    if (known == 0) return std::nullopt;
    if (known == runs) return DuplicateAppend{kNoOffset, kNoOffset, {}};
    return fail(
        ErrorCode::kOutOfOrderSequenceNumber, "some runs of the append are there already, some not"
    );
}

// Whatever follows in the log shows that what lies before it has come, though compaction may have
// taken it away since: a segment's last batch always stays.
void OriginIndex::extend_complete(const kafka::RecordBatchView& batch) {
    const bool belongs = !batch.is_control() && batch.base_offset() < awaited_->complete_to;
    const Offset to =
        std::min(awaited_->complete_to, belongs ? batch.next_offset() : batch.base_offset());
    if (to > awaited_->next_target)
        extend(
            to - awaited_->next_target,
            belongs ? batch.record_count() : 0,
            belongs ? batch.max_timestamp().ms : -1
        );
    awaited_->next_target = std::max(awaited_->next_target, to);
    if (awaited_->next_target == awaited_->complete_to) awaited_.reset();
}

void OriginIndex::apply(const kafka::RecordBatchView& batch, AppendOrigin) {
    const bool completes = awaited_ && awaited_->complete_to != kNoOffset;
    const bool belongs = completes && batch.base_offset() < awaited_->complete_to;
    if (completes) extend_complete(batch);
    if (batch.is_control()) {
        const auto run = kafka::run_announced_by(batch);
        awaited_.reset();
        if (run && !*run) return;
        if (run && fits(**run)) {
            begin(**run, batch.next_offset());
        } else {
            ++ignored_;
        }
        return;
    }
    if (belongs) return;
    const bool follows = awaited_ && batch.base_offset() == awaited_->next_target &&
                         awaited_->at < awaited_->crcs.size() &&
                         static_cast<std::int32_t>(batch.crc()) == awaited_->crcs[awaited_->at];
    if (!follows) {
        awaited_.reset();
        map_.note_others(batch.base_offset(), batch.next_offset());
        return;
    }
    extend(
        std::int64_t{batch.last_offset_delta()} + 1, batch.record_count(), batch.max_timestamp().ms
    );
    awaited_->next_target = batch.next_offset();
    if (++awaited_->at == awaited_->crcs.size()) awaited_.reset();
}

void OriginIndex::begin(const kafka::MirrorRunRecord& run, Offset target_base) {
    roots_.begin(run, target_base);
    if (run.source_last_offset < run.source_base_offset) {
        const OriginPosition to{run.source_base_offset, run.source_epoch, target_base};
        if (run.hole_reason == kafka::kForked) {
            map_.fork(run.origin, to);
        } else {
            map_.pass_to(run.origin, to, roots_.open_relay());
        }
        return;
    }
    OriginRun first;
    first.source_base = run.source_base_offset;
    first.target_base = target_base;
    first.hole_reason = run.hole_reason;
    if (run.hole_reason != kafka::kNoHole) first.hole_base = run.expected_source_offset;
    map_.begin_run(run.origin, first, run.source_epoch);
    awaited_ = Awaited{target_base, run.batch_crcs, 0, kNoOffset};
    if (run.batch_crcs.empty()) {
        awaited_->complete_to = target_base + (run.source_last_offset - run.source_base_offset) + 1;
    }
}

std::optional<Announcement> OriginIndex::when_cleaned(
    const kafka::RecordBatch& control, Offset known_end
) const {
    auto announced = kafka::run_announced_by(control.view());
    if (!announced || !*announced) return std::nullopt;
    kafka::MirrorRunRecord& run = **announced;
    const Offset target = control->next_offset();
    const std::int64_t count = run.source_last_offset - run.source_base_offset + 1;
    const kafka::RootRun root = kafka::root_of(run).value_or(kafka::RootRun{run.origin});
    const std::uint64_t key = path_key_of(run.origin, root.origin);
    const auto must_stay = [](std::int8_t reason) {
        return reason == kafka::kForked || reason == kafka::kRewound || kafka::is_gap(reason);
    };
    Announcement cleaned{
        .bytes = control.bytes(),
        .key = count > 0 ? key : passes_key(key),
        .end = target + count,
        .must_stay = must_stay(run.hole_reason) || must_stay(root.hole_reason) ||
                     !run.restated_roots.empty(),
    };
    if (run.batch_crcs.empty()) return cleaned;
    // One that nothing followed (a crash), or that the log start has passed, stays as it is.
    if (known_end == kNoOffset) return std::nullopt;
    cleaned.end = known_end;
    run.source_last_offset = run.source_base_offset + (known_end - target) - 1;
    run.batch_crcs.clear();
    const auto built = kafka::build_run_batch(run, control->max_timestamp());
    if (!built) return std::nullopt;
    MutableBuffer bytes = kafka::mutable_copy(built->bytes().view());
    kafka::assign_offsets(bytes.view(), control->base_offset(), control->leader_epoch());
    // Says, as on every batch that compaction has rewritten, that it was there.
    kafka::BatchPatch marked;
    marked.attributes =
        built->view().attributes().with(kafka::BatchAttributes::kDeleteHorizonBit, true);
    kafka::patch(bytes.view(), marked);
    cleaned.bytes = std::move(bytes).freeze();
    return cleaned;
}

std::unique_ptr<LogState> OriginIndex::make_empty() const {
    return std::make_unique<OriginIndex>();
}

bool OriginIndex::fits(const kafka::MirrorRunRecord& run) const {
    const auto position = map_.position(run.origin);
    const bool ordered = !position || run.source_base_offset >= position->next;
    const bool forks =
        run.hole_reason == kafka::kForked && run.source_last_offset < run.source_base_offset;
    return run.source_base_offset.value >= 0 && run.root.is_valid() &&
           run.source_last_offset >= run.source_base_offset - 1 && (ordered || forks);
}

void OriginIndex::clear() {
    map_.clear();
    roots_ = {};
    awaited_.reset();
    ignored_ = 0;
}

BufferSlice OriginIndex::snapshot(Offset) const {
    ByteWriter rest;
    append_be(rest, awaited_ ? awaited_->next_target.value : -1);
    const std::size_t left = awaited_ ? awaited_->crcs.size() - awaited_->at : 0;
    const bool complete = awaited_ && awaited_->complete_to != kNoOffset;
    append_be(rest, complete ? kCompleteRun : static_cast<std::int32_t>(left));
    if (complete) append_be(rest, awaited_->complete_to.value);
    for (std::size_t i = 0; i < left; ++i) append_be(rest, awaited_->crcs[awaited_->at + i]);
    const bool is_empty = map_.origins().empty();
    if (!is_empty) {
        const BufferSlice roots = roots_.save();
        append_be(rest, static_cast<std::uint32_t>(roots.size()));
        rest.append(roots.view());
    }
    rest.append(is_empty ? as_bytes(kEmptyWholeMap) : map_.save().view());
    const BufferSlice body = std::move(rest).freeze();
    ByteWriter all(kCrcEnd + body.size());
    append_be(all, is_empty ? kWholeMapVersion : kSnapshotVersion);
    append_be(all, crc32c(body.view()));
    all.append(body.view());
    return std::move(all).freeze();
}

Result<std::size_t> OriginIndex::load_awaited(const BufferSlice& bytes) {
    if (bytes.size() < kCrcsAt) return fail(ErrorCode::kMalformed, "origins snapshot: too short");
    const Offset next_target(load_be<std::int64_t>(bytes.data() + kAwaitedAt));
    auto count = load_be<std::int32_t>(bytes.data() + kCountAt);
    std::optional<Awaited> awaited;
    if (count == kCompleteRun && bytes.size() >= kCrcsAt + 8) {
        awaited =
            Awaited{next_target, {}, 0, Offset(load_be<std::int64_t>(bytes.data() + kCrcsAt))};
        count = 2;  // where the map begins
    }
    if (count < 0 || static_cast<std::size_t>(count) > (bytes.size() - kCrcsAt) / 4)
        return fail(ErrorCode::kMalformed, "origins snapshot: count beyond its end");
    if (count > 0 && !awaited) {
        awaited = Awaited{next_target, {}, 0, kNoOffset};
        for (std::size_t i = 0; i < static_cast<std::size_t>(count); ++i)
            awaited->crcs.push_back(load_be<std::int32_t>(bytes.data() + kCrcsAt + 4 * i));
    }
    awaited_ = std::move(awaited);
    return kCrcsAt + 4 * static_cast<std::size_t>(count);
}

std::unique_ptr<SnapshotConversion> OriginIndex::convert(
    const BufferSlice& head, std::uint64_t size
) {
    clear();
    const auto map_from = load_awaited(head);
    if (!map_from || load_be<std::int16_t>(head.data()) != kWholeMapVersion) return nullptr;
    const WholeMapConversion::Layout layout{
        size, kCrcEnd, load_be<std::uint32_t>(head.data() + 2), *map_from, awaited_.has_value()
    };
    return std::make_unique<WholeMapConversion>(map_, roots_, layout);
}

Status OriginIndex::load_maps(const BufferSlice& bytes) {
    constexpr std::size_t kSizeBytes = 4;
    if (bytes.size() < kSizeBytes) return OriginMapReader::malformed();
    const std::size_t size = load_be<std::uint32_t>(bytes.data());
    if (size > bytes.size() - kSizeBytes) return OriginMapReader::malformed();
    SEALANE_TRY(roots_, RootMap::restore(bytes.slice(kSizeBytes, size)));
    SEALANE_TRY(map_, OriginMap::restore(bytes.from(kSizeBytes + size)));
    for (const kafka::RootState& root : roots_.all())
        for (const kafka::RootPath& path : root.paths)
            if (path.target_end != kNoOffset) map_.note_relay(path.source, root.origin);
    return {};
}

Status OriginIndex::load(BufferSlice bytes) {
    if (const auto conversion = convert(bytes, bytes.size())) {
        for (SnapshotConversion::Piece piece;;) {
            SEALANE_TRY(const auto next, conversion->step(bytes.slice(piece.position, piece.size)));
            if (!next) return {};
            piece = *next;
        }
    }
    SEALANE_TRY(const std::size_t map_from, load_awaited(bytes));
    const auto version = load_be<std::int16_t>(bytes.data());
    if (version != kSnapshotVersion && version != kRootlessVersion)
        return fail(ErrorCode::kMalformed, "origins snapshot: unknown version");
    if (load_be<std::uint32_t>(bytes.data() + 2) != crc32c(bytes.view().subspan(kCrcEnd)))
        return fail(ErrorCode::kCorrupt, "origins snapshot: checksum does not match");
    if (version == kRootlessVersion) {
        SEALANE_TRY(map_, OriginMap::restore(bytes.from(map_from)));
        roots_.adopt_positions(map_);
    } else {
        SEALANE_CHECK(load_maps(bytes.from(map_from)));
    }
    return awaited_ && !map_.has_open_run() ? OriginMapReader::malformed() : Status{};
}

}  // namespace sealane::broker
