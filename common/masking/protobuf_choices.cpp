#include "common/masking/protobuf_choices.hpp"

#include <algorithm>
#include <array>

namespace sealane::masking {

bool is_protobuf_wrapper(const pb::Descriptor& type) {
    return type.file()->name() == "google/protobuf/wrappers.proto";
}

bool is_removed_field(const pb::FieldDescriptor& field, const FieldTree& node) {
    return node.action == FieldAction::kMask &&
           (node.children.empty() || field.message_type() == nullptr);
}

const FieldTree* tree_inside(const pb::Descriptor& type, const FieldTree& node) {
    constexpr std::array<std::string_view, 5> kSingleValues{
        "google.protobuf.Timestamp",
        "google.protobuf.Duration",
        "google.type.Date",
        "google.type.TimeOfDay",
        "confluent.type.Decimal"
    };
    if (node.is_visited()) return nullptr;
    if (node.action != FieldAction::kKeepScalar) return &node;
    const bool is_single_value =
        is_protobuf_wrapper(type) ||
        std::ranges::count(kSingleValues, std::string(type.full_name())) > 0;
    return is_single_value ? &FieldTree::all(FieldAction::kKeep) : nullptr;
}

const FieldTree* tree_of_entries(const pb::FieldDescriptor& map, const FieldTree& node) {
    if (node.is_all(FieldAction::kKeep)) return &node;
    const pb::FieldDescriptor& value = *map.message_type()->map_value();
    for (const FieldTree& child : node.children) {
        if (!is_removed_field(value, child)) return &child;
        // If the values have no fields, a longer path names a key with dots.
        if (const FieldTree* const deeper = tree_of_entries(map, child)) return deeper;
    }
    return nullptr;
}

int reduced_field_number(const pb::FieldDescriptor& field, const FieldTree& node) {
    constexpr int kShiftOfHashedFields = 1'000'000;
    const FieldTree* const tree = field.is_map() ? tree_of_entries(field, node) : &node;
    const pb::FieldDescriptor& value = field.is_map() ? *field.message_type()->map_value() : field;
    const bool changes_type = tree != nullptr && tree->action == FieldAction::kHash &&
                              value.cpp_type() != pb::FieldDescriptor::CPPTYPE_STRING;
    return field.number() + (changes_type ? kShiftOfHashedFields : 0);
}

std::vector<const pb::FieldDescriptor*> fields_by_number(const pb::Descriptor& type) {
    std::vector<const pb::FieldDescriptor*> fields;
    for (int i = 0; i < type.field_count(); ++i) fields.push_back(type.field(i));
    std::ranges::sort(fields, {}, &pb::FieldDescriptor::number);
    return fields;
}

}  // namespace sealane::masking
