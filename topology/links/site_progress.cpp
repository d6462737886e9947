#include "topology/links/site_progress.hpp"

#include "common/link/stored_progress.hpp"
#include "topology/model/name_sets.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/model/tiers.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

constexpr std::size_t kMostSiteRoutes = 50'000;

struct OpenRoute {
    SiteRoute route;
    std::optional<std::string> name;  // at its first cluster; empty if a link merges topics
    NameSet names;                    // a superset in that case
};

// The routes that begin with `link` and continue as `rest`.
std::vector<OpenRoute> routes_over(const Link& link, OpenRoute rest) {
    if (!find_name({target_topics(link), rest.names})) return {};
    rest.route.links.insert(rest.route.links.begin(), &link);
    const config::TopicNaming naming = link.naming();
    if (!rest.name || std::ranges::any_of(naming.rules(), [&](const auto& rule) {
            return rule.has_fixed_target() && rule.to == rest.name;
        })) {
        const NameSet selected = NameSet::of(link.topics);
        rest.route.topics +=
            "/" +
            std::to_string(client::selection_digest(selected.include, selected.exclude, naming));
        return {{rest.route, std::nullopt, source_topics(link)}};
    }
    std::vector<OpenRoute> found;
    for (const config::RenameRule& rule : naming.rules()) {
        if (rule.has_fixed_target()) continue;
        const std::string name =
            config::TopicNaming({{rule.to, rule.from}}, "{topic}").target_of(*rest.name);
        if (link.topics.selects(name) && naming.target_of(name) == rest.name &&
            std::ranges::none_of(found, [&name](const OpenRoute& one) { return one.name == name; }))
            found.push_back({{rest.route.links, name}, name, NameSet::just(name)});
    }
    return found;
}

// The members of a pair count as one site, and a failback link brings no other site's records.
bool joins_one_site(const Topology& topology, const Link& link) {
    if (link.kind != LinkKind::kReplica) return false;
    const Link* const reverse = reverse_link(topology, link);
    return !link.common_pair().empty() || (reverse != nullptr && reverse < &link) ||
           std::ranges::any_of(topology.links, [&link](const Link& other) {
               return other.or_to && other.to == link.from.value && *other.or_to == link.to.value;
           });
}

using ReportsByRoute = std::map<std::vector<std::string>, const kafka::RouteProgress*>;

// The reports about the route's first link, its first two links, and so on. Null: there is none.
std::vector<const kafka::RouteProgress*> reports_along(
    const SiteRoute& route, const ReportsByRoute& all
) {
    std::vector<const kafka::RouteProgress*> reports;
    std::vector<std::string> names;
    for (const Link* link : route.links) {
        names.push_back(link->name.value);
        const auto found = all.find(names);
        reports.push_back(
            found == all.end() || found->second->heard_ms < 0 ? nullptr : found->second
        );
    }
    return reports;
}

bool leads_to_topic(const SiteRoute& route, std::string name, const std::string& topic) {
    for (const Link* link : route.links) {
        if (!link->topics.selects(name)) return false;
        name = link->naming().target_of(name);
    }
    return name == topic;
}

void count_waiting(
    const SiteRoute& route,
    const std::vector<const kafka::RouteProgress*>& reports,
    const std::string& topic,
    RouteStanding& standing
) {
    if (std::ranges::count(reports, nullptr) == std::ssize(reports)) return;
    std::vector<std::int64_t> reached(route.links.size() + 1);  // by cluster
    for (const kafka::RouteProgress* report : reports) {
        if (report == nullptr) continue;
        std::vector<std::int64_t> sums(reached.size());
        for (const kafka::TopicProgress& one : report->topics) {
            if (one.hops.size() != report->hops.size() ||
                !leads_to_topic(route, one.site_topic, topic))
                continue;
            sums[0] += one.written;
            for (std::size_t i = 0; i < one.hops.size(); ++i) sums[i + 1] += one.hops[i].passed;
        }
        for (std::size_t i = 0; i < sums.size(); ++i) reached[i] = std::max(reached[i], sums[i]);
    }
    for (std::size_t i = 0; i < standing.hops.size(); ++i)
        standing.hops[i].waiting = std::max<std::int64_t>(0, reached[i] - reached[i + 1]);
}

// Returns a link whose mirrors select other topics than the file does, or null.
const Link* outdated_link(const SiteRoute& route, const kafka::RouteProgress& report) {
    for (std::size_t i = 0; i < route.links.size(); ++i) {
        const NameSet selected = NameSet::of(route.links[i]->topics);
        if (report.hops[i].selection !=
            client::selection_digest(selected.include, selected.exclude, route.links[i]->naming()))
            return route.links[i];
    }
    return nullptr;
}

// The clusters at which a link of the topology keeps the topic closed to producers.
std::set<std::string> declared_relays(const std::vector<SiteRoute>& routes) {
    std::set<std::string> clusters;
    for (const SiteRoute& route : routes) {
        if (route.links.size() > 1 && makes_relay(*route.links.front()))
            clusters.insert(route.links[1]->from.value);
    }
    return clusters;
}

// Returns the route that says until when route `own` counts. Another one may still deliver what
// this one has lost, until it has passed the time of the loss.
std::size_t bounding_route(
    const std::vector<RouteStanding>& routes, const std::vector<std::size_t>& alike, std::size_t own
) {
    std::size_t bound = own;
    for (const std::size_t other : alike)
        if (routes[other].until_ms < std::min(routes[own].lost_ms, routes[bound].until_ms))
            bound = other;
    return bound;
}

// One of the routes for the same records is enough.
std::size_t best_route(const std::vector<std::size_t>& alike, SiteProgress& site) {
    std::size_t best = bounding_route(site.routes, alike, alike.front());
    for (const std::size_t one : alike) {
        const std::size_t bound = bounding_route(site.routes, alike, one);
        if (site.routes[bound].until_ms > site.routes[best].until_ms) best = bound;
    }
    for (const std::size_t one : alike)
        if (const RouteStanding& ahead = site.routes[one];
            std::min(ahead.until_ms, ahead.lost_ms) > site.routes[best].until_ms)
            site.note = "the path over " + ahead.hops.back().link + " may lack records that " +
                        site.routes[best].hops.back().link +
                        " may still deliver; if that second path stays behind, restore it or " +
                        "remove it from the topology";
    return best;
}

void add_route(
    const SiteRoute& route,
    const ReportsByRoute& all,
    const std::string& topic,
    const std::set<std::string>& relays,
    SiteProgress& site
) {
    RouteStanding& standing = site.routes.emplace_back();
    for (const Link* link : route.links) {
        standing.hops.push_back({link->name.value, link->from.value});
        if (link->kind == LinkKind::kReplica)
            site.note = "the replica link " + link->name.value + " does not report completeness";
    }
    const auto reports = reports_along(route, all);
    for (const kafka::RouteProgress* report : reports) {
        if (report == nullptr || report->heard_ms <= site.heard_ms) continue;
        site.heard_ms = report->heard_ms;
        site.cluster_id = report->hops.front().cluster_id;
    }
    count_waiting(route, reports, topic, standing);
    if (reports.back() == nullptr) return;
    std::int64_t until = INT64_MAX;
    bool is_listed = false;  // the route has one topic, and the site has it
    for (const kafka::TopicProgress& one : reports.back()->topics) {
        if (one.target_topic != topic) continue;
        until = std::min(until, one.until_ms);
        is_listed = is_listed || one.site_topic == route.topics;
        for (const auto& hop : one.hops) standing.lost_ms = std::max(standing.lost_ms, hop.lost_ms);
        if (!one.hops.empty()) standing.lost_first += one.hops.front().lost;
    }
    if (const Link* const outdated = is_listed ? nullptr : outdated_link(route, *reports.back())) {
        site.note = "the mirrors of link " + outdated->name.value +
                    " select other topics than the topology; update their configuration";
        return;
    }
    // A cluster that is cut off cannot report that its topic accepts producers again.
    const bool is_final =
        is_listed && (until != kafka::kAlwaysComplete || relays.contains(site.site));
    standing.until_ms = is_final ? until : std::min(until, reports.back()->listed_ms);
}

}  // namespace

Result<std::vector<SiteRoute>> routes_into(
    const Topology& topology, const std::string& cluster, const std::string& topic
) {
    std::map<std::string, std::vector<const Link*>> entering;
    for (const Link& link : topology.links) {
        // Other kinds of links carry no records.
        if ((link.kind != LinkKind::kAggregate && link.kind != LinkKind::kReplica) ||
            joins_one_site(topology, link))
            continue;
        for (const Text& target : link.targets()) entering[target.value].push_back(&link);
    }
    std::vector<SiteRoute> routes;
    std::vector<OpenRoute> open{{{{}, topic}, topic, NameSet::just(topic)}};
    while (!open.empty()) {
        const OpenRoute rest = std::move(open.back());
        open.pop_back();
        const auto& links = rest.route.links;
        if (!links.empty()) routes.push_back(rest.route);
        if (routes.size() > kMostSiteRoutes)
            return fail(
                ErrorCode::kOutOfBounds,
                "too many paths lead into " + topic + "; narrow the links' topic patterns"
            );
        for (const Link* link : entering[links.empty() ? cluster : links.front()->from.value]) {
            const auto returns = [link](const Link* later) {
                return later->to == link->from.value;
            };
            if (link->from != link->to.value && std::ranges::none_of(links, returns))
                std::ranges::move(routes_over(*link, rest), std::back_inserter(open));
        }
    }
    std::ranges::sort(routes, {}, &SiteRoute::links);
    return routes;
}

std::vector<SiteProgress> judge_sites(
    const std::vector<SiteRoute>& routes,
    const std::string& topic,
    const std::map<std::string, kafka::LinkProgress>& stored
) {
    ReportsByRoute reports;
    for (const auto& [link, progress] : stored)
        for (const kafka::RouteProgress& route : progress.routes) reports[route.links()] = &route;
    std::map<std::string, std::vector<const SiteRoute*>> by_site;
    for (const SiteRoute& route : routes)
        by_site[route.links.front()->from.value].push_back(&route);
    const std::set<std::string> relays = declared_relays(routes);
    std::vector<SiteProgress> sites;
    for (const auto& [name, own] : by_site) {
        SiteProgress& site = sites.emplace_back(name);
        std::map<std::string, std::vector<std::size_t>> by_topics;
        for (std::size_t i = 0; i < own.size(); ++i) {
            add_route(*own[i], reports, topic, relays, site);
            by_topics[own[i]->topics].push_back(i);
        }
        std::vector<std::size_t> best;
        best.reserve(by_topics.size());
        for (const auto& [topics, alike] : by_topics) best.push_back(best_route(alike, site));
        site.deciding =
            std::ranges::min(best, {}, [&site](std::size_t i) { return site.routes[i].until_ms; });
        site.until_ms = site.routes[site.deciding].until_ms;
    }
    std::ranges::sort(sites, {}, [](const SiteProgress& one) {
        return std::tie(one.until_ms, one.site);
    });
    return sites;
}

}  // namespace sealane::topology
