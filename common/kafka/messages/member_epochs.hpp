#pragma once
// Member epochs with a meaning of their own in the heartbeats of consumer and share groups.

#include <cstdint>

namespace sealane::kafka {

inline constexpr std::int32_t kJoiningEpoch = 0;
inline constexpr std::int32_t kLeavingEpoch = -1;
inline constexpr std::int32_t kStaticLeavingEpoch = -2;  // the instance comes back

}  // namespace sealane::kafka
