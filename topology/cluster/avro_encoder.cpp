#include "topology/cluster/avro_encoder.hpp"

#include "common/base/text.hpp"
#include "common/base/varint.hpp"
#include "topology/cluster/record_json.hpp"

#include <boost/json/basic_parser_impl.hpp>
#include <boost/json/value_stack.hpp>

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <limits>

namespace sealane::topology {
namespace {

using schemas::AvroType;

// No valid JSON string begins with this byte.
constexpr std::string_view kJsonNumberMark = "\xff";
// Defaults can contain further defaults, so the input's size does not bound the work.
constexpr std::size_t kMostEncodedValues = 1'000'000;
constexpr std::size_t kLongestQuotedName = 100;

// Keeps each number as its text behind kJsonNumberMark, because Boost.JSON rounds inexactly.
struct ExactJsonHandler {
    using Text = boost::json::string_view;
    using Code = boost::system::error_code;
    static constexpr std::size_t max_object_size = boost::json::object::max_size();
    static constexpr std::size_t max_array_size = boost::json::array::max_size();
    static constexpr std::size_t max_key_size = boost::json::string::max_size();
    static constexpr std::size_t max_string_size = boost::json::string::max_size();

    boost::json::value_stack stack;
    std::string number{kJsonNumberMark};

    bool on_document_begin(Code&) { return stack.reset(), true; }
    bool on_document_end(Code&) { return true; }
    bool on_object_begin(Code&) { return true; }
    bool on_object_end(std::size_t size, Code&) { return stack.push_object(size), true; }
    bool on_array_begin(Code&) { return true; }
    bool on_array_end(std::size_t size, Code&) { return stack.push_array(size), true; }
    bool on_key_part(Text text, std::size_t, Code&) { return stack.push_chars(text), true; }
    bool on_key(Text text, std::size_t, Code&) { return stack.push_key(text), true; }
    bool on_string_part(Text text, std::size_t, Code&) { return stack.push_chars(text), true; }
    bool on_string(Text text, std::size_t, Code&) { return stack.push_string(text), true; }
    bool on_number_part(Text text, Code&) { return number.append(text), true; }
    bool on_int64(std::int64_t, Text text, Code&) { return end_number(text); }
    bool on_uint64(std::uint64_t, Text text, Code&) { return end_number(text); }
    bool on_double(double, Text text, Code&) { return end_number(text); }
    bool on_bool(bool value, Code&) { return stack.push_bool(value), true; }
    bool on_null(Code&) { return stack.push_null(), true; }
    bool on_comment_part(Text, Code&) { return true; }
    bool on_comment(Text, Code&) { return true; }

    bool end_number(Text text) {
        stack.push_string(number.append(text));
        number = kJsonNumberMark;
        return true;
    }
};

Result<boost::json::value> parse_exact_json(std::string_view text) {
    if (has_too_many_elements(text))
        return fail(ErrorCode::kInvalidRecord, "it has too many JSON elements for one record");
    boost::json::parse_options options;
    options.max_depth = schemas::kAvroDepthMax;
    boost::json::basic_parser<ExactJsonHandler> parser(options);
    boost::system::error_code broken;
    const std::size_t used = parser.write_some(false, text.data(), text.size(), broken);
    if (!broken && used < text.size()) broken = boost::json::error::extra_data;
    if (broken) return fail(ErrorCode::kInvalidRecord, "it is not valid JSON: " + broken.message());
    return parser.handler().stack.release();
}

std::optional<std::string_view> exact_json_number(const boost::json::value& json) {
    if (!json.is_string() || !json.get_string().starts_with(kJsonNumberMark)) return std::nullopt;
    return std::string_view(json.get_string()).substr(kJsonNumberMark.size());
}

std::optional<std::string_view> exact_json_string(const boost::json::value& json) {
    if (!json.is_string() || exact_json_number(json)) return std::nullopt;
    return std::string_view(json.get_string());
}

// Returns nothing if the type cannot hold the number. JSON has strings for the values that are not
// finite.
template <class Number>
std::optional<Number> avro_number_in(const boost::json::value& json) {
    const bool is_special = json == "NaN" || json == "Infinity" || json == "-Infinity";
    const auto text = is_special ? exact_json_string(json) : exact_json_number(json);
    if (!text) return std::nullopt;
    Number number{};
    const auto read = std::from_chars(text->data(), text->data() + text->size(), number);
    if (read.ec != std::errc{} || read.ptr != text->data() + text->size()) return std::nullopt;
    return number;
}

// Each code point stands for the byte with its number. Returns nothing if one is above 255.
std::optional<std::string> avro_bytes_in(std::string_view utf8) {
    std::string bytes;
    for (std::size_t i = 0; i < utf8.size(); ++i) {
        unsigned byte = static_cast<unsigned char>(utf8[i]);
        if (byte > 0xC3U) return std::nullopt;
        if (byte >= 0x80U) byte = (byte << 6U) | (static_cast<unsigned char>(utf8[++i]) & 0x3FU);
        bytes += static_cast<char>(byte);
    }
    return bytes;
}

// The digits of the unscaled number, without its sign. Returns nothing if it would be rounded.
std::optional<std::string> unscaled_digits(std::string_view text, std::size_t scale) {
    if (text.starts_with('-')) text.remove_prefix(1);
    const std::size_t point = std::min(text.find('.'), text.size());
    std::string fraction(text.substr(std::min(point + 1, text.size())));
    if (point == 0 || fraction.find_first_not_of('0', scale) != std::string::npos)
        return std::nullopt;
    fraction.resize(scale, '0');
    std::string digits = std::string(text.substr(0, point)) + fraction;
    if (digits.find_first_not_of("0123456789") != std::string::npos) return std::nullopt;
    return digits.erase(0, digits.find_first_not_of('0'));
}

// The shortest form of the number, with its most significant byte first.
std::string twos_complement_of(std::string_view digits, bool is_negative) {
    std::vector<unsigned char> bytes(digits.size() / 2 + 2);  // the least significant first
    const auto multiply_and_add = [&bytes](unsigned factor, unsigned carry) {
        for (unsigned char& byte : bytes) {
            carry += factor * byte;
            byte = static_cast<unsigned char>(carry);
            carry >>= 8U;
        }
    };
    for (const char digit : digits) multiply_and_add(10, static_cast<unsigned>(digit - '0'));
    if (is_negative) {
        for (unsigned char& byte : bytes) byte = static_cast<unsigned char>(~byte);
        multiply_and_add(1, 1);
    }
    while (bytes.size() > 1 && bytes.back() == (bytes[bytes.size() - 2] >= 0x80U ? 0xFFU : 0U))
        bytes.pop_back();
    return {bytes.rbegin(), bytes.rend()};
}

class AvroValueWriter {
 public:
    explicit AvroValueWriter(const schemas::AvroSchema& schema) : schema_(schema) {}

    Result<std::string> write_all(const boost::json::value& json) {
        SEALANE_CHECK(write(schema_.root, json, {}));
        return std::move(bytes_);
    }

 private:
    using enum AvroType::Kind;
    using Json = boost::json::value;

    struct Place {
        std::string path;  // such as ".lines[2].price"
        std::size_t depth = 0;
        bool is_default = false;  // a schema writes unions without wrappers, and decimals as bytes

        [[nodiscard]] Place below(std::string_view step) const {
            return {concat(path, step.substr(0, kLongestQuotedName)), depth + 1, is_default};
        }
        [[nodiscard]] Status refuse(std::string_view why) const {
            return fail(
                ErrorCode::kInvalidRecord,
                concat(is_default ? "the default of " : "", path.empty() ? "it" : path, " ", why)
            );
        }
    };

    // Whether the JSON has the shape of this type. It does not look into arrays and objects.
    static bool fits(const AvroType& type, const Json& json) {
        switch (type.kind) {
            case kNull:
                return json.is_null();
            case kBoolean:
                return json.is_bool();
            case kInt:
                return avro_number_in<std::int32_t>(json).has_value();
            case kLong:
                return avro_number_in<std::int64_t>(json).has_value();
            case kFloat:
                return avro_number_in<float>(json).has_value();
            case kDouble:
                return avro_number_in<double>(json).has_value();
            case kBytes:
            case kFixed:
                return exact_json_string(json) || (type.scale >= 0 && exact_json_number(json));
            case kString:
                return exact_json_string(json).has_value();
            case kEnum:
                return json.is_string() && symbol_of(type, json) < type.labels.size();
            case kRecord:
            case kMap:
                return json.is_object();
            case kArray:
                return json.is_array();
            case kUnion:
                break;
        }
        return true;
    }

    static std::size_t symbol_of(const AvroType& type, const Json& json) {
        const auto found = std::ranges::find(type.labels, std::string_view(json.get_string()));
        return static_cast<std::size_t>(found - type.labels.begin());
    }

    Status write(std::size_t index, const Json& json, const Place& place) {
        if (place.depth >= schemas::kAvroDepthMax) return place.refuse("is nested too deeply");
        if (++values_ > kMostEncodedValues || bytes_.size() > schemas::kAvroJsonBytesMax)
            return place.refuse("makes the record too large");
        const AvroType& type = schema_.types[index];
        if (!fits(type, json)) return place.refuse("is not a valid " + type.name);
        switch (type.kind) {
            case kNull:
                break;
            case kBoolean:
                bytes_ += json.get_bool() ? '\1' : '\0';
                break;
            case kInt:
            case kLong:
                put_number(*avro_number_in<std::int64_t>(json));
                break;
            case kFloat:
                put_real(*avro_number_in<float>(json));
                break;
            case kDouble:
                put_real(*avro_number_in<double>(json));
                break;
            case kString:
                put_sized(json.get_string());
                break;
            case kEnum:
                put_number(symbol_of(type, json));
                break;
            case kBytes:
            case kFixed:
                return write_bytes(type, json, place);
            case kRecord:
                return write_record(type, json.get_object(), place);
            case kArray:
                return write_array(type, json.get_array(), place);
            case kMap:
                return write_map(type, json.get_object(), place);
            case kUnion:
                return write_union(type, json, place);
        }
        return {};
    }

    Status write_bytes(const AvroType& type, const Json& json, const Place& place) {
        if (type.scale >= 0 && !place.is_default) return write_decimal(type, json, place);
        const auto bytes = avro_bytes_in(json.get_string());
        if (!bytes) return place.refuse("must have only the characters \\u0000 to \\u00ff");
        if (type.kind == kFixed && std::ssize(*bytes) != type.size)
            return place.refuse(concat("must have ", type.size, " bytes"));
        if (type.kind == kBytes) put_number(bytes->size());
        bytes_ += *bytes;
        return {};
    }

    Status write_decimal(const AvroType& type, const Json& json, const Place& place) {
        SEALANE_TRY(const Json attributes, parse_exact_json(type.attributes));
        const std::int64_t precision = std::min(
            avro_number_in<std::int64_t>(attributes.at("precision")).value_or(0),
            schemas::kAvroDecimalDigitsMax
        );
        const std::string_view text = exact_json_number(json).value_or(json.get_string());
        const auto digits = unscaled_digits(text, static_cast<std::size_t>(type.scale));
        if (!digits || std::ssize(*digits) > precision)
            return place.refuse(concat(
                "is not a decimal with at most ",
                precision - type.scale,
                " digits before the point and ",
                type.scale,
                " after it"
            ));
        const std::string bytes = twos_complement_of(*digits, text.starts_with('-'));
        if (type.kind == kBytes) {
            put_sized(bytes);
            return {};
        }
        if (type.size < std::ssize(bytes) || type.size > schemas::kAvroDecimalDigitsMax)
            return place.refuse(concat("cannot be written in ", type.size, " bytes"));
        const char sign = static_cast<unsigned char>(bytes.front()) >= 0x80U ? '\xff' : '\0';
        bytes_.append(static_cast<std::size_t>(type.size) - bytes.size(), sign).append(bytes);
        return {};
    }

    Status write_record(const AvroType& type, const boost::json::object& json, const Place& place) {
        for (const auto& member : json) {
            const std::string_view name = member.key();
            if (std::ranges::find(type.labels, name) == type.labels.end())
                return place.below(concat(".", name)).refuse("is not a field of " + type.name);
        }
        for (std::size_t i = 0; i < type.children.size(); ++i) {
            Place field = place.below("." + type.labels[i]);
            if (const Json* const given = json.if_contains(type.labels[i])) {
                SEALANE_CHECK(write(type.children[i], *given, field));
                continue;
            }
            const std::string& text = type.field_attributes[i];
            SEALANE_TRY(const Json attributes, parse_exact_json(text.empty() ? "{}" : text));
            const Json* const fallback = attributes.get_object().if_contains("default");
            if (fallback == nullptr) return field.refuse("is missing, and has no default");
            field.is_default = true;
            SEALANE_CHECK(write(type.children[i], *fallback, field));
        }
        return {};
    }

    Status write_array(const AvroType& type, const boost::json::array& json, const Place& place) {
        if (!json.empty()) put_number(json.size());
        for (std::size_t i = 0; i < json.size(); ++i)
            SEALANE_CHECK(write(type.children.front(), json[i], place.below(concat("[", i, "]"))));
        put_number(0);
        return {};
    }

    Status write_map(const AvroType& type, const boost::json::object& json, const Place& place) {
        if (!json.empty()) put_number(json.size());
        for (const auto& member : json) {
            const std::string_view key = member.key();
            put_sized(key);
            SEALANE_CHECK(
                write(type.children.front(), member.value(), place.below(concat(".", key)))
            );
        }
        put_number(0);
        return {};
    }

    Status write_union(const AvroType& type, const Json& json, const Place& place) {
        const bool may_be_wrapper =
            !place.is_default && json.is_object() && json.get_object().size() == 1;
        std::vector<std::size_t> fitting;
        std::string names;
        for (std::size_t i = 0; i < type.children.size(); ++i) {
            const AvroType& branch = schema_.types[type.children[i]];
            if (may_be_wrapper && json.get_object().contains(branch.name) &&
                fits(branch, json.at(branch.name))) {
                put_number(i);
                return write(type.children[i], json.at(branch.name), place.below(""));
            }
            if (fits(branch, json)) fitting.push_back(i);
            names += concat(names.empty() ? "" : ", ", branch.name);
        }
        if (fitting.empty()) return place.refuse("is none of " + names);
        if (fitting.size() > 1 && !place.is_default)
            return place.refuse(concat(
                "fits several of ",
                names,
                "; choose one, as in {\"",
                schema_.types[type.children[fitting.front()]].name,
                "\": VALUE}"
            ));
        put_number(fitting.front());
        return write(type.children[fitting.front()], json, place.below(""));
    }

    void put_number(std::integral auto number) {
        std::array<std::byte, kMaxVarlongBytes> buffer{};
        const std::size_t size =
            write_uvarint(buffer.data(), zigzag(static_cast<std::int64_t>(number)));
        for (std::size_t i = 0; i < size; ++i) bytes_ += static_cast<char>(buffer[i]);
    }

    template <class Real>
    void put_real(Real number) {
        static_assert(std::endian::native == std::endian::little);
        const auto bytes = std::bit_cast<std::array<char, sizeof(Real)>>(number);
        bytes_.append(bytes.data(), bytes.size());
    }

    void put_sized(std::string_view text) {
        put_number(text.size());
        bytes_ += text;
    }

    const schemas::AvroSchema& schema_;
    std::string bytes_;
    std::size_t values_ = 0;
};

}  // namespace

Result<std::string> avro_from_json(const schemas::AvroSchema& schema, std::string_view json) {
    SEALANE_TRY(const boost::json::value value, parse_exact_json(json));
    return AvroValueWriter(schema).write_all(value);
}

}  // namespace sealane::topology
