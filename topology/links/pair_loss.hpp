#pragma once
// Collects the facts for failover::judge_loss() from a pair's clusters. What cannot be read is left
// out, and proves nothing.

#include "common/kafka/messages/pair.hpp"
#include "topology/judge/pair_protection.hpp"
#include "topology/links/link_status.hpp"

namespace sealane::topology {

// What any broker of that cluster reports about the link's pair.
[[nodiscard]] runtime::Task<Result<kafka::DescribePairResponse>> describe_sync_at(
    ClusterPool& pool, const Link& link, std::string cluster, Instant deadline
);

// What the link's target reports about taking over.
[[nodiscard]] runtime::Task<Result<kafka::StandbyReport>> read_standby_report(
    ClusterPool& pool, const Link& link, Instant deadline
);
// The same without the error.
[[nodiscard]] runtime::Task<std::optional<kafka::StandbyReport>> standby_report(
    ClusterPool& pool, const Link& link, Instant deadline
);

// What the witness of a pair's link would respond to the standby's claim.
[[nodiscard]] runtime::Task<Result<kafka::WitnessAnswer>> read_witness_verdict(
    ClusterPool& pool, const Link& link, const kafka::StandbyReport& standby, Instant deadline
);
// Adds the witness's own answer, if the link is a pair's and has one. `facts` has the reports of
// the standby and the primary.
[[nodiscard]] runtime::Task<void> add_witness_facts(
    ClusterPool& pool, const Link& link, PairFacts& facts, Instant deadline
);

// Before a failover over the link. Call its source first, so that `pool` knows whether it is
// silent.
[[nodiscard]] runtime::Task<failover::LossFacts> read_loss_facts(
    ClusterPool& pool, const Link& link, Instant deadline
);

// After that failover, from the new primary's record of it. `before` are the facts just before it.
[[nodiscard]] runtime::Task<failover::LossFacts> read_takeover_facts(
    ClusterPool& pool, const Link& link, failover::LossFacts before, Instant deadline
);

}  // namespace sealane::topology
