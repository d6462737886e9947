#pragma once
// PartitionTier: what a Partition asks of its part in the tier, which broker/tier implements. All
// calls are for the partition's shard. A failure of the store is always kKafkaStorageError, which
// clients retry, and which never counts as damage of the replica.

#include "broker/log/partition_log.hpp"

namespace sealane::broker {

// Whether a read waits for a download, or leaves it running and returns no records.
enum class Download : std::uint8_t { kAwaited, kInBackground };

struct TierExtent {
    Offset end = kNoOffset;  // -1: the tier is empty
    std::int64_t bytes = 0;
};

class PartitionTier {
 public:
    virtual ~PartitionTier() = default;

    [[nodiscard]] virtual TierExtent extent() const = 0;
    // Whether an object is known to be missing or damaged, whose records have not expired.
    [[nodiscard]] virtual bool has_lost_records() const = 0;
    // Asks the store whether it has every object in its full size. The error says what is wrong.
    [[nodiscard]] virtual runtime::Task<Status> check_intact() = 0;
    // Reads below the local start. The result is empty while a download runs, and the partition's
    // visible changes tell when it has ended. A hole has no records, and a higher `next_offset`.
    [[nodiscard]] virtual runtime::Task<Result<std::optional<LogReadOutcome>>> read(
        LogRead request, Download download
    ) = 0;

    // These are those of PartitionLog, over both tiers.
    [[nodiscard]] virtual runtime::Task<Result<std::vector<AbortedRange>>> aborted_in(
        Offset from, Offset to
    ) = 0;
    [[nodiscard]] virtual runtime::Task<Result<std::optional<TimestampOffset>>>
    offset_for_timestamp(WallTime at, Offset up_to) = 0;
    [[nodiscard]] virtual runtime::Task<Result<std::optional<TimestampOffset>>>
    max_timestamp_record() = 0;
    [[nodiscard]] virtual runtime::Task<Result<std::int64_t>> count_records(
        Offset from, Offset to
    ) = 0;
    [[nodiscard]] virtual runtime::Task<Result<RangeDigest>> digest_of_range(
        Offset from, Offset to
    ) = 0;
    [[nodiscard]] virtual runtime::Task<Status> scan_history(
        const LogState& state, HistoryScan scan
    ) = 0;
    // For a leader. They first take the records out of the tier.
    [[nodiscard]] virtual runtime::Task<Status> truncate_to(Offset end) = 0;
    [[nodiscard]] virtual runtime::Task<Status> restart_at(Offset start) = 0;
    // The segments below the local start, for retention. Empty if none is due, or the store fails.
    [[nodiscard]] virtual runtime::Task<std::vector<SegmentFacts>> segments_if_expiring(WallTime now
    ) = 0;

    // Whether a disk that is short of space will lose some of this leader's records to the tier.
    [[nodiscard]] virtual bool will_free_space() const = 0;

    // Whether the tier has records that this log lacks or contradicts, so that it must not lead.
    [[nodiscard]] virtual bool is_ahead_of_log() const = 0;
    // Whether the tier ends below the local start. It was cut or removed while this replica was
    // away.
    [[nodiscard]] virtual bool leaves_gap() const = 0;
    // Makes the log continue at the tier's end, in the background. A follower asks for that when
    // its leader has only later records, and a replica that is elected when the tier is ahead.
    virtual void catch_up() = 0;
};

}  // namespace sealane::broker
