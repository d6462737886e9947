#include "topology/deploy/access/former_users.hpp"

#include "common/base/text.hpp"
#include "common/identity/certificate_facts.hpp"
#include "topology/base/ascii_case.hpp"
#include "topology/deploy/access/access_plan.hpp"
#include "topology/deploy/certificates/certificate_names.hpp"
#include "topology/deploy/certificates/domain_keys.hpp"
#include "topology/model/pair.hpp"

#include <algorithm>
#include <filesystem>
#include <set>

namespace sealane::topology {
namespace {

// The domains whose certificates need no ACL, each with the name of a cluster that admits them.
std::vector<std::pair<const Domain*, std::string>> unrestricted_domains(const Topology& topology) {
    const auto allows_everyone = [](const BrokerOption& option) {
        return option.key == "allow.everyone.if.no.acl.found" &&
               ascii_lowercase(option.value) != "false";
    };
    std::vector<std::pair<const Domain*, std::string>> unrestricted;
    for (const Cluster& cluster : topology.clusters) {
        if (cluster.brokers.empty() ||
            (cluster.has_authorizer() && std::ranges::none_of(cluster.options, allows_everyone)))
            continue;
        unrestricted.emplace_back(topology.find_domain(cluster.domain.value), cluster.name.value);
        for (const PairSide& side : pair_sides_of(topology, cluster))
            if (!side.pair.acls)
                unrestricted.emplace_back(
                    client_domain_of(topology, side.pair), cluster.name.value
                );
    }
    return unrestricted;
}

// `domain issue` renews a listed viewer, and any client whose certificate has no mark. So the
// advice names a fixed time, and the certificate is deleted together with its marks.
std::string retirement_advice(
    const Domain& domain, const std::string& principal, const std::filesystem::path& mark
) {
    const auto sibling = [&mark](std::string_view extension) {
        return std::filesystem::path(mark).replace_extension(extension).string();
    };
    std::string expiry;
    std::set<std::string> files{mark, sibling(kViewerMark)};
    if (const auto chain = certificates_of_file(sibling(".crt"));
        chain && chain->front().principal() == principal) {
        expiry = " (the newest at " + identity::to_utc_text(chain->front().not_after) + ")";
        std::error_code absent;
        for (const std::string& file : {sibling(".crt"), sibling(".key"), sibling(kAdminMark)})
            if (std::filesystem::exists(file, absent)) files.insert(file);
    }
    std::string advice = concat(
        "List \"",
        principal,
        "\" under the `viewers` of domain ",
        domain.name.value,
        " until its certificates expire",
        expiry,
        ", and hand out no renewed one. Then remove that entry and delete"
    );
    for (const std::string& file : files) advice += " " + file;
    return advice;
}

std::set<std::string> owners_of_mark(const Domain& domain, const std::filesystem::path& mark) {
    std::set<std::string> owners = marked_viewers(mark);
    if (owners.empty()) owners.insert(role_identity(domain, mark.stem()).principal);
    return owners;
}

// One message for each certificate that has this mark and whose owner is no longer listed.
std::vector<std::string> unlisted_owners(
    const Topology& topology, std::string_view mark, std::string_view role
) {
    std::vector<std::string> messages;
    std::set<const Domain*> scanned;
    for (const auto& [domain, cluster] : unrestricted_domains(topology)) {
        if (domain == nullptr || !scanned.insert(domain).second) continue;
        std::error_code absent;
        for (const auto& entry :
             std::filesystem::directory_iterator(domain->secrets.value, absent)) {
            const std::string name = entry.path().stem();
            if (entry.path().extension() != mark) continue;
            std::set<std::string> unlisted = owners_of_mark(*domain, entry.path());
            for (const auto* people : {&domain->admins, &domain->viewers})
                for (const std::string& principal : *people) unlisted.erase(principal);
            if (unlisted.empty()) continue;
            messages.push_back(concat(
                name,
                " is no longer ",
                role,
                ", and ",
                cluster,
                " allows access without an ACL, so that certificate could read and change "
                "topics, unless `sealane topology apply` has revoked it on up-to-date brokers. If "
                "it has, remove ",
                entry.path().string(),
                ". Otherwise: ",
                retirement_advice(*domain, *unlisted.begin(), entry.path())
            ));
        }
    }
    return messages;
}

}  // namespace

std::set<std::string> marked_people(const Domain& domain) {
    std::set<std::string> people;
    std::error_code absent;
    for (const auto& entry : std::filesystem::directory_iterator(domain.secrets.value, absent))
        if (entry.path().extension() == kViewerMark || entry.path().extension() == kAdminMark)
            people.merge(owners_of_mark(domain, entry.path()));
    return people;
}

Status check_former_viewers(const Topology& topology) {
    const auto messages = unlisted_owners(topology, kViewerMark, "a viewer");
    if (messages.empty()) return {};
    return fail(ErrorCode::kBadConfig, messages.front());
}

std::vector<std::string> unrendered_access_warnings(const Topology& topology) {
    auto warnings = unlisted_owners(topology, kAdminMark, "an admin");
    if (!declared_access_text(topology).empty())
        warnings.emplace_back(
            "`access`, `revoked` and `or_certificate` are stored in the clusters and not in these "
            "files, so they need `sealane topology apply`"
        );
    for (std::string& warning : warnings) warning.insert(0, "warning: ");
    return warnings;
}

}  // namespace sealane::topology
