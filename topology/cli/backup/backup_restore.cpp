// sealane backup restore

#include "common/backup/gap_copies.hpp"
#include "common/backup/log_reader.hpp"
#include "common/backup/pair_backup.hpp"
#include "common/backup/restore.hpp"
#include "common/backup/restore_group.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/config/scalar.hpp"
#include "common/kafka/messages/mirror_restore.hpp"
#include "topology/backup/record_checks.hpp"
#include "topology/cli/backup/backup_store.hpp"
#include "topology/cli/backup/removed_links.hpp"
#include "topology/cli/backup/restore_report.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/question.hpp"
#include "topology/judge/reported_texts.hpp"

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

std::string lost_records_text(const std::set<std::string>& topics) {
    return concat(
        "retention or a client has deleted restored records of ",
        *topics.begin(),
        topics.size() > 1 ? concat(" and ", topics.size() - 1, " more") : ""
    );
}

std::unexpected<Error> cannot_resume(
    const Invocation& pinned, const std::string& cause, const std::string& first_commands = ""
) {
    return fail(
        ErrorCode::kOffsetOutOfRange,
        concat(
            cause,
            ", so the restore cannot resume. To begin again:\n  ",
            first_commands,
            pinned.command_line(),
            " --abort\n  ",
            pinned.command_line()
        )
    );
}

// Apache Kafka does not protect the topics of a restore with new offsets.
Task<Status> check_can_resume(
    ClusterSession& session,
    const Invocation& pinned,
    const OpenBackup& source,
    backup::RestorePlan plan
) {
    if (!plan.choice.has_new_offsets) co_return Status{};
    for (backup::PlannedTopic& topic : plan.topics) {
        const client::TopicInfo* const existing = session.cluster.metadata().topic(topic.name);
        topic.saved.partitions.resize(existing == nullptr ? 0 : existing->partitions.size());
    }
    SEALANE_CO_TRY(
        const auto lost,
        co_await topics_that_lost_records(*source.archive, session.cluster, plan, nullptr)
    );
    if (lost.empty()) co_return Status{};
    SEALANE_CO_TRY(const Instant deadline, command_deadline(session.context));
    SEALANE_CO_TRY(
        auto unfinished, co_await backup::unfinished_restores(session.cluster, deadline)
    );
    // --abort leaves a topic alone whose mark was unset.
    std::string deletions;
    for (const std::string& topic : lost)
        if (std::ranges::count(unfinished[plan.link], topic) == 0)
            deletions += session.line_of({"topic delete", {topic}}) + "\n  ";
    co_return cannot_resume(pinned, lost_records_text(lost), deletions);
}

// The topics are open to producers by now, so --abort no longer applies to them.
Task<Status> check_records_remain(
    ClusterSession& session,
    Invocation again,
    const OpenBackup& source,
    const backup::RestorePlan& plan
) {
    Progress silent(true);
    const auto lost = co_await topics_that_lost_records(
        *source.archive, session.cluster, plan, byte_progress(session.context, silent, "checking")
    );
    if (!lost)
        co_return fail(lost.error().in("all records were written, but the final check failed"));
    if (lost->empty()) co_return Status{};
    std::string commands;
    std::string originals;
    for (const backup::PlannedTopic& topic : plan.topics) {
        if (!lost->contains(topic.name)) continue;
        originals += (originals.empty() ? "" : ",") + topic.saved.name;
        if (plan.choice.has_new_offsets)
            commands += "\n  " + session.line_of({"topic delete", {topic.name}});
    }
    again.flags["topics"] = {originals};
    again.flags["skip-acls"] = {"true"};
    again.flags.erase("keep-retention");
    if (!plan.choice.has_new_offsets) again.flags["replace"] = {"true"};
    co_return fail(
        ErrorCode::kOffsetOutOfRange,
        concat(
            lost_records_text(*lost),
            ". To get them back, stop the producers, leave retention off, and run:",
            commands,
            "\n  ",
            again.command_line()
        )
    );
}

// Says which restores of a damaged backup still work.
Task<void> advise_on_damage(
    const Invocation& asked,
    const OpenBackup& source,
    std::optional<WallTime> time,
    const backup::RestoreChoice& choice
) {
    const auto selects = [&choice](const std::string& topic) { return choice.selects(topic); };
    const auto offer = [&asked](std::string_view which, WallTime point) {
        Invocation other = asked;
        other.flags["time"] = {point_time_text(point)};
        note(concat(
            "To restore ", which, " at which these topics are complete:\n  ", other.command_line()
        ));
    };
    const auto earlier = co_await backup::newest_complete_point(*source.archive, time, selects);
    if (earlier && *earlier)
        offer(asked.has("time") ? "the newest earlier point" : "the newest point", **earlier);
    const auto later =
        co_await backup::newest_complete_point(*source.archive, std::nullopt, selects);
    const bool has_later = later && *later && time && **later > *time;
    if (has_later) offer("a later point", **later);
    if (has_later || (earlier && *earlier))
        note(
            "The store lists the objects of such a point, but only `sealane backup verify` shows "
            "whether they can be read."
        );
    note(
        "To restore all that is readable, with a list of what is missing:\n  " +
        asked.command_line() + (asked.enabled("accept-gaps") ? "" : " --accept-gaps")
    );
}

Task<void> advise_on_gap_copies(
    Invocation other, const OpenBackup& source, const backup::RestorePlan& plan
) {
    const auto copies = co_await backup::find_gap_copies(*source.archive, plan);
    if (!copies) {
        note(
            "warning: other generations may have the missing records, but cannot be read: " +
            copies.error().detail()
        );
        co_return;
    }
    // In the store of a pair, another time could select the other cluster's part.
    other.arguments = {source.store.name};
    for (const char* const flag : {"replace", "keep-retention", "yes"}) other.flags.erase(flag);
    if (other.has("pair")) other.flags.erase("cluster");
    for (const char* const flag : {"accept-gaps", "skip-groups"}) other.flags[flag] = {"true"};
    for (const backup::GapCopies& copy : *copies) {
        std::string text =
            concat("Generation ", copy.generation, " has records at missing offsets:\n");
        std::set<std::string> topics;
        std::string listed;
        for (const auto& [id, from, to] : copy.ranges) {
            text += concat(
                "  ",
                printable(id.to_string()),
                ": offsets ",
                from.value,
                " to ",
                to.value - 1,
                "\n"
            );
            if (topics.insert(id.topic).second) listed += (listed.empty() ? "" : ",") + id.topic;
        }
        other.flags["topics"] = {listed};
        other.flags["time"] = {point_time_text(copy.time)};
        other.flags["as"] = {concat("{topic}.generation-", copy.generation)};
        note(text + "To restore its copy under another name:\n  " + other.command_line());
    }
}

Task<Result<ExitCode>> report_failed_restore(
    const Invocation& pinned, const OpenBackup& source, const backup::RestorePlan& plan, Error error
) {
    const ErrorCode code = error.code();
    if (code == ErrorCode::kCorrupt) {
        const ExitCode exit = refused(error.in(source.store.name));
        // It deletes topics, so it must show them and ask.
        Invocation asking = pinned;
        asking.flags.erase("yes");
        note(
            "The backup is damaged, so this restore cannot finish. First delete its incomplete "
            "topics:\n  " +
            asking.command_line() + " --abort"
        );
        co_await advise_on_damage(pinned, source, plan.time, plan.choice);
        co_return exit;
    }
    if (code == ErrorCode::kOffsetOutOfRange && plan.choice.has_new_offsets)
        co_return cannot_resume(pinned, error.detail());
    if (refuses_restore_mark(error))
        co_return fail(
            code,
            "a topic is left from an unfinished restore that differs in --new-offsets. Rerun that "
            "one, or first run: " +
                pinned.command_line() + " --abort"
        );
    if (code != ErrorCode::kAlreadyExists && code != ErrorCode::kTopicAlreadyExists &&
        code != ErrorCode::kNonEmptyGroup)
        note(
            "The restore is unfinished. To resume, rerun:\n  " + pinned.command_line() +
            "\nTo delete its incomplete topics, add --abort."
        );
    co_return fail(std::move(error));
}

Task<Result<ExitCode>> restore_into(
    ClusterSession& session, const OpenBackup& source, const backup::RestorePlan& plan
) {
    const CommandContext& context = session.context;
    SEALANE_CO_TRY(const Instant deadline, command_deadline(context));
    SEALANE_CO_TRY(const auto removed, co_await find_removed_links(session, plan, deadline));
    SEALANE_CO_TRY(
        auto target, co_await backup::check_restore_target(session.cluster, plan, deadline, removed)
    );
    std::erase_if(target.aggregates, [&](const auto& link) { return removed.contains(link.name); });
    SEALANE_CO_TRY(
        const auto differences,
        co_await backup::restore_differences(session.cluster, plan, deadline)
    );
    boost::json::object document = restore_plan_json(plan, target, differences);
    document["paused_links"] = boost::json::array(removed.begin(), removed.end());
    print(restore_plan_text(session, plan, target) + differences_text(differences));
    for (const std::string& link : removed)
        print("pause the link " + printable(link) + ", which is not in the topology\n");
    co_await advise_on_gap_copies(context.invocation, source, plan);
    // The command that is offered for a rerun must name this point, whatever is newest by then.
    Invocation pinned = context.invocation;
    pinned.flags["time"] = {point_time_text(plan.time)};
    if (pinned.has("pair")) pinned.flags.erase("cluster");
    if (target.is_resumed)
        SEALANE_CO_CHECK(co_await check_can_resume(session, pinned, source, plan));
    if (const auto ended =
            co_await confirm({context.world, pinned, context.interrupted}, "Restore?")) {
        if (context.invocation.json()) print_json(document);
        co_return *ended;
    }
    SEALANE_CO_CHECK(co_await pause_removed_links(session, removed));
    const Instant begun = context.world.now();
    Progress progress(context.invocation.enabled("quiet"));
    auto left = co_await backup::run_restore(
        *source.archive, session.cluster, plan, byte_progress(context, progress, "restoring")
    );
    if (!left) co_return co_await report_failed_restore(pinned, source, plan, left.error());
    const Status kept = co_await check_records_remain(session, pinned, source, plan);
    if (!kept && kept.error().code() == ErrorCode::kOffsetOutOfRange &&
        plan.choice.keeps_retention) {
        note(kept.error().detail());
        left->emplace_back("some restored records have been deleted already");
    } else if (!kept) {
        for (const std::string& sentence : *left) print("warning: " + printable(sentence) + "\n");
        co_return fail(kept.error());
    }
    if (!losses_of(plan).empty())
        left->emplace_back("the restored topics lack what the plan lists as missing");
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
    const OpenBackups& backups, std::optional<WallTime> time, backup::LostManifests lost
) {
    if (backups.size() == 1) {
        SEALANE_CO_TRY(
            auto found, co_await backup::find_point(*backups.front().archive, time, lost)
        );
        co_return backup::PairPoint{0, std::move(found), std::nullopt};
    }
    auto point = co_await backup::find_pair_point(named_archives(backups), time, lost);
    if (!point) co_return fail(with_pair_advice(point.error(), backups));
    print("The primary's backup for that time is " + backups.at(point->cluster).store.name + ".\n");
    if (point->diverged_point)
        print(concat(
            "warning: ",
            backups.at(point->diverged_cluster).store.name,
            " has the later point ",
            point_time_text(*point->diverged_point),
            ", which the old primary took after it was replaced; name that store to restore it\n"
        ));
    if (point->lacks_far_part)
        print(concat(
            "warning: the pair had a far standby then, whose part was not read. If that was the "
            "primary later, name the store's folder ",
            config::pair_cluster_folder(backup::kFarPart),
            " by its URL\n"
        ));
    co_return point;
}

std::string other_parts_text(const OpenBackups& backups, std::size_t part) {
    std::string text;
    for (std::size_t i = 0; i < backups.size(); ++i)
        if (i != part) text += (text.empty() ? "" : " or ") + backups[i].store.name;
    return text;
}

Task<Result<ExitCode>> restore_if_readable(
    const CommandContext& context,
    const OpenBackups& backups,
    std::size_t part,
    backup::RestorePlan& plan
) {
    const OpenBackup& source = backups.at(part);
    const std::vector<backup::Archive*> others = other_archives(backups, part);
    const Invocation& asked = context.invocation;
    const bool accepts_gaps = asked.enabled("accept-gaps");
    // A topic with records must not make way for a backup that turns out to be damaged.
    const bool reads_twice = plan.choice.has_new_offsets || plan.choice.replaces_topics;
    if (accepts_gaps || (plan.check_no_gaps() ? reads_twice : !others.empty())) {
        Progress progress(asked.enabled("quiet"));
        const auto shown = byte_progress(context, progress, "reading the backup");
        if (others.empty()) {
            SEALANE_CO_CHECK(co_await backup::scan_records(*source.archive, plan, shown));
        } else {
            SEALANE_CO_CHECK(
                co_await backup::scan_pair_records(*source.archive, others, plan, shown)
            );
        }
        progress.done("read the records of the point");
    }
    if (plan.spare_packs)
        print(concat(
            "warning: ",
            source.store.name,
            " has lost records, which the restore takes from ",
            other_parts_text(backups, part),
            " where that has an identical copy\n"
        ));
    if (const Status complete = plan.check_no_gaps(); !complete && !accepts_gaps) {
        const ExitCode code = refused(complete.error().in(source.store.name));
        note(
            losses_text(plan) + "The point " + point_time_text(plan.time) +
            " is damaged, and nothing was restored."
        );
        co_await advise_on_damage(asked, source, plan.time, plan.choice);
        co_return code;
    }
    co_return co_await with_cluster(context, [&](ClusterSession& session) {
        return restore_into(session, source, plan);
    });
}

bool has_missing_offsets(const backup::FoundPoint& found, const backup::RestorePlan& plan) {
    return std::ranges::any_of(backup::missing_records(plan), [&found](const auto& missing) {
        const auto copy = found.point.copies.find(missing.partition.topic);
        const auto index = static_cast<std::size_t>(missing.partition.partition.value);
        return copy != found.point.copies.end() && index < copy->second.partitions.size() &&
               copy->second.partitions[index].end > missing.from;
    });
}

// Each part of a pair's store has exact points from its times as the primary, and otherwise copies.
Task<void> advise_on_pair(
    Invocation offered,
    const OpenBackups& backups,
    std::size_t part,
    std::optional<WallTime> time,
    const backup::RestorePlan& plan
) {
    offered.flags["skip-groups"] = {"true"};
    for (const char* const flag : {"replace", "yes"}) offered.flags.erase(flag);
    if (offered.has("pair")) offered.flags.erase("cluster");
    const auto offer = [&](std::string_view what, const OpenBackup& from, WallTime point) {
        offered.arguments = {from.store.name};
        offered.flags["time"] = {point_time_text(point)};
        note(concat("To restore ", what, " under another name:\n  ", offered.command_line()));
    };
    const auto selects = [&plan](const std::string& topic) { return plan.choice.selects(topic); };
    offered.flags["as"] = {"{topic}.other-site"};
    for (const OpenBackup& other : backups) {
        if (&other == &backups.at(part)) continue;
        const auto point =
            co_await backup::newest_complete_point(*other.archive, std::nullopt, selects);
        if (point && *point) offer("the other cluster's newest complete point", other, **point);
    }
    offered.flags["as"] = {"{topic}.standby"};
    offered.flags["accept-gaps"] = {"true"};
    for (const OpenBackup& one : backups) {
        const auto found =
            co_await backup::find_point(*one.archive, time, backup::LostManifests::kAccept);
        if (found && !found->point.copies.empty() &&
            (!plan.lost_manifests.empty() || has_missing_offsets(*found, plan)))
            offer("the standby's copy", one, found->point.time);
    }
}

Task<Result<ExitCode>> restore_from_part(
    const CommandContext& context,
    const OpenBackups& backups,
    std::size_t part,
    std::optional<WallTime> time,
    backup::RestorePlan plan
) {
    auto code = co_await restore_if_readable(context, backups, part, plan);
    if (backups.size() == 1) co_return code;
    if (code == ExitCode::kBadData && !plan.is_scanned)
        note(
            "With --accept-gaps, the restore also takes lost records from " +
            other_parts_text(backups, part) + "."
        );
    if (!backup::missing_records(plan).empty() || !plan.lost_manifests.empty())
        co_await advise_on_pair(context.invocation, backups, part, time, plan);
    co_return code;
}

Task<Status> check_newest_point(
    const CommandContext& context,
    const OpenBackup& source,
    const backup::FoundPoint& found,
    const backup::RestoreChoice& choice
) {
    Status plausible =
        backup::check_not_wiped(found, choice, backup::shrunken_topics(found, choice));
    if (plausible) co_return plausible;
    Progress silent(true);
    const auto unrestored = co_await unrestored_topics(
        *source.archive, found, choice, byte_progress(context, silent, "checking")
    );
    co_return unrestored ? backup::check_not_wiped(found, choice, *unrestored) : plausible;
}

// Advice about a deleted topic must name its very last point, which another generation or another
// member of a pair may have. Reading all of them is slow, so it needs a reason.
Task<Status> add_history_if_needed(
    const OpenBackups& backups,
    backup::PairPoint& point,
    const backup::RestoreChoice& choice,
    bool is_newest
) {
    std::vector<backup::Archive*> archives = other_archives(backups, point.cluster);
    archives.insert(archives.begin(), backups.at(point.cluster).archive.get());
    backup::FoundPoint& found = point.found;
    const auto plan = backup::plan_restore(found, choice);
    if (!plan && plan.error().code() != ErrorCode::kNotFound) co_return Status{};
    bool is_needed = !plan || !backup::shrunken_topics(found, choice).empty();
    if (!is_needed && is_newest) {
        is_needed = std::ranges::none_of(plan->topics, [](const backup::PlannedTopic& topic) {
            return backup::offsets_written(topic.saved) > 0;
        });
        if (!is_needed) is_needed = co_await backup::may_have_been_wiped(archives, found);
    }
    co_return is_needed ? co_await backup::add_earlier_history(archives, found) : Status{};
}

void warn_of_point(const backup::FoundPoint& found, const backup::RestoreChoice& choice) {
    for (const auto& [name, former] : backup::shrunken_topics(found, choice))
        print(concat(
            "warning: ",
            name,
            " was deleted or recreated before this point; its earlier records are at --time=",
            point_time_text(former.last_point),
            "\n"
        ));
    for (const std::string& damage : found.history_damage)
        print(
            "warning: earlier points are damaged, and may have had deleted topics: " + damage + "\n"
        );
    if (const auto next = found.outage_until)
        print(
            "warning: the backup took no points around that time, so this point may lack records "
            "that the source had by then; the next one is --time=" +
            point_time_text(*next) + "\n"
        );
    for (const std::string& name : found.point.replicas)
        if (choice.selects(name))
            print(
                "warning: the point lacks " + name + ", because the cluster was not its primary\n"
            );
}

Task<Result<ExitCode>> plan_and_restore(const CommandContext& context, const OpenBackups& backups) {
    const Invocation& asked = context.invocation;
    SEALANE_CO_TRY(const auto time, wanted_point_time(context));
    const backup::RestoreChoice choice{
        asked.list("topics"),
        asked.text("as"),
        !asked.enabled("skip-groups"),
        !asked.enabled("skip-acls"),
        asked.enabled("keep-retention"),
        asked.enabled("new-offsets"),
        asked.enabled("replace")
    };
    // An empty shell variable must not turn into a restore of everything.
    if (asked.has("topics") && choice.topics.empty())
        co_return fail(ErrorCode::kBadConfig, "--topics is empty");
    if (choice.has_new_offsets && choice.replaces_topics)
        co_return fail(
            ErrorCode::kBadConfig,
            "--replace does not work with --new-offsets; delete the topic, or use --as"
        );
    const bool accepts_gaps = asked.enabled("accept-gaps");
    prepare_for_restore(asked, backups);
    using enum backup::LostManifests;
    auto found = co_await find_point_in(backups, time, accepts_gaps ? kAccept : kRefuse);
    if (!found && found.error().code() == ErrorCode::kCorrupt && !accepts_gaps)
        co_return fail(
            ErrorCode::kCorrupt,
            found.error().detail() + "\nTo restore all that is readable, add --accept-gaps"
        );
    SEALANE_CO_CHECK(found);
    if (accepts_gaps)
        found->found.point.adopt_copies([&choice](const std::string& topic) {
            return choice.selects(topic);
        });
    const backup::PairPoint& point = *found;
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
    SEALANE_CO_CHECK(co_await add_history_if_needed(backups, *found, choice, !time));
    SEALANE_CO_TRY(backup::RestorePlan plan, backup::plan_restore(point.found, choice));
    if (!time)
        SEALANE_CO_CHECK(
            co_await check_newest_point(context, backups.at(point.cluster), point.found, choice)
        );
    warn_of_point(point.found, choice);
    co_return co_await restore_from_part(context, backups, point.cluster, time, std::move(plan));
}

}  // namespace

Task<ExitCode> backup_restore_command(CommandContext context) {
    if (context.invocation.enabled("abort")) return backup_abort_command(std::move(context));
    return with_archive(std::move(context), plan_and_restore);
}

}  // namespace sealane::topology
