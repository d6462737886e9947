#include "topology/cluster/connected_clients.hpp"

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/client/admin_cluster.hpp"
#include "common/runtime/at_once.hpp"

#include <boost/json/array.hpp>

namespace sealane::topology {
namespace {

using runtime::Task;

// The key's first part is true for closed connections, which therefore sort last.
using ClientsByIdentity = std::map<std::pair<bool, kafka::ClientIdentity>, SeenClient>;

void merge_clients(const kafka::DescribeClientsResponse& response, ClientsByIdentity& all) {
    for (const auto& one : response.clients) {
        SeenClient& seen = all[{!one.is_connected, one.identity}];
        seen.identity = one.identity;
        if (one.is_connected) ++seen.connections;
        seen.idle = std::min<Duration>(seen.idle, std::chrono::milliseconds(one.idle_ms));
        seen.certificate_needs_renewal |= one.certificate_needs_renewal;
        seen.writes.insert(one.writes.begin(), one.writes.end());
        seen.reads.insert(one.reads.begin(), one.reads.end());
        seen.groups.insert(one.groups.begin(), one.groups.end());
        seen.has_more_names |= one.has_more_names;
    }
}

bool has_reconnected(const SeenClient& closed, const ClientsByIdentity& all) {
    const auto open = all.find({false, closed.identity});
    return open != all.end() && std::ranges::includes(open->second.writes, closed.writes) &&
           std::ranges::includes(open->second.reads, closed.reads);
}

// Returns an empty text if the response is complete.
std::string why_clients_are_missing(const Result<kafka::DescribeClientsResponse>& response) {
    if (response && response->omitted_connections == 0) return "";
    if (response)
        return concat("has ", response->omitted_connections, " more connections than it lists");
    if (response.error().code() == ErrorCode::kUnsupportedVersion)
        return "does not list its clients; that needs a current version of Sealane, an ordinary "
               "listener, and a principal in super.users or sealane.viewer.principals";
    return "does not respond: " + response.error().to_string();
}

}  // namespace

std::string SeenClient::name() const {
    const std::string id =
        identity.client_id.empty() ? "a client without an ID" : identity.client_id;
    return printable(concat(id, " (", identity.principal, " at ", identity.host, ")"));
}

std::string SeenClient::library() const {
    if (identity.library.empty()) return "unknown";
    return printable(identity.library + " " + identity.library_version);
}

Task<ClusterClients> read_clients(
    client::ClusterClient& cluster, ClientKinds kinds, Instant deadline
) {
    client::ClusterAdmin admin(cluster);
    const Status reached = co_await cluster.refresh({}, deadline);
    if (!reached) co_return ClusterClients{{}, {reached.error().to_string()}};
    const auto described = co_await admin.describe(deadline);
    if (!described) co_return ClusterClients{{}, {described.error().to_string()}};
    std::map<BrokerId, std::string> problems;
    std::vector<BrokerId> live;
    for (const auto& broker : described->brokers) {
        if (broker.is_fenced) {
            problems[broker.broker_id] = "is fenced";
        } else {
            live.push_back(broker.broker_id);
        }
    }
    ClientsByIdentity all;
    const kafka::DescribeClientsRequest request{kinds == ClientKinds::kAlsoSealane};
    const auto ask = [&](BrokerId broker) -> Task<void> {
        const auto response =
            co_await cluster.send_to(broker, client::Lane::kControl, request, deadline);
        if (response) merge_clients(*response, all);
        problems[broker] = why_clients_are_missing(response);
    };
    co_await runtime::for_each_at_once<BrokerId>(cluster.world(), std::move(live), ask);
    ClusterClients found;
    for (const auto& [key, seen] : all)
        if (seen.connections > 0 || !has_reconnected(seen, all)) found.clients.push_back(seen);
    for (const auto& [broker, why] : problems)
        if (!why.empty()) found.unknown.push_back(concat("broker ", broker.value, " ", why));
    co_return found;
}

boost::json::object client_json(const SeenClient& client) {
    using boost::json::value;
    const auto list = [](const std::set<std::string>& names) {
        return boost::json::array(names.begin(), names.end());
    };
    const auto or_null = [](const std::string& text) {
        return text.empty() ? value() : value(text);
    };
    const kafka::ClientIdentity& who = client.identity;
    return {
        {"principal", who.principal},
        {"client_id", who.client_id},
        {"host", who.host},
        {"listener", who.listener},
        {"pair", or_null(who.pair)},
        {"library", or_null(who.library)},
        {"library_version", or_null(who.library_version)},
        {"certificate_expiry_ms",
         who.certificate_expiry_ms < 0 ? value() : value(who.certificate_expiry_ms)},
        {"certificate_needs_renewal", client.certificate_needs_renewal},
        {"connections", client.connections},
        {"idle_ms", to_ms(client.idle)},
        {"writes", list(client.writes)},
        {"reads", list(client.reads)},
        {"groups", list(client.groups)},
        {"has_more_names", client.has_more_names},
    };
}

}  // namespace sealane::topology
