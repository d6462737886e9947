#pragma once
// HeartbeatSender: reports to every broker of a cluster that this mirror runs, which of its
// certificates needs renewal, and which brokers and mirrors it cannot reach. `sealane pair status`
// reads that at the brokers, because a mirror need not have an admin address.

#include "common/client/cluster_client.hpp"
#include "common/identity/certificate_watch.hpp"
#include "common/kafka/messages/mirror_lease.hpp"
#include "common/runtime/task_group.hpp"
#include "mirror/link/called_mirrors.hpp"

#include <functional>
#include <map>

namespace sealane::mirror {

class HeartbeatSender {
 public:
    // Starts at once. `id` is as in kafka::MirrorHeartbeat.
    HeartbeatSender(
        client::ClusterClient& cluster,
        std::int64_t id,
        std::vector<runtime::TlsIdentity> identities,
        std::function<std::string()> tls_problem
    );
    // Probes every mirror that the half may have to call, because a spare path carries no traffic
    // until it is needed. `config` outlives the sender.
    void add(const MirrorConfig& config, const HalfConfig& half);
    [[nodiscard]] runtime::Task<void> stop();
    [[nodiscard]] kafka::MirrorHeartbeat heartbeat() const;

 private:
    [[nodiscard]] runtime::Task<void> send_to_all();
    [[nodiscard]] runtime::Task<void> probe_loop(const MirrorConfig& config, CalledMirror peer);

    client::ClusterClient& cluster_;
    std::int64_t id_;
    std::string host_;           // of the link port; empty if that listens on all addresses
    bool lists_brokers_ = true;  // only a witness has nothing else that refreshes the metadata
    identity::CertificateWatch certificates_;
    std::function<std::string()> tls_problem_;  // as TlsCheck::problem()
    client::Lane lane_;
    // Since when calls have failed; Instant::never() if the last one succeeded.
    std::map<BrokerId, Instant> brokers_;
    std::map<runtime::Endpoint, Instant> mirrors_;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::mirror
