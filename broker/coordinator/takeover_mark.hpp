#pragma once
// The record that a pair's coordinator writes when it has adapted its state to a takeover, and
// before it serves a client. A coordinator that does not find it adapts the state again. Each
// takeover begins a new range of leader epochs, so a mark's epoch says which one it belongs to.

#include "broker/coordinator/shard_types.hpp"
#include "common/kafka/records/record_batch.hpp"

#include <optional>

namespace sealane::broker {

// Whether the log has changed clusters before `epoch`.
[[nodiscard]] bool follows_takeover(LeaderEpoch epoch);
[[nodiscard]] Result<ShardAppend> encode_takeover_mark(WallTime wall);
// Whether the batch is the mark of the last takeover before `epoch`.
[[nodiscard]] bool is_takeover_mark(const kafka::RecordBatch& batch, LeaderEpoch epoch);

// The logs do not move over a far link, so a mark of another kind holds the turn on that link to
// which the state was last adapted.
[[nodiscard]] Result<ShardAppend> encode_far_turn_mark(WallTime wall, std::int32_t turn);
[[nodiscard]] std::optional<std::int32_t> far_turn_marked_by(const kafka::RecordBatch& batch);

}  // namespace sealane::broker
