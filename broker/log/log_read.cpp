// Reading: from memory at the tail, else from the segment's file, whole batches only. Batches that
// come from a file are checked: headers always, checksums until they were right once.

#include "broker/log/log_inner.hpp"
#include "broker/log/segment/batch_run.hpp"
#include "broker/log/segment/read_plan.hpp"
#include "broker/log/segment/segment_name.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

// A read without a plan exceeds max_bytes, because the index may point a little before the batch.
constexpr std::size_t kSlack = 16U << 10U;
// Checking ahead may waste one byte for so many that are read and sent.
constexpr std::size_t kSentPerWastedByte = 16;

// Of batches that were just read there and found right. Out of the file, they spare the socket a
// copy, and the next read finds their buffer free and in the processor's cache.
BufferChain to_send(runtime::File& file, std::uint64_t position, const BufferSlice& batches) {
    auto stretch = file.stretch(position, batches.size());
    if (stretch == nullptr) return batches;
    BufferChain chain;
    chain.append(std::move(stretch));
    return chain;
}

}  // namespace

std::size_t PartitionLog::Inner::segment_index(Offset offset) const {
    const auto after = std::ranges::upper_bound(
        segments, offset, std::ranges::less{}, [](const SegmentPtr& s) { return s->base; }
    );
    return after == segments.begin() ? 0 : static_cast<std::size_t>(after - segments.begin()) - 1;
}

Task<Result<LogReadOutcome>> PartitionLog::Inner::read(LogRead request) {
    ++figures.reads;
    for (;;) {
        if (swapping) co_await wait_swapped();
        if (closed) co_return fail(Error::stopped());
        if (request.from < local_start || request.from > end) {
            co_return fail(
                ErrorCode::kOffsetOutOfRange,
                "offset " + std::to_string(request.from.value) + " is not in [" +
                    std::to_string(local_start.value) + ", " + std::to_string(end.value) + "]"
            );
        }
        LogRead now = request;
        now.up_to = std::min(request.up_to, offline ? std::min(durable, end) : end);
        if (now.from >= now.up_to) co_return LogReadOutcome{{}, request.from};
        if (auto hit = read_tail(now)) {
            ++figures.tail_hits;
            figures.read_bytes += hit->records.size();
            co_return *std::move(hit);
        }
        if (now.from == checking_ahead) {
            (void)co_await changed.wait_until(Instant::never());
            continue;
        }
        const std::uint64_t cuts_before = cuts;
        const SegmentPtr segment = segments[segment_index(now.from)];
        // Who has jumped to a place may never want the next one.
        const bool goes_on = known_position(*segment, now.from).has_value();
        auto outcome = co_await read_segment(segment, now);
        if (cuts != cuts_before) continue;
        if (outcome && outcome->records.has_stretches()) segment->lent = true;
        // Each segment begins where the one before it ends.
        if (outcome && outcome->next_offset == kNoOffset) {
            outcome = fail(
                ErrorCode::kCorrupt,
                files.directory() + ": no segment holds offset " + std::to_string(now.from.value)
            );
        }
        if (!outcome && outcome.error().code() == ErrorCode::kNotFound) {
            outcome = fail(ErrorCode::kCorrupt, outcome.error().to_string());
        }
        if (!outcome) {
            suspect_segments.insert(segment->base);
            log.error(
                "records cannot be read",
                {{"partition", opening.topic_partition.to_string()},
                 {"offset", request.from},
                 {"error", outcome.error()}}
            );
            co_return fail(outcome.error());
        }
        if (outcome->records.empty()) outcome->next_offset = request.from;
        figures.read_bytes += outcome->records.size();
        // A batch beyond max_bytes is never sent unread, and the next may be another such.
        const bool fitted = outcome->records.size() <= now.max_bytes;
        if (goes_on && fitted && outcome->records.has_stretches()) {
            now.from = outcome->next_offset;
            start_checking_ahead(segment, now);
        }
        co_return *std::move(outcome);
    }
}

std::optional<LogReadOutcome> PartitionLog::Inner::read_tail(const LogRead& request) {
    const LogTail::Piece* piece = tail.find(request.from);
    if (piece == nullptr) return std::nullopt;
    LogReadOutcome outcome{{}, request.from};
    LogRead left = request;
    while (piece != nullptr) {
        const BatchRun run = select_batches(piece->batches.view(), left, end);
        if (run.next == kNoOffset) break;
        outcome.records.append(piece->batches.slice(run.begin, run.end - run.begin));
        outcome.next_offset = run.next;
        if (run.end != piece->batches.size() || outcome.records.size() >= request.max_bytes) break;
        left.from = run.next;
        left.max_bytes = request.max_bytes - outcome.records.size();
        left.at_least_one = false;
        piece = tail.find(run.next);
    }
    return outcome;
}

void PartitionLog::Inner::remember_position(
    Offset next, const Segment& segment, std::uint64_t position, std::uint32_t batch_size
) {
    if (position >= segment.size && segment.active == nullptr) return;
    const auto known = std::ranges::find(hints, next, &Hint::next);
    Hint& hint = known != hints.end() ? *known : hints[next_hint++ % hints.size()];
    hint = {next, segment.base, static_cast<std::uint32_t>(position), batch_size};
}

std::optional<std::uint32_t> PartitionLog::Inner::known_position(
    const Segment& segment, Offset from
) const {
    if (from == segment.base) return 0;
    for (const Hint& hint : hints) {
        if (hint.next == from && hint.segment_base == segment.base &&
            hint.position < segment.size) {
            return hint.position;
        }
    }
    return std::nullopt;
}

Task<Result<std::uint32_t>> PartitionLog::Inner::start_position(SegmentPtr segment, Offset from) {
    if (const auto known = known_position(*segment, from)) co_return *known;
    co_return co_await files.floor_position(*segment, from);
}

Task<Result<LogReadOutcome>> PartitionLog::Inner::read_segment(
    SegmentPtr segment, LogRead request
) {
    // A nearly full response asks each of its remaining partitions, which must cost no I/O.
    const auto hint = std::ranges::find(hints, request.from, &Hint::next);
    if (hint != hints.end() && !fits_read(request, 0, hint->batch_size))
        co_return LogReadOutcome{{}, request.from};
    const std::uint64_t cuts_before = cuts;
    request.to_be_sent = request.to_be_sent && shared.file_cache.may_lend();
    if (request.to_be_sent) {
        SEALANE_CO_TRY(auto stretch, co_await read_stretch(segment, request));
        if (stretch) co_return *std::move(stretch);
    }
    auto plan = co_await plan_read(files, *segment, opening.topic_id, request);
    // What was truncated or deleted meanwhile is not damaged, and read() begins again.
    if (cuts != cuts_before) co_return LogReadOutcome{{}, request.from};
    if (!plan) co_return fail(note_failed_check(std::move(plan).error()));
    if (plan->batches.empty() && plan->excluded) {
        remember_position(request.from, *segment, plan->excluded->position, plan->excluded->length);
        co_return LogReadOutcome{{}, request.from};
    }
    co_return co_await read_batches(std::move(segment), request, std::move(plan->batches));
}

Task<Result<LogReadOutcome>> PartitionLog::Inner::read_batches(
    SegmentPtr segment, LogRead request, std::vector<BatchFacts> planned
) {
    const std::uint64_t cuts_before = cuts;
    std::uint64_t position = 0;
    std::size_t wanted = request.max_bytes + kSlack;
    if (planned.empty()) {
        SEALANE_CO_TRY(position, co_await start_position(segment, request.from));
    } else {
        position = planned.front().position;
        wanted = stored_size(planned);
    }
    SEALANE_CO_TRY(const auto file, co_await files.log(*segment));
    bool from_start = position == 0;
    for (;;) {
        const std::uint64_t left = segment->size - std::min(position, segment->size);
        const auto count = static_cast<std::size_t>(std::min<std::uint64_t>(wanted, left));
        if (count == 0) co_return LogReadOutcome{{}, kNoOffset};
        const runtime::FileStamp before = file->stamp();
        SEALANE_CO_TRY(const BufferSlice bytes, co_await file->read_at(position, count));
        if (cuts != cuts_before) break;
        const BatchRun run = select_batches(bytes.view(), request, end);
        if (run.next != kNoOffset) {
            const BufferSlice answer = bytes.slice(run.begin, run.end - run.begin);
            VerifiedRun found(static_cast<std::uint32_t>(position + run.begin));
            const Status intact = check_read(files, *segment, answer.view(), planned, found);
            if (!intact) co_return fail(note_failed_check(intact.error()));
            repay_check_ahead(answer.size() / kSentPerWastedByte);
            const runtime::FileStamp after = file->stamp();
            remember_position(run.next, *segment, position + run.end);
            const bool noted = note_verified(*segment, std::move(found), before, after);
            const bool from_file =
                noted && request.to_be_sent && after.is_known() && answer.size() >= kWorthAStretch;
            co_return LogReadOutcome{
                from_file ? to_send(*file, position + run.begin, answer) : answer, run.next
            };
        }
        const bool short_file = bytes.size() < count || run.begin + run.wanted > left;
        if (run.damage.empty() && !short_file) {
            // The batch that is next does not fit the answer, or is larger than what was read.
            if (run.wanted == 0 && run.begin < bytes.size()) break;
            position += run.begin;
            wanted = std::max(run.wanted, request.max_bytes + kSlack);
            continue;
        }
        if (!from_start) {  // perhaps only the index is wrong
            position = 0;
            from_start = true;
            continue;
        }
        ++figures.corrupt_reads;
        co_return fail(
            ErrorCode::kCorrupt,
            files.path(segment->base, kLogSuffix) + " at position " +
                std::to_string(position + run.end) + ": " +
                (run.damage.empty() ? "the file ends early" : run.damage)
        );
    }
    co_return LogReadOutcome{{}, request.from};
}

}  // namespace sealane::broker
