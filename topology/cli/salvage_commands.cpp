// sealane salvage list, read, produce: the records that only the old writer of a link has.

#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/question.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/cluster/record_json.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/links/link_status.hpp"
#include "topology/recovery/salvage.hpp"

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

// Of one link, with what reading it needs.
struct Wreck {
    const CommandContext& context;
    const Link& link;
    client::ClusterClient& old_writer;
    client::ClusterClient& new_writer;
    std::vector<SalvagePart> parts;
    Duration patience{0};
    std::string name;
};
using WreckBody = std::function<Task<Result<ExitCode>>(Wreck&)>;

Task<Result<ExitCode>> look_at_wreck(
    CommandContext context, ClusterPool& pool, const Link& link, WreckBody body
) {
    SEALANE_CO_TRY(const Instant deadline, command_deadline(context));
    SEALANE_CO_TRY(const LinkStatus state, co_await link_state(pool, link, deadline));
    if (state.state != LinkState::kPromoted)
        co_return fail(
            ErrorCode::kInvalidRequest,
            "link " + link.name.value + " is " + std::string(name_of(state.state)) + ": " +
                link.to.value + " gets what " + link.from.value + " has"
        );
    if (state.ends.empty())
        co_return fail(
            ErrorCode::kInvalidRequest,
            "link " + link.name.value +
                " was promoted by an earlier version, which did not keep "
                "where the records of " +
                link.to.value + " begin"
        );
    SEALANE_CO_TRY(const bool follows, co_await follows_target(pool, link, state, deadline));
    if (follows)
        co_return fail(
            ErrorCode::kInvalidRequest,
            link.from.value + " follows " + link.to.value +
                " again; what only it had is in its topics salvage.*"
        );
    SEALANE_CO_TRY(client::ClusterClient* const old_writer, pool.get(link.from.value));
    SEALANE_CO_TRY(client::ClusterClient* const new_writer, pool.get(link.to.value));
    auto parts = co_await find_salvage(*old_writer, *new_writer, state.ends, state.bound, deadline);
    if (!parts) co_return fail(parts.error().in(link.from.value));
    const Duration patience = deadline - context.world.now();
    Wreck wreck{
        context, link, *old_writer, *new_writer, *std::move(parts), patience, wreck_name(state)
    };
    co_return co_await body(wreck);
}

Task<ExitCode> with_wreck(CommandContext context, WreckBody body) {
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    const auto link = named_link(*topology, context.invocation.arguments.front());
    if (!link) co_return refused(link.error());
    ClusterPool pool = open_pool(context, *topology);
    const auto code = co_await look_at_wreck(context, pool, **link, std::move(body));
    co_await pool.stop();
    if (!code) co_return refused(code.error());
    co_return *code;
}

struct Summary {
    std::int64_t records = 0;
    WallTime oldest;
    WallTime newest;
};

Task<Result<Summary>> summary_of(const Wreck& wreck, SalvagePart part) {
    Summary summary;
    const auto count = [&summary](const client::ConsumerRecord& one) {
        const WallTime at = one.record.timestamp;
        summary.oldest = summary.records == 0 ? at : std::min(summary.oldest, at);
        summary.newest = std::max(summary.newest, at);
        ++summary.records;
    };
    SEALANE_CO_CHECK(co_await read_salvage(wreck.old_writer, std::move(part), count, wreck.patience)
    );
    co_return summary;
}

Task<Result<ExitCode>> list(Wreck& wreck) {
    Table table({"PARTITION", "FROM", "TO", "RECORDS", "OLDEST", "NEWEST"});
    boost::json::array rows;
    std::int64_t records = 0;
    for (const SalvagePart& part : wreck.parts) {
        SEALANE_CO_TRY(const Summary summary, co_await summary_of(wreck, part));
        records += summary.records;
        table.row(
            {part.partition.to_string(),
             std::to_string(part.from.value),
             std::to_string(part.to.value - 1),
             count_text(summary.records),
             utc_text(summary.oldest),
             utc_text(summary.newest)}
        );
        rows.push_back(boost::json::object{
            {"topic", part.partition.topic},
            {"partition", part.partition.partition.value},
            {"from", part.from.value},
            {"to", part.to.value},
            {"records", summary.records},
            {"oldest_ms", summary.oldest.ms},
            {"newest_ms", summary.newest.ms}
        });
    }
    if (wreck.context.invocation.json()) {
        print_json(boost::json::object{{"records", records}, {"partitions", std::move(rows)}});
        co_return ExitCode::kOk;
    }
    if (!table.empty()) print(table.text());
    print(
        count_text(records) + " records of " + wreck.link.from.value + " that " +
        wreck.link.to.value + " never got\n"
    );
    co_return ExitCode::kOk;
}

Task<Result<ExitCode>> read(Wreck& wreck) {
    const auto show = [](const client::ConsumerRecord& record) {
        print_json_text(boost::json::serialize(record_json(record)) + "\n");
    };
    for (const SalvagePart& part : wreck.parts)
        SEALANE_CO_CHECK(co_await read_salvage(wreck.old_writer, part, show, wreck.patience));
    co_return ExitCode::kOk;
}

Task<Result<ExitCode>> produce(Wreck& wreck) {
    const std::string& to = wreck.link.to.value;
    std::int64_t offsets = 0;
    for (const SalvagePart& part : wreck.parts) offsets += part.to - part.from;
    note(
        "up to " + count_text(offsets) + " records of " + wreck.link.from.value +
        " are written behind what " + to +
        " has got since. Where the latest value of a key counts, an old one may replace a newer."
    );
    const auto end = co_await confirm(
        wreck.context,
        "Write them to " + to + "?",
        "sealane salvage produce '" + wreck.link.name.value + "' --yes"
    );
    if (end) co_return *end;
    SalvageWriter writer(wreck.old_writer, wreck.new_writer, wreck.name);
    SEALANE_CO_CHECK(co_await writer.join(wreck.context.world.now() + wreck.patience));
    std::int64_t written = 0;
    for (const SalvagePart& part : wreck.parts) {
        SEALANE_CO_TRY(
            const std::int64_t some,
            co_await writer.write(part, part.partition.topic, wreck.patience)
        );
        written += some;
    }
    print(count_text(written) + " records written to " + to + "\n");
    co_return ExitCode::kOk;
}

CommandSpec salvage_command(
    std::string verb, std::string summary, std::string details, WreckBody body
) {
    CommandSpec command{
        .words = "salvage " + std::move(verb),
        .arguments = "LINK",
        .summary = std::move(summary),
        .details = std::move(details),
        .flags = {"topology"},
        .arguments_min = 1,
        .arguments_max = 1,
        .body = [body](CommandContext context) { return with_wreck(context, body); }
    };
    return command;
}

}  // namespace

std::vector<CommandSpec> salvage_commands() {
    std::vector<CommandSpec> commands;
    commands.push_back(salvage_command(
        "list",
        "After a failover: which records only the old source has",
        "They lie at the source, behind where the target took over, and can be read as long as it\n"
        "keeps them.",
        list
    ));
    commands.push_back(salvage_command(
        "read", "Print them, a line of JSON each, as topic consume --output=json does", "", read
    ));
    commands.push_back(salvage_command(
        "produce",
        "Write them into the same partitions of the target",
        "Behind what the target has got since; keys, headers and times stay. Each is written "
        "once,\n"
        "however often the command is typed, also after it broke off.",
        produce
    ));
    commands.back().flags.emplace_back("yes");
    return commands;
}

}  // namespace sealane::topology
