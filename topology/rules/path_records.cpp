#include "topology/rules/path_records.hpp"

#include "topology/model/crossing_records.hpp"
#include "topology/rules/file_paths.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace sealane::topology {
namespace {

// Each rule on the way, with the file of its hash key.
auto rules_on_path(
    const Topology& topology, const std::vector<const Link*>& path, std::string topic
) {
    std::vector<std::pair<config::RecordRule, std::string>> met;
    for (const Link* link : path) {
        const Cluster* const source = topology.find_cluster(link->from.value);
        for (const config::RecordRule& rule : config::rules_of_topic(link->records, topic))
            met.emplace_back(
                rule, rule.hashes() && source != nullptr ? normal_path(source->hash_key_file) : ""
            );
        topic = link->naming().target_of(topic);
    }
    return met;
}

// The topics of each rule on the way, by their names at the path's origin.
std::vector<NameSet> ruled_sets_on_path(const std::vector<const Link*>& path) {
    std::vector<NameSet> sets;
    for (const Link* link : std::views::reverse(path)) {
        const config::TopicNaming naming = link->naming();
        for (const NameSet& later : std::exchange(sets, {}))
            for (const config::RenameRule& rule : naming.rules())
                if (!rule.has_fixed_target())
                    sets.push_back(
                        renamed(later, config::TopicNaming({{rule.to, rule.from}}, "{topic}"), 0)
                    );
        for (const config::RecordRule& rule : link->records) sets.push_back(topics_of_rule(rule));
    }
    return sets;
}

}  // namespace

std::optional<std::string> topic_with_unequal_rules(
    const Topology& topology,
    const std::vector<const Link*>& one,
    const std::vector<const Link*>& other,
    const std::vector<NameSet>& topics
) {
    const auto has_rules = [](const Link* link) { return !link->records.empty(); };
    if (std::ranges::none_of(one, has_rules) && std::ranges::none_of(other, has_rules))
        return std::nullopt;
    // The topics of one class are inside and outside of the same sets, so one stands for all.
    struct TopicClass {
        std::vector<NameSet> in;
        std::vector<NameSet> out;
    };
    constexpr std::size_t kClassesMax = 256;
    std::vector<TopicClass> classes{{topics, {}}};
    for (const auto* path : {&one, &other}) {
        for (const NameSet& set : ruled_sets_on_path(*path)) {
            for (std::size_t i = 0, count = classes.size(); i < count && count < kClassesMax; ++i) {
                TopicClass inside = classes[i];
                TopicClass outside = classes[i];
                inside.in.push_back(set);
                outside.out.push_back(set);
                if (!find_name(inside.in, inside.out) || !find_name(outside.in, outside.out))
                    continue;
                classes[i] = std::move(inside);
                classes.push_back(std::move(outside));
            }
        }
    }
    // Like find_name(), the search errs on the side of a finding when it reaches its bound.
    for (const auto& [in, out] : classes)
        if (auto topic = find_name(in, out);
            topic && (classes.size() >= kClassesMax || rules_on_path(topology, one, *topic) !=
                                                           rules_on_path(topology, other, *topic)))
            return topic;
    return std::nullopt;
}

}  // namespace sealane::topology
