#pragma once
// EarlierRecords: finds committed records that precede a link's first one in Apache Kafka. The
// offsets there may also hold only transactions that the link has aborted.

#include "common/client/filled_partitions.hpp"

namespace sealane::mirror {

class ForeignTarget;

class EarlierRecords {
 public:
    explicit EarlierRecords(client::ClusterClient& cluster) : cluster_(cluster) {}

    // For each span, an offset before which it has no record; that is its end if it has none at
    // all. A span is read at most once a minute.
    [[nodiscard]] runtime::Task<std::map<TopicPartition, Offset>> first_in(
        std::map<TopicPartition, client::OffsetSpan> spans, ForeignTarget& target
    );

 private:
    struct Finding {
        client::OffsetSpan span;
        Offset first;
    };
    client::ClusterClient& cluster_;
    std::map<TopicPartition, Finding> findings_;
    Instant expiry_;
};

}  // namespace sealane::mirror
