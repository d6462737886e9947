#pragma once
// Globs among the topics that a command names. No topic has `*` or `?` in its name.

#include "topology/cli/cluster_session.hpp"

namespace sealane::topology {

[[nodiscard]] inline bool is_topic_pattern(std::string_view argument) {
    return argument.find_first_of("*?") != std::string_view::npos;
}

// Whether a filter of a list lets the name pass. One without globs passes every name.
[[nodiscard]] bool passes_globs(const std::vector<std::string>& globs, std::string_view name);

// The command's arguments without repetitions, with each pattern replaced by its topics. It fails
// if a pattern matches none. A pattern never matches an internal topic, or one outside --pair, and
// it matches the salvage only if it spells out that prefix.
[[nodiscard]] runtime::Task<Result<std::vector<std::string>>> named_topics(ClusterSession& session);

}  // namespace sealane::topology
