#pragma once
// Judges one record by the conditions of a record rule.

#include "common/masking/value_fields.hpp"

namespace sealane::masking {

[[nodiscard]] bool matches_any_glob(const std::vector<std::string>& globs, std::string_view text);

struct ConditionJudge {
    const ValueFields& fields;
    const kafka::Record& record;
    std::string_view field_prefix = {};  // precedes the path of each tested field
    // If it is set, the conditions on all other parts count as met.
    std::optional<config::RecordCondition::Part> only = std::nullopt;
    // If it is set, a condition counts as met if its field is null, or has a value that Debezium
    // writes for a column that it does not know.
    bool doubts_placeholders = false;

    // Both fail as ValueFields::rewrite() does.
    [[nodiscard]] Result<bool> meets_all(const std::vector<config::RecordCondition>& conditions
    ) const;
    [[nodiscard]] Result<bool> meets(const config::RecordCondition& condition) const;
};

}  // namespace sealane::masking
