#pragma once
// AvroInput: reads the primitives of Avro's binary encoding. No error quotes the bytes.

#include "common/base/result.hpp"
#include "common/base/varint.hpp"

namespace sealane::schemas {

class AvroInput {
 public:
    explicit AvroInput(std::string_view bytes) : rest_(bytes) {}

    [[nodiscard]] std::string_view rest() const { return rest_; }

    Result<std::string_view> take(std::int64_t size) {
        if (size < 0 || size > std::ssize(rest_))
            return fail(ErrorCode::kMalformed, "a length is negative, or exceeds the record");
        std::string_view bytes = rest_.substr(0, static_cast<std::size_t>(size));
        rest_.remove_prefix(bytes.size());
        return bytes;
    }

    Result<std::int64_t> take_number(std::size_t most_bytes = kMaxVarlongBytes) {
        const auto number = read_uvarint(std::as_bytes(std::span(rest_)), most_bytes);
        if (!number) return fail(ErrorCode::kMalformed, "a number is truncated or too large");
        rest_.remove_prefix(number->length);
        return unzigzag(number->value);
    }

    Result<std::size_t> take_index(std::size_t count) {
        SEALANE_TRY(const std::int64_t index, take_number());
        if (index >= 0 && static_cast<std::size_t>(index) < count)
            return static_cast<std::size_t>(index);
        return fail(ErrorCode::kMalformed, "an enum or union has an index that its schema lacks");
    }

 private:
    std::string_view rest_;
};

}  // namespace sealane::schemas
