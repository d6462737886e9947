#pragma once
// Record rules on Protobuf. A reader takes a missing field for zero, so a mask always comes with a
// reduced schema. A value is written field by field, so unknown fields and extensions are left out.

#include "common/masking/field_tree.hpp"
#include "common/schemas/protobuf.hpp"

#include <map>

namespace sealane::masking {

// A file without references. A hashed field is a string.
struct ProtobufReduction {
    std::string text;
    schemas::ProtobufSchema schema;  // of the text
    // By the full name of each source message that a record may be: the index of its reduced form.
    std::map<std::string, int, std::less<>> indexes;
};

// It fails with kMalformed, and quotes nothing of the schema.
[[nodiscard]] Result<ProtobufReduction> reduce_protobuf_schema(
    const schemas::ProtobufSchema& schema, const FieldTree& tree
);

// As rewrite_json(). The result has the schema of `reduction`, which must be that of `schema` and
// `tree`. Without one it keeps its schema, and only strings and bytes can be replaced.
[[nodiscard]] Result<std::string> rewrite_protobuf(
    const schemas::ProtobufSchema& schema,
    std::string_view value,
    const FieldTree& tree,
    const FieldVisitor& visit,
    const ProtobufReduction* reduction = nullptr
);

}  // namespace sealane::masking
