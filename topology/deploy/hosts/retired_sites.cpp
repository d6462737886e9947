#include "topology/deploy/hosts/retired_sites.hpp"

#include "common/config/mirror_roster.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

std::string roster_name(const AppliedProcess& mirror) {
    return mirror.mirror_domain() + " on " + mirror.host;
}

}  // namespace

std::vector<std::string> mirrors_to_shut_out(
    const AppliedCopies& copies, const AppliedTopology& file, const StepPlan& plan
) {
    const AppliedTopology& before = copies.newest;
    std::vector<AppliedProcess> lost = departures(before, file).processes;
    std::erase_if(lost, [&copies](const AppliedProcess& one) {
        return copies.hosts.contains(one.host);
    });
    std::set<std::string> names(before.shut_out.begin(), before.shut_out.end());
    for (const AppliedSite& site : before.sites) {
        const auto brokers_in = [&site](const std::vector<AppliedProcess>& processes) {
            return std::ranges::count(processes, site.name, &AppliedProcess::cluster);
        };
        // The mirrors may leave the file later than the brokers.
        const bool has_left = 2 * brokers_in(lost) > brokers_in(file.processes) &&
                              !plan.unfinished.contains(site.name);
        if (!has_left && !plan.replaced.contains(site.name)) continue;
        for (const AppliedProcess& one : lost)
            if (one.cluster.empty() && one.mirror_domain() == site.domain)
                names.insert(roster_name(one));
    }
    for (const AppliedProcess& one : file.processes)
        if (one.cluster.empty()) names.erase(roster_name(one));
    return {names.begin(), names.end()};
}

std::map<std::string, std::string> rosters_of_host(
    const AppliedTopology& applied, const std::string& host
) {
    std::map<std::string, std::string> rosters;
    for (const AppliedProcess& one : applied.processes) {
        if (one.host != host || !one.cluster.empty() || one.is_retired) continue;
        const config::MirrorRoster roster{
            roster_name(one), {applied.shut_out.begin(), applied.shut_out.end()}
        };
        rosters[config::MirrorRoster::path_beside("mirror/" + one.mirror_domain() + ".yaml")] =
            roster.text();
    }
    return rosters;
}

}  // namespace sealane::topology
