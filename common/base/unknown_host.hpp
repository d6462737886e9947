#pragma once
// A host name without an address has the code kConnectionRefused, because names come and go with
// their hosts, and every caller reacts to both alike. Only Error::to_string() tells them apart.

#include <string_view>

namespace sealane {

// The detail of such an error has these words, and then the name.
inline constexpr std::string_view kCannotResolveHost = "cannot resolve '";

}  // namespace sealane
