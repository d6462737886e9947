#pragma once
// The requests of share groups (KIP-932) to their coordinator, and its replies.

#include "broker/groups/consumer/consumer_types.hpp"
#include "common/kafka/messages/share_state.hpp"

namespace sealane::broker::groups {

// The longest ID of a share group or of a member.
inline constexpr std::size_t kMostShareIdBytes = 1024;

struct ShareHeartbeatRequest {
    std::string group_id;
    std::string member_id;
    std::int32_t member_epoch = kJoiningEpoch;
    // These two are empty if they have not changed.
    std::optional<std::string> rack_id;
    std::optional<std::vector<std::string>> topics;

    std::string client_id;
    std::string client_host;
    std::shared_ptr<const TopicCatalog> catalog;
    // The member may come from another cluster, whose group a failover has lost.
    bool may_have_moved = false;
};

struct ShareHeartbeatReply {
    ErrorCode error = ErrorCode::kNone;
    std::string message = {};  // of the error
    std::int32_t member_epoch = 0;
    std::int32_t heartbeat_interval_ms = 0;
    std::optional<PartitionSet> assignment = {};  // empty if it has not changed
};

// Its groups have the names that the coordinator knows.
using StoreSharesRequest = kafka::StoreShareStateRequest;
using StoreSharesReply = kafka::StoreShareStateResponse;

struct ShareStart {
    TopicPartition partition;
    Uuid topic_id;
    Offset offset = kNoOffset;  // -1: the partition's leader has not chosen it yet
    std::int64_t settled = 0;   // how many offsets after it need no further delivery
    LeaderEpoch leader_epoch = kNoLeaderEpoch;
};

// Replaces the state of those partitions, and creates the group if it is absent.
struct ResetSharesRequest {
    std::string group_id;
    std::vector<ShareStart> starts;
    bool only_if_new = false;  // a group that exists keeps its state, without an error
};

struct DeleteSharesRequest {
    std::string group_id;
    std::set<std::string> topics;
};

struct ChangeSharesReply {
    ErrorCode error = ErrorCode::kNone;
    std::string message = {};
    std::set<std::string> unknown_topics = {};  // of a deletion: the group has no state for them
};

struct ShareMember {
    std::optional<std::string> rack_id;
    std::string client_id;
    std::string client_host;
    std::vector<std::string> topics;  // ascending, each once
    PartitionSet assignment;
    Instant expires;
};
using ShareMembers = std::map<std::string, ShareMember>;

struct DescribedShareGroup {
    std::string_view state;  // Kafka's name
    std::int32_t epoch = 0;
    ShareMembers members;
};

}  // namespace sealane::broker::groups
