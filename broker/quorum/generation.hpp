#pragma once
// A generation is the life of the metadata quorum between two forced recoveries. Each generation
// has its own range of epochs and offsets. So every message tells its generation, and every log of
// an earlier generation ends before the current one begins and is replaced by a snapshot.

#include "broker/quorum/voter_set.hpp"

namespace sealane::broker::quorum {

inline constexpr int kGenerationEpochBits = 24;
inline constexpr int kGenerationOffsetBits = 40;
inline constexpr std::int32_t kLastGeneration = INT32_MAX >> kGenerationEpochBits;

[[nodiscard]] constexpr std::int32_t generation_of(LeaderEpoch epoch) {
    return epoch.value < 0 ? 0 : epoch.value >> kGenerationEpochBits;
}

// The snapshot with which a generation begins.
[[nodiscard]] constexpr SnapshotId generation_start(std::int32_t generation) {
    return {
        Offset(std::int64_t{generation} << kGenerationOffsetBits),
        LeaderEpoch(generation << kGenerationEpochBits)
    };
}

inline constexpr std::string_view kRecoveryAdvice =
    "start a majority of the voters; if their disks are lost, stop a surviving voter and run "
    "sealane-broker --config=FILE --recover_quorum on it";

}  // namespace sealane::broker::quorum
