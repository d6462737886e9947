#include "topology/cli/link_choice.hpp"

#include "common/base/text.hpp"
#include "common/config/problems.hpp"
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
    for (const BackupLink& backup : topology.backups)
        if (backup.name.value == name)
            return fail(
                ErrorCode::kBadConfig, name + " is a backup link; see: sealane help backup"
            );
    if (const Pair* pair = topology.find_pair(name))
        return fail(
            ErrorCode::kBadConfig,
            concat(
                name,
                " is a pair; its links are '",
                pair->links[0].value,
                "' and '",
                pair->links[1].value,
                "'. See also: sealane help pair"
            )
        );
    std::string names;
    std::vector<std::string_view> known;
    for (const Link& link : topology.links) {
        names += (names.empty() ? "" : ", ") + link.name.value;
        known.push_back(link.name.value);
    }
    std::string text = "no link '" + name + "'; the topology has " + names;
    if (name.ends_with('-')) {
        text += concat(
            ". The shell took the > of the link's name for a redirection, and has created or "
            "emptied a file. Write ",
            name.substr(0, name.size() - 1),
            ":TARGET, or quote the name"
        );
    } else if (const std::string near = config::nearest(name, known); !near.empty()) {
        text += "; did you mean '" + near + "'?";
    }
    return fail(ErrorCode::kBadConfig, std::move(text));
}

}  // namespace sealane::topology
