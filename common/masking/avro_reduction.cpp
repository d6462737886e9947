#include "common/masking/avro_reduction.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <cctype>
#include <map>

namespace sealane::masking {
namespace {

using schemas::AvroType;

// A hashed part of a default becomes null, because no record has had that value.
boost::json::value reduced_avro_default(const boost::json::value& given, const FieldTree& field) {
    const bool is_scalar_only = field.action == FieldAction::kKeepScalar;
    if (is_scalar_only && given.is_object()) return boost::json::object();
    if (field.is_all(FieldAction::kKeep) || (is_scalar_only && !given.is_array())) return given;
    if (given.is_array() && field.action != FieldAction::kHash) {
        boost::json::array items;
        for (const boost::json::value& item : given.get_array())
            items.push_back(reduced_avro_default(item, field));
        return items;
    }
    if (!given.is_object()) return nullptr;
    boost::json::object members;
    for (const auto& member : given.get_object())
        if (const FieldTree& inner = field.child(member.key()); !inner.is_all(FieldAction::kMask))
            members[member.key()] = reduced_avro_default(member.value(), inner);
    return members;
}

class AvroSchemaReducer {
 public:
    explicit AvroSchemaReducer(const schemas::AvroSchema& schema) : types_(schema.types) {
        for (const AvroType& type : types_)
            if (type.kind <= kString) primitives_.insert(type.name);
    }

    Result<AvroReduction> run(std::size_t root, const FieldTree& tree) {
        if (tree.action == FieldAction::kMask && !has_members(root)) return wrong_field_type(tree);
        const AvroType::Kind kind = types_[root].kind;
        Result<Reduced> reduced = Reduced{};
        if (tree.action == FieldAction::kHash && !has_members(root) && kind != kUnion &&
            kind != kArray) {
            reduced = Reduced{add({StepKind::kHash, root, &tree}), "string"};
        } else {
            reduced = reduce(root, tree, 0);
        }
        if (!reduced) return fail(reduced.error());
        return AvroReduction{
            std::move(steps_), reduced->step, boost::json::serialize(reduced->schema)
        };
    }

 private:
    using enum AvroType::Kind;
    using Step = AvroReduction::Step;
    using StepKind = Step::Kind;

    struct Reduced {
        std::size_t step = 0;
        boost::json::value schema = {};
    };
    // One form of a named type. Avro allows one definition for each name.
    struct Definition {
        const FieldTree* field = nullptr;
        std::size_t step = 0;
        std::string name;
    };

    std::size_t add(Step step) {
        steps_.push_back(std::move(step));
        return steps_.size() - 1;
    }

    std::size_t add_removal(std::size_t type) { return add({StepKind::kRemove, type}); }

    Status check_limits(std::size_t depth) const {
        if (depth < kValueDepthMax && steps_.size() < schemas::kAvroTypesMax &&
            bytes_ < kReducedSchemaBytesMax)
            return {};
        return oversized_schema();
    }

    // Only a record can contain itself, so this ends.
    [[nodiscard]] bool has_members(std::size_t index) const {
        const AvroType& type = types_[index];
        return type.kind == kRecord || type.kind == kMap ||
               std::ranges::any_of(type.children, [this](std::size_t child) {
                   return has_members(child);
               });
    }

    // A scalar has none of the fields that a path names inside it.
    [[nodiscard]] bool is_removed(std::size_t type, const FieldTree& field) const {
        return field.action == FieldAction::kMask && (field.children.empty() || !has_members(type));
    }

    // Custom attributes may quote removed fields, so they stay only with a type that is kept whole.
    boost::json::object attributes_of(
        const std::string& text, std::size_t type, const FieldTree& field
    ) {
        bytes_ += text.size();
        boost::system::error_code broken;
        boost::json::parse_options options;
        options.max_depth = schemas::kAvroDepthMax;
        boost::json::value parsed = boost::json::parse(text, broken, {}, options);
        if (!parsed.is_object()) return {};
        if (field.is_all(FieldAction::kKeep) || (field.is_kept() && !has_members(type)))
            return std::move(parsed.get_object());
        boost::json::object safe;
        for (const char* name : {"aliases", "default", "order", "connect.name", "connect.version"})
            if (const auto* const value = parsed.get_object().if_contains(name))
                safe[name] = *value;
        return safe;
    }

    Result<Reduced> reduce(std::size_t index, const FieldTree& field, std::size_t depth) {
        SEALANE_CHECK(check_limits(depth));
        const AvroType& type = types_[index];
        if (field.action == FieldAction::kHash && (field.children.empty() || type.kind != kRecord))
            return reduce_hashed(index, field, depth);
        if (type.kind == kRecord || type.kind == kEnum || type.kind == kFixed)
            return reduce_named(index, field, depth);
        if (type.kind == kUnion) return reduce_union(index, field, depth);
        const std::size_t step =
            add({field.is_kept() ? StepKind::kCopy : StepKind::kDescend, index, &field});
        boost::json::object schema = attributes_of(type.attributes, index, field);
        if (type.children.empty() && schema.empty())
            return Reduced{step, boost::json::value(type.name)};
        schema["type"] = type.name;
        if (type.children.empty()) return Reduced{step, std::move(schema)};
        SEALANE_TRY(
            Reduced item,
            type.kind == kMap ? reduce_entries(type.children.front(), field, depth + 1)
                              : reduce(type.children.front(), field, depth + 1)
        );
        steps_[step].children.push_back(item.step);
        schema[type.kind == kMap ? "values" : "items"] = std::move(item.schema);
        return Reduced{step, std::move(schema)};
    }

    // The values of a map have one type. If it has no fields, a path names a key with dots.
    Result<Reduced> reduce_entries(std::size_t type, const FieldTree& map, std::size_t depth) {
        if (map.is_all(FieldAction::kKeep)) return reduce(type, map, depth);
        const bool is_scalar = !has_members(type);
        std::vector<const FieldTree*> entries;
        for (const FieldTree& child : map.children) entries.push_back(&child);
        for (std::size_t i = 0; is_scalar && i < entries.size(); ++i)
            for (const FieldTree& child : entries[i]->children) entries.push_back(&child);
        std::erase_if(entries, [&](const FieldTree* entry) { return is_removed(type, *entry); });
        if (entries.empty()) return Reduced{add_removal(type), "null"};
        const FieldTree& first = *entries.front();
        if (std::ranges::all_of(entries, [&](const FieldTree* one) { return one->is_like(first); }))
            return reduce(type, first, depth);
        return unlike_map_keys(map);
    }

    Result<Reduced> reduce_union(std::size_t index, const FieldTree& field, std::size_t depth) {
        const std::vector<std::size_t>& branches = types_[index].children;
        const auto is_null = [this](std::size_t branch) { return types_[branch].kind == kNull; };
        const bool loses_branch = std::ranges::any_of(branches, [&](std::size_t branch) {
            return !is_null(branch) && is_removed(branch, field);
        });
        Step step{field.is_kept() ? StepKind::kCopy : StepKind::kChoose, index, &field};
        boost::json::array schema;
        if (loses_branch) schema.emplace_back("null");
        for (const std::size_t branch : branches) {
            const bool becomes_null = is_null(branch) || is_removed(branch, field);
            step.branches.push_back(becomes_null && loses_branch ? 0 : std::ssize(schema));
            if (becomes_null) {
                step.children.push_back(add_removal(branch));
                if (!loses_branch) schema.emplace_back("null");
                continue;
            }
            SEALANE_TRY(Reduced one, reduce(branch, field, depth + 1));
            step.children.push_back(one.step);
            schema.push_back(std::move(one.schema));
        }
        return Reduced{add(std::move(step)), std::move(schema)};
    }

    // The type is the same whether or not the source's allows null, or is int or long, so that such
    // changes stay compatible.
    Result<Reduced> reduce_hashed(std::size_t index, const FieldTree& field, std::size_t depth) {
        const AvroType& type = types_[index];
        const std::vector<std::size_t> branches =
            type.kind == kUnion ? type.children : std::vector<std::size_t>{index};
        boost::json::array schema;
        schema.emplace_back("null");
        if (std::ranges::any_of(branches, [this](std::size_t branch) {
                return types_[branch].kind != kNull && types_[branch].kind != kArray;
            }))
            schema.emplace_back("string");
        Step step{StepKind::kChoose, index, &field};
        for (const std::size_t branch : branches) {
            const AvroType::Kind kind = types_[branch].kind;
            step.branches.push_back(kind == kNull ? 0 : kind == kArray ? std::ssize(schema) : 1);
            if (kind != kArray) {
                step.children.push_back(
                    kind == kNull ? add_removal(branch) : add({StepKind::kHash, branch, &field})
                );
                continue;
            }
            SEALANE_TRY(Reduced item, reduce(types_[branch].children.front(), field, depth + 1));
            step.children.push_back(add({StepKind::kDescend, branch, &field, {item.step}}));
            boost::json::object array;
            array["type"] = "array";
            array["items"] = std::move(item.schema);
            schema.emplace_back(std::move(array));
        }
        return Reduced{add(std::move(step)), std::move(schema)};
    }

    Result<Reduced> reduce_named(std::size_t index, const FieldTree& field, std::size_t depth) {
        const AvroType& type = types_[index];
        for (const Definition& known : definitions_[index]) {
            if (type.kind == kRecord && !known.field->is_like(field)) continue;
            bytes_ += known.name.size();
            const std::size_t step =
                type.kind == kRecord ? known.step : add({StepKind::kCopy, index, &field});
            return Reduced{step, boost::json::value(known.name)};
        }
        if (primitives_.contains(type.name.substr(type.name.rfind('.') + 1)))
            return fail(ErrorCode::kMalformed, "its schema redefines a primitive type");
        // A second form is named after the field that has it, which may be any key of a map.
        std::string suffix = "_" + field.name;
        std::ranges::replace_if(suffix, [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
        std::string name = type.name;
        while (!names_.insert(name).second) name += suffix;
        bytes_ += name.size();
        const std::size_t step =
            add({field.is_kept() ? StepKind::kCopy : StepKind::kDescend, index, &field});
        definitions_[index].push_back({&field, step, name});
        boost::json::object schema =
            attributes_of(name == type.name ? type.attributes : "", index, field);
        schema["type"] = type.kind == kRecord ? "record" : type.kind == kEnum ? "enum" : "fixed";
        schema["name"] = name;
        if (depth > 0 && !name.contains('.')) schema["namespace"] = "";
        if (type.kind == kFixed) schema["size"] = type.size;
        if (type.kind == kEnum)
            schema["symbols"] = boost::json::array(type.labels.begin(), type.labels.end());
        if (type.kind == kRecord) {
            // A record under kKeepScalar is refused, so none of its fields crosses.
            const bool is_refused = field.action == FieldAction::kKeepScalar;
            SEALANE_TRY(
                schema["fields"],
                reduce_fields(step, is_refused ? FieldTree::all(FieldAction::kMask) : field, depth)
            );
        }
        return Reduced{step, std::move(schema)};
    }

    Result<boost::json::array> reduce_fields(
        std::size_t step, const FieldTree& record, std::size_t depth
    ) {
        const AvroType& type = types_[steps_[step].type];
        boost::json::array fields;
        for (std::size_t i = 0; i < type.children.size(); ++i) {
            const FieldTree& field = record.child(type.labels[i]);
            if (is_removed(type.children[i], field)) {
                const std::size_t removal = add_removal(type.children[i]);
                steps_[step].children.push_back(removal);
                continue;
            }
            SEALANE_TRY(Reduced one, reduce(type.children[i], field, depth + 1));
            steps_[step].children.push_back(one.step);
            bytes_ += type.labels[i].size();
            boost::json::object entry =
                attributes_of(type.field_attributes[i], type.children[i], field);
            // A default has the type of a union's first branch.
            const boost::json::array* const branches = one.schema.if_array();
            const bool begins_with_null =
                branches != nullptr && !branches->empty() && branches->front() == "null";
            if (field.action == FieldAction::kHash) {
                entry["default"] = nullptr;
            } else if (boost::json::value* const given = entry.if_contains("default")) {
                *given = begins_with_null && !field.is_kept() ? boost::json::value()
                                                              : reduced_avro_default(*given, field);
            }
            entry["name"] = type.labels[i];
            entry["type"] = std::move(one.schema);
            fields.emplace_back(std::move(entry));
        }
        return fields;
    }

    const std::vector<AvroType>& types_;
    std::vector<Step> steps_;
    std::map<std::size_t, std::vector<Definition>> definitions_;  // by the source's type
    std::set<std::string> primitives_;
    std::set<std::string> names_;
    std::size_t bytes_ = 0;  // of the parts of the text that can repeat
};

}  // namespace

Result<AvroReduction> reduce_avro_schema(const schemas::AvroSchema& schema, const FieldTree& tree) {
    return AvroSchemaReducer(schema).run(schema.root, tree);
}

}  // namespace sealane::masking
