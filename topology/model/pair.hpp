#pragma once
// What follows from a pair for the brokers of its members.

#include "topology/model/identity_files.hpp"

#include <set>

namespace sealane::topology {

// Clients see the node ids of a pair's second cluster with this added, and those of its far standby
// with twice as much.
inline constexpr std::int32_t kSecondClusterIdOffset = 10'000;

// One cluster's part in a pair.
struct PairSide {
    const Pair& pair;
    const Cluster& cluster;
    std::size_t index = 0;  // as in Pair::member()

    [[nodiscard]] bool is_far() const { return index == kFarMember; }
    [[nodiscard]] const Mark& mark() const { return pair.member(index).mark; }
    [[nodiscard]] std::int32_t node_id_offset() const {
        return static_cast<std::int32_t>(index) * kSecondClusterIdOffset;
    }

    // A broker's listener for the pair: on the host of the listener that the brokers use among
    // themselves, at the pair's port for this cluster. The broker's own entry goes before that.
    [[nodiscard]] Listener listener_on_host(const Broker& broker) const;
    // The same as clients are told of it: under its DNS name, if the pair has `names`.
    [[nodiscard]] Listener listener(const Broker& broker) const;
    // Call it only if the pair has `names`.
    [[nodiscard]] std::string dns_name(const Broker& broker) const;
    // The certificate that all of the cluster's brokers show there. `clients` is the pair's domain.
    [[nodiscard]] IdentityFiles identity(const Domain& clients) const;
};

// Each includes far standbys, and leaves out clusters that the topology does not have.
[[nodiscard]] std::vector<PairSide> sides_of(const Topology& topology, const Pair& pair);
[[nodiscard]] std::vector<PairSide> pair_sides_of(const Topology& topology, const Cluster& cluster);
[[nodiscard]] std::vector<PairSide> all_pair_sides(const Topology& topology);

// A broker's DNS name has two records: its own host, and a host of the other cluster. That host
// opens the broker's port when the broker's site is lost, and tells clients where the primary is.
struct SecondAddress {
    std::string name;
    std::string own_host;
    std::string other_host;
    const Broker* other_broker = nullptr;  // which runs on other_host
    HostPort listen;                       // where that broker listens for it
};
// Empty unless the pair has `names`. Brokers without a known address are left out.
[[nodiscard]] std::vector<SecondAddress> second_addresses_of(
    const Topology& topology, const Pair& pair
);
// Where a broker of the pair listens for brokers of the other cluster, without repetitions.
[[nodiscard]] std::set<HostPort> second_addresses_at(
    const Topology& topology, const Pair& pair, const Broker& broker
);
// The names in the certificate of one cluster's pair listeners.
[[nodiscard]] std::set<std::string> certificate_names_of(
    const Topology& topology, const PairSide& side
);
// Replaces {cluster} and {id}.
[[nodiscard]] std::string advertised_host_of(
    std::string pattern, const std::string& cluster, std::int32_t id
);
// Whether Java and other TLS clients take the text as a host name (RFC 1123).
[[nodiscard]] bool is_dns_name(std::string_view name);

// Null if the pair's listeners are plain, or the domain is unknown.
[[nodiscard]] const Domain* client_domain_of(const Topology& topology, const Pair& pair);

// Fills in {cluster} and {id} in the path of the keytab.
[[nodiscard]] std::optional<ListenerSasl> sasl_of_broker(
    std::optional<ListenerSasl> sasl, const Cluster& cluster, const Broker& broker
);

}  // namespace sealane::topology
