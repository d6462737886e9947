#pragma once
// The operator's requests to a pair's witness, and the advice for a failover that is stuck.

#include "common/kafka/messages/mirror_lease.hpp"
#include "common/kafka/messages/pair_sync_state.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/judge/link_findings.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

// Fills in the pair. kBadConfig: the pair has no witness.
[[nodiscard]] runtime::Task<Result<kafka::WitnessAnswer>> ask_pair_witness(
    ClusterPool& pool, const Pair& pair, kafka::AlterMirrorLeaseRequest request, Instant deadline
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
// What an operator can do in that case.
[[nodiscard]] std::string unheard_takeover_text(const Link& link);
// Whether the target had taken over from the source and has lost that, with its disks.
[[nodiscard]] bool has_lost_successor(
    const kafka::WitnessAnswer& witness, const Link& link, const kafka::SyncState& source
);
[[nodiscard]] std::string lost_successor_text(const Link& link);
// Refuses a pair's primary that is behind what another site has seen of it.
[[nodiscard]] runtime::Task<Status> check_source_is_current(
    ClusterPool& pool, const Link& link, Instant deadline
);
// What the failover to the link's target waits for, and how to override that.
[[nodiscard]] std::string awaited_consent_text(const Link& link);
// What an operator can do when the target has taken over, and an offline log blocks the rejoin.
[[nodiscard]] std::string offline_log_advice(const Link& link);

// The index of the cluster that the witness last knew as the primary. Empty without its answer.
[[nodiscard]] runtime::Task<std::optional<std::size_t>> primary_at_witness(
    ClusterPool& pool, const Pair& pair, Instant deadline
);

}  // namespace sealane::topology
