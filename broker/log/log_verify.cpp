// Records the result of checking the batches that a read has taken from a file.

#include "broker/log/log_inner.hpp"

namespace sealane::broker {

Error PartitionLog::Inner::note_failed_check(Error cause) {
    if (cause.code() != ErrorCode::kCorrupt) return cause;
    ++figures.corrupt_reads;
    log.error(
        "stored batch is corrupt",
        {{"partition", opening.topic_partition.to_string()}, {"cause", cause}}
    );
    return cause;
}

bool PartitionLog::Inner::note_verified(
    Segment& segment,
    VerifiedRun found,
    const runtime::FileStamp& before,
    const runtime::FileStamp& after
) {
    if (!segment.log_file.is_open() || !after.same_bytes(before)) return false;
    segment.log_file.verified().look(after);
    segment.log_file.verified().add(std::move(found));
    return true;
}

}  // namespace sealane::broker
