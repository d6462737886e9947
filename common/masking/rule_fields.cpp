#include "common/masking/rule_fields.hpp"

#include "common/masking/avro_reduction.hpp"
#include "common/masking/change_events.hpp"
#include "common/masking/json_reduction.hpp"

#include <algorithm>

namespace sealane::masking {
namespace {

FieldTree field_allowlist_of(const config::RecordRule& rule) {
    if (!rule.keep && rule.hash.empty()) return FieldTree::all(FieldAction::kKeep);
    FieldTree fields;
    for (const std::string& path : rule.keep.value_or(std::vector<std::string>{})) {
        if (path.ends_with(".*")) {
            fields.set(path.substr(0, path.size() - 2), FieldAction::kKeep);
        } else {
            fields.set(path, FieldAction::kKeepScalar);
        }
    }
    for (const std::string& path : rule.hash) fields.set(path, FieldAction::kHash);
    return fields;
}

Result<schemas::AvroSchema> parse_fetched_avro(const std::vector<schemas::Schema>& fetched) {
    std::vector<std::string> texts;
    for (const schemas::Schema& schema : fetched) texts.push_back(schema.text);
    auto parsed = schemas::parse_avro_schema(texts);
    if (fetched.back().type == "AVRO" && parsed) return parsed;
    return fail(ErrorCode::kMalformed, "its schema is not a valid Avro schema");
}

Result<std::string> reduced_schema_text(
    config::ValueFormat format, const std::vector<schemas::Schema>& fetched, const FieldTree& tree
) {
    if (format == config::ValueFormat::kJson) {
        if (fetched.back().type == "JSON") return reduce_json_schema(fetched, tree);
        return fail(ErrorCode::kMalformed, "its schema is not a JSON Schema");
    }
    if (format == config::ValueFormat::kProtobuf) {
        SEALANE_TRY(const auto schema, schemas::parse_protobuf_schema(fetched));
        SEALANE_TRY(ProtobufReduction reduction, reduce_protobuf_schema(schema, tree));
        return std::move(reduction.text);
    }
    SEALANE_TRY(const schemas::AvroSchema schema, parse_fetched_avro(fetched));
    SEALANE_TRY(AvroReduction reduction, reduce_avro_schema(schema, tree));
    return std::move(reduction.text);
}

}  // namespace

FieldTree value_fields_of(const config::RecordRule& rule) {
    const FieldTree fields = field_allowlist_of(rule);
    return rule.envelope == config::Envelope::kNone ? fields : change_event_fields(fields);
}

// The child only marks the root as having fields. Each field gets the root's action.
const FieldTree& hashed_key_fields() {
    static const FieldTree kFields{FieldAction::kHash, "", {FieldTree::all(FieldAction::kHash)}};
    return kFields;
}

Result<ParsedSchema> parse_fetched_schema(const std::vector<schemas::Schema>& fetched) {
    if (fetched.back().type == "PROTOBUF") return schemas::parse_protobuf_schema(fetched);
    if (fetched.back().type == "AVRO") return parse_fetched_avro(fetched);
    return fail(ErrorCode::kMalformed, "its schema is neither Avro nor Protobuf");
}

Result<std::vector<schemas::Schema>> schemas_after_rules(
    const config::RecordRules& rules, bool is_key, std::vector<schemas::Schema> fetched
) {
    const auto rule = std::ranges::find_if(rules, [is_key](const config::RecordRule& one) {
        return one.reduces_schema_of(is_key);
    });
    if (rule == rules.end() || fetched.empty() || fetched.back().text.empty()) return fetched;
    const FieldTree tree = is_key ? hashed_key_fields() : value_fields_of(*rule);
    SEALANE_TRY(fetched.back().text, reduced_schema_text(rule->format, fetched, tree));
    fetched.back().references.clear();
    fetched.back().contract.clear();  // its tags and rules may quote removed fields
    fetched.erase(fetched.begin(), fetched.end() - 1);
    return fetched;
}

}  // namespace sealane::masking
