#pragma once
// Where the certificates and keys of a domain lie, and which principal each stands for. One layout
// for everybody: whoever makes certificates (the demo, an operator's tool) follows it, and the
// rendered configurations name these files.
//   <secrets>/ca.crt              the trust root; ca.key only where certificates are made
//   <secrets>/broker.crt, .key    the domain's brokers; a broker with `identity: x` has x.crt,
//                                 x.key
//   <secrets>/mirror.crt, .key    the domain's mirror process
//   <secrets>/links.crt, .key     the same before mirrors of other domains
//   <secrets>/peers.crt           the authorities of those
//   <secrets>/operator.crt, .key  the operator's command line
//   <secrets>/client.crt, .key    ordinary clients
// Subjects are O=<domain>, CN=<role>; the principal is "User:CN=<role>,O=<domain>" (RFC 2253).

#include "topology/model/topology.hpp"

namespace sealane::topology {

struct IdentityFiles {
    std::string ca;
    std::string certificate;
    std::string key;
    std::string common_name;
    std::string principal;
};

// Paths as the file has them: relative ones are relative to the topology file.
[[nodiscard]] IdentityFiles broker_identity(const Domain& domain, const Broker& broker);
[[nodiscard]] IdentityFiles mirror_identity(const Domain& domain);
// Its `ca` are the authorities of the other domains, as topology/plan/host_folders.hpp puts them
// together.
[[nodiscard]] IdentityFiles links_identity(const Domain& domain);
// Where the mirror of `domain` has the CA of one other domain alone.
[[nodiscard]] std::string peer_authority_file(const Domain& domain, const std::string& peer);
[[nodiscard]] IdentityFiles operator_identity(const Domain& domain);
// The operator's, or that of an admin or viewer on a machine without the operator's key.
[[nodiscard]] IdentityFiles acting_identity(const Domain& domain);
// The admins and then the viewers whose principals `sealane domain issue` can create.
[[nodiscard]] std::vector<std::string> personal_roles(const Domain& domain);
// The first word of a principal's name, which can be part of a file name.
[[nodiscard]] std::string role_named_by(const std::string& principal);
// Where an intermediate CA is stored with its issuers, for clients that need a root.
[[nodiscard]] std::string authority_chain_file(const Domain& domain);
[[nodiscard]] IdentityFiles client_identity(const Domain& domain);
// Any other role, "producer-1" say.
[[nodiscard]] IdentityFiles role_identity(const Domain& domain, const std::string& role);

}  // namespace sealane::topology
