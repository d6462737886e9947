#pragma once
// PairSync: synchronous replication at one broker of a pair. It passes the standby's confirmations
// to the partitions that the broker leads, and reports how far those are.

#include "broker/api/services.hpp"
#include "broker/failover/sync_table.hpp"
#include "broker/replication/change_watchers.hpp"
#include "common/kafka/messages/pair.hpp"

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
    void confirm(const kafka::Confirmations& confirmations);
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
    // While it is linked to its partition, this broker leads that partition and the standby has
    // confirmed all of it, so a report need not look at it.
    struct Settled final : ChangeWatcher {
        void on_change() override {}
    };
    struct Topic {
        Image::TopicPtr state;
        std::vector<Settled> settled;  // by partition
    };
    void read_image();
    [[nodiscard]] kafka::SyncReport report(bool is_primary, bool lists_partitions);
    void add_role(kafka::SyncReport& report, bool is_primary, const std::string& link) const;
    // Returns whether the standby keeps up with the partition.
    bool add_partition(kafka::SyncReport& report, const Partition& partition, bool lists) const;
    [[nodiscard]] std::int64_t latency_p99_us() const;

    Services& services_;
    const PairConfig& config_;
    MetadataStore::ImagePtr image_;  // that the next three were read from
    kafka::SyncState state_;
    std::string link_;              // the outgoing one, once it has a state
    std::map<Uuid, Topic> topics_;  // that the standby confirms
    Instant caught_up_since_;
    Instant reported_;
    std::deque<Latency> latencies_;
};

}  // namespace sealane::broker
