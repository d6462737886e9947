#pragma once
// RetentionHold: retention and compaction, as far as links have something to say. What they have
// not carried stays longer, but neither for ever (sealane.mirror.hold.ms) nor without bounds
// (sealane.mirror.hold.bytes), and not where the disk runs full.

#include "broker/api/services.hpp"
#include "broker/failover/hold.hpp"
#include "broker/failover/published_view.hpp"

namespace sealane::broker {

class RetentionHold final : public runtime::MetricSource {
 public:
    explicit RetentionHold(Services& services);

    // Before a round over all partitions: whether there is room for what waits.
    [[nodiscard]] runtime::Task<void> look_at_disk();
    // Partition::apply_retention; how many segments went. It needs only the partition's shard.
    [[nodiscard]] runtime::Task<Result<std::size_t>> expire(PartitionPtr partition, WallTime now);
    [[nodiscard]] bool may_compact(const Partition& partition) const;
    // The holds on tombstones and markers, for links and for replicas outside the ISR.
    [[nodiscard]] std::vector<PurgeHold> purge_holds(const Partition& partition) const;
    void collect(runtime::MetricSink& sink) const override;

 private:
    // A standby hears its primary as long as the primary's mark rises.
    struct Contact {
        std::int64_t mark = 0;
        std::optional<Instant> since = std::nullopt;
        Instant last = {};
    };
    [[nodiscard]] bool has_current_settings(const std::string& link) const;
    // How much of a log may wait. It is less than 1 while its disk runs full.
    [[nodiscard]] double share_of(const LogDirectory& directory) const;
    [[nodiscard]] bool awaits_primary(const Partition& partition) const;
    // Below it every link has what it takes; nothing: no link waits for the partition.
    [[nodiscard]] std::optional<Offset> carried(const Partition& partition) const;

    Services& broker_;
    runtime::Log log_;
    mutable PublishedView<HoldTable> holds_{broker_.metadata};
    mutable PublishedView<LinkTable> links_{broker_.metadata};
    mutable std::map<std::string, Contact> contacts_;  // by link
    std::map<const LogDirectory*, double> shares_;
};

}  // namespace sealane::broker
