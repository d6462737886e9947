#pragma once
// The reduced form of an Avro schema. It lacks the fields that a mask removes, and a hashed field
// is an optional string. The schema and the steps that write its values are derived together, so
// that they cannot disagree.

#include "common/masking/field_tree.hpp"

namespace sealane::masking {

struct AvroReduction {
    // What happens to one value.
    struct Step {
        enum class Kind : std::uint8_t {
            kCopy,
            kRemove,
            kHash,
            kDescend,  // into the fields of a record, or the items of an array or a map
            kChoose,   // writes the index of a branch; a source type that is no union has one
        };
        Kind kind = Kind::kCopy;
        std::size_t type = 0;  // in the source's schema
        const FieldTree* field = nullptr;
        std::vector<std::size_t> children = {};   // steps, by the source's field or branch
        std::vector<std::int64_t> branches = {};  // the new index of each branch
    };
    std::vector<Step> steps;
    std::size_t root = 0;
    std::string text;  // of the reduced schema, which refers to no other
};

// `tree` must outlive the result. It fails with kMalformed, and quotes nothing of the schema.
[[nodiscard]] Result<AvroReduction> reduce_avro_schema(
    const schemas::AvroSchema& schema, const FieldTree& tree
);

// As rewrite_avro(), and the result has the reduced schema. `reduction` must be that of `schema`.
[[nodiscard]] Result<std::string> reduce_avro_value(
    const schemas::AvroSchema& schema,
    const AvroReduction& reduction,
    std::string_view value,
    const FieldVisitor& visit
);

}  // namespace sealane::masking
