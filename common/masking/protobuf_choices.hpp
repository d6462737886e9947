#pragma once
// What a field tree does with a Protobuf field. A reduced schema and its values both follow these
// functions, so that they cannot disagree. Only the sources of sealane_protobuf include this.

#include "common/masking/field_tree.hpp"
#include "common/schemas/protobuf_types.hpp"

namespace sealane::masking {

namespace pb = google::protobuf;

// Such as google.protobuf.StringValue, which stands for an optional scalar.
[[nodiscard]] bool is_protobuf_wrapper(const pb::Descriptor& type);
// A scalar has none of the fields that a path names inside it.
[[nodiscard]] bool is_removed_field(const pb::FieldDescriptor& field, const FieldTree& node);
// The tree of the fields inside a message. It is null if `node` cannot take a message of that type.
[[nodiscard]] const FieldTree* tree_inside(const pb::Descriptor& type, const FieldTree& node);
// The values of a map have one type, which follows this tree. It is null if no entry crosses.
[[nodiscard]] const FieldTree* tree_of_entries(
    const pb::FieldDescriptor& map, const FieldTree& node
);
// A hashed field that becomes a string gets a new number. Under the old one, a class of the
// original schema would read the digits as a list of numbers, or as a message.
[[nodiscard]] int reduced_field_number(const pb::FieldDescriptor& field, const FieldTree& node);
[[nodiscard]] std::vector<const pb::FieldDescriptor*> fields_by_number(const pb::Descriptor& type);

}  // namespace sealane::masking
