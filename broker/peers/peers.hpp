#pragma once
// Peers: this node's connections to the other nodes of its cluster, one for each node, lane and
// shard. Lanes to the quorum and the controller go to the voters' addresses (node_addresses.hpp),
// lanes to brokers go to the addresses that those registered. Callers decide about retries.

#include "broker/peers/node_addresses.hpp"
#include "common/client/connection.hpp"
#include "common/runtime/per_shard.hpp"
#include "common/runtime/task_group.hpp"
#include "common/runtime/world.hpp"

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace sealane::broker {

// A node answers the requests of one connection in their order, so long polls and votes never
// share one.
enum class PeerLane : std::uint8_t {
    // To voters:
    kQuorum,      // votes, epochs: short
    kMetadata,    // fetches of the metadata log: long polls
    kController,  // registration, heartbeats, in-sync sets: short
    kForward,     // clients' requests on their way to the controller
    // To brokers:
    kBroker,        // bounds, digests and offsets of partitions: short
    kPromotion,     // promotions of mirrored partitions, which wait for replication
    kReplication,   // fetches of partitions: long polls
    kRepair,        // batches for damaged replicas, which wait for a disk
    kTransactions,  // questions to transaction coordinators: short
    kMarkers,       // transaction markers, which wait for replication
    kAudit,         // audit events, for which no other request may wait
    kShareState,    // the state of share groups, which waits for replication
    kSecondDisk,    // this and the following numbers: as kReplication, for further data directories
};

[[nodiscard]] inline PeerLane replication_lane(std::size_t directory_index) {
    if (directory_index == 0) return PeerLane::kReplication;
    return PeerLane{static_cast<std::uint8_t>(
        static_cast<std::size_t>(PeerLane::kSecondDisk) + directory_index - 1
    )};
}

struct PeerOptions {
    std::string client_id;
    std::optional<runtime::TlsIdentity> tls;
    Duration connect_timeout = 2s;
    std::optional<client::SaslOptions> sasl = std::nullopt;
    // Set if voters have a controller listener: it replaces `tls` and `sasl` on lanes to voters.
    struct ControllerListener {
        std::optional<runtime::TlsIdentity> tls;
        std::optional<client::SaslOptions> sasl;
    };
    std::optional<ControllerListener> controller = std::nullopt;
};

class Peers {
 public:
    Peers(runtime::World& world, PeerOptions options);
    Peers(const Peers&) = delete;
    Peers& operator=(const Peers&) = delete;

    // Closes every connection and waits for their tasks.
    [[nodiscard]] runtime::Task<void> stop();

    // With it, a node that is found at a stored address has to confirm its id.
    void set_cluster_id(std::string id) { cluster_id_ = std::move(id); }
    // Connections to an address that no source names any longer are closed.
    void set_address(BrokerId node, AddressSource source, runtime::Endpoint address);
    // The address at which the next request to a voter is tried first.
    [[nodiscard]] std::optional<runtime::Endpoint> voter_address(BrokerId node) const;

    // Breaks the connections to a node on the shards that the caller holds. Their pending
    // requests fail with kConnectionReset.
    void disconnect(BrokerId node, PeerLane lane);

    // Whether nobody listens where the node is (its process is gone, as opposed to slow or cut
    // off).
    [[nodiscard]] runtime::Task<bool> refuses_connections(BrokerId node, Instant deadline);

    // Nodes that answered and whose connections then broke may be dead, and the metadata is about
    // to say who takes over. Waits until each of those that matter has answered again or was given
    // up, at most `patience` from when it vanished.
    [[nodiscard]] runtime::Task<void> wait_for_vanished(
        Duration patience, std::function<bool(BrokerId)> matters
    );
    // The metadata has said what becomes of a node that does not answer.
    void give_up(BrokerId node);

    // One request, one try. kNotFound: nobody knows where the node is. Connection errors close the
    // lane; the next call connects anew.
    template <class Request>
    [[nodiscard]] runtime::Task<Result<typename Request::Response>> send(
        BrokerId node, PeerLane lane, Request request, Instant deadline
    ) {
        const auto open = co_await connection_to(node, lane, deadline);
        note(node, open ? std::optional<Error>() : open.error());
        if (!open) co_return fail(open.error());
        auto answer = co_await exchange(*open, std::move(request), deadline);
        note(node, answer ? std::optional<Error>() : answer.error());
        co_return answer;
    }
    // The same to an address whose node is not known yet.
    template <class Request>
    [[nodiscard]] runtime::Task<Result<typename Request::Response>> send_to(
        runtime::Endpoint to, PeerLane lane, Request request, Instant deadline
    ) {
        SEALANE_CO_TRY(const auto open, co_await connection(std::move(to), lane, deadline));
        co_return co_await exchange(open, std::move(request), deadline);
    }
    [[nodiscard]] runtime::Task<Result<std::shared_ptr<client::Connection>>> connection(
        runtime::Endpoint to, PeerLane lane, Instant deadline
    );

    // Tries each address of the node once. kNotFound: no address of the node is known.
    [[nodiscard]] runtime::Task<Result<std::shared_ptr<client::Connection>>> connection_to(
        BrokerId node, PeerLane lane, Instant deadline
    );

 private:
    struct Link {
        explicit Link(runtime::WaitQueue& waits) : changed(waits) {}
        std::shared_ptr<client::Connection> connection;
        bool connecting = false;
        BrokerId confirmed = kNoBroker;  // the node that `connection` is known to lead to
        std::optional<Error> last_error;
        runtime::Event changed;
    };
    using LinkKey = std::pair<runtime::Endpoint, PeerLane>;
    template <class Request>
    [[nodiscard]] runtime::Task<Result<typename Request::Response>> exchange(
        std::shared_ptr<client::Connection> open, Request request, Instant deadline
    ) {
        auto answer = co_await open->send(std::move(request), deadline);
        // Closed on this side, but not for good: see disconnect().
        if (!answer && answer.error().is_stopped() && !tasks_.stopping())
            co_return fail(ErrorCode::kConnectionReset, std::string(kClosedHere));
        co_return answer;
    }

    static constexpr std::string_view kClosedHere = "closed on this side";
    [[nodiscard]] std::vector<runtime::Endpoint> addresses_of(BrokerId node, PeerLane lane) const;
    [[nodiscard]] runtime::Task<Status> confirm_node(LinkKey key, BrokerId node, Instant deadline);
    void note(BrokerId node, const std::optional<Error>& error);
    [[nodiscard]] runtime::Task<void> connect(LinkKey key, Instant deadline);

    runtime::World& world_;
    PeerOptions options_;
    runtime::TaskGroup tasks_;
    std::string cluster_id_;
    runtime::PerShard<std::map<LinkKey, std::shared_ptr<Link>>> links_{world_};
    mutable std::mutex mutex_;  // for the next three
    std::map<BrokerId, NodeAddresses> addresses_;
    std::set<BrokerId> answering_;
    std::map<BrokerId, Instant> vanished_;  // since when
    runtime::Event settled_;                // one of them less
};

}  // namespace sealane::broker
