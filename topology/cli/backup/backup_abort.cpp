// sealane backup restore --abort

#include "common/backup/restore.hpp"
#include "common/base/text.hpp"
#include "common/client/admin.hpp"
#include "common/config/scalar.hpp"
#include "topology/cli/backup/backup_store.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/question.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

// Selects the names that --topics and --as give in the target. The store may be lost by now.
backup::RestoreChoice names_to_abort(const Invocation& asked) {
    constexpr std::string_view kPlaceholder = "{topic}";
    backup::RestoreChoice names;
    for (const std::string& glob :
         asked.has("topics") ? asked.list("topics") : std::vector<std::string>{"*"}) {
        std::string& name = names.topics.emplace_back(asked.text("as"));
        if (const std::size_t at = name.find(kPlaceholder); at != std::string::npos)
            name.replace(at, kPlaceholder.size(), glob);
    }
    return names;
}

struct MarkedTopics {
    std::vector<std::string> orphans;  // a switchover or failover has ended their restore
    std::string obstacle;              // why another one cannot be aborted here
};

Task<Result<MarkedTopics>> marked_topics_among(
    ClusterSession& session,
    const backup::RestoreChoice& names,
    const backup::UnfinishedRestores& known
) {
    SEALANE_CO_CHECK(co_await session.cluster.refresh_all(session.deadline));
    std::vector<std::string> selected;
    for (const std::string& name : session.cluster.metadata().topic_names())
        if (names.selects(name)) selected.push_back(name);
    SEALANE_CO_TRY(
        auto marked,
        co_await backup::incomplete_topics(session.cluster, std::move(selected), session.deadline)
    );
    for (const auto& [link, topics] : known)
        for (const std::string& topic : topics) marked.erase(topic);
    MarkedTopics found;
    if (marked.empty()) co_return found;
    const auto links = co_await backup::links_of_target(session.cluster, session.deadline);
    if (!links && links.error().code() == ErrorCode::kUnsupportedVersion) {
        found.obstacle =
            "only the cluster's super.users can abort the restore of " + *marked.begin();
        co_return found;
    }
    SEALANE_CO_CHECK(links);
    for (const auto& link : *links) {
        const bool is_restore = link.name.starts_with(backup::kRestoreLinkPrefix);
        if (!is_restore && (link.kind != kafka::kReplicaLink || kafka::has_opened(link.state)))
            continue;
        for (const kafka::MirrorLinkTopic& pin : link.topics)
            if (marked.erase(pin.target_topic) > 0)
                found.obstacle =
                    pin.target_topic +
                    (is_restore
                         ? " has all its records; to finish its restore, rerun it without --abort"
                         : " is a standby's copy; abort its restore at the primary");
    }
    // A restore that has finished since the first read has no link either.
    SEALANE_CO_TRY(
        marked,
        co_await backup::incomplete_topics(
            session.cluster, {marked.begin(), marked.end()}, session.deadline
        )
    );
    found.orphans.assign(marked.begin(), marked.end());
    co_return found;
}

// Another restore may be running, so the flags must select exactly one, with all of its topics.
Status check_selects_one_restore(
    Invocation asked,
    const backup::UnfinishedRestores& restores,
    const std::vector<std::string>& orphans
) {
    const backup::RestoreChoice names = names_to_abort(asked);
    std::vector<std::vector<std::string>> candidates;
    for (const auto& [link, topics] : restores)
        if (!topics.empty() && std::ranges::count(candidates, topics) == 0)
            candidates.push_back(topics);
    if (!orphans.empty() && std::ranges::count(candidates, orphans) == 0)
        candidates.push_back(orphans);
    for (const char* const flag : {"as", "time", "yes"}) asked.flags.erase(flag);
    bool is_exact = candidates.size() <= 1;
    std::string commands;
    for (const auto& topics : candidates) {
        std::string list;
        for (const std::string& topic : topics) {
            is_exact = is_exact && names.selects(topic);
            list += (list.empty() ? "" : ",") + topic;
        }
        asked.flags["topics"] = {list};
        commands += "\n  " + asked.command_line();
    }
    if (is_exact) return {};
    return fail(
        ErrorCode::kBadConfig,
        concat(
            "nothing was aborted, because the command selects ",
            candidates.size() > 1 ? "several restores" : "only a part of a restore",
            ". To abort a whole restore:",
            commands
        )
    );
}

// The point may have expired or been damaged since, so an incomplete topic can be the last copy.
// Brokers that know the mark can set it aside for a super user.
Task<Result<backup::UnfinishedRestores>> topics_to_set_aside(
    ClusterSession& session, const backup::UnfinishedRestores& restores
) {
    backup::UnfinishedRestores kept;
    const auto links = co_await backup::links_of_target(session.cluster, session.deadline);
    if (!links && links.error().code() == ErrorCode::kUnsupportedVersion) co_return kept;
    SEALANE_CO_CHECK(links);
    for (const auto& [link, topics] : restores) {
        std::vector<std::string> existing = topics;
        std::erase_if(existing, [&session](const std::string& name) {
            return name.starts_with("__") || session.cluster.metadata().topic(name) == nullptr;
        });
        if (existing.empty()) continue;
        SEALANE_CO_TRY(
            const auto settings,
            co_await client::Admin(session.cluster)
                .describe_configs({.name = existing.front()}, session.deadline)
        );
        std::ranges::sort(existing);
        if (settings.contains(std::string(kafka::kUnfinishedRestore)))
            kept[link] = std::move(existing);
    }
    // An earlier abort pauses the link after this step.
    for (const auto& link : *links)
        if (link.state != kafka::kLinkRunning) kept.erase(link.name);
    co_return kept;
}

Task<Status> set_aside_and_abort(
    client::ClusterClient& cluster,
    backup::UnfinishedRestores restores,
    const backup::UnfinishedRestores& kept
) {
    for (const auto& [link, topics] : kept) {
        if (link.starts_with(backup::kRestoreLinkPrefix)) {
            SEALANE_CO_CHECK(co_await backup::set_pinned_topics_aside(cluster, link, topics));
            continue;
        }
        SEALANE_CO_CHECK(co_await backup::set_topics_aside(cluster, topics));
        // Clients may recreate these at once, and write to them.
        for (const std::string& topic : topics) std::erase(restores.at(link), topic);
    }
    co_return co_await backup::abort_restores(cluster, std::move(restores));
}

// A restore may have finished while the command waited for its confirmation.
Task<Status> check_still_unfinished(
    ClusterSession& session,
    const backup::UnfinishedRestores& restores,
    const std::vector<std::string>& orphans
) {
    SEALANE_CO_TRY(const Instant deadline, command_deadline(session.context));
    SEALANE_CO_TRY(const auto now, co_await backup::unfinished_restores(session.cluster, deadline));
    SEALANE_CO_TRY(
        const auto marked, co_await backup::incomplete_topics(session.cluster, orphans, deadline)
    );
    if (marked.size() == orphans.size() && std::ranges::includes(now, restores)) co_return Status{};
    co_return fail(
        ErrorCode::kAlreadyExists,
        "nothing was aborted, because a restore has finished or changed meanwhile; rerun the "
        "command to see what is left"
    );
}

Task<Result<ExitCode>> abort_selected_restore(ClusterSession& session) {
    const Invocation& asked = session.context.invocation;
    const backup::RestoreChoice names = names_to_abort(asked);
    if (names.topics.empty()) co_return fail(ErrorCode::kBadConfig, "--topics is empty");
    const bool names_topics = asked.has("topics") || asked.has("as");
    SEALANE_CO_TRY(
        auto restores, co_await backup::unfinished_restores(session.cluster, session.deadline)
    );
    const auto selects = [&names](const std::string& topic) { return names.selects(topic); };
    std::erase_if(restores, [&](const auto& restore) {
        return names_topics && std::ranges::none_of(restore.second, selects);
    });
    SEALANE_CO_TRY(
        const MarkedTopics marked, co_await marked_topics_among(session, names, restores)
    );
    if (restores.empty() && marked.orphans.empty()) {
        if (!marked.obstacle.empty()) co_return fail(ErrorCode::kPolicyViolation, marked.obstacle);
        print(concat("there is no unfinished restore", names_topics ? " of these topics\n" : "\n"));
        co_return ExitCode::kOk;
    }
    const bool aborts_all = !names_topics && !asked.has("time");
    if (!aborts_all) SEALANE_CO_CHECK(check_selects_one_restore(asked, restores, marked.orphans));
    SEALANE_CO_TRY(const auto kept, co_await topics_to_set_aside(session, restores));
    for (const auto& [link, topics] : restores)
        for (const std::string& topic : topics)
            print(concat(
                "delete the incomplete topic ",
                topic,
                kept.contains(link) && std::ranges::binary_search(kept.at(link), topic)
                    ? ", and set its records aside\n"
                    : "; consume its records first if the backup no longer has them\n"
            ));
    for (const std::string& topic : marked.orphans)
        print(
            "delete the topic " + topic +
            ", whose restore a switchover or failover has ended, and set its records aside\n"
        );
    if (const auto ended = co_await confirm(
            session.context,
            concat(
                "Abort ",
                aborts_all ? "every unfinished" : "this",
                " restore in ",
                session.name,
                "?"
            )
        ))
        co_return *ended;
    SEALANE_CO_CHECK(co_await check_still_unfinished(session, restores, marked.orphans));
    SEALANE_CO_CHECK(co_await backup::set_topics_aside(session.cluster, marked.orphans));
    SEALANE_CO_CHECK(co_await set_aside_and_abort(session.cluster, std::move(restores), kept));
    print("aborted\n");
    co_return ExitCode::kOk;
}

}  // namespace

Task<ExitCode> backup_abort_command(CommandContext context) {
    return with_cluster(std::move(context), abort_selected_restore);
}

}  // namespace sealane::topology
