#pragma once
// Matches topic names against the scope of a replica link. Brokers, mirrors and the command line
// must agree on it. The scope's type (kafka::TopicScope) belongs to the wire protocol.

#include "common/config/pair_logs.hpp"
#include "common/config/scalar.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

namespace sealane::config {

// The topics that Sealane or Apache Kafka create for themselves.
inline constexpr auto kInternalTopicGlobs = std::to_array<std::string_view>({
    "__backup_drill.*",
    "__cluster_metadata",
    "__consumer_offsets",
    "__pair.*",
    "__remote_log_metadata",
    "__sealane*",
    "__share_group_state",
    "__transaction_state",
});

// Internal topics and the salvage belong to one cluster whatever the patterns say: a fenced
// cluster still has to create and write them. A pair's coordinator logs are replicated, but only by
// a link that includes them by their exact names.
[[nodiscard]] inline bool is_reserved_topic(std::string_view topic) {
    if (!topic.starts_with("__")) return topic.starts_with("salvage.");
    return std::ranges::any_of(kInternalTopicGlobs, [topic](std::string_view glob) {
        return glob_matches(glob, topic);
    });
}

// Other names that begin with "__" are hidden: patterns select them only if this holds for one of
// the includes. Tools often keep a topic of the same hidden name in each cluster.
[[nodiscard]] inline bool asks_for_hidden_topics(std::string_view include) {
    return include.starts_with("__") && !is_reserved_topic(include);
}

// Whether the topic is reserved or hidden.
[[nodiscard]] inline bool is_cluster_local(std::string_view topic) {
    return topic.starts_with("__") || topic.starts_with("salvage.");
}

template <class Patterns>
[[nodiscard]] bool patterns_select(const Patterns& patterns, std::string_view topic) {
    const auto matches = [topic](const std::string& glob) { return glob_matches(glob, topic); };
    return std::ranges::any_of(patterns.include, matches) &&
           std::ranges::none_of(patterns.exclude, matches);
}

// Whether a fence, a lease or a pair with these patterns applies to the topic.
template <class Patterns>
[[nodiscard]] bool covers_topic(const Patterns& patterns, std::string_view topic) {
    if (is_cluster_local(topic) && (is_reserved_topic(topic) ||
                                    std::ranges::none_of(patterns.include, asks_for_hidden_topics)))
        return false;
    return patterns_select(patterns, topic);
}

// Whether a pair's `synchronous` applies to a topic that the pair replicates.
template <class Patterns>
[[nodiscard]] bool makes_synchronous(const Patterns& synchronous, std::string_view topic) {
    return !is_reserved_topic(topic) && patterns_select(synchronous, topic);
}

template <class Scope>
[[nodiscard]] bool scope_covers(const Scope& scope, std::string_view topic) {
    const bool is_log = is_pair_log(topic);
    const auto selects = [&](const auto& patterns) {
        if (is_log) return std::ranges::count(patterns.include, topic) > 0;
        return covers_topic(patterns, topic);
    };
    return !scope.empty() && std::ranges::all_of(scope.patterns, selects);
}

}  // namespace sealane::config
