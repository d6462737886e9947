#include "common/config/text_file.hpp"

#include "common/config/scalar.hpp"

#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>

namespace sealane::config {

Result<std::string> read_text_file(const std::string& file, std::size_t limit) {
    std::string text;
    std::array<char, 16384> piece{};
    // A pipe or a device has no size, so the loop checks the limit too.
    std::error_code no_size;
    bool is_too_large = std::filesystem::file_size(file, no_size) > limit && !no_size;
    std::ifstream stream(file, std::ios::binary);
    while (stream && !is_too_large) {
        stream.read(piece.data(), piece.size());
        const auto count = static_cast<std::size_t>(stream.gcount());
        is_too_large = text.size() + count > limit;
        if (!is_too_large) text.append(piece.data(), count);
    }
    if (is_too_large)
        return fail(
            ErrorCode::kBadConfig,
            file + ": the file is larger than " + format_bytes(static_cast<std::int64_t>(limit))
        );
    if (!stream.eof()) return fail(ErrorCode::kBadConfig, file + ": " + std::strerror(errno));
    return text;
}

}  // namespace sealane::config
