#include "common/link/source_mark.hpp"

#include "common/base/crc32c.hpp"
#include "common/kafka/records/record_reader.hpp"

#include <algorithm>

namespace sealane::client {
namespace {

bool is_changed_by_compaction(const kafka::RecordBatchView& batch) {
    return batch.record_count() <= batch.last_offset_delta() ||
           batch.attributes().has_delete_horizon();
}

}  // namespace

std::optional<kafka::SourceMark> source_mark_of(const kafka::RecordBatchView& batch) {
    const bool announces_run = batch.is_control() && !batch.is_transactional();
    if (announces_run || is_changed_by_compaction(batch)) return std::nullopt;
    return kafka::SourceMark{batch.base_offset(), batch.crc()};
}

std::optional<kafka::SourceMark> source_mark_of_aggregated(
    const kafka::RecordBatchView& copy, Offset source_offset, bool is_translated
) {
    if (!source_mark_of(copy)) return std::nullopt;
    kafka::SourceMark mark{source_offset, -1};
    if (!is_translated) mark.records_crc = crc32c(copy.records());
    if (copy.timestamp_type() == kafka::TimestampType::kCreateTime)
        mark.max_timestamp = copy.max_timestamp().ms;
    return mark;
}

kafka::SourceMark source_mark_of_transformed(const kafka::RecordBatch& copy, Offset source_offset) {
    if (copy->timestamp_type() != kafka::TimestampType::kCreateTime) return {};
    const auto records = kafka::read_records(copy);
    if (!records || records->empty() || records->back().offset == copy->base_offset()) return {};
    kafka::SourceMark mark{source_offset + (records->back().offset - copy->base_offset()), -1};
    mark.max_timestamp = records->back().timestamp.ms;
    return mark;
}

bool is_comparable(const kafka::SourceMark& mark, const kafka::RecordBatch& found) {
    return found->base_offset() <= mark.offset && !is_changed_by_compaction(found.view());
}

bool contradicts(const kafka::SourceMark& mark, const kafka::RecordBatch& found) {
    if (!is_comparable(mark, found)) return false;
    const bool is_whole = found->base_offset() == mark.offset;
    if (mark.crc >= 0) return !is_whole || found->crc() != mark.crc;
    if (is_whole && mark.records_crc >= 0 && crc32c(found->records()) != mark.records_crc)
        return true;
    if (mark.max_timestamp < 0) return false;
    if (is_whole) return found->max_timestamp().ms != mark.max_timestamp;
    // An aggregate that begins inside a batch has only the rest of it.
    const auto records = kafka::read_records(found);
    return records && std::ranges::none_of(*records, [&mark](const kafka::Record& record) {
               return record.offset >= mark.offset && record.timestamp.ms == mark.max_timestamp;
           });
}

bool epochs_contradict(Offset next, LeaderEpoch epoch, const LogExtent& log) {
    if (!log.epoch || epoch == kNoLeaderEpoch) return false;
    if (log.epoch->end != kNoOffset) return log.epoch->end < next;
    // A log whose records were all deleted has no epochs.
    return next != log.end && next >= log.start;
}

}  // namespace sealane::client
