#pragma once
// Reads what a link has carried into a cluster without the mirror API, from the link's topic there
// (common/kafka/records/link_position.hpp).

#include "common/client/cluster_client.hpp"
#include "common/kafka/records/link_position.hpp"

#include <string>

namespace sealane::client {

class LinkPositionsReader {
 public:
    LinkPositionsReader(ClusterClient& cluster, std::string_view link)
        : cluster_(cluster), partition_{kafka::positions_topic_of(link), PartitionId(0)} {}

    // Whether the link keeps its positions in this cluster.
    [[nodiscard]] runtime::Task<Result<bool>> exists(Instant deadline);
    // Everything that is committed now; goes on where the last call ended.
    // kUnknownTopicOrPartition: the link has never written here.
    [[nodiscard]] runtime::Task<Status> read(Instant deadline);
    // The same until `owner`, which has just been written, is there: seen that, seen all that was
    // committed before it.
    [[nodiscard]] runtime::Task<Status> read_to(kafka::LinkOwner owner, Instant deadline);
    // A record was just appended at `offset`. If that was read before, the topic has lost its tail,
    // and is read again in full.
    void on_appended(Offset offset) {
        if (offset < next_) rewind();
    }
    void rewind() {
        positions_.positions.clear();
        next_ = Offset(0);
    }
    [[nodiscard]] const kafka::LinkPositions& positions() const { return positions_; }
    [[nodiscard]] const TopicPartition& partition() const { return partition_; }

 private:
    ClusterClient& cluster_;
    TopicPartition partition_;
    kafka::LinkPositions positions_;
    Offset next_{0};
};

}  // namespace sealane::client
