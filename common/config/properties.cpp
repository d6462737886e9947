#include "common/config/properties.hpp"

#include "common/base/printable.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string>

namespace sealane::config {

namespace {

constexpr std::string_view kBlank = " \t\f";

bool is_blank(char c) {
    return kBlank.contains(c);
}

std::string_view without_indent(std::string_view text) {
    const auto first = text.find_first_not_of(kBlank);
    return first == std::string_view::npos ? std::string_view() : text.substr(first);
}

bool is_comment(std::string_view line) {
    return line.starts_with('#') || line.starts_with('!');
}

// An odd number of backslashes at the end: the next line belongs to this one.
bool goes_on(std::string_view line) {
    const auto last = line.find_last_not_of('\\');
    const std::size_t slashes = line.size() - (last == std::string_view::npos ? 0 : last + 1);
    return slashes % 2 == 1;
}

void append_utf8(std::string& out, std::uint32_t code) {
    const auto byte = [&out](std::uint32_t value) { out += static_cast<char>(value); };
    if (code < 0x80) {
        byte(code);
    } else if (code < 0x800) {
        byte(0xC0 | (code >> 6U));
        byte(0x80 | (code & 0x3FU));
    } else if (code < 0x10000) {
        byte(0xE0 | (code >> 12U));
        byte(0x80 | ((code >> 6U) & 0x3FU));
        byte(0x80 | (code & 0x3FU));
    } else {
        byte(0xF0 | (code >> 18U));
        byte(0x80 | ((code >> 12U) & 0x3FU));
        byte(0x80 | ((code >> 6U) & 0x3FU));
        byte(0x80 | (code & 0x3FU));
    }
}

// UTF-16 writes a character above U+FFFF as a high surrogate followed by a low one.
bool is_high_surrogate(std::uint32_t unit) {
    return unit >= 0xD800 && unit <= 0xDBFF;
}
bool is_low_surrogate(std::uint32_t unit) {
    return unit >= 0xDC00 && unit <= 0xDFFF;
}
std::uint32_t from_surrogates(std::uint32_t high, std::uint32_t low) {
    return 0x10000 + ((high - 0xD800) << 10U) + (low - 0xDC00);
}

std::string from_utf16(std::string_view bytes, bool big_endian) {
    constexpr std::uint32_t kReplacement = 0xFFFD;
    const auto unit_at = [&](std::size_t at) -> std::uint32_t {
        if (at + 1 >= bytes.size()) return kReplacement;
        const std::uint32_t first = static_cast<unsigned char>(bytes[at]);
        const std::uint32_t second = static_cast<unsigned char>(bytes[at + 1]);
        return big_endian ? (first << 8U) | second : (second << 8U) | first;
    };
    std::string text;
    for (std::size_t at = 0; at < bytes.size(); at += 2) {
        std::uint32_t code = unit_at(at);
        if (is_high_surrogate(code) && is_low_surrogate(unit_at(at + 2))) {
            at += 2;
            code = from_surrogates(code, unit_at(at));
        }
        append_utf8(text, is_high_surrogate(code) || is_low_surrogate(code) ? kReplacement : code);
    }
    return text;
}

// A file as UTF-8, without its byte order mark.
std::string decoded_file(std::string_view bytes) {
    if (bytes.starts_with("\xFF\xFE")) return from_utf16(bytes.substr(2), false);
    if (bytes.starts_with("\xFE\xFF")) return from_utf16(bytes.substr(2), true);
    if (bytes.starts_with("\xEF\xBB\xBF")) bytes.remove_prefix(3);
    return std::string(bytes);
}

// Each line is judged alone, so that a comment in one encoding does not change a value in the
// other.
std::string decoded_line(std::string_view bytes) {
    if (is_utf8(bytes)) return std::string(bytes);
    std::string text;
    for (const char latin1 : bytes) append_utf8(text, static_cast<unsigned char>(latin1));
    return text;
}

// One logical line: "key = value" with what stands for itself after a backslash.
class Line {
 public:
    Line(std::string_view text, Mark mark, Problems& problems)
        : rest_(text), mark_(mark), problems_(&problems) {}

    NodeEntry read() {
        NodeEntry entry;
        entry.key_mark = mark_;
        while (!rest_.empty() && !is_blank(rest_.front()) && !separates(rest_.front()))
            take(entry.key);
        rest_ = without_indent(rest_);
        if (!rest_.empty() && separates(rest_.front())) rest_ = without_indent(rest_.substr(1));
        entry.value.kind = Node::Kind::kScalar;
        entry.value.mark = mark_;
        while (!rest_.empty()) take(entry.value.scalar);
        return entry;
    }

 private:
    static bool separates(char c) { return c == '=' || c == ':'; }

    void take(std::string& out) {
        const char c = rest_.front();
        rest_.remove_prefix(1);
        if (c != '\\' || rest_.empty()) {
            if (c != '\\') out += c;
            return;
        }
        const char escaped = rest_.front();
        rest_.remove_prefix(1);
        constexpr std::string_view kLetters = "tnrf";
        constexpr std::string_view kMeant = "\t\n\r\f";
        const auto letter = kLetters.find(escaped);
        if (escaped == 'u') return take_unicode(out);
        out += letter == std::string_view::npos ? escaped : kMeant[letter];
    }

    std::optional<std::uint32_t> take_code_unit() {
        constexpr std::size_t kDigits = 4;
        std::uint32_t code = 0;
        for (std::size_t i = 0; i < kDigits; ++i) {
            const auto digit = i < rest_.size() ? hex(rest_[i]) : -1;
            if (digit < 0) {
                problems_->add(mark_, "", "\\u without four hexadecimal digits", "write \\\\u");
                return std::nullopt;
            }
            code = code * 16 + static_cast<std::uint32_t>(digit);
        }
        rest_.remove_prefix(kDigits);
        return code;
    }

    void take_unicode(std::string& out) {
        const auto unit = take_code_unit();
        if (!unit) return;
        if (!is_high_surrogate(*unit) && !is_low_surrogate(*unit)) return append_utf8(out, *unit);
        if (is_high_surrogate(*unit) && rest_.starts_with("\\u")) {
            rest_.remove_prefix(2);
            const auto low = take_code_unit();
            if (!low) return;
            if (is_low_surrogate(*low)) return append_utf8(out, from_surrogates(*unit, *low));
        }
        problems_->add(
            mark_, "", "half of a surrogate pair", "write both halves, as in \\uD83D\\uDE00"
        );
    }

    static int hex(char c) {
        if (c >= '0' && c <= '9') return c - '0';
        if (c >= 'a' && c <= 'f') return c - 'a' + 10;
        return c >= 'A' && c <= 'F' ? c - 'A' + 10 : -1;
    }

    std::string_view rest_;
    Mark mark_;
    Problems* problems_;
};

// Natural lines, the end of line in any of its forms.
class Lines {
 public:
    explicit Lines(std::string_view text) : rest_(text) {}

    bool next(std::string_view& line) {
        if (rest_.empty()) return false;
        const auto end = rest_.find_first_of("\r\n");
        line = rest_.substr(0, end);
        const bool both = end != std::string_view::npos && rest_.substr(end).starts_with("\r\n");
        rest_ = end == std::string_view::npos ? "" : rest_.substr(end + (both ? 2 : 1));
        ++number_;
        return true;
    }
    [[nodiscard]] int number() const { return number_; }

 private:
    std::string_view rest_;
    int number_ = 0;
};

}  // namespace

bool looks_like_properties(std::string_view text) {
    const std::string decoded = decoded_file(text);
    Lines lines(decoded);
    for (std::string_view line; lines.next(line);) {
        line = without_indent(line);
        if (line.empty() || is_comment(line)) continue;
        const auto separator = line.find_first_of("=:");
        return separator != std::string_view::npos && line[separator] == '=';
    }
    return false;
}

Node parse_properties(std::string_view text, Problems& problems) {
    Node root;
    root.kind = Node::Kind::kMapping;
    root.mark = {1, 1};
    std::map<std::string, std::size_t, std::less<>> places;
    const std::string decoded = decoded_file(text);
    Lines lines(decoded);
    for (std::string_view line; lines.next(line);) {
        std::string whole(without_indent(line));
        const Mark mark{lines.number(), static_cast<int>(line.size() - whole.size()) + 1};
        if (whole.empty() || is_comment(whole)) continue;
        while (goes_on(whole)) {
            whole.pop_back();
            if (!lines.next(line)) break;
            whole += without_indent(line);
        }
        whole = decoded_line(whole);
        NodeEntry entry = Line(whole, mark, problems).read();
        const auto [place, fresh] = places.emplace(entry.key, root.entries.size());
        if (!fresh) {
            root.entries[place->second] = std::move(entry);
        } else if (root.entries.size() < kPropertiesMax) {
            root.entries.push_back(std::move(entry));
        } else {
            problems.add(mark, "", "more than 10000 keys");
            return root;
        }
    }
    return root;
}

}  // namespace sealane::config
