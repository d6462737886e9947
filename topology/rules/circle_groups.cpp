#include "topology/rules/circle_groups.hpp"

#include <ranges>
#include <set>
#include <string_view>
#include <utility>

namespace sealane::topology {
namespace {

using ClusterEdges = std::map<std::string_view, std::vector<std::string_view>>;

// Walks depth first from `start` and uses up the edges that it follows. Returns the clusters that
// were not in `seen`, each after those that the walk reached from it.
std::vector<std::string_view> walk_cluster_edges(
    ClusterEdges& edges, std::string_view start, std::set<std::string_view>& seen
) {
    std::vector<std::string_view> finished;
    std::vector<std::string_view> path;
    if (seen.insert(start).second) path.push_back(start);
    while (!path.empty()) {
        std::vector<std::string_view>& onward = edges[path.back()];
        if (onward.empty()) {
            finished.push_back(path.back());
            path.pop_back();
            continue;
        }
        if (seen.insert(onward.back()).second) path.push_back(onward.back());
        onward.pop_back();
    }
    return finished;
}

}  // namespace

// Kosaraju's algorithm.
std::map<std::string, std::size_t> circle_groups(const std::vector<Link>& flows) {
    ClusterEdges forward;
    ClusterEdges backward;
    for (const Link& flow : flows) {
        forward[flow.from.value].emplace_back(flow.to.value);
        backward[flow.to.value].emplace_back(flow.from.value);
    }
    std::set<std::string_view> seen;
    std::vector<std::string_view> order;
    for (const Link& flow : flows)
        for (const std::string_view cluster : walk_cluster_edges(forward, flow.from.value, seen))
            order.push_back(cluster);
    seen.clear();
    std::map<std::string, std::size_t> groups;
    for (const std::string_view start : order | std::views::reverse) {
        const std::size_t group = groups.size();
        for (const std::string_view cluster : walk_cluster_edges(backward, start, seen))
            groups.emplace(cluster, group);
    }
    return groups;
}

}  // namespace sealane::topology
