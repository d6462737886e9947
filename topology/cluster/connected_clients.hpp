#pragma once
// The clients of a cluster, merged from what each of its brokers reports.

#include "common/client/cluster_client.hpp"
#include "common/kafka/messages/clients.hpp"

#include <boost/json/object.hpp>

#include <set>

namespace sealane::topology {

// The open connections of one identity, or those that it has closed recently.
struct SeenClient {
    kafka::ClientIdentity identity;
    std::int64_t connections = 0;  // 0: it has disconnected
    Duration idle = Duration::max();
    bool certificate_needs_renewal = false;
    std::set<std::string> writes;
    std::set<std::string> reads;
    std::set<std::string> groups;
    bool has_more_names = false;  // the three sets are incomplete

    // "billing-1 (User:CN=billing,O=apps at 10.0.0.7)"
    [[nodiscard]] std::string name() const;
    // "librdkafka 2.3.0", or "unknown".
    [[nodiscard]] std::string library() const;
};

struct ClusterClients {
    std::vector<SeenClient> clients;   // the connected ones come first
    std::vector<std::string> unknown;  // why clients may be missing; empty if none is
};

enum class ClientKinds : std::uint8_t { kApplications, kAlsoSealane };
[[nodiscard]] runtime::Task<ClusterClients> read_clients(
    client::ClusterClient& cluster, ClientKinds kinds, Instant deadline
);

[[nodiscard]] boost::json::object client_json(const SeenClient& client);

}  // namespace sealane::topology
