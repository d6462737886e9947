#pragma once
// The aborted transactions of one partition that have data in it, as the entries of a history
// (KIP-98). Readers of committed records get those that overlap what they read. A core.

#include "broker/log/log_state.hpp"

#include <vector>

namespace sealane::broker {

struct AbortedTransaction {
    ProducerId producer;
    Offset first;        // of its records here
    Offset last;         // its marker
    Offset last_stable;  // after it ended: every transaction that ended later begins there or above

    [[nodiscard]] static AbortedTransaction of(const HistoryEntry& entry);
    // The entry covers the marker, so compaction removes both together.
    [[nodiscard]] HistoryEntry entry() const;
    // Writes the four fields as int64, as snapshots and Kafka's `.txnindex` have them.
    void write(ByteWriter& out) const;
    friend bool operator==(const AbortedTransaction&, const AbortedTransaction&) = default;
};

// Collects the transactions with an offset in [from, to), in the order of their markers, which for
// one producer is that of its transactions.
[[nodiscard]] HistoryScan scan_for_aborted(
    Offset from, Offset to, std::vector<AbortedRange>& found
);

}  // namespace sealane::broker
