#pragma once
// The commands that report health. They all select from one DeploymentStatus.

#include "topology/cli/command.hpp"
#include "topology/status/status_tables.hpp"

namespace sealane::topology {

// What one command shows besides the answer.
struct StatusView {
    std::string text;
    boost::json::object json;
    bool is_ok = false;
};
using SelectView = std::function<StatusView(const DeploymentStatus&, StatusLayout)>;

// Surveys the scope, and prints the answer and the view. It obeys --watch, --to and --exit-code.
[[nodiscard]] runtime::Task<ExitCode> show_status_view(
    CommandContext context, const Topology& topology, DeploymentScope scope, SelectView select
);
// `only` is the name of a link, or empty for all.
[[nodiscard]] StatusView view_of_links(
    const DeploymentStatus& status, StatusLayout layout, const std::string& only = ""
);

[[nodiscard]] runtime::Task<ExitCode> show_pair_status(CommandContext context);
[[nodiscard]] runtime::Task<ExitCode> show_link_status(CommandContext context);
[[nodiscard]] runtime::Task<ExitCode> show_topology_status(CommandContext context);

}  // namespace sealane::topology
