// The reduced file is flat. A type has one form for each way in which the rule treats it, and the
// name of a form depends only on that, so that added fields and types change no earlier form:
//
//     Order            the type as a whole record
//     Address_all      with all of its fields
//     Address_home     with the fields that the rule lists inside the field `home`
//     Tier_enum.Tier   an enum, in a scope of its own, because the names of its values may repeat

#include "common/base/text.hpp"
#include "common/masking/protobuf_choices.hpp"
#include "common/masking/protobuf_fields.hpp"

#include <algorithm>
#include <cctype>

namespace sealane::masking {
namespace {

// Returns " [default = ...]", or nothing if the field has none.
std::string proto_default_option(const pb::FieldDescriptor& field) {
    if (!field.has_default_value()) return "";
    if (field.cpp_type() != pb::FieldDescriptor::CPPTYPE_STRING) {
        pb::FieldDescriptorProto described;
        field.CopyTo(&described);
        return " [default = " + described.default_value() + "]";
    }
    std::string text;
    for (const char letter : field.default_value_string()) {
        const unsigned code = static_cast<unsigned char>(letter);
        const bool is_plain = code >= ' ' && letter != '"' && letter != '\\' &&
                              (code < 0x7FU || field.type() == pb::FieldDescriptor::TYPE_STRING);
        text += is_plain ? std::string(1, letter) : concat("\\", code / 64, code / 8 % 8, code % 8);
    }
    return " [default = \"" + text + "\"]";
}

class ProtobufSchemaReducer {
 public:
    enum class Syntax : std::uint8_t { kProto2, kProto3 };

    ProtobufSchemaReducer(const schemas::ProtobufTypes& types, Syntax syntax)
        : types_(types), syntax_(syntax), package_(types.root->package()) {}

    // The schema of the result is not yet parsed.
    Result<ProtobufReduction> run(const FieldTree& tree) {
        ProtobufReduction result;
        for (const pb::Descriptor* const type : record_types(tree)) {
            result.indexes.emplace(type->full_name(), static_cast<int>(forms_.size()));
            forms_.push_back({type, &tree, new_name(*type, "")});
        }
        std::string messages;
        for (std::size_t next = 0; next != forms_.size();) {  // a form can add further ones
            messages += message_text(forms_[next++]);
            if (messages.size() + enums_.size() > kReducedSchemaBytesMax ||
                forms_.size() > schemas::kProtobufTypesMax)
                return oversized_schema();
        }
        result.text =
            syntax_ == Syntax::kProto2 ? "syntax = \"proto2\";\n" : "syntax = \"proto3\";\n";
        if (!package_.empty()) result.text += "package " + package_ + ";\n";
        for (const std::string& file : imports_) result.text += "import \"" + file + "\";\n";
        result.text += messages + enums_;
        return result;
    }

    // Whether run() has copied a type that only proto2 can declare.
    [[nodiscard]] bool needs_proto2() const { return needs_proto2_; }

 private:
    struct Form {
        const pb::Descriptor* type = nullptr;
        const FieldTree* tree = nullptr;
        std::string name;
    };

    // A record may be any message of the file. One that is the type of a field is left out if none
    // of its fields would cross, because even its name may be withheld.
    [[nodiscard]] std::vector<const pb::Descriptor*> record_types(const FieldTree& tree) const {
        std::vector<const pb::Descriptor*> all;
        std::set<const pb::Descriptor*> of_fields;
        for (int i = 0; i < types_.root->message_type_count(); ++i)
            all.push_back(types_.root->message_type(i));
        for (std::size_t next = 0; next != all.size();) {
            const pb::Descriptor& type = *all[next++];
            for (int i = 0; i < type.nested_type_count(); ++i) all.push_back(type.nested_type(i));
            for (const auto* const field : fields_by_number(type))
                if (field->message_type() != &type) of_fields.insert(field->message_type());
        }
        std::erase_if(all, [&](const pb::Descriptor* type) {
            const auto is_removed = [&tree](const pb::FieldDescriptor* field) {
                return is_removed_field(*field, tree.child(std::string(field->name())));
            };
            return type->options().map_entry() ||
                   (of_fields.contains(type) &&
                    std::ranges::all_of(fields_by_number(*type), is_removed));
        });
        return all;
    }

    std::string new_name(const auto& type, const std::string& suffix) {
        if (types_.proto2_files.contains(type.file())) needs_proto2_ = true;
        std::string name = std::string(type.full_name()) + suffix;
        if (!package_.empty() && name.starts_with(package_ + "."))
            name.erase(0, package_.size() + 1);
        std::ranges::replace_if(name, [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
        while (!names_.insert(name).second) name += '_';
        return name;
    }

    [[nodiscard]] std::string qualified(const std::string& name) const {
        return (package_.empty() ? "." : "." + package_ + ".") + name;
    }

    std::string imported(const auto& type) {
        imports_.emplace(type.file()->name());
        return "." + std::string(type.full_name());
    }

    std::string enum_name(const pb::EnumDescriptor& type) {
        if (types_.standard_files.contains(type.file())) return imported(type);
        const auto [entry, is_new] = enum_names_.try_emplace(&type);
        if (!is_new) return entry->second;
        const std::string scope = new_name(type, "_enum");
        enums_ += concat("\nmessage ", scope, " {\n  enum ", type.name(), " {\n");
        if (type.options().allow_alias()) enums_ += "    option allow_alias = true;\n";
        for (int i = 0; i < type.value_count(); ++i)
            enums_ += concat("    ", type.value(i)->name(), " = ", type.value(i)->number(), ";\n");
        enums_ += "  }\n}\n";
        entry->second = qualified(concat(scope, ".", type.name()));
        return entry->second;
    }

    std::string message_name(const pb::Descriptor& type, const FieldTree& tree) {
        const bool is_whole = tree.is_all(FieldAction::kKeep);
        if (is_whole && types_.standard_files.contains(type.file())) return imported(type);
        for (const std::size_t known : inner_forms_[&type])
            if (forms_[known].tree->is_like(tree)) return qualified(forms_[known].name);
        inner_forms_[&type].push_back(forms_.size());
        forms_.push_back({&type, &tree, new_name(type, is_whole ? "_all" : "_" + tree.name)});
        return qualified(forms_.back().name);
    }

    // It is empty if no value of the field crosses.
    std::string type_text(const pb::FieldDescriptor& field, const FieldTree& node) {
        if (is_removed_field(field, node) || field.type() == pb::FieldDescriptor::TYPE_GROUP)
            return "";
        if (field.is_map()) {
            const FieldTree* const entries = tree_of_entries(field, node);
            if (entries == nullptr) return "";
            const pb::Descriptor& entry = *field.message_type();
            const std::string value = type_text(*entry.map_value(), *entries);
            return value.empty() ? ""
                                 : concat("map<", entry.map_key()->type_name(), ", ", value, ">");
        }
        if (node.action == FieldAction::kHash) return "string";
        if (field.enum_type() != nullptr) return enum_name(*field.enum_type());
        if (field.message_type() == nullptr) return std::string(field.type_name());
        const FieldTree* const inside = tree_inside(*field.message_type(), node);
        return inside == nullptr ? "" : message_name(*field.message_type(), *inside);
    }

    [[nodiscard]] const char* label_of(const pb::FieldDescriptor& field, const FieldTree& node)
        const {
        if (field.is_map() || field.real_containing_oneof() != nullptr) return "";
        if (field.is_repeated()) return "repeated ";
        const bool is_scalar = field.message_type() == nullptr || node.action == FieldAction::kHash;
        return syntax_ == Syntax::kProto2 || (field.has_presence() && is_scalar) ? "optional " : "";
    }

    // It takes a copy, because it adds to `forms_`.
    std::string message_text(Form form) {
        std::string text = "\nmessage " + form.name + " {\n";
        std::map<std::string, std::string> choices;  // the fields of each oneof
        for (const pb::FieldDescriptor* const field : fields_by_number(*form.type)) {
            const FieldTree& node = form.tree->child(std::string(field->name()));
            const std::string type = type_text(*field, node);
            if (type.empty()) continue;
            const pb::OneofDescriptor* const choice = field->real_containing_oneof();
            (choice == nullptr ? text : choices[std::string(choice->name())]) += concat(
                choice == nullptr ? "  " : "    ",
                label_of(*field, node),
                type,
                " ",
                field->name(),
                " = ",
                reduced_field_number(*field, node),
                node.action == FieldAction::kHash ? "" : proto_default_option(*field),
                ";\n"
            );
        }
        for (const auto& [name, fields] : choices)
            text += concat("  oneof ", name, " {\n", fields, "  }\n");
        return text + "}\n";
    }

    const schemas::ProtobufTypes& types_;
    Syntax syntax_;
    std::string package_;
    bool needs_proto2_ = false;
    std::vector<Form> forms_;  // in the order of the file
    std::map<const pb::Descriptor*, std::vector<std::size_t>> inner_forms_;
    std::map<const pb::EnumDescriptor*, std::string> enum_names_;
    std::string enums_;
    std::set<std::string> names_;
    std::set<std::string> imports_;
};

}  // namespace

Result<ProtobufReduction> reduce_protobuf_schema(
    const schemas::ProtobufSchema& schema, const FieldTree& tree
) {
    using enum ProtobufSchemaReducer::Syntax;
    ProtobufSchemaReducer reducer(*schema.types, kProto3);
    auto reduction = reducer.run(tree);
    if (reducer.needs_proto2()) reduction = ProtobufSchemaReducer(*schema.types, kProto2).run(tree);
    if (!reduction) return reduction;
    auto parsed = schemas::parse_protobuf_schema({{0, "", "PROTOBUF", reduction->text, {}}});
    if (!parsed) return fail(parsed.error().in("after the reduction"));
    reduction->schema = *std::move(parsed);
    return reduction;
}

}  // namespace sealane::masking
