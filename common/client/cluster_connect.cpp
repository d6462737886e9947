// ClusterClient: how a new connection is routed, and checked to lead to the right cluster.

#include "common/base/text.hpp"
#include "common/client/cluster_client.hpp"
#include "common/client/handshake.hpp"

#include <algorithm>

namespace sealane::client {

using runtime::Task;

namespace {

bool is_bootstrap_address(const ClientOptions& options, const runtime::Endpoint& address) {
    return std::ranges::find(options.bootstrap, address) != options.bootstrap.end();
}

runtime::Endpoint route_to(const ClientOptions& options, const runtime::Endpoint& address) {
    const auto mapped = options.address_map.find(address);
    return mapped == options.address_map.end() ? address : mapped->second;
}

std::string route_text(const ClientOptions& options, const runtime::Endpoint& address) {
    const runtime::Endpoint route = route_to(options, address);
    if (route == address) return address.to_string();
    return concat(address.to_string(), " (mapped to ", route.to_string(), ")");
}

std::string cluster_id_text(const std::string& id) {
    return id.empty() ? "a cluster without an ID" : "cluster " + id;
}

ConnectionSetup setup_for(
    runtime::World& world,
    runtime::TaskGroup& tasks,
    const ClientOptions& client,
    const runtime::Endpoint& to
) {
    ConnectionOptions options;
    options.client_id = client.client_id;
    options.in_flight_bytes = client.in_flight_bytes;
    options.sasl = client.sasl;
    if (options.sasl) options.sasl->kerberos_host = to.host;
    options.server_name = client.server_name.empty() ? to.host : client.server_name;
    return {world, tasks, route_to(client, to), client.tls, std::move(options)};
}

}  // namespace

Task<Status> try_handshake(
    runtime::World& world, ClientOptions options, runtime::Endpoint broker, Instant deadline
) {
    options.sasl.reset();
    runtime::TaskGroup tasks(world);
    const auto connection =
        co_await Connection::open(setup_for(world, tasks, options, broker), deadline);
    if (connection) (*connection)->close();
    co_await tasks.stop_and_join();
    if (!connection) co_return fail(connection.error());
    co_return Status{};
}

Task<Result<std::shared_ptr<Connection>>> ClusterClient::open_checked(runtime::Endpoint to) {
    const Instant deadline = world_.now() + options_.connect_timeout;
    SEALANE_CO_TRY(
        auto connection,
        co_await Connection::open(setup_for(world_, tasks_, options_, to), deadline)
    );
    // Without topics, the request needs no permission and reveals nothing to a wrong cluster.
    const auto answer = co_await connection->send(kafka::MetadataRequest{}, deadline);
    const Status same = answer ? check_cluster_id(to, *answer) : Status(fail(answer.error()));
    if (same) co_return connection;
    connection->close();
    co_return fail(same.error());
}

Status ClusterClient::check_cluster_id(
    const runtime::Endpoint& to, const kafka::MetadataResponse& answer
) {
    ClusterIdCheck::Sighting seen{
        to, answer.cluster_id.value_or(""), is_bootstrap_address(options_, to)
    };
    // Only the control lane is used all the time, so that a connection to a dead broker ends.
    seen.old_cluster_answers = std::ranges::any_of(options_.bootstrap, [&](const auto& other) {
        const auto found = links_.find({other, Lane::kControl});
        return other != to && found != links_.end() && found->second->connection &&
               found->second->connection->is_open();
    });
    const std::string expected = id_check_.expected_id();
    const ClusterIdCheck::Outcome outcome = id_check_.judge(seen);
    if (outcome == ClusterIdCheck::Outcome::kSame) return {};
    if (outcome == ClusterIdCheck::Outcome::kReplaced) {
        log_.warning(
            "the bootstrap address leads to a new cluster",
            {{"address", to.to_string()}, {"before", expected}, {"now", seen.cluster_id}}
        );
        forget_replaced_cluster();
        metadata_.apply(answer, world_.now(), false);
        return {};
    }
    return fail(
        ErrorCode::kInconsistentClusterId,
        concat(
            route_text(options_, to),
            " leads to ",
            cluster_id_text(seen.cluster_id),
            ", but the bootstrap address ",
            route_text(options_, id_check_.reported_by()),
            " leads to ",
            cluster_id_text(expected),
            seen.is_bootstrap ? "; list the brokers of one cluster only"
                              : "; correct the advertised address, or add it to the address map"
        )
    );
}

void ClusterClient::forget_replaced_cluster() {
    for (const auto& [key, entry] : links_)
        if (entry->connection) entry->connection->give_up("the cluster was replaced");
    metadata_ = {};
    coordinators_.clear();
    failures_.forget_all();
}

void ClusterClient::note_failure(const runtime::Endpoint& to, Instant began, const Error& error) {
    log_.info("cannot connect", {{"broker", to.to_string()}, {"error", error}});
    const bool is_advertised = std::ranges::any_of(metadata_.broker_ids(), [&](BrokerId id) {
        return metadata_.broker(id)->endpoint == to;
    });
    if (is_advertised) failures_.note({to, began, world_.now(), error});
}

}  // namespace sealane::client
