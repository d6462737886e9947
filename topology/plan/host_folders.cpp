#include "topology/plan/host_folders.hpp"

#include "topology/model/access_files.hpp"
#include "topology/model/identity_files.hpp"
#include "topology/model/kubernetes.hpp"
#include "topology/model/pair.hpp"
#include "topology/model/tier_store.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

std::string folder_of(const std::string& domain) {
    return "pki/" + domain;
}

std::string access_file(const Cluster& cluster, std::string_view suffix) {
    return folder_of(cluster.domain.value) + "/" + cluster.name.value + std::string(suffix);
}

void move_sasl_files(std::optional<ListenerSasl>& sasl, const std::string& stem) {
    if (sasl && sasl->plain_users_file) sasl->plain_users_file->value = stem + ".users";
    if (sasl && sasl->jwks_file) sasl->jwks_file->value = stem + ".jwks";
    if (sasl && sasl->keytab) sasl->keytab->value = stem + "-{cluster}-{id}.keytab";
}

void add_sasl_files(
    const std::optional<ListenerSasl>& here,
    const std::optional<ListenerSasl>& there,
    std::vector<CopiedFile>& keys
) {
    if (here && here->plain_users_file)
        keys.push_back({{here->plain_users_file->value}, there->plain_users_file->value, true});
    if (here && here->jwks_file)
        keys.push_back({{here->jwks_file->value}, there->jwks_file->value, false});
    if (here && here->keytab) keys.push_back({{here->keytab->value}, there->keytab->value, true});
}

// The chart mounts each pod's volume at one path, and the kubelet probes the pod's own address.
void fit_to_pods(Topology& topology) {
    for (Cluster& cluster : topology.clusters) {
        if (kubernetes_of(topology, cluster) == nullptr) continue;
        for (Broker& broker : cluster.brokers)
            broker.data_dir = Text{"/var/lib/sealane/broker", {}};
    }
    for (MirrorProcess& mirror : topology.mirrors) {
        if (kubernetes_of_mirror(topology, mirror) == nullptr) continue;
        mirror.data_dir = Text{"/var/lib/sealane/mirror", {}};
        if (mirror.admin) mirror.admin->host = "0.0.0.0";
    }
}

// The same topology with the files where hosts have them. Relative paths begin in /etc/sealane.
Topology on_hosts(Topology topology) {
    for (Domain& domain : topology.domains) {
        domain.secrets.value = folder_of(domain.name.value);
        domain.ca.reset();
    }
    for (Cluster& cluster : topology.clusters) {
        for_each_access_file(cluster, [&cluster](std::string& path, std::string_view suffix, bool) {
            path = access_file(cluster, suffix);
        });
        for (Broker& broker : cluster.brokers)
            for (Listener& listener : broker.listeners) {
                move_sasl_files(
                    listener.sasl, folder_of(cluster.domain.value) + "/" + listener.name.value
                );
                listener.sasl = sasl_of_broker(listener.sasl, cluster, broker);
            }
    }
    for (Pair& pair : topology.pairs)
        if (pair.client_domain)
            move_sasl_files(
                pair.sasl, folder_of(pair.client_domain->value) + "/pair-" + pair.name.value
            );
    for (BackupStore& store : topology.stores) {
        const BackupLink* const link = topology.find_backup(store.name.value);
        const Cluster* const user = link == nullptr
                                        ? find_tiered_cluster(topology, store.name.value)
                                        : topology.find_cluster(link->from.value);
        if (user == nullptr) continue;
        const std::string stem = folder_of(user->domain.value) + "/store-" + store.name.value;
        config::StoreAccess& access = store.access;
        if (!access.key_file.empty()) access.key_file = stem + ".key";
        if (!access.credentials_file.empty()) access.credentials_file = stem + ".credentials";
        if (!access.ca_file.empty()) access.ca_file = stem + ".ca";
    }
    fit_to_pods(topology);
    return topology;
}

std::vector<CopiedFile> keys_of(const IdentityFiles& here, const IdentityFiles& there) {
    return {
        {{here.ca}, there.ca, false},
        {{here.certificate}, there.certificate, false},
        {{here.key}, there.key, true}
    };
}

// Brokers read this file only to report when the root CA expires.
void add_authority_chain(const Domain& here, const Topology& hosts, std::vector<CopiedFile>& keys) {
    if (here.chain_file.empty()) return;
    CopiedFile file{
        {here.chain_file}, authority_chain_file(*hosts.find_domain(here.name.value)), false
    };
    if (std::ranges::find(keys, file) == keys.end()) keys.push_back(std::move(file));
}

void add_store_files(
    const config::StoreAccess& here, const config::StoreAccess& there, std::vector<CopiedFile>& keys
) {
    if (!here.key_file.empty()) keys.push_back({{here.key_file}, there.key_file, true});
    if (!here.credentials_file.empty())
        keys.push_back({{here.credentials_file}, there.credentials_file, true});
    if (!here.ca_file.empty()) keys.push_back({{here.ca_file}, there.ca_file, false});
}

// What the mirror of a domain shows to the clusters there.
std::vector<CopiedFile> mirror_keys(
    const Topology& topology,
    const Topology& hosts,
    const std::string& name,
    const RenderOptions& options
) {
    const Domain& here = *topology.find_domain(name);
    const Domain& there = *hosts.find_domain(name);
    std::vector<CopiedFile> keys;
    for (const Cluster& cluster : topology.clusters) {
        if (cluster.domain.value != name) continue;
        for_each_access_file(
            cluster,
            [&](const std::string& path, std::string_view suffix, bool is_secret) {
                keys.push_back({{path}, access_file(cluster, suffix), is_secret});
            }
        );
        if (cluster.uses_domain_ca())
            std::ranges::copy(
                keys_of(mirror_identity(here), mirror_identity(there)), std::back_inserter(keys)
            );
    }
    const std::set<std::string> peers = peer_domains(topology, name);
    if (!peers.empty()) {
        std::vector<CopiedFile> own = keys_of(links_identity(here), links_identity(there));
        own.front().from.clear();
        for (const std::string& peer : peers)
            own.front().from.push_back(client_identity(*topology.find_domain(peer)).ca);
        std::ranges::move(own, std::back_inserter(keys));
    }
    for (const std::string& peer : separately_named_peers(topology, name, options))
        keys.push_back(
            {{client_identity(*topology.find_domain(peer)).ca},
             peer_authority_file(there, peer),
             false}
        );
    for (const BackupLink& link : topology.backups)
        if (const BackupStore* store = topology.find_store(link.to.value);
            store != nullptr && topology.domain_of(link.from.value) == name)
            add_store_files(store->access, hosts.find_store(link.to.value)->access, keys);
    std::ranges::sort(keys);
    const auto repeated = std::ranges::unique(keys);
    keys.erase(repeated.begin(), repeated.end());
    return keys;
}

std::vector<CopiedFile> broker_keys(
    const Topology& topology, const Topology& hosts, const Cluster& cluster, const Broker& broker
) {
    std::vector<CopiedFile> keys;
    if (cluster.has_tls_listener()) {
        keys = keys_of(
            broker_identity(*topology.find_domain(cluster.domain.value), broker),
            broker_identity(*hosts.find_domain(cluster.domain.value), broker)
        );
        add_authority_chain(*topology.find_domain(cluster.domain.value), hosts, keys);
    }
    if (const BackupStore* const store = find_tier_store(topology, cluster))
        add_store_files(store->access, find_tier_store(hosts, cluster)->access, keys);
    const std::vector<Broker>& as_written = topology.find_cluster(cluster.name.value)->brokers;
    const auto written = std::ranges::find(as_written, broker.id, &Broker::id);
    for (std::size_t i = 0; i < std::min(written->listeners.size(), broker.listeners.size()); ++i)
        add_sasl_files(written->listeners[i].sasl, broker.listeners[i].sasl, keys);
    for (const PairSide& side : pair_sides_of(topology, cluster)) {
        add_sasl_files(
            sasl_of_broker(side.pair.sasl, cluster, broker),
            sasl_of_broker(hosts.find_pair(side.pair.name.value)->sasl, cluster, broker),
            keys
        );
        const Domain* const here = client_domain_of(topology, side.pair);
        if (here == nullptr) continue;
        const Domain& there = *hosts.find_domain(here->name.value);
        for (CopiedFile& file : keys_of(side.identity(*here), side.identity(there)))
            if (std::ranges::find(keys, file) == keys.end()) keys.push_back(std::move(file));
        add_authority_chain(*here, hosts, keys);
    }
    return keys;
}

// With this key, `sealane domain renew-local` renews the folder's certificates.
void add_authority_key(const Topology& topology, HostFolder& folder) {
    const Domain* const domain = topology.find_domain(folder.domain);
    if (domain == nullptr || !domain->renews_on_hosts || folder.keys.empty()) return;
    folder.keys.push_back(
        {{domain->secrets.value + "/ca.key"}, folder_of(folder.domain) + "/ca.key", true}
    );
}

}  // namespace

Result<std::vector<HostFolder>> host_folders(
    const Topology& topology, const RenderOptions& options
) {
    const Topology hosts = on_hosts(topology);
    std::vector<HostFolder> folders;
    for (const Cluster& cluster : hosts.clusters) {
        if (cluster.kind == ClusterKind::kKafka) continue;
        for (const Broker& broker : cluster.brokers) {
            SEALANE_TRY(std::string text, render_broker(hosts, cluster.name.value, broker.id));
            HostFolder& folder = folders.emplace_back();
            folder.name = cluster.name.value + "-" + std::to_string(broker.id);
            folder.configuration = {"broker.yaml", std::move(text)};
            folder.domain = cluster.domain.value;
            folder.in_pod = kubernetes_of(topology, cluster) != nullptr;
            folder.data_dir = hosts.data_dir_of(cluster, broker);
            folder.keys = broker_keys(topology, hosts, cluster, broker);
        }
    }
    for (const std::string& domain : mirror_domains(hosts)) {
        const auto described = topology.mirrors_of(domain);
        for (std::size_t i = 0; i < mirror_count(hosts, domain); ++i) {
            SEALANE_TRY(std::string text, render_mirror(hosts, domain, options, i));
            folders.push_back(
                {mirror_name(domain, i),
                 {"mirror/" + domain + ".yaml", std::move(text)},
                 mirror_keys(topology, hosts, domain, options),
                 domain,
                 i < described.size() && kubernetes_of_mirror(topology, *described[i]) != nullptr,
                 mirror_data_dir(hosts, domain, i)}
            );
        }
    }
    for (HostFolder& folder : folders) add_authority_key(topology, folder);
    return folders;
}

}  // namespace sealane::topology
