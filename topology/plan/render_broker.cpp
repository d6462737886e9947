// The configuration file of a broker.

#include "topology/model/data_directories.hpp"
#include "topology/model/kubernetes.hpp"
#include "topology/model/pair.hpp"
#include "topology/model/quorum.hpp"
#include "topology/model/tier_store.hpp"
#include "topology/plan/render.hpp"
#include "topology/plan/render_parts.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using config::yaml_quote;
using rendering::list_of;
using rendering::resolved;
using rendering::selection;
using rendering::tls_block;

std::string_view name_of(ClientAuth auth) {
    switch (auth) {
        case ClientAuth::kNone:
            return "none";
        case ClientAuth::kRequested:
            return "requested";
        case ClientAuth::kRequired:
            return "required";
    }
    return "required";
}

std::string listener_sasl_block(const ListenerSasl& sasl, const RenderOptions& options) {
    const auto file = [&](const Text& path) { return yaml_quote(resolved(path.value, options)); };
    std::vector<std::string> mechanisms;
    for (const identity::SaslMechanism one : sasl.mechanisms) mechanisms.emplace_back(name_of(one));
    std::string out = "    sasl:\n      enabled.mechanisms: " + list_of(mechanisms) + "\n";
    if (sasl.plain_users_file)
        out += "      plain.users.file: " + file(*sasl.plain_users_file) + "\n";
    if (sasl.keytab)
        out += "      kerberos:\n        keytab: " + file(*sasl.keytab) +
               "\n        principal.to.local.rules: " + yaml_quote(sasl.kerberos_rules) + "\n";
    if (!sasl.jwks_file && sasl.jwks_url.empty()) return out;
    out += "      oauthbearer:\n";
    out += sasl.jwks_file ? "        jwks.file: " + file(*sasl.jwks_file) + "\n"
                          : "        jwks.url: " + yaml_quote(sasl.jwks_url) + "\n";
    out += "        issuer: " + yaml_quote(sasl.issuer) + "\n";
    out += "        audience: " + list_of(sasl.audience) + "\n";
    return out + "        principal.claim: " + yaml_quote(sasl.principal_claim) + "\n";
}

std::string listener_block(
    const Domain& domain,
    const IdentityFiles& identity,
    const Listener& listener,
    const RenderOptions& options
) {
    const HostPort address = listener.address.value_or(HostPort{"127.0.0.1", 0});
    std::string out = "  - name: " + yaml_quote(listener.name.value) + "\n" +
                      "    address: " + yaml_quote(address.to_string()) + "\n";
    if (listener.advertised)
        out += "    advertised: " + yaml_quote(listener.advertised->to_string()) + "\n";
    if (listener.security == ListenerSecurity::kTls) {
        out += tls_block(domain, identity, "    ", options);
        out += "      client.auth: " + std::string(name_of(listener.client_auth)) + "\n";
    }
    if (listener.sasl) out += listener_sasl_block(*listener.sasl, options);
    return out;
}

Result<std::string> pair_listener_block(
    const Topology& topology,
    const PairSide& side,
    const Broker& broker,
    const RenderOptions& options
) {
    const Pair& pair = side.pair;
    const Domain* const clients = client_domain_of(topology, pair);
    if (pair.client_domain && clients == nullptr)
        return fail(ErrorCode::kNotFound, "there is no domain '" + pair.client_domain->value + "'");
    const Listener listener = side.listener(broker);
    std::string out = clients == nullptr
                          ? listener_block({}, {}, listener, options)
                          : listener_block(*clients, side.identity(*clients), listener, options);
    out += "    pair:\n      name: " + yaml_quote(pair.name.value) + "\n";
    out += "      cluster.id: " + yaml_quote(cluster_id_of(topology, pair)) + "\n";
    out += "      node.id.offset: " + std::to_string(side.node_id_offset());
    const auto& links = side.is_far() ? pair.far->failback_links : pair.links;
    out += "\n      links: " + list_of(std::vector{links[0], links[1]}) + "\n";
    if (pair.far) out += "      far.link: " + yaml_quote(pair.far->link.value) + "\n";
    if (side.is_far()) out += "      far.standby: true\n";
    if (pair.acls) out += "      acls: true\n";
    std::vector<std::string> second;
    for (const HostPort& address : second_addresses_at(topology, pair, broker))
        second.push_back(address.to_string());
    if (!second.empty()) out += "      second.addresses: " + list_of(second) + "\n";
    out += "      topics: " + selection(pair.topics.include, pair.topics.exclude);
    return out + "      groups: " + selection(pair.groups.include, pair.groups.exclude);
}

// What makes one broker of several: the cluster's id and how its nodes find and know each other.
// Every node votes or may come to vote later, so process.roles stays at both.
Result<std::string> quorum_block(
    const Topology& topology, const Cluster& cluster, const Broker& broker
) {
    // Pods lose their volumes routinely, and bootstrap servers rejoin the quorum by themselves.
    const bool in_pods = kubernetes_of(topology, cluster) != nullptr;
    std::vector<std::string> voters;
    for (const std::int32_t id : voters_of(cluster)) {
        const auto voter = std::ranges::find(cluster.brokers, id, &Broker::id);
        const Listener* listener =
            voter == cluster.brokers.end() ? nullptr : inter_broker_listener(cluster, *voter);
        if (listener == nullptr) {
            return fail(
                ErrorCode::kBadConfig,
                "voter " + std::to_string(id) + " of cluster " + cluster.name.value +
                    " has no listener '" + inter_broker_listener(cluster) + "'"
            );
        }
        const auto address = reachable_address(*listener);
        if (!address) {
            return fail(
                ErrorCode::kBadConfig,
                "the address of broker " + std::to_string(id) + " of cluster " +
                    cluster.name.value +
                    " must be known before the brokers start; give its listener " +
                    listener->name.value + " a port"
            );
        }
        voters.push_back((in_pods ? "" : std::to_string(id) + "@") + address->to_string());
    }
    std::string out = "cluster.id: " + yaml_quote(cluster_id_of(topology, cluster)) + "\n";
    if (!broker.rack.empty()) out += "broker.rack: " + yaml_quote(broker.rack) + "\n";
    out += (in_pods ? "controller.quorum.bootstrap.servers: " : "controller.quorum.voters: ") +
           list_of(voters) + "\n";
    out += "inter.broker.listener.name: " + yaml_quote(inter_broker_listener(cluster)) + "\n";
    out += "broker.principals: " + list_of(broker_principals(topology, cluster)) + "\n";
    return out;
}

std::string tier_block(const config::StoreAccess& access, const RenderOptions& options) {
    const auto line = [](const std::string& key, const std::string& value) {
        return value.empty() ? "" : "sealane.tier." + key + ": " + yaml_quote(value) + "\n";
    };
    const auto file = [&options](const std::string& path) {
        return path.empty() ? path : resolved(path, options);
    };
    const std::string url = tier_url(access);
    const std::string key = line("key.file", file(access.key_file));
    if (access.is_folder()) return line("url", file(url)) + key;
    const config::StoreAuth& auth = access.auth;
    return line("url", url) + key + line("endpoint", access.endpoint) +
           line("region", access.is_s3() ? access.region : "") +
           line("addressing", access.addressing) + line("ca.file", file(access.ca_file)) +
           line("credentials.file", file(access.credentials_file)) + line("proxy", access.proxy) +
           line("sse", access.sse) + line("kms.key", access.kms_key) +
           line("storage.class", access.storage_class) + line("auth.method", auth.method) +
           line("auth.endpoint", auth.endpoint) + line("auth.token.file", auth.token_file) +
           line("auth.role", auth.role) + line("auth.tenant", auth.tenant);
}

Result<std::string> broker_file(
    const Topology& topology,
    const Cluster& cluster,
    const Broker& broker,
    const RenderOptions& options
) {
    const Domain& domain = *topology.find_domain(cluster.domain.value);
    std::vector<std::string> super_users = domain.admins;
    super_users.push_back(operator_identity(domain).principal);
    // Without TLS nobody has a name; the mirror is whoever comes.
    const std::string mirror =
        cluster.has_tls_listener() ? mirror_identity(domain).principal : "User:ANONYMOUS";
    std::string out = "# Cluster " + cluster.name.value + ", broker " + std::to_string(broker.id) +
                      ". Rendered from topology " + topology.name.value + ".\n";
    out += "node.id: " + std::to_string(broker.id) + "\n";
    if (cluster.brokers.size() > 1 || kubernetes_of(topology, cluster) != nullptr) {
        SEALANE_TRY(const std::string quorum, quorum_block(topology, cluster, broker));
        out += quorum;
    } else if (cluster.cluster_id) {
        out += "cluster.id: " + yaml_quote(cluster.cluster_id->value) + "\n";
    }
    // A single broker takes its first listener for that, unless it is told.
    if (cluster.brokers.size() == 1 && !broker.listeners.empty() && broker.listeners.front().sasl)
        out += "inter.broker.listener.name: " + yaml_quote(inter_broker_listener(cluster)) + "\n";
    std::string directories;
    for (const std::string& path : split_directories(topology.data_dir_of(cluster, broker)))
        directories += (directories.empty() ? "" : ",") + resolved(path, options);
    out +=
        (directories.contains(',') ? "log.dirs: " : "log.dir: ") + yaml_quote(directories) + "\n";
    out += "listeners:\n";
    for (const Listener& listener : broker.listeners)
        out += listener_block(domain, broker_identity(domain, broker), listener, options);
    for (const PairSide& side : pair_sides_of(topology, cluster)) {
        SEALANE_TRY(const std::string block, pair_listener_block(topology, side, broker, options));
        out += block;
    }
    out += "super.users: " + list_of(super_users) + "\n";
    out += "mirror.principals: " + list_of(std::vector<std::string>{mirror}) + "\n";
    std::vector<std::string> viewers = domain.viewers;
    for (const PairSide& side : pair_sides_of(topology, cluster))
        if (const Domain* const clients = client_domain_of(topology, side.pair))
            for (const std::string& viewer : clients->viewers)
                if (std::ranges::count(viewers, viewer) == 0) viewers.push_back(viewer);
    if (!viewers.empty()) out += "sealane.viewer.principals: " + list_of(viewers) + "\n";
    const HostPort admin = broker.admin.value_or(HostPort{"127.0.0.1", 0});
    out += "admin.address: " + yaml_quote(admin.to_string()) + "\n";
    if (const BackupStore* const store = find_tier_store(topology, cluster))
        out += tier_block(store->access, options);
    for (const BrokerOption& option : cluster.options)
        out += yaml_quote(option.key.value) + ": " + yaml_quote(option.value) + "\n";
    return out;
}

Result<const Cluster*> renderable_cluster(const Topology& topology, std::string_view name) {
    const Cluster* cluster = topology.find_cluster(name);
    if (cluster == nullptr)
        return fail(ErrorCode::kNotFound, "there is no cluster '" + std::string(name) + "'");
    if (cluster->kind == ClusterKind::kKafka) {
        return fail(
            ErrorCode::kUnsupported,
            "cluster '" + std::string(name) + "' is Apache Kafka; its brokers are configured there"
        );
    }
    if (topology.find_domain(cluster->domain.value) == nullptr)
        return fail(ErrorCode::kNotFound, "there is no domain '" + cluster->domain.value + "'");
    return cluster;
}

}  // namespace

Result<std::string> render_broker(
    const Topology& topology,
    std::string_view cluster,
    std::int32_t broker_id,
    const RenderOptions& options
) {
    SEALANE_TRY(const Cluster* found, renderable_cluster(topology, cluster));
    for (const Broker& broker : found->brokers) {
        if (broker.id == broker_id) return broker_file(topology, *found, broker, options);
    }
    return fail(
        ErrorCode::kNotFound,
        "cluster '" + std::string(cluster) + "' has no broker " + std::to_string(broker_id)
    );
}

Result<std::vector<RenderedFile>> render_brokers(
    const Topology& topology, const RenderOptions& options
) {
    std::vector<RenderedFile> files;
    for (const Cluster& cluster : topology.clusters) {
        if (cluster.kind == ClusterKind::kKafka) continue;
        SEALANE_CHECK(renderable_cluster(topology, cluster.name.value));
        for (const Broker& broker : cluster.brokers) {
            SEALANE_TRY(std::string content, broker_file(topology, cluster, broker, options));
            files.push_back(
                {cluster.name.value + "-" + std::to_string(broker.id), std::move(content)}
            );
        }
    }
    return files;
}

}  // namespace sealane::topology
