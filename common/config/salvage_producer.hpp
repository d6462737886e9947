#pragma once
// The transactional ID of `sealane salvage produce`. A relay topic admits it, because the salvage
// returns records that links had delivered, and no application waits for their acknowledgement.

#include <string_view>

namespace sealane::config {

// The name of the failover follows it.
inline constexpr std::string_view kSalvageProducerPrefix = "sealane-salvage.";

}  // namespace sealane::config
