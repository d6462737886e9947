// sealane topic set, grow.

#include "common/client/admin.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/name_value.hpp"
#include "topology/cli/output.hpp"

#include <charconv>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::size_t kSettingsMax = 100;

Result<std::vector<client::ConfigChange>> changes_of(const Invocation& invocation) {
    std::vector<client::ConfigChange> changes;
    for (std::size_t i = 1; i < invocation.arguments.size(); ++i) {
        SEALANE_TRY(const auto setting, parse_name_value(invocation.arguments[i]));
        changes.push_back({.key = setting.first, .value = setting.second});
    }
    for (const std::string& name : invocation.list("unset")) {
        changes.push_back(
            {.key = name,
             .operation = client::ConfigChange::Operation::kDelete,
             .value = std::nullopt}
        );
    }
    if (changes.empty())
        return fail(
            ErrorCode::kBadConfig,
            "name a setting, as in: sealane topic set " + invocation.arguments.front() +
                " retention.ms=86400000"
        );
    return changes;
}

Task<Result<ExitCode>> set(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    const std::string& topic = invocation.arguments.front();
    SEALANE_CO_TRY(const auto changes, changes_of(invocation));
    client::Admin admin(session.cluster);
    SEALANE_CO_CHECK(co_await admin.alter_configs(
        {client::ConfigResource::Type::kTopic, topic}, changes, session.deadline
    ));
    for (const client::ConfigChange& change : changes) {
        note(
            "topic " + topic + " in " + session.name + ": " + change.key +
            (change.value ? "=" + *change.value : " has its default again")
        );
    }
    co_return ExitCode::kOk;
}

Task<Result<ExitCode>> grow(ClusterSession& session) {
    const auto& words = session.context.invocation.arguments;
    const std::string& topic = words[0];
    std::int32_t count = 0;
    const char* const end = words[1].data() + words[1].size();
    const auto read = std::from_chars(words[1].data(), end, count);
    if (read.ec != std::errc{} || read.ptr != end || count < 1)
        co_return fail(
            ErrorCode::kBadConfig, "'" + words[1] + "' is not a valid total number of partitions"
        );
    client::Admin admin(session.cluster);
    SEALANE_CO_CHECK(co_await admin.create_partitions(topic, count, session.deadline));
    note(
        "topic " + topic + " in " + session.name + " has " + count_text(count) +
        " partitions; from now on a key may map to a different partition"
    );
    co_return ExitCode::kOk;
}

}  // namespace

std::vector<CommandSpec> topic_changes() {
    return {
        {.words = "topic set",
         .arguments = "TOPIC [NAME=VALUE ...]",
         .summary = "Change a topic's settings",
         .details = "sealane topic set orders retention.ms=86400000 --unset=cleanup.policy",
         .flags = with_access({"unset"}),
         .arguments_min = 1,
         .arguments_max = kSettingsMax,
         .body = [](CommandContext context) { return with_cluster(context, set); }},
        {.words = "topic grow",
         .arguments = "TOPIC COUNT",
         .summary = "Add partitions to a topic, up to a total of COUNT",
         .details = "",
         .flags = with_access(),
         .arguments_min = 2,
         .arguments_max = 2,
         .body = [](CommandContext context) { return with_cluster(context, grow); }},
    };
}

}  // namespace sealane::topology
