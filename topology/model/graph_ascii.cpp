// The topology for a terminal: a box a domain, its clusters inside, its outgoing links below.

#include "topology/model/graph.hpp"
#include "topology/model/graph_layout.hpp"

#include <algorithm>

namespace sealane::topology {

namespace {

std::string padded(std::string text, std::size_t width) {
    text.resize(std::max(text.size(), width), ' ');
    return text;
}

std::string line_of(const Cluster& cluster) {
    std::string line = cluster.name.value + "  " + describe(cluster);
    if (!cluster.datacenter.value.empty()) line += "  @ " + cluster.datacenter.value;
    return line;
}

void draw_box(const DomainGroup& group, std::string& out) {
    const std::string title = " domain " + group.name + " ";
    std::size_t width = title.size() + 2;
    for (const Cluster* cluster : group.clusters) width = std::max(width, line_of(*cluster).size());
    out += "+-" + title + std::string(width - title.size(), '-') + "-+\n";
    for (const Cluster* cluster : group.clusters)
        out += "| " + padded(line_of(*cluster), width) + " |\n";
    out += "+-" + std::string(width, '-') + "-+\n";
}

std::string arrow_of(const Link& link) {
    if (link.kind == LinkKind::kGroups) return "...groups....>";
    return link.kind == LinkKind::kReplica ? "===replica===>" : "--aggregate-->";
}

std::string one_of(const std::vector<Text>& clusters) {
    std::string text;
    for (const Text& cluster : clusters) text += (text.empty() ? "" : " or ") + cluster.value;
    return text;
}

std::string line_of(const Link& link, const LinkNotes& notes) {
    std::string line = "    " + one_of(link.sources()) + " " + arrow_of(link) + " " +
                       one_of(link.targets()) + "   " + describe(link.topics, kPatternsShown);
    if (link.target_topic != "{topic}") line += " as " + link.target_topic;
    for (const config::RenameRule& rule : link.renames) line += ", " + rule.from + " as " + rule.to;
    if (link.bandwidth > 0) line += " at most " + config::format_bytes(link.bandwidth) + "/s";
    if (link.acls) line += " with ACLs";
    if (!link.pair.empty()) line += "   " + describe_kind(link);
    if (const std::string objectives = describe(link.objectives); !objectives.empty())
        line += "   " + objectives;
    if (const auto note = notes.find(link.name.value); note != notes.end())
        line += "   " + note->second;
    return line + "\n";
}

std::string line_of(const BackupLink& link, const LinkNotes& notes) {
    const auto note = notes.find(link.name.value);
    return "    " + link.from.value + " ---backup----> " + link.to.value + "   " +
           describe(link.topics, kPatternsShown) +
           (note == notes.end() ? "" : "   " + note->second) + "\n";
}

}  // namespace

std::string draw_ascii(const Topology& topology, const LinkNotes& notes) {
    std::string out;
    for (const DomainGroup& group : group_by_domain(topology)) {
        if (!out.empty()) out += "\n";
        draw_box(group, out);
        for (const Link* link : drawable_links(topology)) {
            if (topology.domain_of(link->from.value) == group.name) out += line_of(*link, notes);
        }
        for (const BackupLink& link : topology.backups)
            if (topology.domain_of(link.from.value) == group.name) out += line_of(link, notes);
    }
    return out;
}

}  // namespace sealane::topology
