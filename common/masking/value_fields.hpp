#pragma once
// Reads and rewrites the fields of a record's value or key, which may begin with a schema ID.

#include "common/config/record_rules.hpp"
#include "common/masking/avro_reduction.hpp"
#include "common/schemas/schema_ids.hpp"

namespace sealane::masking {

// The records of an ID that maps to an error are undecodable.
using AvroSchemas = std::map<schemas::SchemaId, Result<schemas::AvroSchema>>;

// Tombstones and empty values have no fields.
[[nodiscard]] inline bool has_fields(const kafka::Record& record) {
    return record.value && !record.value->empty();
}

// Derives each reduced schema of one field tree once.
class ReducedAvroSchemas {
 public:
    // `tree` must be the same object in every call.
    [[nodiscard]] const Result<AvroReduction>& of(
        schemas::SchemaId id, const schemas::AvroSchema& schema, const FieldTree& tree
    );
    // By the IDs of their originals.
    [[nodiscard]] const AvroSchemas& schemas() const { return parsed_; }

 private:
    struct Derived {
        std::size_t fingerprint = 0;  // of the original, because a registry may reuse an ID
        Result<AvroReduction> reduction;
    };
    std::map<schemas::SchemaId, Derived> derived_;
    AvroSchemas parsed_;
};

struct ValueFields {
    config::ValueFormat format;
    const AvroSchemas& avro;
    ReducedAvroSchemas* reduced = nullptr;  // if it is set, Avro is written under these
    bool is_key = false;

    // Returns the new value or key, which must not be null or empty. kNotFound: `avro` lacks its
    // schema.
    [[nodiscard]] Result<std::string> rewrite(
        const kafka::Record& record,
        const FieldTree& tree,
        const FieldVisitor& visit,
        FieldPaths* made_up = nullptr
    ) const;
};

}  // namespace sealane::masking
