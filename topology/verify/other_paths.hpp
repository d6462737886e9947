#pragma once
// Verifies the records of an aggregate link's source that the target has got over another path.
// The two logs interleave their roots differently, so each is read once, and the records are
// compared as sums of hashes over blocks of their root's offsets.

#include "common/kafka/messages/mirror_roots.hpp"
#include "topology/verify/compare_replica.hpp"

namespace sealane::topology {

// `at_target` is the target's state of its roots. `passed` lists the source offsets that the link
// has read and not stored, in ascending order. Returns those that it has added to the verdict.
[[nodiscard]] runtime::Task<Result<std::vector<LogExtent>>> compare_other_paths(
    ComparedSides sides,
    kafka::MirrorOrigin source,
    std::vector<kafka::RootState> at_target,
    std::vector<LogExtent> passed,
    PartitionVerdict& verdict
);

}  // namespace sealane::topology
