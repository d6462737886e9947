#pragma once
// What a record rule does with the fields of a record, and the schemas that describe the result.

#include "common/config/record_rules.hpp"
#include "common/masking/value_fields.hpp"
#include "common/schemas/schema.hpp"

namespace sealane::masking {

[[nodiscard]] FieldTree value_fields_of(const config::RecordRule& rule);
// For `key: hash_fields`. It hashes each field of the key, or the key itself if that is a scalar.
[[nodiscard]] const FieldTree& hashed_key_fields();

// These two take schemas as Registry::fetch() returns them. They fail with kMalformed, and quote
// nothing of a schema, because the errors reach the target's domain.
[[nodiscard]] Result<ParsedSchema> parse_fetched_schema(const std::vector<schemas::Schema>& fetched
);
// The schemas that a key or a value has after the rules of its topic. A reduced schema keeps its ID
// and its subject, and has no references.
[[nodiscard]] Result<std::vector<schemas::Schema>> schemas_after_rules(
    const config::RecordRules& rules, bool is_key, std::vector<schemas::Schema> fetched
);

}  // namespace sealane::masking
