#pragma once
// The states of a synchronous pair, as the primary's controller decides them. Deciders.
//
//      in sync --a record stays unconfirmed--> leaving --the witness has recorded it--> alone
//         ^                                       ^                                       |
//         +--the standby has every leader's end-- joining <--the standby keeps up---------+
//
// A  Leaders stop waiting only when the witness has recorded this very number, when an operator
//    waives the standby, or when this cluster takes over by force.
// B  The state becomes "in sync" only when every partition's leader has seen this number, and the
//    standby has confirmed what the log held then.
// C  Whatever casts doubt on the standby leads to "joining", in which leaders keep waiting.
// D  A primary raises its mark only when another site has shown it the present one. One that is
//    shown a higher mark is from a snapshot, and changes nothing until it is promoted or waived.
// E  The same applies to a primary that lacks records which its standby has.

#include "common/base/time.hpp"
#include "common/kafka/messages/pair_sync.hpp"

#include <span>

namespace sealane::broker {

// `partitions` are those of the pair that this cluster writes. Returns `state` if nothing is due.
[[nodiscard]] kafka::SyncState next_sync_state(
    const kafka::SyncState& state,
    const kafka::SyncRound& round,
    std::span<const kafka::SyncPartition> partitions,
    WallTime now
);

// Applies rule D before next_sync_state(). `promoted` is when this cluster last took over.
[[nodiscard]] kafka::SyncState with_next_mark(
    kafka::SyncState state, const kafka::SyncRound& round, WallTime promoted, WallTime now
);
// Separates a change from every earlier snapshot. `seen` is the standby's mark.
[[nodiscard]] kafka::SyncState sync_after_change(kafka::SyncState state, std::int64_t seen);
// Applies rule E. `started` is when the controller's process started.
[[nodiscard]] kafka::SyncState sync_after_lost_records(
    kafka::SyncState state, WallTime started, WallTime now
);
[[nodiscard]] kafka::SyncState sync_after_waiver(const kafka::SyncState& state, WallTime now);
[[nodiscard]] kafka::SyncState sync_after_failover(const kafka::SyncState& state, WallTime now);
[[nodiscard]] kafka::SyncState sync_after_removal(const kafka::SyncState& state, WallTime now);

// What the standby `own_id` keeps of the primary's state. Notes may overtake each other.
[[nodiscard]] kafka::SyncState sync_at_standby(
    const kafka::SyncState& kept, const kafka::SyncState& noted, std::string_view own_id
);

}  // namespace sealane::broker
