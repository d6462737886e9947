#include "topology/links/sibling_losses.hpp"

#include "common/base/mutants.hpp"
#include "common/base/text.hpp"
#include "common/link/cloned_site.hpp"
#include "common/link/root_queries.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/text_format.hpp"
#include "topology/links/record_origins.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kSiblingRegionTimeout{3s};

// The first links of a region's routes, by site and its topics.
using RegionFeeds = std::map<std::pair<std::string, std::string>, const Link*>;

bool has_refill_link(const SiteRoute& route) {
    return std::ranges::any_of(route.links, &Link::refill);
}

// Returns nothing unless the routes lead into a region. A later tier gets what any region has.
RegionFeeds feeds_of_region(const std::vector<SiteRoute>& routes) {
    RegionFeeds feeds;
    for (const SiteRoute& route : routes) {
        if (has_refill_link(route)) continue;
        if (route.links.size() > 1) return {};
        feeds[{route.links.front()->from.value, route.topics}] = route.links.front();
    }
    return feeds;
}

// Other Sealane clusters with a topic of this name.
struct ComparedClusters {
    // These should have no record that the region's feeds lack. For each of their links, the value
    // has the region's link from the same site.
    std::map<std::string, std::map<std::string, std::string>> siblings;
    // The region feeds these. The value tells whether it has all the sites of their other regions.
    std::map<std::string, bool> later_tiers;
};

ComparedClusters compared_clusters(
    const Topology& topology, const std::vector<SiteRoute>& routes, const std::string& topic
) {
    const RegionFeeds feeds = feeds_of_region(routes);
    if (feeds.empty()) return {};
    const std::string& region = feeds.begin()->second->to.value;
    std::set<std::string> others;
    for (const Link& link : topology.links)
        if (link.kind == LinkKind::kAggregate && link.to != region) others.insert(link.to.value);
    const auto is_shared = [&feeds](const SiteRoute& route) {
        const Link& link = *route.links.front();
        const auto own = feeds.find({link.from.value, route.topics});
        return own != feeds.end() && own->second->records == link.records;
    };
    const auto is_direct = [](const SiteRoute& route) { return route.links.size() == 1; };
    const auto passes_region = [&region](const SiteRoute& route) {
        return route.links.front()->to == region;
    };
    ComparedClusters compared;
    for (const std::string& name : others) {
        const Cluster* const cluster = topology.find_cluster(name);
        auto theirs = routes_into(topology, name, topic);
        if (cluster == nullptr || cluster->kind == ClusterKind::kKafka || !theirs ||
            theirs->empty())
            continue;
        if (std::ranges::all_of(*theirs, is_direct)) {
            if (std::ranges::all_of(*theirs, is_shared) &&
                std::ranges::none_of(routes, has_refill_link))
                for (const SiteRoute& route : *theirs) {
                    const Link& link = *route.links.front();
                    compared.siblings[name][link.name.value] =
                        feeds.at({link.from.value, route.topics})->name.value;
                }
            continue;
        }
        std::erase_if(*theirs, is_direct);
        std::erase_if(*theirs, has_refill_link);
        if (std::ranges::any_of(*theirs, passes_region))
            compared.later_tiers[name] = std::ranges::all_of(*theirs, is_shared);
    }
    return compared;
}

struct RootTotals {
    std::int64_t arrived = 0;
    std::int64_t lost = 0;
    std::int64_t forked = 0;  // offsets that the site has lost and written again
    std::int64_t before_first = 0;
    std::int64_t unknown = 0;
    Offset next{0};
    std::int64_t max_timestamp_ms = -1;
    bool is_reordered = false;  // `next` may have gone back
    bool is_relayed = false;
    bool is_retained = false;
};

RootTotals totals_of_root(const TopicRoots& roots, const kafka::MirrorOrigin& origin) {
    RootTotals totals;
    if (!roots.contains(origin)) return totals;
    for (const auto& [partition, held] : roots.at(origin)) {
        totals.arrived += held.state.arrived;
        totals.lost += held.state.missing(kafka::kHoleInLedger);
        totals.before_first += held.state.missing(kafka::kHoleBeforeFirst);
        totals.unknown += held.state.missing(kafka::kHoleUnknown);
        totals.next = std::max(totals.next, held.state.next);
        if (held.state.target_ordered_from > Offset(0)) totals.is_reordered = true;
        for (const kafka::RootFork& fork : held.state.forks) totals.forked += fork.end - fork.from;
        totals.max_timestamp_ms = std::max(totals.max_timestamp_ms, held.state.max_timestamp_ms);
        totals.is_retained = totals.is_retained || held.is_retained;
        for (const kafka::RootPath& path : held.state.paths)
            if (path.source != origin) totals.is_relayed = true;
    }
    return totals;
}

struct OnlyElsewhere {
    std::map<std::string, RootCounts> counts;  // by cluster ID
    bool has_expired_records = false;          // the region's own maps count these
    // Records of clusters that are no site now, by ID. They may have been another region's.
    std::map<std::string, std::int64_t> unattributed;
};

// `links` are those of a region. They tell which roots the sites still have.
OnlyElsewhere count_only_elsewhere(
    const TopicRoots& theirs,
    const TopicRoots& own,
    const kafka::MirrorLinksResponse& links,
    const std::string& topic
) {
    OnlyElsewhere found;
    std::map<std::string, RootCounts>& counts = found.counts;
    for (const auto& [origin, holders] : theirs) {
        const std::string id = client::cluster_id_of(origin);
        kafka::MirrorLinkTopic pin;
        pin.source_topic = origin.topic_name;
        pin.source_topic_id = origin.topic_id;
        pin.target_topic = topic;
        const auto reads_it = [&](const auto& link) {
            return client::has_same_origin(link, id, pin);
        };
        if (std::ranges::any_of(links.links, reads_it)) {
            const RootTotals there = totals_of_root(theirs, origin);
            const RootTotals here = totals_of_root(own, origin);
            if (there.forked > here.forked) counts[id].unknown += there.forked - here.forked;
            if (here.before_first > there.before_first) found.has_expired_records = true;
        } else if (id != links.cluster_id) {
            const RootCounts lacked = count_lacked_records(theirs, own, origin);
            if (lacked.lost + lacked.unknown == 0) continue;
            counts[id].lost += lacked.lost;
            counts[id].unknown += lacked.unknown;
        }
    }
    return found;
}

Task<Result<kafka::MirrorLinksResponse>> read_links_of(
    ClusterPool& pool, std::string name, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const cluster, pool.get(name));
    SEALANE_CO_TRY(auto links, co_await cluster->send_any(kafka::MirrorLinksRequest{}, deadline));
    if (links.error_code != ErrorCode::kNone) co_return fail(links.error_code, "listing its links");
    co_return links;
}

bool has_topic_at_target(const kafka::MirrorLinksResponse::Link& link, const std::string& topic) {
    return std::ranges::count(link.topics, topic, &kafka::MirrorLinkTopic::target_topic) > 0;
}

// A pair's member can have a site's records from another member. If it was rebuilt or is a standby,
// its links may not know the site's topic, or only an earlier one. The region's own link must then
// tell whether the site still has the records.
Task<Status> add_own_links(
    ClusterPool& pool,
    std::map<std::string, std::string> own_by_theirs,
    const TopicOrigins& origins,
    kafka::MirrorLinksResponse& links,
    Instant deadline
) {
    const bool is_standby = std::ranges::any_of(links.links, [&origins](const auto& link) {
        return link.kind == kafka::kReplicaLink && kafka::follows_source(link.state) &&
               has_topic_at_target(link, origins.topic) && !SEALANE_MUTANT("stale-standby-links");
    });
    if (is_standby)
        std::erase_if(links.links, [&own_by_theirs](const auto& link) {
            return own_by_theirs.contains(link.name);
        });
    for (const auto& link : links.links)
        if (has_topic_at_target(link, origins.topic)) own_by_theirs.erase(link.name);
    if (own_by_theirs.empty()) co_return Status{};
    SEALANE_CO_TRY(const auto own, co_await read_links_of(pool, origins.cluster, deadline));
    for (const auto& link : own.links)
        if (std::ranges::count(std::views::values(own_by_theirs), link.name) > 0)
            links.links.push_back(link);
    co_return Status{};
}

Task<Result<OnlyElsewhere>> compare_with_cluster(
    ClusterPool& pool,
    std::string name,
    const ComparedClusters& compared,
    const TopicRoots& own,
    const TopicOrigins& origins
) {
    const bool is_sibling = compared.siblings.contains(name);
    SEALANE_CO_TRY(client::ClusterClient* const other, pool.get(name));
    const Instant deadline = pool.world().now() + kSiblingRegionTimeout;
    SEALANE_CO_TRY(TopicRoots theirs, co_await read_topic_roots(*other, origins.topic, deadline));
    SEALANE_CO_TRY(
        auto links, co_await read_links_of(pool, is_sibling ? name : origins.cluster, deadline)
    );
    if (is_sibling) {
        SEALANE_CO_CHECK(
            co_await add_own_links(pool, compared.siblings.at(name), origins, links, deadline)
        );
        co_return count_only_elsewhere(theirs, own, links, origins.topic);
    }
    TopicRoots of_sites;
    std::map<std::string, std::int64_t> unattributed;
    for (const auto& [origin, holders] : theirs) {
        const RootTotals totals = totals_of_root(theirs, origin);
        // A later tier also has what producers wrote to the regions.
        if (!totals.is_relayed) continue;
        // Another region may have brought it a source whose link into this one is not renewed yet.
        if (!own.contains(origin) && totals.max_timestamp_ms >= origins.complete_until_ms())
            continue;
        const std::string id = client::cluster_id_of(origin);
        if (own.contains(origin) ||
            std::ranges::count(origins.sites, id, &SiteProgress::cluster_id) > 0)
            of_sites.emplace(origin, holders);
        else if (compared.later_tiers.at(name) && totals.is_retained && id != links.cluster_id)
            unattributed[id] += totals.arrived;
    }
    OnlyElsewhere found = count_only_elsewhere(of_sites, own, links, origins.topic);
    found.unattributed = std::move(unattributed);
    co_return found;
}

// The other clusters that have the most of the records which a region lacks of one site.
struct RecordHolders {
    std::int64_t records = 0;
    std::vector<std::string> clusters;

    void add(const std::string& cluster, std::int64_t count) {
        if (count > records) clusters.clear();
        records = std::max(records, count);
        if (count == records) clusters.push_back(cluster);
    }
};

std::string held_elsewhere_text(
    const TopicOrigins& origins, const std::string& id, const RecordHolders& holders
) {
    const auto site = std::ranges::find(origins.sites, id, &SiteProgress::cluster_id);
    std::string text = concat(origins.cluster, " lacks up to ", count_text(holders.records)) +
                       " records that " +
                       (site == origins.sites.end() ? "cluster " + id : site->site) +
                       " no longer has; they have reached ";
    for (std::size_t i = 0; i < holders.clusters.size(); ++i) {
        if (i > 0) text += i + 1 == holders.clusters.size() ? " and " : ", ";
        text += holders.clusters[i];
    }
    return text;
}

}  // namespace

RootCounts count_lacked_records(
    const TopicRoots& theirs, const TopicRoots& own, const kafka::MirrorOrigin& origin
) {
    const RootTotals there = totals_of_root(theirs, origin);
    const RootTotals here = totals_of_root(own, origin);
    const std::int64_t fewer = std::max<std::int64_t>(0, there.arrived - here.arrived - here.lost);
    if (SEALANE_MUTANT("compacted-counts-as-lost")) return {.lost = fewer};
    // The cluster that has read the root later has fewer records if the site has compacted or
    // deleted some meanwhile. So only an offset that was not passed, or was written twice, is lost.
    const std::int64_t behind = std::max<std::int64_t>(0, there.next - here.next);
    const std::int64_t unread = behind + here.unknown + there.forked;
    const std::int64_t least = std::min(fewer, unread);
    // The offsets before the first record may have expired, but may also have been compacted.
    std::int64_t most = there.is_reordered ? fewer : std::min(fewer, unread + here.before_first);
    // Without a newer record, those offsets may all be transaction markers.
    if (there.max_timestamp_ms > here.max_timestamp_ms)
        most = std::max(most, std::min(behind, there.arrived));
    return {.lost = least, .unknown = most - least};
}

Task<void> add_sibling_losses(
    ClusterPool& pool,
    const std::vector<SiteRoute>& routes,
    const TopicRoots& own,
    TopicOrigins& origins
) {
    if (SEALANE_MUTANT("uncompared-sibling")) co_return;
    const ComparedClusters compared = compared_clusters(pool.topology(), routes, origins.topic);
    std::vector<std::string> names;
    for (const auto& [name, links] : compared.siblings) names.push_back(name);
    if (origins.complete_until_ms() >= 0 && !SEALANE_MUTANT("uncompared-later-tier"))
        for (const auto& [name, has_same_sites] : compared.later_tiers) names.push_back(name);
    std::map<std::string, RootCounts> most;
    std::map<std::string, RecordHolders> holders;
    std::vector<std::string> advice;
    for (const std::string& name : names) {
        const auto found = co_await compare_with_cluster(pool, name, compared, own, origins);
        if (!found) {
            origins.warnings.push_back(
                name + " could not be compared, so more may be lost: " + found.error().to_string()
            );
            continue;
        }
        const bool is_sibling = compared.siblings.contains(name);
        for (const auto& [id, count] : found->counts) {
            most[id].lost = std::max(most[id].lost, count.lost);
            most[id].unknown = std::max(most[id].unknown, count.unknown);
            holders[id].add(name, count.lost + count.unknown);
        }
        for (const auto& [id, records] : found->unattributed)
            if (!most.contains(id))
                origins.warnings.push_back(
                    concat(name, " has got ", records, " records of cluster ", id) +
                    "; if that was an earlier cluster of one of these sites, they are lost here"
                );
        if (is_sibling && (found->has_expired_records || !found->counts.empty()))
            advice.push_back(
                concat("to copy what ", name, " still has, add a link from there to ") +
                origins.cluster +
                " with `refill: true`, and apply the topology. Its consumers then get " +
                "those records after newer ones, even if they have read them elsewhere"
            );
    }
    for (const auto& [id, count] : most) {
        (*origins.counts)[id].lost += count.lost;
        (*origins.counts)[id].unknown += count.unknown;
        origins.warnings.push_back(held_elsewhere_text(origins, id, holders.at(id)));
    }
    std::ranges::move(advice, std::back_inserter(origins.warnings));
}

}  // namespace sealane::topology
