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

runtime::Task<Result<RecordDecoder::Format>> RecordDecoder::fetch_format(schemas::SchemaId id) {
    const auto found = co_await registry_.fetch(id);
    if (!found && found.error().code() == ErrorCode::kNotFound) co_return Format(found.error());
    if (!found) co_return fail(found.error().in("the schema registry"));
    const std::string& type = found->back().type;
    if (type == "JSON") co_return Format(JsonSchema{});
    if (type == "PROTOBUF") {
        auto parsed = schemas::parse_protobuf_schema(*found);
        co_return parsed ? Format(*std::move(parsed)) : Format(parsed.error());
    }
    if (type != "AVRO")
        co_return Format(Error(ErrorCode::kUnsupported, type + " is not supported"));
    std::vector<std::string> texts;
    for (const schemas::Schema& schema : *found) texts.push_back(schema.text);
    auto parsed = schemas::parse_avro_schema(texts);
    co_return parsed ? Format(*std::move(parsed))
                     : Format(parsed.error().in("the schema is invalid"));
}

runtime::Task<Result<DecodedRecord>> RecordDecoder::decode(
    kafka::Record record, std::size_t json_limit
) {
    DecodedRecord decoded;
    for (const bool is_key : {true, false}) {
        const auto id = schemas::schema_id_of(record, is_key);
        if (!id || !(is_key ? parts_.keys : parts_.values)) continue;
        if (!formats_.contains(*id)) {
            SEALANE_CO_TRY(Format fetched, co_await fetch_format(*id));
            if (formats_.size() >= kMostCachedSchemas) formats_.clear();
            formats_.emplace(*id, std::move(fetched));
        }
        const Format& format = formats_.at(*id);
        const std::string_view payload =
            (is_key ? record.key : record.value)->text().substr(1 + sizeof(schemas::SchemaId));
        DecodedPart part{*id, std::string()};
        if (const auto* const avro = std::get_if<schemas::AvroSchema>(&format)) {
            part.json = schemas::avro_to_json(*avro, payload, json_limit);
        } else if (const auto* const protobuf = std::get_if<schemas::ProtobufSchema>(&format)) {
            part.json = schemas::protobuf_to_json(*protobuf, payload, json_limit);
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
