#include "topology/deploy/hosts/host_survey.hpp"

#include "topology/deploy/access/access_survey.hpp"
#include "topology/deploy/certificates/older_certificates.hpp"
#include "topology/deploy/hosts/host_facts.hpp"
#include "topology/deploy/hosts/running_configuration.hpp"
#include "topology/deploy/revisions/deployment_identity.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

// A host that the file now calls by another name keeps its processes.
void drop_renamed_hosts(HostSurvey& survey) {
    const auto place_of = [&hosts = survey.copies.hosts](const AppliedProcess& one) {
        return std::pair(
            hosts.contains(one.host) ? hosts.at(one.host).machine : one.host, one.unit
        );
    };
    std::set<std::pair<std::string, std::string>> places;
    for (const AppliedProcess& one : survey.file.processes) places.insert(place_of(one));
    std::erase_if(survey.departed.processes, [&](const AppliedProcess& one) {
        return places.contains(place_of(one));
    });
}

// Another topology has configured these units since, so they are no longer this one's to retire.
void drop_taken_units(HostSurvey& survey) {
    const auto is_taken = [&hosts = survey.copies.hosts](const auto& process) {
        const auto has_it = [&](const NeighborRecord& one) { return one.has_taken(process.unit); };
        return hosts.contains(process.host) &&
               std::ranges::any_of(hosts.at(process.host).neighbors, has_it);
    };
    std::erase_if(survey.departed.processes, is_taken);
    std::erase_if(survey.processes, [&is_taken](const PlannedProcess& one) {
        return one.is_retired && is_taken(one.process);
    });
}

// Such a cluster was renamed, is completely retired, or is not on hosts.
void drop_sites_without_brokers(AppliedTopology& departed) {
    std::erase_if(departed.sites, [&departed](const AppliedSite& site) {
        return std::ranges::count(departed.processes, site.name, &AppliedProcess::cluster) == 0;
    });
}

bool is_same_process(const PlannedProcess& planned, const AppliedProcess& applied) {
    return std::tie(planned.process.host, planned.process.unit) == applied.key();
}

void mark_silent_hosts(const AppliedCopies& copies, std::vector<PlannedProcess>& all) {
    for (PlannedProcess& one : all)
        if (copies.silent.contains(one.process.host))
            one.trouble = copies.silent.at(one.process.host);
}

void drop_foreign_retirements(HostSurvey& survey) {
    std::erase_if(survey.processes, [&hosts = survey.copies.hosts](const PlannedProcess& one) {
        return one.is_retired && hosts.contains(one.process.host) &&
               hosts.at(one.process.host).foreign_units.contains(one.process.unit);
    });
}

// Versions before 0.4.0 stored no revision, so the first edit must find the old hosts without one.
runtime::Task<std::vector<AppliedProcess>> find_unrecorded(
    OperationContext context,
    const Topology& topology,
    std::vector<PlannedProcess> brokers,
    const AppliedCopies& copies
) {
    std::erase_if(brokers, [](const PlannedProcess& one) { return one.process.cluster.empty(); });
    mark_silent_hosts(copies, brokers);
    ProgressSink unseen;
    co_await look_at_hosts(context, topology, brokers, unseen);
    co_return unrecorded_processes(topology, brokers);
}

}  // namespace

runtime::Task<Result<HostSurvey>> survey_hosts(
    OperationContext context,
    const Topology& topology,
    ProgressSink& progress,
    std::set<std::string> forgotten
) {
    HostSurvey survey;
    std::vector<PlannedProcess>& all = survey.processes;
    SEALANE_CO_TRY(all, wanted_processes(topology));
    std::set<std::string> hosts;
    for (const PlannedProcess& one : all)
        if (!one.is_retired) hosts.insert(one.process.host);
    progress.update("reading the applied revision");
    AppliedTopology places = places_of_file(topology, all);
    for (const Domain& domain : topology.domains)
        std::ranges::move(authorities_in_file(domain), std::back_inserter(places.authorities));
    survey.copies = co_await read_applied(context, topology, places, hosts, forgotten);
    if (survey.copies.newest.revision == 0) {
        auto former = co_await find_unrecorded(context, topology, all, survey.copies);
        std::set<std::string> asked = hosts;
        for (const AppliedProcess& one : former)
            if (!forgotten.contains(one.host)) asked.insert(one.host);
        if (asked != hosts)
            survey.copies = co_await read_applied(context, topology, places, asked, forgotten);
        if (survey.copies.newest.revision == 0) survey.copies.newest.processes = std::move(former);
    }
    survey.file = next_revision(survey.copies.newest, topology, all);
    survey.departed = departures(survey.copies.newest, survey.file);
    for (const std::string& host : forgotten) {
        const auto is_there = [&host](const AppliedProcess& one) { return one.host == host; };
        if (hosts.contains(host) || std::erase_if(survey.departed.processes, is_there) == 0)
            co_return fail(ErrorCode::kBadConfig, "--forget: " + host + " is not a retired host");
    }
    drop_renamed_hosts(survey);
    drop_taken_units(survey);
    drop_sites_without_brokers(survey.departed);
    for (const AppliedProcess& one : survey.departed.processes) {
        std::erase_if(all, [&one](const auto& idle) { return is_same_process(idle, one); });
        all.push_back(retired_process(one.name, {one.host, one.unit, one.cluster}));
    }
    drop_foreign_retirements(survey);
    mark_silent_hosts(survey.copies, all);
    co_await look_at_hosts(context, topology, all, progress);
    // An idle mirror that no revision names has probably never run, or was configured by hand.
    std::erase_if(all, [&survey](const PlannedProcess& one) {
        const auto is_it = [&one](const auto& applied) { return is_same_process(one, applied); };
        return one.is_retired && (one.trouble || !one.configured.heading()) &&
               std::ranges::none_of(survey.departed.processes, is_it);
    });
    for (PlannedProcess& one : all) keep_local_renewals(one, context.world.wall());
    co_await find_unread_files(context.world, topology, all);
    co_await spare_restarts_for_roles(context.world, topology, all);
    co_return survey;
}

AppliedTopology remaining_departures(
    const HostSurvey& survey, const std::set<std::string>& unfinished
) {
    AppliedTopology left = survey.departed;
    std::erase_if(left.processes, [&](const AppliedProcess& one) {
        // A mirror that this run has retired is dropped by the next one.
        const auto may_remain = [&](const PlannedProcess& planned) {
            return is_same_process(planned, one) && (planned.trouble || !unfinished.empty());
        };
        return !unfinished.contains(one.cluster) &&
               std::ranges::none_of(survey.processes, may_remain);
    });
    drop_sites_without_brokers(left);
    std::erase_if(left.links, [&unfinished](const AppliedLink& link) {
        return !unfinished.contains(link.from) && !unfinished.contains(link.to);
    });
    return left;
}

}  // namespace sealane::topology
