#pragma once
// Where a link's commit journal is stored. The link's target side writes it, and the source side of
// the link in the opposite direction reads it. Both use the same cluster.

#include "common/link/link_topic.hpp"
#include "mirror/offsets/commit_journal.hpp"

namespace sealane::mirror {

inline constexpr PartitionId kJournalPartition{2};
inline constexpr std::string_view kLinkTopicPrefix = "__sealane_link.";

// Applies the records from `next` to the current end, and advances `next`.
[[nodiscard]] inline runtime::Task<Status> read_journal(
    client::ClusterClient& cluster,
    std::string topic,
    CommitJournal& journal,
    Offset& next,
    Instant deadline
) {
    const auto take = [&journal](const kafka::Record& record) { return journal.apply(record); };
    const TopicPartition partition{std::move(topic), kJournalPartition};
    co_return co_await client::read_on(cluster, partition, next, take, deadline);
}

}  // namespace sealane::mirror
