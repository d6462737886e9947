#pragma once
// The kind and the note of everything that a replica sets aside. These functions do no I/O.

#include "broker/log/repair/set_aside.hpp"
#include "broker/replication/replica_condition.hpp"

namespace sealane::broker {

// `damage` is what the detector reported.
[[nodiscard]] SetAsideReason reason_for_retired_log(
    const TopicPartition& id, const RetiredLog& log, std::string_view damage
);

struct RetiredTail {
    Offset copied_from;  // below `first` if the tail ends transactions that began earlier
    Offset first;
    Offset end;
    Offset committed;
    ReplicaTail tail = ReplicaTail::kUncommitted;
};
[[nodiscard]] SetAsideReason reason_for_retired_tail(
    const TopicPartition& id, const RetiredTail& records
);
[[nodiscard]] SetAsideReason reason_for_torn_write(const TopicPartition& id);
[[nodiscard]] SetAsideReason reason_for_unfinished_copy(const TopicPartition& id);
[[nodiscard]] bool is_known_loss(const SetAsideReason& reason);

}  // namespace sealane::broker
