#include "common/masking/value_fields.hpp"

namespace sealane::masking {

Result<std::string> ValueFields::rewrite(
    const kafka::Record& record,
    const FieldTree& tree,
    const FieldVisitor& visit,
    FieldPaths* made_up
) const {
    const auto id = schemas::schema_id_of(record, false);
    const std::string prefix(record.value->text().substr(0, id ? 1 + sizeof(*id) : 0));
    const std::string_view payload = record.value->text().substr(prefix.size());
    const auto with_prefix = [&prefix](Result<std::string> text) {
        if (text) text->insert(0, prefix);
        return text;
    };
    if (format == config::ValueFormat::kJson)
        return with_prefix(rewrite_json(payload, tree, visit));
    if (!id) return fail(ErrorCode::kMalformed, "it does not begin with a schema ID");
    const auto schema = avro.find(*id);
    if (schema == avro.end()) return fail(ErrorCode::kNotFound);
    if (!schema->second) return fail(ErrorCode::kMalformed, schema->second.error().detail());
    return with_prefix(rewrite_avro(*schema->second, payload, tree, visit, made_up));
}

}  // namespace sealane::masking
