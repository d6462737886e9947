#include "broker/groups/group_coordinator.hpp"

#include "broker/coordinator/shard_set_steps.hpp"

namespace sealane::broker {

template class CoordinatorShard<groups::GroupMachine>;
template class ShardSet<groups::GroupMachine>;

namespace groups {
namespace {

// 8-4-4-4-12 hexadecimal digits, as Java writes a UUID and tools expect in member ids.
std::string dashed(const Uuid& uuid) {
    static constexpr std::string_view kDigits = "0123456789abcdef";
    std::string text;
    for (std::size_t i = 0; i < uuid.bytes.size(); ++i) {
        if (i == 4 || i == 6 || i == 8 || i == 10) text += '-';
        text += kDigits[uuid.bytes[i] >> 4U];
        text += kDigits[uuid.bytes[i] & 0xfU];
    }
    return text;
}

Result<ChangeSharesReply> with_error_lifted(Result<ChangeSharesReply> reply) {
    if (reply && reply->error != ErrorCode::kNone) return fail(reply->error, reply->message);
    return reply;
}

}  // namespace

GroupCoordinator::GroupCoordinator(
    runtime::World& world, GroupConfig config, CoordinatorTopic& topic
)
    : world_(world),
      topic_(topic),
      shards_(world, config, topic, config.offsets_topic_partitions) {}

GroupCoordinator::~GroupCoordinator() = default;

void GroupCoordinator::start() {
    shards_.start();
}

runtime::Task<void> GroupCoordinator::stop() {
    return shards_.stop();
}

template <class R, class Q>
runtime::Task<Result<R>> GroupCoordinator::ask(Q request) {
    std::string key = request.group_id;
    return shards_.ask<R>(std::move(key), std::move(request));
}

runtime::Task<Result<JoinReply>> GroupCoordinator::join(JoinRequest request) {
    return ask<JoinReply>(std::move(request));
}
runtime::Task<Result<SyncReply>> GroupCoordinator::sync(SyncRequest request) {
    return ask<SyncReply>(std::move(request));
}
runtime::Task<Result<HeartbeatReply>> GroupCoordinator::heartbeat(HeartbeatRequest request) {
    return ask<HeartbeatReply>(std::move(request));
}
runtime::Task<Result<LeaveReply>> GroupCoordinator::leave(LeaveRequest request) {
    return ask<LeaveReply>(std::move(request));
}
runtime::Task<Result<CommitReply>> GroupCoordinator::commit(CommitRequest request) {
    return ask<CommitReply>(std::move(request));
}
runtime::Task<Result<DeleteGroupReply>> GroupCoordinator::delete_group(DeleteGroupRequest request) {
    return ask<DeleteGroupReply>(std::move(request));
}
runtime::Task<Result<DeleteOffsetsReply>> GroupCoordinator::delete_offsets(
    DeleteOffsetsRequest request
) {
    return ask<DeleteOffsetsReply>(std::move(request));
}

runtime::Task<Result<ConsumerHeartbeatReply>> GroupCoordinator::consumer_heartbeat(
    ConsumerHeartbeatRequest request
) {
    SEALANE_CO_TRY(const Shards::ShardPtr shard, co_await shards_.shard_of(request.group_id));
    SEALANE_CO_TRY(Reply reply, co_await shard->submit(Request(std::move(request))));
    // Another node may lead the group by now, and give away what this member has: the member must
    // not be told to go on.
    SEALANE_CO_CHECK(co_await shard->confirm_leadership());
    co_return std::get<ConsumerHeartbeatReply>(std::move(reply));
}

runtime::Task<Result<ShareHeartbeatReply>> GroupCoordinator::share_heartbeat(
    ShareHeartbeatRequest request
) {
    return ask<ShareHeartbeatReply>(std::move(request));
}

runtime::Task<Result<StoreSharesReply>> GroupCoordinator::store_shares(StoreSharesRequest request) {
    const std::string first = request.partitions.at(0).key.group_id;
    SEALANE_CO_TRY(const Shards::ShardPtr shard, co_await shards_.shard_of(first));
    for (const auto& one : request.partitions)
        if (partition_of(one.key.group_id) != partition_of(first))
            co_return fail(ErrorCode::kNotCoordinator);
    SEALANE_CO_TRY(Reply reply, co_await shard->submit(Request(std::move(request))));
    // A request that wrote nothing has not shown that this node still coordinates the groups.
    SEALANE_CO_CHECK(co_await shard->confirm_leadership());
    auto& stored = std::get<StoreSharesReply>(reply);
    if (stored.error_code != ErrorCode::kNone) co_return fail(stored.error_code);
    co_return std::move(stored);
}

runtime::Task<Result<ChangeSharesReply>> GroupCoordinator::reset_shares(ResetSharesRequest request
) {
    co_return with_error_lifted(co_await ask<ChangeSharesReply>(std::move(request)));
}

runtime::Task<Result<ChangeSharesReply>> GroupCoordinator::delete_shares(DeleteSharesRequest request
) {
    co_return with_error_lifted(co_await ask<ChangeSharesReply>(std::move(request)));
}

runtime::Task<Result<std::optional<DescribedShareGroup>>> GroupCoordinator::describe_share(
    std::string group_id
) {
    SEALANE_CO_TRY(const Shards::ShardPtr shard, co_await shards_.shard_of(group_id));
    const auto look = [&](const CoordinatorCore& core) { return core.shares().describe(group_id); };
    co_return co_await shard->read(look);
}

runtime::Task<Result<std::vector<ShareStart>>> GroupCoordinator::share_starts(
    std::string group_id, std::shared_ptr<const TopicCatalog> catalog
) {
    SEALANE_CO_TRY(const Shards::ShardPtr shard, co_await shards_.shard_of(group_id));
    const auto look = [&](const CoordinatorCore& core) {
        return core.shares().starts(group_id, *catalog);
    };
    co_return co_await shard->read(look);
}

bool GroupCoordinator::counts(const TopicPartition& partition, const CommittedOffset& offset)
    const {
    return is_about(offset, topic_.topic_id(partition.topic));
}

std::optional<CommittedOffset> GroupCoordinator::committed(
    const CoordinatorCore& core, const std::string& group_id, const TopicPartition& partition
) const {
    auto found = core.committed(group_id, partition);
    if (found && !counts(partition, *found)) found.reset();
    return found;
}

runtime::Task<Result<std::vector<std::optional<CommittedOffset>>>> GroupCoordinator::fetch(
    std::string group_id, std::vector<TopicPartition> partitions
) {
    SEALANE_CO_TRY(const Shards::ShardPtr shard, co_await shards_.shard_of(group_id));
    const auto look = [&](const CoordinatorCore& core) {
        std::vector<std::optional<CommittedOffset>> found;
        found.reserve(partitions.size());
        for (const TopicPartition& partition : partitions)
            found.push_back(committed(core, group_id, partition));
        return found;
    };
    co_return co_await shard->read(look);
}

runtime::Task<Result<std::vector<GroupCoordinator::StableOffset>>> GroupCoordinator::fetch_stable(
    std::string group_id, OffsetReader reader, std::vector<TopicPartition> partitions
) {
    SEALANE_CO_TRY(const Shards::ShardPtr shard, co_await shards_.shard_of(group_id));
    ErrorCode refused = ErrorCode::kNone;
    const auto look = [&](const CoordinatorCore& core) {
        std::vector<StableOffset> found;
        refused = core.check_reader(group_id, reader);
        if (refused != ErrorCode::kNone) return found;
        found.reserve(partitions.size());
        for (const TopicPartition& partition : partitions)
            found.push_back(
                {committed(core, group_id, partition), core.is_pending(group_id, partition)}
            );
        return found;
    };
    auto found = co_await shard->read(look);
    if (found && refused != ErrorCode::kNone) co_return fail(refused);
    co_return found;
}

runtime::Task<Status> GroupCoordinator::end_transaction(PartitionId partition, TransactionEnd end) {
    SEALANE_CO_TRY(const Shards::ShardPtr shard, shards_.shard_at(partition));
    SEALANE_CO_TRY(const Reply reply, co_await shard->submit(Request(EndTransactionRequest{end})));
    const ErrorCode error = std::get<EndTransactionReply>(reply).error;
    if (error != ErrorCode::kNone) co_return fail(error);
    co_return Status{};
}

runtime::Task<Result<std::vector<CoordinatorCore::FetchedOffset>>> GroupCoordinator::fetch_all(
    std::string group_id, OffsetReader reader
) {
    SEALANE_CO_TRY(const Shards::ShardPtr shard, co_await shards_.shard_of(group_id));
    ErrorCode refused = ErrorCode::kNone;
    const auto look = [&](const CoordinatorCore& core) {
        refused = core.check_reader(group_id, reader);
        auto all = core.all_committed(group_id);
        std::erase_if(all, [this](const auto& each) {
            return !counts(each.partition, each.value);
        });
        return all;
    };
    auto found = co_await shard->read(look);
    if (found && refused != ErrorCode::kNone) co_return fail(refused);
    co_return found;
}

Result<GroupTopics> GroupCoordinator::pending_topics(PartitionId partition, ProducerId producer)
    const {
    SEALANE_TRY(const Shards::ShardPtr shard, shards_.shard_at(partition));
    if (!shard->loaded()) return fail(ErrorCode::kCoordinatorLoadInProgress);
    GroupTopics topics;
    shard->shows([&](const CoordinatorCore& core) {
        topics = core.pending_topics(producer);
        return true;
    });
    return topics;
}

runtime::Task<Result<bool>> GroupCoordinator::knows(std::string group_id) {
    SEALANE_CO_TRY(const Shards::ShardPtr shard, co_await shards_.shard_of(group_id));
    if (!shard->loaded()) co_return fail(ErrorCode::kCoordinatorLoadInProgress);
    co_return shard->shows([&](const CoordinatorCore& core) { return core.knows(group_id); });
}

runtime::Task<Result<std::optional<DescribedGroup>>> GroupCoordinator::describe(std::string group_id
) {
    SEALANE_CO_TRY(const Shards::ShardPtr shard, co_await shards_.shard_of(group_id));
    const auto look = [&](const CoordinatorCore& core) { return core.describe(group_id); };
    co_return co_await shard->read(look);
}

runtime::Task<Result<std::optional<DescribedConsumerGroup>>> GroupCoordinator::describe_consumer(
    std::string group_id
) {
    SEALANE_CO_TRY(const Shards::ShardPtr shard, co_await shards_.shard_of(group_id));
    const auto look = [&](const CoordinatorCore& core) { return core.describe_consumer(group_id); };
    co_return co_await shard->read(look);
}

runtime::Task<Result<std::vector<ListedGroup>>> GroupCoordinator::list() {
    std::vector<ListedGroup> groups;
    SEALANE_CO_TRY(const auto shards, shards_.led());
    // A pair's log may wait for its standby. That must not hold up the list of the whole cluster,
    // nor the requests behind it on a mirror's connection.
    const bool is_of_pair = !shards.empty() && topic_.takeover().has_value();
    for (const Shards::ShardPtr& shard : shards) {
        const auto look = [](const CoordinatorCore& core) { return core.list(); };
        Result<std::vector<ListedGroup>> listed;
        if (is_of_pair && shard->loaded()) {
            listed = shard->shows(look);
        } else {
            listed = co_await shard->read(look);
        }
        if (listed) {
            for (ListedGroup& group : *listed) groups.push_back(std::move(group));
        } else if (listed.error().code() != ErrorCode::kNotCoordinator) {
            co_return fail(listed.error());
        }
        // Otherwise it is not led here any more: another node lists its groups.
    }
    co_return groups;
}

std::string GroupCoordinator::fresh_suffix() {
    return dashed(world_.random_uuid());
}

std::vector<GroupStanding> GroupCoordinator::standings(const TopicCatalog& catalog) const {
    std::vector<GroupStanding> all;
    for (const auto& [partition, shard] : shards_.all()) {
        if (!shard->loaded()) continue;
        shard->shows([this, &all, &catalog](const CoordinatorCore& core) {
            for (const ListedGroup& group : core.list()) {
                GroupStanding& one = all.emplace_back();
                one.group_id = group.group_id;
                one.members = core.members_of(group.group_id);
                for (const auto& found : core.all_committed(group.group_id))
                    if (counts(found.partition, found.value))
                        one.committed.emplace_back(found.partition, found.value.offset);
                for (const ShareStart& start : core.shares().starts(group.group_id, catalog))
                    if (start.offset != kNoOffset)
                        one.committed.emplace_back(start.partition, start.offset);
            }
            return true;
        });
    }
    return all;
}

bool GroupCoordinator::has_share_group() const {
    const auto has_one = [](const CoordinatorCore& core) { return !core.shares().empty(); };
    return std::ranges::any_of(shards_.all(), [&has_one](const auto& entry) {
        return entry.second->loaded() && entry.second->shows(has_one);
    });
}

void GroupCoordinator::collect(runtime::MetricSink& sink) const {
    GroupCounts sum;
    std::size_t loaded = 0;
    for (const auto& [partition, shard] : shards_.all()) {
        if (!shard->loaded()) continue;
        ++loaded;
        const GroupCounts counts =
            shard->shows([](const CoordinatorCore& core) { return core.counts(); });
        sum.groups += counts.groups;
        sum.members += counts.members;
        sum.offsets += counts.offsets;
        sum.rebalances += counts.rebalances;
    }
    const auto number = [](std::size_t count) { return static_cast<double>(count); };
    sink.gauge("sealane_groups_groups", "Groups this broker coordinates", number(sum.groups));
    sink.gauge("sealane_groups_members", "Members of all groups", number(sum.members));
    sink.gauge("sealane_groups_offsets", "Committed offsets", number(sum.offsets));
    sink.counter(
        "sealane_groups_rebalances_total",
        "Generations started, or target assignments computed, since the groups were loaded",
        number(sum.rebalances)
    );
    sink.gauge(
        "sealane_groups_partitions_loading",
        "Partitions of __consumer_offsets not loaded yet",
        number(shards_.all().size() - loaded)
    );
}

}  // namespace groups
}  // namespace sealane::broker
