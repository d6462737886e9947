#pragma once
// AddressCheck: finds out whether the brokers' advertised inter-broker addresses work.
//
// A broker cannot test its own address: `localhost` works only from here, and an address behind NAT
// may work only from elsewhere. So it connects to each other broker once per registration, has it
// confirm its id, and reports failures as conditions. It reads the conditions of the others until
// one of them has no complaint about it. After that the check sends nothing, except to leaders with
// which this broker is out of sync.
//
// An address is *wrong* if another node responds there, or if it is a loopback address that fails.
// Any other failure leaves it *unreachable*, which may end when its broker is ready
// (readiness_window.hpp).

#include "broker/app/readiness_window.hpp"
#include "broker/metadata/metadata_store.hpp"
#include "broker/peers/peers.hpp"
#include "common/kafka/messages/cluster.hpp"

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace sealane::broker {

class AddressCheck {
 public:
    using Condition = kafka::DescribeLogDirsResponse::Condition;

    AddressCheck(
        runtime::World& world, const MetadataStore& metadata, BrokerId self, PeerOptions options
    );
    // `is_otherwise_ready` covers everything but addresses and replicas.
    void start(
        std::string cluster_id, std::string listener, std::function<bool()> is_otherwise_ready
    );
    [[nodiscard]] runtime::Task<void> stop();

    // Fails when this broker's address, or its network, keeps it from being ready.
    [[nodiscard]] Status check() const;
    // Whether a failure is known. check() passes nevertheless during a readiness window.
    [[nodiscard]] bool is_in_doubt() const { return own_failure_.has_value(); }
    // Fails when the last attempt to reach that broker failed.
    [[nodiscard]] Status check_peer(BrokerId id) const;
    // Whether readiness ignores, for now, that this broker is out of sync with that leader.
    [[nodiscard]] bool excuses(BrokerId leader) const;
    void add_conditions(std::vector<Condition>& conditions) const;

 private:
    struct Failure {
        std::string message;
        bool is_wrong = false;
    };
    // Another active broker, in one registration.
    struct Peer {
        BrokerEpoch epoch = kNoBrokerEpoch;
        runtime::Endpoint address;
        std::optional<Failure> failure;
        std::optional<Instant> since;  // when it began to respond or to fail; empty: not tried yet
        Instant probe_at;
        Instant stuck_until;  // it was unreachable for a long time, a moment ago
    };

    [[nodiscard]] runtime::Task<void> run();
    void follow(MetadataStore::ImagePtr image);
    [[nodiscard]] runtime::Task<void> probe(BrokerId id);
    [[nodiscard]] runtime::Task<void> ask_peers();
    [[nodiscard]] bool is_stuck(BrokerId id) const;
    [[nodiscard]] ReadinessWindow::Addresses summary() const;

    runtime::World& world_;
    const MetadataStore& metadata_;
    BrokerId self_;
    std::string cluster_id_;
    std::string listener_;
    std::function<bool()> is_otherwise_ready_;
    runtime::Log log_;
    Peers connections_;  // its own, so that a probe's timeout breaks no other request
    MetadataStore::ImagePtr image_;
    std::map<BrokerId, Peer> peers_;
    std::set<BrokerId> leaders_ahead_;  // of the partitions in which this broker is out of sync
    std::optional<Failure> own_failure_;
    bool is_confirmed_ = false;
    ReadinessWindow window_;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::broker
