#include "mirror/app/named_files.hpp"

#include "common/identity/secret_file.hpp"
#include "common/runtime_asio/tls_contexts.hpp"

namespace sealane::mirror {
namespace {

Status check_cluster(const ClusterAccess& cluster) {
    if (cluster.tls) {
        SEALANE_CHECK(asio_runtime::load_tls_context(*cluster.tls, asio_runtime::TlsRole::kClient));
    }
    if (!cluster.sasl || !cluster.sasl->secret.empty()) return {};
    SEALANE_CHECK(
        identity::read_small_file(cluster.sasl->secret_file, identity::FileSecrecy::kSecret)
    );
    return {};
}

}  // namespace

Status check_named_files(const MirrorConfig& config) {
    if (config.links) {
        const auto role =
            config.links->address ? asio_runtime::TlsRole::kServer : asio_runtime::TlsRole::kClient;
        const auto usable = asio_runtime::load_tls_context(config.links->tls, role);
        if (!usable) return fail(usable.error().in("links"));
    }
    for (const auto& [peer, file] : config.peer_ca_files) {
        const auto usable = asio_runtime::load_tls_context(
            *config.peer_trust(peer), asio_runtime::TlsRole::kClient
        );
        if (!usable) return fail(usable.error().in("peer " + peer));
    }
    for (const ClusterAccess& cluster : config.clusters) {
        if (const Status good = check_cluster(cluster); !good)
            return fail(good.error().in("cluster " + cluster.name));
    }
    return {};
}

}  // namespace sealane::mirror
