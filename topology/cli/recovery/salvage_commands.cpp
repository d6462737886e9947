// sealane salvage list, read, produce: the records that a failover left behind.

#include "common/base/printable.hpp"
#include "common/config/scalar.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/question.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/cluster/record_json.hpp"
#include "topology/cluster/start_place.hpp"
#include "topology/judge/failed_requests.hpp"
#include "topology/links/site_progress.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/recovery/salvage_replay.hpp"

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

struct SalvageCall {
    const CommandContext& context;
    ClusterPool& pool;
    SalvageCatalog catalog;
    SalvageFilter filter;
    Duration patience{0};
};
using SalvageBody = std::function<Task<Result<ExitCode>>(SalvageCall&)>;

Status read_salvage_bound(
    const std::string& flag,
    const std::string& text,
    std::optional<Offset>& offset,
    std::optional<WallTime>& time
) {
    using Kind = client::StartAt::Kind;
    const auto place = parse_start(text);
    if (!place)
        return fail(
            ErrorCode::kBadConfig,
            "--" + flag + " is an offset or a time such as 2026-12-01T08:00Z, not '" + text + "'"
        );
    if (place->kind == Kind::kTimestamp) time = place->timestamp;
    if (place->kind == Kind::kOffset) offset = place->offset;
    if (place->kind == Kind::kEarliest) offset = Offset(0);
    if (place->kind == Kind::kLatest) offset = Offset(INT64_MAX);
    return {};
}

Result<SalvageFilter> salvage_filter(const Invocation& invocation) {
    SalvageFilter filter;
    for (const std::string& topic : invocation.list("topic")) filter.topics.insert(topic);
    for (const std::string& text : invocation.list("partition")) {
        const auto index = config::parse_int(text);
        if (!index || *index < 0 || *index > INT32_MAX)
            return fail(ErrorCode::kBadConfig, "--partition is a number from 0 on, not " + text);
        filter.partitions.emplace(static_cast<std::int32_t>(*index));
    }
    SEALANE_CHECK(read_salvage_bound(
        "offset",
        invocation.has("offset") ? invocation.text("offset") : "beginning",
        filter.from_offset,
        filter.from_time
    ));
    SEALANE_CHECK(read_salvage_bound(
        "until",
        invocation.has("until") ? invocation.text("until") : "end",
        filter.until_offset,
        filter.until_time
    ));
    const bool empty =
        (filter.from_time && filter.until_time && filter.from_time >= filter.until_time) ||
        (filter.from_offset && filter.until_offset && filter.from_offset >= filter.until_offset);
    if (empty) return fail(ErrorCode::kBadConfig, "--until must be after --offset");
    return filter;
}

// Both directions store their salvage in the same topics, which an operator deletes afterwards.
Task<void> note_reverse_salvage(
    ClusterPool& pool, const Link& link, SalvageFilter filter, Duration patience
) {
    const Link* const reverse = reverse_link(pool.topology(), link);
    if (reverse == nullptr) co_return;
    const auto catalog = co_await read_salvage_catalog(pool, *reverse, std::move(filter), patience);
    if (catalog && catalog->tails.empty()) co_return;
    note(
        std::string("The reverse link ") + (catalog ? "has" : "may have") +
        " salvage of its own; see: " +
        SuggestedCommand{"salvage list", {reverse->name.value}}.text()
    );
}

// A far standby that is down does not keep the near clusters' salvage from being used.
Task<Result<std::vector<SalvageCatalog>>> far_catalogs(
    ClusterPool& pool, const Pair& pair, SalvageFilter filter, Duration patience
) {
    std::vector<SalvageCatalog> catalogs;
    if (!pair.far) co_return catalogs;
    const FarStandby& far = *pair.far;
    co_await pool.call({far.cluster.value}, pool.world().now() + patience);
    if (const Error* const silent = pool.silent(far.cluster.value)) {
        note(
            "warning: " + far.cluster.value + " " + failed_contact_text(*silent) +
            ", so any salvage of its links is left out"
        );
        co_return catalogs;
    }
    for (const Text& name : {far.link, far.failback_links[0], far.failback_links[1]}) {
        const Link& link = *pool.topology().find_link(name.value);
        if (pool.silent(link.to.value) != nullptr) continue;  // the near links' salvage names it
        SEALANE_CO_TRY(auto catalog, co_await read_salvage_catalog(pool, link, filter, patience));
        catalogs.push_back(std::move(catalog));
    }
    co_return catalogs;
}

// A pair stands for those of its links that have salvage. If none has any, it stands for the one
// that leads to its near primary.
Task<Result<std::vector<SalvageCatalog>>> named_catalogs(
    ClusterPool& pool, std::string name, SalvageFilter filter, Duration patience
) {
    const Topology& topology = pool.topology();
    const Pair* const pair =
        topology.find_link(name) == nullptr ? topology.find_pair(name) : nullptr;
    std::vector<SalvageCatalog> catalogs;
    if (pair == nullptr) {
        SEALANE_CO_TRY(const Link* const link, named_link(topology, name));
        SEALANE_CO_TRY(auto catalog, co_await read_salvage_catalog(pool, *link, filter, patience));
        co_await note_reverse_salvage(pool, *link, filter, patience);
        if (!catalog.has_moved)
            co_return fail(
                ErrorCode::kInvalidRequest,
                "link " + name + " has never failed over, so it has no salvage"
            );
        catalogs.push_back(std::move(catalog));
        co_return catalogs;
    }
    for (const Text& direction : pair->links) {
        const Link& link = *topology.find_link(direction.value);
        SEALANE_CO_TRY(auto catalog, co_await read_salvage_catalog(pool, link, filter, patience));
        catalogs.push_back(std::move(catalog));
    }
    const auto is_empty = [](const SalvageCatalog& one) {
        return one.tails.empty() && one.notes.empty();
    };
    SEALANE_CO_TRY(auto across, co_await far_catalogs(pool, *pair, filter, patience));
    std::erase_if(across, is_empty);
    if (across.empty() && std::ranges::all_of(catalogs, is_empty)) {
        const bool leads_to_primary = catalogs.back().primary == catalogs.back().link.to.value;
        catalogs.erase(catalogs.begin() + (leads_to_primary && catalogs.back().has_moved ? 0 : 1));
    } else {
        std::erase_if(catalogs, is_empty);
        std::ranges::move(across, std::back_inserter(catalogs));
    }
    co_return catalogs;
}

Task<Result<ExitCode>> open_named_salvage(
    CommandContext context, ClusterPool& pool, SalvageBody body
) {
    SEALANE_CO_TRY(const Instant deadline, command_deadline(context));
    SEALANE_CO_TRY(const SalvageFilter filter, salvage_filter(context.invocation));
    const Duration patience = deadline - context.world.now();
    SEALANE_CO_TRY(
        auto catalogs,
        co_await named_catalogs(pool, context.invocation.arguments.front(), filter, patience)
    );
    ExitCode code = ExitCode::kOk;
    for (SalvageCatalog& catalog : catalogs) {
        // The same records may just have been produced from an earlier one.
        if (!catalog.link.far_pair.empty() && &catalog != &catalogs.front()) {
            const Link& link = *pool.topology().find_link(catalog.link.name.value);
            SEALANE_CO_TRY(catalog, co_await read_salvage_catalog(pool, link, filter, patience));
        }
        if (catalogs.size() > 1) note("Salvage of link " + catalog.link.name.value + ":");
        for (const std::string& line : catalog.notes) note(line);
        for (const std::string& topic : filter.topics) {
            const auto is_of_topic = [&topic](const SalvageTail& tail) {
                return tail.part.partition.topic == topic;
            };
            if (std::ranges::none_of(catalog.tails, is_of_topic))
                note("link " + catalog.link.name.value + " has no salvage of topic " + topic);
        }
        SalvageCall call{context, pool, std::move(catalog), filter, patience};
        SEALANE_CO_TRY(const ExitCode one, co_await body(call));
        if (one != ExitCode::kOk) code = one;
    }
    co_return code;
}

Task<ExitCode> with_salvage(CommandContext context, SalvageBody body) {
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    ClusterPool pool = open_pool(context, *topology);
    const auto code = co_await open_named_salvage(context, pool, std::move(body));
    co_await pool.stop();
    if (!code) co_return refused(code.error());
    co_return *code;
}

boost::json::object tail_json(const SalvageTail& tail, const TailSummary& summary, bool knows) {
    return {
        {"topic", tail.part.partition.topic},
        {"partition", tail.part.partition.partition.value},
        {"from", tail.part.from.value},
        {"to", tail.part.to.value},
        {"records", summary.records},
        {"oldest_ms", summary.oldest.ms},
        {"newest_ms", summary.newest.ms},
        {"produced", knows ? boost::json::value(summary.produced) : boost::json::value()},
        {"authority_epoch", tail.authority_epoch},
        {"cluster", tail.cluster},
        {"stored_in", tail.stored_in()}
    };
}

// A produced record has a new origin, so no link recognizes a copy that took another path.
void warn_of_other_paths(const SalvageCall& call) {
    const std::string cluster = call.catalog.primary.value_or(call.catalog.link.to.value);
    const auto is_aggregated = [](const SiteRoute& route) {
        return route.links.back()->kind == LinkKind::kAggregate;
    };
    std::set<std::string> topics;
    for (const SalvageTail& tail : call.catalog.tails) topics.insert(tail.part.partition.topic);
    for (const std::string& topic : topics) {
        const auto routes = routes_into(call.pool.topology(), cluster, topic);
        if (routes && std::ranges::any_of(*routes, is_aggregated)) {
            note(
                "Aggregate links can write to " + topic +
                ". If a later tier has received these records, " +
                "producing them duplicates them there. To see which clusters have them, run: " +
                SuggestedCommand{"topic origins", {topic}, {{"cluster", cluster}}}.text()
            );
            continue;
        }
        for (const Link& link : call.pool.topology().links)
            if (link.kind == LinkKind::kAggregate && link.topics.selects(topic) &&
                std::ranges::count(link.sources(), cluster, &Text::value) > 0)
                note(
                    "Link " + link.name.value + " may have replicated these records of " + topic +
                    " before the failover. Producing them then duplicates them at " +
                    link.to.value + "."
                );
    }
}

void warn_of_resent_records(const SalvageCall& call) {
    const Link& link = call.catalog.link;
    std::string text =
        "Producers send unacknowledged records again, so the primary may already have some of "
        "these.";
    if (!link.synchronous.include.empty()) text += " That is likely if the pair was in sync.";
    note(text + " Producing such records duplicates them.");
    warn_of_other_paths(call);
}

Task<Result<ExitCode>> list_salvage(SalvageCall& call) {
    const SalvageCatalog& catalog = call.catalog;
    const Link& link = catalog.link;
    Table table(
        {"PARTITION", "FROM", "TO", "RECORDS", "OLDEST", "NEWEST", "PRODUCED", "EPOCH", "STORED IN"}
    );
    boost::json::array rows;
    std::int64_t at_source = 0;
    std::int64_t at_target = 0;
    SEALANE_CO_TRY(
        const auto summaries,
        co_await summarize_tails(call.pool, catalog, call.filter, call.patience)
    );
    for (std::size_t i = 0; i < summaries.size(); ++i) {
        const SalvageTail& tail = catalog.tails[i];
        const TailSummary& summary = summaries[i];
        if (summary.records == 0) continue;
        (tail.cluster == link.from.value ? at_source : at_target) += summary.records;
        table.row(
            {tail.part.partition.to_string(),
             std::to_string(tail.part.from.value),
             std::to_string(tail.part.to.value - 1),
             count_text(summary.records),
             utc_text(summary.oldest),
             utc_text(summary.newest),
             catalog.silent_target ? "unknown" : count_text(summary.produced),
             std::to_string(tail.authority_epoch),
             tail.cluster + "/" + tail.stored_in()}
        );
        rows.push_back(tail_json(tail, summary, !catalog.silent_target));
    }
    if (catalog.silent_target)
        note("only " + link.from.value + " was asked: " + catalog.silent_target->to_string());
    if (call.context.invocation.json()) {
        print_json(
            boost::json::object{{"records", at_source + at_target}, {"partitions", std::move(rows)}}
        );
        co_return ExitCode::kOk;
    }
    if (!table.empty()) print(table.text());
    const auto total = [](std::int64_t records, const Text& holder, const Text& other) {
        print(
            count_text(records) + " records of " + holder.value + " that " + other.value +
            " never got\n"
        );
    };
    if (at_source > 0 || at_target == 0) total(at_source, link.from, link.to);
    if (at_target > 0) total(at_target, link.to, link.from);
    if (at_source + at_target > 0) warn_of_resent_records(call);
    co_return ExitCode::kOk;
}

Task<Result<ExitCode>> print_salvage(SalvageCall& call) {
    begin_json_lines();
    const auto show = [&call](const client::ConsumerRecord& record) -> Status {
        if (call.context.interrupted()) return fail(Error::stopped());
        if (call.filter.selects(record.record))
            print_json_text(boost::json::serialize(record_json(record)) + "\n");
        return {};
    };
    for (const SalvageTail& tail : call.catalog.tails)
        SEALANE_CO_CHECK(co_await read_tail(call.pool, call.catalog, tail, show, call.patience));
    co_return ExitCode::kOk;
}

// A line for each reason why records of a partition are not written.
std::string left_out_text(const Replay& replay) {
    const std::string& primary = replay.primary;
    std::string text;
    for (const TailReplay& tail : replay.tails) {
        const auto line = [&](std::int64_t records, const std::string& why) {
            if (records > 0)
                text += tail.partition.to_string() + ": " + count_text(records) +
                        " records left out: " + why + "\n";
        };
        line(
            tail.without_destination,
            (tail.destination == ReplayDestination::kDeleted
                 ? "the topic was deleted. Create it at " + primary
                 : primary + " does not have this partition. Create or grow the topic there") +
                " and rerun to write them"
        );
        line(tail.newer_value, "their keys have a newer value or tombstone at " + primary);
        line(tail.maybe_deleted, "their keys may have been deleted at " + primary + " since");
        std::string keys;
        for (const std::string& key : tail.left_out_keys)
            keys += (keys.empty() ? "  keys such as " : ", ") + printable(key.substr(0, 40));
        if (!keys.empty())
            text += keys + "; --overwrite writes the old values over the newer ones\n";
    }
    return text;
}

boost::json::object replay_json(const Replay& replay) {
    boost::json::array rows;
    for (const TailReplay& tail : replay.tails)
        rows.push_back(boost::json::object{
            {"topic", tail.partition.topic},
            {"partition", tail.partition.partition.value},
            {"authority_epoch", tail.authority_epoch},
            {"written", tail.written},
            {"produced_before", tail.produced_before},
            {"newer_value", tail.newer_value},
            {"maybe_deleted", tail.maybe_deleted},
            {"without_destination", tail.without_destination}
        });
    return {
        {"cluster", replay.primary},
        {"written", replay.total(&TailReplay::written)},
        {"partitions", std::move(rows)}
    };
}

// The command as it was typed, so that a script gets the same selection.
Task<Result<ExitCode>> produce_salvage(SalvageCall& call) {
    const CommandContext& context = call.context;
    const ReplayOptions options{
        call.filter,
        context.invocation.enabled("overwrite"),
        context.invocation.enabled("force"),
        call.patience
    };
    std::set<std::string> holders;
    for (const SalvageTail& tail : call.catalog.tails) holders.insert(tail.cluster);
    for (const std::string& holder : holders)
        if (call.pool.topology().find_cluster(holder)->kind == ClusterKind::kKafka)
            note(
                holder +
                " is Apache Kafka, which keeps the originals in its logs, so it will have each "
                "produced record twice."
            );
    if (!context.invocation.enabled("yes")) {
        SEALANE_CO_TRY(
            const Replay plan,
            co_await plan_replay(context.operation(), call.pool, call.catalog, options)
        );
        if (const std::int64_t records = plan.total(&TailReplay::written); records > 0) {
            note(
                left_out_text(plan) + count_text(records) + " records will be appended to their " +
                "partitions at " + plan.primary +
                ", after the records written since the failover." +
                (options.overwrite ? " In compacted topics they replace newer values." : "")
            );
            warn_of_resent_records(call);
            const auto end = co_await confirm(context, "Write them to " + plan.primary + "?");
            if (end) co_return *end;
        }
    }
    SEALANE_CO_TRY(
        const Replay done,
        co_await run_replay(context.operation(), call.pool, call.catalog, options)
    );
    if (context.invocation.enabled("yes") && done.total(&TailReplay::written) > 0)
        warn_of_other_paths(call);
    const std::int64_t before = done.total(&TailReplay::produced_before);
    if (context.invocation.json()) {
        print_json(replay_json(done));
    } else {
        print(
            left_out_text(done) + count_text(done.total(&TailReplay::written)) +
            " records written to " + done.primary +
            (before > 0 ? "; " + count_text(before) + " were written before\n" : "\n")
        );
    }
    // Deleting a topic gives its records up, unless the operator asks for them by name.
    const auto is_unfinished = [&call](const TailReplay& tail) {
        return tail.destination == ReplayDestination::kNeverCreated ||
               (tail.destination == ReplayDestination::kDeleted && !call.filter.topics.empty());
    };
    co_return std::ranges::any_of(done.tails, is_unfinished) ? ExitCode::kFailed : ExitCode::kOk;
}

CommandSpec salvage_command(
    std::string verb, std::string summary, std::string details, SalvageBody body
) {
    CommandSpec command{
        .words = "salvage " + std::move(verb),
        .arguments = "LINK | PAIR",
        .summary = std::move(summary),
        .details = std::move(details),
        .flags = {"topology", "topic", "partition", "offset", "until"},
        .arguments_min = 1,
        .arguments_max = 1,
        .body = [body](CommandContext context) { return with_salvage(context, body); }
    };
    return command;
}

}  // namespace

std::vector<CommandSpec> salvage_commands() {
    std::vector<CommandSpec> commands;
    commands.push_back(salvage_command(
        "list",
        "List the records that a link's failovers left behind",
        "The old primary stored these records, acknowledged or not, and the new one never got "
        "them.\nThey are "
        "listed before and after a rejoin, with the offsets that they had at the old "
        "primary.\n--offset "
        "and --until take such an offset, or a time that is compared with each record's timestamp.",
        list_salvage
    ));
    commands.push_back(salvage_command(
        "read",
        "Print the salvaged records as lines of JSON",
        "The format is that of `topic consume --output=json`. Records are selected as in `salvage "
        "list`.",
        print_salvage
    ));
    commands.push_back(salvage_command(
        "produce",
        "Append the salvaged records to their partitions at the current primary",
        "Keys, headers and create times are preserved. Each record is written once, however often "
        "the\n"
        "command is rerun and whatever it selects. In a compacted topic, a record is left out if "
        "its\n"
        "key has a newer value or tombstone. Exit code 1 means that a partition has to be created\n"
        "first. --force writes while the standby is down, and duplicates what was produced there.",
        produce_salvage
    ));
    for (const char* flag : {"overwrite", "force", "yes"}) commands.back().flags.emplace_back(flag);
    return commands;
}

}  // namespace sealane::topology
