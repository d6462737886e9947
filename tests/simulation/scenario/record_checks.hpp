#pragma once
// What must be true of the records of a primary, its standby and an aggregate. Pure.

#include "tests/checker/report.hpp"
#include "tests/simulation/scenario/moving_clients.hpp"

namespace sealane::simulation {

// Values of records, and how often each occurs.
using RecordCounts = std::map<std::string, int>;

// In the topics whose names begin with `prefix`.
[[nodiscard]] RecordCounts records_in(const WholeCluster& cluster, std::string_view prefix);
[[nodiscard]] RecordCounts salvaged_records(const WholeCluster& one, const WholeCluster& other);

// diverged: the standby does not have the same records at the same offsets.
void check_same_log(
    const TopicPartition& partition,
    const checker::LogContent& log,
    const WholeCluster& standby,
    checker::Report& report
);
// doubled: a record that was sent once occurs twice.
void check_once(const RecordCounts& records, const std::string& where, checker::Report& report);
// skipped: the group has not read a record of the primary.
void check_group(const MovingGroup& group, const WholeCluster& primary, checker::Report& report);

struct Aggregated {
    const RecordCounts& source;
    const RecordCounts& salvaged;
    const RecordCounts& aggregate;
    // A standby was abandoned after it had become the primary. The aggregate then reads again what
    // only the old primary had. It has also passed over a transaction that the standby had aborted,
    // which the old primary may have committed.
    bool standby_was_abandoned = false;
    std::string transactional_writer = {};
};
//   not-carried  the aggregate lacks a record of the source
//   unexplained  the aggregate has a record that is neither at the source nor salvaged
//   doubled      the aggregate has more copies of a record than the primaries stored
void check_aggregated(const Aggregated& aggregated, checker::Report& report);

}  // namespace sealane::simulation
