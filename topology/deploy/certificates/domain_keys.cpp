#include "topology/deploy/certificates/domain_keys.hpp"

#include "common/identity/certificate_chain.hpp"
#include "common/identity/identity_files.hpp"
#include "topology/model/pair.hpp"
#include "topology/plan/render.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>

namespace sealane::topology {
namespace {

// An address to listen at everywhere is no name.
bool is_reachable(const std::string& host) {
    return host != "0.0.0.0" && host != "::";
}

// Hosts of other domains hold this key, so it must not open the listeners of the signing domain.
RoleKeys pair_role(const Topology& topology, const PairSide& side, const Domain& clients) {
    const std::set<std::string> names = certificate_names_of(topology, side);
    return {side.identity(clients), {names.begin(), names.end()}, false};
}

// Brokers trust the domain's CA directly, but librdkafka also applies the constraints of its
// issuer.
Status check_root_accepts(
    const Domain& domain, const identity::Credential& authority, identity::Credential made
) {
    const std::string file = authority_chain_file(domain);
    if (!std::filesystem::exists(file)) return {};
    SEALANE_TRY(std::string issuers, identity::read_pem_file(file));
    if (!issuers.starts_with(authority.certificate_pem) || issuers == authority.certificate_pem)
        return {};
    issuers.erase(0, authority.certificate_pem.size());
    made.certificate_pem += authority.certificate_pem;
    const Status accepted =
        identity::check_issuers(made.certificate_pem, issuers, identity::CheckedUsage::kServer);
    if (accepted) return {};
    return fail(
        ErrorCode::kBadConfig,
        "clients that trust " + file + " would refuse it: " + accepted.error().detail() +
            "; check that the root CA permits servers with the topology's host names"
    );
}

// Earlier certificates of this name stay valid, also if the domain has been renamed since.
Status mark_as_viewer(const IdentityFiles& files) {
    const std::string mark =
        std::filesystem::path(files.certificate).replace_extension(kViewerMark);
    std::set<std::string> principals = marked_viewers(mark);
    if (!principals.insert(files.principal).second) return {};
    std::string text = "Certificates of this name were issued to these viewers:\n";
    for (const std::string& principal : principals) text += principal + "\n";
    return identity::write_secret_file(mark, text);
}

}  // namespace

std::set<std::string> marked_viewers(const std::string& mark) {
    std::set<std::string> principals;
    std::ifstream file(mark);
    for (std::string line; std::getline(file, line);)
        if (line.starts_with("User:")) principals.insert(line);
    return principals;
}

std::vector<std::string> mark_viewers(const Topology& topology) {
    std::vector<std::string> warnings;
    for (const Domain& domain : topology.domains) {
        std::error_code absent;
        if (!std::filesystem::is_directory(domain.secrets.value, absent)) continue;
        for (const std::string& viewer : domain.viewers) {
            IdentityFiles files = role_identity(domain, role_named_by(viewer));
            files.principal = viewer;
            if (const Status marked = mark_as_viewer(files); !marked)
                warnings.push_back(
                    "warning: nothing will refuse the removal of the viewer " + viewer + ": " +
                    marked.error().detail()
                );
        }
    }
    return warnings;
}

std::vector<RoleKeys> roles_of(const Topology& topology, const Domain& domain) {
    std::map<std::string, std::set<std::string>> names;
    std::vector<RoleKeys> roles;
    for (const Cluster& cluster : topology.clusters) {
        if (cluster.domain.value != domain.name.value) continue;
        for (const Broker& broker : cluster.brokers) {
            const IdentityFiles files = broker_identity(domain, broker);
            auto& own = names[files.common_name];
            if (own.empty()) roles.push_back({files, {}});
            own.insert({"localhost", "127.0.0.1"});
            if (!cluster.tls_server_name.empty()) own.insert(cluster.tls_server_name);
            own.insert(cluster.certificate_names.begin(), cluster.certificate_names.end());
            for (const Listener& listener : broker.listeners) {
                for (const auto& address : {listener.address, listener.advertised})
                    if (address && is_reachable(address->host)) own.insert(address->host);
            }
        }
    }
    for (RoleKeys& role : roles) {
        const auto& own = names.at(role.files.common_name);
        role.names.assign(own.begin(), own.end());
    }
    for (const PairSide& side : all_pair_sides(topology))
        if (const Domain* clients = client_domain_of(topology, side.pair);
            clients != nullptr && clients->name == domain.name.value)
            roles.push_back(pair_role(topology, side, domain));
    roles.push_back({mirror_identity(domain), {}});
    if (!peer_domains(topology, domain.name.value).empty()) {
        RoleKeys& links =
            roles.emplace_back(RoleKeys{links_identity(domain), {"localhost", "127.0.0.1"}});
        for (const MirrorProcess* mirror : topology.mirrors_of(domain.name.value))
            if (const auto reached = mirror->reach();
                reached && is_reachable(reached->host) &&
                std::ranges::find(links.names, reached->host) == links.names.end())
                links.names.push_back(reached->host);
        // Sealane's brokers refuse this certificate by its subject. Apache Kafka refuses it only if
        // it lacks clientAuth, which older mirrors require of their peers.
        links.is_client_too = std::ranges::none_of(topology.clusters, [&](const Cluster& cluster) {
            return cluster.domain.value == domain.name.value &&
                   cluster.kind == ClusterKind::kKafka && cluster.uses_domain_ca();
        });
    }
    roles.push_back({operator_identity(domain), {}});
    roles.push_back({client_identity(domain), {}});
    return roles;
}

std::string authority_key(const Domain& domain) {
    return domain.secrets.value + "/ca.key";
}

Result<identity::Credential> make_domain_authority(
    const Domain& domain,
    const identity::Validity& validity,
    const std::optional<identity::Credential>& root
) {
    const std::string certificate = client_identity(domain).ca;
    const std::string key = authority_key(domain);
    for (const std::string& file : {certificate, key}) {
        if (std::filesystem::exists(file))
            return fail(ErrorCode::kDuplicateResource, file + " already exists and is kept");
    }
    const std::string& name = domain.name.value;
    const identity::Subject subject{name + " authority", name};
    SEALANE_TRY(
        auto made,
        root ? identity::make_intermediate_authority(*root, subject, validity)
             : identity::make_authority(subject, validity)
    );
    if (root)
        SEALANE_CHECK(identity::write_certificate(
            made.certificate_pem + root->certificate_pem, authority_chain_file(domain)
        ));
    SEALANE_CHECK(identity::write_credential(made, certificate, key));
    return made;
}

Status issue_role(
    const identity::Credential& authority,
    const Domain& domain,
    const RoleKeys& role,
    const identity::Validity& validity
) {
    const identity::Subject subject{role.files.common_name, domain.name.value};
    const auto make = [&](const std::vector<std::string>& names) -> Result<identity::Credential> {
        SEALANE_TRY(
            auto made,
            names.empty() ? identity::make_client_certificate(authority, subject, validity)
                          : identity::make_server_certificate(
                                authority, subject, names, validity, role.is_client_too
                            )
        );
        SEALANE_CHECK(identity::check_chain(made, authority.certificate_pem));
        SEALANE_CHECK(check_root_accepts(domain, authority, made));
        return made;
    };
    auto made = make(role.names);
    // A root that is constrained to the company's names excludes localhost.
    std::vector<std::string> remote = role.names;
    std::erase_if(remote, [](const std::string& name) { return is_loopback(name); });
    if (!made && !remote.empty()) made = make(remote);
    if (!made) return fail(made.error().in(role.files.certificate + " was not issued"));
    if (std::ranges::count(domain.viewers, role.files.principal) > 0)
        SEALANE_CHECK(mark_as_viewer(role.files));
    if (std::ranges::count(domain.admins, role.files.principal) > 0)
        SEALANE_CHECK(identity::write_secret_file(
            std::filesystem::path(role.files.certificate).replace_extension(kAdminMark),
            "The certificate of this name was issued to an admin.\n"
        ));
    return identity::write_credential(*made, role.files.certificate, role.files.key);
}

}  // namespace sealane::topology
