// Registers the group APIs and runs the coordinator with the broker.

#include "broker/api/groups/group_handlers.hpp"
#include "broker/api/share_groups_offered.hpp"
#include "broker/metadata/group_configs.hpp"
#include "common/base/assert.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

using runtime::Task;

// Holds the coordinator until the broker stops its tasks, then ends what it has parked.
Task<void> run_coordinator(GroupServicesPtr services) {
    runtime::TaskGroup& tasks = services->broker.tasks;
    runtime::Event stopping(services->broker.world.waits());
    tasks.on_stop([&stopping] { stopping.notify_all(); });
    services->coordinator.start();
    while (!tasks.stopping()) (void)co_await stopping.wait_until(Instant::never());
    co_await services->coordinator.stop();
}

groups::GroupConfig group_config(const Services& services, const PairConfig* pair) {
    const BrokerConfig& config = services.config;
    groups::GroupConfig made;
    made.min_session_timeout_ms = config.group_min_session_timeout_ms;
    made.max_session_timeout_ms = config.group_max_session_timeout_ms;
    made.initial_rebalance_delay_ms = config.group_initial_rebalance_delay_ms;
    made.max_size = config.group_max_size;
    made.offset_metadata_max_bytes = config.offset_metadata_max_bytes;
    made.offsets_retention_ms = config.offsets_retention_ms;
    made.retention_check_ms =
        std::clamp<std::int64_t>(made.offsets_retention_ms, 1000, made.retention_check_ms);
    made.offsets_topic_partitions = config.offsets_topic_partitions;
    const ConsumerGroupOptions& consumer = config.group_consumer;
    made.consumer.session_timeout_ms = consumer.session_timeout_ms;
    made.consumer.heartbeat_interval_ms = consumer.heartbeat_interval_ms;
    const auto settings_of = [&services, pair](std::string_view group) {
        const std::string name =
            pair == nullptr ? std::string(group) : config::PairKey{pair->name, group}.qualified();
        return group_configs(*services.metadata.image(), name);
    };
    made.consumer.group_timeouts = [&config, settings_of](std::string_view group) {
        const GroupTimeouts own = group_timeouts(config, settings_of(group));
        return groups::MemberTimeouts{own.session_ms, own.heartbeat_ms};
    };
    made.share.timeouts_of = [&config, settings_of](std::string_view group) {
        const GroupTimeouts own = share_settings(config, settings_of(group)).timeouts;
        return groups::MemberTimeouts{own.session_ms, own.heartbeat_ms};
    };
    made.share.max_size = config.group_share.max_size;
    made.consumer.max_size = consumer.max_size;
    made.consumer.pattern_refresh_ms = consumer.regex_refresh_interval_ms;
    const std::string& policy = consumer.migration_policy;
    made.consumer.migration.to_consumer = policy == "bidirectional" || policy == "upgrade";
    made.consumer.migration.to_classic = policy == "bidirectional" || policy == "downgrade";
    made.consumer.assignors.clear();
    for (const std::string& name : consumer.assignors) {
        const auto assignor = groups::assignor_of(name);
        SEALANE_ASSERT(assignor.has_value());  // validate() saw to it
        made.consumer.assignors.push_back(*assignor);
    }
    return made;
}

// Returns null if no coordinator of this broker writes the topic now.
GroupServicesPtr writer_of(const GroupCoordinators& all, std::string_view topic) {
    for (const GroupServicesPtr& one : all.all())
        if (one->topic.name() == topic && one->topic.is_open()) return one;
    return nullptr;
}

Task<Status> end_in_group_log(GroupCoordinatorsPtr all, TopicPartition at, TransactionEnd end) {
    const GroupServicesPtr writer = writer_of(*all, at.topic);
    if (writer == nullptr) co_return fail(ErrorCode::kNotCoordinator);
    co_return co_await writer->coordinator.end_transaction(at.partition, end);
}

std::vector<GroupStanding> all_standings(const GroupCoordinators& all) {
    std::vector<GroupStanding> standings;
    for (const GroupServicesPtr& one : all.all()) {
        const auto catalog = catalog_for(one->broker, {}, one->stamp);
        for (GroupStanding& group : one->coordinator.standings(*catalog)) {
            group.group_id = GroupCoordinators::qualified(*one, group.group_id);
            standings.push_back(std::move(group));
        }
    }
    return standings;
}

void add_share_group_apis(ApiRegistry& registry, const GroupCoordinatorsPtr& all) {
    add_share_member_apis(registry, all);
    add_share_offset_apis(registry, all);
    add_store_share_state(registry, all);
    registry.run_on(kafka::kStoreShareStateApi, RunsOn::kFirstShard);
    using enum kafka::ApiKey;
    for (const kafka::ApiKey key :
         {kShareGroupHeartbeat,
          kShareGroupDescribe,
          kDescribeShareGroupOffsets,
          kAlterShareGroupOffsets,
          kDeleteShareGroupOffsets}) {
        registry.run_on(key, RunsOn::kFirstShard);
        registry.offer_if(key, [&services = all->own()->broker] {
            return offers_share_groups(services, nullptr);
        });
    }
}

}  // namespace

GroupServices::GroupServices(Services& all, const PairConfig* of_pair)
    : broker(all),
      pair(of_pair),
      topic(
          all,
          pair == nullptr ? std::string(groups::kOffsetsTopic)
                          : config::pair_groups_log(pair->name),
          pair
      ),
      coordinator(all.world, group_config(all, pair), topic) {}

ErrorCode error_for_member(const Services& broker, ErrorCode error) {
    const bool may_have_moved = error == ErrorCode::kGroupIdNotFound && broker.last_takeover();
    return may_have_moved ? ErrorCode::kUnknownMemberId : error;
}

std::string client_host(const RequestContext& context) {
    return "/" + std::string(host_of(context.client_address));
}

void register_group_apis(ApiRegistry& registry, Services& services) {
    const auto shared = std::make_shared<const GroupCoordinators>(services);
    add_consumer_group_heartbeat(registry, shared);
    add_consumer_group_describe(registry, shared);
    add_find_coordinator(registry, shared);
    add_join_group(registry, shared);
    add_sync_group(registry, shared);
    add_heartbeat(registry, shared);
    add_leave_group(registry, shared);
    add_offset_commit(registry, shared);
    add_offset_fetch(registry, shared);
    add_offset_delete(registry, shared);
    add_describe_groups(registry, shared);
    add_list_groups(registry, shared);
    add_delete_groups(registry, shared);
    add_txn_offset_commit(registry, shared);
    add_share_group_apis(registry, shared);
    using enum kafka::ApiKey;
    for (const kafka::ApiKey frequent :
         {kConsumerGroupHeartbeat,
          kFindCoordinator,
          kJoinGroup,
          kSyncGroup,
          kHeartbeat,
          kLeaveGroup,
          kOffsetCommit,
          kOffsetFetch,
          kTxnOffsetCommit})
        registry.run_on(frequent, RunsOn::kFirstShard);
    const GroupServicesPtr own = shared->own();
    services.groups = {
        .ensure_ready = [own] { return own->coordinator.ensure_ready(); },
        .writes = [shared](std::string_view topic) { return writer_of(*shared, topic) != nullptr; },
        .end_transaction = [shared](
                               TopicPartition at, TransactionEnd end
                           ) { return end_in_group_log(shared, std::move(at), end); },
        .standings = [shared] { return all_standings(*shared); },
        .pending_topics = [own](
                              PartitionId partition, ProducerId producer
                          ) { return own->coordinator.pending_topics(partition, producer); },
        .coordinates_share_group =
            [shared](std::string_view pair) {
                return shared->of_pair(pair)->coordinator.has_share_group();
            },
    };
    services.metric_sources.push_back(shared.get());
    for (const GroupServicesPtr& one : shared->all())
        services.on_ready.push_back([one] {
            one->broker.tasks.spawn([one] { return run_coordinator(one); });
        });
}

}  // namespace sealane::broker
