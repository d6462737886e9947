#include "topology/cluster/record_json.hpp"

#include "common/base/base64.hpp"
#include "common/base/printable.hpp"

#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>

namespace sealane::topology {
namespace {

void add_bytes(
    boost::json::object& to, const std::string& name, const std::optional<BufferSlice>& bytes
) {
    if (!bytes) {
        to[name] = nullptr;
    } else if (is_utf8(bytes->text())) {
        to[name] = bytes->text();
    } else {
        to[name + "_base64"] = base64(bytes->text());
    }
}

Result<std::optional<BufferSlice>> bytes_in_json(
    const boost::json::object& from, const std::string& name
) {
    const std::string encoded = name + "_base64";
    const bool is_encoded = from.contains(encoded);
    if (is_encoded && from.contains(name))
        return fail(ErrorCode::kInvalidRecord, "it has both " + name + " and " + encoded);
    const boost::json::value* const value = from.if_contains(is_encoded ? encoded : name);
    if (value == nullptr || value->is_null()) return std::nullopt;
    if (!value->is_string())
        return fail(ErrorCode::kInvalidRecord, "a " + name + " is neither a string nor null");
    const std::string_view text = value->get_string();
    if (!is_encoded) return BufferSlice::copy_of(text);
    const auto bytes = decode_base64(text);
    if (!bytes) return fail(ErrorCode::kInvalidRecord, encoded + " is not base64");
    return BufferSlice::copy_of(*bytes);
}

}  // namespace

Result<kafka::Record> parse_record_json(std::string_view line) {
    boost::system::error_code broken;
    const boost::json::value document = boost::json::parse(line, broken);
    const boost::json::object* const object = document.if_object();
    if (object == nullptr || !(object->contains("value") || object->contains("value_base64")))
        return fail(
            ErrorCode::kInvalidRecord,
            "expected one JSON object with a value on each line, as `topic consume --output=json` "
            "prints it"
        );
    kafka::Record record;
    SEALANE_TRY(record.key, bytes_in_json(*object, "key"));
    SEALANE_TRY(record.value, bytes_in_json(*object, "value"));
    const boost::json::value* const headers = object->if_contains("headers");
    if (headers == nullptr || headers->is_null()) return record;
    if (!headers->is_array()) return fail(ErrorCode::kInvalidRecord, "headers is not a list");
    for (const boost::json::value& header : headers->get_array()) {
        const auto* const name =
            header.is_object() ? header.get_object().if_contains("key") : nullptr;
        if (name == nullptr || !name->is_string())
            return fail(ErrorCode::kInvalidRecord, "a header has no key");
        SEALANE_TRY(auto value, bytes_in_json(header.get_object(), "value"));
        record.headers.push_back({std::string(name->get_string()), std::move(value)});
    }
    return record;
}

boost::json::object record_json(const client::ConsumerRecord& record) {
    boost::json::object json{
        {"topic", record.partition.topic},
        {"partition", record.partition.partition.value},
        {"offset", record.record.offset.value},
        {"timestamp", record.record.timestamp.ms},
    };
    add_bytes(json, "key", record.record.key);
    add_bytes(json, "value", record.record.value);
    boost::json::array headers;
    for (const kafka::RecordHeader& header : record.record.headers) {
        boost::json::object one{{"key", header.key}};
        add_bytes(one, "value", header.value);
        headers.push_back(std::move(one));
    }
    json["headers"] = std::move(headers);
    return json;
}

}  // namespace sealane::topology
