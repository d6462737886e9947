// sealane backup init, list, verify, renew, expire, and the rows of restore and drill.

#include "common/backup/expiry.hpp"
#include "common/backup/pair_backup.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/config/scalar.hpp"
#include "common/identity/identity_files.hpp"
#include "topology/backup/bucket_setup.hpp"
#include "topology/cli/backup/backup_store.hpp"
#include "topology/cli/backup/tier_init.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/question.hpp"
#include "topology/deploy/certificates/git_ignore.hpp"

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <map>
#include <set>
#include <sys/stat.h>
#include <unistd.h>

namespace sealane::topology {
namespace {

using backup::point_time_text;
using runtime::Task;

constexpr std::size_t kBackupEventsShown = 50;

Task<Status> create_backup_key(runtime::World& world, ChosenStore chosen) {
    config::StoreAccess access = chosen.access;
    const std::filesystem::path file = std::exchange(access.key_file, "");
    std::error_code unknown;
    if (file.empty() || std::filesystem::exists(file, unknown)) co_return Status{};
    if (chosen.is_tier) SEALANE_CO_CHECK(co_await check_tier_is_empty(world, chosen.access));
    SEALANE_CO_TRY(const auto keyless, backup::Archive::open(world, access, 10s));
    SEALANE_CO_TRY(const auto objects, co_await keyless->store().list("log/"));
    SEALANE_CO_TRY(const auto parts, co_await backup::count_pair_parts(keyless->store()));
    if (!objects.empty() || parts > 0)
        co_return fail(
            ErrorCode::kBadConfig,
            file.string() +
                " is missing, but the store holds a backup already; a new key could not read it"
        );
    SEALANE_CO_TRY(const std::string key, backup::new_backup_key());
    std::filesystem::create_directories(file.parent_path(), unknown);
    if (const Status ignored = keep_out_of_git(file.parent_path(), file.filename()); !ignored)
        note("warning: " + ignored.error().detail());
    SEALANE_CO_CHECK(identity::write_secret_file(file.string(), key));
    print(
        "created the key " + file.string() + ". Keep a copy elsewhere: without it the " +
        (chosen.is_tier ? "tier" : "backup") + " cannot be read.\n"
    );
    co_return Status{};
}

Task<Result<ExitCode>> probe_backup_store(
    const CommandContext& context, const OpenBackups& backups
) {
    SEALANE_CO_TRY(const ChosenStore chosen, choose_store(context.invocation));
    // The folder belongs to the mirror's user, perhaps on another host.
    if (chosen.access.is_folder()) {
        print("the mirror creates the folder " + chosen.access.url + " when it starts\n");
        co_return ExitCode::kOk;
    }
    for (const OpenBackup& one : backups) {
        SEALANE_CO_CHECK(
            co_await store::probe_conditional_writes(context.world, one.archive->store())
        );
        SEALANE_CO_TRY(const auto all, co_await one.archive->generations());
        // The mirror would refuse a store that it cannot decrypt.
        if (!all.empty() && all.back().problem && all.back().problem->code() != ErrorCode::kCorrupt)
            co_return fail(*all.back().problem);
    }
    SEALANE_CO_TRY(const auto schedule, schedule_of(context.invocation, chosen));
    SEALANE_CO_TRY(auto setup, bucket_setup(chosen.access, schedule));
    SEALANE_CO_TRY(
        const auto rules, co_await check_bucket_rules(context.invocation, backups.front())
    );
    const ExitCode code = rules.problems.empty() ? ExitCode::kOk : ExitCode::kObjectiveMissed;
    print(chosen.access.url + " accepts the credentials and supports conditional writes\n");
    for (const std::string& problem : rules.problems)
        print("problem: " + printable(problem) + "\n");
    for (const std::string& warning : rules.warnings)
        print("warning: " + printable(warning) + "\n");
    print(full_copy_costs(schedule));
    if (chosen.access.is_azure())
        print("In the policy, replace SUBSCRIPTION_ID with that of the storage account.\n");
    if (context.invocation.json()) {
        setup["problems"] = boost::json::array(rules.problems.begin(), rules.problems.end());
        setup["warnings"] = boost::json::array(rules.warnings.begin(), rules.warnings.end());
        print_json(setup);
        co_return code;
    }
    for (const auto& [key, title] :
         {std::pair{
              "writer_policy", "The policy for the mirror's credentials, which cannot delete"
          },
          std::pair{
              "object_lock",
              "The bucket's lock configuration; locked objects cannot be deleted, and are "
              "billed"
          },
          std::pair{
              "lifecycle", "The bucket's lifecycle configuration, which deletes expired objects"
          }})
        print(concat("\n", title, ":\n", boost::json::serialize(setup.at(key)), "\n"));
    co_return code;
}

Task<ExitCode> init_backup(CommandContext context) {
    const auto chosen = choose_store(context.invocation);
    if (!chosen) co_return refused(chosen.error());
    if (const Status created = co_await create_backup_key(context.world, *chosen); !created)
        co_return refused(created.error());
    if (chosen->is_tier) {
        const auto code = co_await probe_tier_store(context, *chosen);
        co_return code ? *code : refused(code.error().in(chosen->name));
    }
    co_return co_await with_archive(context, probe_backup_store);
}

std::string_view generation_state(const backup::GenerationReport& one) {
    if (one.is_expired) return "expired";
    if (!one.problems.empty())
        return one.problems.front().code() == ErrorCode::kCorrupt ? "damaged" : "unreadable";
    if (one.points > 0) return "ok";
    return one.generation.is_closed ? "abandoned" : "copying";
}

boost::json::object archive_json(const backup::ArchiveReport& report, bool with_points) {
    boost::json::array generations;
    for (const backup::GenerationReport& one : report.generations) {
        boost::json::array problems;
        for (const Error& problem : one.problems) problems.emplace_back(problem.detail());
        generations.push_back(boost::json::object{
            {"generation", one.generation.number},
            {"state", generation_state(one)},
            {"closed", one.generation.is_closed},
            {"source_cluster_id", one.generation.source_cluster_id},
            {"first_point_ms", one.generation.first_point.ms},
            {"last_point_ms", one.generation.last_point.ms},
            {"points", one.points},
            {"stored_bytes", one.stored_bytes},
            {"problems", std::move(problems)}
        });
        if (!one.store.empty()) generations.back().as_object()["store"] = one.store;
    }
    boost::json::array topics;
    for (const auto& [name, topic] : report.newest.topics) topics.emplace_back(name);
    boost::json::array changes;
    for (const backup::TopicEvent& event : report.events) {
        changes.push_back(boost::json::object{
            {"topic", event.topic},
            {"change", event.change},
            {"last_point_before", point_time_text(event.before)},
            {"first_point_after", point_time_text(event.after)}
        });
        if (!event.store.empty()) changes.back().as_object()["store"] = event.store;
    }
    boost::json::object document{
        {"generations", std::move(generations)},
        {"topics", std::move(topics)},
        {"changes", std::move(changes)}
    };
    if (!with_points) return document;
    boost::json::array& points = document["points"].emplace_array();
    for (const WallTime time : report.points) points.emplace_back(point_time_text(time));
    return document;
}

std::string generations_text(const backup::ArchiveReport& report) {
    Table table({"GENERATION", "STATE", "FIRST POINT", "LAST POINT", "POINTS", "STORED"});
    std::string problems;
    for (const backup::GenerationReport& one : report.generations) {
        const bool has_points = one.generation.has_points() && !one.is_expired;
        table.row(
            {concat(one.store, one.store.empty() ? "" : " ", one.generation.number),
             std::string(generation_state(one)),
             has_points ? point_time_text(one.generation.first_point) : "-",
             has_points ? point_time_text(one.generation.last_point) : "-",
             count_text(one.points),
             bytes_text(static_cast<double>(one.stored_bytes))}
        );
        for (const Error& problem : one.problems)
            problems += concat(one.store, one.store.empty() ? "" : ": ", problem.detail(), "\n");
    }
    return table.text() + problems;
}

ExitCode exit_code_of_archive(const backup::ArchiveReport& report) {
    for (const backup::GenerationReport& one : report.generations)
        if (!one.problems.empty()) return exit_code_for(one.problems.front());
    return ExitCode::kOk;
}

Task<Result<backup::ArchiveReport>> inspect_backups(
    const OpenBackups& backups, backup::ByteProgress progress
) {
    const auto inspect = [&progress](const OpenBackup& one) {
        const auto& link = one.store.link;
        return backup::inspect_archive(
            *one.archive, progress, link ? std::optional(link->schedule.keep) : std::nullopt
        );
    };
    if (backups.size() == 1) co_return co_await inspect(backups.front());
    backup::ArchiveReport pair;
    for (const OpenBackup& one : backups) {
        auto report = co_await inspect(one);
        if (!report) co_return fail(with_pair_advice(report.error().in(one.store.name), backups));
        backup::add_to_pair_report(pair, *std::move(report), one.store.name);
    }
    co_return pair;
}

// Says if the newest generation is closed, and what to do about damage. It is usually empty.
std::string generation_advice(const Invocation& asked, const backup::ArchiveReport& report) {
    std::map<std::string, const backup::GenerationReport*> newest;  // by the part of the store
    std::set<std::string> damaged;
    for (const backup::GenerationReport& one : report.generations) {
        newest[one.store] = &one;
        if (generation_state(one) == "damaged") damaged.insert(one.store);
    }
    std::string text;
    for (const auto& [part, generation] : newest) {
        const backup::GenerationReport& last = *generation;
        if (!last.generation.is_closed && !damaged.contains(part)) continue;
        const std::string name =
            concat(part, part.empty() ? "" : ": ", "Generation ", last.generation.number);
        if (last.generation.is_closed) {
            text += name + " is closed, and the mirror has not begun the next one yet.\n";
        } else if (last.problems.empty()) {
            text += name + " needs no object of the damaged ones, which stay until they expire.\n";
        } else {
            Invocation renewal = asked;
            renewal.words = "backup renew";
            if (!part.empty()) renewal.arguments = {part};
            for (const char* const flag : {"topics", "points", "output"}) renewal.flags.erase(flag);
            text += concat(
                name,
                " is damaged, and its new restore points would be too. To begin a new full copy:\n "
                " ",
                renewal.command_line(),
                "\n"
            );
        }
    }
    return text;
}

Task<Result<ExitCode>> list_backup(const CommandContext& context, const OpenBackups& backups) {
    const Invocation& asked = context.invocation;
    SEALANE_CO_TRY(backup::ArchiveReport report, co_await inspect_backups(backups, nullptr));
    const std::vector<std::string> patterns = asked.list("topics");
    std::erase_if(report.events, [&patterns](const backup::TopicEvent& event) {
        if (patterns.empty()) return event.topic.starts_with(config::kBackupDrillPrefix);
        return std::ranges::none_of(patterns, [&event](const std::string& glob) {
            return config::glob_matches(glob, event.topic);
        });
    });
    if (asked.json()) {
        print_json(archive_json(report, asked.enabled("points")));
    } else if (asked.enabled("points")) {
        for (const WallTime time : report.points) print(point_time_text(time) + "\n");
    } else {
        print(generations_text(report) + generation_advice(asked, report));
        const backup::RestorePoint& newest = report.newest;
        if (newest.time.ms >= 0)
            print(concat(
                "\nIn the newest point: topics ",
                newest.topics.size(),
                ", groups ",
                newest.groups.size(),
                ", ACLs ",
                newest.acls.size(),
                "\n"
            ));
        print(future_point_warning(newest.time, context.world.wall()));
        const std::size_t hidden =
            patterns.empty()
                ? report.events.size() - std::min(report.events.size(), kBackupEventsShown)
                : 0;
        Table changes({"LAST POINT BEFORE", "TOPIC", "CHANGE"});
        for (const backup::TopicEvent& event : std::span(report.events).subspan(hidden))
            changes.row(
                {point_time_text(event.before),
                 event.topic,
                 event.change + (event.store.empty() ? "" : " (" + event.store + ")")}
            );
        if (!changes.empty()) print("\n" + changes.text());
        if (hidden > 0) print(concat(hidden, " earlier changes are not shown; add --topics='*'\n"));
    }
    co_return exit_code_of_archive(report);
}

Status check_no_offline_partitions(const backup::RestorePoint& newest) {
    std::string missing;
    for (const auto& [name, topic] : newest.topics)
        for (std::size_t i = 0; i < topic.partitions.size(); ++i)
            if (topic.partitions[i].is_offline)
                missing += concat(
                    "\nmissing: ",
                    name,
                    "-",
                    i,
                    " from offset ",
                    topic.partitions[i].end.value,
                    " on"
                );
    if (missing.empty()) return {};
    return fail(
        ErrorCode::kCorrupt,
        "the newest restore point is incomplete; `sealane status` says why" + missing
    );
}

// A part that has lost its last manifests is intact by itself. Only another part shows the loss.
Task<Status> check_newest_pair_point(const OpenBackups& backups) {
    SEALANE_CO_TRY(
        const auto newest, co_await backup::find_pair_point(named_archives(backups), std::nullopt)
    );
    if (newest.found.later_records.empty())
        co_return check_no_offline_partitions(newest.found.point);
    std::string text = "the newest restore point is incomplete; check the primary's backup link";
    for (const backup::MissingRecords& missing : newest.found.later_records)
        text += "\nmissing: " + printable(missing.text());
    co_return fail(ErrorCode::kCorrupt, std::move(text));
}

Task<Result<ExitCode>> verify_backup(const CommandContext& context, const OpenBackups& backups) {
    Progress progress(context.invocation.enabled("quiet"));
    SEALANE_CO_TRY(
        const auto report,
        co_await inspect_backups(backups, byte_progress(context, progress, "verifying"))
    );
    const ExitCode code = exit_code_of_archive(report);
    progress.done(
        code == ExitCode::kOk        ? "every object is intact"
        : code == ExitCode::kBadData ? "the backup is damaged"
                                     : "some objects cannot be read"
    );
    if (context.invocation.json())
        print_json(archive_json(report, false));
    else
        print(generations_text(report) + generation_advice(context.invocation, report));
    for (const OpenBackup& one : backups) {
        if (code != ExitCode::kBadData) break;
        const auto complete = co_await backup::newest_complete_point(
            *one.archive, std::nullopt, [](const std::string&) { return true; }
        );
        if (complete && *complete)
            print(concat(
                "The newest complete point of ",
                one.store.name,
                " is --time=",
                point_time_text(**complete),
                "\n"
            ));
    }
    if (code == ExitCode::kBadData)
        print("With --accept-gaps, a restore brings back all that is readable of a damaged point.\n"
        );
    if (code == ExitCode::kOk && report.points.empty())
        co_return fail(ErrorCode::kNotFound, "the backup has no restore point yet");
    const backup::RestorePoint& newest = report.newest;
    if (code == ExitCode::kOk && report.events.empty() && newest.topics.empty() &&
        newest.replicas.empty())
        co_return fail(
            ErrorCode::kNotFound, "no restore point has a topic; check the link's `topics`"
        );
    if (code == ExitCode::kOk && backups.size() == 1)
        SEALANE_CO_CHECK(check_no_offline_partitions(newest));
    if (code == ExitCode::kOk && backups.size() > 1)
        SEALANE_CO_CHECK(co_await check_newest_pair_point(backups));
    co_return code;
}

// The mirror could not read a file that root has created in its folder.
Status give_to_folder_owner(const std::filesystem::path& file) {
    struct stat folder{};
    if (geteuid() != 0 || (stat(file.parent_path().c_str(), &folder) == 0 &&
                           lchown(file.c_str(), folder.st_uid, folder.st_gid) == 0))
        return {};
    return fail(
        ErrorCode::kIo,
        concat("cannot give ", file.string(), " to the mirror's user: ", std::strerror(errno))
    );
}

Task<Result<ExitCode>> renew_backup(const CommandContext& context, const OpenBackups& backups) {
    for (const OpenBackup& one : backups) {
        SEALANE_CO_TRY(const auto all, co_await one.archive->generations());
        if (all.empty()) co_return fail(ErrorCode::kResourceNotFound, "the store holds no backup");
        print(concat("close generation ", all.back().number, " of ", one.store.name, "\n"));
    }
    print("Nothing is deleted. There is no new restore point until the full copy is complete.\n");
    if (const auto ended = co_await confirm(context, "Begin a new generation?")) co_return *ended;
    for (const OpenBackup& one : backups) {
        SEALANE_CO_TRY(const std::string key, co_await one.archive->close_newest_generation());
        if (!key.empty() && one.store.access.is_folder())
            SEALANE_CO_CHECK(give_to_folder_owner(one.store.access.url + "/" + key));
    }
    print(
        "closed; the mirror begins the full copy in its next interval, or within 5 minutes if the "
        "source is idle and the store is a bucket\n"
    );
    co_return ExitCode::kOk;
}

// An operator who erases records must see what stays restorable.
std::string expiry_plan_text(
    const std::string& store,
    const std::vector<backup::Generation>& all,
    const backup::ExpiryPlan& plan
) {
    std::string text;
    for (const auto& [number, damage] : plan.damaged)
        text += concat(
            "generation ",
            number,
            " of ",
            store,
            " is damaged, so it replaces no earlier one: ",
            damage.detail(),
            "\nIf it is the newest, begin a full copy with `sealane backup renew`.\n"
        );
    if (!plan.held_for.empty()) text += concat(store, ": ", printable(plan.held_for), "\n");
    if (plan.first_kept_point.ms < 0) return text;
    const std::string first = point_time_text(plan.first_kept_point);
    if (!plan.replaced.empty())
        text += concat("delete every restore point before ", first, " from ", store, "\n");
    text += concat("the points from ", first, " on stay restorable in ", store);
    const backup::Generation& newest = all.back();
    if (newest.is_closed || !newest.has_points())
        return text + ", because its new full copy is not complete yet\n";
    if (newest.first_point == plan.first_kept_point) return text + "\n";
    return concat(
        text,
        ", including those before its newest full copy of ",
        point_time_text(newest.first_point),
        "\n"
    );
}

Task<Status> apply_expiry(const OpenBackup& one, const backup::ExpiryPlan& plan) {
    for (const std::int64_t number : plan.replaced) {
        SEALANE_CO_TRY(const std::uint64_t bytes, co_await one.archive->remove(number));
        print(concat(
            "deleted generation ",
            number,
            " of ",
            one.store.name,
            ", ",
            bytes_text(static_cast<double>(bytes)),
            "\n"
        ));
    }
    if (!plan.new_oldest) co_return Status{};
    Status marked = co_await one.archive->mark_as_oldest(*plan.new_oldest);
    if (marked && one.store.access.is_folder())
        marked = give_to_folder_owner(
            one.store.access.url + "/" + backup::expiry_mark_key(*plan.new_oldest)
        );
    if (!marked)
        note(
            "warning: cannot record the expiry, so points within the link's `keep` count as lost; "
            "rerun the command with --yes and credentials that may also write: " +
            marked.error().detail()
        );
    co_return Status{};
}

// Without a version, a deletion only adds a delete marker.
Task<Status> check_nothing_is_only_hidden(const OpenBackups& backups) {
    for (const OpenBackup& one : backups) {
        SEALANE_CO_TRY(const auto all, co_await one.archive->generations());
        if (all.empty() || !all.front().versions.begin()->second.empty()) continue;
        const std::int64_t expired = all.front().number - 1;
        SEALANE_CO_TRY(
            const bool is_hidden,
            co_await one.archive->store().is_hidden(backup::manifest_key(expired, 0))
        );
        if (is_hidden)
            co_return fail(
                ErrorCode::kPermissionDenied,
                concat(
                    "generation ",
                    expired,
                    " of ",
                    one.store.name,
                    " only has delete markers, so its records may still be restorable; rerun the "
                    "command with credentials that may list and delete versions"
                )
            );
    }
    co_return Status{};
}

Task<Result<ExitCode>> expire_backup(const CommandContext& context, const OpenBackups& backups) {
    const ChosenStore& chosen = backups.front().store;
    if (!chosen.link && !context.invocation.has("keep"))
        co_return fail(
            ErrorCode::kBadConfig, "no link says how long to keep this backup; add --keep=30d"
        );
    SEALANE_CO_TRY(const auto schedule, schedule_of(context.invocation, chosen));
    std::vector<backup::ExpiryPlan> plans;
    ExitCode code = ExitCode::kOk;
    for (const OpenBackup& one : backups) {
        SEALANE_CO_TRY(const auto all, co_await one.archive->generations());
        if (all.empty()) note("warning: " + one.store.name + " holds no backup; check its URL");
        // With a wrong key every generation looks as if it had no points.
        if (!all.empty() && all.back().problem && all.back().problem->code() != ErrorCode::kCorrupt)
            co_return fail(*all.back().problem);
        Progress progress(context.invocation.enabled("quiet"));
        SEALANE_CO_TRY(
            const auto plan,
            co_await backup::plan_expiry(
                *one.archive, all, schedule.keep, 1, byte_progress(context, progress, "verifying")
            )
        );
        progress.done("checked " + one.store.name);
        print(expiry_plan_text(one.store.name, all, plan));
        if (!plan.damaged.empty() || !plan.held_for.empty()) code = ExitCode::kBadData;
        plans.push_back(plan);
    }
    if (std::ranges::all_of(plans, [](const auto& plan) { return plan.replaced.empty(); })) {
        print(code == ExitCode::kOk ? "nothing has expired\n" : "nothing was deleted\n");
        // Recording an earlier expiry changes the store too.
        if (!context.invocation.enabled("yes")) plans.clear();
    } else if (const auto ended = co_await confirm(context, "Delete them?")) {
        co_return *ended;
    }
    for (std::size_t i = 0; i < plans.size(); ++i)
        SEALANE_CO_CHECK(co_await apply_expiry(backups[i], plans[i]));
    SEALANE_CO_CHECK(co_await check_nothing_is_only_hidden(backups));
    co_return code;
}

CommandSpec backup_row(
    std::string verb,
    std::string summary,
    std::string details,
    std::vector<std::string> flags,
    CommandBody body
) {
    return {
        .words = "backup " + verb,
        .arguments = "STORE",
        .summary = std::move(summary),
        .details = std::move(details) +
                   "\nSTORE is a store of the topology, s3://BUCKET/PREFIX, "
                   "gs://BUCKET/PREFIX,\naz://ACCOUNT/CONTAINER/PREFIX, or a folder's path with a "
                   "slash.\nThe store of a pair has one part for each cluster, "
                   "STORE.CLUSTER, which can be named alone.",
        .flags = with_store_access(std::move(flags)),
        .arguments_min = 1,
        .arguments_max = 1,
        .body = std::move(body)
    };
}

CommandBody on_archive(ArchiveBody body) {
    return [body = std::move(body)](CommandContext context) {
        return with_archive(std::move(context), body);
    };
}

CommandSpec backup_restore_row() {
    return backup_row(
        "restore",
        "Restore topics to a point in time, with their groups, settings and ACLs",
        "Shows a plan and asks for confirmation. Records keep their offsets. An exact point "
        "splits no\n"
        "transaction. A restore replaces only topics that never had a record, and turns retention "
        "off. "
        "For "
        "Apache Kafka, add\n"
        "--new-offsets. The exit code is 3 if records are missing, a group had members or a "
        "setting was refused,\n"
        "and 65 if the point is damaged. Rerun an interrupted restore with the same --time to "
        "resume it.",
        with_access(
            {"time",
             "topics",
             "as",
             "skip-groups",
             "skip-acls",
             "keep-retention",
             "accept-gaps",
             "skip-unavailable",
             "new-offsets",
             "replace",
             "yes",
             "abort"}
        ),
        backup_restore_command
    );
}

}  // namespace

std::vector<CommandSpec> backup_commands() {
    return {
        backup_row(
            "init",
            "Create a store's encryption key, and test the store",
            "It never replaces a key. For a bucket, it checks the lifecycle and lock rules, and "
            "prints those and the\npolicy that it should have. The exit code is 3 if a rule "
            "deletes or archives objects too early. It also prepares the store of a cluster's "
            "tier.",
            {"topology", "keep", "kms-key", "sse"},
            init_backup
        ),
        backup_row(
            "list",
            "List the restore points of a backup, and when topics changed",
            "To undo a change, restore the last point before it. The exit code is 65 if a manifest "
            "is damaged or a pack is missing.",
            {"topology", "topics", "points"},
            on_archive(list_backup)
        ),
        backup_restore_row(),
        backup_row(
            "verify",
            "Read a whole backup and check every object",
            "It needs no cluster. The exit code is 65 if an object is missing or damaged.",
            {"topology"},
            on_archive(verify_backup)
        ),
        backup_row(
            "renew",
            "Begin a new generation of a backup, with a full copy of the source",
            "Run it when `backup verify` finds the newest generation damaged. It deletes nothing, "
            "and needs the\nmirror's permissions at the store. There is no new restore point until "
            "the full copy is complete.",
            {"topology", "kms-key", "sse", "yes"},
            on_archive(renew_backup)
        ),
        backup_row(
            "expire",
            "Delete the restore points that are older than a backup keeps them",
            "The mirror does this by itself in a folder. In a bucket, use a lifecycle rule, or run "
            "this "
            "command with\ncredentials that may delete.",
            {"topology", "keep", "kms-key", "sse", "yes"},
            on_archive(expire_backup)
        ),
        backup_row(
            "drill",
            "Test a backup by restoring a probe topic and a sample of real topics",
            "Writes transactions to a topic named __backup_drill.*, then garbage, deletes the "
            "topic and restores it.\n"
            "It then checks that the store has every object of that point, restores about 32 MiB "
            "of each of up to 8\n"
            "random topics under temporary names, and compares them with the source. The exit code "
            "is 3 if anything\n"
            "is missing or differs, a lifecycle rule deletes objects too early, or the RPO "
            "objective is missed.",
            with_access({"keep"}),
            backup_drill_command
        ),
    };
}

}  // namespace sealane::topology
