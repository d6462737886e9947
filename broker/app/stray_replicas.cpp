#include "broker/app/stray_replicas.hpp"

#include "broker/app/wiring.hpp"
#include "broker/metadata/metadata_batch.hpp"
#include "broker/metadata/replica_sets.hpp"
#include "broker/quorum/stored_metadata.hpp"

namespace sealane::broker {

namespace {

bool may_hold_lost_records(ReplicaTail tail) {
    return tail != ReplicaTail::kUncommitted && tail != ReplicaTail::kSalvaged;
}

class StrayFinder {
 public:
    explicit StrayFinder(const StraySearch& search) : search_(search) {}

    void add_all_logs(LogDirectory& directory) {
        for (const auto& [id, log] : directory.logs()) {
            if (id == metadata_partition()) continue;
            if (!is_assigned(search_.after->partition(id)) ||
                search_.after->topic(id.topic)->id != log->topic_id())
                add(*log, Standing::kUnknown);
        }
        // The topic ID of a log that did not open is not known.
        for (const auto& [id, cause] : directory.failed()) {
            if (!directory.is_missing(id) && !is_assigned(search_.after->partition(id)))
                strays_.all.insert(id);
        }
    }

    void add_moved_logs(LogDirectory& directory) {
        for (const auto& [name, was] : search_.before->topics()) {
            const Image::TopicPtr topic = search_.after->topic(was->id);
            if (topic == nullptr || topic == was) continue;
            for (std::size_t i = 0; i < was->partitions.size(); ++i) {
                const PartitionState& state = was->partitions[i];
                if (!is_assigned(&state) || is_assigned(&topic->partitions[i])) continue;
                const PartitionLog* log =
                    directory.find({name, PartitionId(static_cast<std::int32_t>(i))});
                if (log != nullptr) add(*log, standing_with(state.tail_of(search_.node)));
            }
        }
    }

    void read(const MetadataRecord& record) {
        if (const auto* removal = std::get_if<kafka::RemoveTopicRecord>(&record))
            candidates_.erase(removal->topic_id);
        if (const auto* created = std::get_if<kafka::PartitionRecord>(&record))
            note(*created, has(created->replicas, search_.node), false);
        if (const auto* change = std::get_if<kafka::PartitionChangeRecord>(&record))
            note(
                *change,
                change->isr && has(*change->isr, search_.node),
                change->replicas && !has(*change->replicas, search_.node)
            );
    }

    [[nodiscard]] bool has_candidates() const { return !candidates_.empty(); }

    [[nodiscard]] StrayReplicas finish() {
        for (const auto& [topic, partitions] : candidates_) {
            for (const auto& [number, one] : partitions) {
                if (one.was_moved && search_.before != nullptr &&
                    one.standing == Standing::kCovered)
                    continue;
                strays_.all.insert(one.id);
                strays_.missed_election |= one.standing == Standing::kMissedElection;
            }
        }
        return std::move(strays_);
    }

 private:
    // kCovered: the partition has all of the log's committed records.
    enum class Standing : std::uint8_t { kUnknown, kCovered, kMissedElection };
    struct Candidate {
        TopicPartition id;
        Standing standing;
        bool was_moved = false;
    };

    static Standing standing_with(ReplicaTail tail) {
        return may_hold_lost_records(tail) ? Standing::kMissedElection : Standing::kCovered;
    }

    [[nodiscard]] bool is_assigned(const PartitionState* state) const {
        return state != nullptr && has(state->replicas, search_.node);
    }

    void add(const PartitionLog& log, Standing standing) {
        if (log.log_start_offset() == log.end_offset() && !log.offline_cause()) return;
        const TopicPartition& id = log.topic_partition();
        // Two directories have one topic ID if an operator has copied one.
        if (!candidates_[log.topic_id()].emplace(id.partition, Candidate{id, standing}).second)
            strays_.all.insert(id);
    }

    void note(const auto& record, bool is_covered, bool is_moved) {
        const auto topic = candidates_.find(record.topic_id);
        if (topic == candidates_.end() || !topic->second.contains(record.partition_id)) return;
        Candidate& one = topic->second.at(record.partition_id);
        for (const auto& [replica, tail] : record.tails) {
            if (replica == search_.node) one.standing = standing_with(ReplicaTail{tail});
        }
        if (is_covered) one.standing = Standing::kCovered;
        one.was_moved |= is_moved;
    }

    const StraySearch& search_;
    std::map<Uuid, std::map<PartitionId, Candidate>> candidates_;
    StrayReplicas strays_;
};

}  // namespace

runtime::Task<StrayReplicas> find_stray_replicas(LogDirectory& directory, StraySearch search) {
    StrayFinder finder(search);
    if (search.before == nullptr) {
        finder.add_all_logs(directory);
    } else {
        finder.add_moved_logs(directory);
    }
    const auto read = [&finder](const kafka::RecordBatch& batch) {
        return for_each_metadata_record(batch, [&finder](const MetadataRecord& record) {
            finder.read(record);
            return Status{};
        });
    };
    // If a snapshot trims the log meanwhile, the replicas that are left are kept.
    if (finder.has_candidates())
        (void)co_await quorum::for_each_batch(
            *directory.find(metadata_partition()), search.from, search.to, read
        );
    co_return finder.finish();
}

}  // namespace sealane::broker
