#pragma once
// What happens to a deployment in an ordinary year.

#include "tests/simulation/deployments/layout.hpp"

namespace sealane::simulation::deployments {

struct Deployment;

inline constexpr std::uint64_t kEventWeightMax = 4;

struct EventKind {
    std::string_view name;
    std::uint64_t weight;    // how often it is drawn where it is possible
    std::string_view needs;  // a condition on the options; empty if there is none
    std::vector<std::string> (*candidates)(const Layout&);
    // It ends with all hosts running and connected.
    void (*happen)(Deployment&, const std::string& subject);

    // The clusters, places or edits with which it can happen.
    [[nodiscard]] std::vector<std::string> subjects(const Layout& layout) const;
};
[[nodiscard]] std::span<const EventKind> event_table();
[[nodiscard]] const EventKind* find_event_kind(std::string_view name);

}  // namespace sealane::simulation::deployments
