#pragma once
// The organization in a certificate's subject. Sealane puts the security domain's name there.

#include <string_view>

namespace sealane::identity {

// Returns the first "O" of an RFC 2253 name or of a principal, with its escapes, or "".
[[nodiscard]] constexpr std::string_view organization_of(std::string_view name) {
    if (name.starts_with("User:")) name.remove_prefix(5);
    std::size_t begin = 0;
    for (std::size_t at = 0; at <= name.size(); ++at) {
        if (at < name.size() && name[at] == '\\') {
            ++at;
        } else if (at == name.size() || name[at] == ',' || name[at] == '+') {
            const std::string_view attribute = name.substr(begin, at - begin);
            if (attribute.starts_with("O=")) return attribute.substr(2);
            begin = at + 1;
        }
    }
    return {};
}

}  // namespace sealane::identity
