#include "topology/deploy/access/principal_names.hpp"

#include "common/base/text.hpp"
#include "common/identity/principal_rules.hpp"
#include "topology/deploy/certificates/certificate_names.hpp"
#include "topology/model/identity_files.hpp"
#include "topology/model/pair.hpp"
#include "topology/model/principal.hpp"
#include "topology/model/quorum.hpp"

#include <algorithm>
#include <filesystem>

namespace sealane::topology {
namespace {

// A single broker without viewers or pairs works under any names.
std::vector<std::string> principals_with_roles(
    const Topology& topology, const Cluster& cluster, const Domain& domain
) {
    std::vector<std::string> all = domain.viewers;
    for (const PairSide& side : pair_sides_of(topology, cluster)) {
        all.push_back(mirror_identity(domain).principal);
        if (const Domain* const clients = client_domain_of(topology, side.pair))
            std::ranges::copy(clients->viewers, std::back_inserter(all));
    }
    if (cluster.brokers.size() > 1)
        std::ranges::copy(broker_principals(topology, cluster), std::back_inserter(all));
    return all;
}

Status check_mapping_rules(
    const Topology& topology, const Cluster& cluster, const std::string& text
) {
    const Domain* const domain = topology.find_domain(cluster.domain.value);
    if (domain == nullptr || !cluster.has_tls_listener()) return {};
    SEALANE_TRY(const auto rules, identity::PrincipalRules::parse(text));
    for (const std::string& principal : principals_with_roles(topology, cluster, *domain)) {
        if (!principal.contains('=') || rules.principal(principal).value_or("") == principal)
            continue;
        return fail(
            ErrorCode::kBadConfig,
            concat(
                "ssl.principal.mapping.rules of ",
                cluster.name.value,
                " rename or refuse ",
                principal,
                ", which would lose its role. Keep the subjects of brokers, mirrors, the operator, "
                "admins and viewers with a first rule such as RULE:^(",
                principal.substr(principal.find(':') + 1),
                ")$/$1/"
            )
        );
    }
    return {};
}

bool is_viewer_at(const Cluster& cluster, const Domain& domain, std::string principal) {
    for (const BrokerOption& option : cluster.options)
        if (option.key == "ssl.principal.mapping.rules")
            if (const auto rules = identity::PrincipalRules::parse(option.value))
                principal = rules->principal(principal).value_or("");
    return std::ranges::count(domain.viewers, principal) > 0;
}

bool has_personal_role(
    const Topology& topology, const Domain& domain, const std::string& principal
) {
    if (std::ranges::count(domain.viewers, principal) +
            std::ranges::count(domain.admins, principal) >
        0)
        return true;
    bool is_mapped = false;
    for (const Cluster& cluster : topology.clusters) {
        if (cluster.domain.value != domain.name.value) continue;
        is_mapped = is_viewer_at(cluster, domain, principal);
        if (!is_mapped) break;
    }
    return is_mapped;
}

// A certificate with a viewer's name, in its subject or as its file, must not be an ordinary
// client.
Status check_viewer_spellings(const Topology& topology, const Domain& domain) {
    std::error_code absent;
    for (const auto& entry : std::filesystem::directory_iterator(domain.secrets.value, absent)) {
        if (domain.viewers.empty() || entry.path().extension() != ".crt") continue;
        const auto chain = certificates_of_file(entry.path());
        if (!chain) continue;
        const std::string principal = chain->front().principal();
        const auto similar = std::ranges::find_if(domain.viewers, [&](const std::string& viewer) {
            const std::string person = Principal(viewer).person();
            return person == Principal(principal).person() ||
                   person == Principal(entry.path().stem().string()).person();
        });
        if (similar == domain.viewers.end() || has_personal_role(topology, domain, principal))
            continue;
        return fail(
            ErrorCode::kBadConfig,
            concat(
                "the viewer ",
                *similar,
                " does not match ",
                entry.path().string(),
                ", which would be an ordinary client; write ",
                principal
            )
        );
    }
    return {};
}

}  // namespace

Status check_principal_names(const Topology& topology) {
    for (const Cluster& cluster : topology.clusters)
        for (const BrokerOption& option : cluster.options)
            if (option.key == "ssl.principal.mapping.rules")
                SEALANE_CHECK(check_mapping_rules(topology, cluster, option.value));
    for (const Domain& domain : topology.domains)
        SEALANE_CHECK(check_viewer_spellings(topology, domain));
    return {};
}

}  // namespace sealane::topology
