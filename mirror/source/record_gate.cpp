#include "mirror/source/record_gate.hpp"

#include "common/kafka/records/batch_patch.hpp"

namespace sealane::mirror {
namespace {

// Hashes and added headers enlarge a batch, which must still fit the topic's max.message.bytes.
constexpr std::size_t kGrownBatchBytesMax = 256U << 10U;

Status append_rebuilt(
    const kafka::RecordBatch& original,
    Offset base,
    Offset last,
    std::span<const kafka::Record> records,
    std::vector<kafka::RecordBatch>& out
) {
    SEALANE_TRY(
        auto batch, masking::rebuild_batch(original, base, last, records, original->codec())
    );
    if (records.size() < 2 || batch.size() <= std::max(original.size(), kGrownBatchBytesMax)) {
        out.push_back(std::move(batch));
        return {};
    }
    const std::size_t half = records.size() / 2;
    const Offset middle = records[half].offset;
    SEALANE_CHECK(append_rebuilt(original, base, middle - 1, records.first(half), out));
    return append_rebuilt(original, middle, last, records.subspan(half), out);
}

}  // namespace

Result<kafka::RecordBatch> RecordGate::without_checksums(const kafka::RecordBatch& control) {
    announced_crcs_.clear();
    SEALANE_TRY(auto run, kafka::run_announced_by(control.view()));
    if (!run) return control;
    announced_crcs_.assign(run->batch_crcs.begin(), run->batch_crcs.end());
    run->batch_crcs.clear();
    SEALANE_TRY(auto batch, kafka::build_run_batch(*run, control->max_timestamp()));
    kafka::assign_offsets(
        kafka::writable(batch.view()), control->base_offset(), control->leader_epoch()
    );
    return batch;
}

Status RecordGate::pass(
    const kafka::RecordBatch& original,
    Offset from,
    const masking::TransformedBatch& kept,
    Output& out
) {
    if (original->is_control()) {
        SEALANE_TRY(auto control, without_checksums(original));
        out.batches.push_back(std::move(control));
        return {};
    }
    const Offset base = std::clamp(from, original->base_offset(), original->last_offset());
    if (!announced_crcs_.empty()) {
        if (announced_crcs_.front() == static_cast<std::int32_t>(original->crc())) {
            announced_crcs_.pop_front();
        } else {
            announced_crcs_.clear();
            out.unannounced.push_back(base);
        }
    }
    if (kept.records.empty() || !kept.is_unchanged)
        return append_rebuilt(original, base, original->last_offset(), kept.records, out.batches);
    out.batches.push_back(original);
    return {};
}

}  // namespace sealane::mirror
