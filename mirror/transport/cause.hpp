#pragma once
// Why a partition is not copied any further. Numbers are on the wire.

#include <cstdint>
#include <string_view>

namespace sealane::mirror {

enum class Cause : std::int8_t {
    kNone = 0,
    kTopicDeleted = 1,    // the source topic is gone
    kTopicRecreated = 2,  // the name exists with another topic id
    kTruncated = 3,       // the source lost records that were copied already
    kExpired = 4,         // retention at the source overtook the mirror
    kCorrupt = 5,         // a batch of the source fails its checksum
    kTooLarge = 6,        // the target refuses the size of a batch
    kTransactional = 7,   // the consumer half is older and does not tell how transactions ended
    kHole = 8,            // offsets are missing in the source without a known reason
    kRefused = 9,         // the source refuses to let it be read (authorization, format)
    kTargetRefused = 10,  // the target refuses the append
    kDiverged = 11,       // the target holds something else at this position
    kPartitionGone = 12,  // the source has fewer partitions than before
    kPurged = 13,         // compaction at the source removed tombstones ahead of an aggregate
    kSchema = 20,         // a schema ID cannot be translated
    kUndecodable = 24,    // record rules cannot decode a record
    kRules = 25,          // record rules cannot be applied to the topic
};
[[nodiscard]] std::string_view name_of(Cause cause);

}  // namespace sealane::mirror
