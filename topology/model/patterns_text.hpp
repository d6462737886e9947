#pragma once
// Topic patterns as the topology file has them, for messages that show an edit.

#include "topology/model/name_sets.hpp"

namespace sealane::topology {

// Returns `"a*", "b"`.
[[nodiscard]] std::string quoted_patterns(const std::vector<std::string>& patterns);
// Returns the value of a key `topics`: a list, or a mapping if some names are excluded.
[[nodiscard]] std::string patterns_text(const NameSet& names);

}  // namespace sealane::topology
