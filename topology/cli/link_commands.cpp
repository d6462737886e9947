// sealane link list, status, verify, pause, resume, renew, switchover, failover,
// promote.

#include "common/kafka/messages/mirror.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/link_recovery.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/links/link_report.hpp"
#include "topology/links/link_status.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/recovery/verification_report.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <algorithm>
#include <iterator>

namespace sealane::topology {
namespace {

using runtime::Task;

Task<ExitCode> list(CommandContext context) {
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    Table table({"LINK", "KIND", "FROM", "TO", "TOPICS"});
    boost::json::array rows;
    for (const Link& link : topology->links) {
        std::string topics;
        for (const Text& pattern : link.topics.include)
            topics += (topics.empty() ? "" : ",") + pattern.value;
        table.row(
            {link.name.value,
             std::string(name_of(link.kind)),
             link.from.value,
             link.or_to ? link.to.value + "," + link.or_to->value : link.to.value,
             topics}
        );
        rows.push_back(boost::json::object{
            {"link", link.name.value},
            {"kind", std::string(name_of(link.kind))},
            {"from", link.from.value},
            {"to", link.to.value},
            {"or_to", link.or_to ? boost::json::value(link.or_to->value) : boost::json::value()},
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

Task<ExitCode> status_once(CommandContext context, const Topology& topology) {
    const auto deadline = command_deadline(context);
    if (!deadline) co_return refused(deadline.error());
    ClusterPool pool = open_pool(context, topology);
    std::vector<const Link*> links;
    for (const Link& link : topology.links) {
        const bool asked =
            !context.invocation.has("link") || context.invocation.text("link") == link.name.value;
        if (asked) links.push_back(&link);
    }
    const auto all = co_await ask_links(pool, std::move(links), *deadline);
    co_await pool.stop();
    if (context.invocation.json()) {
        print_json(link_status_json(all));
    } else {
        print(link_status_text(all));
    }
    bool healthy = true;
    for (const LinkStatus& one : all) healthy = healthy && one.verdict == LinkHealth::kOk;
    co_return healthy || !context.invocation.enabled("exit-code") ? ExitCode::kOk
                                                                  : ExitCode::kUnhealthy;
}

Task<ExitCode> status(CommandContext context) {
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    if (context.invocation.has("link")) {
        const auto link = named_link(*topology, context.invocation.text("link"));
        if (!link) co_return refused(link.error());
    }
    while (true) {
        const ExitCode code = co_await status_once(context, *topology);
        if (!context.invocation.enabled("watch") || context.interrupted()) co_return code;
        co_await context.world.sleep(1s);
        print("\n");
    }
}

// Of a replica link and its reverse link, the idle one has nothing to compare.
Task<std::vector<const Link*>> links_in_use(ClusterPool& pool, Instant deadline) {
    std::vector<const Link*> links;
    for (const Link& link : pool.topology().links) {
        if (link.kind == LinkKind::kReplica && reverse_link(pool.topology(), link) != nullptr) {
            const LinkStatus status = co_await link_status(pool, link, deadline);
            if (status.rests || !status.followed_over.empty()) continue;
        }
        links.push_back(&link);
    }
    co_return links;
}

Task<ExitCode> verify(CommandContext context) {
    const auto topology = command_topology(context);
    const auto deadline = command_deadline(context);
    if (!topology || !deadline) co_return refused(!topology ? topology.error() : deadline.error());
    std::vector<const Link*> links;
    for (const std::string& name : context.invocation.arguments) {
        const auto link = named_link(*topology, name);
        if (!link) co_return refused(link.error());
        links.push_back(*link);
    }
    Progress progress(context.invocation.enabled("quiet"));
    ClusterPool pool = open_pool(context, *topology);
    if (links.empty()) links = co_await links_in_use(pool, *deadline);
    const auto verdicts = co_await verify_links(pool, links, progress, *deadline);
    co_await pool.stop();
    if (!verdicts) co_return refused(verdicts.error());
    if (context.invocation.json()) {
        print_json(link_verdicts_json(*verdicts));
    } else {
        print(link_verdicts_text(*verdicts));
    }
    for (const LinkVerdict& verdict : *verdicts) {
        if (verdict.different() != 0) co_return ExitCode::kBadData;
    }
    co_return ExitCode::kOk;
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

// Those that change which cluster clients write to.
std::vector<CommandSpec> moves() {
    return {
        {.words = "link switchover",
         .arguments = "LINK",
         .summary = "Planned: let clients write at the target of a replica link from now on",
         .details =
             "Writers of the source wait until the target has everything, usually a second or two, "
             "and\n"
             "nothing is lost. Refused unless the link follows closely. It goes on by itself; "
             "typed\n"
             "again, the command watches it end. --abort gives it up while the target is not "
             "open.\n"
             "Where the topology has a link that leads back, the old source then follows over it.",
         .flags = {"topology", "yes", "abort", "force", "other-side-is-off", "delete-stale-copies"},
         .arguments_min = 1,
         .arguments_max = 1,
         .body = switchover_command},
        {.words = "link failover",
         .arguments = "LINK",
         .summary = "The source of a replica link is lost: go on at its target",
         .details =
             "Says what is lost in each partition, in records and seconds, as the mirror knew the\n"
             "source last; asks, or takes --yes; then makes the target writable. A source that "
             "lives is\n"
             "not given up without --force. Typed again after it broke off, it goes on.\n"
             "With the link the other way round (to->from) it gives up a target that was lost "
             "after "
             "it had\n"
             "taken over: clients write to the old source again, from where it was left.\n"
             "With on_isolation: stop it waits for the end of the source's lease, and for the "
             "witness.",
         .flags = {"topology", "yes", "force", "other-side-is-off"},
         .arguments_min = 1,
         .arguments_max = 1,
         .body = failover_command},
        {.words = "link rejoin",
         .arguments = "LINK",
         .summary = "After a move: let the old source follow, only the difference is copied",
         .details = "What only the old source has is kept there in topics salvage.*, then its "
                    "copies are cut\n"
                    "back to where the target took over, and the link that leads back fills them.",
         .flags = {"topology", "yes"},
         .arguments_min = 1,
         .arguments_max = 1,
         .body = rejoin_command},
        {.words = "link promote",
         .arguments = "LINK",
         .summary = "Make the target of a replica link writable; the source stays so too",
         .details = "Refused when the link has carried no topic. Afterwards it says what the "
                    "target lacks, as\n"
                    "far as the source, or else the mirror, can still tell. Exit code 3 when "
                    "topics of the\n"
                    "source were never carried: their writers and readers have nothing to move to.",
         .flags = {"topology", "yes"},
         .arguments_min = 1,
         .arguments_max = 1,
         .body = promote_command},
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
         .arguments = "",
         .summary = "Show state and lag of links, asked from both ends",
         .details =
             "Lag is counted in records from the source's log end to the position that the target\n"
             "continues from, so that a mirror that does not run shows as growing lag.",
         .flags = {"topology", "link", "watch", "exit-code"},
         .body = status},
        {.words = "link verify",
         .arguments = "[LINK ...]",
         .summary = "Compare source and target record by record",
         .details =
             "Replica links compare equal offsets, aggregate links go through the exact offset "
             "map.\n"
             "Exit code 65 when anything differs. Records that the target does not have yet are\n"
             "counted as behind, not as different.",
         .flags = {"topology"},
         .arguments_min = 0,
         .arguments_max = 100,
         .body = verify},
        change_command(
            "link pause", "Stop carrying records; positions are kept", kafka::kLinkPause
        ),
        change_command(
            "link resume", "Carry records again after a pause or a mended cause", kafka::kLinkResume
        ),
        {.words = "link waive",
         .arguments = "LINK",
         .summary = "The target is off: let clients of the source write without a lease",
         .details =
             "For links with on_isolation: stop. The lease holds again when the target is back.",
         .flags = {"topology", "yes"},
         .arguments_min = 1,
         .arguments_max = 1,
         .body = waive_command},
        {.words = "link renew",
         .arguments = "LINK TOPIC",
         .summary = "Carry a topic anew that was deleted and made again at the source",
         .details =
             "A link never mixes two topics that had one name. A replica's old copy is deleted at "
             "the\n"
             "target, with the offsets that groups have there; an aggregate keeps what it has, and "
             "the\n"
             "new topic's records follow. Without --yes it only says what would be given up.",
         .flags = {"topology", "yes"},
         .arguments_min = 2,
         .arguments_max = 2,
         .body = renew_command},
    };
    std::ranges::move(moves(), std::back_inserter(commands));
    return commands;
}

}  // namespace sealane::topology
