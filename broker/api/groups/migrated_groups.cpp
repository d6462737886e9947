// Groups whose applications move from an ordinary listener to a pair listener. The pair's
// coordinator asks the cluster's own one about them, as an administrator would.

#include "broker/api/groups/group_handlers.hpp"
#include "broker/api/node_call.hpp"
#include "broker/api/share_groups_offered.hpp"
#include "common/kafka/messages/consumer_groups.hpp"
#include "common/kafka/messages/group_admin.hpp"
#include "common/kafka/messages/offsets.hpp"
#include "common/kafka/messages/share_groups.hpp"
#include "common/kafka/messages/share_offsets.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

using runtime::Task;

constexpr Duration kOwnCoordinatorTimeout = 5s;
constexpr Duration kMigrationNoticeEvery = 10s;

// Clients repeat the request at the same coordinator, whatever went wrong at the other one.
Error migration_waits(std::string why) {
    return {ErrorCode::kCoordinatorLoadInProgress, std::move(why)};
}

Status check_own_coordinator(ErrorCode code) {
    if (code == ErrorCode::kNone) return {};
    return fail(
        migration_waits("the group's earlier offsets cannot be read: " + Error(code).to_string())
    );
}

template <class Request>
Task<Result<typename Request::Response>> ask_own_coordinator(
    Services& broker, std::string group_id, Request request
) {
    const BrokerId node =
        coordinator_place(*broker.metadata.image(), groups::kOffsetsTopic, group_id).leader;
    auto response = co_await call_node(
        broker, node, PeerLane::kBroker, std::move(request), kOwnCoordinatorTimeout
    );
    if (!response) SEALANE_CO_CHECK(check_own_coordinator(response.error().code()));
    co_return response;
}

// Whether these are a pair's groups, in a cluster that may have groups of its own.
bool has_groups_of_both_kinds(const GroupServices& services) {
    return services.pair != nullptr &&
           services.broker.metadata.image()->topic(groups::kOffsetsTopic) != nullptr;
}

Task<Result<bool>> may_migrate(GroupServicesPtr services, std::string group_id) {
    if (group_id.empty() || !has_groups_of_both_kinds(*services)) co_return false;
    SEALANE_CO_TRY(const bool known, co_await services->coordinator.knows(std::move(group_id)));
    co_return !known;
}

// An application may keep a second client with the same group id for topics outside the pair.
Task<Result<bool>> reads_on_ordinary_listeners(GroupServicesPtr services, std::string group_id) {
    const auto is_in_pair = [&services](const std::string& topic) {
        return services->pair->has_topic(topic);
    };
    kafka::ConsumerGroupDescribeRequest as_consumer;
    as_consumer.group_ids = {group_id};
    SEALANE_CO_TRY(
        const auto consumer, co_await ask_own_coordinator(services->broker, group_id, as_consumer)
    );
    if (const auto& group = consumer.groups.at(0);
        group.error_code != ErrorCode::kGroupIdNotFound) {
        SEALANE_CO_CHECK(check_own_coordinator(group.error_code));
        co_return std::ranges::any_of(group.members, [&](const auto& member) {
            return std::ranges::any_of(member.subscribed_topic_names, is_in_pair) ||
                   std::ranges::any_of(member.assignment.topic_partitions, [&](const auto& topic) {
                       return is_in_pair(topic.topic_name);
                   });
        });
    }
    kafka::DescribeGroupsRequest as_classic;
    as_classic.groups = {group_id};
    SEALANE_CO_TRY(
        const auto classic, co_await ask_own_coordinator(services->broker, group_id, as_classic)
    );
    const auto& group = classic.groups.at(0);
    if (group.error_code == ErrorCode::kGroupIdNotFound) co_return false;
    SEALANE_CO_CHECK(check_own_coordinator(group.error_code));
    // Subscriptions are unknown during a rebalance, and in other protocols such as Connect's.
    co_return std::ranges::any_of(group.members, [&](const auto& member) {
        const auto topics = groups::parse_subscribed_topics(member.member_metadata.view());
        return group.protocol_type != "consumer" || !topics ||
               std::ranges::any_of(*topics, is_in_pair);
    });
}

Task<Result<FetchedOffsets>> own_offsets_in_pair(
    GroupServicesPtr services, std::string group_id, bool require_stable
) {
    kafka::OffsetFetchRequest request;
    request.require_stable = require_stable;
    request.groups.emplace_back().group_id = group_id;
    request.groups.back().topics.reset();
    SEALANE_CO_TRY(
        const auto response, co_await ask_own_coordinator(services->broker, group_id, request)
    );
    const auto& group = response.groups.at(0);
    SEALANE_CO_CHECK(check_own_coordinator(group.error_code));
    const auto image = services->broker.metadata.image();
    FetchedOffsets offsets;
    for (const auto& topic : group.topics) {
        const auto known =
            topic.topic_id.is_zero() ? image->topic(topic.name) : image->topic(topic.topic_id);
        if (known == nullptr || !services->pair->has_topic(known->name)) continue;
        for (const auto& partition : topic.partitions) {
            auto& one = offsets.emplace_back();
            one.partition = {known->name, partition.partition_index};
            one.value.offset = partition.committed_offset;
            one.value.leader_epoch = partition.committed_leader_epoch;
            one.value.metadata = partition.metadata.value_or("");
            one.value.topic_id = known->id;
            one.pending = partition.error_code == ErrorCode::kUnstableOffsetCommit;
        }
    }
    co_return offsets;
}

struct OwnShareGroup {
    bool has_members = false;
    bool reads_pair = false;  // a member on an ordinary listener has subscribed to a pair's topic
    ShareStarts starts;       // of the pair's topics
};

Task<Result<std::optional<OwnShareGroup>>> find_own_share_group(
    GroupServicesPtr services, std::string group_id
) {
    const auto is_in_pair = [&services](const std::string& topic) {
        return services->pair->has_topic(topic);
    };
    if (!check_share_groups(services->broker, nullptr)) co_return std::nullopt;
    const kafka::ShareGroupDescribeRequest describe{{group_id}};
    SEALANE_CO_TRY(
        const auto described, co_await ask_own_coordinator(services->broker, group_id, describe)
    );
    const auto& group = described.groups.at(0);
    if (group.error_code == ErrorCode::kGroupIdNotFound) co_return std::nullopt;
    SEALANE_CO_CHECK(check_own_coordinator(group.error_code));
    OwnShareGroup own;
    own.has_members = !group.members.empty();
    own.reads_pair = std::ranges::any_of(group.members, [&](const auto& member) {
        return std::ranges::any_of(member.subscribed_topic_names, is_in_pair);
    });
    const kafka::DescribeShareGroupOffsetsRequest read{{{group_id, std::nullopt}}};
    SEALANE_CO_TRY(
        const auto starts, co_await ask_own_coordinator(services->broker, group_id, read)
    );
    SEALANE_CO_CHECK(check_own_coordinator(starts.groups.at(0).error_code));
    for (const auto& topic : starts.groups.at(0).topics)
        for (const auto& one : topic.partitions)
            if (is_in_pair(topic.topic_name))
                own.starts.push_back(
                    {{topic.topic_name, one.partition_index}, topic.topic_id, one.start_offset}
                );
    co_return std::optional(std::move(own));
}

Task<Status> copy_start_offsets_of(
    OwnShareGroup own, GroupServicesPtr services, std::string group_id
) {
    if (own.reads_pair)
        co_return fail(migration_waits("the group still has members on ordinary listeners"));
    if (own.starts.empty()) co_return Status{};
    // The workers must stay on ordinary listeners until then, so a copy would become outdated.
    if (!check_share_groups(services->broker, services->pair))
        co_return fail(migration_waits("it is a share group, which the pair does not serve yet"));
    groups::ResetSharesRequest request{group_id, std::move(own.starts), true};
    SEALANE_CO_CHECK(co_await services->coordinator.reset_shares(std::move(request)));
    co_return Status{};
}

Task<Status> copy_own_commits(GroupServicesPtr services, std::string group_id) {
    SEALANE_CO_TRY(const bool reads, co_await reads_on_ordinary_listeners(services, group_id));
    if (reads) co_return fail(migration_waits("the group still has members on ordinary listeners"));
    SEALANE_CO_TRY(auto offsets, co_await own_offsets_in_pair(services, group_id, true));
    if (offsets.empty()) co_return Status{};
    groups::CommitRequest request;
    request.group_id = group_id;
    request.only_if_new = true;
    for (auto& one : offsets) {
        if (one.pending)
            co_return fail(migration_waits("a transaction on an ordinary listener has not ended"));
        auto& entry = request.entries.emplace_back();
        entry.partition = std::move(one.partition);
        entry.topic_id = one.value.topic_id;
        entry.offset = one.value.offset;
        entry.leader_epoch = one.value.leader_epoch;
        entry.metadata = std::move(one.value.metadata);
    }
    SEALANE_CO_TRY(const auto reply, co_await services->coordinator.commit(std::move(request)));
    for (const ErrorCode error : reply.errors)
        if (error != ErrorCode::kNone) co_return fail(error);
    co_return Status{};
}

// The group keeps its kind, regardless of the requesting client's. The pair's coordinator then
// refuses a client of the other kind, which would otherwise take the group's name.
Task<Status> copy_own_group(GroupServicesPtr services, std::string group_id) {
    SEALANE_CO_TRY(auto share, co_await find_own_share_group(services, group_id));
    if (share) co_return co_await copy_start_offsets_of(std::move(*share), services, group_id);
    co_return co_await copy_own_commits(services, group_id);
}

}  // namespace

Task<Result<std::optional<FetchedOffsets>>> offsets_before_migration(
    GroupServicesPtr services, std::string group_id, bool require_stable
) {
    SEALANE_CO_TRY(const bool may, co_await may_migrate(services, group_id));
    if (!may) co_return std::nullopt;
    SEALANE_CO_TRY(auto offsets, co_await own_offsets_in_pair(services, group_id, require_stable));
    co_return std::optional(std::move(offsets));
}

Task<Result<ShareStarts>> start_offsets_before_migration(
    GroupServicesPtr services, std::string group_id
) {
    SEALANE_CO_TRY(const bool may, co_await may_migrate(services, group_id));
    if (!may || !check_share_groups(services->broker, services->pair)) co_return ShareStarts{};
    SEALANE_CO_TRY(auto own, co_await find_own_share_group(services, group_id));
    co_return own && !own->has_members ? std::move(own->starts) : ShareStarts{};
}

Task<Status> migrate_group(GroupServicesPtr services, std::string group_id) {
    SEALANE_CO_TRY(const bool may, co_await may_migrate(services, group_id));
    if (!may) co_return Status{};
    Status copied = co_await copy_own_group(services, group_id);
    runtime::World& world = services->broker.world;
    if (copied || world.now() < services->next_migration_notice) co_return copied;
    services->next_migration_notice = world.now() + kMigrationNoticeEvery;
    world.log("broker.pair")
        .warning(
            "a group cannot move to the pair yet",
            {{"pair", services->pair->name}, {"group", group_id}, {"why", copied.error()}}
        );
    co_return copied;
}

Task<Status> forget_migrated_start_offsets(GroupServicesPtr services, std::string group_id) {
    if (!has_groups_of_both_kinds(*services)) co_return Status{};
    // A group that the pair only describes so far can be deleted like any other.
    SEALANE_CO_TRY(const auto earlier, co_await start_offsets_before_migration(services, group_id));
    if (!earlier.empty()) SEALANE_CO_CHECK(co_await migrate_group(services, group_id));
    SEALANE_CO_TRY(const auto group, co_await services->coordinator.describe_share(group_id));
    if (!group || !group->members.empty()) co_return Status{};
    kafka::DeleteShareGroupOffsetsRequest request{group_id, {}};
    for (const auto& [name, topic] : services->broker.metadata.current().topics())
        if (services->pair->has_topic(name)) request.topics.push_back({name});
    SEALANE_CO_TRY(
        const auto response, co_await ask_own_coordinator(services->broker, group_id, request)
    );
    // An own group that has members is in use, and its start offsets are not stale.
    if (response.error_code == ErrorCode::kGroupIdNotFound ||
        response.error_code == ErrorCode::kNonEmptyGroup)
        co_return Status{};
    co_return check_own_coordinator(response.error_code);
}

}  // namespace sealane::broker
