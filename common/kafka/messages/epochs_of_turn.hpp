#pragma once
// A cluster that becomes the primary begins its leader epochs at a multiple of this.

#include <cstdint>

namespace sealane::kafka {

inline constexpr std::int32_t kEpochsOfOneTurn = 65'536;

}  // namespace sealane::kafka
