#include "tests/simulation/deployments/values.hpp"

#include "common/base/text.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

namespace sealane::simulation::deployments {
namespace {

constexpr std::size_t kWireHeaderBytes = 5;  // a zero, and the schema's ID

Fields undecodable_value(const std::string& why) {
    return {{"undecodable", why}};
}

// Takes a string from the front of `rest`. Its length is a zigzag varint, of at most two bytes
// here.
std::optional<std::string> take_avro_string(std::string_view& rest) {
    const auto byte = [&rest](std::size_t at) -> std::size_t {
        return at < rest.size() ? static_cast<unsigned char>(rest[at]) : 0;
    };
    const std::size_t head = byte(0) < 128 ? 1 : 2;
    const std::size_t length = (byte(0) % 128 + (head == 2 ? byte(1) * 128 : 0)) / 2;
    if (rest.size() < head + length) return std::nullopt;
    std::string text(rest.substr(head, length));
    rest.remove_prefix(head + length);
    return text;
}

// Returns the type of the next value. A union takes its branch's number from the front of `rest`.
boost::json::value take_avro_branch(const boost::json::value& type, std::string_view& rest) {
    if (!type.is_array() || rest.empty()) return type;
    const std::size_t branch = static_cast<unsigned char>(rest.front()) / 2U;
    rest.remove_prefix(1);
    return branch < type.get_array().size() ? type.get_array()[branch] : type;
}

}  // namespace

std::string encode_json_value(const Fields& fields) {
    boost::json::object object;
    for (const auto& [name, text] : fields) object[name] = text;
    return boost::json::serialize(object);
}

Fields decode_json_value(std::string_view bytes) {
    boost::system::error_code malformed;
    const boost::json::value parsed = boost::json::parse(bytes, malformed);
    if (!parsed.is_object()) return undecodable_value("it is no JSON object");
    Fields fields;
    for (const auto& field : parsed.get_object()) {
        const std::string name(field.key());
        if (!field.value().is_string()) return undecodable_value(name + " is no string");
        fields[name] = std::string(field.value().get_string());
    }
    return fields;
}

std::string encode_avro_value(
    const Fields& fields, std::size_t order, SchemaRegistry& registry, const std::string& topic
) {
    std::vector<std::pair<std::string, std::string>> ordered(fields.begin(), fields.end());
    std::ranges::rotate(ordered, ordered.begin() + static_cast<int>(order % ordered.size()));
    boost::json::array declared;
    std::string body;
    for (const auto& [name, text] : ordered) {
        SEALANE_ASSERT(text.size() < 64);
        declared.push_back(boost::json::object{{"name", name}, {"type", "string"}});
        body += static_cast<char>(2 * text.size()) + text;
    }
    const boost::json::object schema{{"type", "record"}, {"name", "Sale"}, {"fields", declared}};
    const std::int32_t id = registry.add(topic + "-value", boost::json::serialize(schema));
    SEALANE_ASSERT(id < 128);
    return std::string(kWireHeaderBytes - 1, '\0') + static_cast<char>(id) + body;
}

Fields decode_avro_value(
    std::string_view bytes, const SchemaRegistry& registry, const std::string& topic
) {
    if (bytes.size() < kWireHeaderBytes || bytes.front() != '\0')
        return undecodable_value("it has no schema ID");
    std::uint32_t id = 0;
    for (const char c : bytes.substr(1, kWireHeaderBytes - 1))
        id = id * 256 + static_cast<unsigned char>(c);
    bytes.remove_prefix(kWireHeaderBytes);
    const auto text = registry.find(topic + "-value", static_cast<std::int32_t>(id));
    if (!text) return undecodable_value(concat("the topic's subject lacks schema ", id));
    const boost::json::value schema = boost::json::parse(*text);
    Fields fields;
    for (const boost::json::value& field : schema.at("fields").as_array()) {
        const bool is_string = take_avro_branch(field.at("type"), bytes) == "string";
        const auto taken = is_string ? take_avro_string(bytes) : std::nullopt;
        if (!taken) return undecodable_value("it does not fit " + *text);
        fields[std::string(field.at("name").as_string())] = *taken;
    }
    return bytes.empty() ? fields : undecodable_value("it is longer than " + *text);
}

}  // namespace sealane::simulation::deployments
