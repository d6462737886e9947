#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/base/varint.hpp"
#include "common/schemas/avro.hpp"
#include "common/schemas/avro_input.hpp"

#include <array>
#include <bit>
#include <charconv>
#include <cmath>
#include <cstring>

namespace sealane::schemas {
namespace {

// `bytes` is the unscaled number in two's complement, with its most significant byte first.
Result<std::string> avro_decimal_text(std::string_view bytes, std::size_t scale) {
    const bool is_negative = !bytes.empty() && static_cast<unsigned char>(bytes.front()) >= 0x80U;
    std::string digits;  // the least significant first
    const auto multiply_and_add = [&digits](unsigned factor, unsigned carry) {
        for (char& digit : digits) {
            carry += factor * static_cast<unsigned>(digit - '0');
            digit = static_cast<char>('0' + carry % 10);
            carry /= 10;
        }
        for (; carry > 0; carry /= 10) digits += static_cast<char>('0' + carry % 10);
    };
    for (const char byte : bytes) {
        multiply_and_add(256, static_cast<unsigned char>(byte) ^ (is_negative ? 0xFFU : 0U));
        if (std::ssize(digits) > kAvroDecimalDigitsMax)
            return fail(
                ErrorCode::kMalformed,
                concat("a decimal has more than ", kAvroDecimalDigitsMax, " digits")
            );
    }
    if (is_negative) multiply_and_add(1, 1);
    if (digits.size() <= scale) digits.resize(scale + 1, '0');
    if (scale > 0) digits.insert(scale, ".");
    if (is_negative) digits += '-';
    return std::string(digits.rbegin(), digits.rend());
}

class AvroValueReader : AvroInput {
 public:
    AvroValueReader(const AvroSchema& schema, std::string_view bytes, std::size_t limit)
        : AvroInput(bytes), schema_(schema), limit_(limit) {}

    Result<std::string> read_all() {
        SEALANE_CHECK(read(schema_.root, 0));
        if (!rest().empty())
            return fail(ErrorCode::kMalformed, concat(rest().size(), " bytes follow the value"));
        return std::move(json_);
    }

 private:
    using enum AvroType::Kind;

    Status read(std::size_t index, std::size_t depth) {
        if (depth >= kAvroDepthMax)
            return fail(
                ErrorCode::kMalformed, concat("it is nested deeper than ", kAvroDepthMax, " levels")
            );
        const AvroType& type = schema_.types[index];
        switch (type.kind) {
            case kNull:
                return write("null");
            case kBoolean: {
                SEALANE_TRY(const std::string_view byte, take(1));
                if (byte[0] != 0 && byte[0] != 1)
                    return fail(ErrorCode::kMalformed, "a boolean is neither 0 nor 1");
                return write(byte[0] == 1 ? "true" : "false");
            }
            case kInt:
            case kLong: {
                SEALANE_TRY(
                    const std::int64_t number,
                    take_number(type.kind == kInt ? kMaxVarintBytes : kMaxVarlongBytes)
                );
                return write(std::to_string(number));
            }
            case kFloat:
                return read_real<float>();
            case kDouble:
                return read_real<double>();
            case kBytes: {
                SEALANE_TRY(const std::int64_t size, take_number());
                return read_bytes(size, type.scale);
            }
            case kFixed:
                return read_bytes(type.size, type.scale);
            case kString:
                return read_string();
            case kEnum: {
                SEALANE_TRY(const std::size_t symbol, take_index(type.labels.size()));
                return write_string(type.labels[symbol]);
            }
            case kRecord:
                return read_record(type, depth + 1);
            case kArray:
            case kMap:
                return read_blocks(type, depth + 1);
            case kUnion:
                break;
        }
        return read_union(type, depth + 1);
    }

    Status read_record(const AvroType& type, std::size_t depth) {
        json_ += '{';
        for (std::size_t i = 0; i < type.children.size(); ++i) {
            if (i > 0) json_ += ',';
            SEALANE_CHECK(write_string(type.labels[i]));
            json_ += ':';
            SEALANE_CHECK(read(type.children[i], depth));
        }
        return write("}");
    }

    Status read_union(const AvroType& type, std::size_t depth) {
        SEALANE_TRY(const std::size_t choice, take_index(type.children.size()));
        const AvroType& branch = schema_.types[type.children[choice]];
        if (branch.kind == kNull) return write("null");
        json_ += '{';
        SEALANE_CHECK(write_string(branch.name));
        json_ += ':';
        SEALANE_CHECK(read(type.children[choice], depth));
        return write("}");
    }

    Status read_blocks(const AvroType& type, std::size_t depth) {
        const bool is_map = type.kind == kMap;
        json_ += is_map ? '{' : '[';
        const std::size_t start = json_.size();
        while (true) {
            SEALANE_TRY(std::int64_t count, take_number());
            if (count == 0) return write(is_map ? "}" : "]");
            // The block's size in bytes follows a negative count.
            if (count < 0) SEALANE_CHECK(take_number());
            for (; count != 0; count += count < 0 ? 1 : -1) {
                if (json_.size() > start) json_ += ',';
                if (is_map) {
                    SEALANE_CHECK(read_string());
                    json_ += ':';
                }
                SEALANE_CHECK(read(type.children.front(), depth));
            }
        }
    }

    template <class Real>
    Status read_real() {
        static_assert(std::endian::native == std::endian::little);
        SEALANE_TRY(const std::string_view bytes, take(sizeof(Real)));
        Real number = 0;
        std::memcpy(&number, bytes.data(), sizeof(Real));
        if (std::isnan(number)) return write_string("NaN");
        if (std::isinf(number)) return write_string(number < 0 ? "-Infinity" : "Infinity");
        std::array<char, 32> text{};
        return write(
            {text.data(), std::to_chars(text.data(), text.data() + text.size(), number).ptr}
        );
    }

    Status read_string() {
        SEALANE_TRY(const std::int64_t size, take_number());
        SEALANE_TRY(const std::string_view text, take(size));
        if (!is_utf8(text)) return fail(ErrorCode::kMalformed, "a string is not UTF-8");
        return write_string(text);
    }

    // Outside a decimal, each byte becomes the code point with its number.
    Status read_bytes(std::int64_t size, std::int32_t scale) {
        SEALANE_TRY(const std::string_view bytes, take(size));
        if (scale >= 0) {
            SEALANE_TRY(
                const std::string number, avro_decimal_text(bytes, static_cast<std::size_t>(scale))
            );
            return write_string(number);
        }
        std::string text;
        for (const char letter : bytes) {
            const auto byte = static_cast<unsigned char>(letter);
            if (byte >= 0x80U) text += static_cast<char>(0xC0U | (byte >> 6U));
            text += byte >= 0x80U ? static_cast<char>(0x80U | (byte & 0x3FU)) : letter;
        }
        return write_string(text);
    }

    Status write_string(std::string_view text) {
        return text.size() > limit_ ? too_large() : write('"' + json_escaped(text) + '"');
    }

    Status write(std::string_view text) {
        if (json_.size() + text.size() > limit_) return too_large();
        json_ += text;
        return {};
    }

    [[nodiscard]] Status too_large() const {
        return fail(ErrorCode::kMalformed, concat("its JSON has more than ", limit_, " bytes"));
    }

    const AvroSchema& schema_;
    std::size_t limit_;
    std::string json_;
};

}  // namespace

Result<std::string> avro_to_json(
    const AvroSchema& schema, std::string_view bytes, std::size_t limit
) {
    return AvroValueReader(schema, bytes, limit).read_all();
}

}  // namespace sealane::schemas
