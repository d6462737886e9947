#pragma once
// The kinds of groups, which clusters can take them, and their offsets. Links, rehearsals and
// backups all classify groups here.

#include "common/client/api_ranges.hpp"
#include "common/client/groups_committed.hpp"
#include "common/kafka/messages/group_admin.hpp"

namespace sealane::client {

enum class GroupKind : std::uint8_t {
    kConsumer,
    kCoordination,  // a classic group with a protocol of its own, such as Kafka Connect's
    kStreams,       // KIP-1071; its offsets are ordinary commits
    kShare,         // KIP-932; it has start offsets instead of commits
    kUnknown,
};

struct GroupType {
    GroupKind kind = GroupKind::kConsumer;
    std::string name = {};  // as frames and backups hold it; empty for the first two kinds
};
using GroupTypes = std::map<std::string, GroupType>;  // by group; an absent one is a consumer group

// The arguments are those of ListGroups, or a GroupType's name.
[[nodiscard]] GroupType classify_group(std::string type, std::string_view protocol = "");
[[nodiscard]] GroupTypes types_of_groups(
    const std::vector<kafka::ListGroupsResponse::ListedGroup>& listed
);
// These two take what Admin::describe_group() returns.
[[nodiscard]] GroupKind kind_of_described(const kafka::DescribeGroupsResponse::DescribedGroup& group
);
[[nodiscard]] bool is_assigned_partitions(const kafka::DescribeGroupsResponse::DescribedGroup& group
);

// What keeps the clients of a group from simply continuing at another cluster.
struct GroupObstacle {
    bool loses_position = false;  // otherwise its offsets can be copied
    std::string text;             // a sentence that names the group
};
[[nodiscard]] std::optional<GroupObstacle> obstacle_for_group(
    const std::string& group,
    const GroupType& type,
    const std::string& target,
    const ApiRanges& served
);

// Kafka stores a share partition's start offset with the first acknowledgement. Until then any
// record may be waiting, so a cluster that is copied from reports offset 0.
enum class UnsetStart : std::uint8_t { kOmit, kZero };

// As fetch_all_committed(), with the start offsets of share groups. A group of an unknown kind has
// no offsets.
[[nodiscard]] runtime::Task<std::map<std::string, Result<GroupOffsets>>> fetch_group_offsets(
    ClusterClient& cluster,
    std::vector<std::string> groups,
    GroupTypes types,
    UnsetStart unset,
    Instant deadline
);
// The same for one group. It leaves out the start offsets that are not set.
[[nodiscard]] runtime::Task<Result<GroupOffsets>> fetch_offsets_of(
    ClusterClient& cluster, std::string group, GroupKind kind, Instant deadline
);

// The lags of a share group, which include the records that members hold. It leaves out partitions
// without a start offset, and fails if the coordinator does not know the lag of another one.
[[nodiscard]] runtime::Task<Result<std::map<TopicPartition, std::int64_t>>> fetch_share_lags(
    ClusterClient& cluster, std::string group, std::set<std::string> topics, Instant deadline
);

// Creates an absent group. The cluster refuses a group that has members.
[[nodiscard]] runtime::Task<Status> set_group_offsets(
    ClusterClient& cluster,
    std::string group,
    GroupKind kind,
    GroupOffsets offsets,
    Instant deadline,
    std::shared_ptr<Connection> only_over = nullptr  // as in GroupCall
);

// A share group loses the start offsets of whole topics, and must have no members.
[[nodiscard]] runtime::Task<Status> delete_start_offsets(
    ClusterClient& cluster, std::string group, std::vector<std::string> topics, Instant deadline
);

}  // namespace sealane::client
