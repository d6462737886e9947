// sealane link preview, skip and resend.

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/question.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/links/written_side.hpp"
#include "topology/verify/record_resend.hpp"
#include "topology/verify/record_skip.hpp"
#include "topology/verify/rule_preview.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <charconv>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::int64_t kPreviewedOffsets = 10;
constexpr std::int64_t kPreviewedOffsetsMax = 100'000;

struct RuleCommand {
    CommandContext context;
    ClusterPool& pool;
    const Link& link;  // between the present primaries, if an end is a pair
    Duration timeout;
};
using RuleCommandBody = Task<Result<ExitCode>> (*)(RuleCommand);

Result<const Link*> link_of_rule_command(const Topology& topology, const Invocation& invocation) {
    SEALANE_TRY(const Link* const link, named_link(topology, invocation.arguments.front()));
    if (link->kind != LinkKind::kAggregate)
        return fail(
            ErrorCode::kInvalidRequest,
            link->name.value + " is not an aggregate link, so it has no record rules"
        );
    if (invocation.arguments.size() > 1 && !link->topics.selects(invocation.arguments[1]))
        return fail(
            ErrorCode::kInvalidRequest,
            link->name.value + " does not replicate " + invocation.arguments[1] +
                "; give the topic's name at the source"
        );
    return link;
}

Task<ExitCode> run_rule_command(RuleCommandBody body, CommandContext context) {
    const auto topology = command_topology(context);
    const auto deadline = command_deadline(context);
    if (!topology || !deadline) co_return refused(!topology ? topology.error() : deadline.error());
    const auto named = link_of_rule_command(*topology, context.invocation);
    if (!named) co_return refused(named.error());
    const Duration timeout = *deadline - context.world.now();
    ClusterPool pool = open_pool(context, *topology);
    const Link link = co_await written_side(pool, **named, *deadline);
    const RuleCommand command{context, pool, link, timeout};
    const auto code = co_await body(command);
    co_await pool.stop();
    co_return code ? *code : refused(code.error());
}

Result<std::optional<std::int64_t>> position_flag(const Invocation& invocation, const char* name) {
    if (!invocation.has(name)) return std::nullopt;
    const std::string text = invocation.text(name);
    const std::int64_t limit = std::string_view(name) == "offset" ? INT64_MAX / 2 : INT32_MAX;
    std::int64_t number = -1;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc() || end != text.data() + text.size() || number < 0 || number > limit)
        return fail(ErrorCode::kInvalidRequest, concat("--", name, " needs a number from 0 on"));
    return number;
}

Result<PreviewChoice> chosen_records(const Invocation& invocation) {
    PreviewChoice choice;
    choice.topic = invocation.arguments[1];
    SEALANE_TRY(const auto partition, position_flag(invocation, "partition"));
    SEALANE_TRY(const auto offset, position_flag(invocation, "offset"));
    if (partition) choice.partition = PartitionId(static_cast<std::int32_t>(*partition));
    if (offset) choice.from = Offset(*offset);
    choice.offsets = invocation.has("last") ? invocation.number("last")
                     : offset               ? 1
                                            : kPreviewedOffsets;
    if (offset && invocation.has("last"))
        return fail(ErrorCode::kInvalidRequest, "give either --offset or --last");
    if (choice.offsets < 1 || choice.offsets > kPreviewedOffsetsMax)
        return fail(
            ErrorCode::kInvalidRequest,
            concat("--last needs a number from 1 to ", kPreviewedOffsetsMax)
        );
    return choice;
}

std::int64_t count_previewed(const RulePreview& preview, PreviewedRecord::Outcome outcome) {
    return std::ranges::count(preview.records, outcome, &PreviewedRecord::outcome);
}

std::string previewed_parts(const kafka::Record& record) {
    const auto text = [](const std::optional<BufferSlice>& part) {
        return part ? printable(part->text()) : std::string("null");
    };
    std::string line = "key=" + text(record.key) + " value=" + text(record.value);
    for (const kafka::RecordHeader& header : record.headers)
        line += " header:" + printable(header.key) + "=" + text(header.value);
    return line;
}

std::string preview_text(const RulePreview& preview, const std::string& topic) {
    using enum PreviewedRecord::Outcome;
    std::string text;
    for (const PreviewedRecord& one : preview.records) {
        text += concat(topic, "-", one.partition.value, " offset ", one.record.offset.value);
        if (one.outcome == kCrosses) text += " crosses: " + previewed_parts(one.record) + "\n";
        if (one.outcome == kWithheld) text += " is withheld\n";
        if (one.outcome == kStops)
            text += " STOPS the link: " + one.why +
                    "\n  at the source: " + previewed_parts(one.record) + "\n";
    }
    text += concat(
        "records that cross: ",
        count_previewed(preview, kCrosses),
        ", are withheld: ",
        count_previewed(preview, kWithheld),
        ", stop the link: ",
        count_previewed(preview, kStops),
        "\n"
    );
    if (!preview.obstacle.empty()) text += "the link STOPS: " + preview.obstacle + "\n";
    if (!preview.has_rules)
        text += "warning: " + topic + " has no record rules, so every record crosses unchanged\n";
    for (const std::string& warning : preview.warnings) text += "warning: " + warning + "\n";
    return text;
}

boost::json::object preview_json(const RulePreview& preview) {
    using enum PreviewedRecord::Outcome;
    const auto text = [](const std::optional<BufferSlice>& part) {
        return part ? boost::json::value(std::string(part->text())) : boost::json::value();
    };
    boost::json::array records;
    for (const PreviewedRecord& one : preview.records) {
        boost::json::object row{
            {"partition", one.partition.value},
            {"offset", one.record.offset.value},
            {"outcome",
             one.outcome == kCrosses ? "crosses"
             : one.outcome == kStops ? "stops"
                                     : "withheld"}
        };
        if (one.outcome == kStops) row["why"] = one.why;
        if (one.outcome != kWithheld) {
            row["key"] = text(one.record.key);
            row["value"] = text(one.record.value);
            boost::json::array headers;
            for (const kafka::RecordHeader& header : one.record.headers)
                headers.push_back(
                    boost::json::object{{"key", header.key}, {"value", text(header.value)}}
                );
            row["headers"] = std::move(headers);
        }
        records.push_back(std::move(row));
    }
    return {
        {"has_rules", preview.has_rules},
        {"obstacle", preview.obstacle},
        {"warnings", boost::json::array(preview.warnings.begin(), preview.warnings.end())},
        {"records", std::move(records)}
    };
}

Task<Result<ExitCode>> preview_command(RuleCommand command) {
    SEALANE_CO_TRY(const PreviewChoice choice, chosen_records(command.context.invocation));
    SEALANE_CO_TRY(
        const RulePreview preview,
        co_await preview_rules(command.pool, command.link, choice, command.timeout)
    );
    if (choice.from && preview.records.empty())
        co_return fail(
            ErrorCode::kNotFound,
            concat(choice.topic, " has no committed record at offset ", choice.from->value)
        );
    if (command.context.invocation.json()) {
        print_json(preview_json(preview));
    } else {
        print(preview_text(preview, choice.topic));
    }
    const bool stops = count_previewed(preview, PreviewedRecord::Outcome::kStops) > 0;
    co_return stops || !preview.obstacle.empty() ? ExitCode::kBadData : ExitCode::kOk;
}

Task<Result<ExitCode>> skip_command(RuleCommand command) {
    SEALANE_CO_TRY(const PreviewChoice choice, chosen_records(command.context.invocation));
    if (!choice.partition || !choice.from)
        co_return fail(
            ErrorCode::kInvalidRequest,
            "give --partition and --offset, as printed by " + SuggestedCommand{"status"}.text()
        );
    const TopicPartition source{choice.topic, *choice.partition};
    SEALANE_CO_CHECK(co_await check_skipped_offset(
        command.pool, command.link, source, *choice.from, command.timeout
    ));
    const std::string record = concat("offset ", choice.from->value, " of ", source.to_string());
    const std::string question = command.link.to.value + " will lack the record at " + record + ".";
    if (const auto declined = co_await confirm(command.context, question)) co_return *declined;
    SEALANE_CO_TRY(
        const LedgeredGap gap,
        co_await skip_record(command.pool, command.link, source, *choice.from, command.timeout)
    );
    if (command.context.invocation.json()) {
        print_json(boost::json::object{
            {"link", command.link.name.value},
            {"source", source.to_string()},
            {"offset", choice.from->value},
            {"detail", gap.detail},
            {"noted_ms", gap.noted.ms}
        });
    } else {
        print(
            "skipped " + record + "; the gap ledger has, from " + utc_text(gap.noted) + ": " +
            gap.detail + "\n"
        );
    }
    co_return ExitCode::kOk;
}

struct ResendColumn {
    std::int64_t ResendCounts::* count;
    const char* key;
    const char* text;
};
constexpr std::array kResendColumns{
    ResendColumn{&ResendCounts::filtered, "filtered", "withheld by the filter"},
    ResendColumn{&ResendCounts::delivered, "delivered", "already at the target"},
    ResendColumn{
        &ResendCounts::superseded,
        "superseded",
        "held back, because newer records of their keys have crossed. A table does not need them, "
        "and --overwrite would replace its newer values"
    },
    ResendColumn{&ResendCounts::undecodable, "undecodable", "still undecodable"},
    ResendColumn{&ResendCounts::missing, "missing", "no longer at the source"},
    ResendColumn{&ResendCounts::deferred, "deferred", "left for the next run, to limit memory"},
    ResendColumn{&ResendCounts::unpassed, "unpassed", "not passed by the link yet; rerun later"},
};

std::string resend_text(const ResendReport& report, const char* sent) {
    std::string text = report.empty() ? "the target lacks no skipped record\n" : "";
    for (const auto& [source, counts] : report) {
        text += concat(source.to_string(), ": ", count_text(counts.sent), " ", sent, "\n");
        for (const ResendColumn& column : kResendColumns)
            if (counts.*column.count > 0)
                text += concat(
                    source.to_string(),
                    ": ",
                    count_text(counts.*column.count),
                    " ",
                    column.text,
                    "\n"
                );
    }
    return text;
}

boost::json::object resend_json(const ResendReport& report) {
    boost::json::array rows;
    for (const auto& [source, counts] : report) {
        boost::json::object row{{"source", source.to_string()}, {"sent", counts.sent}};
        for (const ResendColumn& column : kResendColumns) row[column.key] = counts.*column.count;
        rows.push_back(std::move(row));
    }
    return {{"partitions", std::move(rows)}};
}

Task<Result<ExitCode>> resend_command(RuleCommand command) {
    const Invocation& invocation = command.context.invocation;
    ResendOptions options{std::nullopt, invocation.enabled("overwrite"), command.timeout};
    if (invocation.arguments.size() > 1) options.topic = invocation.arguments[1];
    SEALANE_CO_TRY(ResendReport report, co_await plan_resend(command.pool, command.link, options));
    if (std::ranges::any_of(report, [](const auto& row) { return row.second.settled() > 0; })) {
        note(
            resend_text(report, "to send") +
            "The link is paused while they are sent. If this command is interrupted, run: " +
            SuggestedCommand{"link resume", {command.link.name.value}}.text()
        );
        const std::string question =
            "Sent records arrive after newer ones of other keys. Withheld ones cannot be sent "
            "later.";
        if (const auto declined = co_await confirm(command.context, question)) co_return *declined;
        SEALANE_CO_TRY(report, co_await resend_records(command.pool, command.link, options));
    }
    if (command.context.invocation.json()) {
        print_json(resend_json(report));
    } else {
        print(resend_text(report, "sent"));
    }
    const bool is_complete =
        std::ranges::all_of(report, [](const auto& row) { return row.second.is_complete(); });
    co_return is_complete ? ExitCode::kOk : ExitCode::kObjectiveMissed;
}

}  // namespace

std::vector<CommandSpec> record_rule_commands() {
    return {
        {.words = "link preview",
         .arguments = "LINK TOPIC",
         .summary = "Show what the record rules do with a topic's latest records",
         .details =
             "Applies the rules in the topology file, deployed or not, to the last 10 offsets of "
             "each partition,\n"
             "or to the one at --offset. It reads the source and the hash key, and sends nothing.\n"
             "A record that would stop the link is printed unmasked, and the exit code is 65.",
         .flags = {"topology", "last", "partition", "offset"},
         .arguments_min = 2,
         .arguments_max = 2,
         .body = std::bind_front(run_rule_command, preview_command)},
        {.words = "link skip",
         .arguments = "LINK TOPIC",
         .summary = "Skip the one undecodable record at which a partition has stopped",
         .details = "The mirror adds the record, the reason and your name to the gap ledger, and "
                    "continues.\n"
                    "It skips no other record. The command needs only the target cluster.",
         .flags = {"topology", "partition", "offset", "yes"},
         .arguments_min = 2,
         .arguments_max = 2,
         .body = std::bind_front(run_rule_command, skip_command)},
        {.words = "link resend",
         .arguments = "LINK [TOPIC]",
         .summary = "Send skipped records again after correcting the record rules",
         .details = "Applies the deployed rules to the undecodable records in the gap ledger, and "
                    "appends each to the\n"
                    "target once. It needs both clusters and the hash key, and pauses the link "
                    "meanwhile.\n"
                    "A record is held back if a newer one of its key has crossed. The exit code is "
                    "3 if any record is left.",
         .flags = {"topology", "overwrite", "yes"},
         .arguments_min = 1,
         .arguments_max = 2,
         .body = std::bind_front(run_rule_command, resend_command)},
    };
}

}  // namespace sealane::topology
