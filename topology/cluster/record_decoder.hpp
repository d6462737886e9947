#pragma once
// Turns keys and values in Confluent's wire format into JSON, with the schemas of a registry. It
// reads Avro, Protobuf and JSON Schema.

#include "common/kafka/records/record.hpp"
#include "common/schemas/avro.hpp"
#include "common/schemas/protobuf.hpp"
#include "common/schemas/registry.hpp"

#include <variant>

namespace sealane::topology {

struct DecodedPart {
    schemas::SchemaId schema_id = 0;  // 0: a header names no schema that the registry has
    Result<std::string> json;         // one line, or why the part cannot be decoded
};

// A part is absent if it was not asked for, or has no schema ID.
struct DecodedRecord {
    std::optional<DecodedPart> key;
    std::optional<DecodedPart> value;
};

class RecordDecoder {
 public:
    RecordDecoder(runtime::World& world, config::RegistryAccess access, config::SchemaFraming parts)
        : registry_(world, std::move(access)), parts_(parts) {}

    // Fails only if the registry cannot be asked.
    [[nodiscard]] runtime::Task<Result<DecodedRecord>> decode(
        kafka::Record record, std::size_t json_limit = schemas::kAvroJsonBytesMax
    );

 private:
    struct JsonSchema {};
    using Format = std::variant<schemas::AvroSchema, schemas::ProtobufSchema, JsonSchema, Error>;
    struct Known {
        schemas::SchemaId id = 0;
        Format format;
    };
    [[nodiscard]] static Format format_of(const std::vector<schemas::Schema>& fetched);
    [[nodiscard]] runtime::Task<Result<Known>> fetch(schemas::WireId id);

    schemas::Registry registry_;
    config::SchemaFraming parts_;
    std::map<schemas::WireId, Known> known_;
};

}  // namespace sealane::topology
