#pragma once
// Decides which offset commits without a group member are recorded. On the wire, a reset equals the
// commit of a consumer that assigns its own partitions, and such a consumer may commit very often.

#include "common/base/time.hpp"
#include "common/kafka/messages/offsets.hpp"

#include <map>

namespace sealane::broker {

class StandaloneCommits {
 public:
    // Whether the connection has lately committed each of these partitions, at no later offset.
    [[nodiscard]] bool is_routine(
        std::uint64_t connection, const kafka::OffsetCommitRequest& request, Instant now
    ) const;
    void remember(std::uint64_t connection, const kafka::OffsetCommitRequest& request, Instant now);

 private:
    struct Last {
        Offset offset;
        Instant at;
    };
    // The connection, a hash of the group and the topic, and the partition.
    std::map<std::tuple<std::uint64_t, std::size_t, PartitionId>, Last> last_;
};

}  // namespace sealane::broker
