// sealane group delete.

#include "common/base/printable.hpp"
#include "common/client/admin.hpp"
#include "common/config/pair_logs.hpp"
#include "common/config/scalar.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/question.hpp"
#include "topology/cli/topics/topic_patterns.hpp"

#include <algorithm>
#include <set>

namespace sealane::topology {
namespace {

using runtime::Task;

// Unlike a topic, a group may have * or ? in its name, and is then meant by itself. A pattern
// matches the groups of a pair only if it names that pair.
Task<Result<std::set<std::string>>> groups_to_delete(ClusterSession& session) {
    const std::vector<std::string>& arguments = session.context.invocation.arguments;
    std::map<std::string, std::string> states;
    if (std::ranges::any_of(arguments, is_topic_pattern)) {
        client::Admin admin(session.cluster);
        SEALANE_CO_TRY(const auto listed, co_await admin.list_groups(session.deadline));
        for (const auto& group : listed) states[group.group_id] = group.group_state;
    }
    std::set<std::string> groups;
    for (const std::string& argument : arguments) {
        if (!is_topic_pattern(argument) || states.contains(argument)) {
            groups.insert(argument);
            continue;
        }
        std::set<std::string> idle;
        for (const auto& [name, state] : states) {
            if (!config::glob_matches(argument, name) ||
                (config::PairKey::parse(name) && !config::PairKey::parse(argument)))
                continue;
            if (state == "Empty") {
                idle.insert(name);
            } else {
                note("group " + printable(name) + " is not empty, and is kept");
            }
        }
        if (idle.empty())
            co_return fail(
                ErrorCode::kNotFound, "no empty group matches '" + printable(argument) + "'"
            );
        groups.merge(idle);
    }
    co_return groups;
}

Task<Result<ExitCode>> delete_groups(ClusterSession& session) {
    const std::vector<std::string>& arguments = session.context.invocation.arguments;
    SEALANE_CO_TRY(const std::set<std::string> groups, co_await groups_to_delete(session));
    if (groups != std::set(arguments.begin(), arguments.end())) {
        for (const std::string& group : groups) note("  " + printable(group));
        if (const auto no = co_await confirm(
                session.context, "These groups and their offsets will be deleted."
            ))
            co_return *no;
    }
    client::Admin admin(session.cluster);
    for (auto group = groups.begin(); group != groups.end(); ++group) {
        SEALANE_CO_TRY(const Instant deadline, command_deadline(session.context));
        const std::string shown = "group " + printable(*group);
        if (const Status done = co_await admin.delete_group(*group, deadline); !done) {
            while (++group != groups.end()) note("group " + printable(*group) + " was not deleted");
            if (done.error().code() != ErrorCode::kNonEmptyGroup) co_return fail(done.error());
            co_return fail(ErrorCode::kNonEmptyGroup, shown + " has members: stop them first");
        }
        note(shown + " and its offsets deleted in " + session.name);
    }
    co_return ExitCode::kOk;
}

}  // namespace

CommandSpec group_delete_command() {
    return {
        .words = "group delete",
        .arguments = "GROUP ...",
        .summary = "Delete empty consumer groups and their offsets",
        .details =
            "A pattern such as 'test-*' stands for the empty groups that match it, and needs "
            "confirmation.",
        .flags = with_access({"yes"}),
        .arguments_min = 1,
        .arguments_max = 1000,
        .body = [](CommandContext context) { return with_cluster(context, delete_groups); }
    };
}

}  // namespace sealane::topology
