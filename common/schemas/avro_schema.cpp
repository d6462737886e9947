#include "common/base/text.hpp"
#include "common/schemas/avro.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <array>
#include <map>

namespace sealane::schemas {
namespace {

const boost::json::value& avro_member(const boost::json::value& object, std::string_view key) {
    static const boost::json::value kAbsent;
    const auto* const found = object.is_object() ? object.get_object().if_contains(key) : nullptr;
    return found == nullptr ? kAbsent : *found;
}

Result<std::string> avro_name(const boost::json::value& name) {
    if (name.is_string() && name.get_string().size() <= kAvroNameBytesMax)
        return std::string(name.get_string());
    return fail(ErrorCode::kMalformed, "a name is missing or too long");
}

// Returns -1 unless the type is a valid decimal. Avro's readers ignore an invalid logical type.
std::int32_t avro_decimal_scale(const boost::json::value& type) {
    const auto* const precision = avro_member(type, "precision").if_int64();
    const boost::json::value& given = avro_member(type, "scale");
    if (avro_member(type, "logicalType") != "decimal" || precision == nullptr || *precision < 1)
        return -1;
    if (given.is_null()) return 0;
    const auto* const scale = given.if_int64();
    const bool is_valid =
        scale != nullptr && *scale >= 0 && *scale <= std::min(*precision, kAvroDecimalDigitsMax);
    return is_valid ? static_cast<std::int32_t>(*scale) : -1;
}

std::string avro_attributes(const boost::json::value& json) {
    constexpr std::array<std::string_view, 8> kStructure{
        "type", "name", "namespace", "fields", "symbols", "items", "values", "size"
    };
    boost::json::object others;
    for (const auto& member : json.get_object())
        if (std::ranges::count(kStructure, std::string_view(member.key())) == 0)
            others.emplace(member.key(), member.value());
    return others.empty() ? "" : boost::json::serialize(others);
}

class AvroSchemaParser {
 public:
    using Json = boost::json::value;
    using Kind = AvroType::Kind;

    AvroSchemaParser() {
        // They are in the order of Kind.
        for (const char* name :
             {"null", "boolean", "int", "long", "float", "double", "bytes", "string"})
            named_[name] = add(static_cast<Kind>(types_.size()), name);
    }

    // `space` is the enclosing namespace with its final dot, or empty.
    Result<std::size_t> parse(const Json& json, const std::string& space) {
        if (types_.size() >= kAvroTypesMax)
            return fail(
                ErrorCode::kMalformed, concat("it has more than ", kAvroTypesMax, " types")
            );
        if (json.is_array()) {
            const std::size_t index = add(Kind::kUnion, "union");
            for (const Json& branch : json.get_array())
                SEALANE_CHECK(add_child(index, branch, space));
            return index;
        }
        if (!json.is_object()) return find(json, space);
        const Json& type = avro_member(json, "type");
        if (type == "record" || type == "error") return parse_record(json, space);
        if (type == "enum") return parse_enum(json, space);
        if (type == "fixed") return parse_fixed(json, space);
        if (type != "array" && type != "map") return parse_annotated(json, space);
        const bool is_map = type == "map";
        const std::size_t index = is_map ? add(Kind::kMap, "map") : add(Kind::kArray, "array");
        types_[index].attributes = avro_attributes(json);
        SEALANE_CHECK(add_child(index, avro_member(json, is_map ? "values" : "items"), space));
        return index;
    }

    std::vector<AvroType> take_types() { return std::move(types_); }

 private:
    std::size_t add(Kind kind, std::string name) {
        types_.push_back({kind, std::move(name)});
        return types_.size() - 1;
    }

    Status add_child(std::size_t parent, const Json& json, const std::string& space) {
        SEALANE_TRY(const std::size_t child, parse(json, space));
        types_[parent].children.push_back(child);
        return {};
    }

    Result<std::size_t> find(const Json& json, const std::string& space) const {
        SEALANE_TRY(const std::string name, avro_name(json));
        auto found = name.contains('.') ? named_.end() : named_.find(space + name);
        if (found == named_.end()) found = named_.find(name);
        if (found == named_.end())
            return fail(ErrorCode::kMalformed, "the type " + name + " is not defined");
        return found->second;
    }

    // The name is known from here on, so that a record can contain itself.
    Result<std::size_t> define(Kind kind, const Json& json, std::string space) {
        SEALANE_TRY(std::string name, avro_name(avro_member(json, "name")));
        if (const Json& own = avro_member(json, "namespace"); !own.is_null()) {
            SEALANE_TRY(space, avro_name(own));
            if (!space.empty()) space += '.';
        }
        if (!name.contains('.')) name.insert(0, space);
        const std::size_t index = named_[name] = add(kind, name);
        types_[index].attributes = avro_attributes(json);
        return index;
    }

    // A primitive with attributes is a type of its own.
    Result<std::size_t> parse_annotated(const Json& json, const std::string& space) {
        const Json& name = avro_member(json, "type");
        SEALANE_TRY(const std::size_t plain, parse(name, space));
        std::string attributes = avro_attributes(json);
        if (attributes.empty() || !name.is_string() || types_[plain].kind > Kind::kString)
            return plain;
        const std::size_t index = add(types_[plain].kind, types_[plain].name);
        types_[index].attributes = std::move(attributes);
        if (name == "bytes") types_[index].scale = avro_decimal_scale(json);
        return index;
    }

    Result<std::size_t> parse_record(const Json& json, const std::string& space) {
        SEALANE_TRY(const std::size_t index, define(Kind::kRecord, json, space));
        const auto* const fields = avro_member(json, "fields").if_array();
        if (fields == nullptr) return fail(ErrorCode::kMalformed, "a record has no list of fields");
        const std::string inner = types_[index].name.substr(0, types_[index].name.rfind('.') + 1);
        for (const Json& field : *fields) {
            SEALANE_TRY(std::string label, avro_name(avro_member(field, "name")));
            types_[index].labels.push_back(std::move(label));
            types_[index].field_attributes.push_back(avro_attributes(field));
            SEALANE_CHECK(add_child(index, avro_member(field, "type"), inner));
        }
        return index;
    }

    Result<std::size_t> parse_enum(const Json& json, const std::string& space) {
        SEALANE_TRY(const std::size_t index, define(Kind::kEnum, json, space));
        const auto* const symbols = avro_member(json, "symbols").if_array();
        if (symbols == nullptr)
            return fail(ErrorCode::kMalformed, "an enum has no list of symbols");
        for (const Json& symbol : *symbols) {
            SEALANE_TRY(std::string label, avro_name(symbol));
            types_[index].labels.push_back(std::move(label));
        }
        return index;
    }

    Result<std::size_t> parse_fixed(const Json& json, const std::string& space) {
        SEALANE_TRY(const std::size_t index, define(Kind::kFixed, json, space));
        const auto* const size = avro_member(json, "size").if_int64();
        if (size == nullptr || *size < 0)
            return fail(ErrorCode::kMalformed, "a fixed has no valid size");
        types_[index].size = *size;
        types_[index].scale = avro_decimal_scale(json);
        return index;
    }

    std::vector<AvroType> types_;
    std::map<std::string, std::size_t> named_;
};

}  // namespace

Result<AvroSchema> parse_avro_schema(const std::vector<std::string>& texts) {
    boost::json::parse_options options;
    options.max_depth = kAvroDepthMax;
    AvroSchemaParser parser;
    std::size_t root = 0;
    std::size_t fingerprint = 0;
    for (const std::string& text : texts) {
        fingerprint = fingerprint * 31 + std::hash<std::string>{}(text);
        boost::system::error_code broken;
        const boost::json::value json = boost::json::parse(text, broken, {}, options);
        if (broken) return fail(ErrorCode::kMalformed, "it is not valid JSON: " + broken.message());
        SEALANE_TRY(root, parser.parse(json, ""));
    }
    return AvroSchema{parser.take_types(), root, fingerprint};
}

}  // namespace sealane::schemas
