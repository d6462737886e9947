#pragma once
// Reads a file that a person has named. A wrong path may lead to a log segment or a device, so no
// more than the limit is read.

#include "common/base/result.hpp"

#include <string>

namespace sealane::config {

inline constexpr std::size_t kTextFileBytesMax = 64U << 20U;

// Fails with kBadConfig, and names the file and the cause.
[[nodiscard]] Result<std::string> read_text_file(
    const std::string& file, std::size_t limit = kTextFileBytesMax
);

}  // namespace sealane::config
