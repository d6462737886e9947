#pragma once
// Text for the inside of an HTML or SVG element, or of an attribute in double quotes.

#include <string>
#include <string_view>

namespace sealane {

[[nodiscard]] inline std::string xml_escaped(std::string_view text) {
    std::string safe;
    for (const char letter : text) {
        switch (letter) {
            case '<':
                safe += "&lt;";
                break;
            case '>':
                safe += "&gt;";
                break;
            case '&':
                safe += "&amp;";
                break;
            case '"':
                safe += "&quot;";
                break;
            default:
                // XML allows no other control characters.
                safe += static_cast<unsigned char>(letter) < 0x20 ? ' ' : letter;
        }
    }
    return safe;
}

}  // namespace sealane
