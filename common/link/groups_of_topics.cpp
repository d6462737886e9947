#include "common/link/groups_of_topics.hpp"

#include "common/client/admin.hpp"
#include "common/client/group_membership.hpp"
#include "common/client/groups_committed.hpp"
#include "common/runtime/at_once.hpp"

#include <algorithm>

namespace sealane::client {
namespace {

using runtime::Task;

constexpr std::size_t kGroupsDescribedAtOnce = 32;

bool has_members(const kafka::ListGroupsResponse::ListedGroup& group) {
    return !group.group_state.empty() && group.group_state != "Empty" &&
           group.group_state != "Dead";
}

bool is_assigned(
    const kafka::DescribeGroupsResponse::DescribedGroup& group, const std::set<std::string>& topics
) {
    if (!is_assigned_partitions(group)) return false;
    for (const auto& member : group.members) {
        const auto assigned = decode_assignment(member.member_assignment);
        for (const TopicPartition& partition : assigned.value_or(std::vector<TopicPartition>()))
            if (topics.contains(partition.topic)) return true;
    }
    return false;
}

}  // namespace

Task<Result<GroupsOfTopics>> groups_of_topics(
    ClusterClient& cluster, std::set<std::string> topics, GroupTest is_needed, Instant deadline
) {
    Admin admin(cluster);
    SEALANE_CO_TRY(const auto listed, co_await admin.list_groups(deadline));
    std::vector<std::string> names;
    names.reserve(listed.size());
    for (const auto& group : listed) names.push_back(group.group_id);
    GroupTypes types = types_of_groups(listed);
    auto committed =
        co_await fetch_group_offsets(cluster, std::move(names), types, UnsetStart::kZero, deadline);
    GroupsOfTopics groups;
    std::vector<std::string> without_offsets;
    for (const auto& group : listed) {
        auto& offsets = committed.at(group.group_id);
        const GroupKind kind = types[group.group_id].kind;
        // A cluster still lists its share groups after they were switched off.
        if (kind == GroupKind::kShare && !offsets &&
            offsets.error().code() == ErrorCode::kUnsupportedVersion)
            continue;
        if (!offsets && offsets.error().code() == ErrorCode::kGroupAuthorizationFailed &&
            !is_needed(group.group_id))
            continue;
        if (!offsets) co_return fail(offsets.error().in("group " + group.group_id));
        std::erase_if(*offsets, [&topics](const auto& one) {
            return !topics.contains(one.first.topic);
        });
        if (!offsets->empty()) {
            groups[group.group_id] = {has_members(group), kind, *offsets};
        } else if (has_members(group)) {
            without_offsets.push_back(group.group_id);
        }
    }
    Status described{};
    const auto add_if_assigned = [&](std::string name) -> Task<void> {
        const auto group = co_await admin.describe_group(name, deadline);
        if (group && is_assigned(*group, topics)) groups[name].has_members = true;
        if (!group && group.error().code() != ErrorCode::kGroupIdNotFound)
            described = fail(group.error());
    };
    co_await runtime::for_each_at_once<std::string>(
        cluster.world(), std::move(without_offsets), add_if_assigned, kGroupsDescribedAtOnce
    );
    if (!described) co_return fail(described.error());
    co_return groups;
}

}  // namespace sealane::client
