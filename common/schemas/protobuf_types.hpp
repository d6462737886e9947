#pragma once
// libprotobuf's view of a schema and its values. Only the sources of sealane_protobuf include this.

#include "common/schemas/protobuf.hpp"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/dynamic_message.h>

#include <set>

namespace sealane::schemas {

namespace pb = google::protobuf;

struct ProtobufTypes {
    pb::DescriptorPool pool;
    mutable pb::DynamicMessageFactory factory;
    const pb::FileDescriptor* root = nullptr;
    std::set<const pb::FileDescriptor*> proto2_files;
    std::set<const pb::FileDescriptor*> standard_files;  // registries know them without a reference
    bool has_implicit_entries = false;                   // the root's text has a field `map<K, V>`
};

struct ProtobufValue {
    std::string_view indexes;
    std::unique_ptr<pb::Message> message;
};

// The result must not outlive `types` or `value`.
[[nodiscard]] Result<ProtobufValue> parse_protobuf_value(
    const ProtobufTypes& types, std::string_view value
);

}  // namespace sealane::schemas
