// sealane backup restore, drill: the backup commands that work on a cluster.

#include "common/backup/pair_backup.hpp"
#include "common/backup/restore.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/config/scalar.hpp"
#include "topology/backup/backup_drill.hpp"
#include "topology/cli/backup_store.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/question.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

namespace sealane::topology {
namespace {

using backup::point_time_text;
using runtime::Task;

// Smaller numbers are more likely a duration without its unit, or seconds.
constexpr std::int64_t kEarliestEpochMilliseconds = 1'000'000'000'000;

// "10m", or several parts such as "1h30m".
std::optional<std::int64_t> milliseconds_in_duration(std::string_view text) {
    constexpr std::string_view kNumber = "0123456789.";
    std::int64_t sum = 0;
    do {
        const std::size_t end =
            std::min(text.find_first_of(kNumber, text.find_first_not_of(kNumber)), text.size());
        const auto part = config::parse_duration(text.substr(0, end));
        if (!part || *part < 0ms) return std::nullopt;
        sum += to_ms(*part);
        text.remove_prefix(end);
    } while (!text.empty());
    return sum;
}

Result<std::optional<WallTime>> wanted_point_time(const CommandContext& context) {
    if (!context.invocation.has("time")) return std::nullopt;
    const std::string text = context.invocation.text("time");
    if (const auto ago = milliseconds_in_duration(text.substr(text.starts_with('-') ? 1 : 0)))
        return WallTime{context.world.wall().ms - *ago};
    if (const auto time = config::parse_time(text)) return *time;
    if (const std::int64_t ms = config::parse_int(text).value_or(0);
        ms >= kEarliestEpochMilliseconds)
        return WallTime{ms};
    return fail(
        ErrorCode::kBadConfig,
        "--time='" + text +
            (config::parse_time(text + "Z")
                 ? "' has no time zone; append Z for UTC, or an offset such as +09:00"
                 : "' is neither a time such as 2027-03-01T09:59:00Z nor a duration such as 10m")
    );
}

std::string restored_acl_text(const identity::AclEntry& acl) {
    return concat(
        acl.permission == identity::AclPermission::kAllow ? "allow " : "deny ",
        acl.principal,
        " from ",
        acl.host,
        " to ",
        name_of(acl.operation),
        " ",
        name_of(acl.resource_type),
        " ",
        acl.resource_name,
        acl.pattern_type == identity::PatternType::kPrefixed ? "*" : ""
    );
}

std::int64_t offsets_in(const backup::PlannedTopic& topic) {
    std::int64_t offsets = 0;
    for (const backup::SavedPartition& partition : topic.saved.partitions)
        offsets += partition.end - partition.start;
    return offsets;
}

std::string restore_plan_text(
    const ClusterSession& session,
    const backup::RestorePlan& plan,
    const backup::RestoreTarget& target
) {
    const std::chrono::milliseconds age(session.context.world.wall().ms - plan.time.ms);
    std::string text = concat(
        target.is_resumed ? "Resume the restore of " : "Restore ",
        "the point ",
        point_time_text(plan.time),
        age > 0ms ? " (" + duration_text(age) + " ago)" : "",
        " into ",
        session.name,
        ":\n\n"
    );
    Table table({"TOPIC", "AS", "PARTITIONS", "OFFSETS", "AT MOST"});
    for (const backup::PlannedTopic& topic : plan.topics)
        table.row(
            {topic.saved.name,
             topic.name,
             std::to_string(topic.saved.partitions.size()),
             count_text(offsets_in(topic)),
             bytes_text(static_cast<double>(topic.bytes))}
        );
    text += table.text() + "\n";
    text += future_point_warning(plan.time, session.context.world.wall());
    for (const backup::SavedGroup& group : target.groups)
        text += "set the offsets of group " + printable(group.name) + "\n";
    for (const identity::AclEntry& acl : target.missing_acls)
        text += "add the ACL: " + printable(restored_acl_text(acl)) + "\n";
    if (!target.missing_acls.empty())
        text +=
            "The cluster lacks these ACLs now. If they were revoked on purpose, add --skip-acls.\n";
    for (const auto& link : target.aggregates)
        text +=
            "the paused link " + printable(link.name) +
            " will replicate again what came after the point, as far as its source still has it\n";
    for (const std::string& group : target.active_groups)
        text += "warning: group " + printable(group) +
                " has members, so its offsets will not be set; stop its consumers first\n";
    return text;
}

boost::json::object restore_plan_json(
    const backup::RestorePlan& plan, const backup::RestoreTarget& target
) {
    boost::json::array topics;
    for (const backup::PlannedTopic& topic : plan.topics) {
        boost::json::array partitions;
        for (const backup::SavedPartition& one : topic.saved.partitions)
            partitions.push_back(
                boost::json::object{{"start", one.start.value}, {"end", one.end.value}}
            );
        topics.push_back(boost::json::object{
            {"topic", topic.saved.name},
            {"as", topic.name},
            {"bytes", topic.bytes},
            {"partitions", std::move(partitions)}
        });
    }
    boost::json::array groups;
    for (const backup::SavedGroup& group : target.groups) groups.emplace_back(group.name);
    boost::json::array acls;
    for (const identity::AclEntry& acl : target.missing_acls)
        acls.emplace_back(restored_acl_text(acl));
    return {
        {"point", point_time_text(plan.time)},
        {"point_ms", plan.time.ms},
        {"topics", std::move(topics)},
        {"groups", std::move(groups)},
        {"groups_with_members",
         boost::json::array(target.active_groups.begin(), target.active_groups.end())},
        {"acls", std::move(acls)},
        {"restored", false}
    };
}

std::string retention_advice(const ClusterSession& session, const backup::RestorePlan& plan) {
    std::string commands;
    bool is_off = false;
    for (const backup::PlannedTopic& topic : plan.topics) {
        if (topic.withheld_retention.empty()) continue;
        is_off = true;
        SuggestedCommand command{"topic set", {topic.name}};
        for (const auto& [name, value] : topic.withheld_retention)
            command.arguments.push_back(name + "=" + value);
        commands += "  " + session.line_of(command) + "\n";
    }
    return is_off ? "Retention is off, so that old records stay. To turn it on again:\n" + commands
                  : "";
}

Task<Result<ExitCode>> abort_unfinished_restores(ClusterSession& session) {
    SEALANE_CO_TRY(
        auto restores, co_await backup::unfinished_restores(session.cluster, session.deadline)
    );
    if (restores.empty()) {
        print("there is no unfinished restore\n");
        co_return ExitCode::kOk;
    }
    for (const auto& [link, topics] : restores)
        for (const std::string& topic : topics)
            print("delete the incomplete topic " + topic + "\n");
    if (const auto ended = co_await confirm(
            session.context, "Abort every unfinished restore in " + session.name + "?"
        ))
        co_return *ended;
    SEALANE_CO_CHECK(co_await backup::abort_restores(session.cluster, std::move(restores)));
    print("aborted\n");
    co_return ExitCode::kOk;
}

Task<Result<ExitCode>> restore_into(
    ClusterSession& session, const OpenBackup& source, const backup::RestorePlan& plan
) {
    const CommandContext& context = session.context;
    SEALANE_CO_TRY(const Instant deadline, command_deadline(context));
    SEALANE_CO_TRY(
        const auto target, co_await backup::check_restore_target(session.cluster, plan, deadline)
    );
    boost::json::object document = restore_plan_json(plan, target);
    print(restore_plan_text(session, plan, target));
    // The command that is offered for a rerun must name this point, whatever is newest by then.
    Invocation pinned = context.invocation;
    pinned.flags["time"] = {point_time_text(plan.time)};
    if (const auto ended =
            co_await confirm({context.world, pinned, context.interrupted}, "Restore?")) {
        if (context.invocation.json()) print_json(document);
        co_return *ended;
    }
    const Instant begun = context.world.now();
    Progress progress(context.invocation.enabled("quiet"));
    const auto left = co_await backup::run_restore(
        *source.archive, session.cluster, plan, byte_progress(context, progress, "restoring")
    );
    if (!left && left.error().code() == ErrorCode::kCorrupt) {
        note(
            "The backup is damaged, so this restore cannot finish. Add --abort to delete its "
            "incomplete topics.\nThen try an earlier --time or other --topics; `sealane backup "
            "verify` lists all damage."
        );
        co_return refused(left.error().in(source.store.name));
    }
    if (!left) {
        const ErrorCode code = left.error().code();
        if (code != ErrorCode::kAlreadyExists && code != ErrorCode::kTopicAlreadyExists)
            note(
                "The restore is unfinished. To resume, rerun:\n  " + pinned.command_line() +
                "\nTo delete its incomplete topics, add --abort."
            );
        co_return fail(left.error());
    }
    const Duration took = context.world.now() - begun;
    progress.done(concat(
        "restored ",
        plan.topics.size(),
        plan.topics.size() == 1 ? " topic in " : " topics in ",
        duration_text(took)
    ));
    for (const std::string& sentence : *left) print("warning: " + printable(sentence) + "\n");
    print(retention_advice(session, plan));
    if (!target.aggregates.empty()) print("Resume the links that fill the restored topics:\n");
    for (const auto& link : target.aggregates)
        print("  " + SuggestedCommand{"link resume", {link.name}}.text() + "\n");
    document["restored"] = true;
    document["duration_ms"] = to_ms(took);
    document["warnings"] = boost::json::array(left->begin(), left->end());
    if (context.invocation.json()) print_json(document);
    co_return left->empty() ? ExitCode::kOk : ExitCode::kObjectiveMissed;
}

Task<Result<backup::PairPoint>> find_point_in(
    const OpenBackups& backups, std::optional<WallTime> time
) {
    const auto named = [](const OpenBackup& one) {
        return backup::NamedArchive{one.store.name, one.archive.get()};
    };
    if (backups.size() == 1) {
        SEALANE_CO_TRY(auto found, co_await backup::find_point(*backups.front().archive, time));
        co_return backup::PairPoint{0, std::move(found), std::nullopt};
    }
    auto point =
        co_await backup::find_pair_point({named(backups.front()), named(backups.back())}, time);
    if (!point) co_return fail(with_pair_advice(point.error(), backups));
    print("The primary's backup for that time is " + backups.at(point->cluster).store.name + ".\n");
    if (point->diverged_point)
        print(concat(
            "warning: ",
            backups.at(1 - point->cluster).store.name,
            " has the later point ",
            point_time_text(*point->diverged_point),
            ", which the old primary took after it was replaced; name that store to restore it\n"
        ));
    co_return point;
}

Task<Result<ExitCode>> plan_and_restore(const CommandContext& context, const OpenBackups& backups) {
    const Invocation& asked = context.invocation;
    SEALANE_CO_TRY(const auto time, wanted_point_time(context));
    const backup::RestoreChoice choice{
        asked.list("topics"),
        asked.text("as"),
        !asked.enabled("skip-groups"),
        !asked.enabled("skip-acls"),
        asked.enabled("keep-retention")
    };
    // An empty shell variable must not turn into a restore of everything.
    if (asked.has("topics") && choice.topics.empty())
        co_return fail(ErrorCode::kBadConfig, "--topics is empty");
    SEALANE_CO_TRY(const backup::PairPoint point, co_await find_point_in(backups, time));
    // A local time that was typed as UTC would select the newest point, with the damage in it.
    if (const WallTime latest = std::max(context.world.wall(), point.found.point.time);
        time && time->ms - latest.ms > to_ms(1min))
        co_return fail(
            ErrorCode::kBadConfig,
            concat(
                "--time is in the future, as it is now ",
                point_time_text(context.world.wall()),
                "; check its time zone, or omit it for the newest point"
            )
        );
    SEALANE_CO_TRY(const backup::RestorePlan plan, backup::plan_restore(point.found, choice));
    co_return co_await with_cluster(context, [&](ClusterSession& session) {
        return restore_into(session, backups.at(point.cluster), plan);
    });
}

// Only the cluster that a backup reads can put probes into it.
Task<Result<const OpenBackup*>> backup_of_cluster(
    ClusterSession& session, const OpenBackups& backups
) {
    SEALANE_CO_CHECK(co_await session.cluster.refresh({}, session.deadline));
    for (const OpenBackup& one : backups) {
        SEALANE_CO_TRY(const auto all, co_await one.archive->generations());
        if (all.empty()) continue;
        if (all.back().problem) co_return fail(*all.back().problem);
        if (all.back().source_cluster_id == session.cluster.metadata().cluster_id()) co_return &one;
    }
    co_return fail(
        ErrorCode::kNotFound,
        "the store holds no backup of " + session.name +
            "; a drill runs at the backup's source, while its link is running"
    );
}

Task<Result<ExitCode>> drill_at(
    ClusterSession& session, const OpenBackups& backups, boost::json::array& documents
) {
    const CommandContext& context = session.context;
    SEALANE_CO_TRY(const OpenBackup* const chosen, co_await backup_of_cluster(session, backups));
    const ChosenStore& store = chosen->store;
    const Duration interval =
        store.link ? store.link->schedule.interval : config::BackupSchedule{}.interval;
    const Duration wait = 2 * interval + (session.deadline - context.world.now());
    Progress progress(context.invocation.enabled("quiet"));
    SEALANE_CO_TRY(
        auto report,
        co_await run_backup_drill(
            context.operation(), *chosen->archive, session.cluster, wait, progress
        )
    );
    if (store.link && store.link->rpo && report.rpo > *store.link->rpo)
        report.findings.push_back(
            "the RPO objective of " + config::format_duration(*store.link->rpo) + " was missed"
        );
    if (context.invocation.json()) {
        documents.push_back(boost::json::object{
            {"store", store.name},
            {"passed", report.findings.empty()},
            {"point", point_time_text(report.point)},
            {"records", report.records},
            {"rpo_ms", to_ms(report.rpo)},
            {"rto_ms", to_ms(report.rto)},
            {"findings", boost::json::array(report.findings.begin(), report.findings.end())}
        });
    } else {
        print(concat(
            report.findings.empty() ? "PASSED" : "FAILED",
            ": restored ",
            report.records,
            " probe records to the point ",
            point_time_text(report.point),
            " of ",
            store.name,
            "\nRPO ",
            duration_text(report.rpo),
            ", from the last probe until the store had it\nRTO ",
            duration_text(report.rto),
            ", for the probes alone\n"
        ));
        for (const std::string& finding : report.findings) print(finding + "\n");
    }
    co_return report.findings.empty() ? ExitCode::kOk : ExitCode::kObjectiveMissed;
}

// Both clusters of a pair are drilled, because either may be the next primary.
Task<Result<ExitCode>> drill_backup(const CommandContext& context, const OpenBackups& backups) {
    const Invocation& asked = context.invocation;
    const bool names_cluster = asked.has("bootstrap") || asked.has("cluster");
    boost::json::array documents;
    ExitCode worst = ExitCode::kOk;
    for (const OpenBackup& one : backups) {
        Invocation at_source = asked;
        if (one.store.link && !names_cluster)
            at_source.flags["cluster"] = {one.store.link->from.value};
        const ExitCode code = co_await with_cluster(
            {context.world, at_source, context.interrupted},
            [&](ClusterSession& session) { return drill_at(session, backups, documents); }
        );
        if (code != ExitCode::kOk && code != ExitCode::kObjectiveMissed) co_return code;
        if (code != ExitCode::kOk) worst = code;
        if (names_cluster || !one.store.link) break;
    }
    if (documents.size() == 1) print_json(documents.front());
    if (documents.size() > 1)
        print_json(boost::json::object{{"passed", worst == ExitCode::kOk}, {"drills", documents}});
    co_return worst;
}

}  // namespace

Task<ExitCode> backup_restore_command(CommandContext context) {
    if (context.invocation.enabled("abort"))
        return with_cluster(std::move(context), abort_unfinished_restores);
    return with_archive(std::move(context), plan_and_restore);
}

Task<ExitCode> backup_drill_command(CommandContext context) {
    return with_archive(std::move(context), drill_backup);
}

}  // namespace sealane::topology
