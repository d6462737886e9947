#pragma once
// Finds and reads the salvage of a link: the tail of each of its failovers, whether that is still
// in the old primary's log or was moved to a salvage topic by a rejoin.

#include "topology/links/current_primary.hpp"
#include "topology/recovery/record_stream.hpp"
#include "topology/recovery/salvage.hpp"
#include "topology/recovery/salvage_journal.hpp"

namespace sealane::topology {

// The copy of a tail in a salvage topic.
struct KeptCopy {
    std::string topic;
    LogRange range;
    LeaderEpoch last_epoch = kNoLeaderEpoch;  // of the tail's last record
    // Earlier versions stored no origin with a record. Their copies are known by their producer,
    // and their offsets are counted from the start of the part.
    std::set<ProducerId> producers;
};

struct SalvageTail {
    std::int32_t authority_epoch = 0;  // of the failover
    std::string cluster;               // the old primary, which stores the records
    SalvagePart part;
    std::optional<KeptCopy> kept;  // none: the records are in the partition itself

    // The length of the range that holds the records now.
    [[nodiscard]] std::int64_t stored_offsets() const {
        return kept ? kept->range.to - kept->range.from : part.to - part.begin();
    }
    [[nodiscard]] SalvagedLog log() const { return {part.partition, part.topic_id.to_string()}; }
    [[nodiscard]] const std::string& stored_in() const {
        return kept ? kept->topic : part.partition.topic;
    }
};

struct SalvageCatalog {
    Link link;
    std::vector<SalvageTail> tails;  // by failover, then by partition
    std::map<std::int32_t, SalvageJournal> journals;
    std::optional<std::string> primary;  // none during a switchover
    // The link's target, if it does not answer: its part of the journals is missing.
    std::optional<Error> silent_target;
    std::vector<std::string> notes;  // about tails that no longer exist
    bool has_moved = false;          // the link has switched or failed over

    // Names a failover in journals and headers: "korea->tokyo@1".
    [[nodiscard]] std::string failover_name(std::int32_t authority_epoch) const;
    [[nodiscard]] bool was_produced(const SalvageTail& tail, Offset offset) const;
    [[nodiscard]] bool was_left_out(const SalvageTail& tail, Offset offset) const;
};

// Lists the tails of the partitions that `filter` selects. Fails if a cluster that may store a tail
// does not answer. `patience` limits each request.
[[nodiscard]] runtime::Task<Result<SalvageCatalog>> read_salvage_catalog(
    ClusterPool& pool, const Link& link, SalvageFilter filter, Duration patience
);

// The committed records of a tail, with their original topic, offset and headers.
class TailStream {
 public:
    TailStream(client::ClusterClient& cluster, const SalvageTail& tail, std::string failover);
    [[nodiscard]] runtime::Task<Result<std::optional<client::ConsumerRecord>>> next(
        Duration patience
    );
    // Call before destroying.
    [[nodiscard]] runtime::Task<void> stop() { return records_.stop(); }

 private:
    runtime::World& world_;
    const SalvageTail& tail_;
    std::string failover_;
    RecordStream records_;
    Offset counted_;
};

[[nodiscard]] runtime::Task<Status> read_tail(
    ClusterPool& pool,
    const SalvageCatalog& catalog,
    const SalvageTail& tail,
    std::function<Status(const client::ConsumerRecord&)> visit,
    Duration patience
);

struct TailSummary {
    std::int64_t records = 0;
    std::int64_t produced = 0;
    std::int64_t waiting = 0;  // no run has produced them, or left them out for a reason
    WallTime oldest;
    WallTime newest;
};
// One for each tail of the catalog, in its order.
[[nodiscard]] runtime::Task<Result<std::vector<TailSummary>>> summarize_tails(
    ClusterPool& pool, const SalvageCatalog& catalog, SalvageFilter filter, Duration patience
);

}  // namespace sealane::topology
