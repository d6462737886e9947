#include "topology/console/difference_watch.hpp"

#include "topology/deploy/access/access_survey.hpp"
#include "topology/rules/rules.hpp"

#include <algorithm>
#include <iterator>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kEvery = 5s;
constexpr Duration kHostsEvery = 60s;

// Whoever gets to its hosts by ssh has keys and agents for it, which nobody should use unasked.
bool needs_login(const std::vector<std::string>& reach) {
    return std::ranges::any_of(reach, [](const std::string& word) {
        return word.substr(word.rfind('/') + 1) == "ssh";
    });
}

}  // namespace

DifferenceWatch::DifferenceWatch(ConsoleState& state) : state_(state) {}

void DifferenceWatch::start() {
    if (!state_.context().bootstrap) state_.tasks().spawn([this] { return watch(); });
}

Task<void> DifferenceWatch::watch() {
    runtime::World& world = state_.context().world;
    Differences of_hosts;
    Instant hosts_at = world.now();
    while (!state_.tasks().stopping()) {
        if (world.now() >= hosts_at) {
            of_hosts.clear();
            co_await compare_hosts(of_hosts);
            hosts_at = world.now() + kHostsEvery;
        }
        Differences found;
        compare_brokers(found);
        for (const auto& [domain, page] : state_.mirror_pages())
            if (page) find_strange_links(state_.topology(), domain, *page, found);
        std::ranges::copy(of_hosts, std::back_inserter(found));
        state_.set("differences", differences_json(found));
        (void)co_await state_.tasks().sleep(kEvery);
    }
}

// Those that the file has and that do not run are on the map.
void DifferenceWatch::compare_brokers(Differences& found) const {
    for (const Cluster& cluster : state_.topology().clusters) {
        const SeenCluster* seen = state_.cluster(cluster.name.value);
        if (cluster.kind == ClusterKind::kKafka || seen == nullptr || !seen->answers) continue;
        if (seen->state) find_strange_brokers(cluster, *seen->state, found);
    }
}

Task<void> DifferenceWatch::compare_hosts(Differences& found) const {
    const Topology& topology = state_.topology();
    if (state_.is_demo() || needs_login(topology.reach) || has_errors(judge(topology))) co_return;
    auto wanted = wanted_processes(topology);
    if (!wanted) co_return;
    ProgressSink unseen;
    co_await look_at_hosts(
        {state_.context().world, state_.context().interrupted}, topology, *wanted, unseen
    );
    co_await spare_restarts_for_roles(state_.context().world, topology, *wanted);
    for (const PlannedProcess& one : *wanted)
        if (!one.trouble && one.has_work()) found.push_back(difference_of(one));
}

}  // namespace sealane::topology
