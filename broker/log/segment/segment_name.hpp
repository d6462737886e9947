#pragma once
// Names on disk, those of Kafka: segment files are the base offset in 20 digits
// and a suffix, partition directories `<topic>-<partition>`. A core.

#include "common/base/ids.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace sealane::broker {

inline constexpr std::string_view kLogSuffix = "log";
inline constexpr std::string_view kIndexSuffix = "index";
inline constexpr std::string_view kTimeIndexSuffix = "timeindex";
inline constexpr std::string_view kDigestSuffix = "digest";
inline constexpr std::string_view kDeletedSuffix = ".deleted";
inline constexpr std::string_view kTemporarySuffix = ".tmp";
inline constexpr std::string_view kDeletedDirectorySuffix = "-delete";
// The text files in a partition's directory (checkpoint_text.hpp).
inline constexpr std::string_view kMetadataFile = "partition.metadata";
inline constexpr std::string_view kBoundsFile = "log-bounds";
inline constexpr std::string_view kEpochsFile = "leader-epoch-checkpoint";
inline constexpr std::uint64_t kMaxLogTextFile = 64U << 20U;
// In a partition's directory: an operator wants the log to continue without its damaged offsets.
inline constexpr std::string_view kAcceptLossFile = "accept-loss";
inline constexpr const char* kDamageAdvice =
    " Without another replica, restore the files from a copy. To continue with the intact records "
    "instead, create the file accept-loss in that directory, and restart the broker.";
// In a partition's directory: segments that are being cleaned.
inline constexpr std::string_view kCleaningDirectory = "cleaning";
// In a partition's directory: a sync has failed. Pages that never reached the disk may count as
// clean (https://wiki.postgresql.org/wiki/Fsync_Errors) until they are written again.
inline constexpr std::string_view kUnsyncedFile = "unsynced";
// Of a partition directory that was damaged and replaced; kept for people to look at.
inline constexpr std::string_view kDamagedDirectorySuffix = "-damaged";

// "00000000000000000042.log"
[[nodiscard]] std::string segment_file_name(Offset base, std::string_view suffix);

struct SegmentFileName {
    Offset base;
    std::string_view suffix;  // what follows the dot; of the name that was parsed
};
// Nothing when the name is no 20 digits, dot and suffix, or the number no offset.
[[nodiscard]] std::optional<SegmentFileName> parse_segment_file_name(std::string_view name);

// The partition a directory name means; nothing for `-delete` directories and other names.
[[nodiscard]] std::optional<TopicPartition> parse_partition_directory(std::string_view name);

// `<topic>-<partition>.<id><suffix>`, for a log that is deleted or set aside.
[[nodiscard]] std::string retired_directory_name(
    const TopicPartition& partition, const Uuid& id, std::string_view suffix
);

// A whole decimal number without sign, spaces or overflow.
[[nodiscard]] std::optional<std::int64_t> parse_decimal(std::string_view text);

}  // namespace sealane::broker
