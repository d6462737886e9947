#pragma once
// One source partition of an aggregate link against its partition in a cluster that keeps no offset
// map (Apache Kafka): what the link has carried must be there, each record once, in its order.

#include "common/kafka/records/link_position.hpp"
#include "topology/verify/compare_replica.hpp"

namespace sealane::topology {

// `carried`: as the link has noted it before the ends were looked up; null: nothing. A standby must
// have no records and no live keys of its own.
[[nodiscard]] runtime::Task<Status> compare_contents(
    ComparedSides sides,
    const kafka::LinkPosition* carried,
    bool is_standby,
    PartitionVerdict& verdict,
    std::function<void(std::int64_t)> progress
);

}  // namespace sealane::topology
