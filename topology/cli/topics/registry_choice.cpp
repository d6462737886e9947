#include "topology/cli/topics/registry_choice.hpp"

#include "topology/cli/link_choice.hpp"

#include <algorithm>

namespace sealane::topology {

Result<config::RegistryAccess> chosen_registry(const ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    config::RegistryAccess access{invocation.text("registry")};
    if (!invocation.has("registry") && has_topology(invocation)) {
        SEALANE_TRY(const Topology topology, command_topology(session.context));
        if (const Cluster* const cluster = topology.find_cluster(session.name))
            access = cluster->schema_registry.value_or(access);
    }
    if (!access.url.starts_with("http://") && !access.url.starts_with("https://"))
        return fail(
            ErrorCode::kBadConfig,
            "name the schema registry with --registry=https://HOST:PORT, or as the cluster's "
            "schema_registry in the topology"
        );
    while (access.url.ends_with('/')) access.url.pop_back();
    if (invocation.has("registry-ca")) access.ca_file = invocation.text("registry-ca");
    if (invocation.has("registry-user") != invocation.has("registry-secret-file"))
        return fail(
            ErrorCode::kBadConfig, "--registry-user and --registry-secret-file need each other"
        );
    if (!invocation.has("registry-user")) return access;
    if (!config::protects_secrets(access.url) ||
        !std::ranges::all_of(access.other_urls, config::protects_secrets))
        return fail(
            ErrorCode::kBadConfig, "a password needs a registry with https, or one on this host"
        );
    access.tokens = {};
    access.user = invocation.text("registry-user");
    access.secret_file = invocation.text("registry-secret-file");
    return access;
}

}  // namespace sealane::topology
