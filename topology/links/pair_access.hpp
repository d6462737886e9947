#pragma once
// How an application connects to a pair: to the pair listeners, with the timeouts that `sealane
// pair client-config` advises, and with the client certificate of the pair's domain.

#include "common/client/cluster_client.hpp"
#include "topology/model/pair.hpp"

namespace sealane::topology {

// The user as which a client logs in, if the pair's listeners ask for SASL.
using PairLogin = std::optional<client::SaslOptions>;

// With `only`, the bootstrap list has the addresses of that cluster alone.
[[nodiscard]] client::ClientOptions pair_client_options(
    const Topology& topology,
    const Pair& pair,
    const PairLogin& login = {},
    std::optional<std::size_t> only = std::nullopt
);

// The member of a node ID that a pair listener has shown, as an index for Pair::member(). The last
// member's IDs have no upper limit.
[[nodiscard]] inline std::size_t side_of_node(const Pair& pair, BrokerId node) {
    if (pair.far && node.value >= 2 * kSecondClusterIdOffset) return kFarMember;
    return node.value >= kSecondClusterIdOffset ? 1 : 0;
}

}  // namespace sealane::topology
