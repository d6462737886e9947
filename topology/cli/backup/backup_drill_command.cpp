// sealane backup drill

#include "common/backup/restore_target.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/config/scalar.hpp"
#include "common/schemas/ids_in_use.hpp"
#include "topology/backup/backup_drill.hpp"
#include "topology/backup/schema_coverage.hpp"
#include "topology/cli/backup/backup_store.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/link_choice.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

namespace sealane::topology {
namespace {

using backup::point_time_text;
using runtime::Task;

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

constexpr std::string_view kNeitherHasTopics =
    "the newest points of all members have no topic; `sealane status` shows whether the "
    "pair has a primary";

struct BackupDrills {
    boost::json::array documents;
    std::size_t without_topics = 0;  // as at a standby
};

// `earlier` are the topics that the source had before the drill. The mirror cannot notice one that
// the source's ACLs have always hidden from it.
Task<Status> find_omitted_topics(
    client::ClusterClient& source,
    const BackupLink& link,
    std::vector<std::string> earlier,
    BackupDrillReport& report
) {
    const Instant deadline = source.world().now() + 30s;
    SEALANE_CO_CHECK(co_await source.refresh_all(deadline));
    std::erase_if(earlier, [&](const std::string& name) {
        return name.starts_with("__") || !link.topics.selects(name) ||
               report.known_topics.contains(name) || source.metadata().topic(name) == nullptr;
    });
    if (earlier.empty()) co_return Status{};
    SEALANE_CO_TRY(
        const auto restoring, co_await backup::incomplete_topics(source, earlier, deadline)
    );
    for (const std::string& name : earlier)
        if (!restoring.contains(name))
            report.findings.push_back(
                "the point lacks the topic " + name +
                ", which the link selects; check that the mirror may describe it"
            );
    co_return Status{};
}

Task<Status> check_schemas_of_backup(
    ClusterSession& session, BackupDrillReport& report, std::vector<std::string>& warnings
) {
    std::optional<config::RegistryAccess> registry;
    if (has_topology(session.context.invocation)) {
        SEALANE_CO_TRY(const Topology topology, command_topology(session.context));
        if (const Cluster* const cluster = topology.find_cluster(session.name))
            registry = cluster->schema_registry;
        // Another backup of the cluster may have the registry's topic.
        const std::string topic = schemas::registry_topic_in(session.cluster.metadata());
        for (const BackupLink& link : topology.backups)
            if (!topic.empty() && link.from.value == session.name && link.topics.selects(topic))
                co_return Status{};
    }
    const auto verdict = co_await check_backed_up_schemas(session.cluster, registry, report);
    if (verdict.match != schemas::IdMatch::kSame)
        (verdict.is_wrong() ? report.findings : warnings).push_back(verdict.text);
    co_return Status{};
}

std::string drill_summary_text(const BackupDrillReport& report, const std::string& store) {
    const SampleReport& sample = report.sample;
    return concat(
        report.findings.empty() ? "PASSED: restored " : "FAILED: tried to restore ",
        report.records,
        " probe records to the point ",
        point_time_text(report.point),
        " of ",
        store,
        "\nRPO ",
        duration_text(report.rpo),
        ", from the last probe until the store had it\nRTO ",
        duration_text(report.rto),
        ", for the probes alone\nSample: ",
        count_text(sample.records),
        " restored records of ",
        sample.topics.size(),
        " of ",
        sample.topics_in_point,
        " topics equal the source's\n"
    );
}

Task<Result<ExitCode>> drill_at(
    ClusterSession& session, const OpenBackups& backups, BackupDrills& drills
) {
    const CommandContext& context = session.context;
    SEALANE_CO_TRY(const OpenBackup* const chosen, co_await backup_of_cluster(session, backups));
    const ChosenStore& store = chosen->store;
    const Duration interval =
        store.link ? store.link->schedule.interval : config::BackupSchedule{}.interval;
    const Duration wait = 2 * interval + (session.deadline - context.world.now());
    SEALANE_CO_TRY(auto rules, co_await check_bucket_rules(context.invocation, *chosen));
    SEALANE_CO_CHECK(co_await session.cluster.refresh_all(session.deadline));
    const auto topics = session.cluster.metadata().topic_names();
    Progress progress(context.invocation.enabled("quiet"));
    SEALANE_CO_TRY(
        auto report,
        co_await run_backup_drill(
            context.operation(), *chosen->archive, session.cluster, wait, progress
        )
    );
    if (store.link)
        SEALANE_CO_CHECK(co_await find_omitted_topics(
            session.cluster, *store.link, {topics.begin(), topics.end()}, report
        ));
    report.findings.insert(report.findings.end(), rules.problems.begin(), rules.problems.end());
    const auto keep = store.link ? std::optional(store.link->schedule.keep) : std::nullopt;
    SEALANE_CO_TRY(
        const auto others, co_await backup_drill_warnings(*chosen->archive, report, keep)
    );
    rules.warnings.insert(rules.warnings.end(), others.begin(), others.end());
    SEALANE_CO_CHECK(co_await check_schemas_of_backup(session, report, rules.warnings));
    const SampleReport& sample = report.sample;
    if (sample.topics_in_point == 0 &&
        ++drills.without_topics == std::max(backups.size(), backup::kFarPart))
        report.findings.emplace_back(kNeitherHasTopics);
    if (store.link && store.link->rpo && report.rpo > *store.link->rpo)
        report.findings.push_back(
            "the RPO objective of " + config::format_duration(*store.link->rpo) + " was missed"
        );
    if (context.invocation.json()) {
        drills.documents.push_back(boost::json::object{
            {"store", store.name},
            {"passed", report.findings.empty()},
            {"point", point_time_text(report.point)},
            {"records", report.records},
            {"rpo_ms", to_ms(report.rpo)},
            {"rto_ms", to_ms(report.rto)},
            {"sampled_topics", boost::json::array(sample.topics.begin(), sample.topics.end())},
            {"sampled_records", sample.records},
            {"warnings", boost::json::array(rules.warnings.begin(), rules.warnings.end())},
            {"findings", boost::json::array(report.findings.begin(), report.findings.end())}
        });
    } else {
        print(drill_summary_text(report, store.name));
        for (const std::string& finding : report.findings) print(printable(finding) + "\n");
        for (const std::string& warning : rules.warnings)
            print("warning: " + printable(warning) + "\n");
    }
    co_return report.findings.empty() ? ExitCode::kOk : ExitCode::kObjectiveMissed;
}

// All members of a pair are drilled, because each may be the next primary.
Task<Result<ExitCode>> drill_backup(const CommandContext& context, const OpenBackups& backups) {
    const Invocation& asked = context.invocation;
    const bool names_cluster = asked.has("bootstrap") || asked.has("cluster");
    BackupDrills drills;
    ExitCode worst = ExitCode::kOk;
    for (const OpenBackup& one : backups) {
        Invocation at_source = asked;
        if (one.store.link && !names_cluster)
            at_source.flags["cluster"] = {one.store.link->from.value};
        const ExitCode code = co_await with_cluster(
            {context.world, at_source, context.interrupted},
            [&](ClusterSession& session) { return drill_at(session, backups, drills); }
        );
        if (code != ExitCode::kOk && code != ExitCode::kObjectiveMissed) co_return code;
        if (code != ExitCode::kOk) worst = code;
        if (names_cluster || !one.store.link) break;
    }
    const boost::json::array& documents = drills.documents;
    if (documents.size() == 1) print_json(documents.front());
    if (documents.size() > 1)
        print_json(boost::json::object{{"passed", worst == ExitCode::kOk}, {"drills", documents}});
    co_return worst;
}

}  // namespace

Task<ExitCode> backup_drill_command(CommandContext context) {
    return with_archive(std::move(context), drill_backup);
}

}  // namespace sealane::topology
