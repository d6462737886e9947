#include "topology/deploy/link_primaries.hpp"

#include "topology/links/current_primary.hpp"

namespace sealane::topology {

runtime::Task<CurrentPrimaries> read_link_primaries(
    runtime::World& world, const Topology& topology
) {
    constexpr Duration kReportsTimeout = 5s;
    std::set<std::string> clusters;
    for (const Link& link : topology.links)
        if (link.kind == LinkKind::kReplica) clusters.insert({link.from.value, link.to.value});
    ClusterPool pool(world, topology);
    co_await pool.call(std::move(clusters), world.now() + kReportsTimeout);
    CurrentPrimaries primaries;
    for (const Link& link : topology.links) {
        if (link.kind != LinkKind::kReplica) continue;
        const auto reports = co_await read_pair_reports(pool, link, world.now() + kReportsTimeout);
        const auto primary = current_primary(topology, link, reports);
        primaries.of_links[link.name.value] = primary;
        if (pool.silent(link.from.value) != nullptr && primary == link.to.value)
            primaries.lost[link.from.value] = link.to.value;
    }
    co_await pool.stop();
    co_return primaries;
}

}  // namespace sealane::topology
