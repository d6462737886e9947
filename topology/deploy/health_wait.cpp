#include "topology/deploy/health_wait.hpp"

#include "common/kafka/messages/broker_conditions.hpp"
#include "topology/cluster/cluster_health.hpp"
#include "topology/cluster/cluster_reader.hpp"
#include "topology/links/cluster_access.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kOneLook = 10s;
constexpr Duration kPause = 200ms;

// Nothing: it is healthy.
Task<std::optional<Error>> trouble_of(
    client::ClusterClient& client, std::string name, Instant deadline
) {
    const Instant limit = std::min(deadline, client.world().now() + kOneLook);
    auto state = co_await read_cluster_state(client, "--cluster=" + name, limit);
    if (!state) co_return state.error();
    // The deployment may be what repairs these, and neither puts records at risk.
    for (ClusterBroker& broker : state->brokers)
        std::erase_if(broker.conditions, [](const ReportedCondition& reported) {
            return reported.kind == kafka::condition::kTlsFiles ||
                   reported.kind == kafka::condition::kAuditBlocked;
        });
    const ClusterHealth health = judge_health(*state);
    if (health.healthy()) co_return std::nullopt;
    std::string why(name_of(health.verdict));
    if (!health.findings.empty()) why += ": " + health.findings.front().what;
    co_return Error(ErrorCode::kDeadlineExceeded, std::move(why));
}

}  // namespace

Task<Status> wait_until_healthy(
    OperationContext context, const Topology& topology, std::string cluster, Instant deadline
) {
    SEALANE_CO_TRY(
        client::ClientOptions options, client_options(topology, *topology.find_cluster(cluster))
    );
    have_little_patience(options);
    client::ClusterClient client(context.world, std::move(options));
    std::optional<Error> trouble = co_await trouble_of(client, cluster, deadline);
    while (trouble && context.world.now() < deadline && !context.interrupted()) {
        co_await context.world.sleep(kPause);
        trouble = co_await trouble_of(client, cluster, deadline);
    }
    co_await client.stop();
    if (trouble) co_return fail(trouble->in(cluster));
    co_return Status();
}

}  // namespace sealane::topology
