#pragma once
// The reason in a witness's note, by which the status knows that the standby lacks the data too.

#include <string_view>

namespace sealane::failover {

inline constexpr std::string_view kLostSuccessor =
    "the standby had taken over, and has returned with empty or older disks";

}  // namespace sealane::failover
