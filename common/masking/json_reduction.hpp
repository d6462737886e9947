#pragma once
// The reduced form of a JSON Schema. It accepts what rewrite_json() makes of each value that the
// original accepts. It leaves out the keywords for which that is not certain, such as `not` and
// `if`, and the references that it cannot follow.

#include "common/masking/field_tree.hpp"
#include "common/schemas/schema.hpp"

namespace sealane::masking {

// `all` is as Registry::fetch() returns it, and the result refers to no other schema. It fails
// with kMalformed, and quotes nothing of the schema.
[[nodiscard]] Result<std::string> reduce_json_schema(
    const std::vector<schemas::Schema>& all, const FieldTree& tree
);

}  // namespace sealane::masking
