#include "topology/links/topic_origins.hpp"

#include "common/base/mutants.hpp"
#include "common/identity/certificate_facts.hpp"
#include "common/link/lost_progress.hpp"
#include "common/link/root_queries.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/text_format.hpp"
#include "topology/links/current_primary.hpp"
#include "topology/links/pair_status.hpp"
#include "topology/links/record_origins.hpp"
#include "topology/links/recreated_topics.hpp"
#include "topology/links/sibling_losses.hpp"

#include <boost/json/array.hpp>

#include <algorithm>
#include <span>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kUpstreamTierTimeout{3s};

// The tiers on the way know better what waits there, but they may be lost.
Task<void> add_upstream_progress(
    ClusterPool& pool,
    const std::vector<SiteRoute>& routes,
    client::StoredProgress& stored,
    std::vector<std::string>& warnings
) {
    std::map<std::string, std::set<std::string>> by_target;
    for (const SiteRoute& route : routes)
        for (const Link* link : route.links)
            if (!stored.contains(link->name.value))
                by_target[link->to.value].insert(link->name.value);
    runtime::TaskGroup requests(pool.world());
    for (const auto& entry : by_target)
        requests.spawn([&]() -> Task<void> {
            if (const auto tier = pool.get(entry.first)) {
                auto read = co_await client::read_progress(
                    **tier, entry.second, pool.world().now() + kUpstreamTierTimeout
                );
                if (read) co_return stored.merge(*read);
            }
            warnings.push_back(entry.first + " could not be asked, so more may be waiting there");
        });
    co_await requests.join();
}

// The offsets of the root that are neither stored nor lost. The maps do not tell filtered records
// from transaction markers, compacted records and those before the first one that arrived.
std::int64_t most_filtered(const kafka::RootState& root) {
    std::int64_t passed = root.next.value;
    for (const kafka::RootFork& fork : root.forks) passed += fork.end - fork.from;
    return std::max(root.filtered, passed - root.arrived - root.missing(kafka::kHoleInLedger));
}

// Whether the test holds for the rules of a link on the route.
bool has_rule(const SiteRoute& route, bool (*test)(const config::RecordRule&)) {
    return std::ranges::any_of(route.links, [test](const Link* link) {
        return std::ranges::any_of(link->records, test);
    });
}

bool has_filter(const SiteRoute& route) {
    return has_rule(route, [](const config::RecordRule& rule) { return !rule.where.empty(); });
}

bool decodes_values(const SiteRoute& route) {
    return has_rule(route, [](const config::RecordRule& rule) {
        return rule.format != config::ValueFormat::kBytes;
    });
}

// Whether the links are meant to replicate the site's log from its first offset.
bool wants_whole_log(const SiteRoute& route) {
    if (SEALANE_MUTANT("uncounted-beginning")) return false;
    return std::ranges::all_of(route.links, [](const Link* link) {
        return link->begin.empty() || link->begin == "earliest";
    });
}

// The offsets in the log of such a cluster hold the records of other sites, for which they count.
bool is_relay_cluster(const std::vector<SiteProgress>& sites, const std::string& cluster_id) {
    return std::ranges::any_of(sites, [&cluster_id](const SiteProgress& site) {
        return site.cluster_id == cluster_id && site.is_relay();
    });
}

// What the last of these links has stored about the records that took them all. Null: nothing.
const kafka::RouteProgress* report_over(
    std::span<const Link* const> links, const client::StoredProgress& stored
) {
    const auto name_of_link = [](const Link* link) { return link->name.value; };
    const auto last = stored.find(links.back()->name.value);
    if (last == stored.end()) return nullptr;
    for (const kafka::RouteProgress& report : last->second.routes)
        if (std::ranges::equal(
                report.hops, links, {}, &kafka::RouteProgress::Hop::link, name_of_link
            ))
            return &report;
    return nullptr;
}

// The most offsets that links have passed over, of which the origin maps may know nothing. The
// site's own link counts its gaps exactly. A later link cannot tell whose records they were, and a
// link that began late cannot count them.
std::int64_t most_unattributed(
    const SiteRoute& route, const client::StoredProgress& stored, const std::string& topic
) {
    std::int64_t most = 0;
    for (std::size_t i = 0; i < route.links.size(); ++i) {
        const kafka::RouteProgress* const report =
            report_over(std::span(route.links).subspan(i), stored);
        if (report == nullptr) continue;
        for (const kafka::TopicProgress& one : report->topics) {
            if (one.target_topic != topic || one.hops.empty()) continue;
            const auto& hop = one.hops.front();
            const bool began_late = hop.lost_ms > 0 && hop.lost == 0;
            if (began_late && wants_whole_log(route)) return INT64_MAX;
            if (i > 0) most += hop.lost;
        }
    }
    return most;
}

// The origin maps lack two results of record rules, for which the links' reports give bounds: the
// undecodable records, and the filtered ones after the last record that has arrived. They also lack
// a partition whose records had all expired before its link began.
void add_reported_bounds(
    const SiteRoute& route, const client::StoredProgress& stored, TopicOrigins& origins
) {
    const kafka::RouteProgress* const report = report_over(route.links, stored);
    if (!origins.counts || report == nullptr) return;
    const std::string& id = report->hops.front().cluster_id;
    if (is_relay_cluster(origins.sites, id)) return;
    std::int64_t passed = 0;
    std::int64_t lost = 0;
    for (const kafka::TopicProgress& one : report->topics) {
        if (one.target_topic != origins.topic || one.hops.empty()) continue;
        passed += one.hops.back().passed;
        for (const auto& hop : one.hops) lost += hop.lost;
    }
    RootCounts& counts = (*origins.counts)[id];
    const std::int64_t absent = passed - counts.arrived - counts.lost;
    if (has_filter(route)) counts.filtered = std::max(counts.filtered, absent);
    const std::int64_t unattributed = most_unattributed(route, stored, origins.topic);
    counts.unknown = std::max(counts.unknown, std::min(absent, unattributed));
    if (decodes_values(route)) counts.unknown = std::max(counts.unknown, lost - counts.lost);
}

std::map<std::string, RootCounts> count_roots(
    const TopicRoots& roots,
    const std::vector<SiteRoute>& routes,
    const std::vector<SiteProgress>& sites
) {
    const bool is_filtered = std::ranges::any_of(routes, has_filter);
    const bool wants_all = std::ranges::all_of(routes, wants_whole_log);
    std::map<std::string, RootCounts> counts;
    for (const auto& [origin, holders] : roots)
        for (const auto& [partition, held] : holders) {
            const kafka::RootState& root = held.state;
            const std::string id = client::cluster_id_of(root.origin);
            RootCounts& sum = counts[id];
            sum.arrived += root.arrived;
            if (is_relay_cluster(sites, id)) {
                // It has records of its own only from a salvage, or from before it became a relay.
                if (root.arrived > 0)
                    sum.unknown +=
                        root.missing(kafka::kHoleInLedger) + root.missing(kafka::kHoleUnknown);
                continue;
            }
            if (is_filtered || root.filtered > 0) sum.filtered += most_filtered(root);
            sum.lost += root.missing(kafka::kHoleInLedger);
            sum.unknown += root.missing(kafka::kHoleUnknown);
            // A new or rebuilt aggregate begins where the site's log does by then. The offsets
            // before that need not all have been records, and another path may still deliver them.
            const auto is_relay = [&root](const auto& path) { return path.source != root.origin; };
            if (wants_all || std::ranges::any_of(root.paths, is_relay))
                sum.unknown += root.missing(kafka::kHoleBeforeFirst);
        }
    return counts;
}

std::optional<RootCounts> counts_of_site(const TopicOrigins& origins, const SiteProgress& site) {
    if (!origins.counts || site.cluster_id.empty()) return std::nullopt;
    RootCounts counts;
    if (origins.counts->contains(site.cluster_id)) counts = origins.counts->at(site.cluster_id);
    if (site.is_relay()) {
        counts.has_recreated_topic = counts.has_recreated_topic && counts.arrived > 0;
        return counts;
    }
    // The origin map learns of a loss only with the next record.
    const std::int64_t least =
        std::ranges::min_element(site.routes, {}, &RouteStanding::lost_first)->lost_first;
    if (site.routes.size() == 1) counts.lost = std::max(counts.lost, least);
    // Several routes may have lost different records.
    counts.unknown = std::max(counts.unknown, least - counts.lost);
    return counts;
}

// The sites' own links, without those whose target has not responded.
std::set<const Link*> responding_first_links(
    const std::vector<SiteRoute>& routes, const client::StoredProgress& stored
) {
    std::set<const Link*> links;
    for (const SiteRoute& route : routes)
        if (stored.contains(route.links.front()->name.value)) links.insert(route.links.front());
    return links;
}

void add_site_warnings(TopicOrigins& origins) {
    for (const SiteProgress& site : origins.sites) {
        if (!site.note.empty()) origins.warnings.push_back(site.site + ": " + site.note);
        if (counts_of_site(origins, site).value_or(RootCounts{}).has_recreated_topic)
            origins.warnings.push_back(
                site.site + ": its topic was recreated; records that had not left the site by " +
                "then are lost, and are not counted"
            );
    }
}

// Clusters that were replaced or removed, or whose mirrors do not report.
std::map<std::string, RootCounts> other_roots(const TopicOrigins& origins) {
    auto others = origins.counts.value_or(std::map<std::string, RootCounts>{});
    for (const SiteProgress& site : origins.sites) others.erase(site.cluster_id);
    std::erase_if(others, [](const auto& one) {
        return one.second.arrived + one.second.lost == 0;
    });
    return others;
}

std::string waiting_offsets_text(const RouteStanding& route) {
    std::string text;
    for (const RouteStanding::Hop& hop : route.hops) {
        if (!hop.waiting) return "unknown";
        if (*hop.waiting > 0)
            text += (text.empty() ? "" : ", ") + count_text(*hop.waiting) + " at " + hop.from;
    }
    return text.empty() ? "0" : text;
}

std::vector<std::string> root_count_cells(
    const std::string& name, const std::optional<RootCounts>& counts
) {
    if (!counts) return {name, "unknown", "unknown", "unknown"};
    std::string most =
        counts->unknown == 0 ? "" : " to " + count_text(counts->lost + counts->unknown);
    if (counts->has_recreated_topic) most += " or more";
    return {
        name,
        count_text(counts->arrived),
        count_text(counts->lost) + most,
        (counts->filtered > 0 ? "up to " : "") + count_text(counts->filtered)
    };
}

boost::json::value null_if_negative(std::int64_t number) {
    return number < 0 ? boost::json::value() : boost::json::value(number);
}

boost::json::value complete_until_json(std::int64_t until_ms) {
    return until_ms == kafka::kAlwaysComplete ? boost::json::value() : null_if_negative(until_ms);
}

std::string complete_until_text(const SiteProgress& site) {
    if (site.is_relay()) return "relay only";
    return site.until_ms < 0 ? "never" : identity::to_utc_text({site.until_ms});
}

boost::json::object root_counts_json(
    const std::string& cluster_id, const std::optional<RootCounts>& known
) {
    const RootCounts counts = known.value_or(RootCounts{-1, -1, -1, -1});
    return {
        {"cluster_id", cluster_id},
        {"arrived", null_if_negative(counts.arrived)},
        {"lost", null_if_negative(counts.lost)},
        {"possibly_lost", null_if_negative(counts.unknown)},
        {"has_recreated_topic", counts.has_recreated_topic},
        {"filtered_at_most", null_if_negative(counts.filtered)}
    };
}

}  // namespace

std::int64_t TopicOrigins::complete_until_ms() const {
    for (const SiteProgress& site : sites)
        if (!skipped.contains(site.site) && !site.is_relay()) return site.until_ms;
    return kafka::kNeverComplete;
}

Task<Result<TopicOrigins>> read_topic_origins(
    ClusterPool& pool, std::string cluster, std::string topic, OriginDetail detail, Instant deadline
) {
    const Topology& topology = pool.topology();
    if (const Pair* const pair =
            topology.find_cluster(cluster) == nullptr ? topology.find_pair(cluster) : nullptr) {
        const PairDirection direction = co_await pair_direction(pool, *pair, deadline);
        if (direction.lacks_primary && !direction.far_writes)
            co_return fail(
                ErrorCode::kLeaderNotAvailable, "pair " + cluster + " has no primary now"
            );
        cluster = pair->member(direction.writer()).value;
    }
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(cluster));
    if (topology.find_cluster(cluster)->kind == ClusterKind::kKafka)
        co_return fail(
            ErrorCode::kNotFound,
            cluster + " is Apache Kafka, which has no origin maps; see sealane status"
        );
    SEALANE_CO_TRY(const auto routes, routes_into(topology, cluster, topic));
    if (routes.empty())
        co_return fail(
            ErrorCode::kNotFound,
            "no aggregate link of the topology fills " + topic + " at " + cluster
        );
    const std::set names{topic};
    SEALANE_CO_CHECK(co_await target->refresh(names, deadline));
    // A misspelled topic would be complete, because no site has it.
    SEALANE_CO_CHECK(co_await target->topic(topic, deadline));
    std::set<std::string> last_links;
    for (const SiteRoute& route : routes) last_links.insert(route.links.back()->name.value);
    const auto is_topic = [&topic](const std::string& name) { return name == topic; };
    SEALANE_CO_TRY(
        auto stored, co_await client::read_checked_progress(*target, last_links, is_topic, deadline)
    );
    TopicOrigins origins{cluster, topic};
    Result<TopicRoots> roots;
    if (detail == OriginDetail::kAll) {
        roots = co_await read_topic_roots(*target, topic, deadline);
        if (roots) {
            for (const SplitRoot& one : find_split_roots(*roots))
                origins.warnings.push_back(one.text);
        } else {
            origins.warnings.push_back(
                "the origin maps cannot be read: " + roots.error().to_string()
            );
        }
        co_await add_upstream_progress(pool, routes, stored, origins.warnings);
    }
    origins.sites = judge_sites(routes, topic, stored);
    if (detail == OriginDetail::kAll && roots) {
        origins.counts = count_roots(*roots, routes, origins.sites);
        const std::set<const Link*> links = responding_first_links(routes, stored);
        co_await mark_recreated_topics(pool, links, *roots, origins);
    }
    for (const SiteProgress& site : origins.sites)
        if (const auto counts = counts_of_site(origins, site))
            (*origins.counts)[site.cluster_id] = *counts;
    for (const SiteRoute& route : routes) add_reported_bounds(route, stored, origins);
    if (origins.counts && std::ranges::all_of(routes, wants_whole_log))
        co_await add_sibling_losses(pool, routes, *roots, origins);
    add_site_warnings(origins);
    co_return origins;
}

std::string topic_origins_text(const TopicOrigins& origins, WallTime now) {
    Table table(
        {"SITE", "ARRIVED", "LOST", "FILTERED", "COMPLETE UNTIL", "LAST REPORT", "WAITING THEN"}
    );
    for (const SiteProgress& site : origins.sites) {
        auto cells = root_count_cells(
            site.site + (origins.skipped.contains(site.site) ? " (skipped)" : ""),
            counts_of_site(origins, site)
        );
        const std::chrono::milliseconds age(std::max<std::int64_t>(0, now.ms - site.heard_ms));
        cells.push_back(complete_until_text(site));
        cells.push_back(site.heard_ms < 0 ? "never" : duration_text(age) + " ago");
        cells.push_back(site.is_relay() ? "-" : waiting_offsets_text(site.routes[site.deciding]));
        table.row(std::move(cells));
    }
    for (const auto& [id, counts] : other_roots(origins)) {
        auto cells = root_count_cells("cluster " + id, counts);
        // Nothing tells how much the cluster wrote after the last record that has arrived.
        cells[2] = count_text(counts.lost) + " or more";
        cells.insert(cells.end(), 3, "-");
        table.row(std::move(cells));
    }
    std::string text = table.text();
    for (const std::string& warning : origins.warnings) text += "warning: " + warning + "\n";
    const std::int64_t until = origins.complete_until_ms();
    return text + "\n" + origins.topic + " at " + origins.cluster +
           (until < 0 ? " is not complete for any time; sealane status shows what holds a site back"
                      : " is complete until " + identity::to_utc_text({until})) +
           "\n";
}

boost::json::object topic_origins_json(const TopicOrigins& origins) {
    boost::json::array sites;
    for (const SiteProgress& site : origins.sites) {
        boost::json::array routes;
        for (const RouteStanding& route : site.routes) {
            boost::json::array hops;
            for (const RouteStanding::Hop& hop : route.hops)
                hops.push_back(boost::json::object{
                    {"link", hop.link},
                    {"from", hop.from},
                    {"waiting", null_if_negative(hop.waiting.value_or(-1))}
                });
            routes.push_back(boost::json::object{
                {"complete_until_ms", complete_until_json(route.until_ms)},
                {"decides", &route == &site.routes[site.deciding]},
                {"hops", std::move(hops)}
            });
        }
        boost::json::object row = root_counts_json(site.cluster_id, counts_of_site(origins, site));
        row["site"] = site.site;
        row["skipped"] = origins.skipped.contains(site.site);
        row["complete_until_ms"] = complete_until_json(site.until_ms);
        row["relay_only"] = site.is_relay();
        row["last_report_ms"] = null_if_negative(site.heard_ms);
        row["routes"] = std::move(routes);
        sites.push_back(std::move(row));
    }
    boost::json::array others;
    for (const auto& [id, counts] : other_roots(origins)) {
        boost::json::object row = root_counts_json(id, counts);
        row["possibly_lost"] = nullptr;
        others.push_back(std::move(row));
    }
    return {
        {"cluster", origins.cluster},
        {"topic", origins.topic},
        {"complete_until_ms", null_if_negative(origins.complete_until_ms())},
        {"sites", std::move(sites)},
        {"other_clusters", std::move(others)},
        {"warnings", boost::json::array(origins.warnings.begin(), origins.warnings.end())}
    };
}

}  // namespace sealane::topology
