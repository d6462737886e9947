// The readers of JSON and Avro that record rules use, and the reduction of their schemas. For
// Avro, the first line is the schema.

#include "common/base/assert.hpp"
#include "common/masking/avro_reduction.hpp"
#include "common/masking/json_reduction.hpp"
#include "common/masking/rule_fields.hpp"

#include <boost/json/parse.hpp>

namespace {

using namespace sealane;
using masking::FieldAction;
using masking::FieldTree;

std::string constant_hash(std::optional<std::string_view>) {
    return "hash";
}

// A masked value is valid, and masking it again changes nothing.
void check_masks(std::string_view value, const auto& rewrite) {
    FieldTree tree;
    tree.set("a", FieldAction::kKeep);
    tree.set("b.c", FieldAction::kKeepScalar);
    tree.set("b.n", FieldAction::kClear);
    tree.set("b.h", FieldAction::kHash);
    const auto once = rewrite(value, tree);
    if (!once) return;
    SEALANE_ASSERT(once->size() <= masking::kValueBytesMax);
    const auto twice = rewrite(*once, tree);
    // A shorter Avro value may have fewer empty values.
    SEALANE_ASSERT(twice ? *twice == *once : twice.error().detail().contains("empty values"));
}

const FieldTree& reduced_fields() {
    static const FieldTree kFields = masking::value_fields_of(
        {.keep = std::vector<std::string>{"a.*", "b.c", "m.x", "m.y.z"}, .hash = {"b.h", "h"}}
    );
    return kFields;
}

// A reduced value has the reduced schema.
void check_reduction(
    const schemas::AvroSchema& schema, std::string_view value, const FieldTree& tree
) {
    const auto reduction = masking::reduce_avro_schema(schema, tree);
    if (!reduction) return;
    const auto reduced = schemas::parse_avro_schema({reduction->text});
    const auto written = masking::reduce_avro_value(schema, *reduction, value, constant_hash);
    const auto is_limit = [&](const char* text) { return reduced.error().detail().contains(text); };
    SEALANE_ASSERT(
        reduced || is_limit("too deep") || is_limit("too long") || is_limit("more than")
    );
    if (!reduced || !written) return;
    const auto read = masking::rewrite_avro(
        *reduced, *written, FieldTree::all(FieldAction::kKeep), constant_hash
    );
    SEALANE_ASSERT(read ? *read == *written : read.error().detail().contains("empty values"));
}

void check_json_reduction(std::string_view text, const FieldTree& tree) {
    std::vector<schemas::Schema> all(1);
    all.front().text = text;
    const auto reduced = masking::reduce_json_schema(all, tree);
    SEALANE_ASSERT(
        !reduced || reduced->size() <= 8 * masking::kReducedSchemaBytesMax + text.size()
    );
}

void compare_with_boost(std::string_view text) {
    boost::system::error_code broken;
    const auto expected = boost::json::parse(text, broken);
    const auto copy =
        masking::rewrite_json(text, FieldTree::all(FieldAction::kKeep), constant_hash);
    if (broken || !copy) return;
    // Boost's rounding of numbers depends on the bytes that follow them.
    const auto found = boost::json::parse(*copy, broken);
    SEALANE_ASSERT(text.find_first_of("0123456789") != std::string_view::npos || found == expected);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    compare_with_boost(text);
    check_masks(text, [](std::string_view value, const FieldTree& tree) {
        return masking::rewrite_json(value, tree, constant_hash);
    });
    check_json_reduction(text, reduced_fields());
    check_json_reduction(text, masking::hashed_key_fields());
    const std::size_t end = text.find('\n');
    const auto schema = schemas::parse_avro_schema({std::string(text.substr(0, end))});
    if (!schema || end == std::string_view::npos) return 0;
    check_masks(text.substr(end + 1), [&schema](std::string_view value, const FieldTree& tree) {
        return masking::rewrite_avro(*schema, value, tree, constant_hash);
    });
    check_reduction(*schema, text.substr(end + 1), reduced_fields());
    check_reduction(*schema, text.substr(end + 1), masking::hashed_key_fields());
    return 0;
}
