#pragma once
// Produces salvaged records into the same partitions of the current primary, each of them once.

#include "topology/base/operation.hpp"
#include "topology/recovery/salvage_catalog.hpp"

namespace sealane::topology {

struct ReplayOptions {
    SalvageFilter filter;
    bool overwrite = false;  // in compacted topics, also write over newer values
    // Write although the standby does not answer. What was produced there is produced again.
    bool without_standby = false;
    Duration patience = 30s;  // for each request
};

enum class ReplayDestination : std::uint8_t {
    kExists,
    kDeleted,       // the topic had reached the new primary and was deleted since
    kNeverCreated,  // the topic or the partition has never existed at the primary
};

// What becomes of the selected records of one tail.
struct TailReplay {
    TopicPartition partition;
    std::int32_t authority_epoch = 0;
    ReplayDestination destination = ReplayDestination::kExists;
    std::int64_t written = 0;
    std::int64_t produced_before = 0;
    std::int64_t without_destination = 0;
    std::int64_t newer_value = 0;  // see NewerValues::Verdict
    std::int64_t maybe_deleted = 0;
    std::vector<std::string> left_out_keys;  // the first few
};

struct Replay {
    std::string primary;
    std::vector<TailReplay> tails;
    [[nodiscard]] std::int64_t total(std::int64_t TailReplay::* count) const;
};

// What run_replay() would do now. Changes nothing.
[[nodiscard]] runtime::Task<Result<Replay>> plan_replay(
    OperationContext context, ClusterPool& pool, SalvageCatalog catalog, ReplayOptions options
);
// Fences any other run for the same failover. After an error, a rerun continues.
[[nodiscard]] runtime::Task<Result<Replay>> run_replay(
    OperationContext context, ClusterPool& pool, SalvageCatalog catalog, ReplayOptions options
);

}  // namespace sealane::topology
