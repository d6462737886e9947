#pragma once
// The values of RejoinRequest::step, and the limit of its ranges.

#include <cstddef>
#include <cstdint>

namespace sealane::mirror {

inline constexpr std::int8_t kRejoinDescribe = 0;   // how the source took over from the target
inline constexpr std::int8_t kRejoinDigest = 1;     // of `end`'s partition, from `from` up to `end`
inline constexpr std::int8_t kRejoinBindLease = 2;  // the source needs its lease again
inline constexpr std::int8_t kRejoinAborted = 3;    // the transactions open at the ends of `ranges`
inline constexpr std::int8_t kRejoinEnsureTopic = 4;  // creates `topic`, or adds partitions
inline constexpr std::int8_t kRejoinReport = 5;       // stores `missing_records`
inline constexpr std::int8_t kRejoinDigests = 20;     // as kRejoinDigest, for each of `ranges`
inline constexpr std::int8_t kRejoinDescribeSwitchover = 21;  // also if an operator has ordered it
inline constexpr std::size_t kMostRejoinRanges = 1000;

}  // namespace sealane::mirror
