#pragma once
// LinkGraph: the aggregate links that have both halves in one configuration, and the loops that
// they form. Two entries of `clusters` are one cluster if they share a bootstrap address.

#include "mirror/config/mirror_config.hpp"
#include "mirror/link/name_filter.hpp"

#include <optional>
#include <string>
#include <vector>

namespace sealane::mirror {

// The records of `topic` return to the first of `links`, again and again.
struct LinkLoop {
    std::string topic;
    std::vector<std::string> links;
    // The topic returns under a new name each time, so the links would create topics without end.
    bool renames = false;
    // "topic orders is replicated in a loop (A->B, B->A)"
    [[nodiscard]] std::string to_string() const;
};

[[nodiscard]] bool is_same_cluster(
    const MirrorConfig& config, const std::string& first, const std::string& second
);

class LinkGraph {
 public:
    // Keeps references into `config`.
    explicit LinkGraph(const MirrorConfig& config);

    // Empty if the records that `link` replicates from `topic` never return to that link.
    [[nodiscard]] std::optional<LinkLoop> loop_of(const std::string& link, const std::string& topic)
        const;
    // Tries names that the links' globs match. A loop that it finds is real, but it can miss one,
    // such as a loop of regular expressions.
    [[nodiscard]] std::optional<LinkLoop> find_loop() const;

 private:
    struct Edge {
        const HalfConfig* source;
        const HalfConfig* target;
        NameFilter source_filter;
        NameFilter target_filter;
        std::vector<std::size_t> next;  // the edges that read this one's target cluster
    };
    struct Step {
        std::size_t edge;
        std::string topic;
    };
    [[nodiscard]] std::optional<LinkLoop> walk(std::vector<Step>& path, Step step, int& budget)
        const;
    [[nodiscard]] std::vector<std::string> example_names(const Edge& edge) const;

    std::vector<Edge> edges_;
};

}  // namespace sealane::mirror
