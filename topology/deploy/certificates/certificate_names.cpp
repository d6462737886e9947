#include "topology/deploy/certificates/certificate_names.hpp"

#include "common/base/text.hpp"
#include "common/identity/certificate_chain.hpp"
#include "common/identity/certificate_facts.hpp"
#include "common/identity/identity_files.hpp"
#include "common/identity/organization.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/deploy/certificates/domain_keys.hpp"
#include "topology/model/identity_files.hpp"
#include "topology/model/pair.hpp"
#include "topology/model/quorum.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

namespace sealane::topology {
namespace {

// `role` says what the host is to the broker.
Status check_certificate_name(
    const std::string& file, const Domain& issuer, const std::string& host, std::string_view role
) {
    if (!std::filesystem::exists(file)) return {};  // reported when it is copied
    SEALANE_TRY(const std::string pem, identity::read_pem_file(file));
    SEALANE_TRY(const auto certificates, identity::read_certificates(pem));
    if (identity::names_host(certificates.front(), host)) return {};
    return fail(
        ErrorCode::kBadConfig,
        concat(
            file,
            " does not name ",
            host,
            ", ",
            role,
            ": clients would refuse it. Unless this topology file is outdated, issue new "
            "certificates with: ",
            SuggestedCommand{"domain issue", {issuer.name.value}}.text()
        )
    );
}

Status check_names_of_broker(const Domain& domain, const Cluster& cluster, const Broker& broker) {
    const std::string name =
        concat("broker ", std::to_string(broker.id), " of ", cluster.name.value);
    const std::string file = broker_identity(domain, broker).certificate;
    for (const Listener& listener : broker.listeners) {
        const auto address = reachable_address(listener);
        if (listener.security != ListenerSecurity::kTls || !address) continue;
        SEALANE_CHECK(
            check_certificate_name(file, domain, address->host, "the advertised host of " + name)
        );
    }
    for (const std::string& host : cluster.certificate_names)
        SEALANE_CHECK(check_certificate_name(file, domain, host, "a name of " + name));
    return {};
}

// The target's mirrors call those of the source.
Status check_names_of_mirrors(const Topology& topology, const Link& link) {
    const Domain* const domain = topology.find_domain(topology.domain_of(link.from.value));
    if (domain == nullptr || domain->name.value == topology.domain_of(link.to.value)) return {};
    const auto mirrors = topology.mirrors_of(domain->name.value);
    for (const MirrorProcess* mirror : mirrors)
        if (const auto reached = mirror->reach(); reached && mirrors.size() > 1)
            SEALANE_CHECK(check_certificate_name(
                links_identity(*domain).certificate, *domain, reached->host, "the host of a mirror"
            ));
    return {};
}

}  // namespace

Status check_certificate_names(const Topology& topology) {
    for (const Cluster& cluster : topology.clusters) {
        const Domain* const domain = topology.find_domain(cluster.domain.value);
        if (domain == nullptr) continue;
        for (const Broker& broker : cluster.brokers)
            SEALANE_CHECK(check_names_of_broker(*domain, cluster, broker));
    }
    for (const PairSide& side : all_pair_sides(topology)) {
        const Domain* const clients = client_domain_of(topology, side.pair);
        if (clients == nullptr) continue;
        const std::string file = side.identity(*clients).certificate;
        const std::string role = "a name of pair " + side.pair.name.value;
        for (const std::string& host : certificate_names_of(topology, side))
            SEALANE_CHECK(check_certificate_name(file, *clients, host, role));
    }
    for (const Link& link : topology.links) SEALANE_CHECK(check_names_of_mirrors(topology, link));
    return {};
}

Status check_separate_authorities(const Topology& topology) {
    std::multimap<std::string, const Domain*> trusting;            // by the subject of a CA
    std::vector<std::pair<std::string, const Domain*>> signed_by;  // the issuers of intermediates
    for (const Domain& domain : topology.domains) {
        const auto authorities = certificates_of_file(client_identity(domain).ca);
        if (!authorities) continue;  // reported when the file is copied
        for (const identity::CertificateFacts& authority : *authorities) {
            trusting.emplace(authority.subject, &domain);
            if (authority.issuer != authority.subject)
                signed_by.emplace_back(authority.issuer, &domain);
        }
    }
    for (const auto& [issuer, domain] : signed_by)
        for (auto [at, end] = trusting.equal_range(issuer); at != end; ++at)
            if (at->second != domain)
                return fail(
                    ErrorCode::kBadConfig,
                    concat(
                        client_identity(*at->second).ca,
                        " holds ",
                        issuer,
                        ", so ",
                        at->second->name.value,
                        " would accept the certificates of ",
                        domain->name.value,
                        "; keep only the domain's own intermediate CA in that file"
                    )
                );
    return {};
}

Status check_authority_chain(const Domain& domain) {
    using Facts = identity::CertificateFacts;
    const std::string file = authority_chain_file(domain);
    const std::string bundle = identity::read_pem_file(file).value_or("");
    if (bundle.contains("PRIVATE KEY"))
        return fail(
            ErrorCode::kBadConfig, file + " is copied to brokers and clients; remove its key"
        );
    const std::string authority = identity::read_pem_file(client_identity(domain).ca).value_or("");
    const auto trusted = identity::read_certificates(authority);
    const auto is_root = [](const Facts& facts) { return facts.issuer == facts.subject; };
    if (!trusted) return {};
    const auto chain = identity::read_certificates(bundle);
    if (std::ranges::any_of(*trusted, is_root)) {
        if (bundle.empty() ||
            (chain &&
             std::ranges::count(*chain, trusted->front().key_fingerprint, &Facts::key_fingerprint) >
                 0))
            return {};
        return fail(
            ErrorCode::kBadConfig,
            "clients trust " + file +
                ", which lacks the domain's CA; add the CA, or delete the file if the domain has "
                "left that root"
        );
    }
    if (chain &&
        std::ranges::count(*chain, trusted->front().key_fingerprint, &Facts::key_fingerprint) > 0 &&
        identity::reaches_root(authority, bundle))
        return {};
    return fail(
        ErrorCode::kBadConfig,
        "librdkafka needs the intermediate CA followed by its issuers, up to the root; put them "
        "into " +
            file
    );
}

std::vector<std::string> shared_authority_warnings(const Topology& topology) {
    std::map<std::string, const Domain*> owners;  // by the key of a CA
    std::set<std::string> warnings;
    for (const Domain& domain : topology.domains) {
        const auto authorities = certificates_of_file(client_identity(domain).ca);
        if (!authorities) continue;  // reported when the file is copied
        for (const identity::CertificateFacts& authority : *authorities) {
            const Domain* const owner =
                owners.emplace(authority.key_fingerprint, &domain).first->second;
            if (owner == &domain) continue;
            warnings.insert(concat(
                "warning: ",
                owner->name.value,
                " and ",
                domain.name.value,
                " trust the same CA, so they are not isolated from each other; replace ",
                client_identity(domain).ca,
                " with a CA of its own"
            ));
        }
    }
    return {warnings.begin(), warnings.end()};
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

Result<std::vector<identity::CertificateFacts>> certificates_of_file(const std::string& path) {
    SEALANE_TRY(const std::string pem, identity::read_pem_file(path));
    return identity::read_certificates(pem);
}

}  // namespace sealane::topology
