#include "topology/drill/certificate_trial.hpp"

#include "common/identity/certificate_facts.hpp"
#include "common/identity/identity_files.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/links/cluster_access.hpp"
#include "topology/model/identity_files.hpp"

#include <algorithm>
#include <filesystem>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kHandshakeTime{3s};

bool is_here(const std::string& path) {
    std::error_code error;
    return std::filesystem::exists(path, error);
}

// Servers have host names in their certificates, and an expired client is no client any more.
void add_clients_of(const Domain& domain, WallTime now, std::set<std::string>& names) {
    std::error_code error;
    for (std::filesystem::directory_iterator file(domain.secrets.value, error), end;
         !error && file != end;
         file.increment(error)) {
        const std::string name = file->path().stem().string();
        if (file->path().extension() != ".crt" || name == "mirror" || name == "operator" ||
            name == "links")
            continue;
        const auto pem = identity::read_pem_file(file->path().string());
        const auto chain = pem ? identity::read_certificates(*pem) : fail(pem.error());
        const bool is_client =
            !chain || (!chain->front().is_authority && chain->front().names.empty() &&
                       chain->front().is_valid_at(now));
        if (is_client) names.insert(name);
    }
}

Task<ClientCertificate> try_client(
    ClusterPool& pool, const Link& link, std::string name, Instant deadline
) {
    const Topology& topology = pool.topology();
    ClientCertificate client{name, "", true, ClientCertificate::Outcome::kNotTried, ""};
    IdentityFiles files =
        role_identity(*topology.find_domain(topology.domain_of(link.to.value)), name);
    if (!is_here(files.certificate)) {
        files = role_identity(*topology.find_domain(topology.domain_of(link.from.value)), name);
        client.for_standby = false;
    }
    client.file = files.certificate;
    auto options = client_options(topology, *topology.find_cluster(link.to.value));
    if (!options) client.why = options.error().detail();
    if (pool.world().now() >= deadline) client.why = "no time was left";
    if (!is_here(files.key)) client.why = "its key is not here";
    if (name.contains('/') || !is_here(files.certificate))
        client.why = "its certificate is not here";
    if (!client.why.empty()) co_return client;
    options->tls->certificate_file = files.certificate;
    options->tls->key_file = files.key;
    client::ClusterClient standby(pool.world(), *std::move(options));
    const Instant limit = std::min(deadline, pool.world().now() + kHandshakeTime);
    const Status connected = co_await standby.refresh({}, limit);
    co_await standby.stop();
    if (connected) client.outcome = ClientCertificate::Outcome::kAccepted;
    if (!connected) client.why = connected.error().detail();
    if (!connected && connected.error().code() == ErrorCode::kTlsFailed)
        client.outcome = ClientCertificate::Outcome::kRefused;
    co_return client;
}

}  // namespace

Task<std::optional<std::vector<ClientCertificate>>> try_client_certificates(
    ClusterPool& pool, const Link& link, std::set<std::string> names, Instant deadline
) {
    const Topology& topology = pool.topology();
    const Domain* primary = topology.find_domain(topology.domain_of(link.from.value));
    const Domain* standby = topology.find_domain(topology.domain_of(link.to.value));
    if (primary == nullptr || standby == nullptr ||
        !topology.find_cluster(link.to.value)->uses_domain_ca())
        co_return std::nullopt;
    add_clients_of(*primary, pool.world().wall(), names);
    std::vector<ClientCertificate> clients;
    for (const std::string& name : names)
        clients.push_back(co_await try_client(pool, link, name, deadline));
    co_return clients;
}

}  // namespace sealane::topology
