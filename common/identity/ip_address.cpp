#include "common/identity/ip_address.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>

namespace sealane::identity {

namespace {

constexpr std::size_t kGroups = 8;
using Groups = std::array<std::uint16_t, kGroups>;

// One number that ends the text or stands before `end`, without sign or needless zeros.
std::optional<std::uint16_t> take_number(
    std::string_view& text, char end, int base, std::size_t most_digits, std::uint16_t most
) {
    const std::string_view digits = text.substr(0, text.find(end));
    if (digits.empty() || digits.size() > most_digits) return std::nullopt;
    std::uint16_t number = 0;
    const auto [stop, error] =
        std::from_chars(digits.data(), digits.data() + digits.size(), number, base);
    if (error != std::errc{} || stop != digits.data() + digits.size() || number > most)
        return std::nullopt;
    text.remove_prefix(digits.size());
    return number;
}

std::optional<std::array<std::uint16_t, 4>> parse_v4(std::string_view text) {
    std::array<std::uint16_t, 4> bytes{};
    for (std::size_t i = 0; i < bytes.size(); ++i) {
        if (i > 0) {
            if (!text.starts_with('.')) return std::nullopt;
            text.remove_prefix(1);
        }
        if (text.size() > 1 && text[0] == '0' && text[1] != '.') return std::nullopt;
        const auto byte = take_number(text, '.', 10, 3, 255);
        if (!byte) return std::nullopt;
        bytes[i] = *byte;
    }
    return text.empty() ? std::optional(bytes) : std::nullopt;
}

// Groups between colons; the last may be an IPv4 address, which makes two.
bool parse_groups(std::string_view text, std::array<std::uint16_t, kGroups>& out, std::size_t& n) {
    while (!text.empty()) {
        if (const auto v4 = parse_v4(text)) {
            if (n + 2 > kGroups) return false;
            out[n++] = static_cast<std::uint16_t>((*v4)[0] * 256 + (*v4)[1]);
            out[n++] = static_cast<std::uint16_t>((*v4)[2] * 256 + (*v4)[3]);
            return true;
        }
        const auto group = take_number(text, ':', 16, 4, 0xFFFF);
        if (!group || n == kGroups) return false;
        out[n++] = *group;
        if (text.empty()) return true;
        text.remove_prefix(1);
        if (text.empty()) return false;
    }
    return true;
}

std::optional<Groups> parse_v6(std::string_view text) {
    Groups head{};
    Groups tail{};
    std::size_t before = 0;
    std::size_t after = 0;
    const auto gap = text.find("::");
    if (!parse_groups(text.substr(0, gap), head, before)) return std::nullopt;
    if (gap == std::string_view::npos)
        return before == kGroups ? std::optional(head) : std::nullopt;
    if (!parse_groups(text.substr(gap + 2), tail, after) || before + after >= kGroups)
        return std::nullopt;
    std::copy_n(tail.begin(), after, head.end() - static_cast<std::ptrdiff_t>(after));
    return head;
}

std::string hex(std::uint16_t group) {
    std::array<char, 4> room;
    const auto written = std::to_chars(room.data(), room.data() + room.size(), group, 16);
    return {room.data(), written.ptr};
}

std::string dotted(std::uint16_t high, std::uint16_t low) {
    std::string text;
    for (const int byte : {high >> 8U, high & 0xFF, low >> 8U, low & 0xFF})
        text += (text.empty() ? "" : ".") + std::to_string(byte);
    return text;
}

// RFC 5952: the longest run of at least two zeros is left out.
std::string to_text(const Groups& groups) {
    const auto mapped =
        std::ranges::all_of(groups.begin(), groups.begin() + 5, [](auto g) { return g == 0; });
    if (mapped && groups[5] == 0xFFFF) return dotted(groups[6], groups[7]);
    std::size_t longest = 1;
    std::size_t gap = kGroups;
    for (std::size_t i = 0; i < kGroups; ++i) {
        std::size_t end = i;
        while (end < kGroups && groups[end] == 0) ++end;
        if (end - i <= longest) continue;
        longest = end - i;
        gap = i;
    }
    std::string text;
    for (std::size_t i = 0; i < kGroups; ++i) {
        if (i == gap) {
            text += "::";
            i += longest - 1;
            continue;
        }
        if (!text.empty() && !text.ends_with(':')) text += ':';
        text += hex(groups[i]);
    }
    return text;
}

// An address from its first bit on, and the number of bits that count.
struct AddressPrefix {
    Groups groups{};
    bool is_v4 = false;
    std::uint16_t bits = 0;
};

std::optional<AddressPrefix> parse_whole_address(std::string_view text) {
    if (const auto groups = parse_v6(text)) return AddressPrefix{*groups, false, 128};
    AddressPrefix address{{}, true, 32};
    std::size_t count = 0;
    if (!parse_v4(text) || !parse_groups(text, address.groups, count)) return std::nullopt;
    return address;
}

std::optional<AddressPrefix> parse_subnet(std::string_view text) {
    const std::size_t slash = text.find('/');
    if (slash == std::string_view::npos) return std::nullopt;
    auto subnet = parse_whole_address(text.substr(0, slash));
    // A peer with an IPv4-mapped address is reported as IPv4, and would not match that form.
    if (!subnet || (!subnet->is_v4 && to_text(subnet->groups).contains('.'))) return std::nullopt;
    text.remove_prefix(slash + 1);
    const auto bits = take_number(text, '/', 10, 3, subnet->bits);
    if (!bits || !text.empty()) return std::nullopt;
    subnet->bits = *bits;
    return subnet;
}

}  // namespace

std::optional<std::string> canonical_address(std::string_view text) {
    if (parse_v4(text)) return std::string(text);
    const auto groups = parse_v6(text);
    return groups ? std::optional(to_text(*groups)) : std::nullopt;
}

bool is_address_of(std::string_view written, std::string_view peer) {
    if (written == peer) return true;
    // IPv4 has one form only.
    return written.contains(':') && canonical_address(written) == peer;
}

bool is_subnet(std::string_view text) {
    return parse_subnet(text).has_value();
}

bool is_in_subnet(std::string_view subnet, std::string_view peer) {
    const auto prefix = parse_subnet(subnet);
    if (!prefix) return false;
    const auto address = parse_whole_address(peer.substr(0, peer.find('%')));
    if (!address || address->is_v4 != prefix->is_v4) return false;
    for (std::size_t i = 0; i * 16 < prefix->bits; ++i) {
        const std::size_t ignored = 16 - std::min<std::size_t>(16, prefix->bits - i * 16);
        if ((prefix->groups[i] ^ address->groups[i]) >> ignored != 0) return false;
    }
    return true;
}

bool is_host_name(std::string_view host) {
    return host != "*" && !canonical_address(host);
}

}  // namespace sealane::identity
