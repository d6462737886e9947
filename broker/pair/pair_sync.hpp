#pragma once
// PairSync: synchronous replication at one broker of a pair. It passes the standby's confirmations
// to the partitions that the broker leads, and reports how far those are.

#include "broker/api/services.hpp"
#include "broker/failover/published_view.hpp"
#include "broker/failover/sync_table.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/runtime/locked.hpp"

#include <deque>

namespace sealane::broker {

class PairSync {
 public:
    // Both arguments outlive it.
    PairSync(Services& services, const PairConfig& config) : services_(services), config_(config) {}

    [[nodiscard]] const kafka::SyncState& state() {
        read_image();
        return state_;
    }
    // Ignores those that do not fit the state, or the log of a partition that is led here.
    // Any shard may call it, while the next two need kEveryShard.
    [[nodiscard]] runtime::Task<void> confirm(const kafka::Confirmations& confirmations);
    // `is_primary` is the cluster's role in the published image.
    void describe(
        const kafka::DescribePairRequest& request,
        bool is_primary,
        kafka::DescribePairResponse& response
    );
    void collect(runtime::MetricSink& sink, bool is_primary);

 private:
    struct Latency {
        Instant at;
        Duration took;
    };
    // While it holds, this broker leads the partition and the standby has confirmed all of it, so a
    // report need not look further. It belongs to the partition's owner.
    struct Settled {
        std::weak_ptr<Partition> partition;
        std::uint64_t changes = 0;
        [[nodiscard]] bool holds() const {
            const PartitionPtr known = partition.lock();
            return known != nullptr && known->end_changes().changes() == changes;
        }
    };
    struct Topic {
        Image::TopicPtr state;
        std::vector<Settled> settled;  // by partition
    };
    void read_image() {
        once_.run(services_.metadata, [this] { read_new_image(); });
    }
    void read_new_image();
    void confirm_on(runtime::ShardId shard, const kafka::Confirmations& confirmations);
    [[nodiscard]] kafka::SyncReport report(bool is_primary, bool lists_partitions);
    void add_role(kafka::SyncReport& report, bool is_primary, const std::string& link) const;
    // Returns whether the standby keeps up with the partition.
    bool add_partition(kafka::SyncReport& report, const Partition& partition, bool lists) const;
    [[nodiscard]] std::int64_t latency_p99_us() const;

    Services& services_;
    const PairConfig& config_;
    OncePerImage once_;
    MetadataStore::ImagePtr image_;  // that the next three were read from
    kafka::SyncState state_;
    std::string link_;              // the outgoing one, once it has a state
    std::map<Uuid, Topic> topics_;  // that the standby confirms
    Instant caught_up_since_;
    Instant reported_;
    runtime::Locked<std::deque<Latency>> latencies_;
};

}  // namespace sealane::broker
