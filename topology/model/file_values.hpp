#pragma once
// A topology file in its normal form, which deployments store and compare. Comments, layout,
// anchors and the order of keys do not change it, and it holds no secret.

#include <map>
#include <string>
#include <string_view>

namespace sealane::topology {

// The values by their paths, such as "clusters[east].topics[orders].partitions". A list item has a
// path of its own. Its value is its position if the order of that list matters, and else empty.
// All text is printable ASCII.
using FileValues = std::map<std::string, std::string>;

// `text` is a topology file that the parser accepts. The result leaves out `reach`, which belongs
// to the machine that deploys, and hides passwords in options and URLs.
[[nodiscard]] FileValues file_values(std::string_view text);

// Writes each byte that is not printable ASCII as %XX.
[[nodiscard]] std::string percent_escaped(std::string_view text);

}  // namespace sealane::topology
