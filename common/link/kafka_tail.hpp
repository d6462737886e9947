#pragma once
// Apache Kafka acknowledges from the page cache, so it can lose the tail of a copy and keep the
// link's position. The log's length proves nothing, because markers and other producers fill the
// same offsets again.

#include "common/client/cluster_client.hpp"
#include "common/kafka/records/link_position.hpp"

namespace sealane::client {

enum class CopyTail : std::uint8_t {
    kIntact,
    kUncommitted,  // the commit marker is in flight, or was lost
    kLost
};

[[nodiscard]] runtime::Task<Result<CopyTail>> check_tail(
    ClusterClient& target, TopicPartition partition, kafka::LinkPosition position, Duration timeout
);

// Where the records end that a standby still has of a copy whose tail is not intact.
[[nodiscard]] runtime::Task<Result<Offset>> surviving_end(
    ClusterClient& standby, TopicPartition partition, kafka::LinkPosition position, Instant deadline
);

[[nodiscard]] std::string lost_tail_text(const std::string& target);

}  // namespace sealane::client
