#include "mirror/link/link_graph.hpp"

#include <algorithm>
#include <utility>

namespace sealane::mirror {
namespace {

// A full mesh has factorially many paths. These bounds keep a search within milliseconds.
constexpr int kMostLoopSteps = 2000;
constexpr int kMostSearchSteps = 100'000;
constexpr std::size_t kMostExampleNames = 200;
// A topic that reaches a link this often, under a new name each time, is taken to do so for ever.
constexpr std::ptrdiff_t kRoundsOfALoop = 3;

// A name that the glob matches, with `filling` in the place of its first `*`.
std::string example_of_glob(std::string_view glob, std::string_view filling) {
    std::string name;
    for (const char c : glob) {
        if (c == '*') {
            name += std::exchange(filling, "");
        } else {
            name += c == '?' ? 'x' : c;
        }
    }
    return name;
}

}  // namespace

std::string LinkLoop::to_string() const {
    std::string names;
    for (const std::string& link : links) names += (names.empty() ? "" : ", ") + link;
    return "topic " + topic + " is replicated in a loop (" + names + ")" +
           (renames ? ", under a new name in each round" : "");
}

bool is_same_cluster(
    const MirrorConfig& config, const std::string& first, const std::string& second
) {
    const auto one = std::ranges::find(config.clusters, first, &ClusterAccess::name);
    const auto other = std::ranges::find(config.clusters, second, &ClusterAccess::name);
    if (one == config.clusters.end() || other == config.clusters.end()) return false;
    return std::ranges::find_first_of(one->bootstrap, other->bootstrap) != one->bootstrap.end();
}

LinkGraph::LinkGraph(const MirrorConfig& config) {
    for (const HalfConfig& target : config.halves) {
        const bool is_plain_aggregate = target.kind == LinkKind::kAggregate &&
                                        target.target_pair.empty() && target.pair_links.empty();
        if (target.role != HalfRole::kProducer || !is_plain_aggregate) continue;
        for (const HalfConfig& source : config.halves) {
            if (source.role != HalfRole::kConsumer || source.link != target.link) continue;
            edges_.push_back(
                {&source,
                 &target,
                 NameFilter(source.topics_include, source.topics_exclude),
                 NameFilter(target.topics_include, target.topics_exclude),
                 {}}
            );
        }
    }
    std::map<std::string_view, const Edge*> first_into;  // by cluster
    for (Edge& edge : edges_) {
        const auto [first, is_first] = first_into.emplace(edge.target->cluster, &edge);
        if (!is_first) edge.next = first->second->next;
        for (std::size_t i = 0; is_first && i < edges_.size(); ++i)
            if (is_same_cluster(config, edge.target->cluster, edges_[i].source->cluster))
                edge.next.push_back(i);
    }
}

std::optional<LinkLoop> LinkGraph::walk(std::vector<Step>& path, Step step, int& budget) const {
    const Edge& edge = edges_[step.edge];
    if (--budget < 0) return std::nullopt;
    if (!edge.source_filter.takes(step.topic) || !edge.target_filter.takes(step.topic))
        return std::nullopt;
    const bool repeats = std::ranges::any_of(path, [&step](const Step& earlier) {
        return earlier.edge == step.edge && earlier.topic == step.topic;
    });
    if (repeats || std::ranges::count(path, step.edge, &Step::edge) + 1 == kRoundsOfALoop) {
        // A loop further downstream belongs to the links that form it.
        if (step.edge != path.front().edge) return std::nullopt;
        LinkLoop loop{path.front().topic, {}, !repeats};
        for (const Step& one : path) {
            const std::string& link = edges_[one.edge].target->link;
            if (std::ranges::find(loop.links, link) == loop.links.end()) loop.links.push_back(link);
        }
        return loop;
    }
    const std::string renamed = edge.target->target_topic_of(step.topic);
    path.push_back(std::move(step));
    for (const std::size_t next : edge.next)
        if (auto loop = walk(path, {next, renamed}, budget)) return loop;
    path.pop_back();
    return std::nullopt;
}

std::optional<LinkLoop> LinkGraph::loop_of(const std::string& link, const std::string& topic)
    const {
    for (std::size_t i = 0; i < edges_.size(); ++i) {
        if (edges_[i].target->link != link) continue;
        std::vector<Step> path;
        int budget = kMostLoopSteps;
        if (auto loop = walk(path, {i, topic}, budget)) return loop;
    }
    return std::nullopt;
}

// Each glob of the edge, alone and around each glob of the edges that follow it.
std::vector<std::string> LinkGraph::example_names(const Edge& edge) const {
    std::vector<std::string> fillings{"example"};
    for (const std::size_t next : edge.next)
        for (const std::string& pattern : edges_[next].target->topics_include)
            if (!is_regex_pattern(pattern) && fillings.size() < kMostExampleNames)
                fillings.push_back(example_of_glob(pattern, "example"));
    std::vector<std::string> names;
    for (const std::string& filling : fillings)
        for (const std::string& pattern : edge.target->topics_include)
            if (!is_regex_pattern(pattern) && names.size() < kMostExampleNames)
                names.push_back(example_of_glob(pattern, filling));
    return names;
}

std::optional<LinkLoop> LinkGraph::find_loop() const {
    int budget = kMostSearchSteps;
    for (std::size_t i = 0; i < edges_.size(); ++i) {
        for (std::string& name : example_names(edges_[i])) {
            std::vector<Step> path;
            if (auto loop = walk(path, {i, std::move(name)}, budget)) return loop;
        }
    }
    return std::nullopt;
}

}  // namespace sealane::mirror
