// A strict reader of RFC 8259. It copies what is kept, so numbers keep their digits, and it treats
// each occurrence of a repeated member.

#include "common/masking/field_tree.hpp"

#include <algorithm>
#include <charconv>

namespace sealane::masking {
namespace {

void append_code_point(std::string& text, std::uint32_t point) {
    unsigned more = point < 0x80U ? 0 : point < 0x800U ? 1 : point < 0x10000U ? 2 : 3;
    const unsigned lead = more == 0 ? 0 : (0xFF80U >> more) & 0xFFU;
    text += static_cast<char>(lead | (point >> (6 * more)));
    while (more-- > 0) text += static_cast<char>(0x80U | ((point >> (6 * more)) & 0x3FU));
}

class JsonRewriter {
 public:
    JsonRewriter(std::string_view value, const FieldVisitor& visit) : rest_(value), visit_(visit) {}

    Result<std::string> run(const FieldTree& tree) {
        SEALANE_CHECK(check_value_limits(0, rest_.size()));
        SEALANE_CHECK(value(tree, 0));
        skip_blanks();
        if (!rest_.empty()) return invalid();
        SEALANE_CHECK(check_value_limits(0, out_.size()));
        return std::move(out_);
    }

 private:
    static std::unexpected<Error> invalid() {
        return fail(ErrorCode::kMalformed, "it is not valid JSON");
    }

    Status value(const FieldTree& field, std::size_t depth) {
        SEALANE_CHECK(check_value_limits(depth, out_.size()));
        if (field.action == FieldAction::kClear) return clear(depth);
        if (take_token("{")) return members(field, depth + 1);
        if (take("[")) return elements(field, depth + 1);
        const char* const start = rest_.data();
        const bool is_string = rest_.starts_with('"');
        if (!(is_string ? take_string()
                        : take("null") || take("true") || take("false") || take_number()))
            return invalid();
        const std::string_view raw(start, rest_.data());
        if (raw == "null" && field.is_on_path()) visit_(std::nullopt);
        if (raw == "null" || field.is_kept()) {
            out_ += raw;
        } else if (field.is_visited()) {
            ++visits_;
            out_ += '"' + visit_(is_string ? std::string_view(text_) : raw) + '"';
        } else if (depth > 0) {
            out_ += "null";
        } else {
            return wrong_field_type(field);
        }
        return {};
    }

    Status clear(std::size_t depth) {
        const std::size_t before = out_.size();
        SEALANE_CHECK(value(FieldTree::all(FieldAction::kKeep), depth));
        const bool was_null = std::string_view(out_).substr(before) == "null";
        visit_(was_null ? std::nullopt : std::optional(std::string_view()));
        out_.resize(before);
        out_ += "null";
        return {};
    }

    Status members(const FieldTree& object, std::size_t depth) {
        if ((object.is_visited() && object.children.empty()) ||
            object.action == FieldAction::kKeepScalar)
            return wrong_field_type(object);
        out_ += '{';
        const std::size_t empty_size = out_.size();
        for (bool is_first = true; !take_token("}"); is_first = false) {
            if (!is_first && !take(",")) return invalid();
            skip_blanks();
            const char* const start = rest_.data();
            if (!take_string()) return invalid();
            const FieldTree& field = object.child(text_);
            const std::size_t before = out_.size();
            if (before > empty_size) out_ += ',';
            out_.append(start, rest_.data()) += ':';
            if (!take_token(":")) return invalid();
            SEALANE_CHECK(value(field, depth));
            if (field.is_all(FieldAction::kMask)) out_.resize(before);
        }
        out_ += '}';
        return {};
    }

    Status elements(const FieldTree& array, std::size_t depth) {
        out_ += '[';
        const std::size_t empty_size = out_.size();
        for (bool is_first = true; !take_token("]"); is_first = false) {
            if (!is_first && !take(",")) return invalid();
            if (!is_first) out_ += ',';
            const std::size_t visits = visits_;
            SEALANE_CHECK(value(array, depth));
            if (visits == visits_ && array.is_on_path()) visit_(std::nullopt);
            if (array.is_all(FieldAction::kMask)) out_.resize(empty_size);
        }
        out_ += ']';
        return {};
    }

    // Leaves the unescaped string in text_.
    bool take_string() {
        text_.clear();
        if (!take("\"")) return false;
        while (!take("\"")) {
            const std::string_view plain =
                take_while([](unsigned char c) { return c >= ' ' && c != '"' && c != '\\'; });
            text_ += plain;
            if (plain.empty() && !(take("\\") && take_escape())) return false;
        }
        return true;
    }

    bool take_escape() {
        constexpr std::string_view kLetters = "\"\\/bfnrt";
        constexpr std::string_view kMeanings = "\"\\/\b\f\n\r\t";
        for (std::size_t i = 0; i < kLetters.size(); ++i) {
            if (!take(kLetters.substr(i, 1))) continue;
            text_ += kMeanings[i];
            return true;
        }
        std::uint32_t point = 0;
        if (!take("u") || !take_hex(point)) return false;
        const std::string_view after = rest_;
        std::uint32_t low = 0;
        if ((point & 0xFC00U) == 0xD800U && take("\\u") && take_hex(low) &&
            (low & 0xFC00U) == 0xDC00U) {
            point = 0x10000U + ((point & 0x3FFU) << 10U) + (low & 0x3FFU);
        } else {
            rest_ = after;
        }
        append_code_point(text_, point);
        return true;
    }

    bool take_hex(std::uint32_t& unit) {
        if (rest_.size() < 4 ||
            std::from_chars(rest_.data(), rest_.data() + 4, unit, 16).ptr != rest_.data() + 4)
            return false;
        rest_.remove_prefix(4);
        return true;
    }

    bool take_number() {
        const auto digits = [this] {
            return !take_while([](char c) { return c >= '0' && c <= '9'; }).empty();
        };
        take("-");
        if ((!take("0") && !digits()) || (take(".") && !digits())) return false;
        if (!take("e") && !take("E")) return true;
        if (!take("+")) take("-");
        return digits();
    }

    std::string_view take_while(auto test) {
        std::string_view taken(rest_.begin(), std::ranges::find_if_not(rest_, test));
        rest_.remove_prefix(taken.size());
        return taken;
    }

    void skip_blanks() {
        take_while([](char c) { return c == ' ' || c == '\n' || c == '\r' || c == '\t'; });
    }

    bool take_token(std::string_view token) {
        skip_blanks();
        return take(token);
    }

    bool take(std::string_view expected) {
        if (!rest_.starts_with(expected)) return false;
        rest_.remove_prefix(expected.size());
        return true;
    }

    std::string_view rest_;
    const FieldVisitor& visit_;
    std::size_t visits_ = 0;  // with text
    std::string text_;
    std::string out_;
};

}  // namespace

Result<std::string> rewrite_json(
    std::string_view value, const FieldTree& tree, const FieldVisitor& visit
) {
    return JsonRewriter(value, visit).run(tree);
}

}  // namespace sealane::masking
