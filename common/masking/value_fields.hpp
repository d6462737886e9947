#pragma once
// Reads and rewrites the fields of a record's value or key, which may have a schema ID.

#include "common/config/record_rules.hpp"
#include "common/masking/avro_reduction.hpp"
#include "common/masking/protobuf_fields.hpp"
#include "common/schemas/schema_ids.hpp"

#include <variant>

namespace sealane::masking {

using ParsedSchema = std::variant<schemas::AvroSchema, schemas::ProtobufSchema>;
// The records of an ID that maps to an error are undecodable.
using ParsedSchemas = std::map<schemas::WireId, Result<ParsedSchema>>;

// Null and empty parts have no fields, except for a Protobuf message whose indexes are in a header.
[[nodiscard]] bool has_fields(const kafka::Record& record, bool is_key = false);

// Derives each reduced schema of one field tree once.
class ReducedSchemas {
 public:
    // `tree` must be the same object in every call.
    [[nodiscard]] const Result<AvroReduction>& of(
        schemas::WireId id, const schemas::AvroSchema& schema, const FieldTree& tree
    );
    [[nodiscard]] const Result<ProtobufReduction>& of(
        schemas::WireId id, const schemas::ProtobufSchema& schema, const FieldTree& tree
    );
    // By the IDs of their originals.
    [[nodiscard]] const ParsedSchemas& schemas() const { return parsed_; }

 private:
    template <class Reduction>
    struct Derived {
        std::size_t fingerprint = 0;  // of the original, because a registry may reuse an ID
        Result<Reduction> reduction;
    };
    std::map<schemas::WireId, Derived<AvroReduction>> avro_;
    std::map<schemas::WireId, Derived<ProtobufReduction>> protobuf_;
    ParsedSchemas parsed_;
};

struct ValueFields {
    config::ValueFormat format;
    const ParsedSchemas& parsed;
    ReducedSchemas* reduced = nullptr;  // if it is set, Avro and Protobuf are written under these
    bool is_key = false;

    // Returns the new payload of the value or key, which must have fields. kNotFound: `parsed`
    // lacks its schema.
    [[nodiscard]] Result<std::string> rewrite(
        const kafka::Record& record,
        const FieldTree& tree,
        const FieldVisitor& visit,
        FieldPaths* made_up = nullptr
    ) const;
    // Puts that payload into the record, whose schema ID stays where it is.
    [[nodiscard]] Status replace(
        kafka::Record& record,
        const FieldTree& tree,
        const FieldVisitor& visit,
        FieldPaths* made_up = nullptr
    ) const;
};

}  // namespace sealane::masking
