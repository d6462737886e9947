#pragma once
// Begins a link's warning about the TLS files of one of its mirrors. The mirror's domain follows.

#include <string_view>

namespace sealane {

inline constexpr std::string_view kMirrorTlsWarning = "TLS at the mirror of domain ";

}  // namespace sealane
