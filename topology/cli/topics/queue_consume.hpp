#pragma once
// sealane topic consume --share: works through a queue as a member of its share group.

#include "topology/cli/cluster_session.hpp"
#include "topology/cli/topics/record_printer.hpp"

namespace sealane::topology {

// Accepts each record after it is printed.
[[nodiscard]] runtime::Task<Status> read_in_share_group(
    ClusterSession& session, RecordPrinter& printer
);

}  // namespace sealane::topology
