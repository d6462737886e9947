#include "common/base/ids.hpp"

#include "common/base/base64.hpp"

#include <algorithm>

namespace sealane {

std::string Uuid::to_string() const {
    return base64_url(std::string(bytes.begin(), bytes.end()));
}

std::optional<Uuid> Uuid::parse(std::string_view text) {
    constexpr std::size_t kCharacters = 22;  // 16 bytes, without padding
    if (text.size() != kCharacters) return std::nullopt;
    const Result<std::string> decoded = decode_base64_url(text);
    if (!decoded) return std::nullopt;
    Uuid uuid;
    std::ranges::copy(*decoded, uuid.bytes.begin());
    return uuid;
}

}  // namespace sealane
