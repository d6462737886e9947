#pragma once
// Until when each site is complete in an aggregate topic. The topology says which sites there are,
// so one that has never connected is incomplete too.

#include "common/kafka/records/link_progress.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

// One way by which a site's records reach a topic.
struct SiteRoute {
    std::vector<const Link*> links;  // from the site on
    // Two routes of one site deliver the same records if this is equal.
    std::string topics = {};
};
// Fails if a mesh has too many routes.
[[nodiscard]] Result<std::vector<SiteRoute>> routes_into(
    const Topology& topology, const std::string& cluster, const std::string& topic
);

struct RouteStanding {
    struct Hop {
        std::string link;
        std::string from;
        std::optional<std::int64_t> waiting = std::nullopt;  // offsets, as of the last reports
    };
    std::vector<Hop> hops;
    std::int64_t until_ms = kafka::kNeverComplete;
    std::int64_t lost_ms = -1;    // the last loss at any link, possibly of other sites
    std::int64_t lost_first = 0;  // offsets, at the first link
};

struct SiteProgress {
    std::string site;
    std::string cluster_id = {};
    std::int64_t until_ms = kafka::kNeverComplete;
    std::int64_t heard_ms = -1;
    std::vector<RouteStanding> routes = {};
    std::size_t deciding = 0;  // the route that gives `until_ms`
    std::string note = {};     // what holds it back, if that is known

    // It has no records of its own.
    [[nodiscard]] bool is_relay() const { return until_ms == kafka::kAlwaysComplete; }
};

// `stored` has what each link has stored at its target. Only a route's last link decides its
// completeness, and the others tell where its records wait. The least complete site comes first.
[[nodiscard]] std::vector<SiteProgress> judge_sites(
    const std::vector<SiteRoute>& routes,
    const std::string& topic,
    const std::map<std::string, kafka::LinkProgress>& stored
);

}  // namespace sealane::topology
