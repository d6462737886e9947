#include "topology/cluster/record_json.hpp"

#include "common/base/base64.hpp"
#include "common/base/printable.hpp"

#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>

#include <algorithm>
#include <array>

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
        return fail(
            ErrorCode::kInvalidRecord,
            "a " + name + " is neither a string nor null; jq's tojson turns it into a string"
        );
    const std::string_view text = value->get_string();
    if (!is_encoded) return BufferSlice::copy_of(text);
    const auto bytes = decode_base64(text);
    if (!bytes) return fail(ErrorCode::kInvalidRecord, encoded + " is not base64");
    return BufferSlice::copy_of(*bytes);
}

// kcat lists names and values in turn.
Result<std::vector<kafka::RecordHeader>> headers_in_json(const boost::json::array& list) {
    std::vector<kafka::RecordHeader> headers;
    for (std::size_t i = 0; i < list.size(); ++i) {
        boost::json::object header;
        if (list[i].is_object()) {
            header = list[i].get_object();
        } else if (i + 1 < list.size()) {
            header["key"] = list[i];
            header["value"] = list[++i];
        }
        if (!header["key"].is_string())
            return fail(ErrorCode::kInvalidRecord, "a header has no key");
        SEALANE_TRY(auto value, bytes_in_json(header, "value"));
        headers.push_back({std::string(header["key"].get_string()), std::move(value)});
    }
    return headers;
}

void add_ignored_members(
    const boost::json::object& record, std::string_view value_name, std::set<std::string>& ignored
) {
    constexpr std::size_t kMostMembers = 5;
    constexpr std::size_t kLongestName = 100;
    constexpr auto kExpected = std::to_array<std::string_view>(
        {"key",
         "key_base64",
         "value_base64",
         "headers",
         "topic",
         "partition",
         "offset",
         "timestamp",
         "origin",
         "key_schema_id",
         "value_schema_id",
         "ts",
         "tstype",
         "broker"}
    );
    for (const auto& member : record) {
        const std::string_view name = member.key();
        if (name != value_name && ignored.size() < kMostMembers &&
            std::ranges::find(kExpected, name) == kExpected.end())
            ignored.emplace(name.substr(0, kLongestName));
    }
}

}  // namespace

bool has_too_many_elements(std::string_view line) {
    constexpr std::size_t kMostElements = 200'000;
    if (line.size() <= kMostElements) return false;
    std::size_t elements = 0;
    bool is_quoted = false;
    for (std::size_t i = 0; i < line.size() && elements <= kMostElements; ++i) {
        const char letter = line[i];
        if (letter == '\\') ++i;
        if (letter == '"') is_quoted = !is_quoted;
        if (!is_quoted && (letter == ',' || letter == '[' || letter == '{')) ++elements;
    }
    return elements > kMostElements;
}

Result<kafka::Record> parse_record_json(std::string_view line) {
    std::set<std::string> ignored;
    return parse_record_json(line, ignored);
}

Result<kafka::Record> parse_record_json(std::string_view line, std::set<std::string>& ignored) {
    if (has_too_many_elements(line))
        return fail(ErrorCode::kInvalidRecord, "it has too many JSON elements for one record");
    boost::system::error_code broken;
    const boost::json::value document = boost::json::parse(line, broken);
    const boost::json::object* const object = document.if_object();
    const auto has = [object](const char* name) {
        return object != nullptr && object->contains(name);
    };
    const bool has_value = has("value") || has("value_base64");
    if (!has_value && !has("payload"))
        return fail(
            ErrorCode::kInvalidRecord,
            "expected one JSON object with a value on each line, as `topic consume --output=json` "
            "prints it"
        );
    const std::string value_name = has_value ? "value" : "payload";
    kafka::Record record;
    SEALANE_TRY(record.key, bytes_in_json(*object, "key"));
    SEALANE_TRY(record.value, bytes_in_json(*object, value_name));
    add_ignored_members(*object, value_name, ignored);
    const boost::json::value* const headers = object->if_contains("headers");
    if (headers == nullptr || headers->is_null()) return record;
    if (!headers->is_array()) return fail(ErrorCode::kInvalidRecord, "headers is not a list");
    SEALANE_TRY(record.headers, headers_in_json(headers->get_array()));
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
