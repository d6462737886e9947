#include "common/kafka/records/mirror_run.hpp"

#include "common/kafka/records/control_record.hpp"
#include "common/kafka/records/record_reader.hpp"
#include "common/kafka/records/versioned_record.hpp"

namespace sealane::kafka {

template struct MessageCodec<MirrorRunRecord>;

std::optional<RootRun> root_of(const MirrorRunRecord& run) {
    if (run.root == RootRun::none()) return std::nullopt;
    if (run.root.is_set()) return run.root;
    return RootRun{
        run.origin,
        run.expected_source_offset,
        run.source_base_offset,
        run.hole_reason,
        run.source_epoch
    };
}

Result<RecordBatch> build_run_batch(const MirrorRunRecord& run, WallTime at) {
    SEALANE_TRY(const BufferSlice value, versioned(run));
    return build_control_batch({}, kRunControlType, at, value.view());
}

Result<std::optional<MirrorRunRecord>> run_announced_by(const RecordBatchView& batch) {
    if (!batch.is_control()) return std::nullopt;
    SEALANE_TRY(const RecordBatch owned, RecordBatch::parse(BufferSlice::copy_of(batch.bytes())));
    SEALANE_TRY(const auto records, read_records(owned));
    if (records.size() != 1) return std::nullopt;
    SEALANE_TRY(const ControlType type, control_type_of(records.front()));
    if (static_cast<std::int16_t>(type) != kRunControlType) return std::nullopt;
    SEALANE_TRY(MirrorRunRecord run, read_versioned<MirrorRunRecord>(records.front().value));
    return run;
}

}  // namespace sealane::kafka
