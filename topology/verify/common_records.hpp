#pragma once
// Finds how far a source partition still has the records that an aggregate link has replicated.
// A restored log equals the replicated one up to some offset, so the search reads backwards from
// the link's position, in growing windows, until a window begins with an equal record.

#include "common/link/origin_runs.hpp"
#include "topology/verify/compare_replica.hpp"

namespace sealane::topology {

using client::CopiedLog;

struct CommonRecords {
    std::optional<kafka::CarriedRange> last;  // the offsets of the last equal record
    std::optional<Offset> first_different;    // a later source offset that has another record
};

// Compares the records whose target offsets are known. With `has_schema_ids`, the IDs may differ.
[[nodiscard]] runtime::Task<Result<CommonRecords>> find_common_records(
    ComparedSides sides, CopiedLog copy, bool has_schema_ids
);

// Continues that search between two ranges of a position in Apache Kafka, by contents and order.
[[nodiscard]] runtime::Task<Result<CommonRecords>> extend_common_records(
    ComparedSides sides, CopiedLog copy, bool has_schema_ids, CommonRecords common
);

}  // namespace sealane::topology
