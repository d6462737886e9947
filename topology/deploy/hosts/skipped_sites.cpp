#include "topology/deploy/hosts/skipped_sites.hpp"

#include "topology/model/remote_sites.hpp"

namespace sealane::topology {

std::set<std::string> skipped_sites(const DeploymentPlan& planned) {
    std::set<std::string> sites;
    for (const Cluster& cluster : planned.topology.clusters)
        if (is_remote_site(planned.topology, cluster.name.value)) sites.insert(cluster.name.value);
    if (sites.empty()) return sites;
    std::set<std::string> silent_domains;
    for (const ProcessFacts& one : planned.situation.processes) {
        if (!one.is_wanted()) continue;
        if (one.is_reachable()) sites.erase(one.cluster);
        if (!one.is_reachable()) silent_domains.insert(one.domain);
    }
    // A cluster that responds is online, so its hosts should respond too.
    std::erase_if(sites, [&](const std::string& name) {
        const auto contents = std::ranges::find(planned.contents, name, &PlannedContents::cluster);
        if (contents != planned.contents.end()) return !contents->trouble;
        return !silent_domains.contains(std::string(planned.topology.domain_of(name)));
    });
    return sites;
}

std::vector<std::string> pending_lines(const DeploymentPlan& planned) {
    const std::set<std::string> sites = skipped_sites(planned);
    std::set<std::string_view> other_domains;
    for (const Cluster& cluster : planned.topology.clusters)
        if (!sites.contains(cluster.name.value)) other_domains.insert(cluster.domain.value);
    std::set<std::string> skipped;
    for (const std::string& site : sites) skipped.merge(access_subjects(site));
    for (const ProcessFacts& one : planned.situation.processes)
        if (!sites.empty() && !one.is_reachable() &&
            (one.cluster.empty() ? !other_domains.contains(one.domain) : sites.contains(one.cluster)
            ))
            skipped.insert(one.label());
    std::vector<std::string> lines;
    for (const PendingChange& one : planned.work.pending)
        if (!skipped.contains(one.what)) lines.push_back(one.what + ": " + one.why);
    for (const auto& [what, why] : planned.access.pending)
        if (!skipped.contains(what)) lines.push_back(what + ": " + why.detail());
    for (const ContentReset& one : planned.resets.pending)
        if (!sites.contains(one.cluster))
            lines.push_back(
                "the reset of " + one.content.what + ": " +
                (one.cluster.empty() ? "its link has no primary now"
                                     : one.cluster + " does not answer")
            );
    for (const PlannedContents& one : planned.contents)
        if (one.trouble && !sites.contains(one.cluster))
            lines.push_back("the topics and quotas of " + one.cluster + ": it does not answer");
    return lines;
}

}  // namespace sealane::topology
