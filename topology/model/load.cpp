#include "topology/model/load.hpp"

#include "common/config/yaml.hpp"
#include "topology/model/access_files.hpp"
#include "topology/model/identity_files.hpp"
#include "topology/model/pair.hpp"
#include "topology/model/parse.hpp"

#include <filesystem>
#include <fstream>

namespace sealane::topology {

namespace {

void find_local_files(Domain& domain) {
    const auto is_readable = [](const std::string& file) { return std::ifstream(file).is_open(); };
    if (is_readable(authority_chain_file(domain))) domain.chain_file = authority_chain_file(domain);
    for (const std::string& role : personal_roles(domain))
        if (!is_readable(acting_identity(domain).key) &&
            is_readable(role_identity(domain, role).key))
            domain.acting_role = role;
}

}  // namespace

Result<Topology> load_topology(const std::string& file) {
    SEALANE_TRY(const std::string text, read_text_file(file, config::kYamlBytesMax));
    SEALANE_TRY(Topology topology, parse_topology(text, file));
    const std::filesystem::path base = std::filesystem::absolute(file).parent_path();
    const auto resolve = [&base](Text& path) {
        path.value = (base / path.value).lexically_normal().string();
    };
    for (Domain& domain : topology.domains) {
        resolve(domain.secrets);
        if (domain.ca) resolve(*domain.ca);
        find_local_files(domain);
    }
    const auto resolve_sasl = [&resolve](std::optional<ListenerSasl>& sasl) {
        if (sasl && sasl->plain_users_file) resolve(*sasl->plain_users_file);
        if (sasl && sasl->jwks_file) resolve(*sasl->jwks_file);
        if (sasl && sasl->keytab) resolve(*sasl->keytab);
    };
    const auto resolve_passwords = [&base](DeclaredAccess& access) {
        for (auto& [user, path] : access.password_files)
            path = (base / path).lexically_normal().string();
    };
    for (Cluster& cluster : topology.clusters) {
        resolve_passwords(cluster.access);
        for_each_access_file(cluster, [&base](std::string& path, auto, bool) {
            path = (base / path).lexically_normal().string();
        });
        for (Broker& broker : cluster.brokers)
            for (Listener& listener : broker.listeners) {
                listener.sasl = sasl_of_broker(listener.sasl, cluster, broker);
                resolve_sasl(listener.sasl);
            }
    }
    for (Pair& pair : topology.pairs) {
        resolve_sasl(pair.sasl);
        resolve_passwords(pair.access);
    }
    for (BackupStore& store : topology.stores) {
        config::StoreAccess& access = store.access;
        for (std::string* path : {&access.key_file, &access.credentials_file, &access.ca_file})
            if (!path->empty()) *path = (base / *path).lexically_normal().string();
    }
    return topology;
}

}  // namespace sealane::topology
