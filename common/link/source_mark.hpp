#pragma once
// Decides whether a batch of the source is still the one that was replicated.

#include "common/client/log_extents.hpp"
#include "common/kafka/records/link_position.hpp"
#include "common/kafka/records/record_batch.hpp"

namespace sealane::client {

// Both return no mark for a batch that compaction has changed, because each replica compacts at its
// own time.
[[nodiscard]] std::optional<kafka::SourceMark> source_mark_of(const kafka::RecordBatchView& batch);
[[nodiscard]] std::optional<kafka::SourceMark> source_mark_of_aggregated(
    const kafka::RecordBatchView& copy, Offset source_offset, bool is_translated
);

// A batch that record rules may have changed is marked by its last record's timestamp. The mark has
// no offset if that could be mistaken for the time of a whole batch.
[[nodiscard]] kafka::SourceMark source_mark_of_transformed(
    const kafka::RecordBatch& copy, Offset source_offset
);

// `found` is what the source returns for the mark's offset. After compaction it proves nothing.
[[nodiscard]] bool is_comparable(const kafka::SourceMark& mark, const kafka::RecordBatch& found);
[[nodiscard]] bool contradicts(const kafka::SourceMark& mark, const kafka::RecordBatch& found);
// Whether leader epochs show that the record before `next` is not the replicated one (KIP-101).
// `log` must have been read for that record's `epoch`.
[[nodiscard]] bool epochs_contradict(Offset next, LeaderEpoch epoch, const LogExtent& log);

}  // namespace sealane::client
