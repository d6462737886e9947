#pragma once
// Why "complete until" stands still although an aggregate link runs.

#include "common/base/result.hpp"
#include "common/kafka/messages/transaction_admin.hpp"
#include "common/kafka/records/link_progress.hpp"
#include "topology/judge/link_facts.hpp"

namespace sealane::topology {

struct CompletenessFacts {
    WallTime read_at;
    kafka::RouteProgress route = {};  // from the link's own source; without hops if none is stored
    // The source's open transactions. They are read only if held_topics() has any.
    std::vector<kafka::DescribeTransactionsResponse::TransactionState> transactions = {};
};

// The source topics whose completeness is well behind the source's last report.
[[nodiscard]] std::vector<kafka::TopicProgress> held_topics(
    const LinkStatus& link, const kafka::RouteProgress& route
);

// Empty for a link that is not OK, because its own findings give the cause.
[[nodiscard]] StatusFindings judge_completeness(
    const LinkStatus& link, const Result<CompletenessFacts>& read
);

}  // namespace sealane::topology
