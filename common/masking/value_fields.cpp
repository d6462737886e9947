#include "common/masking/value_fields.hpp"

namespace sealane::masking {

const Result<AvroReduction>& ReducedSchemas::of(
    schemas::SchemaId id, const schemas::AvroSchema& schema, const FieldTree& tree
) {
    const auto [entry, is_new] = avro_.try_emplace(id);
    auto& derived = entry->second;
    if (!is_new && derived.fingerprint == schema.fingerprint) return derived.reduction;
    derived = {schema.fingerprint, reduce_avro_schema(schema, tree)};
    if (!derived.reduction) return derived.reduction;
    auto parsed = schemas::parse_avro_schema({derived.reduction->text});
    if (!parsed) derived.reduction = oversized_schema();
    protobuf_.erase(id);
    parsed_.insert_or_assign(id, std::move(parsed));
    return derived.reduction;
}

const Result<ProtobufReduction>& ReducedSchemas::of(
    schemas::SchemaId id, const schemas::ProtobufSchema& schema, const FieldTree& tree
) {
    const auto [entry, is_new] = protobuf_.try_emplace(id);
    auto& derived = entry->second;
    if (!is_new && derived.fingerprint == schema.fingerprint) return derived.reduction;
    derived = {schema.fingerprint, reduce_protobuf_schema(schema, tree)};
    if (!derived.reduction) return derived.reduction;
    avro_.erase(id);
    parsed_.insert_or_assign(id, derived.reduction->schema);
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
    if (!id && std::ranges::any_of(record.headers, schemas::id_bytes_in))
        return fail(
            ErrorCode::kMalformed,
            "it has its schema ID in a header; record rules need the serializer to write the ID "
            "before the payload"
        );
    if (!id) return fail(ErrorCode::kMalformed, "it does not begin with a schema ID");
    const auto found = parsed.find(*id);
    if (found == parsed.end()) return fail(ErrorCode::kNotFound);
    if (!found->second) return fail(ErrorCode::kMalformed, found->second.error().detail());
    const auto* const avro = std::get_if<schemas::AvroSchema>(&*found->second);
    if ((avro != nullptr) != (format == config::ValueFormat::kAvro))
        return fail(
            ErrorCode::kMalformed,
            avro != nullptr ? "its schema is Avro, but the rule has format: protobuf"
                            : "its schema is Protobuf, but the rule has format: avro"
        );
    if (avro == nullptr) {
        const auto& schema = std::get<schemas::ProtobufSchema>(*found->second);
        if (reduced == nullptr) return with_prefix(rewrite_protobuf(schema, payload, tree, visit));
        const Result<ProtobufReduction>& reduction = reduced->of(*id, schema, tree);
        if (!reduction) return fail(reduction.error());
        return with_prefix(rewrite_protobuf(schema, payload, tree, visit, &*reduction));
    }
    if (reduced == nullptr) return with_prefix(rewrite_avro(*avro, payload, tree, visit, made_up));
    const Result<AvroReduction>& reduction = reduced->of(*id, *avro, tree);
    if (!reduction) return fail(reduction.error());
    return with_prefix(reduce_avro_value(*avro, *reduction, payload, visit));
}

}  // namespace sealane::masking
