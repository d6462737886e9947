#pragma once
// The metadata of an offset that a link commits begins with this, unless the application has its
// own.

#include <string_view>

namespace sealane::kafka {

inline constexpr std::string_view kLinkMark = "sealane-link ";

}  // namespace sealane::kafka
