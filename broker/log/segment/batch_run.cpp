#include "broker/log/segment/batch_run.hpp"

#include "broker/log/segment/read_plan.hpp"
#include "common/kafka/records/record_batch.hpp"

namespace sealane::broker {

BatchRun select_batches(ByteView bytes, const LogRead& request, Offset log_end) {
    constexpr std::size_t kHeader = kafka::batch_layout::kHeaderSize;
    BatchRun run;
    std::size_t at = 0;
    Offset expected{0};
    while (at < bytes.size()) {
        const ByteView rest = bytes.subspan(at);
        if (rest.size() < kHeader) {
            run.wanted = at - run.begin + kHeader;
            return run;
        }
        const auto size = kafka::announced_batch_size(rest);
        if (!size) {
            run.damage = size.error().detail();
            return run;
        }
        if (*size > rest.size()) {
            run.wanted = at - run.begin + *size;
            return run;
        }
        const auto batch = kafka::RecordBatchView::parse(rest);
        if (!batch || batch->base_offset() < expected) {
            run.damage = batch ? "its offset is below the one before" : batch.error().detail();
            return run;
        }
        if (batch->last_offset() >= log_end) {
            run.damage = "its offset is beyond the log end";
            return run;
        }
        expected = batch->next_offset();
        if (batch->last_offset() < request.from) {
            at += *size;
            run.begin = run.end = at;
            continue;
        }
        if (batch->last_offset() >= request.up_to) return run;
        if (!fits_read(request, at - run.begin, *size)) return run;
        at += *size;
        run.end = at;
        run.next = batch->next_offset();
    }
    return run;
}

}  // namespace sealane::broker
