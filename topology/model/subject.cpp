#include "topology/model/subject.hpp"

#include "common/config/problems.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

std::string unknown_subject_text(const Topology& topology, const std::string& name) {
    constexpr std::size_t kMostNamesShown = 12;
    std::string text = "no pair, link, cluster or datacenter is named '" + name + "'";
    if (const std::string hint = redirection_hint(name); !hint.empty()) return text + ". " + hint;
    const std::set<std::string> names = subject_names(topology);
    const std::vector<std::string_view> known(names.begin(), names.end());
    if (const std::string near = config::nearest(spelled_out_link(name), known); !near.empty())
        return text + "; did you mean '" + near + "'?";
    for (std::size_t i = 0; i < std::min(known.size(), kMostNamesShown); ++i)
        text.append(i == 0 ? "; the topology has " : ", ").append(known[i]);
    if (known.size() > kMostNamesShown)
        text += " and " + std::to_string(known.size() - kMostNamesShown) + " more";
    return text;
}

}  // namespace

std::vector<Subject> subjects_named(const Topology& topology, const std::string& name) {
    std::vector<Subject> found;
    if (topology.find_pair(name) != nullptr) found.push_back({Subject::Kind::kPair, name});
    const std::string link = spelled_out_link(name);
    if (topology.find_link(link) != nullptr) found.push_back({Subject::Kind::kLink, link});
    const auto is_named = [&link](const BackupLink& backup) { return backup.name == link; };
    if (std::ranges::any_of(topology.backups, is_named))
        found.push_back({Subject::Kind::kBackup, link});
    const bool is_datacenter = topology.find_datacenter(name) != nullptr;
    const Cluster* const cluster = topology.find_cluster(name);
    if (cluster != nullptr && (!is_datacenter || cluster->datacenter.value != name))
        found.push_back({Subject::Kind::kCluster, name});
    if (is_datacenter) found.push_back({Subject::Kind::kDatacenter, name});
    return found;
}

Result<Subject> find_subject(const Topology& topology, const std::string& name) {
    const std::vector<Subject> found = subjects_named(topology, name);
    if (found.empty()) return fail(ErrorCode::kBadConfig, unknown_subject_text(topology, name));
    if (found.size() == 1) return found.front();
    std::string kinds;
    for (const Subject& one : found)
        kinds.append(kinds.empty() ? "a " : " and a ").append(name_of(one.kind));
    return fail(ErrorCode::kBadConfig, "'" + name + "' is the name of " + kinds);
}

std::set<std::string> subject_names(const Topology& topology) {
    std::set<std::string> names;
    const auto add = [&names](const auto& all) {
        for (const auto& one : all) names.insert(one.name.value);
    };
    add(topology.pairs);
    add(topology.links);
    add(topology.backups);
    add(topology.clusters);
    add(topology.datacenters);
    return names;
}

std::string spelled_out_link(std::string name) {
    // No link has a colon in its name.
    if (const auto colon = name.find(':'); colon != std::string::npos) name.replace(colon, 1, "->");
    return name;
}

std::string redirection_hint(const std::string& name) {
    if (!name.ends_with('-')) return "";
    return "The shell took the > of the link's name for a redirection, and has created or emptied "
           "a file. Write " +
           name.substr(0, name.size() - 1) + ":TARGET, or quote the name";
}

std::string_view name_of(Subject::Kind kind) {
    switch (kind) {
        case Subject::Kind::kPair:
            return "pair";
        case Subject::Kind::kLink:
            return "link";
        case Subject::Kind::kBackup:
            return "backup link";
        case Subject::Kind::kCluster:
            return "cluster";
        case Subject::Kind::kDatacenter:
            break;
    }
    return "datacenter";
}

}  // namespace sealane::topology
