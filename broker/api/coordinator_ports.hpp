#pragma once
// What the owners of groups and of transactions offer to other handlers (Services::groups,
// Services::transactions). Filled when they register; both live as long as the registry.
// Callers must hold the first shard, except for `writes`.

#include "broker/coordinator/shard_types.hpp"
#include "broker/groups/group_standing.hpp"
#include "common/base/result.hpp"
#include "common/runtime/task.hpp"

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::broker {

struct GroupPorts {
    // Makes __consumer_offsets if needed.
    std::function<runtime::Task<Status>()> ensure_ready;
    // Whether a group coordinator writes the topic: __consumer_offsets, or a pair's open log.
    std::function<bool(std::string_view topic)> writes;
    // Writes a transaction's marker to a partition of such a topic that this node leads.
    std::function<runtime::Task<Status>(TopicPartition, TransactionEnd)> end_transaction;
    // Of the groups that this node coordinates.
    std::function<std::vector<GroupStanding>()> standings = {};
    // The groups and topics of the producer's pending offsets in a partition of __consumer_offsets.
    std::function<Result<GroupTopics>(PartitionId, ProducerId)> pending_topics = {};
    // Whether this node coordinates a share group of the pair.
    std::function<bool(std::string_view pair)> coordinates_share_group = {};
};

// Whether partitions are in a transaction that goes on (KIP-890).
struct TransactionQuestion {
    std::string transactional_id;
    TransactionalProducer producer;
    std::vector<TopicPartition> partitions;  // ascending
    // Puts them into it if they are not (transaction.version 2).
    bool adds = false;
    Instant deadline;
};

struct TransactionAnswer {
    std::vector<ErrorCode> errors;  // in the order of the question's partitions
    // In which it was asked: the leader epoch of its partition as this node knew it.
    std::int32_t coordinator_epoch = -1;
};

struct TransactionPorts {
    std::function<runtime::Task<Status>()> ensure_ready;
    // Asks the coordinator, wherever it is. kNetworkException: it was not reached, or is not ready.
    std::function<runtime::Task<TransactionAnswer>(TransactionQuestion)> ask;
};

}  // namespace sealane::broker
