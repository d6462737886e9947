#pragma once
// Reassignments as JSON in the format of Apache Kafka's kafka-reassign-partitions, which reads what
// is written here and the other way round:
//   {"version": 1, "partitions": [{"topic": "t", "partition": 0, "replicas": [1, 2, 3]}]}

#include "topology/cluster/disk_moves.hpp"
#include "topology/cluster/reassignment.hpp"

#include <boost/json/value.hpp>

namespace sealane::topology {

// The members "log_dirs" of a plan, without those that are "any".
using ReplicaDirectories = std::map<BrokerId, DiskMoves>;

struct ReassignmentDocument {
    Assignment replicas;
    ReplicaDirectories directories;
};

// What shall be: the moves' `to`; or what is: their `from`, which undoes the plan.
enum class PlanSide : std::uint8_t { kTo, kFrom };
[[nodiscard]] boost::json::value reassignment_json(
    const ReassignmentPlan& plan, PlanSide side, const ReplicaDirectories& directories = {}
);
// kBadConfig names the place; members that are not known are passed over.
[[nodiscard]] Result<ReassignmentDocument> parse_reassignment(
    const std::string& text, const std::string& file
);

}  // namespace sealane::topology
