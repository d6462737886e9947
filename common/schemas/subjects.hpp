#pragma once
// The subjects under which Confluent's serializers register the schemas of a topic, and what they
// prove about bytes that look like an ID.

#include "common/schemas/registry.hpp"
#include "common/schemas/schema_ids.hpp"

namespace sealane::schemas {

// As in TopicNameStrategy: "orders-key" or "orders-value".
[[nodiscard]] inline std::string topic_subject(const std::string& topic, bool is_key) {
    return topic + (is_key ? "-key" : "-value");
}

// Whether `name` is the full name of an Avro record or of a Protobuf message in the schema, or the
// title of a JSON Schema.
[[nodiscard]] bool is_record_name(const Schema& schema, std::string_view name);

struct Identified {
    enum class Evidence : std::uint8_t {
        kNoId,
        kDoubtful,  // the registry knows the number, but perhaps by chance
        kId,
    };
    Evidence evidence = Evidence::kNoId;
    // As Registry::fetch() returns them. The last one has the subject and the version that belong
    // to the topic or the record, if there are any. Empty if the registry lacks the schema.
    std::vector<Schema> schemas = {};
};
// Bytes are an ID if the registry has the topic's subject, or has the ID under its record's name.
[[nodiscard]] runtime::Task<Result<Identified>> identify(
    Registry& registry, std::string topic, SchemaId id, IdUse use
);

}  // namespace sealane::schemas
