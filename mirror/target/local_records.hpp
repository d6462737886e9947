#pragma once
// Whether local producers write to a topic that an aggregate link fills. They depend on its
// partition count and settings, so the link must not change these unasked.

#include "common/client/cluster_client.hpp"

namespace sealane::mirror {

// How the records of links can be told from others in a topic.
enum class LinkRecords {
    kInRuns,          // a Sealane target lists them in its offset map
    kInTransactions,  // in Apache Kafka, by transactions or by the producer IDs in positions
    kNone,            // no link has written to the topic
};

enum class LocalProducers : std::uint8_t {
    kNone,
    kFound,
    kUnknown,  // the mirror lacks an ACL, so the topic may have any producer
};

// Looks at the last 1,000 offsets of each partition, and reads at most about 4 MiB of each.
// kTopicAuthorizationFailed: an ACL hides the records, or the positions that might explain them.
[[nodiscard]] runtime::Task<Result<bool>> has_local_records(
    client::ClusterClient& cluster, client::TopicInfo topic, LinkRecords links, Instant deadline
);

}  // namespace sealane::mirror
