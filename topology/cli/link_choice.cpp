#include "topology/cli/link_choice.hpp"

#include "common/base/text.hpp"
#include "common/config/problems.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/model/subject.hpp"
#include "topology/rules/rules.hpp"

namespace sealane::topology {
namespace {

Result<Topology> load_for_command(const std::string& file) {
    SEALANE_TRY(Topology topology, load_topology(file));
    for (const Link& link : topology.links)
        for (const std::string& name : {link.name.value, link.pair})
            if (!name.empty() && !name.contains("->") && subjects_named(topology, name).size() > 1)
                keep_noun_before(name);
    return topology;
}

}  // namespace

Result<Topology> command_topology(const CommandContext& context) {
    SEALANE_TRY(const std::string file, topology_file(context.invocation));
    return load_for_command(file);
}

Result<Topology> argument_topology(const CommandContext& context) {
    const auto& words = context.invocation.arguments;
    return words.empty() ? command_topology(context) : load_for_command(words.front());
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
    if (const std::string hint = redirection_hint(name); !hint.empty()) {
        text += ". " + hint;
    } else if (const std::string near = config::nearest(name, known); !near.empty()) {
        text += "; did you mean '" + near + "'?";
    }
    return fail(ErrorCode::kBadConfig, std::move(text));
}

}  // namespace sealane::topology
