#pragma once
// What happens to each field of a JSON, Avro or Protobuf value. A path passes through arrays and
// unions.

#include "common/schemas/avro.hpp"

#include <functional>
#include <optional>
#include <set>

namespace sealane::masking {

inline constexpr std::size_t kValueDepthMax = 128;
inline constexpr std::size_t kValueBytesMax = 16U << 20U;         // before and after the rewriting
inline constexpr std::size_t kReducedSchemaBytesMax = 2U << 20U;  // without its punctuation

// kKeep includes all fields inside. kKeepScalar refuses a value that has fields. kClear
// replaces a value of any type with null, or masks it if its Avro type has no null.
enum class FieldAction : std::uint8_t { kMask, kKeep, kKeepScalar, kClear, kHash, kRead };

struct FieldTree {
    FieldAction action = FieldAction::kMask;  // also of the fields that `children` lacks
    std::string name = {};
    std::vector<FieldTree> children = {};

    // No path may lie inside another one.
    void set(std::string_view path, FieldAction wanted);
    // A field whose name has dots counts as the nested field of that path.
    [[nodiscard]] const FieldTree& child(std::string_view field) const;
    [[nodiscard]] bool is_all(FieldAction one) const { return action == one && children.empty(); }
    [[nodiscard]] bool is_visited() const { return action >= FieldAction::kHash; }
    [[nodiscard]] bool is_kept() const {
        return is_all(FieldAction::kKeep) || is_all(FieldAction::kKeepScalar);
    }
    // Whether the same happens to both fields, whatever their own names are.
    [[nodiscard]] bool is_like(const FieldTree& other) const;
    // Whether a path ends here with kHash or kRead, or continues below.
    [[nodiscard]] bool is_on_path() const { return is_visited() || !children.empty(); }
    [[nodiscard]] static const FieldTree& all(FieldAction action);
};

// It gets the text of each non-null field under kHash or kRead, and returns its replacement.
// It is also called without text where one of several occurrences is null or missing.
// Under kClear it gets an empty text, or none if the field was null, and its result is ignored.
using FieldVisitor = std::function<std::string(std::optional<std::string_view>)>;

using FieldPaths = std::set<std::string, std::less<>>;

// Masked members are removed, because their names may be data too. Both fail with kMalformed.
[[nodiscard]] Result<std::string> rewrite_json(
    std::string_view value, const FieldTree& tree, const FieldVisitor& visit
);
// Masked fields become null, empty or zero, so that the writer's schema still fits. Those that
// cannot be null are added to `made_up`, and so are the hashed ones that have a logical type.
[[nodiscard]] Result<std::string> rewrite_avro(
    const schemas::AvroSchema& schema,
    std::string_view value,
    const FieldTree& tree,
    const FieldVisitor& visit,
    FieldPaths* made_up = nullptr
);

// The errors that the formats share.
[[nodiscard]] Status check_value_limits(std::size_t depth, std::size_t bytes);
[[nodiscard]] std::unexpected<Error> wrong_field_type(const FieldTree& field);
[[nodiscard]] std::unexpected<Error> unlike_map_keys(const FieldTree& map);
[[nodiscard]] std::unexpected<Error> oversized_schema();

}  // namespace sealane::masking
