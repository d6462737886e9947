#pragma once
// More codes for the status of a link from a site. link_report_codes.hpp explains them.

#include <string_view>

namespace sealane::kafka::report_code {

inline constexpr std::string_view kAwaitsRefill = "AWAITS_REFILL";            // of a finding
inline constexpr std::string_view kSourceCertificate = "SOURCE_CERTIFICATE";  // of a warning

}  // namespace sealane::kafka::report_code
