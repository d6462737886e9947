#include "topology/plan/chart_values.hpp"

#include "common/base/assert.hpp"
#include "common/base/base64.hpp"
#include "common/base/text.hpp"
#include "common/config/yaml.hpp"
#include "topology/model/access_files.hpp"
#include "topology/model/identity_files.hpp"
#include "topology/model/kubernetes.hpp"
#include "topology/model/pair.hpp"
#include "topology/model/parse.hpp"
#include "topology/model/quorum.hpp"

#include <algorithm>
#include <cctype>
#include <ranges>
#include <set>

namespace sealane::topology {

namespace {

constexpr std::string_view kApplyJobNamespace = "sealane-apply";

std::string indented_yaml(std::string_view text, std::string_view indent) {
    std::string out;
    if (text.ends_with('\n')) text.remove_suffix(1);
    for (const auto line : std::views::split(text, '\n'))
        out += concat(indent, std::string_view(line), "\n");
    return out;
}

std::string block_scalar(std::string_view text, std::string_view indent) {
    return "|\n" + indented_yaml(text, indent);
}

std::string values_heading(const Topology& topology, std::string_view where) {
    return concat(
        "# Rendered from topology ", topology.name.value, ", for namespace ", where, ".\n"
    );
}

std::string key_item(std::string_view key, std::string_view path) {
    return concat(
        "    - {key: ", config::yaml_quote(key), ", path: ", config::yaml_quote(path), "}\n"
    );
}

ChartRelease begin_release(
    const Topology& topology, const std::string& name, const KubernetesPlace& place
) {
    const std::string& where = place.namespace_name.value;
    return {
        .name = name,
        .namespace_name = where,
        .values = concat(
            values_heading(topology, where),
            concat("fullnameOverride: ", config::yaml_quote(name), "\n"),
            concat("clusterDomain: ", config::yaml_quote(place.cluster_domain), "\n")
        ),
        .secrets = {},
        .values_file = name + "/values.yaml",
        .secrets_file = name + "/secrets.yaml",
    };
}

// Puts the keys into a Secret, and returns the values that mount them at their paths. The keys of a
// Secret may not hold '/'. Two paths that differ only there are told apart by a number.
std::string mount_keys(ChartRelease& release, std::vector<CopiedFile> keys) {
    if (keys.empty()) return {};
    const std::string secret = release.name + "-keys";
    std::string values = concat("  keysSecret: ", secret, "\n  keys:\n");
    std::map<std::string, int> seen;
    for (CopiedFile& key : keys) {
        std::string name = key.to;
        std::ranges::replace(name, '/', '.');
        if (const int before = seen[name]++; before > 0) name += concat(".", before);
        values += key_item(name, key.to);
        key.to = name;
    }
    release.secrets.push_back({secret, std::move(keys)});
    return values;
}

std::string client_ports(const Topology& topology, const Cluster& cluster) {
    const Broker& broker = cluster.brokers.front();
    std::vector<Listener> listeners = broker.listeners;
    for (const PairSide& side : pair_sides_of(topology, cluster))
        listeners.push_back(side.listener(broker));
    std::string ports;
    for (const Listener& listener : listeners) {
        if (!listener.address || is_loopback(listener.address->host)) continue;
        ports += concat(ports.empty() ? "" : ", ", listener.address->port);
    }
    return "[" + ports + "]";
}

// The chart's hooks and its test connect as the domain's operator.
std::string operator_access(
    ChartRelease& release, const Topology& topology, const Cluster& cluster
) {
    const Listener* listener = inter_broker_listener(cluster, cluster.brokers.front());
    const auto address = listener == nullptr ? std::nullopt : reachable_address(*listener);
    if (!address) return {};
    std::string bootstrap;
    for (const Broker& broker : cluster.brokers) {
        const Listener* own = inter_broker_listener(cluster, broker);
        if (own != nullptr && own->advertised)
            bootstrap += concat(bootstrap.empty() ? "" : ",", own->advertised->to_string());
    }
    std::string values = concat("  bootstrap: ", config::yaml_quote(bootstrap), "\n");
    if (listener->security != ListenerSecurity::kTls) return values;
    const IdentityFiles files = operator_identity(*topology.find_domain(cluster.domain.value));
    release.secrets.push_back(
        {release.name + "-operator",
         {{{files.ca}, "ca.crt", false},
          {{files.certificate}, "tls.crt", false},
          {{files.key}, "tls.key", true}}}
    );
    return values + concat("  operatorSecret: ", release.secrets.back().name, "\n");
}

const HostFolder& folder_named(const std::vector<HostFolder>& folders, const std::string& name) {
    const auto found = std::ranges::find(folders, name, &HostFolder::name);
    SEALANE_ASSERT(found != folders.end());
    return *found;
}

// The alerts page once for each site, and two datacenters may use the same namespace.
std::string metrics_values(
    const Topology& topology, const KubernetesPlace& place, const std::optional<HostPort>& admin
) {
    const auto site = std::ranges::find_if(topology.datacenters, [&place](const Datacenter& one) {
        return one.kubernetes && &*one.kubernetes == &place;
    });
    SEALANE_ASSERT(site != topology.datacenters.end());
    return concat(
        "metrics:\n  port: ",
        admin.value_or(HostPort{}).port,
        "\n  site: ",
        config::yaml_quote(site->name.value),
        "\n"
    );
}

void describe_brokers(
    ChartRelease& release,
    const Topology& topology,
    const Cluster& cluster,
    const std::vector<HostFolder>& folders
) {
    const Broker& first = cluster.brokers.front();
    const auto folder_of_broker = [&](const Broker& broker) -> const HostFolder& {
        return folder_named(folders, concat(cluster.name.value, "-", broker.id));
    };
    std::string values =
        concat("replicas: ", cluster.brokers.size(), "\nfirstNodeId: ", first.id, "\n");
    values += metrics_values(topology, *kubernetes_of(topology, cluster), first.admin);
    const auto is_external = [](const PairSide& side) {
        return !side.pair.advertised_host.empty();
    };
    if (std::ranges::any_of(pair_sides_of(topology, cluster), is_external))
        values += "external:\n  enabled: true\n";
    values += concat("rendered:\n  ports: ", client_ports(topology, cluster), "\n");
    values += mount_keys(release, folder_of_broker(first).keys);
    values += operator_access(release, topology, cluster);
    values += "  configs:\n";
    for (const Broker& broker : cluster.brokers) {
        const std::string& text = folder_of_broker(broker).configuration.content;
        values += concat("    \"", broker.id, "\": ", block_scalar(text, "      "));
    }
    release.values += values;
}

void describe_mirror(
    ChartRelease& release,
    const Topology& topology,
    const MirrorProcess& mirror,
    const HostFolder& folder
) {
    std::string values = "brokers:\n  enabled: false\n";
    values += metrics_values(topology, *kubernetes_of_mirror(topology, mirror), mirror.admin);
    values += concat(
        "mirror:\n  enabled: true\n  port: ", mirror.address.value_or(HostPort{}).port, "\n"
    );
    values += concat("  socketDirectory: ", config::yaml_quote(topology.paths.run), "\n");
    if (topology.mirrors_of(mirror.domain.value).size() > 1) {
        values += concat("  group: ", config::yaml_quote(mirror.domain.value), "\n");
        // A pod that two budgets select can never be evicted.
        if (topology.find_mirror(mirror.domain.value) != &mirror)
            values += "  disruptionBudget: false\n";
    }
    if (!mirror.volumes.empty()) values += "  volumes:\n";
    for (const auto& [path, claim] : mirror.volumes)
        values += concat(
            "    - {path: ", config::yaml_quote(path), ", claim: ", config::yaml_quote(claim), "}\n"
        );
    values += mount_keys(release, folder.keys);
    release.values += values + "  config: " + block_scalar(folder.configuration.content, "    ");
}

// Different paths get different keys, so that an outdated Secret never supplies another user's
// password. "pki/korea/ca.crt" becomes "file.pki_korea_ca.crt".
std::string secret_key_of_path(std::string_view path) {
    std::string key = "file.";
    for (const char c : path) {
        const auto byte = static_cast<unsigned char>(c);
        if (std::isalnum(byte) != 0 || c == '.') {
            key += c;
        } else {
            key += c == '/' ? "_" : concat("-", static_cast<int>(byte), "-");
        }
    }
    return key;
}

// What `sealane apply` reads if no process runs on a host.
std::set<std::string> files_read_by_apply(const Topology& topology) {
    std::vector<std::string> files;
    for (const Domain& domain : topology.domains) {
        const auto uses_ca = [&domain](const Cluster& cluster) {
            return cluster.domain.value == domain.name.value && cluster.uses_domain_ca();
        };
        const IdentityFiles identity = operator_identity(domain);
        files.push_back(identity.ca);
        if (!domain.chain_file.empty()) files.push_back(authority_chain_file(domain));
        if (std::ranges::any_of(topology.clusters, uses_ca))
            files.insert(files.end(), {identity.certificate, identity.key});
    }
    const auto add_passwords = [&files](const DeclaredAccess& access) {
        for (const auto& [user, file] : access.password_files) files.push_back(file);
    };
    for (const Cluster& cluster : topology.clusters) {
        add_passwords(cluster.access);
        for_each_access_file(cluster, [&](const std::string& file, std::string_view, bool) {
            if (file != cluster.hash_key_file) files.push_back(file);
        });
    }
    for (const Pair& pair : topology.pairs) add_passwords(pair.access);
    return {files.begin(), files.end()};
}

}  // namespace

std::vector<ChartRelease> chart_releases(
    const Topology& topology, const std::vector<HostFolder>& folders
) {
    std::vector<ChartRelease> releases;
    for (const Cluster& cluster : topology.clusters) {
        const KubernetesPlace* place = kubernetes_of(topology, cluster);
        if (place == nullptr) continue;
        releases.push_back(begin_release(topology, cluster.name.value, *place));
        describe_brokers(releases.back(), topology, cluster, folders);
    }
    for (const std::string& domain : mirror_domains(topology)) {
        std::size_t index = 0;
        for (const MirrorProcess* mirror : topology.mirrors_of(domain)) {
            const HostFolder& folder = folder_named(folders, mirror_name(domain, index++));
            const KubernetesPlace* place = kubernetes_of_mirror(topology, *mirror);
            if (place == nullptr) continue;
            releases.push_back(begin_release(topology, release_name_of(topology, *mirror), *place));
            describe_mirror(releases.back(), topology, *mirror, folder);
        }
    }
    return releases;
}

std::vector<ChartRelease> site_releases(
    const Topology& topology, const std::vector<ChartRelease>& releases
) {
    std::vector<ChartRelease> sites;
    std::set<const MirrorProcess*> placed;
    for (const Cluster& cluster : topology.clusters) {
        const KubernetesPlace* const place = kubernetes_of(topology, cluster);
        if (place == nullptr) continue;
        ChartRelease site = *std::ranges::find(releases, cluster.name.value, &ChartRelease::name);
        site.values_file = site.name + "/site.yaml";
        site.secrets_file = site.name + "/site-secrets.yaml";
        std::string mirrors;
        for (const MirrorProcess* mirror : topology.mirrors_of(cluster.domain.value)) {
            if (kubernetes_of_mirror(topology, *mirror) != place || !placed.insert(mirror).second)
                continue;
            const auto own = std::ranges::find(
                releases, release_name_of(topology, *mirror), &ChartRelease::name
            );
            if (own == releases.end()) continue;
            mirrors += concat("  ", own->name, ":\n", indented_yaml(own->values, "    "));
            std::ranges::copy(own->secrets, std::back_inserter(site.secrets));
        }
        if (!mirrors.empty()) site.values += "mirrors:\n" + mirrors;
        sites.push_back(std::move(site));
    }
    return sites;
}

Result<ChartRelease> apply_release(const Topology& topology, std::string_view text) {
    // Helm refuses a byte order mark in the middle of a file.
    if (constexpr std::string_view kMark = "\xEF\xBB\xBF"; text.starts_with(kMark))
        text.remove_prefix(kMark.size());
    SEALANE_TRY(Topology as_written, parse_topology(text, topology.file));
    for (Domain& domain : as_written.domains)
        if (const Domain* const loaded = topology.find_domain(domain.name.value))
            domain.chain_file = loaded->chain_file;
    // The name differs from that of another deployment in the same Kubernetes cluster.
    ChartSecret secret{"apply", {}};
    for (const Cluster& cluster : topology.clusters) {
        const KubernetesPlace* const place = kubernetes_of(topology, cluster);
        if (place == nullptr) continue;
        secret.name += concat(".", place->namespace_name.value, ".", cluster.name.value);
        break;
    }
    std::string values = values_heading(topology, kApplyJobNamespace);
    values += concat("brokers:\n  enabled: false\napply:\n  keysSecret: ", secret.name, "\n");
    values += "  keys:\n";
    const std::string folder = topology.file.substr(0, topology.file.rfind('/') + 1);
    for (const std::string& path : files_read_by_apply(as_written)) {
        const std::string key = secret_key_of_path(path);
        values += key_item(key, path);
        secret.files.push_back({{path.starts_with('/') ? path : folder + path}, key, true});
    }
    return ChartRelease{
        .name = "apply",
        .namespace_name = std::string(kApplyJobNamespace),
        .values = values + "  topology: |2\n" + indented_yaml(text, "    "),
        .secrets = {std::move(secret)},
        .values_file = "apply.yaml",
        .secrets_file = "apply-secrets.yaml",
    };
}

Result<std::string> secret_manifests(
    const ChartRelease& release, const std::function<Result<std::string>(const CopiedFile&)>& read
) {
    std::string out;
    for (const ChartSecret& secret : release.secrets) {
        out += "---\napiVersion: v1\nkind: Secret\nmetadata:\n";
        out += concat(
            "  name: ",
            secret.name,
            "\n  namespace: ",
            config::yaml_quote(release.namespace_name),
            "\ndata:\n"
        );
        for (const CopiedFile& file : secret.files) {
            SEALANE_TRY(const std::string content, read(file));
            out += concat("  ", config::yaml_quote(file.to), ": \"", base64(content), "\"\n");
        }
    }
    return out;
}

}  // namespace sealane::topology
