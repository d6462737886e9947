#pragma once
// Reads and rewrites the fields of a record's value, which may begin with a schema ID.

#include "common/config/record_rules.hpp"
#include "common/masking/field_tree.hpp"
#include "common/schemas/schema_ids.hpp"

namespace sealane::masking {

// The records of an ID that maps to an error are undecodable.
using AvroSchemas = std::map<schemas::SchemaId, Result<schemas::AvroSchema>>;

// Tombstones and empty values have no fields.
[[nodiscard]] inline bool has_fields(const kafka::Record& record) {
    return record.value && !record.value->empty();
}

struct ValueFields {
    config::ValueFormat format;
    const AvroSchemas& avro;

    // Returns the new value of a record that has_fields(). kNotFound: `avro` lacks its schema.
    [[nodiscard]] Result<std::string> rewrite(
        const kafka::Record& record,
        const FieldTree& tree,
        const FieldVisitor& visit,
        FieldPaths* made_up = nullptr
    ) const;
};

}  // namespace sealane::masking
