#pragma once
// Whether the applications of a pair would follow a failover.

#include "topology/drill/drill_state.hpp"
#include "topology/judge/pair_findings.hpp"
#include "topology/links/cluster_pool.hpp"
#include "topology/links/pair_access.hpp"

namespace sealane::topology {

// What a client has found that knows the addresses of only one cluster.
struct ListenerTrial {
    // With either of these two, it has not tried.
    bool lacks_login = false;
    std::string missing_file;
    Status metadata;
    std::vector<BrokerId> brokers;
    BrokerId controller = kNoBroker;
    Status logins;
};

struct PairReadinessFacts {
    PairStatus status;
    // By member, and empty without a primary. A far standby is tried only if it is to take over.
    std::vector<ListenerTrial> listeners;
    std::optional<identity::SaslMechanism> mechanism = std::nullopt;  // of their logins
};

[[nodiscard]] runtime::Task<PairReadinessFacts> read_pair_readiness(
    ClusterPool& pool, const Link& drilled, PairLogin login, Instant deadline
);

// "pair": what `sealane pair status` reports. "pair clients": a client that knows the addresses of
// only one cluster is admitted there and led to the primary, for each cluster that was tried.
// "protection": a synchronous pair is in sync, and an automatic one would fail over.
[[nodiscard]] std::vector<ReadinessCheck> judge_pair_readiness(
    const Topology& topology, const PairReadinessFacts& facts
);

// A login with one mechanism says nothing about the standby's keytab, users file or token keys for
// the others.
[[nodiscard]] std::vector<ReadinessCheck> judge_untried_logins(
    const Topology& topology, const PairReadinessFacts& facts
);

}  // namespace sealane::topology
