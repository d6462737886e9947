#pragma once
// A cluster without hosts stores the applied revision of its topology among the settings of all
// brokers, in numbered parts. They are described only to a client that asks for the prefix.

#include <string_view>

namespace sealane::config {

inline constexpr std::string_view kRevisionKeyPrefix = "sealane.topology.revision.";

[[nodiscard]] constexpr bool is_revision_key(std::string_view key) {
    return key.starts_with(kRevisionKeyPrefix);
}

}  // namespace sealane::config
