#pragma once
// The command line's part of a rejoin: it finds out which cluster has to rejoin, fences it, and
// runs client::Rejoin. Both steps may be rerun after an interruption at any point.

#include "common/link/rejoin.hpp"
#include "topology/judge/next_step.hpp"
#include "topology/links/link_status.hpp"
#include "topology/links/lost_records.hpp"
#include "topology/recovery/salvage.hpp"

namespace sealane::topology {

struct RejoinPlan : client::RejoinComparison {
    using Stage = RejoinStage;
    Stage stage = Stage::kNotBegun;
    Link link;         // from the old primary to the new one
    Link back;         // from the new primary to the old one
    LinkStatus moved;  // the link that has failed over
    failover::SharedTopics shared;
    // If the old primary is Kafka: the epoch of `back`, and where it continues before the handover
    // is added.
    std::int32_t back_epoch = -1;
    std::map<kafka::MirrorOrigin, kafka::LinkPosition> positions;
    std::int64_t refetched = 0;            // offsets that are left to aggregate links instead
    std::vector<std::string> differences;  // see rejoin_differences()
    client::SalvageTopics salvage_topics;
    LossCounts counts;  // of `parts`, once add_differences() has read them
    std::optional<client::SalvagedFailover> kept_as;  // empty: the salvage is named after `moved`
};

struct RejoinOutcome {
    std::int64_t salvaged = 0;  // records, by this run
};

// Fences the old primary and compares the clusters; changes nothing else.
[[nodiscard]] runtime::Task<Result<RejoinPlan>> plan_rejoin(
    ClusterPool& pool, const Link& link, Instant deadline
);
[[nodiscard]] runtime::Task<Result<RejoinOutcome>> run_rejoin(
    ClusterPool& pool, const RejoinPlan& plan, Instant deadline
);
// Fills `plan.differences` and `plan.salvage_topics`, which only an operator's confirmation needs.
[[nodiscard]] runtime::Task<void> add_differences(
    ClusterPool& pool, RejoinPlan& plan, Instant deadline
);
// What an operator reads before confirming a plan that has not begun.
[[nodiscard]] std::string rejoin_plan_text(const RejoinPlan& plan);

// The end of a switchover. Fails, and changes nothing, if there would be records to salvage or
// to delete. `opened` is the link's state since its target has taken over.
[[nodiscard]] runtime::Task<Status> rejoin_without_loss(
    ClusterPool& pool, const Link& link, LinkStatus opened, Duration timeout
);

}  // namespace sealane::topology
