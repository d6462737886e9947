#pragma once
// RestoreWriter: appends the batches of a restore with new offsets. A run that was aborted or
// overtaken must write nothing more, however long it was paused, so brokers enforce two rules:
//   - All runs share one producer ID, and a record's sequence number is its offset.
//   - A batch names its topic by ID.
// Older Apache Kafka takes only names, and brokers forget idle producers. So the writer also checks
// the log's end before each batch.

#include "common/backup/restore_plan.hpp"
#include "common/client/cluster_client.hpp"
#include "common/kafka/records/record_batch_builder.hpp"

namespace sealane::backup {

class RestoreWriter {
 public:
    RestoreWriter(client::ClusterClient& target, const RestorePlan& plan)
        : target_(target), plan_(plan) {}

    // Marks the plan's topics with its consumer group, which also stores the producer ID.
    [[nodiscard]] runtime::Task<Status> claim(Instant deadline);
    // kAlreadyExists: another command has finished or aborted the restore.
    [[nodiscard]] runtime::Task<Status> check_claim(Instant deadline);
    [[nodiscard]] kafka::RecordBatchBuilder batch_at(Offset offset) const;
    // kTopicAlreadyExists: the log does not end at `offset`, or the topic was recreated.
    [[nodiscard]] runtime::Task<Status> append(
        TopicPartition id, Offset offset, kafka::RecordBatch batch, Instant deadline
    );

 private:
    [[nodiscard]] std::string claim_of(const std::string& topic) const;
    [[nodiscard]] runtime::Task<Status> try_append(
        TopicPartition id, Offset offset, kafka::RecordBatch batch, Instant deadline
    );

    client::ClusterClient& target_;
    const RestorePlan& plan_;
    ProducerId producer_ = kNoProducerId;
    std::map<std::string, Uuid> topic_ids_;
};

[[nodiscard]] std::unexpected<Error> foreign_records_in(const TopicPartition& id);

}  // namespace sealane::backup
