// Protobuf under record rules, and its conversion to JSON. The first line is the schema, and the
// rest is a value with its message indexes.

#include "common/base/assert.hpp"
#include "common/masking/protobuf_fields.hpp"

namespace {

using namespace sealane;
using masking::FieldAction;
using masking::FieldTree;

std::string fixed_hash(std::optional<std::string_view>) {
    return "hash";
}

// The value has only fields that the schema declares, each with its declared type. Hashed
// fields may be out of order.
void check_fit(const schemas::ProtobufSchema& schema, const std::string& value) {
    const auto again =
        masking::rewrite_protobuf(schema, value, FieldTree::all(FieldAction::kKeep), fixed_hash);
    SEALANE_ASSERT(
        again ? again->size() == value.size() : again.error().detail().contains("more than")
    );
}

void check_reduction(
    const schemas::ProtobufSchema& schema, std::string_view value, const FieldTree& tree
) {
    const auto reduction = masking::reduce_protobuf_schema(schema, tree);
    if (!reduction) return;
    const auto written = masking::rewrite_protobuf(schema, value, tree, fixed_hash, &*reduction);
    if (written) check_fit(reduction->schema, *written);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    const std::size_t end = text.find('\n');
    const auto schema =
        schemas::parse_protobuf_schema({{1, "", "PROTOBUF", std::string(text.substr(0, end)), {}}});
    if (!schema || end == std::string_view::npos) return 0;
    const std::string_view value = text.substr(end + 1);
    const auto json = schemas::protobuf_to_json(*schema, value);
    SEALANE_ASSERT(!json || !json->contains('\n'));

    FieldTree event = FieldTree::all(FieldAction::kKeep);
    event.set("b", FieldAction::kClear);
    event.set("h", FieldAction::kHash);
    if (const auto kept = masking::rewrite_protobuf(*schema, value, event, fixed_hash))
        check_fit(*schema, *kept);

    FieldTree mask;
    mask.set("a", FieldAction::kKeep);
    for (const char* path : {"b.c", "m.x", "m.y.z"}) mask.set(path, FieldAction::kKeepScalar);
    for (const char* path : {"b.h", "h"}) mask.set(path, FieldAction::kHash);
    check_reduction(*schema, value, mask);
    check_reduction(*schema, value, {FieldAction::kHash, "", {FieldTree::all(FieldAction::kHash)}});
    return 0;
}
