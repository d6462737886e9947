#pragma once
// Java's properties files, such as Kafka's server.properties, as a Node tree: one mapping from keys
// to text. Comments, continued lines and escapes are read as Java reads them; of a key that is
// there twice the last value holds.
//
// Keys and values come out as UTF-8. A line is read as ISO-8859-1, as Java does, unless it is valid
// UTF-8. A byte order mark is skipped, and that of UTF-16 selects UTF-16.

#include "common/config/node.hpp"
#include "common/config/problems.hpp"

#include <string_view>

namespace sealane::config {

// Whether the text says "key=value" where YAML would say "key: value".
[[nodiscard]] bool looks_like_properties(std::string_view text);

// Escapes that are none, and more than kPropertiesMax keys, go to `problems`.
inline constexpr std::size_t kPropertiesMax = 10'000;
[[nodiscard]] Node parse_properties(std::string_view text, Problems& problems);

}  // namespace sealane::config
