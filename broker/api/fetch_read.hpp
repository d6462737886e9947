#pragma once
// FetchReader: reads one partition for one fetch. Consumers read up to the high watermark, or the
// last stable offset with the transactions below it that were aborted (read_committed), at the
// leader or (from version 11 on) at any replica, and may be sent to a replica in their rack
// (KIP-392). Replicas read up to the log end at the leader, and by asking say what they hold.

#include "broker/api/fetch_session.hpp"
#include "broker/api/partition_lookup.hpp"
#include "broker/replication/catch_up_throttle.hpp"
#include "common/kafka/messages/fetch.hpp"
#include "common/runtime/locked.hpp"

namespace sealane::broker {

inline constexpr kafka::ApiKey kFetchApi = kafka::ApiKey::kFetch;
inline constexpr std::int16_t kFetchIdsSince = 13;  // topics are named by id

struct FetchAsker {
    BrokerId replica = kNoBroker;     // -1: a consumer; below: a tool
    std::int64_t replica_epoch = -1;  // of its registration; -1: it did not say
    std::string rack;                 // of a consumer; empty: it did not say
    std::int16_t version = 0;
    bool committed_only = false;              // isolation level read_committed
    const RequestContext* context = nullptr;  // whose rights count; outlives the reader
    bool sees_unconfirmed = false;            // a replica, or the link of a pair
    bool copies_log = false;                  // a replica, or any link
    bool reads_headers = false;               // of the batches, so the records must be in memory

    [[nodiscard]] Offset high_watermark(const Partition& partition) const {
        return sees_unconfirmed ? partition.high_watermark() : partition.readable_end();
    }
    [[nodiscard]] Offset last_stable(const Partition& partition) const {
        return sees_unconfirmed ? partition.last_stable() : partition.readable_stable();
    }
};

// Whether the request comes from the link that replicates to a pair's standby.
[[nodiscard]] bool is_pair_link(const RequestContext& context);

inline Offset visible_end(const Partition& partition, const FetchAsker& consumer) {
    return consumer.committed_only ? consumer.last_stable(partition)
                                   : consumer.high_watermark(partition);
}

class FetchReader {
 public:
    // `throttle`: what replicas that are not in sync may copy from this node.
    FetchReader(Services& services, runtime::Locked<CatchUpThrottle>& throttle, FetchAsker asker)
        : services_(services), throttle_(throttle), asker_(std::move(asker)) {}

    [[nodiscard]] bool by_replica() const { return asker_.replica.value >= 0; }
    [[nodiscard]] const FetchAsker& asker() const { return asker_; }
    // kClusterAuthorizationFailed: no broker may be a replica without CLUSTER_ACTION.
    // kStaleBrokerEpoch: it has registered again since.
    [[nodiscard]] Status check(bool cluster_action) const;
    // Where the asker may read it. From here on, the caller holds the partition's shard.
    [[nodiscard]] Result<PartitionPtr> find(const FetchTarget& target) const;
    // Of a consumer that has read all there is for it, and gets its answer without reading;
    // nothing: read().
    [[nodiscard]] std::optional<kafka::FetchResponse::PartitionData> nothing_new(
        const FetchTarget& target, const PartitionPtr& partition
    );
    [[nodiscard]] bool has_records(const FetchTarget& target, const Partition& partition) const {
        const Offset end = by_replica() ? partition.log_end() : visible_end(partition, asker_);
        return std::max(target.offset, target.read_from) < end;
    }
    // `found`: by find(), just now. Errors are in the answer. `target` outlives the task.
    [[nodiscard]] runtime::Task<kafka::FetchResponse::PartitionData> read(
        const FetchTarget& target, Result<PartitionPtr> found, std::size_t limit, bool at_least_one
    );
    // After the records of the last read(); kNoOffset: it had none.
    [[nodiscard]] Offset next_offset() const { return next_offset_; }
    [[nodiscard]] ReadResult::Source source() const { return source_; }
    // Where the last read() looked; null: nowhere.
    [[nodiscard]] const PartitionPtr& partition() const { return partition_; }
    // Whether the asker has all that he may read there, and a replica is in sync too.
    [[nodiscard]] bool has_all(const FetchTarget& target) const;
    // When a partition that the leader's throttle held back may be read; never if there is none.
    [[nodiscard]] Instant throttled_until() const { return throttled_until_; }
    // What the request says about the replica has been taken in: later reads are for its long poll.
    void counted() { counted_ = true; }

 private:
    struct Limits {
        std::size_t bytes = 0;
        bool at_least_one = false;
        Partition::UpTo up_to{};
    };
    [[nodiscard]] runtime::Task<Status> read_records(
        const FetchTarget& target,
        const PartitionPtr& partition,
        Limits limits,
        kafka::FetchResponse::PartitionData& data
    );
    using PartitionData = kafka::FetchResponse::PartitionData;
    // READ on the topic, for consumers: a session outlives the rights it began with.
    [[nodiscard]] Status may_read(const TopicName& topic) const;
    [[nodiscard]] PartitionData failure(const FetchTarget& target, const Error& error) const;
    [[nodiscard]] Status take_position(Partition& partition, const FetchTarget& target) const;
    [[nodiscard]] BrokerId preferred(const Partition& partition, Offset offset) const;

    [[nodiscard]] bool is_throttled(const Partition& partition) const;

    Services& services_;
    runtime::Locked<CatchUpThrottle>& throttle_;
    FetchAsker asker_;
    bool counted_ = false;
    Instant throttled_until_ = Instant::never();
    Offset next_offset_ = kNoOffset;
    ReadResult::Source source_ = ReadResult::Source::kDisk;
    PartitionPtr partition_;
};

}  // namespace sealane::broker
