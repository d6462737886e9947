#pragma once
// HeartbeatSender: reports to every broker of a cluster that this mirror runs, which of its
// certificates needs renewal, and which brokers it cannot reach. `sealane pair status` reads that
// at the brokers, because a mirror need not have an admin address.

#include "common/client/cluster_client.hpp"
#include "common/identity/certificate_watch.hpp"
#include "common/runtime/task_group.hpp"

#include <map>

namespace sealane::mirror {

class HeartbeatSender {
 public:
    // Starts at once. `id` is as in kafka::MirrorHeartbeat. `lists_brokers`: nothing else refreshes
    // the cluster's metadata.
    HeartbeatSender(
        client::ClusterClient& cluster,
        std::int64_t id,
        std::vector<runtime::TlsIdentity> identities,
        bool lists_brokers
    );
    [[nodiscard]] runtime::Task<void> stop();

 private:
    [[nodiscard]] runtime::Task<void> send_to_all();

    client::ClusterClient& cluster_;
    std::int64_t id_;
    bool lists_brokers_;
    identity::CertificateWatch certificates_;
    client::Lane lane_;
    std::map<BrokerId, Instant> failing_since_;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::mirror
