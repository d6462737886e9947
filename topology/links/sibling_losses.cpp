#include "topology/links/sibling_losses.hpp"

#include "common/base/mutants.hpp"
#include "common/base/text.hpp"
#include "common/link/cloned_site.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/links/record_origins.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kSiblingRegionTimeout{3s};

// Returns the other Sealane clusters whose topic of this name should have no record that `routes`
// do not bring too. Only regions are compared, because a later tier gets what any region has.
std::set<std::string> sibling_regions(
    const Topology& topology, const std::vector<SiteRoute>& routes, const std::string& topic
) {
    std::map<std::pair<std::string, std::string>, const Link*> feeds;  // by site and its topics
    std::set<std::string> others;
    for (const SiteRoute& route : routes) {
        if (route.links.size() > 1) return {};
        feeds[{route.links.front()->from.value, route.topics}] = route.links.front();
    }
    for (const Link& link : topology.links)
        if (link.kind == LinkKind::kAggregate && link.to.value != routes.front().links[0]->to.value)
            others.insert(link.to.value);
    const auto is_shared = [&feeds](const SiteRoute& route) {
        const Link& link = *route.links.front();
        const auto own = feeds.find({link.from.value, route.topics});
        return route.links.size() == 1 && own != feeds.end() &&
               own->second->records == link.records;
    };
    std::erase_if(others, [&](const std::string& name) {
        const Cluster* const cluster = topology.find_cluster(name);
        const auto theirs = routes_into(topology, name, topic);
        return cluster == nullptr || cluster->kind == ClusterKind::kKafka || !theirs ||
               theirs->empty() || !std::ranges::all_of(*theirs, is_shared);
    });
    return others;
}

struct RootTotals {
    std::int64_t arrived = 0;
    std::int64_t lost = 0;
    std::int64_t forked = 0;  // offsets that the site has lost and written again
    std::int64_t before_first = 0;
};

RootTotals totals_of_root(const TopicRoots& roots, const kafka::MirrorOrigin& origin) {
    RootTotals totals;
    if (!roots.contains(origin)) return totals;
    for (const auto& [partition, held] : roots.at(origin)) {
        totals.arrived += held.state.arrived;
        totals.lost += held.state.missing(kafka::kHoleInLedger);
        totals.before_first += held.state.missing(kafka::kHoleBeforeFirst);
        for (const kafka::RootFork& fork : held.state.forks) totals.forked += fork.end - fork.from;
    }
    return totals;
}

struct OnlyAtSibling {
    std::map<std::string, RootCounts> counts;  // by cluster ID
    bool has_expired_records = false;          // the region's own maps count these
};

Task<Result<OnlyAtSibling>> count_only_at_sibling(
    ClusterPool& pool, std::string sibling, std::string topic, const TopicRoots& own
) {
    SEALANE_CO_TRY(client::ClusterClient* const cluster, pool.get(sibling));
    const Instant deadline = pool.world().now() + kSiblingRegionTimeout;
    SEALANE_CO_TRY(const TopicRoots theirs, co_await read_topic_roots(*cluster, topic, deadline));
    const kafka::MirrorLinksRequest request;
    SEALANE_CO_TRY(const auto report, co_await cluster->send_any(request, deadline));
    if (report.error_code != ErrorCode::kNone)
        co_return fail(report.error_code, "listing its links");
    OnlyAtSibling found;
    std::map<std::string, RootCounts>& counts = found.counts;
    for (const auto& [origin, holders] : theirs) {
        const std::string id = cluster_id_of_root(origin);
        kafka::MirrorLinkTopic pin;
        pin.source_topic = origin.topic_name;
        pin.source_topic_id = origin.topic_id;
        pin.target_topic = topic;
        const auto reads_it = [&](const auto& link) {
            return client::has_same_origin(link, id, pin);
        };
        const RootTotals there = totals_of_root(theirs, origin);
        const RootTotals here = totals_of_root(own, origin);
        if (std::ranges::any_of(report.links, reads_it)) {
            if (there.forked > here.forked) counts[id].unknown += there.forked - here.forked;
            if (here.before_first > there.before_first) found.has_expired_records = true;
        } else if (id != report.cluster_id && there.arrived > here.arrived + here.lost) {
            counts[id].lost += there.arrived - here.arrived - here.lost;
        }
    }
    co_return found;
}

}  // namespace

Task<void> add_sibling_losses(
    ClusterPool& pool,
    const std::vector<SiteRoute>& routes,
    const TopicRoots& own,
    TopicOrigins& origins
) {
    if (SEALANE_MUTANT("uncompared-sibling")) co_return;
    std::map<std::string, RootCounts> most;
    for (const std::string& sibling : sibling_regions(pool.topology(), routes, origins.topic)) {
        const auto found = co_await count_only_at_sibling(pool, sibling, origins.topic, own);
        if (!found) {
            origins.warnings.push_back(
                sibling +
                " could not be compared, so more may be lost: " + found.error().to_string()
            );
            continue;
        }
        for (const auto& [id, count] : found->counts) {
            most[id].lost = std::max(most[id].lost, count.lost);
            most[id].unknown = std::max(most[id].unknown, count.unknown);
            origins.warnings.push_back(
                concat("up to ", count.lost + count.unknown, " records of cluster ", id) +
                concat(" have reached only ", sibling, ", and their site no longer has them")
            );
        }
        if (found->has_expired_records || !found->counts.empty())
            origins.warnings.push_back(
                concat("to copy what ", sibling, " still has, add a link from there to ") +
                origins.cluster + " with `refill: true`, and apply the topology"
            );
    }
    for (const auto& [id, count] : most) {
        (*origins.counts)[id].lost += count.lost;
        (*origins.counts)[id].unknown += count.unknown;
    }
}

}  // namespace sealane::topology
