#pragma once
// The files with which the mirror and the command line reach a cluster and its schema registry,
// besides the certificates of its domain, and the key with which they hash its records.

#include "topology/model/topology.hpp"

#include <string_view>

namespace sealane::topology {

// Calls `visit(path, suffix, is_secret)` for each. The suffix ends the file's name on a mirror's
// host.
void for_each_access_file(auto& cluster, auto visit) {
    const auto take = [&visit](auto& path, std::string_view suffix, bool is_secret) {
        if (!path.empty()) visit(path, suffix, is_secret);
    };
    if (cluster.sasl) {
        take(cluster.sasl->secret_file.value, ".password", true);
        take(cluster.sasl->tokens.ca_file, ".oauth-ca", false);
    }
    if (cluster.own_tls) {
        if (cluster.own_tls->ca != config::kSystemCa) take(cluster.own_tls->ca, ".kafka-ca", false);
        take(cluster.own_tls->certificate, ".kafka-certificate", false);
        take(cluster.own_tls->key, ".kafka-key", true);
    }
    take(cluster.hash_key_file, ".hash-key", true);
    if (cluster.schema_registry) {
        take(cluster.schema_registry->secret_file, ".registry-password", true);
        take(cluster.schema_registry->ca_file, ".registry-ca", false);
        take(cluster.schema_registry->certificate_file, ".registry-certificate", false);
        take(cluster.schema_registry->key_file, ".registry-key", true);
        take(cluster.schema_registry->tokens.ca_file, ".registry-oauth-ca", false);
    }
}

}  // namespace sealane::topology
