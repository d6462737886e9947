#include "topology/deploy/certificates/certificate_delivery.hpp"

#include "common/identity/certificate_facts.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/deploy/certificates/certificate_ends.hpp"
#include "topology/deploy/certificates/older_certificates.hpp"
#include "topology/deploy/hosts/host_access.hpp"
#include "topology/deploy/hosts/host_facts.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

// A host whose certificates are about to expire does not run its timer, and gets new ones from
// here.
bool can_wait_for_own_renewal(const PlannedProcess& process, WallTime now) {
    if (!renews_itself(process)) return false;
    return std::ranges::none_of(renewed_certificates(process), [&](const WantedFile* file) {
        if (file->is_secret) return false;
        const auto there = identity::read_certificates(process.file_there(*file)->text);
        return !there || there->front().needs_renewal_at(now);
    });
}

}  // namespace

Status check_renewable(const HostSurvey& survey) {
    const std::string advice =
        ", so no host was changed; see: " + SuggestedCommand{"topology plan"}.text();
    const bool has_hosts = !survey.file.processes.empty();
    // Pods may be deployed by Helm alone, or refuse this machine because its certificate has
    // expired.
    if (!has_hosts && survey.copies.newest.revision == 0) return {};
    if (has_hosts && survey.copies.hosts.empty())
        return fail(ErrorCode::kDeadlineExceeded, "no host answers" + advice);
    if (survey.file.revision != survey.copies.newest.revision)
        return fail(ErrorCode::kBadConfig, "this topology file has not been applied" + advice);
    for (const PlannedProcess& one : survey.processes)
        for (const WantedFile* file : renewed_certificates(one))
            if (is_authority_file(*file))
                return fail(
                    ErrorCode::kBadConfig, one.name + " has another " + file->path + advice
                );
    return {};
}

runtime::Task<Result<std::vector<std::string>>> deliver_certificates(
    OperationContext context, const Topology& topology, ProgressSink& progress
) {
    constexpr ResponseTimeout kCopyTimeout{30s};
    SEALANE_CO_TRY(const HostSurvey survey, co_await survey_hosts(context, topology, progress));
    SEALANE_CO_CHECK(check_renewable(survey));
    SEALANE_CO_CHECK(check_none_expired(survey.processes, context.world.wall()));
    if (const Status newest = check_none_older(survey.processes, context.world.wall()); !newest)
        co_return fail(
            ErrorCode::kBadConfig,
            "no host was changed, because " + newest.error().detail() +
                "; use the current secrets folder"
        );
    std::vector<std::string> pending;
    DeploymentLock lock(context, topology, survey.copies);
    Status locked = co_await lock.acquire();
    for (const PlannedProcess& one : survey.processes) {
        if (locked) locked = context.interrupted() ? fail(Error::stopped()) : lock.check();
        if (!locked || one.is_retired || can_wait_for_own_renewal(one, context.world.wall()))
            continue;
        const std::string who = one.name + " on " + one.process.host;
        if (one.trouble) pending.push_back(who + ": " + one.trouble->detail());
        const auto files = renewed_certificates(one);
        if (one.trouble || files.empty()) continue;
        const auto copied = co_await run_on_host(
            context,
            topology.reach,
            one.process.host,
            change_script(one.process.unit, "", one.there, files, ServiceAction::kNone),
            context.world.now() + kCopyTimeout
        );
        if (copied) progress.done(who + " has its new certificates");
        if (!copied) pending.push_back(who + ": " + copied.error().detail());
    }
    co_await lock.release();
    SEALANE_CO_CHECK(locked);
    co_return pending;
}

}  // namespace sealane::topology
