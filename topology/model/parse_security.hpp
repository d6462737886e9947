#pragma once
// Reads the keys that say how clients authenticate to a listener, and by which names they reach it.

#include "common/config/object_reader.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

// The key `sasl`. It also lowers the default of `client_auth`, so read that key afterwards.
[[nodiscard]] std::optional<ListenerSasl> read_listener_sasl(
    config::ObjectReader& r, ListenerSecurity security, ClientAuth& client_auth
);
// Reports a broker whose only TLS listeners have SASL.
void check_sasl_listeners(config::ObjectReader& r, const Broker& broker);
[[nodiscard]] std::vector<std::string> read_certificate_names(
    config::ObjectReader& r, bool has_tls
);
// The key `names` of a pair's clients.
[[nodiscard]] std::optional<Text> read_dns_domain(config::ObjectReader& r);

// Reads `admins` and `viewers`. A name without "User:" is a role of the domain.
void read_people(config::ObjectReader& r, Domain& domain);
void read_renewal(config::ObjectReader& r, Domain& domain);
// Reads `advertised` of a pair's clients. Returns an empty text if there is none.
[[nodiscard]] std::string read_advertised_host(config::ObjectReader& r);

// Reads `fence` and `mirror_principal` of an Apache Kafka cluster.
void read_fence(config::ObjectReader& r, Cluster& cluster);
// These two read from a Kafka cluster. `tls` counts only if it is a mapping.
[[nodiscard]] std::optional<ClusterTls> read_cluster_tls(config::ObjectReader& r);
[[nodiscard]] std::optional<SaslAccess> read_sasl_access(config::ObjectReader& r);
// The key `access`. `is_enforced`: the file turns on the ACLs of this cluster or pair.
[[nodiscard]] DeclaredAccess read_declared_access(config::ObjectReader& r, bool is_enforced);

// Refuses a pair whose clusters would share Kerberos keys.
void check_pair_keytab(config::ObjectReader& r, const Pair& pair);

}  // namespace sealane::topology
