#include "topology/cli/topics/queue_consume.hpp"

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/client/group_kinds.hpp"
#include "common/client/group_settings.hpp"
#include "common/client/share_consumer.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topics/queue_end.hpp"
#include "topology/cli/topics/topic_patterns.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kPollForJobs = 200ms;
constexpr Duration kWaitToLeaveQueue = 3s;
constexpr std::size_t kJobsAtOnce = 100;

Status check_queue_flags(const Invocation& invocation) {
    if (!invocation.has("group"))
        return fail(ErrorCode::kBadConfig, "--share needs the share group's name in --group");
    for (const char* const flag :
         {"offset", "from-beginning", "until", "last", "partition", "isolation"})
        if (invocation.has(flag))
            return fail(
                ErrorCode::kBadConfig,
                concat(
                    "--share cannot be combined with --",
                    flag,
                    ", because the group decides what its members get; see `sealane group reset` "
                    "and `sealane group config`"
                )
            );
    return {};
}

// Kafka's default skips the records that are already there, which looks like an empty queue.
Task<void> note_if_queue_is_new(ClusterSession& session, const std::set<std::string>& topics) {
    const std::string group = session.context.invocation.text("group");
    const auto starts = co_await client::fetch_offsets_of(
        session.cluster, group, client::GroupKind::kShare, session.deadline
    );
    if (!starts) co_return;
    std::set<std::string> unread = topics;
    for (const auto& [partition, offset] : *starts) unread.erase(partition.topic);
    if (unread.empty()) co_return;
    client::GroupSettingsReader reader(session.cluster);
    const std::set<std::string> known{group};
    auto settings = co_await reader.read(
        known, [&group](const std::string& name) { return name == group; }, session.deadline
    );
    if (settings && (*settings)[group].contains("share.auto.offset.reset")) co_return;
    for (const std::string& topic : unread) {
        const SuggestedCommand rewind{
            "group reset", {group}, {{"share"}, {"topic", topic}, {"offset", "beginning"}}
        };
        note(
            "share group " + printable(group) + " has no offsets in " + topic +
            ", so it starts where share.auto.offset.reset says, by default at the end. To get all "
            "records, also those that the group has finished by then, stop it and run: " +
            session.line_of(rewind)
        );
    }
}

Task<Status> work_through_queue(
    ClusterSession& session, client::ShareConsumer& member, RecordPrinter& printer, QueueEnd end
) {
    // Each acquired job uses up a delivery, so a run that cannot print at all takes only one.
    std::size_t at_once = 1;
    std::size_t unaccepted = 0;
    while (!session.context.interrupted() && !printer.is_done()) {
        SEALANE_CO_TRY(Instant deadline, command_deadline(session.context));
        const auto most = static_cast<std::int32_t>(std::min(printer.left(), at_once));
        const Instant asked = session.context.world.now();
        SEALANE_CO_TRY(auto records, co_await member.poll(most, kPollForJobs, deadline));
        const std::size_t acquired = records.size();
        SEALANE_CO_CHECK(co_await printer.print_records(records));
        if (output_error() || records.size() < acquired) break;
        SEALANE_CO_TRY(deadline, command_deadline(session.context));
        if (const Status accepted = co_await member.accept(deadline); !accepted) {
            unaccepted += acquired;
            note("warning: the last records were not accepted: " + accepted.error().to_string());
        }
        at_once = std::min(at_once + acquired, kJobsAtOnce);
        if (!session.context.invocation.enabled("exit")) continue;
        SEALANE_CO_TRY(const bool is_empty, co_await end.is_reached(member, asked, acquired));
        if (is_empty) break;
    }
    if (unaccepted == 0 || session.context.interrupted()) co_return Status{};
    co_return fail(
        ErrorCode::kInvalidRecordState,
        concat(unaccepted, " printed records may be delivered again, because accepting them failed")
    );
}

}  // namespace

Task<Status> read_in_share_group(ClusterSession& session, RecordPrinter& printer) {
    SEALANE_CO_CHECK(check_queue_flags(session.context.invocation));
    SEALANE_CO_TRY(const auto named, co_await named_topics(session));
    for (const std::string& topic : named)
        SEALANE_CO_CHECK(co_await session.cluster.topic(topic, session.deadline));
    const std::set<std::string> topics(named.begin(), named.end());
    co_await note_if_queue_is_new(session, topics);
    client::ShareConsumer member(session.cluster, session.context.invocation.text("group"), topics);
    const Status status = co_await work_through_queue(session, member, printer, {session, topics});
    co_await member.stop(session.context.world.now() + kWaitToLeaveQueue);
    co_return status;
}

}  // namespace sealane::topology
