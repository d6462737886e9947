#pragma once
// Protobuf schemas and values, through libprotobuf. A value is what follows the schema ID in
// Confluent's wire format: the indexes of its message type, and then the message. No error quotes a
// record or a schema.

#include "common/base/result.hpp"
#include "common/schemas/schema.hpp"

#include <memory>
#include <string_view>

namespace sealane::schemas {

// These limits of a schema include its references.
inline constexpr std::size_t kProtobufSchemaBytesMax = 4U << 20U;
inline constexpr std::size_t kProtobufTypesMax = 5000;
inline constexpr std::size_t kProtobufMembersMax = 100'000;  // fields and enum values
inline constexpr std::size_t kProtobufWidthMax = 2000;       // fields of one message
inline constexpr std::size_t kProtobufNameBytesMax = 500;    // of a full name
inline constexpr std::size_t kProtobufBracesMax = 30;        // that are open at once

inline constexpr std::size_t kProtobufValueBytesMax = 16U << 20U;
inline constexpr std::size_t kProtobufDepthMax = 64;
// A message in memory has room for all of its fields, so those that are not set count too.
inline constexpr std::size_t kProtobufFieldsMax = 1'000'000;

struct ProtobufTypes;  // in protobuf_types.hpp

struct ProtobufSchema {
    std::shared_ptr<const ProtobufTypes> types;
    std::size_t fingerprint = 0;  // of the texts; it holds only within a process
};

// It takes schemas as Registry::fetch() returns them. A text is a .proto file, or a file descriptor
// in Base64. Options, services and extensions are ignored. Both functions fail with kMalformed.
[[nodiscard]] Result<ProtobufSchema> parse_protobuf_schema(const std::vector<Schema>& fetched);
// Returns one line of Protobuf's JSON mapping, with the field names of the schema.
[[nodiscard]] Result<std::string> protobuf_to_json(
    const ProtobufSchema& schema, std::string_view value, std::size_t limit = kProtobufValueBytesMax
);

}  // namespace sealane::schemas
