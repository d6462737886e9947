#include "broker/app/stray_replicas.hpp"

#include "broker/app/wiring.hpp"
#include "broker/metadata/metadata_batch.hpp"
#include "broker/metadata/replica_sets.hpp"
#include "broker/quorum/stored_metadata.hpp"

namespace sealane::broker {

runtime::Task<std::set<TopicPartition>> find_stray_replicas(
    LogDirectory& directory, std::shared_ptr<const Image> image, BrokerId node, Offset committed
) {
    const auto is_assigned = [node](const PartitionState* state) {
        return state != nullptr && has(state->replicas, node);
    };
    std::map<Uuid, std::map<PartitionId, TopicPartition>> unexplained;
    std::set<TopicPartition> strays;
    for (const auto& [id, log] : directory.logs()) {
        const bool is_empty = log->log_start_offset() == log->end_offset() && !log->offline_cause();
        if (id == metadata_partition() || is_empty) continue;
        if (is_assigned(image->partition(id)) && image->topic(id.topic)->id == log->topic_id())
            continue;
        // Two directories have one topic ID if an operator has copied one.
        if (!unexplained[log->topic_id()].emplace(id.partition, id).second) strays.insert(id);
    }
    // The topic ID of a log that did not open is not known.
    for (const auto& [id, cause] : directory.failed()) {
        if (!directory.is_missing(id) && !is_assigned(image->partition(id))) strays.insert(id);
    }
    if (unexplained.empty()) co_return strays;
    const auto explain = [&](const MetadataRecord& record) {
        if (const auto* removal = std::get_if<kafka::RemoveTopicRecord>(&record))
            unexplained.erase(removal->topic_id);
        const auto* change = std::get_if<kafka::PartitionChangeRecord>(&record);
        if (change != nullptr && change->replicas && !has(*change->replicas, node))
            unexplained[change->topic_id].erase(change->partition_id);
        return Status{};
    };
    const auto read = [&explain](const kafka::RecordBatch& batch) {
        return for_each_metadata_record(batch, explain);
    };
    PartitionLog& metadata = *directory.find(metadata_partition());
    // If a snapshot trims the log meanwhile, the replicas that are left are kept.
    (void)co_await quorum::for_each_batch(metadata, metadata.log_start_offset(), committed, read);
    for (const auto& [topic, partitions] : unexplained) {
        for (const auto& [number, id] : partitions) strays.insert(id);
    }
    co_return strays;
}

}  // namespace sealane::broker
