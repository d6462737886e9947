#include "topology/cli/recovery/drill_plan.hpp"

#include "common/base/version.hpp"
#include "common/client/committed_offsets.hpp"
#include "common/config/scalar.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/pair_session.hpp"
#include "topology/deploy/certificates/certificate_names.hpp"
#include "topology/drill/drill_run.hpp"
#include "topology/links/pair_status.hpp"
#include "topology/links/who_asks.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

constexpr ResponseTimeout kFindDrilledLink{20s};

// Null: a link is drilled through the ordinary listeners.
Result<const Pair*> drilled_pair(const Topology& topology, const Invocation& invocation) {
    if (invocation.has("pair") && invocation.has("link"))
        return fail(ErrorCode::kBadConfig, "choose one of --pair and --link");
    if (invocation.has("pair")) return named_pair(topology, invocation.text("pair"));
    if (invocation.has("link")) {
        const Link* const link = topology.find_link(invocation.text("link"));
        return link == nullptr ? nullptr : topology.find_pair(link->far_pair);
    }
    if (!topology.drills.empty()) {
        const Link* const link = topology.find_link(topology.drills.front().link.value);
        return link == nullptr ? nullptr : topology.find_pair(link->common_pair());
    }
    const bool has_other_replicas = std::ranges::any_of(topology.links, [](const Link& link) {
        return link.kind == LinkKind::kReplica && link.common_pair().empty();
    });
    return topology.pairs.size() == 1 && !has_other_replicas ? &topology.pairs.front() : nullptr;
}

// Empty if the command line leaves the choice to the drill.
std::string asked_standby(const Topology& topology, const Invocation& invocation) {
    if (invocation.has("standby")) return invocation.text("standby");
    const Link* const link = topology.find_link(invocation.text("link"));
    return link != nullptr && !link->far_pair.empty()
               ? topology.find_pair(link->far_pair)->far->cluster.value
               : "";
}

// The link of an open drill, which may have moved the pair already; else the one from the primary.
runtime::Task<Result<const Link*>> drilled_link_of(
    ClusterPool& pool, const Pair& pair, std::string asked, DrillPurpose purpose
) {
    if (!asked.empty() && !pair.index_of(asked))
        co_return fail(
            ErrorCode::kBadConfig, asked + " is not a member of pair " + pair.name.value
        );
    const Instant deadline = pool.world().now() + kFindDrilledLink;
    const PairDirection direction = co_await pair_direction(pool, pair, deadline);
    std::vector<Text> names(pair.links.begin(), pair.links.end());
    if (pair.far) names.push_back(pair.far->link);
    for (const Text& name : names) {
        const Link* const link = pool.topology().find_link(name.value);
        const auto standby = pool.get(link->to.value);
        if (!standby || pool.silent(link->to.value) != nullptr) continue;
        const auto open = co_await find_open_drill(**standby, name.value, deadline);
        if (open && open->has_value()) co_return link;
    }
    // Only the far standby knows of a drill there, which may have stopped the pair's writes.
    if (purpose == DrillPurpose::kAbort && pair.far &&
        pool.silent(pair.far->cluster.value) != nullptr)
        co_return pool.topology().find_link(pair.far->link.value);
    if (pair.index_of(asked) == direction.primary)
        co_return fail(
            ErrorCode::kInvalidRequest,
            asked + " is the " + (direction.far_writes ? "near " : "") + "primary of pair " +
                pair.name.value + "; name a standby"
        );
    const bool is_far = pair.index_of(asked) == kFarMember;
    co_return pool.topology().find_link(names.at(is_far ? kFarMember : direction.primary).value);
}

Result<const Link*> chosen_replica_link(
    const Topology& topology, const Invocation& invocation, bool in_demo
) {
    std::string name = invocation.text("link");
    if (name.empty() && !topology.drills.empty()) name = topology.drills.front().link.value;
    std::string replicas;
    const Link* only = nullptr;
    for (const Link& link : topology.links) {
        if (link.kind != LinkKind::kReplica) continue;
        if (link.name.value == name) return &link;
        if (only == nullptr) only = &link;
        replicas += (replicas.empty() ? "'" : ", '") + link.name.value + "'";
    }
    if (only == nullptr)
        return fail(ErrorCode::kBadConfig, "the topology has no replica link to drill");
    if (!name.empty())
        return fail(
            ErrorCode::kBadConfig, "no replica link '" + name + "'; the topology has " + replicas
        );
    if (replicas.contains(',') && !in_demo)
        return fail(
            ErrorCode::kBadConfig,
            "which link? --link=NAME, one of " + replicas +
                (topology.pairs.empty() ? "" : "; or a pair: --pair=NAME")
        );
    return only;
}

std::string presented_principal(const Topology& topology, const std::string& name) {
    const Cluster* const cluster = topology.find_cluster(name);
    if (cluster == nullptr) return "unknown";
    const auto options = client_options(topology, *cluster);
    if (!options) return "unknown";
    if (!options->tls) return "User:ANONYMOUS";
    const auto chain = certificates_of_file(options->tls->certificate_file);
    return chain ? chain->front().principal() : "unknown";
}

}  // namespace

std::string probe_prefix(const Link& link) {
    if (!link.far_pair.empty()) return "drill." + link.far_pair + ".far.";
    return link.pair.empty() ? "drill." : "drill." + link.pair + ".";
}

DeploymentKind deployment_of(const Invocation& invocation) {
    return invocation.has("topology") ? DeploymentKind::kOnHosts : DeploymentKind::kDemo;
}

runtime::Task<Result<const Link*>> drilled_link(
    ClusterPool& pool, const Invocation& invocation, bool in_demo, DrillPurpose purpose
) {
    SEALANE_CO_TRY(const Pair* const pair, drilled_pair(pool.topology(), invocation));
    if (pair != nullptr)
        co_return co_await drilled_link_of(
            pool, *pair, asked_standby(pool.topology(), invocation), purpose
        );
    if (invocation.has("standby"))
        co_return fail(
            ErrorCode::kBadConfig, "--standby names a member of a pair, so name the pair too"
        );
    co_return chosen_replica_link(pool.topology(), invocation, in_demo);
}

Status check_drilled_standby(
    const Topology& topology, const Invocation& invocation, const Link& link
) {
    const std::string asked = asked_standby(topology, invocation);
    const bool is_far = !link.far_pair.empty();
    if (is_far && invocation.enabled("failover") && !invocation.enabled("probes-only") &&
        link.to == asked)
        return fail(
            ErrorCode::kBadConfig,
            "a drill does not stop both near clusters; to drill a far standby, use --switchover, "
            "or add --probes-only"
        );
    if (asked.empty() ? !is_far : link.to == asked) return {};
    const std::string& pair = link.common_pair();
    return fail(
        ErrorCode::kInvalidRequest,
        "a drill of pair " + pair + " has not ended: rerun it with --standby=" + link.to.value +
            ", or abort it: " + drill_abort_command(link.name.value, pair).text()
    );
}

DrillPlan name_drill(const CommandContext& context, const Topology& topology, const Link& link) {
    DrillPlan plan;
    plan.link = link.name.value;
    plan.primary = link.from.value;
    plan.standby = link.to.value;
    plan.subject = link.common_pair().empty() ? plan.link : link.common_pair();
    plan.standby_is_far = !link.far_pair.empty();
    plan.by = who_sits_here();
    plan.principal = presented_principal(topology, plan.standby);
    plan.version = release_version();
    if (!context.commit.empty()) plan.version += " (" + std::string(context.commit) + ")";
    plan.probes.topic = probe_prefix(link) + std::to_string(context.world.wall().ms);
    return plan;
}

Result<DrillPlan> plan_drill(
    const CommandContext& context, const Topology& topology, const Link& link
) {
    DrillPlan plan = name_drill(context, topology, link);
    plan.objectives = link.objectives;
    plan.detection.silence = link.detection;
    plan.lease = link.lease.value_or(Duration(0));
    SEALANE_TRY(const Pair* const pair, drilled_pair(topology, context.invocation));
    if (pair != nullptr) plan.pair = pair->name.value;
    if (pair != nullptr && plan.standby_is_far && !plan.objectives.rto)
        plan.objectives.rto = topology.find_link(pair->links[0].value)->objectives.rto;
    plan.pair_is_automatic = pair != nullptr && pair->automatic_failover && !plan.standby_is_far;
    for (const Drill& drill : topology.drills) {
        const Link* const listed = topology.find_link(drill.link.value);
        const bool is_of_pair =
            pair != nullptr && listed != nullptr && listed->common_pair() == plan.pair;
        if (listed != &link && !is_of_pair) continue;
        plan.probes.records_per_second = drill.records_per_second;
        plan.probes.record_bytes = static_cast<std::size_t>(drill.record_bytes);
        plan.probes.partitions = drill.probe_partitions;
        plan.baseline = drill.baseline;
        plan.after = drill.after;
    }
    if (context.invocation.has("rate"))
        plan.probes.records_per_second = context.invocation.number("rate");
    if (plan.probes.records_per_second < 1 || plan.probes.records_per_second > 100'000) {
        const std::string setting =
            context.invocation.has("rate") ? "--rate" : "records_per_second in drills";
        return fail(ErrorCode::kBadConfig, setting + " must be 1 to 100000 records a second");
    }
    if (context.invocation.has("baseline")) {
        SEALANE_TRY(plan.baseline, config::parse_duration(context.invocation.text("baseline")));
    }
    const std::string prefix = probe_prefix(link);
    const std::string subject =
        link.common_pair().empty() ? "link " + plan.link : "pair " + link.common_pair();
    if (!link.topics.selects(plan.probes.topic)) {
        return fail(
            ErrorCode::kBadConfig,
            subject + " does not replicate topics named " + prefix +
                "*; add that pattern to its topics"
        );
    }
    if (pair != nullptr && !pair->groups.selects(plan.probes.group()))
        return fail(
            ErrorCode::kBadConfig,
            subject + " does not admit groups named " + prefix + "*; add that pattern to its groups"
        );
    return plan;
}

runtime::Task<Status> check_probe_group(
    ClusterPool& pool, const Link& link, const DrillPlan& plan, Instant deadline
) {
    if (!plan.pair.empty()) co_return Status{};
    const std::string group = plan.probes.group();
    std::string refusing;
    for (const std::string* const name : {&plan.primary, &plan.standby}) {
        SEALANE_CO_TRY(client::ClusterClient* const cluster, pool.get(*name));
        const auto offsets =
            co_await client::fetch_committed(*cluster, group, std::nullopt, deadline);
        if (!offsets && offsets.error().code() == ErrorCode::kGroupAuthorizationFailed)
            refusing += (refusing.empty() ? "" : " and ") + *name;
    }
    if (refusing.empty()) co_return Status{};
    const std::string prefix = probe_prefix(link);
    std::string text =
        "the ACLs of " + refusing +
        " deny the probes their consumer group; allow Read on groups with the prefix '" + prefix +
        "' for the user that sealane logs in as";
    if (!link.groups.selects(group))
        text += ", and add " + prefix + "* to the groups of link " + plan.link;
    co_return fail(ErrorCode::kBadConfig, std::move(text));
}

}  // namespace sealane::topology
