#include "topology/console/clients_answer.hpp"

#include "topology/base/response_timeout.hpp"
#include "topology/drill/client_readiness.hpp"

namespace sealane::topology {
namespace {

constexpr ResponseTimeout kClientsAnswerTimeout{5s};
constexpr std::size_t kClientsShown = 500;

bool client_contains(const SeenClient& client, const std::string& text) {
    for (const auto* names : {&client.writes, &client.reads, &client.groups})
        for (const std::string& name : *names)
            if (name.contains(text)) return true;
    return client.name().contains(text) || client.library().contains(text);
}

// The pairs whose topics the client uses without their listener.
boost::json::array pairs_bypassed_by(
    const SeenClient& client, const Topology& topology, const std::string& cluster
) {
    boost::json::array pairs;
    if (!client.identity.pair.empty()) return pairs;
    for (const Link& link : topology.links)
        if (!link.pair.empty() && link.from == cluster && is_client_of(link, client))
            pairs.emplace_back(link.pair);
    return pairs;
}

}  // namespace

runtime::Task<Result<boost::json::object>> answer_clients(
    ConsoleState& state, telemetry::HttpRequest request
) {
    const std::string name = request.parameter("cluster");
    const std::string match = request.parameter("match");
    SEALANE_CO_TRY(client::ClusterClient* const cluster, state.pool().get(name));
    const ClusterClients seen = co_await read_clients(
        *cluster, ClientKinds::kApplications, state.context().world.now() + kClientsAnswerTimeout
    );
    boost::json::array rows;
    for (const SeenClient& client : seen.clients) {
        if (!client_contains(client, match)) continue;
        boost::json::object row = client_json(client);
        row["bypassed_pairs"] = pairs_bypassed_by(client, state.topology(), name);
        rows.push_back(std::move(row));
    }
    const std::size_t total = rows.size();
    const auto order = [](const boost::json::object& row) {
        const bool is_fine = row.at("bypassed_pairs").as_array().empty() &&
                             !row.at("certificate_needs_renewal").as_bool();
        return std::pair(row.at("connections") == 0, is_fine);
    };
    co_return boost::json::object{
        {"clients", first_by(order, std::move(rows), kClientsShown)},
        {"clients_total", total},
        {"unknown", boost::json::array(seen.unknown.begin(), seen.unknown.end())}
    };
}

}  // namespace sealane::topology
