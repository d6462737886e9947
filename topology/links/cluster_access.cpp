#include "topology/links/cluster_access.hpp"

#include "common/login/managed_login.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/model/identity_files.hpp"

#include <filesystem>

namespace sealane::topology {

Result<client::ClientOptions> client_options(
    const Topology& topology, const Cluster& cluster, std::optional<ListenerSecurity> wanted
) {
    const ListenerSecurity security = wanted.value_or(
        cluster.has_tls_listener() ? ListenerSecurity::kTls : ListenerSecurity::kPlain
    );
    client::ClientOptions options;
    options.client_id = "sealane-cli";
    options.server_name = cluster.tls_server_name;
    for (const auto& [from, to] : cluster.address_map)
        options.address_map[{from.host, from.port, ""}] = {to.host, to.port, ""};
    for (const Broker& broker : cluster.brokers) {
        for (const Listener& listener : broker.listeners) {
            const auto& address = listener.advertised ? listener.advertised : listener.address;
            if (listener.security == security && !listener.sasl && address)
                options.bootstrap.push_back({address->host, address->port, ""});
        }
    }
    if (cluster.kind == ClusterKind::kKafka && cluster.security == security) {
        for (const auto& address : cluster.bootstrap)
            options.bootstrap.push_back({address.host, address.port, ""});
    }
    if (options.bootstrap.empty()) {
        return fail(
            ErrorCode::kBadConfig,
            "cluster " + cluster.name.value + " has no " +
                (security == ListenerSecurity::kTls ? "TLS" : "plain") + " listener with an address"
        );
    }
    if (const auto& own = cluster.own_tls) {
        options.tls = {
            cluster.domain.value, login::ca_file_of(own->ca), own->certificate, own->key
        };
    } else if (security == ListenerSecurity::kTls) {
        const Domain* domain = topology.find_domain(cluster.domain.value);
        if (domain == nullptr)
            return fail(ErrorCode::kBadConfig, "cluster " + cluster.name.value + " has no domain");
        const IdentityFiles files = acting_identity(*domain);
        runtime::TlsIdentity& tls = options.tls.emplace();
        tls.domain = domain->name.value;
        tls.ca_file = files.ca;
        if (!cluster.sasl) tls.certificate_file = files.certificate;
        if (!cluster.sasl) tls.key_file = files.key;
    }
    if (cluster.sasl) {
        client::SaslOptions& sasl = options.sasl.emplace();
        sasl.mechanism = cluster.sasl->mechanism;
        sasl.user = cluster.sasl->user;
        sasl.secret_file = cluster.sasl->secret_file.value;
        sasl.kerberos_service = cluster.sasl->kerberos_service;
        // An operator who lacks the mirror's keytab logs in with their own ticket.
        if (std::error_code unreadable; sasl.mechanism == client::SaslMechanism::kGssapi &&
                                        !std::filesystem::exists(sasl.secret_file, unreadable))
            sasl.user = sasl.secret_file = "";
        sasl = login::with_tokens(sasl, cluster.sasl->tokens);
    }
    return options;
}

void have_little_patience(client::ClientOptions& options) {
    options.connect_timeout = ResponseTimeout(2s);
    options.request_timeout = ResponseTimeout(5s);
    options.reconnect_backoff_longest = 1s;
}

}  // namespace sealane::topology
