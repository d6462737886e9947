#include "topology/judge/survey.hpp"

#include "topology/judge/failed_requests.hpp"
#include "topology/judge/link_judge.hpp"
#include "topology/judge/mirror_findings.hpp"
#include "topology/judge/pair_judge.hpp"
#include "topology/judge/primary.hpp"

namespace sealane::topology {

const Error* Survey::silence(const std::string& cluster) const {
    const auto found = clusters.find(cluster);
    if (found == clusters.end() || found->second.contact) return nullptr;
    return &found->second.contact.error();
}

const Error* Survey::refusal(const std::string& cluster) const {
    const Error* const error = silence(cluster);
    return error != nullptr && refuses_operator(*error) ? error : nullptr;
}

std::vector<std::string> Survey::mirror_keys(std::string_view domain) const {
    std::vector<std::string> keys;
    for (int number = 1; mirrors.contains(mirror_key(domain, number)); ++number)
        keys.push_back(mirror_key(domain, number));
    return keys;
}

std::string mirror_key(std::string_view domain, int number) {
    return std::string(domain) + (number == 1 ? "" : "+" + std::to_string(number));
}

StatusOverview judge_survey(const Topology& topology, const Survey& survey) {
    Inquiry inquiry(topology, survey);
    StatusOverview overview;
    for (const std::string& name : survey.shown_pairs)
        overview.pairs.push_back(judge_pair(inquiry, *topology.find_pair(name)));
    for (const std::string& name : survey.shown_links) {
        const Link& link = *topology.find_link(name);
        overview.links.push_back(judge_link(inquiry, link));
        if (link.kind != LinkKind::kReplica || !link.pair.empty()) continue;
        const Primary primary = find_primary(inquiry, link);
        if (std::ranges::none_of(primary.doubts, &StatusFinding::is_fault))
            overview.primaries[name] = primary.cluster;
    }
    for (const BackupLink& backup : topology.backups)
        if (std::ranges::count(survey.shown_backups, backup.name.value) > 0)
            overview.links.push_back(judge_backup(inquiry, backup));
    return overview;
}

}  // namespace sealane::topology
