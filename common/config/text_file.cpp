#include "common/config/text_file.hpp"

#include "common/config/scalar.hpp"

#include <array>
#include <cerrno>
#include <cstring>
#include <fstream>

namespace sealane::config {

Result<std::string> read_text_file(const std::string& file, std::size_t limit) {
    std::ifstream stream(file, std::ios::binary);
    std::string text;
    std::array<char, 16384> piece{};
    while (stream && text.size() <= limit) {
        stream.read(piece.data(), piece.size());
        text.append(piece.data(), static_cast<std::size_t>(stream.gcount()));
    }
    if (text.size() > limit)
        return fail(
            ErrorCode::kBadConfig,
            file + ": the file is larger than " + format_bytes(static_cast<std::int64_t>(limit))
        );
    if (!stream.eof()) return fail(ErrorCode::kBadConfig, file + ": " + std::strerror(errno));
    return text;
}

}  // namespace sealane::config
