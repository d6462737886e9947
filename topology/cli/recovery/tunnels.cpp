#include "topology/cli/recovery/tunnels.hpp"

#include "common/base/text.hpp"
#include "topology/links/cluster_access.hpp"
#include "topology/links/link_source.hpp"

namespace sealane::topology {

Status add_tunnels(Topology& topology, const std::vector<std::string>& entries) {
    for (const std::string& entry : entries) {
        const std::size_t equals = entry.find('=');
        const auto from = config::parse_host_port(entry.substr(0, equals));
        const auto to = config::parse_host_port(entry.substr(equals + 1));
        if (equals == std::string::npos || !from || !to)
            return fail(
                ErrorCode::kBadConfig,
                "--address-map takes a broker's advertised address and that of its tunnel, as in "
                "store:9093=127.0.0.1:19093, not '" +
                    entry + "'"
            );
        for (Cluster& cluster : topology.clusters) cluster.address_map[*from] = *to;
    }
    return {};
}

runtime::Task<Status> check_source_behind_nat(
    ClusterPool& pool, const Link& link, SuggestedCommand rerun, Instant deadline
) {
    constexpr int kFirstTunnelPort = 19093;
    const Topology& topology = pool.topology();
    const std::string& site = link.from.value;
    const Status readable = co_await check_link_source(pool, link, deadline - pool.world().now());
    if (readable || !pool.may_be_down(site)) co_return readable;
    SEALANE_CO_TRY(const auto options, client_options(topology, *topology.find_cluster(site)));
    std::string ssh = "ssh -N";
    int port = kFirstTunnelPort;
    for (const runtime::Endpoint& broker : options.bootstrap) {
        ssh += concat(" -R ", port, ":", broker.to_string());
        rerun.flags.push_back({"address-map", concat(broker.to_string(), "=127.0.0.1:", port++)});
    }
    co_return fail(
        pool.silent(site)->code(),
        concat(
            readable.error().detail(),
            ". Nothing was changed, because its records must be compared. Fix that and rerun, or "
            "open a tunnel at the site with `",
            ssh,
            " THIS_MACHINE`, and run: ",
            rerun.text()
        )
    );
}

}  // namespace sealane::topology
