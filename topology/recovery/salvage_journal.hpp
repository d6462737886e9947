#pragma once
// The journal of the salvaged records that were produced again. Each failover has an internal topic
// for it, in every cluster that was the primary when records were produced. An entry is a line of
// JSON and is committed in the same transaction as the records that it lists.

#include "common/client/cluster_client.hpp"
#include "topology/recovery/salvage_selection.hpp"

#include <map>
#include <set>
#include <string>

namespace sealane::topology {

// One log of the old primary. A recreated topic has another id, and offsets of its own.
struct SalvagedLog {
    TopicPartition partition;
    std::string topic_id;
    friend auto operator<=>(const SalvagedLog&, const SalvagedLog&) = default;
};

struct SalvageJournal {
    std::map<SalvagedLog, OffsetSet> produced;
    // A run has told the operator why it did not write these. A later run may still write them.
    std::map<SalvagedLog, OffsetSet> left_out;
    std::set<ProducerId> producers;  // that wrote entries, and so the records

    // Fails with kMalformed if the record is no entry.
    [[nodiscard]] Status apply(const kafka::Record& entry);
};

[[nodiscard]] kafka::Record salvage_journal_entry(
    const SalvagedLog& log, const OffsetSet& offsets, WallTime now, const OffsetSet& left_out = {}
);

// Adds the entries of one cluster to `journal`, and the positions that earlier versions stored in
// their place. kAll waits for open transactions to end; kCommitted stops at the first one.
enum class JournalExtent : std::uint8_t { kCommitted, kAll };
[[nodiscard]] runtime::Task<Status> read_salvage_journal(
    client::ClusterClient& cluster,
    std::string failover,
    JournalExtent extent,
    SalvageJournal& journal,
    Duration patience
);
// The producers that have written the link's salvage to this cluster, each with its failover.
[[nodiscard]] runtime::Task<Result<std::map<ProducerId, std::string>>> read_salvage_producers(
    client::ClusterClient& cluster, std::string link, Duration patience
);

}  // namespace sealane::topology
