#include "topology/deploy/certificate_names.hpp"

#include "common/base/text.hpp"
#include "common/identity/certificate_facts.hpp"
#include "common/identity/identity_files.hpp"
#include "common/identity/organization.hpp"
#include "topology/model/identity_files.hpp"
#include "topology/model/quorum.hpp"

namespace sealane::topology {

Status check_certificate_names(const Topology& topology) {
    for (const Cluster& cluster : topology.clusters) {
        const Domain* const domain = topology.find_domain(cluster.domain.value);
        if (domain == nullptr) continue;
        for (const Broker& broker : cluster.brokers) {
            for (const Listener& listener : broker.listeners) {
                const auto address = reachable_address(listener);
                if (listener.security != ListenerSecurity::kTls || !address) continue;
                const std::string file = broker_identity(*domain, broker).certificate;
                SEALANE_TRY(const std::string pem, identity::read_pem_file(file));
                SEALANE_TRY(const auto certificates, identity::read_certificates(pem));
                if (identity::names_host(certificates.front(), address->host)) continue;
                return fail(
                    ErrorCode::kBadConfig,
                    concat(
                        file,
                        " does not name ",
                        address->host,
                        ", the advertised host of broker ",
                        std::to_string(broker.id),
                        " of ",
                        cluster.name.value,
                        ": clients would refuse it; issue new certificates with: sealane domain "
                        "issue ",
                        domain->name.value
                    )
                );
            }
        }
    }
    return {};
}

bool has_anonymous_authority(const Topology& topology) {
    for (const Domain& domain : topology.domains) {
        // A missing file is reported when it is copied.
        const auto pem = identity::read_pem_file(client_identity(domain).ca);
        if (!pem) continue;
        const auto authorities = identity::read_certificates(*pem);
        if (!authorities) return true;
        for (const identity::CertificateFacts& authority : *authorities)
            if (identity::organization_of(authority.subject) != domain.name.value) return true;
    }
    return false;
}

}  // namespace sealane::topology
