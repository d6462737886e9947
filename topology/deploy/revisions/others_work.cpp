#include "topology/deploy/revisions/others_work.hpp"

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "topology/deploy/certificates/older_certificates.hpp"
#include "topology/deploy/revisions/local_file.hpp"
#include "topology/deploy/short_list.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

constexpr std::string_view kUndoCertificates = "certificates";

void check_descent(DeploymentPlan& planned, LocalFile local, const std::set<std::string>& undone) {
    const AppliedTopology& before = planned.hosts.copies.newest;
    const AppliedTopology& file = planned.hosts.file;
    if (file.revision == before.revision) return;
    if (file.topology.empty()) {
        planned.warnings.emplace_back(
            "the topology is not in a regular file, so it is not checked against the applied "
            "revision"
        );
        return;
    }
    local.repeats_a_revision = repeated_revision(file).has_value();
    const auto lost = undone_revisions(before.history, before.topology, file.topology, local);
    if (lost.empty() && local.is_shallow_clone && !before.history.empty() &&
        local.revision_in_git < before.revision)
        planned.warnings.push_back(concat(
            "this shallow clone cannot show that the file descends from revision ",
            before.revision,
            "; fetch the whole history with `git fetch --unshallow`"
        ));
    if (lost.empty()) {
        // The plan's first lines already name a revision that the file repeats.
        const auto reverted =
            reverted_revisions(before.history, before.topology, file.topology, local);
        if (!reverted.empty() && !local.repeats_a_revision)
            planned.harm.push_back("This file undoes " + undone_text(reverted));
        return;
    }
    if (undone.contains(std::to_string(before.revision))) {
        planned.warnings.push_back("this file undoes " + undone_text(lost));
        return;
    }
    planned.pairs.refusals.insert(
        planned.pairs.refusals.begin(),
        concat(
            "this file does not descend from the applied revision, and would undo ",
            undone_text(lost),
            ". Merge those changes into it, for example with `git pull`. To undo them, pass "
            "--undo=",
            before.revision
        )
    );
}

// A revision that an earlier version has stored has no values to compare with.
void record_revision(HostSurvey& hosts, const Checkout& checkout) {
    const AppliedTopology& before = hosts.copies.newest;
    AppliedTopology& file = hosts.file;
    if (file.revision == before.revision) return;
    std::vector<ValueChange> changes;
    if (!before.topology.empty() && !file.topology.empty())
        changes = value_changes(before.topology, file.topology);
    add_revision(file.history, {file.revision, 0, checkout}, changes);
}

void check_certificate_ages(
    DeploymentPlan& planned, WallTime now, const std::set<std::string>& undone
) {
    const Status newest = check_none_older(planned.hosts.processes, now);
    if (newest) return;
    const std::string& text = newest.error().detail();
    if (undone.contains(std::string(kUndoCertificates))) {
        planned.warnings.push_back(text);
        return;
    }
    planned.pairs.refusals.push_back(concat(
        text,
        ". Use the current secrets folder. To deploy the older certificates, pass --undo=",
        kUndoCertificates
    ));
}

// A file that was distributed by hand, or before version 0.4.0, has no revision that protects it.
void warn_of_other_headings(DeploymentPlan& planned) {
    std::map<std::string, std::set<std::string>> units_by_topology;
    for (const PlannedProcess& one : planned.hosts.processes) {
        const auto& heading = one.configured.heading();
        if (!one.is_retired && heading && heading->topology != planned.topology.name.value)
            units_by_topology[heading->topology].insert(
                one.process.unit + " on " + one.process.host
            );
    }
    for (const auto& [name, units] : units_by_topology)
        planned.warnings.push_back(
            concat("the topology ", printable(name), " has configured ", short_list(units))
        );
}

void check_shared_hosts(DeploymentPlan& planned) {
    const std::string& name = planned.topology.name.value;
    const std::string other = "another deployment that is also named " + name;
    const std::string record = "/etc/sealane/applied/" + name + ".json";
    const std::map<std::string, HostRecord>& hosts = planned.hosts.copies.hosts;
    for (const auto& [host, copy] : hosts)
        if (copy.is_shared)
            planned.warnings.push_back(concat(
                host,
                " also belongs to ",
                other,
                ", so it does not store this revision. If that deployment is gone, delete ",
                record,
                " there"
            ));
    for (const PlannedProcess& one : planned.hosts.processes) {
        const auto copy = hosts.find(one.process.host);
        if (copy == hosts.end() || !copy->second.foreign_units.contains(one.process.unit) ||
            one.configuration_there().empty() || one.there.unused_broker)
            continue;
        planned.pairs.refusals.push_back(concat(
            one.process.unit,
            " on ",
            one.process.host,
            " belongs to ",
            other,
            ", and would be replaced by ",
            one.name,
            ". Choose another host. If that deployment is gone, delete ",
            record,
            " there"
        ));
    }
}

}  // namespace

runtime::Task<Status> protect_others_work(
    OperationContext context, DeploymentPlan& planned, const std::set<std::string>& undone
) {
    for (const std::string& value : undone)
        if (value != kUndoCertificates && !config::parse_int(value))
            co_return fail(
                ErrorCode::kBadConfig,
                "--undo: '" + value + "' is neither the number of a revision nor 'certificates'"
            );
    const LocalFile local = co_await look_at_local_file(
        context, planned.topology.file, planned.hosts.copies.newest.history
    );
    check_descent(planned, local, undone);
    record_revision(planned.hosts, local.checkout);
    check_certificate_ages(planned, context.world.wall(), undone);
    check_shared_hosts(planned);
    warn_of_other_headings(planned);
    co_return Status();
}

}  // namespace sealane::topology
