#pragma once
// The settings that an application needs for a pair or a cluster, as a properties file. Pure.

#include "topology/model/topology.hpp"

namespace sealane::topology {

enum class ClientLibrary : std::uint8_t { kJava, kLibrdkafka };

// The pair listeners of both clusters, joined by commas.
[[nodiscard]] std::string pair_bootstrap(const Topology& topology, const Pair& pair);
[[nodiscard]] std::string pair_client_config(
    const Topology& topology, const Pair& pair, ClientLibrary library
);
// kBadConfig unless `name` is a Sealane cluster whose listeners have addresses. If `listener` is
// empty, it takes the one that suits applications best.
[[nodiscard]] Result<std::string> cluster_client_config(
    const Topology& topology,
    const std::string& name,
    ClientLibrary library,
    const std::string& listener
);

// A name under which a broker of a pair with `names` is advertised.
struct DnsName {
    std::string name;
    std::vector<std::string> hosts;  // its own, and then its second addresses
};
[[nodiscard]] std::vector<DnsName> dns_names_of(const Topology& topology, const Pair& pair);

}  // namespace sealane::topology
