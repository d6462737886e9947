#include "topology/cli/recovery/tunnels.hpp"

#include "common/base/text.hpp"
#include "topology/links/cluster_access.hpp"
#include "topology/model/remote_sites.hpp"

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
    if (!is_behind_nat(topology, site)) co_return Status{};
    SEALANE_CO_CHECK(pool.get(site));
    const std::set sites{site};
    co_await pool.call(sites, deadline);
    if (pool.silent(site) == nullptr || pool.refusal(site) != nullptr) co_return Status{};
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
            site,
            " does not respond, and its records must be compared. Nothing was changed. If it is "
            "behind NAT, open a tunnel at the site with `",
            ssh,
            " THIS_MACHINE`, and run: ",
            rerun.text()
        )
    );
}

}  // namespace sealane::topology
