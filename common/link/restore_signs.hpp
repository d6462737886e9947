#pragma once
// Recognizes a restored source by comparing one of its records with the target's copies. The mirror
// stops for these signs, and `link renew` looks for the same ones, so that it always ends the stop.
// Timestamps decide only where the target has no record to compare.

#include "common/kafka/records/record_sample.hpp"
#include "common/link/origin_runs.hpp"
#include "common/link/record_stream.hpp"

namespace sealane::client {

[[nodiscard]] kafka::RecordSample sample_record(const kafka::Record& record);

// Samples the last record that compaction has left in the range, aborted or not.
[[nodiscard]] runtime::Task<Result<kafka::RecordSample>> sample_last_record(
    ClusterClient& source, TopicPartition partition, LogRange range, Duration timeout
);

// Whether `last`, the source's last record below the link's position, is not the replicated one.
// If a restore has put any remaining record below that position, it has put this one there.
[[nodiscard]] runtime::Task<Result<bool>> is_rewritten(
    ClusterClient& target, CopiedLog copy, kafka::RecordSample last, Duration timeout
);

// Returns the `earlier` origins that have not relayed records. A rebuilt region interleaves its
// sites in another order, so one equal record says nothing about those before it. It is read from
// its start, and the target drops what it has by the records' roots. Nor is a region an earlier
// origin of a site.
[[nodiscard]] runtime::Task<Result<std::vector<CopiedLog>>> without_former_regions(
    ClusterClient& target, std::vector<CopiedLog> earlier, Duration timeout
);

// Whether the target got `next`, the next record to replicate, from an `earlier` origin of the same
// source, as it has a restored backup's. `own` is empty if the present origin has no position.
[[nodiscard]] runtime::Task<Result<bool>> repeats_earlier_copy(
    ClusterClient& target,
    std::optional<CopiedLog> own,
    std::vector<CopiedLog> earlier,
    kafka::RecordSample next,
    Duration timeout
);

}  // namespace sealane::client
