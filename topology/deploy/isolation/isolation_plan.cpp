#include "topology/deploy/isolation/isolation_plan.hpp"

#include "common/base/text.hpp"
#include "common/identity/certificate_facts.hpp"
#include "common/identity/identity_files.hpp"
#include "common/login/managed_login.hpp"
#include "topology/model/identity_files.hpp"
#include "topology/model/pair.hpp"
#include "topology/model/quorum.hpp"
#include "topology/model/remote_sites.hpp"
#include "topology/plan/render.hpp"

#include <algorithm>
#include <filesystem>

namespace sealane::topology {
namespace {

// The roles that the topology uses, and every other certificate in the folder that has its key.
std::set<std::string> credential_names(
    const Topology& topology, const Domain& domain, const std::vector<std::string>& mirrored
) {
    const std::string& name = domain.name.value;
    std::set<std::string> names;
    if (!peer_domains(topology, name).empty()) names.insert(links_identity(domain).common_name);
    for (const Cluster& cluster : topology.clusters) {
        if (cluster.domain.value != name || !cluster.uses_domain_ca() || cluster.sasl) continue;
        names.insert(operator_identity(domain).common_name);
        if (std::ranges::count(mirrored, name) > 0)
            names.insert(mirror_identity(domain).common_name);
        for (const Broker& broker : cluster.brokers) names.insert(broker.identity);
    }
    std::error_code error;
    for (std::filesystem::directory_iterator file(domain.secrets.value, error), end;
         !error && file != end;
         file.increment(error)) {
        const std::string role = file->path().stem().string();
        std::error_code absent;
        if (file->path().extension() == ".crt" && role != "ca" &&
            std::filesystem::exists(role_identity(domain, role).key, absent))
            names.insert(role);
    }
    return names;
}

// Any server refuses an expired certificate, so that would prove nothing.
std::string obstacle_to_trying(const IdentityFiles& files, WallTime now) {
    std::error_code absent;
    for (const std::string& file : {files.certificate, files.key})
        if (!std::filesystem::exists(file, absent)) return file + " is not on this machine";
    const auto pem = identity::read_pem_file(files.certificate);
    const auto chain = pem ? identity::read_certificates(*pem) : fail(pem.error());
    if (!chain) return chain.error().in(files.certificate).detail();
    return chain->front().is_valid_at(now) ? "" : files.certificate + " is not valid at this time";
}

std::vector<TrialCredential> trial_credentials(
    const Topology& topology, std::string_view only_domain, WallTime now
) {
    const std::vector<std::string> mirrored = mirror_domains(topology);
    std::vector<TrialCredential> all;
    for (const Domain& domain : topology.domains) {
        if (!only_domain.empty() && domain.name.value != only_domain) continue;
        for (const std::string& name : credential_names(topology, domain, mirrored)) {
            const IdentityFiles files = role_identity(domain, name);
            all.push_back(
                {domain.name.value,
                 name,
                 files.certificate,
                 files.key,
                 obstacle_to_trying(files, now),
                 {},
                 files.ca}
            );
        }
    }
    return all;
}

TrialTarget listener_target(
    const Cluster& cluster,
    std::string name,
    ListenerSecurity security,
    const std::optional<HostPort>& address
) {
    TrialTarget target;
    if (security == ListenerSecurity::kPlain) target.kind = TrialTarget::Kind::kPlainListener;
    target.domain = cluster.domain.value;
    target.name = std::move(name);
    if (!address) {
        target.obstacle = "the topology gives it no address";
        return target;
    }
    const auto mapped = cluster.address_map.find(*address);
    const HostPort& route = mapped == cluster.address_map.end() ? *address : mapped->second;
    target.address = {route.host, route.port, ""};
    target.server_name = cluster.tls_server_name.empty() ? address->host : cluster.tls_server_name;
    return target;
}

// A pair listener belongs to the domain of the pair's clients.
TrialTarget pair_listener_target(const PairSide& side, const Broker& broker) {
    const Listener listener = side.listener_on_host(broker);
    const auto address = reachable_address(listener);
    TrialTarget target = listener_target(
        side.cluster,
        concat(side.cluster.name.value, "-", broker.id, " listener ", listener.name.value),
        listener.security,
        address
    );
    if (side.pair.client_domain) target.domain = side.pair.client_domain->value;
    if (address) target.server_name = address->host;
    return target;
}

// Hosts of other domains hold these two kinds of keys, so no listener may accept them, not even one
// of their own domain.
bool opens_no_listener(const Topology& topology, const Domain& domain, const std::string& role) {
    return role == links_identity(domain).common_name ||
           std::ranges::any_of(all_pair_sides(topology), [&](const PairSide& side) {
               return side.identity(domain).common_name == role;
           });
}

std::vector<TrialTarget> listener_targets(const Topology& topology, const Cluster& cluster) {
    std::vector<TrialTarget> targets;
    const std::string& name = cluster.name.value;
    for (const HostPort& address : cluster.bootstrap)
        targets.push_back(listener_target(cluster, name + " bootstrap", cluster.security, address));
    for (const Broker& broker : cluster.brokers)
        for (const Listener& listener : broker.listeners)
            targets.push_back(listener_target(
                cluster,
                concat(name, "-", broker.id, " listener ", listener.name.value),
                listener.security,
                reachable_address(listener)
            ));
    for (const PairSide& side : pair_sides_of(topology, cluster))
        for (const Broker& broker : cluster.brokers)
            targets.push_back(pair_listener_target(side, broker));
    return targets;
}

// Sending a password to another domain would disclose it there.
void add_untried_passwords(
    const Topology& topology, std::string_view only_domain, TrialTarget& target
) {
    for (const Cluster& other : topology.clusters) {
        const std::string& domain = other.domain.value;
        if (!other.sasl || domain == target.domain ||
            (!only_domain.empty() && domain != only_domain))
            continue;
        target.credentials.push_back(
            {.domain = domain,
             .name = "password of " + other.name.value,
             .obstacle = "a password is never sent to another domain"}
        );
    }
}

TrialTarget link_port_target(
    const Topology& topology,
    const Domain& domain,
    const HostPort& address,
    const std::vector<TrialCredential>& credentials
) {
    TrialTarget target{
        TrialTarget::Kind::kLinkPort,
        domain.name.value,
        "mirror-" + domain.name.value + " link port"
    };
    target.address = {address.host, address.port, ""};
    target.server_name = address.host;
    target.ca_file = client_identity(domain).ca;
    std::map<std::string_view, std::set<std::string>> links;  // by the calling domain
    for (const Link& flow : topology.meetings_at(target.domain))
        if (topology.crosses_hosts(flow) &&
            topology.domain_of(flow.callee().value) == target.domain)
            links[topology.domain_of(flow.caller().value)].insert(flow.name.value);
    for (TrialCredential credential : credentials) {
        if (credential.domain == target.domain) continue;
        if (links.contains(credential.domain) &&
            credential.name == links_identity(domain).common_name)
            credential.own_links = links.at(credential.domain);
        target.credentials.push_back(std::move(credential));
    }
    return target;
}

}  // namespace

std::vector<TrialTarget> plan_isolation_check(
    const Topology& topology, std::string_view only_domain, WallTime now
) {
    const std::vector<TrialCredential> credentials = trial_credentials(topology, only_domain, now);
    std::vector<TrialTarget> targets;
    std::vector<TrialTarget> behind_nat;  // last, so that their timeouts leave time for the others
    for (const Cluster& cluster : topology.clusters) {
        for (TrialTarget& target : listener_targets(topology, cluster)) {
            const Domain* const domain = topology.find_domain(target.domain);
            if (domain == nullptr) continue;
            const bool has_strangers = topology.domains.size() > 1 && target.domain != only_domain;
            target.ca_file = cluster.own_tls ? login::ca_file_of(cluster.own_tls->ca)
                                             : client_identity(*domain).ca;
            for (const TrialCredential& credential : credentials) {
                const bool must_fail = credential.domain != target.domain ||
                                       opens_no_listener(topology, *domain, credential.name);
                if (must_fail && target.kind == TrialTarget::Kind::kTlsListener)
                    target.credentials.push_back(credential);
            }
            if (target.credentials.empty() && has_strangers)
                target.credentials.push_back({"", "none"});
            target.is_behind_nat = is_behind_nat(topology, cluster.name.value);
            if (cluster.sasl) add_untried_passwords(topology, only_domain, target);
            auto& list = target.is_behind_nat ? behind_nat : targets;
            list.push_back(std::move(target));
        }
    }
    for (const Domain& domain : topology.domains) {
        if (peer_domains(topology, domain.name.value).empty()) continue;
        for (const MirrorProcess* mirror : topology.mirrors_of(domain.name.value))
            if (const auto address = mirror->reach())
                targets.push_back(link_port_target(topology, domain, *address, credentials));
    }
    std::ranges::move(behind_nat, std::back_inserter(targets));
    return targets;
}

}  // namespace sealane::topology
