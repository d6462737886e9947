#include "common/masking/value_fields.hpp"

namespace sealane::masking {
namespace {

Result<std::string> rewritten_payload(
    const ValueFields& fields,
    const kafka::Record& record,
    const std::optional<schemas::FramedPart>& framed,
    const FieldTree& tree,
    const FieldVisitor& visit,
    FieldPaths* made_up
) {
    const auto& [format, parsed, reduced, is_key] = fields;
    const std::string_view payload =
        framed ? framed->payload : (is_key ? record.key : record.value)->text();
    if (format == config::ValueFormat::kJson) return rewrite_json(payload, tree, visit);
    if (!framed) return fail(ErrorCode::kMalformed, "it does not begin with a schema ID");
    if (framed->id.is_unreadable()) return fail(schemas::unreadable_id());
    const auto found = parsed.find(framed->id);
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
        SEALANE_TRY(const std::string value, framed->protobuf_value());
        if (reduced == nullptr) return rewrite_protobuf(schema, value, tree, visit);
        const Result<ProtobufReduction>& reduction = reduced->of(framed->id, schema, tree);
        if (!reduction) return fail(reduction.error());
        return rewrite_protobuf(schema, value, tree, visit, &*reduction);
    }
    if (reduced == nullptr) return rewrite_avro(*avro, payload, tree, visit, made_up);
    const Result<AvroReduction>& reduction = reduced->of(framed->id, *avro, tree);
    if (!reduction) return fail(reduction.error());
    return reduce_avro_value(*avro, *reduction, payload, visit);
}

}  // namespace

bool has_fields(const kafka::Record& record, bool is_key) {
    const auto& part = is_key ? record.key : record.value;
    if (!part || !part->empty()) return part.has_value();
    const auto framed = schemas::framed_part(record, is_key);
    return framed && !framed->indexes.empty();
}

const Result<AvroReduction>& ReducedSchemas::of(
    schemas::WireId id, const schemas::AvroSchema& schema, const FieldTree& tree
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
    schemas::WireId id, const schemas::ProtobufSchema& schema, const FieldTree& tree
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
    const auto framed = schemas::framed_part(record, is_key);
    return rewritten_payload(*this, record, framed, tree, visit, made_up);
}

Status ValueFields::replace(
    kafka::Record& record, const FieldTree& tree, const FieldVisitor& visit, FieldPaths* made_up
) const {
    const auto framed = schemas::framed_part(record, is_key);
    SEALANE_TRY(
        std::string payload, rewritten_payload(*this, record, framed, tree, visit, made_up)
    );
    std::optional<BufferSlice>& part = is_key ? record.key : record.value;
    if (framed && !framed->id.is_in_header) {
        payload.insert(0, part->text().substr(0, part->size() - framed->payload.size()));
    } else if (format != config::ValueFormat::kJson) {
        // A reduced Protobuf schema has its message types at other indexes.
        const std::size_t size =
            format == config::ValueFormat::kAvro ? 0 : schemas::message_index_bytes(payload);
        schemas::set_message_indexes(record, is_key, std::string_view(payload).substr(0, size));
        payload.erase(0, size);
    }
    part = BufferSlice::copy_of(payload);
    return {};
}

}  // namespace sealane::masking
