#pragma once
// A member of a share group (KIP-932). It sends heartbeats, and has a ShareSession with each leader
// of its partitions. Now and then it dies while it holds locks, and starts again.

#include "common/client/group_settings.hpp"
#include "tests/simulation/scenario/share_session.hpp"
#include "tests/simulation/scenario/sim_process.hpp"

namespace sealane::simulation {

struct ShareWorkerPlan {
    client::ClientOptions client;
    // The member keeps its ID when it starts again, so that no run waits for a session timeout.
    ShareIdentity identity;
    std::string topic;
    client::GroupSettings settings;  // it sets these before it joins
};

// The shortest lock that brokers allow by default, and the two choices that scenarios make.
[[nodiscard]] client::GroupSettings share_group_settings(
    bool starts_at_earliest, bool reads_committed
);

// When the process is asked to stop, the worker closes its sessions and leaves the group.
[[nodiscard]] SimProcess::Factory share_worker(ShareWorkerPlan plan, checker::JobLedger& ledger);

}  // namespace sealane::simulation
