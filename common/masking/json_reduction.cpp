#include "common/masking/json_reduction.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <map>

namespace sealane::masking {
namespace {

using JsonSchema = boost::json::value;

constexpr std::size_t kJsonSubschemasMax = 50'000;

bool is_among(std::string_view keyword, std::initializer_list<std::string_view> keywords) {
    return std::ranges::count(keywords, keyword) > 0;
}

bool contains_json_object(const JsonSchema& value) {
    return value.is_object() ||
           (value.is_array() && std::ranges::any_of(value.get_array(), contains_json_object));
}

// A rule refuses an object where it keeps only a scalar, so none of its members crosses.
const FieldTree& json_member_of(const FieldTree& object, std::string_view name) {
    return object.action == FieldAction::kKeepScalar ? FieldTree::all(FieldAction::kMask)
                                                     : object.child(name);
}

// Whether a keyword without subschemas still holds for the field, and shows no removed one.
bool keyword_holds(std::string_view keyword, const JsonSchema& value, const FieldTree& field) {
    if (is_among(keyword, {"title", "description", "connect.index", "minItems", "maxItems"}))
        return !keyword.ends_with("Items") || !field.is_all(FieldAction::kMask);
    if (field.action == FieldAction::kKeepScalar &&
        is_among(keyword, {"default", "connect.default", "enum", "const"}) &&
        contains_json_object(value))
        return false;
    return field.is_kept() && (keyword.starts_with("connect.") || is_among(
                                                                      keyword,
                                                                      {"default",
                                                                       "enum",
                                                                       "const",
                                                                       "format",
                                                                       "pattern",
                                                                       "minLength",
                                                                       "maxLength",
                                                                       "minimum",
                                                                       "maximum",
                                                                       "exclusiveMinimum",
                                                                       "exclusiveMaximum",
                                                                       "multipleOf",
                                                                       "uniqueItems"}
                                                                  ));
}

// A scalar is hashed, or becomes null where a path names fields inside it.
JsonSchema reduced_json_types(const JsonSchema& given, const FieldTree& field) {
    if (field.is_kept()) return given;
    boost::json::array types;
    const auto add = [&](JsonSchema type) {
        if (type != "object" && type != "array" && type != "null")
            type = field.action == FieldAction::kHash ? "string" : "null";
        if (std::ranges::count(types, type) == 0) types.push_back(std::move(type));
    };
    if (!given.is_array()) {
        add(given);
        return types.front();
    }
    for (const JsonSchema& type : given.get_array()) add(type);
    return types;
}

// Kafka Connect writes an optional field as oneOf null and another type. Other branches may overlap
// after the reduction, and then need anyOf.
bool have_distinct_types(const boost::json::array& branches) {
    std::set<std::string> seen;
    return std::ranges::all_of(branches, [&seen](const JsonSchema& branch) {
        const JsonSchema* const type =
            branch.is_object() ? branch.get_object().if_contains("type") : nullptr;
        return type != nullptr && type->is_string() &&
               seen.insert(*type == "integer" ? "number" : std::string(type->get_string())).second;
    });
}

class JsonSchemaReducer {
 public:
    Result<std::string> run(const std::vector<schemas::Schema>& all, const FieldTree& tree) {
        boost::json::parse_options options;
        options.max_depth = kValueDepthMax;
        for (const schemas::Schema& schema : all) {
            boost::system::error_code broken;
            documents_[schema.id] = {&schema, boost::json::parse(schema.text, broken, {}, options)};
            if (broken) return fail(ErrorCode::kMalformed, "its schema is not valid JSON");
        }
        const Document& root = documents_.at(all.back().id);
        SEALANE_TRY(JsonSchema reduced, reduce({&root, &root.json}, tree));
        // The title may name the schema's subject.
        for (const char* keyword : {"$schema", "title"})
            if (root.json.is_object() && reduced.is_object() &&
                root.json.get_object().contains(keyword))
                reduced.get_object()[keyword] = root.json.get_object().at(keyword);
        return boost::json::serialize(reduced);
    }

 private:
    struct Document {
        const schemas::Schema* schema = nullptr;
        JsonSchema json;
    };
    struct Place {
        const Document* document = nullptr;
        const JsonSchema* json = nullptr;  // null: a reference cannot be followed
    };

    [[nodiscard]] Place follow(const Document* document, std::string_view reference) const {
        const std::string_view name = reference.substr(0, reference.find('#'));
        if (!name.empty()) {
            const auto& others = document->schema->references;
            const auto other = std::ranges::find(others, name, &schemas::Schema::Reference::name);
            if (other == others.end() || !documents_.contains(other->id)) return {};
            document = &documents_.at(other->id);
        }
        reference.remove_prefix(std::min(reference.size(), name.size() + 1));
        boost::system::error_code broken;
        return {document, document->json.find_pointer(reference, broken)};
    }

    // An empty schema accepts every value. It also ends a recursion.
    Result<JsonSchema> reduce(Place place, const FieldTree& field) {
        if (open_.size() >= kValueDepthMax || ++subschemas_ > kJsonSubschemasMax ||
            bytes_ > kReducedSchemaBytesMax)
            return oversized_schema();
        if (place.json != nullptr && place.json->is_bool()) return JsonSchema(*place.json);
        const std::pair here{place.json, &field};
        if (place.json == nullptr || !place.json->is_object() ||
            std::ranges::count(open_, here) > 0)
            return JsonSchema(boost::json::object_kind);
        open_.push_back(here);
        const JsonSchema* const reference = place.json->get_object().if_contains("$ref");
        auto reduced = reference != nullptr && reference->is_string()
                           ? reduce(follow(place.document, reference->get_string()), field)
                           : reduce_keywords(place, field);
        open_.pop_back();
        return reduced;
    }

    Result<JsonSchema> reduce_keywords(Place place, const FieldTree& field) {
        const boost::json::object& given = place.json->get_object();
        boost::json::object reduced;
        for (const auto& entry : given) {
            const std::string_view keyword = entry.key();
            const JsonSchema& value = entry.value();
            bytes_ += keyword.size() + 1;
            const Place inner{place.document, &value};
            if (keyword == "properties" && value.is_object()) {
                SEALANE_TRY(reduced[keyword], reduce_properties(inner, field));
            } else if (keyword == "items" && value.is_object() && !given.contains("prefixItems")) {
                SEALANE_TRY(reduced[keyword], reduce(inner, field));
            } else if (keyword == "additionalProperties" && !given.contains("patternProperties") &&
                       (value.is_bool() || field.is_all(FieldAction::kKeep))) {
                SEALANE_TRY(reduced[keyword], reduce(inner, field));
            } else if (is_among(keyword, {"allOf", "anyOf", "oneOf"}) && value.is_array()) {
                SEALANE_TRY(boost::json::array branches, reduce_branches(inner, field));
                const bool may_overlap = keyword == "oneOf" && !have_distinct_types(branches);
                reduced[may_overlap ? "anyOf" : keyword] = std::move(branches);
            } else if (keyword == "required" && value.is_array()) {
                boost::json::array names;
                for (const JsonSchema& name : value.get_array())
                    if (name.is_string() &&
                        !json_member_of(field, name.get_string()).is_all(FieldAction::kMask))
                        names.push_back(name);
                count(value);
                if (!names.empty()) reduced[keyword] = std::move(names);
            } else if (keyword == "type") {
                count(value);
                reduced[keyword] = reduced_json_types(value, field);
            } else if (!is_among(keyword, {"definitions", "$defs"})) {
                count(value);
                if (keyword_holds(keyword, value, field)) reduced[keyword] = value;
            }
        }
        return JsonSchema(std::move(reduced));
    }

    Result<boost::json::object> reduce_properties(Place place, const FieldTree& object) {
        boost::json::object properties;
        for (const auto& property : place.json->get_object()) {
            const FieldTree& field = json_member_of(object, property.key());
            bytes_ += property.key().size() + 1;
            if (field.is_all(FieldAction::kMask)) continue;
            SEALANE_TRY(
                properties[property.key()], reduce({place.document, &property.value()}, field)
            );
        }
        return properties;
    }

    Result<boost::json::array> reduce_branches(Place place, const FieldTree& field) {
        boost::json::array branches;
        for (const JsonSchema& branch : place.json->get_array()) {
            SEALANE_TRY(JsonSchema one, reduce({place.document, &branch}, field));
            branches.push_back(std::move(one));
        }
        return branches;
    }

    // References can repeat a value many times.
    void count(const JsonSchema& value) { bytes_ += boost::json::serialize(value).size(); }

    std::map<schemas::SchemaId, Document> documents_;
    std::vector<std::pair<const JsonSchema*, const FieldTree*>> open_;  // from the root on
    std::size_t subschemas_ = 0;
    std::size_t bytes_ = 0;
};

}  // namespace

Result<std::string> reduce_json_schema(
    const std::vector<schemas::Schema>& all, const FieldTree& tree
) {
    return JsonSchemaReducer().run(all, tree);
}

}  // namespace sealane::masking
