#pragma once
// The operator's requests to a pair's witness.

#include "common/kafka/messages/mirror_lease.hpp"
#include "common/kafka/messages/pair_sync_state.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/judge/takeover_advice.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

// Fills in the pair. kBadConfig: the pair has no witness.
[[nodiscard]] runtime::Task<Result<kafka::WitnessAnswer>> ask_pair_witness(
    ClusterPool& pool, const Pair& pair, kafka::AlterMirrorLeaseRequest request, Instant deadline
);
// `link` belongs to a pair of the topology.
[[nodiscard]] runtime::Task<Result<kafka::WitnessAnswer>> read_witness_record(
    ClusterPool& pool, const Link& link, Instant deadline
);

// The witness grants no automatic failover from now on. One that it has granted still happens.
[[nodiscard]] runtime::Task<Status> hold_pair(
    ClusterPool& pool, const Pair& pair, std::string by, std::string reason, Instant deadline
);
// Ends a hold, and the 30 minutes without automatic failover that follow each one.
[[nodiscard]] runtime::Task<Status> resume_pair(
    ClusterPool& pool, const Pair& pair, Instant deadline
);

// Whether the witness of a pair's link knows that the target has taken over, and the source has not
// heard of that. False if either of the two does not respond.
[[nodiscard]] runtime::Task<bool> has_unheard_takeover(
    ClusterPool& pool, const Link& link, Instant deadline
);
// Refuses a pair's primary that is behind what another site has seen of it.
[[nodiscard]] runtime::Task<Status> check_source_is_current(
    ClusterPool& pool, const Link& link, Instant deadline
);

}  // namespace sealane::topology
