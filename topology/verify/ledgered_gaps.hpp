#pragma once
// The entries of a link's gap ledger, which its mirrors store among the link's notes at the target.
// The comparison cannot find these losses, because neither cluster has the records.

#include "common/client/cluster_client.hpp"
#include "topology/base/offset_set.hpp"

#include <string>
#include <vector>

namespace sealane::topology {

struct LedgeredGap {
    TopicPartition source;
    Offset from;
    Offset to;  // exclusive
    std::string cause;
    WallTime noted;
    Uuid topic_id = {};
    std::string detail = {};
    OffsetSet resent = {};  // by `sealane link resend`

    // Whether the link has skipped records that its rules could not decode.
    [[nodiscard]] bool is_undecodable() const { return cause == "RECORD_UNDECODABLE"; }
};

// The gaps are ordered by time.
[[nodiscard]] runtime::Task<Result<std::vector<LedgeredGap>>> read_ledgered_gaps(
    client::ClusterClient& target, std::string link, Instant deadline
);

}  // namespace sealane::topology
