#include "common/masking/record_conditions.hpp"

#include "common/config/scalar.hpp"

#include <algorithm>
#include <array>

namespace sealane::masking {
namespace {

using config::RecordCondition;

// For a NOT NULL column without a default, Debezium writes the zero of the column's type. "AA==" is
// the decimal zero in JSON.
bool is_column_placeholder(std::string_view text) {
    using std::string_view_literals::operator""sv;
    constexpr std::array kOthers{
        "false"sv, "{}"sv, "AA=="sv, "00:00:00Z"sv, "__debezium_unavailable_value"sv
    };
    return text.find_first_not_of("0.\0"sv) == std::string_view::npos ||
           text.starts_with("1970-01-01") || std::ranges::count(kOthers, text) > 0;
}

// Judges a condition by all occurrences of its part.
struct ConditionTally {
    using enum RecordCondition::Test;
    const RecordCondition& condition;
    bool is_present = false;
    bool all_pass = true;

    // A header may be present without a value.
    void add(std::optional<std::string_view> text) {
        is_present = true;
        all_pass =
            all_pass && text && matches_any_glob(condition.globs, *text) == (condition.test == kIn);
    }
    [[nodiscard]] bool is_met() const {
        if (condition.test == kAbsent) return !is_present;
        return is_present && (all_pass || condition.test == kPresent);
    }
};

}  // namespace

bool matches_any_glob(const std::vector<std::string>& globs, std::string_view text) {
    return std::ranges::any_of(globs, [text](const std::string& glob) {
        return config::glob_matches(glob, text);
    });
}

Result<bool> ConditionJudge::meets_all(const std::vector<RecordCondition>& conditions) const {
    for (const RecordCondition& condition : conditions) {
        SEALANE_TRY(const bool is_met, meets(condition));
        if (!is_met) return false;
    }
    return true;
}

Result<bool> ConditionJudge::meets(const RecordCondition& condition) const {
    using enum RecordCondition::Part;
    if (condition.part == kAll) return meets_all(condition.operands);
    if (condition.part == kAny) {
        for (const RecordCondition& operand : condition.operands) {
            SEALANE_TRY(const bool is_met, meets(operand));
            if (is_met) return true;
        }
        return false;
    }
    if (only && condition.part != *only) return true;
    ConditionTally tally{condition};
    if (condition.part == kHeader) {
        for (const kafka::RecordHeader& header : record.headers)
            if (header.key == condition.name) tally.add(header.value.transform(&BufferSlice::text));
    } else if (condition.part != kField) {
        if (const auto& part = condition.part == kKey ? record.key : record.value)
            tally.add(part->text());
    } else if (has_fields(record)) {
        FieldTree tree;
        tree.set(std::string(field_prefix) + condition.name, FieldAction::kRead);
        bool is_doubted = doubts_placeholders;
        const auto read = [&](std::optional<std::string_view> text) {
            if (text) {
                is_doubted = is_doubted && is_column_placeholder(*text);
                tally.add(text);
            } else {
                tally.all_pass = false;
            }
            return std::string();
        };
        SEALANE_CHECK(fields.rewrite(record, tree, read));
        if (is_doubted) return true;
    }
    return tally.is_met();
}

}  // namespace sealane::masking
