#pragma once
// Reads Avro's binary encoding with the writer's schema, and writes Avro's JSON encoding, as
// kafka-avro-console-consumer does. A decimal becomes a string such as "123.45", which no reader of
// JSON rounds. Other logical types appear as their underlying types. No error quotes a record.

#include "common/base/result.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::schemas {

inline constexpr std::size_t kAvroDepthMax = 128;  // of a schema's JSON, and of a value
inline constexpr std::size_t kAvroTypesMax = 50'000;
inline constexpr std::size_t kAvroNameBytesMax = 1000;
// Printing a decimal takes quadratic time. PostgreSQL declares at most as many digits.
inline constexpr std::int64_t kAvroDecimalDigitsMax = 1000;
// A value can take no bytes, so only the size of the output bounds the work.
inline constexpr std::size_t kAvroJsonBytesMax = 16U << 20U;

struct AvroType {
    enum class Kind : std::uint8_t {
        kNull,
        kBoolean,
        kInt,
        kLong,
        kFloat,
        kDouble,
        kBytes,
        kString,
        kRecord,
        kEnum,
        kArray,
        kMap,
        kFixed,
        kUnion
    };
    Kind kind = Kind::kNull;
    std::string name;  // as a union names its branch
    std::vector<std::size_t> children = {
    };  // fields, branches or the element, in AvroSchema::types
    std::vector<std::string> labels = {};  // the names of fields, or symbols
    std::int64_t size = 0;                 // of kFixed
    std::int32_t scale = -1;  // of kBytes and kFixed; negative unless the type is a decimal
    // What does not affect the encoding, such as logicalType and default. Each is a JSON object, or
    // empty.
    std::string attributes = {};
    std::vector<std::string> field_attributes = {};
};

struct AvroSchema {
    std::vector<AvroType> types;
    std::size_t root = 0;
    std::size_t fingerprint = 0;  // of the texts; it holds only within a process
};

// The last text is the schema, and the others define the types that it refers to. Both functions
// fail with kMalformed.
[[nodiscard]] Result<AvroSchema> parse_avro_schema(const std::vector<std::string>& texts);
// Returns one line of JSON. The value must fill `bytes`.
[[nodiscard]] Result<std::string> avro_to_json(
    const AvroSchema& schema, std::string_view bytes, std::size_t limit = kAvroJsonBytesMax
);

}  // namespace sealane::schemas
