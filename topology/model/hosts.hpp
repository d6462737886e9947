#pragma once
// Brokers and mirrors on hosts: reading their host names, and the addresses that follow from them.

#include "common/config/object_reader.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

// Whether the text is a name or an address that can safely be passed to the `reach` command.
[[nodiscard]] bool is_host_name(std::string_view host);
void read_host(config::ObjectReader& r, std::optional<Text>& host);
// Reads a cluster's `hosts` as brokers with the ids 1, 2, 3 and so on.
[[nodiscard]] std::vector<Broker> read_broker_hosts(config::ObjectReader& r);
// The TLS listener of a broker that lists none.
[[nodiscard]] Listener default_listener(Mark mark);

// Fills in the addresses and mirrors that the file leaves out. It changes only what could not run
// otherwise, so the processes of a complete file keep their configurations.
void place_on_hosts(Topology& topology);
// The mirrors that a domain with links gets on the hosts of this cluster, if the file lists none.
[[nodiscard]] std::vector<MirrorProcess> default_mirrors(const Cluster& cluster);

}  // namespace sealane::topology
