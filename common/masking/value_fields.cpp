#include "common/masking/value_fields.hpp"

namespace sealane::masking {

const Result<AvroReduction>& ReducedAvroSchemas::of(
    schemas::SchemaId id, const schemas::AvroSchema& schema, const FieldTree& tree
) {
    const auto [entry, is_new] = derived_.try_emplace(id);
    Derived& derived = entry->second;
    if (!is_new && derived.fingerprint == schema.fingerprint) return derived.reduction;
    derived = {schema.fingerprint, reduce_avro_schema(schema, tree)};
    if (!derived.reduction) return derived.reduction;
    auto parsed = schemas::parse_avro_schema({derived.reduction->text});
    if (!parsed) derived.reduction = oversized_schema();
    parsed_.insert_or_assign(id, std::move(parsed));
    return derived.reduction;
}

Result<std::string> ValueFields::rewrite(
    const kafka::Record& record,
    const FieldTree& tree,
    const FieldVisitor& visit,
    FieldPaths* made_up
) const {
    const auto id = schemas::schema_id_of(record, is_key);
    const std::string_view part = (is_key ? record.key : record.value)->text();
    const std::string prefix(part.substr(0, id ? 1 + sizeof(*id) : 0));
    const std::string_view payload = part.substr(prefix.size());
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
    if (reduced == nullptr)
        return with_prefix(rewrite_avro(*schema->second, payload, tree, visit, made_up));
    const Result<AvroReduction>& reduction = reduced->of(*id, *schema->second, tree);
    if (!reduction) return fail(reduction.error());
    return with_prefix(reduce_avro_value(*schema->second, *reduction, payload, visit));
}

}  // namespace sealane::masking
