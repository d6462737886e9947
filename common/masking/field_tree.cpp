#include "common/masking/field_tree.hpp"

#include "common/base/text.hpp"

#include <algorithm>
#include <array>

namespace sealane::masking {

void FieldTree::set(std::string_view path, FieldAction wanted) {
    if (path.empty()) {
        action = wanted;
        return;
    }
    const std::string_view first = path.substr(0, path.find('.'));
    auto found = std::ranges::find(children, first, &FieldTree::name);
    if (found == children.end())
        found = children.insert(found, FieldTree{action, std::string(first)});
    found->set(path.substr(std::min(path.size(), first.size() + 1)), wanted);
}

const FieldTree& FieldTree::child(std::string_view field) const {
    const std::size_t dot = field.find('.');
    const auto found = std::ranges::find(children, field.substr(0, dot), &FieldTree::name);
    if (found == children.end()) return all(action);
    if (dot == std::string_view::npos || found->action == FieldAction::kClear) return *found;
    // A rule that names "id" does not name a field "id.secret".
    return found->children.empty() ? all(action) : found->child(field.substr(dot + 1));
}

bool FieldTree::is_like(const FieldTree& other) const {
    const auto is_same = [](const FieldTree& one, const FieldTree& two) {
        return one.name == two.name && one.is_like(two);
    };
    return action == other.action && std::ranges::equal(children, other.children, is_same);
}

const FieldTree& FieldTree::all(FieldAction action) {
    using enum FieldAction;
    static const std::array<FieldTree, 6> kLeaves{
        {{kMask}, {kKeep}, {kKeepScalar}, {kClear}, {kHash}, {kRead}}
    };
    return kLeaves.at(static_cast<std::size_t>(action));
}

Status check_value_limits(std::size_t depth, std::size_t bytes) {
    if (depth >= kValueDepthMax)
        return fail(
            ErrorCode::kMalformed, concat("it is nested deeper than ", kValueDepthMax, " levels")
        );
    if (bytes > kValueBytesMax)
        return fail(ErrorCode::kMalformed, concat("it has more than ", kValueBytesMax, " bytes"));
    return {};
}

std::unexpected<Error> wrong_field_type(const FieldTree& field) {
    if (field.action == FieldAction::kKeepScalar)
        return fail(
            ErrorCode::kMalformed,
            "its field " + field.name + " has fields that keep does not list by name or with .*"
        );
    const char* const problem = !field.is_visited() ? " has no fields"
                                : field.action == FieldAction::kHash
                                    ? " has a type that cannot be hashed"
                                    : " has a type that cannot be compared";
    return fail(
        ErrorCode::kMalformed, (field.name.empty() ? "it" : "its field " + field.name) + problem
    );
}

std::unexpected<Error> unlike_map_keys(const FieldTree& map) {
    return fail(
        ErrorCode::kMalformed,
        "the values of its map " + map.name +
            " have one type, so the rule must treat all of their listed keys alike"
    );
}

std::unexpected<Error> oversized_schema() {
    return fail(ErrorCode::kMalformed, "its reduced schema would be too large or too deep");
}

}  // namespace sealane::masking
