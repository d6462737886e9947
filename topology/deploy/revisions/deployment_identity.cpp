#include "topology/deploy/revisions/deployment_identity.hpp"

#include "common/base/mutants.hpp"
#include "topology/deploy/certificates/certificate_names.hpp"
#include "topology/model/identity_files.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

constexpr std::size_t kAuthorityDigestLength = 16;

struct SiteTraits {
    std::vector<std::string> hosts;
    std::vector<std::string> authorities;
};
using TraitsByName = std::map<std::string, SiteTraits>;

enum class ComparedSites : std::uint8_t { kClusters, kMirrors };

TraitsByName traits_of_sites(const AppliedTopology& applied, ComparedSites compared) {
    std::map<std::string, std::vector<std::string>> by_domain;
    for (const AppliedAuthority& one : applied.authorities)
        by_domain[one.domain].push_back(one.digest);
    TraitsByName all;
    if (compared == ComparedSites::kClusters)
        for (const AppliedSite& site : applied.sites)
            all[site.name].authorities = by_domain[site.domain];
    for (const AppliedProcess& one : applied.processes) {
        if (one.is_retired || one.cluster.empty() != (compared == ComparedSites::kMirrors))
            continue;
        SiteTraits& traits = all[one.cluster.empty() ? one.unit : one.cluster];
        traits.hosts.push_back(one.host);
        if (one.cluster.empty()) traits.authorities = by_domain[one.mirror_domain()];
    }
    return all;
}

bool is_same_site(const TraitsByName::value_type& one, const TraitsByName::value_type& other) {
    const auto overlap = [](const auto& these, const auto& those) {
        return std::ranges::find_first_of(these, those) != these.end();
    };
    const bool has_name = one.first == other.first;
    const bool has_host = overlap(one.second.hosts, other.second.hosts);
    const bool has_authority = one.second.authorities.empty() || other.second.authorities.empty() ||
                               overlap(one.second.authorities, other.second.authorities);
    return (has_name && has_host) || (has_authority && (has_name || has_host));
}

}  // namespace

bool shares_a_cluster(const AppliedTopology& one, const AppliedTopology& other) {
    if (SEALANE_MUTANT("one-deployment-a-name")) return true;
    const ComparedSites compared = one.sites.empty() || other.sites.empty()
                                       ? ComparedSites::kMirrors
                                       : ComparedSites::kClusters;
    const TraitsByName these = traits_of_sites(one, compared);
    const TraitsByName those = traits_of_sites(other, compared);
    return std::ranges::find_first_of(these, those, is_same_site) != these.end();
}

bool continues_deployment(const AppliedTopology& file, const AppliedTopology& former) {
    const AppliedTopology lost = departures(former, file);
    return shares_a_cluster(file, former) && lost.links.empty() &&
           std::ranges::all_of(lost.processes, &AppliedProcess::is_retired);
}

std::vector<AppliedAuthority> authorities_in_file(const Domain& domain) {
    std::vector<AppliedAuthority> found;
    if (const auto trusted = certificates_of_file(client_identity(domain).ca))
        for (const identity::CertificateFacts& one : *trusted)
            found.push_back(
                {domain.name.value, one.key_fingerprint.substr(0, kAuthorityDigestLength)}
            );
    return found;
}

}  // namespace sealane::topology
