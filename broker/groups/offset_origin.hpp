#pragma once
// Who committed an offset in a pair's topic on an ordinary listener. The values are stored.

#include <cstdint>

namespace sealane::broker::groups {

enum class OffsetOrigin : std::uint8_t {
    // A client of the standby. It is also the value outside a pair, and from an earlier version.
    kLocal = 0,
    // A client of the primary. Clients may continue from it when this cluster is the standby.
    kPrimary = 1,
    // The mirror. A synchronous standby lets no client change it.
    kReplicated = 2,
};

}  // namespace sealane::broker::groups
