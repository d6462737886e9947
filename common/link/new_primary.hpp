#pragma once
// What a rejoin needs of the new primary. The command line has a client there. The old primary's
// mirror has no credentials in that security domain, and asks that domain's mirror.

#include "common/client/admin.hpp"
#include "common/failover/rejoin_plan.hpp"
#include "common/kafka/messages/mirror_queries.hpp"

namespace sealane::client {

using OpenTransactions = std::map<ProducerId, Offset>;  // with the first offset of each

// The batches of `end`'s partition from an offset up to `end`.
struct DigestRange {
    kafka::MirrorLinkEnd end;
    Offset from{};
};
using Digests = std::vector<kafka::PartitionDigestResponse>;

// Whether two clusters' digests show the same batches in all of `range`.
[[nodiscard]] inline bool is_whole_copy(
    const DigestRange& range,
    const kafka::PartitionDigestResponse& own,
    const kafka::PartitionDigestResponse& other
) {
    return own.batch_count > 0 && own.next_offset >= range.end.end_offset &&
           own.digest == other.digest;
}

// Calls for many partitions return one result for each, in the same order. Their `timeout` limits
// the time without progress.
class NewPrimary {
 public:
    struct Finding {
        std::string link;  // that has failed over
        std::int32_t authority_epoch = 0;
        std::int64_t missing_records = -1;  // these two as in kafka::Takeover
        bool was_alone = false;
    };

    virtual ~NewPrimary() = default;

    [[nodiscard]] virtual runtime::Task<Result<failover::TopicShapes>> topics(Instant deadline) = 0;
    [[nodiscard]] virtual runtime::Task<Result<Digests>> digests(
        std::vector<DigestRange> ranges, Duration timeout
    ) = 0;
    // The transactions that were open at each end, where it took over, and that it has aborted.
    [[nodiscard]] virtual runtime::Task<Result<std::vector<OpenTransactions>>> aborted_at(
        failover::LinkEnds ends, Duration timeout
    ) = 0;
    // At least the highest leader epoch in these topics.
    [[nodiscard]] virtual runtime::Task<Result<LeaderEpoch>> newest_epoch(
        failover::TopicShapes topics, Instant deadline
    ) = 0;
    // Creates the topic, or adds the partitions that it lacks.
    [[nodiscard]] virtual runtime::Task<Status> ensure_topic(NewTopic topic, Instant deadline) = 0;
    // Stores the finding with its record of the failover.
    [[nodiscard]] virtual runtime::Task<Status> report(Finding finding, Instant deadline) = 0;
};

class ConnectedPrimary final : public NewPrimary {
 public:
    // A link into Kafka replicates only committed records, so its takeover aborts no transaction.
    explicit ConnectedPrimary(ClusterClient& cluster, bool is_link_into_kafka = false)
        : cluster_(cluster), is_link_into_kafka_(is_link_into_kafka) {}

    [[nodiscard]] runtime::Task<Result<failover::TopicShapes>> topics(Instant deadline) override;
    [[nodiscard]] runtime::Task<Result<Digests>> digests(
        std::vector<DigestRange> ranges, Duration timeout
    ) override;
    [[nodiscard]] runtime::Task<Result<std::vector<OpenTransactions>>> aborted_at(
        failover::LinkEnds ends, Duration timeout
    ) override;
    [[nodiscard]] runtime::Task<Result<LeaderEpoch>> newest_epoch(
        failover::TopicShapes topics, Instant deadline
    ) override;
    [[nodiscard]] runtime::Task<Status> ensure_topic(NewTopic topic, Instant deadline) override;
    [[nodiscard]] runtime::Task<Status> report(Finding finding, Instant deadline) override;

 private:
    ClusterClient& cluster_;
    bool is_link_into_kafka_;
};

}  // namespace sealane::client
