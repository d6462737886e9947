#include "topology/cluster/record_decoder.hpp"

#include "common/base/text.hpp"
#include "common/schemas/schema_ids.hpp"

#include <boost/json/parse.hpp>

namespace sealane::topology {
namespace {

constexpr std::size_t kMostCachedSchemas = 1000;

// Serializing it again would change the digits of numbers.
Result<std::string> json_on_one_line(std::string_view payload, std::size_t limit) {
    if (payload.size() > limit)
        return fail(ErrorCode::kMalformed, concat("its JSON has more than ", limit, " bytes"));
    boost::system::error_code broken;
    (void)boost::json::parse(payload, broken);
    if (broken) return fail(ErrorCode::kMalformed, "it is not valid JSON: " + broken.message());
    std::string line(payload);
    std::erase_if(line, [](char letter) {
        return letter == '\n' || letter == '\r' || letter == '\t';
    });
    return line;
}

}  // namespace

RecordDecoder::Format RecordDecoder::format_of(const std::vector<schemas::Schema>& fetched) {
    const std::string& type = fetched.back().type;
    if (type == "JSON") return JsonSchema{};
    if (type == "PROTOBUF") {
        auto parsed = schemas::parse_protobuf_schema(fetched);
        return parsed ? Format(*std::move(parsed)) : Format(parsed.error());
    }
    if (type != "AVRO") return Error(ErrorCode::kUnsupported, type + " is not supported");
    std::vector<std::string> texts;
    for (const schemas::Schema& schema : fetched) texts.push_back(schema.text);
    auto parsed = schemas::parse_avro_schema(texts);
    return parsed ? Format(*std::move(parsed)) : Format(parsed.error().in("the schema is invalid"));
}

runtime::Task<Result<RecordDecoder::Known>> RecordDecoder::fetch(schemas::WireId id) {
    if (id.is_unreadable()) co_return Known{0, schemas::unreadable_id()};
    const auto found = co_await registry_.resolve(id);
    if (found) co_return Known{found->back().id, format_of(*found)};
    if (found.error().code() == ErrorCode::kNotFound) co_return Known{id.id, found.error()};
    co_return fail(found.error().in("the schema registry"));
}

runtime::Task<Result<DecodedRecord>> RecordDecoder::decode(
    kafka::Record record, std::size_t json_limit
) {
    DecodedRecord decoded;
    for (const bool is_key : {true, false}) {
        const auto framed = schemas::framed_part(record, is_key);
        if (!framed || !(is_key ? parts_.keys : parts_.values)) continue;
        if (!known_.contains(framed->id)) {
            SEALANE_CO_TRY(Known fetched, co_await fetch(framed->id));
            if (known_.size() >= kMostCachedSchemas) known_.clear();
            known_.emplace(framed->id, std::move(fetched));
        }
        const auto& [id, format] = known_.at(framed->id);
        const std::string_view payload = framed->payload;
        DecodedPart part{id, std::string()};
        if (const auto* const avro = std::get_if<schemas::AvroSchema>(&format)) {
            part.json = schemas::avro_to_json(*avro, payload, json_limit);
        } else if (const auto* const protobuf = std::get_if<schemas::ProtobufSchema>(&format)) {
            part.json = framed->protobuf_value();
            if (part.json) part.json = schemas::protobuf_to_json(*protobuf, *part.json, json_limit);
        } else if (const auto* const error = std::get_if<Error>(&format)) {
            part.json = fail(*error);
        } else {
            part.json = json_on_one_line(payload, json_limit);
        }
        (is_key ? decoded.key : decoded.value) = std::move(part);
    }
    co_return decoded;
}

}  // namespace sealane::topology
