#include "topology/deploy/deployment_report.hpp"

#include "common/base/text.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/base/text_format.hpp"
#include "topology/deploy/clusters/link_primaries.hpp"
#include "topology/deploy/hosts/host_facts.hpp"
#include "topology/deploy/hosts/skipped_sites.hpp"
#include "topology/deploy/rule_changes.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using PlanLines = std::vector<std::string>;

std::string plan_section(const std::string& heading, const PlanLines& lines) {
    std::string text;
    for (const std::string& line : lines) text += "  " + line + "\n";
    return text.empty() ? text : heading + "\n" + text + "\n";
}

std::string revision_text(const HostSurvey& hosts) {
    const AppliedTopology& before = hosts.copies.newest;
    std::string text;
    for (const std::string& host : hosts.copies.damaged)
        text += "warning: the applied revision on " + host + " is damaged, and will be replaced\n";
    const auto is_in_use = [](const PlannedProcess& one) {
        return one.there.active && !one.there.unused_broker;
    };
    if (before.revision == 0 && std::ranges::any_of(hosts.processes, is_in_use))
        text +=
            "warning: no revision is stored yet, so this plan may miss what has left the file. "
            "Keep removed hosts off, or apply the deployed file first\n\n";
    if (before.revision == 0) return text;
    text += concat(
        "Revision ",
        before.revision,
        " was applied by ",
        before.applied_by,
        " at ",
        utc_text(WallTime{before.applied_at_ms}),
        ".\n"
    );
    const auto repeated = repeated_revision(hosts.file);
    if (repeated && hosts.file.revision != before.revision)
        text += concat(
            "warning: this file is the earlier revision ",
            *repeated,
            ", so it undoes revision ",
            before.revision,
            "\n"
        );
    return text + "\n";
}

std::string unshipped_effect(const DeploymentPlan& planned, const AppliedLink& link) {
    const bool stays = planned.topology.find_link(link.name) != nullptr;
    std::string text = "Link " + link.name + (stays ? " gets an empty source" : " stops");
    if (const auto& lag = planned.unshipped.at(link.name); !lag) {
        text += ", and it is not known how many records it has not shipped";
    } else if (*lag > 0) {
        text +=
            concat(", and ", count_text(*lag), " records of ", link.from, " never reach ", link.to);
    }
    if (stays || !link.pair.empty() || !link.far_pair.empty() ||
        planned.topology.find_cluster(link.from) == nullptr)
        return text;
    const auto release_at = [&link](const std::string& cluster) {
        return SuggestedCommand{"cluster release", {link.name}, {{"cluster", cluster}}}.text();
    };
    text += ". To end its retention hold, run: " + release_at(link.from);
    if (const auto second = second_source_of(planned.topology, link))
        text += "; " + release_at(second->value);
    return text;
}

// A refill keeps the order only if it precedes the other links into its target.
bool is_late_refill(const DeploymentPlan& planned, const Link& link) {
    const std::vector<AppliedLink>& applied = planned.hosts.copies.newest.links;
    return link.refill && !starts_empty(planned, link.to.value) &&
           std::ranges::count(applied, link.name.value, &AppliedLink::name) == 0 &&
           std::ranges::count(applied, link.to.value, &AppliedLink::to) > 0;
}

PlanLines record_lines(const DeploymentPlan& planned) {
    std::set<std::string> lines;
    for (const Link& link : planned.topology.links)
        if (is_late_refill(planned, link))
            lines.insert(concat(
                "Link ",
                link.name.value,
                " appends older records after those that ",
                link.to.value,
                " has. The groups there read them, also if they have read them in another region"
            ));
    for (const AppliedLink& link : planned.hosts.copies.newest.links)
        if (planned.unshipped.contains(link.name)) lines.insert(unshipped_effect(planned, link));
    for (const PlannedProcess& one : planned.hosts.processes)
        for (const std::string& change : changed_cleanup_options(one))
            lines.insert(
                one.process.cluster + " changes " + change +
                ", and deletes the records that are then not retained"
            );
    std::vector<const ProcessFile*> mirrors;
    for (const PlannedProcess& one : planned.hosts.processes) {
        if (!one.process.cluster.empty() || one.trouble) continue;
        mirrors.push_back(&one.configured);
        for (const WantedFile* file : one.changed())
            if (file->path.ends_with(".hash-key") && one.file_there(*file) != nullptr)
                lines.insert(
                    "A hash key changes, so new hashes match neither the earlier ones nor those of "
                    "skipped sites"
                );
    }
    for (std::string& effect :
         record_rule_effects(planned.topology, mirrors, skipped_sites(planned)))
        lines.insert(std::move(effect));
    return {lines.begin(), lines.end()};
}

PlanLines reset_lines(const DeploymentPlan& planned) {
    PlanLines lines;
    for (const ContentReset& one : planned.resets.due)
        lines.push_back(one.cluster + " resets " + one.content.what + " to its default");
    return lines;
}

PlanLines effect_lines(const DeploymentPlan& planned) {
    PlanLines lines = planned.harm;
    std::ranges::move(record_lines(planned), std::back_inserter(lines));
    for (const auto& [name, pair] : planned.pairs.removed)
        lines.push_back(
            "The clients of pair " + name + " fail until they use the primary's ordinary " +
            "listeners, where their groups keep their offsets"
        );
    std::ranges::move(bootstrap_notices(planned), std::back_inserter(lines));
    std::ranges::copy(planned.work.effects, std::back_inserter(lines));
    std::ranges::copy(planned.access.effects, std::back_inserter(lines));
    const AppliedTopology& departed = planned.hosts.departed;
    for (const AppliedLink& link : departed.links) {
        if (const Pair* const pair = planned.topology.find_pair(link.pair);
            pair != nullptr && !link.witness.empty() && pair->links[0] == link.name) {
            lines.push_back(concat(
                "Pair ",
                link.pair,
                " loses its witness ",
                link.witness,
                ", and cannot fail over by itself until another one runs"
            ));
        }
    }
    for (const AppliedSite& site : planned.hosts.copies.newest.sites)
        if (planned.topology.find_cluster(site.name) == nullptr &&
            std::ranges::count(
                planned.hosts.copies.newest.processes, site.name, &AppliedProcess::cluster
            ) == 0)
            lines.push_back(
                site.name + " has left the file, and runs until you uninstall its releases"
            );
    for (const std::string& mirror : planned.hosts.file.shut_out)
        if (std::ranges::count(planned.hosts.copies.newest.shut_out, mirror) == 0)
            lines.push_back("The other sites refuse the mirror of " + mirror + " from now on");
    std::ranges::move(reset_lines(planned), std::back_inserter(lines));
    std::ranges::copy(planned.resets.kept, std::back_inserter(lines));
    return lines;
}

PlanLines step_lines(const DeploymentPlan& planned) {
    PlanLines lines;
    for (const DeploymentStep& step : planned.work.steps)
        lines.push_back(step_text(planned.situation, step));
    if (planned.work.needs_second_round)
        lines.emplace_back("plan again, and apply what is then possible");
    return lines;
}

PlanLines skipped_lines(const DeploymentPlan& planned) {
    const std::set<std::string> sites = skipped_sites(planned);
    return {sites.begin(), sites.end()};
}

PlanLines unretired_lines(const DeploymentPlan& planned) {
    PlanLines lines;
    for (const PlannedProcess& one : planned.hosts.processes)
        if (one.is_retired && one.trouble)
            lines.push_back(concat(
                one.name,
                " on ",
                one.process.host,
                ": keep it off, or rerun when it answers. ",
                "If it is gone for good, pass --forget=",
                one.process.host
            ));
    return lines;
}

PlanLines warning_lines(const DeploymentPlan& planned) {
    PlanLines lines = planned.warnings;
    std::ranges::copy(planned.restrictions.warnings, std::back_inserter(lines));
    return lines;
}

std::string warnings_text(const PlanLines& warnings) {
    std::string text;
    for (const std::string& warning : warnings) text += "warning: " + warning + "\n";
    return text.empty() ? text : text + "\n";
}

PlanLines difference_lines(const Differences& differences) {
    PlanLines lines;
    for (const Difference& one : differences) lines.push_back(one.what);
    return lines;
}

boost::json::array array_of_lines(const PlanLines& lines) {
    return boost::json::array(lines.begin(), lines.end());
}

std::string refusals_text(const DeploymentPlan& planned) {
    PlanLines lines;
    for (const std::string& refusal : planned.pairs.refusals) lines.push_back("! " + refusal);
    return plan_section("Refused", lines);
}

// The list of processes shows every step, unless some steps change a cluster.
std::string decisions_text(const DeploymentPlan& planned, PlanDetail detail) {
    const auto changes_cluster = [](const DeploymentStep& step) { return !step.process; };
    const bool lists_steps = detail == PlanDetail::kDiff || planned.work.needs_second_round ||
                             std::ranges::any_of(planned.work.steps, changes_cluster);
    PairChanges pairs = planned.pairs;
    pairs.refusals.clear();
    return refusals_text(planned) +
           (lists_steps ? plan_section("Steps", step_lines(planned)) : "") + pending_text(planned) +
           plan_section(
               "Skipped, because they are offline or behind NAT (rerun later, or use `sealane "
               "topology render`)",
               skipped_lines(planned)
           ) +
           plan_section("Retired, but not reachable", unretired_lines(planned)) +
           plan_section("Access", planned.access.changes) + contents_text(planned.contents) +
           plan_text(planned.hosts.processes, detail) + pair_changes_text(pairs);
}

}  // namespace

std::string planned_text(const DeploymentPlan& planned, PlanDetail detail) {
    return revision_text(planned.hosts) + plan_section("Effects", effect_lines(planned)) +
           warnings_text(warning_lines(planned)) +
           plan_section("Restrictions", planned.restrictions.matches) +
           plan_section("Pods that need a Helm upgrade", difference_lines(planned.pods.found)) +
           plan_section("Not compared", planned.pods.unknown) + decisions_text(planned, detail);
}

std::string planned_text(const ViewerPlan& planned) {
    return plan_section("Effects", planned.harm) + warnings_text(planned.restrictions.warnings) +
           plan_section("Restrictions", planned.restrictions.matches) +
           plan_section("Processes", difference_lines(planned.processes)) +
           plan_section("Not compared", planned.unknown) + contents_text(planned.contents);
}

boost::json::object planned_json(const ViewerPlan& planned) {
    return {
        {"effects", array_of_lines(planned.harm)},
        {"warnings", array_of_lines(planned.restrictions.warnings)},
        {"restrictions", array_of_lines(planned.restrictions.matches)},
        {"differences", differences_json(planned.processes)},
        {"unknown", array_of_lines(planned.unknown)},
        {"contents", contents_json(planned.contents)}
    };
}

std::vector<std::string> bootstrap_notices(const DeploymentPlan& planned) {
    const AppliedTopology departed = departures(planned.hosts.copies.newest, planned.hosts.file);
    PlanLines lines;
    const std::vector<AppliedLink>& applied = planned.hosts.copies.newest.links;
    for (const Pair& pair : planned.topology.pairs) {
        const std::string& name = pair.name.value;
        const auto before = std::ranges::find(applied, name, &AppliedLink::far_pair);
        if (pair.far && std::ranges::count(applied, name, &AppliedLink::pair) > 0 &&
            (before == applied.end() || pair.far->cluster != before->far_standby))
            lines.push_back(concat(
                "Add ",
                pair.far->cluster.value,
                " to bootstrap.servers in the applications of pair ",
                name,
                ", or they may not find it after a failover; see: ",
                SuggestedCommand{"pair client-config", {name}}.text()
            ));
    }
    for (const Pair& pair : planned.topology.pairs)
        for (const Text& cluster : pair.members()) {
            const auto leaves_now = [&cluster](const AppliedProcess& one) {
                return cluster == one.cluster && !one.is_retired;
            };
            if (std::ranges::none_of(departed.processes, leaves_now)) continue;
            lines.push_back(concat(
                "Update bootstrap.servers in the applications of pair ",
                pair.name.value,
                ", because ",
                cluster.value,
                " changes its hosts",
                planned.work.replaced.contains(cluster.value)
                    ? ". Until then, they may not find it after a failover"
                    : "",
                "; see: ",
                SuggestedCommand{"pair client-config", {pair.name.value}}.text()
            ));
        }
    return lines;
}

std::string pending_text(const DeploymentPlan& planned) {
    return plan_section(
        planned.work.needs_second_round ? "Pending until the next plan" : "Pending",
        pending_lines(planned)
    );
}

boost::json::object planned_json(const DeploymentPlan& planned) {
    return {
        {"applied_revision", planned.hosts.copies.newest.revision},
        {"revision", planned.hosts.file.revision},
        {"refusals", array_of_lines(planned.pairs.refusals)},
        {"warnings", array_of_lines(warning_lines(planned))},
        {"restrictions", array_of_lines(planned.restrictions.matches)},
        {"effects", array_of_lines(effect_lines(planned))},
        {"steps", array_of_lines(step_lines(planned))},
        {"pending", array_of_lines(pending_lines(planned))},
        {"skipped_sites", array_of_lines(skipped_lines(planned))},
        {"processes", plan_json(planned.hosts.processes)},
        {"differences", differences_json(planned.pods.found)},
        {"unknown", array_of_lines(planned.pods.unknown)},
        {"access", array_of_lines(planned.access.changes)},
        {"contents", contents_json(planned.contents)},
        {"pairs", pair_changes_json(planned.pairs)}
    };
}

bool is_same_deployment(const DeploymentPlan& confirmed, const DeploymentPlan& now) {
    return confirmed.hosts.file.revision == now.hosts.file.revision &&
           confirmed.work.effects == now.work.effects &&
           reset_lines(confirmed) == reset_lines(now) &&
           decisions_text(confirmed, PlanDetail::kDiff) == decisions_text(now, PlanDetail::kDiff);
}

}  // namespace sealane::topology
