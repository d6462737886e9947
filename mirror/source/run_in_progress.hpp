#pragma once
// An assignment can begin inside a run of a source that is itself an aggregate. The run's
// announcement is not read then, so the source's map supplies what it says.

#include "common/client/cluster_client.hpp"
#include "mirror/transport/frames.hpp"

namespace sealane::mirror {

// The result has no root if no run holds the offset, or the source cannot be asked for its map.
[[nodiscard]] runtime::Task<Result<RunInProgress>> find_run_in_progress(
    client::ClusterClient& source, TopicPartition partition, Offset offset, Instant deadline
);

}  // namespace sealane::mirror
