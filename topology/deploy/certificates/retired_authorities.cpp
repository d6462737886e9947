#include "topology/deploy/certificates/retired_authorities.hpp"

#include "topology/base/suggested_command.hpp"
#include "topology/deploy/revisions/deployment_identity.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

// A machine that lacks the domain's CA file goes by the applied revision.
std::vector<AppliedAuthority> authorities_in_use(
    const Domain& domain, const AppliedTopology& before
) {
    std::vector<AppliedAuthority> found = authorities_in_file(domain);
    if (!found.empty()) return found;
    for (const AppliedAuthority& one : before.authorities)
        if (one.domain == domain.name.value) found.push_back(one);
    return found;
}

// Earlier versions recorded no authorities, but the folders of their sites.
std::vector<AppliedAuthority> applied_authorities(
    const Topology& topology, const AppliedTopology& before
) {
    if (!before.authorities.empty()) return before.authorities;
    std::vector<AppliedAuthority> found;
    const Topology former = with_departed_sites(topology, before);
    for (const Domain& domain : former.domains)
        std::ranges::move(authorities_in_use(domain, before), std::back_inserter(found));
    return found;
}

std::string retired_authority_refusal(const Topology& topology, const Domain& domain) {
    const std::string replace =
        domain.ca ? "put a new CA into " + domain.ca->value
                  : "move " + domain.secrets.value + " away and run `" +
                        SuggestedCommand{"domain init", {topology.file}}.text() + "`";
    return "domain " + domain.name.value +
           " has the CA of a removed domain, which would admit the old hosts again. If they were "
           "lost or replaced, " +
           replace + ". If you still trust them, pass " +
           flags_text({{"readmit", domain.name.value}});
}

// A CA that is still in use, as after a domain was renamed, is not retired.
void retire_departed_authorities(DeploymentPlan& planned) {
    AppliedTopology& file = planned.hosts.file;
    std::set<std::string> domains;
    for (const AppliedAuthority& one :
         applied_authorities(planned.topology, planned.hosts.copies.newest)) {
        if (planned.topology.find_domain(one.domain) != nullptr ||
            std::ranges::count(file.authorities, one.digest, &AppliedAuthority::digest) > 0)
            continue;
        file.retired_authorities.push_back(one.digest);
        if (domains.insert(one.domain).second)
            planned.pairs.warnings.push_back(
                "adding domain " + one.domain +
                " again would admit its old certificates, so that will need a new CA or --readmit"
            );
    }
}

}  // namespace

Status plan_authorities(DeploymentPlan& planned, const std::set<std::string>& readmitted) {
    const Topology& topology = planned.topology;
    for (const std::string& name : readmitted)
        if (topology.find_domain(name) == nullptr)
            return fail(ErrorCode::kBadConfig, "--readmit: the topology has no domain " + name);
    const AppliedTopology& before = planned.hosts.copies.newest;
    AppliedTopology& file = planned.hosts.file;
    file.retired_authorities = before.retired_authorities;
    for (const Domain& domain : topology.domains) {
        bool was_retired = false;
        for (AppliedAuthority& one : authorities_in_use(domain, before)) {
            if (std::erase(file.retired_authorities, one.digest) > 0) was_retired = true;
            file.authorities.push_back(std::move(one));
        }
        if (!was_retired) continue;
        if (readmitted.contains(domain.name.value)) {
            planned.pairs.warnings.push_back(
                "the old certificates of domain " + domain.name.value + " are admitted again"
            );
        } else {
            planned.pairs.refusals.push_back(retired_authority_refusal(topology, domain));
        }
    }
    retire_departed_authorities(planned);
    return {};
}

}  // namespace sealane::topology
