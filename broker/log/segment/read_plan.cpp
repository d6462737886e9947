#include "broker/log/segment/read_plan.hpp"

#include "broker/log/segment/checked_stream.hpp"
#include "broker/log/segment/segment_name.hpp"

namespace sealane::broker {

bool fits_read(const LogRead& request, std::size_t collected, std::size_t size) {
    return collected + size <= request.max_bytes || (collected == 0 && request.at_least_one);
}

std::size_t stored_size(std::span<const BatchFacts> batches) {
    return std::size_t{batches.back().position} + batches.back().length - batches.front().position;
}

runtime::Task<Result<ReadPlan>> plan_read(
    const SegmentFiles& files, const Segment& segment, Uuid topic_id, LogRead request
) {
    SEALANE_CO_TRY(auto digest, co_await digest_from(files, segment, topic_id, request.from));
    ReadPlan plan;
    for (std::size_t collected = 0;;) {
        SEALANE_CO_TRY(const auto batch, co_await digest.next());
        if (!batch) co_return plan;
        if (batch->last_offset < request.from) continue;
        if (batch->last_offset >= request.up_to || !fits_read(request, collected, batch->length)) {
            plan.excluded = batch;
            co_return plan;
        }
        plan.batches.push_back(*batch);
        collected += batch->length;
    }
}

Status check_read(
    const SegmentFiles& files,
    const Segment& segment,
    ByteView bytes,
    std::span<const BatchFacts> expected,
    VerifiedRun& found
) {
    for (std::size_t i = 0; !bytes.empty(); ++i) {
        const std::uint32_t position = found.end();
        const auto batch = kafka::RecordBatchView::parse(bytes);
        const auto corrupt = [&](const std::string& why) {
            std::string where =
                files.path(segment.base, kLogSuffix) + " at position " + std::to_string(position);
            if (batch) where += " (offset " + std::to_string(batch->base_offset().value) + ")";
            return fail(ErrorCode::kCorrupt, where + ": " + why);
        };
        if (!batch) return corrupt(batch.error().detail());
        if (const Status intact = batch->check_crc(); !intact)
            return corrupt(intact.error().detail());
        if (i < expected.size() && expected[i] != BatchFacts::of(*batch, position)) {
            return corrupt(
                "not the batch that was written there, which begins at offset " +
                std::to_string(expected[i].base_offset.value)
            );
        }
        found.add(
            {position + static_cast<std::uint32_t>(batch->size()),
             static_cast<std::uint32_t>(batch->next_offset() - segment.base)}
        );
        bytes = bytes.subspan(batch->size());
    }
    return {};
}

}  // namespace sealane::broker
