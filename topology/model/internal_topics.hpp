#pragma once
// Which names that begin with "__" a link or a pair replicates (common/config/name_scope.hpp).

#include "common/config/name_scope.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

[[nodiscard]] inline bool takes_hidden_topics(const Selection& topics) {
    return std::ranges::any_of(topics.include, config::asks_for_hidden_topics, &Text::value);
}

[[nodiscard]] inline bool takes_hidden_topics(const Link& link) {
    return link.kind == LinkKind::kReplica && takes_hidden_topics(link.topics);
}

// Whether the link leaves the topic out even if its patterns match.
[[nodiscard]] inline bool is_internal_to(const Link& link, std::string_view topic) {
    return topic.starts_with("__") &&
           (config::is_reserved_topic(topic) || !takes_hidden_topics(link));
}

// Whether fences apply to the topic. For a pair's selection, whether it is one of its topics.
[[nodiscard]] inline bool selection_covers(const Selection& topics, std::string_view topic) {
    const bool is_local = takes_hidden_topics(topics) ? config::is_reserved_topic(topic)
                                                      : config::is_cluster_local(topic);
    return !is_local && topics.selects(topic);
}

// What the link's mirrors exclude in addition to its own patterns.
[[nodiscard]] inline std::vector<std::string> internal_topic_globs(const Link& link) {
    if (!takes_hidden_topics(link)) return {"__*"};
    return {config::kInternalTopicGlobs.begin(), config::kInternalTopicGlobs.end()};
}

}  // namespace sealane::topology
