#include "tests/simulation/scenario/scenario_result.hpp"

namespace sealane::simulation {

void take_trace(ScenarioResult& result, Simulator& simulator) {
    result.hash = simulator.trace().hash();
    result.events = simulator.trace().events();
    result.virtual_seconds = static_cast<double>(simulator.now().ns) / 1e9;
    if (result.violations.empty()) return;
    const auto& lines = simulator.trace().last_lines();
    result.last_lines.assign(lines.begin(), lines.end());
}

void describe_servers(
    ScenarioResult& result, const std::vector<std::unique_ptr<SimProcess>>& servers
) {
    if (result.violations.empty()) return;
    for (const auto& server : servers)
        if (server->running() && !server->program()->describe().empty())
            result.last_lines.push_back(server->host() + " " + server->program()->describe());
}

}  // namespace sealane::simulation
