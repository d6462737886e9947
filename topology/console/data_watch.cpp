#include "topology/console/data_watch.hpp"

#include "common/link/lost_progress.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/links/topic_origins.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;
using RoutesByTopic = std::map<std::string, std::vector<SiteRoute>>;

constexpr Duration kDataEvery = 10s;
constexpr ResponseTimeout kLastTierTimeout{5s};

// Returns false once the console stops.
Task<bool> await_first_rows(ConsoleState& state) {
    while (state.facts().links.size() < state.topology().links.size() ||
           state.facts().clusters.size() < state.topology().clusters.size())
        if (!co_await state.tasks().sleep(100ms)) break;
    co_return !state.tasks().stopping();
}

// The time until which every topic of these links is complete. `known` keeps the routes, which are
// slow to find in a fleet.
Task<Result<std::int64_t>> read_complete_until(
    ConsoleState& state, std::string cluster, std::set<std::string> links, RoutesByTopic& known
) {
    if (const Error* const silent = state.pool().silent(cluster)) co_return fail(*silent);
    SEALANE_CO_TRY(client::ClusterClient* const target, state.pool().get(cluster));
    const auto any_topic = [](const std::string&) { return true; };
    SEALANE_CO_TRY(
        const auto stored,
        co_await client::read_checked_progress(
            *target, std::move(links), any_topic, state.context().world.now() + kLastTierTimeout
        )
    );
    std::set<std::string> topics;
    for (const auto& [link, progress] : stored)
        for (const kafka::RouteProgress& route : progress.routes)
            for (const kafka::TopicProgress& topic : route.topics)
                topics.insert(topic.target_topic);
    std::erase_if(known, [&topics](const auto& one) { return !topics.contains(one.first); });
    std::optional<std::int64_t> until;
    for (const std::string& topic : topics) {
        if (!co_await state.tasks().sleep(1ms)) co_return fail(Error::stopped());
        if (!known.contains(topic)) {
            SEALANE_CO_TRY(auto routes, routes_into(state.topology(), cluster, topic));
            known[topic] = std::move(routes);
        }
        const TopicOrigins origins{cluster, topic, judge_sites(known[topic], topic, stored)};
        if (!origins.sites.empty())
            until = std::min(until.value_or(INT64_MAX), origins.complete_until_ms());
    }
    co_return until.value_or(kafka::kNeverComplete);
}

}  // namespace

Task<void> watch_deployment_notes(ConsoleState& state) {
    while (co_await await_first_rows(state)) {
        const Instant begun = state.context().world.now();
        std::vector<LinkStatus> links;
        for (const auto& [name, link] : state.facts().links) links.push_back(link.fact);
        std::map<std::string, const ClusterState*> responding;
        for (const auto& [name, cluster] : state.facts().clusters)
            if (cluster.answers && cluster.state) responding[name] = &*cluster.state;
        state.set_notes(co_await read_deployment_notes(
            state.pool(), whole_scope(state.topology()), std::move(responding), std::move(links)
        ));
        co_await state.rest(begun, kDataEvery);
    }
}

Task<void> watch_last_tiers(ConsoleState& state) {
    std::map<std::string, RoutesByTopic> routes;
    while (co_await await_first_rows(state)) {
        const Instant begun = state.context().world.now();
        std::map<std::string, std::set<std::string>> entering;
        std::set<std::string> sources;
        for (const auto& [name, link] : state.facts().links) {
            if (link.fact.kind != LinkKind::kAggregate ||
                state.topology().find_cluster(link.fact.to)->kind != ClusterKind::kSealane)
                continue;
            entering[link.fact.to].insert(name);
            sources.insert(link.fact.from);
        }
        boost::json::object times;
        for (const auto& [cluster, links] : entering) {
            if (sources.contains(cluster)) continue;
            const auto until = co_await read_complete_until(state, cluster, links, routes[cluster]);
            times[cluster] =
                until && *until >= 0 ? boost::json::value(*until) : boost::json::value();
        }
        state.set("complete_until_ms", std::move(times));
        co_await state.rest(begun, kDataEvery);
    }
}

}  // namespace sealane::topology
