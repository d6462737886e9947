#include "topology/links/pair_risks.hpp"

#include "common/base/text.hpp"
#include "common/client/handshake.hpp"
#include "common/identity/certificate_facts.hpp"
#include "common/identity/file_stamp.hpp"
#include "common/identity/identity_files.hpp"
#include "common/kafka/messages/mirror_lease.hpp"
#include "common/runtime/at_once.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/judge/reported_texts.hpp"
#include "topology/links/kerberos_trial.hpp"
#include "topology/links/pair_access.hpp"

#include <filesystem>

namespace sealane::topology {
namespace {

using runtime::Task;

// What the brokers of one cluster know about themselves and their mirrors.
struct SiteRisks {
    std::string cluster;
    std::map<BrokerId, kafka::MirrorLeaseResponse> brokers = {};
    std::optional<Error> error = {};  // why a broker is missing; a TLS failure comes first
};

Task<SiteRisks> ask_for_risks(
    ClusterPool& pool, std::string name, std::string link, Instant deadline
) {
    constexpr std::size_t kBrokersAtOnce = 64;
    SiteRisks site{name};
    const auto cluster = pool.get(name);
    if (!cluster) site.error = cluster.error();
    if (pool.silent(name) != nullptr) site.error = *pool.silent(name);
    if (site.error) co_return site;
    deadline = std::min(deadline, pool.world().now() + 2s);
    if ((*cluster)->metadata().broker_ids().empty()) {
        if (const Status listed = co_await (*cluster)->refresh({}, deadline); !listed)
            site.error = listed.error();
    }
    kafka::MirrorLeaseRequest request;
    request.link_name = std::move(link);
    request.wants_risks = true;
    const auto ask = [&](BrokerId broker) -> Task<void> {
        auto response =
            co_await (*cluster)->send_to(broker, client::Lane::kControl, request, deadline);
        if (response && response->error_code != ErrorCode::kNone) {
            if (!site.error) site.error = Error(response->error_code);
        } else if (response) {
            site.brokers[broker] = *std::move(response);
        } else if (!site.error || response.error().code() == ErrorCode::kTlsFailed) {
            site.error = response.error();
        }
    };
    co_await runtime::for_each_at_once<BrokerId>(
        pool.world(), (*cluster)->metadata().broker_ids(), ask, kBrokersAtOnce
    );
    co_return site;
}

// The operator's copies also cover the processes that do not respond.
std::string expiring_local_certificate(const Domain& domain, WallTime now) {
    std::error_code none;
    for (const auto& entry : std::filesystem::directory_iterator(domain.secrets.value, none)) {
        const std::string name = entry.path().filename().string();
        const bool is_needed =
            name.starts_with("mirror") || name == "operator.crt" || name == "ca.crt";
        if (!is_needed || !name.ends_with(".crt")) continue;
        const auto pem = identity::read_pem_file(entry.path().string());
        const auto chain = identity::read_certificates(pem.value_or(""));
        if (chain && chain->front().needs_renewal_at(now))
            return identity::expiry_text(entry.path().string(), chain->front(), now);
    }
    return {};
}

std::string expiring_certificate_at(ClusterPool& pool, const SiteRisks& site) {
    for (const auto& [id, broker] : site.brokers) {
        if (!broker.expiring_certificate.empty())
            return concat(broker.expiring_certificate, " (broker ", id.value, ")");
        for (const kafka::MirrorHeartbeat& mirror : broker.mirrors)
            if (!mirror.expiring_certificate.empty())
                return concat(mirror.expiring_certificate, " (the mirror on ", mirror.host, ")");
    }
    const Domain* domain = pool.topology().find_domain(pool.topology().domain_of(site.cluster));
    return domain == nullptr ? "" : expiring_local_certificate(*domain, pool.world().wall());
}

// Leaves out the brokers that do not respond to the operator either, and the other sites' mirrors
// while a cluster is down.
void add_unreachable_peers(const SiteRisks& site, bool both_respond, PairProtection& status) {
    std::map<std::string, std::set<std::string>> by_host;
    bool has_spare = false;
    for (const auto& [id, broker] : site.brokers) {
        for (const kafka::MirrorHeartbeat& mirror : broker.mirrors) {
            has_spare =
                has_spare || (mirror.unreachable.empty() && mirror.unreachable_mirrors.empty());
            for (const BrokerId other : mirror.unreachable)
                if (site.brokers.contains(other))
                    by_host[mirror.host].insert(concat(site.cluster, "-", other.value));
            if (!both_respond) continue;
            for (const std::string& address : mirror.unreachable_mirrors)
                by_host[mirror.host].insert("the mirror at " + address);
        }
    }
    for (const auto& [host, peers] : by_host) {
        std::string names;
        for (const std::string& peer : peers) names += (names.empty() ? "" : ", ") + peer;
        status.add(
            {FindingKind::kPeerUnreachable,
             "",
             "at " + site.cluster + ", the mirror on " + host + " cannot reach " + names +
                 "; check both ends and the network" +
                 (has_spare
                      ? ". If the other end runs, stop this mirror so that another mirror of " +
                            site.cluster + " takes over"
                      : "")}
        );
    }
}

void add_site_risks(
    ClusterPool& pool, const SiteRisks& site, bool both_respond, PairProtection& status
) {
    add_unreachable_peers(site, both_respond, status);
    if (const std::string expiring = expiring_certificate_at(pool, site); !expiring.empty())
        status.add(
            {FindingKind::kCertificateExpiring,
             site.cluster,
             "at " + site.cluster + ", the certificate " + expiring +
                 (advises_restart(expiring) ? ""
                                            : "; renew it with sealane domain issue, and run: " +
                                                  SuggestedCommand{"topology apply"}.text())}
        );
}

// The status names silent brokers and missing mirrors of the pair's own clusters elsewhere.
void add_witness_risks(const Topology& topology, const SiteRisks& witness, PairProtection& status) {
    // The pair does not need the operator to reach the witness. But after a certificate has
    // expired, the witness works only as long as its mirror's connections last.
    if (witness.error)
        status.add(
            {witness.error->code() == ErrorCode::kTlsFailed ? FindingKind::kCertificateExpiring
                                                            : FindingKind::kWitnessUnreachable,
             witness.cluster,
             "the certificates and mirrors of witness " + witness.cluster +
                 " cannot be checked: " + witness.error->to_string()}
        );
    std::map<std::int64_t, std::string> hosts;
    for (const auto& [id, broker] : witness.brokers)
        for (const kafka::MirrorHeartbeat& mirror : broker.mirrors) hosts[mirror.id] = mirror.host;
    const std::string domain(topology.domain_of(witness.cluster));
    if (hosts.size() == 1 && topology.mirrors_of(domain).size() > 1)
        status.add(
            {FindingKind::kMirrorMissing,
             witness.cluster,
             "domain " + domain + " lacks a mirror: only the one on " + hosts.begin()->second +
                 " reports to witness " + witness.cluster}
        );
}

// A primary without any lease may be handing over, and the status names that expiry elsewhere.
bool lacks_witness_lease(const SiteRisks& primary) {
    return !primary.brokers.empty() && std::ranges::all_of(primary.brokers, [](const auto& entry) {
        return entry.second.terms.witnessed && entry.second.witness_left_ms == 0 &&
               entry.second.target_left_ms > 0;
    });
}

}  // namespace

Task<std::string> pair_listener_problem(
    ClusterPool& pool, const Pair& pair, std::size_t side, Instant deadline
) {
    const client::ClientOptions options = pair_client_options(pool.topology(), pair, {}, side);
    if (pair.sasl && pair.sasl->keytab) {
        const auto refusing = co_await brokers_refusing_tickets(
            pool.world(), options, std::min(deadline, pool.world().now() + 2s)
        );
        if (!refusing.empty())
            co_return "the pair listener of " + pair.clusters.at(side).value + " at " +
                refusing.front() +
                " refuses Kerberos tickets; if that remains after kinit, put the host's current "
                "key into its keytab, and run: " +
                SuggestedCommand{"topology apply"}.text();
    }
    if (!options.tls) co_return "";
    const runtime::TlsIdentity& tls = *options.tls;
    for (const std::string& file : {tls.ca_file, tls.certificate_file, tls.key_file})
        if (!file.empty() && identity::stamp_of(file).size < 0) co_return "";
    deadline = std::min(deadline, pool.world().now() + 1s);
    std::string refusal;
    const auto try_broker = [&](runtime::Endpoint broker) -> Task<void> {
        const Status done =
            co_await client::try_handshake(pool.world(), options, std::move(broker), deadline);
        if (!done && done.error().code() == ErrorCode::kTlsFailed) refusal = done.error().detail();
    };
    co_await runtime::for_each_at_once<runtime::Endpoint>(
        pool.world(), options.bootstrap, try_broker
    );
    if (refusal.empty()) co_return "";
    co_return "a client cannot connect to the pair listener of " + pair.clusters.at(side).value +
        ": " + refusal + "; renew the certificates with sealane domain issue " + tls.domain +
        ", and run: " + SuggestedCommand{"topology apply"}.text();
}

Task<void> add_latent_risks(
    ClusterPool& pool,
    const Pair& pair,
    std::size_t primary,
    PairProtection& status,
    Instant deadline
) {
    const auto ask = [&](const Text& cluster) {
        return ask_for_risks(pool, cluster.value, pair.links.at(primary).value, deadline);
    };
    const SiteRisks source = co_await ask(pair.clusters.at(primary));
    const SiteRisks standby = co_await ask(pair.clusters.at(1 - primary));
    const bool both_respond = !source.brokers.empty() && !standby.brokers.empty();
    add_site_risks(pool, source, both_respond, status);
    add_site_risks(pool, standby, both_respond, status);
    for (const std::size_t side : {primary, 1 - primary}) {
        if ((side == primary ? source : standby).brokers.empty()) continue;
        std::string problem = co_await pair_listener_problem(pool, pair, side, deadline);
        if (!problem.empty())
            status.add({FindingKind::kCertificateExpiring, "", std::move(problem)});
    }
    if (!pair.witness) co_return;
    const SiteRisks witness = co_await ask(*pair.witness);
    add_site_risks(pool, witness, both_respond, status);
    add_witness_risks(pool.topology(), witness, status);
    if (lacks_witness_lease(source))
        status.add(
            {FindingKind::kNoWitnessContact,
             "",
             source.cluster + " has no lease from witness " + witness.cluster +
                 ", so it cannot hand over, and writes stop if " + standby.cluster +
                 " is lost; check that the mirrors of " + source.cluster +
                 " reach the witness, and see: " +
                 SuggestedCommand{"cluster health", {}, {{"cluster", witness.cluster}}}.text()}
        );
}

}  // namespace sealane::topology
