// Trust roots, keys and identities: what domains and roles must not share.

#include "topology/model/identity_files.hpp"
#include "topology/rules/file_paths.hpp"
#include "topology/rules/rule_functions.hpp"

#include <algorithm>
#include <array>
#include <map>

namespace sealane::topology {

void judge_shared_authorities(Judgement& judgement) {
    std::map<std::string, const Domain*> owners;
    for (const Domain& domain : judgement.topology().domains) {
        const std::string ca = normal_path(operator_identity(domain).ca);
        const auto [first, added] = owners.emplace(ca, &domain);
        if (added || first->second->name.value == domain.name.value) continue;
        judgement.find(
            domain.ca ? domain.ca->mark : domain.secrets.mark,
            "domain " + domain.name.value,
            "trusts " + ca + ", as domain " + first->second->name.value + " does",
            "give each domain a certificate authority of its own"
        );
    }
}

void judge_shared_keys(Judgement& judgement) {
    const std::vector<Domain>& domains = judgement.topology().domains;
    std::vector<std::string> folders;
    folders.reserve(domains.size());
    for (const Domain& domain : domains) folders.push_back(normal_path(domain.secrets.value));
    PathIndex index;
    for (std::size_t later = 0; later < domains.size(); ++later) {
        for (const std::vector<std::size_t>* overlapping : index.overlapping(folders[later])) {
            for (const std::size_t earlier : *overlapping) {
                if (domains[later].name.value == domains[earlier].name.value) continue;
                judgement.find(
                    domains[later].secrets.mark,
                    "domain " + domains[later].name.value,
                    "its secrets in " + folders[later] + " and those of domain " +
                        domains[earlier].name.value + " in " + folders[earlier] + " overlap",
                    "give each domain a folder of its own"
                );
            }
        }
        index.add(folders[later], later);
    }
}

void judge_reused_roles(Judgement& judgement) {
    constexpr std::array<std::string_view, 4> kRoles{"mirror", "operator", "client", "ca"};
    for (const Cluster& cluster : judgement.topology().clusters) {
        for (const Broker& broker : cluster.brokers) {
            if (std::ranges::find(kRoles, broker.identity) == kRoles.end()) continue;
            judgement.find(
                broker.mark,
                "broker " + cluster.name.value + "-" + std::to_string(broker.id),
                "presents the certificate of the role '" + broker.identity + "'",
                "use broker or a name of its own"
            );
        }
    }
}

// The parser refuses SASL without TLS on the listeners of Sealane clusters and pairs.
void judge_cleartext_logins(Judgement& judgement) {
    for (const Cluster& cluster : judgement.topology().clusters) {
        if (cluster.security != ListenerSecurity::kPlain || !cluster.sasl ||
            !cluster.sasl->needs_tls())
            continue;
        judgement.find(
            cluster.name.mark,
            "cluster " + cluster.name.value,
            "SASL " + std::string(name_of(cluster.sasl->mechanism)) +
                " without TLS would send the secret in cleartext, so sealane and the mirror refuse "
                "to log in",
            "use a listener with TLS, or SCRAM"
        );
    }
}

}  // namespace sealane::topology
