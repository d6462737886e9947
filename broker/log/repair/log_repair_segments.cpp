// Restores damaged segments byte for byte, at a cost that does not depend on the size of their log.

#include "broker/log/journal/journal_marker.hpp"
#include "broker/log/repair/log_repair.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "common/base/text.hpp"

#include <map>

namespace sealane::broker {

using runtime::Task;

Task<Result<bool>> LogRepair::refill(LogGap gap, SegmentWriter* writer) {
    if (gap.begin == gap.end) co_return false;
    DigestReader digest(log_.topic_id, gap.segment);
    SEALANE_CO_CHECK(co_await digest.open(
        files_, concat(log_.directory, "/", segment_file_name(gap.segment, kDigestSuffix))
    ));
    if (gap.from > gap.segment) SEALANE_CO_CHECK(co_await digest.seek(gap.from));
    std::uint64_t position = gap.begin;
    bool fits_digest = true;
    Visitor visitor;
    visitor.batch = [&](kafka::RecordBatch batch) -> Task<Status> {
        SEALANE_CO_TRY(const auto entry, co_await digest.next());
        if (entry && *entry != BatchFacts::of(batch.view(), static_cast<std::uint32_t>(position)))
            fits_digest = false;
        position += batch.size();
        if (writer == nullptr) co_return Status{};
        co_return co_await writer->append(gap.segment, batch.bytes());
    };
    SEALANE_CO_TRY(const Filled filled, co_await fill(gap, visitor));
    co_return fits_digest&& position == gap.end&& is_exact(gap, filled);
}

Task<Result<bool>> LogRepair::can_restore() {
    for (const LogGap& gap : survey_.gaps) {
        SEALANE_CO_TRY(const bool fits, co_await refill(gap, nullptr));
        if (!fits) co_return false;
    }
    co_return !survey_.gaps.empty();
}

Task<Status> LogRepair::restore_segment(std::vector<LogGap> gaps, SetAsideStore& store) {
    const Offset base = gaps.front().segment;
    const std::string name = segment_file_name(base, kLogSuffix);
    const std::string old = concat(log_.directory, "/", name);
    SegmentWriter writer(files_, log_.directory);
    std::uint64_t position = 0;
    for (const LogGap& gap : gaps) {
        SEALANE_CO_CHECK(co_await writer.append_file(base, old, position, gap.begin));
        SEALANE_CO_TRY(const bool fits, co_await refill(gap, &writer));
        if (!fits)
            co_return fail(ErrorCode::kCorrupt, "no replica has the damaged batches of " + old);
        position = gap.end;
    }
    SEALANE_CO_CHECK(co_await writer.append_file(base, old, position, gaps.front().segment_size));
    const SetAsideReason reason{
        SetAsideKind::kDamaged,
        concat(
            "the damaged part of segment ",
            name,
            " of ",
            log_.partition.to_string(),
            ", which was restored from another replica"
        )
    };
    const auto write = [&](SegmentWriter& aside) -> Task<Status> {
        for (const LogGap& gap : gaps)
            SEALANE_CO_CHECK(co_await aside.append_file(gap.from, old, gap.begin, gap.end));
        co_return Status{};
    };
    // Bad sectors leave nothing to keep.
    const Status saved = co_await store.save(log_.partition, reason, write);
    if (!saved && saved.error().code() != ErrorCode::kIo) co_return fail(saved.error());
    co_return co_await writer.finish_in_place();
}

Task<Status> LogRepair::restore(SetAsideStore& store) {
    SEALANE_CO_CHECK(co_await remove_journal_markers(files_, log_.directory));
    std::map<Offset, std::vector<LogGap>> by_segment;
    for (const LogGap& gap : survey_.gaps) by_segment[gap.segment].push_back(gap);
    if (by_segment.contains(kNoOffset))
        co_return fail(ErrorCode::kCorrupt, log_.directory + " lacks segments");
    for (const auto& [base, gaps] : by_segment)
        SEALANE_CO_CHECK(co_await restore_segment(gaps, store));
    co_return Status{};
}

}  // namespace sealane::broker
