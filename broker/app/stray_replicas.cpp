#include "broker/app/stray_replicas.hpp"

#include "broker/app/wiring.hpp"
#include "broker/metadata/metadata_batch.hpp"
#include "broker/metadata/replica_sets.hpp"
#include "broker/metadata/set_aside_topics.hpp"
#include "broker/quorum/stored_metadata.hpp"

namespace sealane::broker {

namespace {

bool may_hold_lost_records(ReplicaTail tail) {
    return tail != ReplicaTail::kUncommitted && tail != ReplicaTail::kSalvaged;
}

// A replica that a reassignment adds has just read and checked every batch.
bool leaves_one_unchecked(
    const PartitionState& before, const PartitionState& after, BrokerId node
) {
    return after.replicas.size() == 1 &&
           has_all(without(before.replicas, before.adding), {node, after.replicas.front()});
}

class StrayFinder {
 public:
    StrayFinder(PartitionTable& table, const StraySearch& search)
        : table_(table),
          search_(search),
          kind_(
              table.history() == PartitionTable::History::kContinued ? SetAsideKind::kDamaged
                                                                     : SetAsideKind::kLost
          ) {}

    void add(const TopicPartition& id) {
        LogDirectory& directory = table_.directory_of(id);
        const PartitionLog* log = directory.find(id);
        if (log == nullptr) {
            // The topic ID of a log that did not open is not known.
            if (search_.before == nullptr && !directory.is_missing(id)) keep(id, kind_);
            return;
        }
        if (log->log_start_offset() == log->end_offset() && !log->offline_cause()) return;
        if (has_set_aside_mark(*search_.after, id.topic, log->topic_id())) {
            strays_[id] = {
                SetAsideKind::kDiverged,
                "a copy of " + id.to_string() +
                    ", whose topic a restore has replaced or the pair's primary has deleted"
            };
            return;
        }
        if (directory.is_replaced(id)) return keep(id, kind_);
        Candidate candidate{id};
        if (search_.before != nullptr) {
            const PartitionState* after = search_.after->partition(log->topic_id(), id.partition);
            if (after == nullptr) return;
            const PartitionState& before = *search_.before->partition(id);
            candidate.missed_election = may_hold_lost_records(before.tail_of(search_.node));
            const bool is_protected = after->isr.size() > 1 || after->isr == after->replicas;
            candidate.may_delete =
                is_protected && !leaves_one_unchecked(before, *after, search_.node);
        }
        // Two directories have one topic ID if an operator has copied one.
        if (!candidates_[log->topic_id()].emplace(id.partition, candidate).second) keep(id, kind_);
    }

    void read(const MetadataRecord& record) {
        if (const auto* removal = std::get_if<kafka::RemoveTopicRecord>(&record))
            candidates_.erase(removal->topic_id);
        if (const auto* change = std::get_if<kafka::PartitionChangeRecord>(&record)) note(*change);
    }

    [[nodiscard]] bool has_candidates() const { return !candidates_.empty(); }

    [[nodiscard]] LogsToKeep finish() {
        for (const auto& [topic, partitions] : candidates_) {
            for (const auto& [number, one] : partitions) {
                if (one.missed_election) keep(one.id, SetAsideKind::kLost);
                if (!one.may_delete || !one.was_moved) keep(one.id, kind_);
            }
        }
        return std::move(strays_);
    }

 private:
    struct Candidate {
        TopicPartition id;
        bool may_delete = false;
        bool missed_election = false;  // it may have records that its partition has lost
        bool was_moved = false;
    };

    void keep(const TopicPartition& id, SetAsideKind kind) {
        strays_.try_emplace(
            id,
            kind,
            "a log of " + id.to_string() +
                " that this broker no longer serves, and that may hold the last copy of some "
                "records"
        );
    }

    void note(const kafka::PartitionChangeRecord& change) {
        const auto topic = candidates_.find(change.topic_id);
        if (topic == candidates_.end() || !topic->second.contains(change.partition_id)) return;
        Candidate& one = topic->second.at(change.partition_id);
        for (const auto& [replica, tail] : change.tails) {
            if (replica == search_.node)
                one.missed_election = may_hold_lost_records(ReplicaTail{tail});
        }
        if (change.isr && has(*change.isr, search_.node)) one.missed_election = false;
        if (change.replicas && !has(*change.replicas, search_.node)) one.was_moved = true;
    }

    PartitionTable& table_;
    const StraySearch& search_;
    SetAsideKind kind_;
    std::map<Uuid, std::map<PartitionId, Candidate>> candidates_;
    LogsToKeep strays_;
};

}  // namespace

runtime::Task<LogsToKeep> find_stray_replicas(PartitionTable& table, StraySearch search) {
    StrayFinder finder(table, search);
    for (const TopicPartition& id : table.gone(search.before.get(), *search.after)) finder.add(id);
    const auto read = [&finder](const kafka::RecordBatch& batch) {
        return for_each_metadata_record(batch, [&finder](const MetadataRecord& record) {
            finder.read(record);
            return Status{};
        });
    };
    // If a snapshot trims the log meanwhile, the replicas that are left are kept.
    if (finder.has_candidates())
        (void)co_await quorum::for_each_batch(
            *table.directory().find(metadata_partition()), search.from, search.to, read
        );
    co_return finder.finish();
}

}  // namespace sealane::broker
