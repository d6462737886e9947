// sealane topic set, grow. Trim and delete are in topic_removal.cpp.

#include "common/client/admin.hpp"
#include "topology/cli/cluster/setting_changes.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topics/topic_removal.hpp"

#include <algorithm>
#include <charconv>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::size_t kSettingsMax = 100;
constexpr std::size_t kDeletedTopicsMax = 1000;

Task<Result<ExitCode>> set(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    const std::string& topic = invocation.arguments.front();
    SEALANE_CO_TRY(
        auto changes, setting_changes(std::span(invocation.arguments).subspan(1), invocation)
    );
    if (changes.empty())
        co_return fail(
            ErrorCode::kBadConfig,
            "name a setting, as in: " +
                session.line_of({"topic set", {topic, "retention.ms=86400000"}})
        );
    const client::ConfigResource resource{client::ConfigResource::Type::kTopic, topic};
    co_return co_await change_settings(
        session, resource, resource, "topic " + topic, std::move(changes)
    );
}

Task<Result<std::int32_t>> wanted_partitions(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    const auto& words = invocation.arguments;
    if ((words.size() == 2) == invocation.has("add"))
        co_return fail(
            ErrorCode::kBadConfig, "name either the new total number of partitions or --add=COUNT"
        );
    const std::string text = words.size() == 2 ? words[1] : invocation.text("add");
    std::int32_t count = 0;
    const char* const end = text.data() + text.size();
    const auto read = std::from_chars(text.data(), end, count);
    if (read.ec != std::errc{} || read.ptr != end || count < 1)
        co_return fail(ErrorCode::kBadConfig, "'" + text + "' is not a valid number of partitions");
    if (words.size() == 2) co_return count;
    SEALANE_CO_TRY(const auto topic, co_await session.cluster.topic(words[0], session.deadline));
    co_return static_cast<std::int32_t>(
        std::min<std::int64_t>(INT32_MAX, count + std::ssize(topic.partitions))
    );
}

Task<Result<ExitCode>> grow(ClusterSession& session) {
    const std::string& topic = session.context.invocation.arguments.front();
    SEALANE_CO_TRY(const std::int32_t count, co_await wanted_partitions(session));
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
         .arguments = "TOPIC [COUNT]",
         .summary = "Add partitions to a topic, up to a total of COUNT",
         .details = "With --add=COUNT instead of the total, that many partitions are added.",
         .flags = with_access({"add"}),
         .arguments_min = 1,
         .arguments_max = 2,
         .body = [](CommandContext context) { return with_cluster(context, grow); }},
        {.words = "topic trim",
         .arguments = "TOPIC",
         .summary = "Delete a topic's records before an offset or a time",
         .details =
             "Shows each partition's first offset now and afterwards, and asks for confirmation.\n"
             "--offset is required, and --offset=end empties the topic. --partition may be "
             "repeated.",
         .flags = with_access({"offset", "partition", "yes"}),
         .arguments_min = 1,
         .arguments_max = 1,
         .body = [](CommandContext context) { return with_cluster(context, trim_topic); }},
        {.words = "topic delete",
         .arguments = "TOPIC ...",
         .summary = "Delete topics and their records",
         .details = "On a terminal, the command shows what each topic holds and which links "
                    "replicate it, and asks for\n"
                    "confirmation. Without a terminal it does not ask, but a pattern such as "
                    "'test.*' then needs --yes.\n"
                    "In a pattern, * stands for any text and ? for one character. It never matches "
                    "an internal topic.",
         .flags = with_access({"yes"}),
         .arguments_min = 1,
         .arguments_max = kDeletedTopicsMax,
         .body = [](CommandContext context) { return with_cluster(context, delete_topics); }},
    };
}

}  // namespace sealane::topology
