#pragma once
// Exactly once into Apache Kafka without transaction markers. Before a mirror writes, it commits an
// intent: these sequence numbers of this producer stand for these source records. The target's log
// then shows how much of the intent was written. Pure.
//
// A successor writes the rest of an open intent with the same producer, epoch and sequence numbers,
// so Kafka accepts each record from only one of the two mirrors.

#include "common/kafka/records/link_position.hpp"

#include <span>

namespace sealane::failover {

// The header of a batch in the target's log. Compaction changes none of these fields.
struct TailBatch {
    Offset first{};
    std::int64_t offsets = 0;
    ProducerId producer = kNoProducerId;
    ProducerEpoch epoch = kNoProducerEpoch;
    std::int32_t sequence = -1;
    bool is_marker = false;
};

// A standby's position never passes a record of another producer. An aggregate's position does.
enum class OtherProducers : std::uint8_t { kAllowed, kForbidden };

// Advances the position over the batches of its intent. `batches` are all that the log has from
// `position.intent.from` to `end`, which must not exceed the high watermark. The intent stays open
// for the records that Kafka may still accept.
void compare_tail(
    kafka::LinkPosition& position,
    std::span<const TailBatch> batches,
    Offset end,
    OtherProducers others
);

// Returns the ranges of an intent for these batches, in each of which `target` counts from 0.
[[nodiscard]] std::vector<kafka::CarriedRange> intended_ranges(
    const std::vector<std::vector<kafka::CarriedRange>>& batches
);

// Returns the intent under which `wanted` continues `open`. Returns nothing if the two would give
// one sequence number to different records, as after a compaction of the source.
[[nodiscard]] std::optional<kafka::WriteIntent> continued(
    const kafka::WriteIntent& open, kafka::WriteIntent wanted
);

}  // namespace sealane::failover
