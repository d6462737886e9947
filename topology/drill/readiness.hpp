#pragma once
// Whether a standby could take over now: what a rehearsal concludes from what it saw. Pure.

#include "topology/drill/drill_state.hpp"
#include "topology/judge/status_finding.hpp"

#include <string>
#include <vector>

namespace sealane::topology {

// Of a certificate file, which ends at `not_after`.
[[nodiscard]] ReadinessCheck judge_certificate(
    const std::string& file, WallTime not_after, WallTime now
);

// "a, b, c". A long list ends with the number of names that are not shown.
[[nodiscard]] std::string names_text(const std::vector<std::string>& names);

// Growth is estimated from the records whose timestamps are at most this old.
inline constexpr Duration kGrowthWindow = std::chrono::hours(24);
struct PartitionHistory {
    std::int64_t bytes = 0;
    std::int64_t records = 0;
    std::int64_t recent_records = 0;
    std::int64_t recent_ms = 0;      // the age of the first of those
    std::int64_t retention_ms = -1;  // -1: no limit
    std::int64_t retention_bytes = -1;
};
struct PartitionGrowth {
    double bytes_per_hour = 0;
    double most_bytes = 0;  // that it still grows before retention stops it; may be infinite
};
[[nodiscard]] PartitionGrowth growth_of(const PartitionHistory& partition);

struct BrokerRoom {
    std::string broker;
    std::int64_t free_bytes = -1;  // -1: not told
    std::int64_t used_bytes = 0;
    std::int64_t missing_bytes = 0;  // what its copies lack of the primary's
    std::vector<PartitionGrowth> growth = {};
};
[[nodiscard]] ReadinessCheck judge_room(
    const std::string& standby, const std::vector<BrokerRoom>& brokers
);

// `behind`: the age of the oldest record that is not there yet, if anybody knows.
// With `may_be_older`, it is a lower bound.
[[nodiscard]] ReadinessCheck judge_lag(
    std::int64_t records,
    std::optional<Duration> behind,
    bool may_be_older,
    const Objectives& objectives
);

struct GroupsSeen {
    std::int64_t at_primary = 0;  // with offsets in topics of the link
    std::vector<std::string> missing;
    std::string furthest;        // the one that would read most again
    std::int64_t behind = 0;     // records that it would
    std::int64_t forbidden = 0;  // groups outside the link whose offsets may not be read
};
[[nodiscard]] ReadinessCheck judge_groups(const std::string& standby, const GroupsSeen& groups);

// The result is unknown if the status's warning is about a check that could not be made.
[[nodiscard]] ReadinessCheck check_of_warning(
    std::string name, const std::string& warning, const StatusFindings& findings
);

[[nodiscard]] bool is_ready(const std::vector<ReadinessCheck>& checks);
// Returns the names of the checks with an unknown result, each once.
[[nodiscard]] std::vector<std::string> unknown_checks(const std::vector<ReadinessCheck>& checks);

// A rehearsal moves its probes without waiting for a failure to be detected, so its own RTO is too
// short. Returns a failed check of this name if that wait alone misses the objective.
inline constexpr const char* kRtoCheck = "rto";
[[nodiscard]] std::optional<ReadinessCheck> judge_takeover_time(const Link& link, Duration time);

}  // namespace sealane::topology
