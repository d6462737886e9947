// sealane link list, status, verify, pause, resume, renew, waive, promote.

#include "common/kafka/messages/mirror.hpp"
#include "common/link/many_partitions.hpp"
#include "topology/base/text_format.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/monitor/status_command.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/recovery/link_recovery.hpp"
#include "topology/cli/time_flag.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/links/backup_status.hpp"
#include "topology/links/link_source.hpp"
#include "topology/links/link_status.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/model/remote_sites.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/report/link_report.hpp"
#include "topology/verify/verification_report.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

Task<ExitCode> list(CommandContext context) {
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    Table table({"LINK", "KIND", "FROM", "TO", "TOPICS"});
    boost::json::array rows;
    std::vector<Link> links = topology->links;
    for (const BackupLink& backup : topology->backups) links.push_back(shown_as_link(backup));
    for (const Link& link : links) {
        std::string topics;
        for (const Text& pattern : link.topics.include)
            topics += (topics.empty() ? "" : ",") + pattern.value;
        std::string targets;
        boost::json::array target_names;
        for (const Text& target : link.targets()) {
            targets += (targets.empty() ? "" : ",") + target.value;
            target_names.emplace_back(target.value);
        }
        table.row(
            {link.name.value, std::string(name_of(link.kind)), link.from.value, targets, topics}
        );
        rows.push_back(boost::json::object{
            {"link", link.name.value},
            {"kind", std::string(name_of(link.kind))},
            {"from", link.from.value},
            {"to", link.to.value},
            {"or_to", link.or_to ? boost::json::value(link.or_to->value) : boost::json::value()},
            {"targets", std::move(target_names)},
            {"topics", topics}
        });
    }
    if (context.invocation.json()) {
        print_json(boost::json::object{{"links", std::move(rows)}});
    } else {
        print(table.text());
    }
    co_return ExitCode::kOk;
}

// `only` limits the links to those of one pair.
Task<std::vector<const Link*>> links_in_use(ClusterPool& pool, const Pair* only, Instant deadline) {
    std::vector<const Link*> links;
    std::set<const Link*> idle;
    for (const Link& link : pool.topology().links) {
        if (only != nullptr && link.pair != only->name.value) continue;
        links.push_back(&link);
        if (co_await is_idle_link(pool, link, deadline)) idle.insert(&link);
    }
    co_return links_to_verify(pool.topology(), std::move(links), idle);
}

// Removes the links of remote sites that cannot be read, and returns their names.
Task<boost::json::array> skip_remote_links(
    ClusterPool& pool, std::vector<const Link*>& links, Duration timeout
) {
    std::set<std::string> sites;
    for (const Cluster& cluster : pool.topology().clusters)
        if (is_remote_site(pool.topology(), cluster.name.value)) sites.insert(cluster.name.value);
    co_await pool.call(sites, pool.world().now() + timeout);
    const auto is_away = [&](const Text& end) {
        return sites.contains(end.value) && pool.may_be_down(end.value);
    };
    std::map<const Link*, std::string> reasons;
    const auto find_reason = [&](std::size_t i) -> Task<Status> {
        const Link* const link = links[i];
        if (is_away(link->to) || (is_away(link->from) && !can_call_site(pool.topology(), *link))) {
            reasons[link] = "its site is offline or behind NAT";
        } else if (is_away(link->from)) {
            const Status called = co_await check_link_source(pool, *link, timeout);
            if (!called) reasons[link] = called.error().detail();
        }
        co_return Status{};
    };
    constexpr std::size_t kSitesAtOnce = 64;
    (void)co_await client::for_each_index(pool.world(), links.size(), kSitesAtOnce, find_reason);
    boost::json::array skipped;
    std::erase_if(links, [&](const Link* link) {
        if (!reasons.contains(link)) return false;
        print(link->name.value + ": not verified, because " + reasons.at(link) + "\n");
        skipped.emplace_back(link->name.value);
        return true;
    });
    co_return skipped;
}

// One row for each link, and then only the partitions that need a look.
std::string verification_summary(std::vector<LinkVerdict> verdicts) {
    Table table({"LINK", "PARTITIONS", "EQUAL", "DIFFERENT", "BEHIND"});
    std::string notes;
    for (LinkVerdict& verdict : verdicts) {
        table.row(
            {verdict.link,
             count_text(std::ssize(verdict.partitions)),
             count_text(verdict.compared()),
             count_text(verdict.different()),
             count_text(verdict.behind())}
        );
        if (verdict.by_digest() > 0)
            notes += verdict.link + ": " + count_text(verdict.by_digest()) +
                     " offsets were compared by digest; --records reads them\n";
        std::erase_if(verdict.partitions, [](const PartitionVerdict& one) {
            return one.target_exists && one.differences.empty() &&
                   one.different + one.never_replicated + one.only_at_source + one.not_compared +
                           one.undecodable + one.under_earlier_rules ==
                       0;
        });
        if (verdict.partitions.empty())
            notes += ledgered_gaps_text(verdict) + unknown_schemas_text(verdict);
    }
    std::erase_if(verdicts, [](const LinkVerdict& verdict) { return verdict.partitions.empty(); });
    return table.text() + notes + (verdicts.empty() ? "" : "\n" + link_verdicts_text(verdicts));
}

Result<VerifiedTimes> verified_times(const CommandContext& context) {
    VerifiedTimes times;
    SEALANE_TRY(times.since, past_time_flag(context, "since"));
    if (context.invocation.has("until") && context.invocation.text("until") != "end") {
        SEALANE_TRY(times.until, past_time_flag(context, "until"));
    }
    if (times.since && *times.since >= times.until.value_or(context.world.wall()))
        return fail(
            ErrorCode::kBadConfig,
            std::string("--since must be earlier than ") + (times.until ? "--until" : "now") +
                ", as in --since=48h --until=24h"
        );
    return times;
}

Task<ExitCode> verify(CommandContext context) {
    const auto times = verified_times(context);
    if (!times) co_return refused(times.error());
    const auto topology = command_topology(context);
    const auto deadline = command_deadline(context);
    if (!topology || !deadline) co_return refused(!topology ? topology.error() : deadline.error());
    std::vector<const Link*> links;
    std::vector<const Pair*> pairs;
    for (const std::string& name : context.invocation.arguments) {
        if (const Pair* pair = topology->find_pair(name)) {
            pairs.push_back(pair);
            continue;
        }
        const auto link = named_link(*topology, name);
        if (!link) co_return refused(link.error());
        if ((*link)->kind == LinkKind::kGroups)
            co_return refused(
                {ErrorCode::kInvalidRequest,
                 "a groups link has no records to verify; to check its groups, run: " +
                     SuggestedCommand{"drill run", {}, {{"link", name}, {"rehearse"}}}.text()}
            );
        links.push_back(*link);
    }
    Progress progress(context.invocation.enabled("quiet"));
    ClusterPool pool = open_pool(context, *topology);
    const Duration timeout = *deadline - context.world.now();
    boost::json::array skipped;
    if (context.invocation.arguments.empty()) {
        links = co_await links_in_use(pool, nullptr, *deadline);
        skipped = co_await skip_remote_links(pool, links, timeout);
    }
    for (const Pair* pair : pairs) {
        const auto in_use = co_await links_in_use(pool, pair, *deadline);
        links.insert(links.end(), in_use.begin(), in_use.end());
    }
    const auto method =
        context.invocation.enabled("records") ? VerifyBy::kRecords : VerifyBy::kSize;
    const auto verdicts =
        co_await verify_links(pool, links, progress, context.world.now() + timeout, method, *times);
    co_await pool.stop();
    if (!verdicts) co_return refused(verdicts.error());
    if (context.invocation.json()) {
        boost::json::value document = link_verdicts_json(*verdicts);
        if (!skipped.empty()) document.as_object()["skipped_links"] = skipped;
        print_json(document);
    } else {
        print(
            on_terminal() && !context.invocation.enabled("verbose")
                ? verification_summary(*verdicts)
                : link_verdicts_text(*verdicts)
        );
        for (const LinkVerdict& one : *verdicts)
            if (one.not_verified)
                print(one.link + ": not verified: the link is " + *one.not_verified + "\n");
        if (times->since) print("not verified: records before " + utc_text(*times->since) + "\n");
        if (times->until) print("not verified: records since " + utc_text(*times->until) + "\n");
    }
    for (const LinkVerdict& verdict : *verdicts) {
        if (verdict.different() != 0) co_return ExitCode::kBadData;
    }
    for (const LinkVerdict& verdict : *verdicts)
        if (verdict.not_verified) co_return ExitCode::kUnhealthy;
    co_return links.empty() && !skipped.empty() ? ExitCode::kUnreachable : ExitCode::kOk;
}

Task<ExitCode> change(CommandContext context, std::int8_t operation) {
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    const auto link = named_link(*topology, context.invocation.arguments.front());
    if (!link) co_return refused(link.error());
    const auto deadline = command_deadline(context);
    if (!deadline) co_return refused(deadline.error());
    ClusterPool pool = open_pool(context, *topology);
    kafka::AlterMirrorLinkRequest request;
    request.link_name = (*link)->name.value;
    request.operation = operation;
    const auto answer = co_await alter_link(pool, **link, std::move(request), *deadline);
    co_await pool.stop();
    if (!answer) co_return refused(answer.error());
    if (context.invocation.json()) {
        print_json(altered_json(**link, *answer));
    } else {
        print(altered_text(**link, *answer));
    }
    co_return ExitCode::kOk;
}

CommandSpec change_command(std::string words, std::string summary, std::int8_t operation) {
    return {
        .words = std::move(words),
        .arguments = "LINK",
        .summary = std::move(summary),
        .details = "",
        .flags = {"topology"},
        .arguments_min = 1,
        .arguments_max = 1,
        .body = [operation](CommandContext context) { return change(context, operation); }
    };
}

CommandSpec promotion_spec() {
    return {
        .words = "link promote",
        .arguments = "LINK",
        .summary = "Make the target of a replica link writable without fencing the source",
        .details =
            "Both clusters accept writes afterwards, so their logs diverge. The command "
            "refuses if the link has\n"
            "replicated no topic. It reports what the target lacks, as far as the source "
            "or the mirror knows.\n"
            "The exit code is 3 if some topics of the source were never replicated.",
        .flags = {"topology", "yes", "topic"},
        .arguments_min = 1,
        .arguments_max = 1,
        .body = promote_command
    };
}

CommandSpec link_verify_command() {
    return {
        .words = "link verify",
        .arguments = "[LINK | PAIR ...]",
        .summary = "Compare the records of source and target",
        .details =
            "Replica links are compared at equal offsets, and aggregate links through "
            "their exact offset map.\n"
            "A large replica link is compared by the brokers' digests, and read only where "
            "those are not equal.\n"
            "--since and --until each take a time or an age, as in --since=24h.\n"
            "The exit code is 65 if anything differs. Records that the target does not "
            "have yet count as\n"
            "behind, not as different, but the exit code is 10 if their link is BROKEN.\n"
            "--timeout limits only the time without progress.\n"
            "On a terminal, equal partitions are listed only with --verbose.",
        .flags = {"topology", "records", "since", "until"},
        .arguments_min = 0,
        .arguments_max = 100,
        .body = verify
    };
}

}  // namespace

std::vector<CommandSpec> link_commands() {
    std::vector<CommandSpec> commands{
        {.words = "link list",
         .arguments = "",
         .summary = "List the links of the topology",
         .details = "",
         .flags = {"topology"},
         .body = list},
        {.words = "link status",
         .arguments = "[LINK]",
         .summary = "Show the state and replication lag of links",
         .details = "The lag is the number of offsets between the source's log end and the "
                    "target's position. Both\n"
                    "clusters are asked, so a mirror that is down shows as growing lag. A link "
                    "whose lag exceeds its\n"
                    "RPO objective is LAGGING.",
         .flags = {"topology", "link", "watch", "exit-code"},
         .arguments_max = 1,
         .body = show_link_status},
        link_verify_command(),
        change_command(
            "link pause", "Pause replication; the link keeps its positions", kafka::kLinkPause
        ),
        change_command("link resume", "Resume replication after a pause", kafka::kLinkResume),
        {.words = "link waive",
         .arguments = "LINK",
         .summary = "Let the source accept writes without its target while that is off",
         .details = "Applies to links with on_isolation: stop. If the target is only isolated and "
                    "an operator fails\n"
                    "over to it, both clusters will accept writes. The lease applies again when "
                    "the target is back.\n"
                    "The primary of a synchronous pair also stops waiting for its standby, until "
                    "that has caught up.",
         .flags = {"topology", "yes", "down"},
         .arguments_min = 1,
         .arguments_max = 1,
         .body = waive_command},
        {.words = "link renew",
         .arguments = "LINK [TOPIC]",
         .summary = "Continue a link after its source or a topic was replaced",
         .details = "An aggregate link accepts a rebuilt, restored or renamed source, and deleted "
                    "or recreated topics.\n"
                    "The target keeps its records, and each partition resumes after the last "
                    "record that both clusters have.\n"
                    "A replica link needs the name of a recreated TOPIC. It deletes the old copy "
                    "at the target, with its\n"
                    "group offsets, and without --yes only shows what would be deleted.\n"
                    "The command fails unless the link replicates within --timeout, or is paused.",
         .flags = {"topology", "yes", "address-map"},
         .arguments_min = 1,
         .arguments_max = 2,
         .body = renew_command},
        promotion_spec(),
    };
    for (CommandSpec& command : record_rule_commands()) commands.push_back(std::move(command));
    return commands;
}

}  // namespace sealane::topology
