#include "topology/cli/link_choice.hpp"

#include "common/base/text.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/rules/rules.hpp"

namespace sealane::topology {

Result<Topology> command_topology(const CommandContext& context) {
    SEALANE_TRY(const std::string file, topology_file(context.invocation));
    return load_topology(file);
}

Result<Topology> argument_topology(const CommandContext& context) {
    const auto& words = context.invocation.arguments;
    return words.empty() ? command_topology(context) : load_topology(words.front());
}

Result<Topology> sound_topology(const CommandContext& context, std::string_view kept) {
    SEALANE_TRY(Topology topology, argument_topology(context));
    const Findings findings = judge(topology);
    for (const Finding& finding : findings) note(to_string(finding, topology.file));
    if (has_errors(findings))
        return fail(ErrorCode::kBadConfig, concat(topology.file, " has errors; ", kept));
    return topology;
}

Result<const Link*> named_link(const Topology& topology, const std::string& name) {
    if (const Link* link = topology.find_link(name)) return link;
    std::string names;
    for (const Link& link : topology.links) names += (names.empty() ? "" : ", ") + link.name.value;
    return fail(ErrorCode::kBadConfig, "no link '" + name + "'; the topology has " + names);
}

}  // namespace sealane::topology
