#include "topology/cli/topics/queue_end.hpp"

#include "common/base/text.hpp"
#include "common/client/admin.hpp"
#include "common/client/filled_partitions.hpp"
#include "common/client/group_kinds.hpp"
#include "common/client/group_membership.hpp"
#include "common/client/group_settings.hpp"
#include "common/client/open_transactions.hpp"

#include <utility>

namespace sealane::topology {
namespace {

using runtime::Task;

// Gives a member time to fetch from new partitions, and the brokers time to store start offsets.
constexpr Duration kIdleUntilExit = 3s;

// A read_committed group gets no records from behind an open transaction. A group whose settings
// cannot be read may be such a group.
Task<Status> check_nothing_held_back(
    client::ClusterClient& cluster,
    std::string group,
    std::set<TopicPartition> partitions,
    Instant deadline
) {
    SEALANE_CO_TRY(
        const auto open,
        co_await client::open_transactions(cluster, std::move(partitions), deadline)
    );
    if (open.empty()) co_return Status{};
    const client::ConfigResource resource{client::ConfigResource::Type::kGroup, std::move(group)};
    auto settings = co_await client::Admin(cluster).describe_configs(resource, deadline);
    if (settings && (*settings)[client::kShareIsolationKey].value != client::kShareReadCommitted)
        co_return Status{};
    co_return fail(
        ErrorCode::kBusy,
        "an open transaction may hold back records of " + open.begin()->first.to_string() +
            ". To wait longer, raise --timeout"
    );
}

}  // namespace

QueueEnd::QueueEnd(ClusterSession& session, std::set<std::string> topics)
    : session_(session),
      topics_(std::move(topics)),
      idle_since_(now()),
      give_up_at_(session.deadline) {}

Task<Result<bool>> QueueEnd::is_reached(
    const client::ShareConsumer& member, Instant asked, std::size_t acquired
) {
    SEALANE_CO_TRY(const Instant deadline, command_deadline(session_.context));
    if (acquired > 0) give_up_at_ = deadline;
    const std::set<TopicPartition> before = std::exchange(assigned_, member.assignment());
    std::optional<Error> obstacle = member.obstacle();
    if (acquired == 0 && !obstacle && assigned_ == before) {
        if (asked - idle_since_ < kIdleUntilExit) co_return false;
        const Status empty = co_await check_is_empty(deadline);
        if (empty) co_return true;
        obstacle = empty.error();
    }
    idle_since_ = now();
    if (obstacle && now() >= give_up_at_)
        co_return fail(obstacle->in("the queue may have more records"));
    co_return false;
}

Task<Status> QueueEnd::check_is_empty(Instant deadline) {
    const std::string group = session_.context.invocation.text("group");
    SEALANE_CO_TRY(
        const auto lags,
        co_await client::fetch_share_lags(session_.cluster, group, topics_, deadline)
    );
    std::int64_t lag = 0;
    for (const auto& [partition, one] : lags) lag += one;
    if (std::exchange(lag_, lag) != lag) give_up_at_ = deadline;
    if (lag > 0)
        co_return fail(
            ErrorCode::kBusy,
            concat(
                "the group has not finished ",
                lag,
                " records. They may wait for another member, for the session timeout of a dead "
                "one, or for an open transaction. To wait longer, raise --timeout"
            )
        );
    std::set<TopicPartition> without_start;
    for (const std::string& name : topics_) {
        SEALANE_CO_TRY(const auto topic, co_await session_.cluster.topic(name, deadline));
        for (const auto& one : topic.partitions)
            if (!lags.contains({name, one.id})) without_start.insert({name, one.id});
    }
    if (without_start.empty()) co_return Status{};
    co_return co_await check_partitions_without_start(std::move(without_start), deadline);
}

// Kafka stores a start offset only with a partition's first acknowledgement. Until then any record
// may be unfinished, unless this member alone has the partition and has asked for records in vain.
Task<Status> QueueEnd::check_partitions_without_start(
    std::set<TopicPartition> partitions, Instant deadline
) {
    client::ClusterClient& cluster = session_.cluster;
    const std::string group = session_.context.invocation.text("group");
    SEALANE_CO_TRY(
        const auto described, co_await client::Admin(cluster).describe_group(group, deadline)
    );
    std::map<TopicPartition, int> members;
    for (const auto& member : described.members) {
        SEALANE_CO_TRY(const auto assigned, client::decode_assignment(member.member_assignment));
        for (const TopicPartition& partition : assigned) ++members[partition];
    }
    std::set<TopicPartition> own;
    for (const TopicPartition& partition : assigned_)
        if (members[partition] == 1 && partitions.erase(partition) > 0) own.insert(partition);
    const Status unblocked =
        co_await check_nothing_held_back(cluster, group, std::move(own), deadline);
    // A transaction that was open at the last check may have ended after the member's last poll.
    const Status was_unblocked = std::exchange(unblocked_, unblocked);
    SEALANE_CO_CHECK(unblocked);
    SEALANE_CO_CHECK(was_unblocked);
    SEALANE_CO_TRY(
        const auto filled,
        co_await client::filled_partitions(cluster, std::move(partitions), deadline)
    );
    if (filled.empty()) co_return Status{};
    co_return fail(
        ErrorCode::kOffsetNotAvailable,
        "another member has " + filled.begin()->first.to_string() +
            ", whose lag is unknown until the group acknowledges a record there. If that "
            "member is dead, raise --timeout above its session timeout"
    );
}

}  // namespace sealane::topology
