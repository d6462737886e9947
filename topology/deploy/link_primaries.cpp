#include "topology/deploy/link_primaries.hpp"

#include "topology/links/current_primary.hpp"

namespace sealane::topology {

runtime::Task<LinkPrimaries> read_link_primaries(runtime::World& world, const Topology& topology) {
    constexpr Duration kReportsTimeout = 5s;
    std::set<std::string> clusters;
    for (const Link& link : topology.links)
        if (link.kind == LinkKind::kReplica) clusters.insert({link.from.value, link.to.value});
    ClusterPool pool(world, topology);
    co_await pool.call(std::move(clusters), world.now() + kReportsTimeout);
    LinkPrimaries primaries;
    for (const Link& link : topology.links) {
        if (link.kind != LinkKind::kReplica) continue;
        const auto reports = co_await read_pair_reports(pool, link, world.now() + kReportsTimeout);
        primaries[link.name.value] = current_primary(topology, link, reports);
    }
    co_await pool.stop();
    co_return primaries;
}

}  // namespace sealane::topology
