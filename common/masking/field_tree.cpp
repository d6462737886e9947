#include "common/masking/field_tree.hpp"

#include "common/base/text.hpp"

#include <algorithm>
#include <array>

namespace sealane::masking {

void FieldTree::set(std::string_view path, FieldAction wanted) {
    if (wanted <= action) return;
    if (path.empty()) {
        action = wanted;
        for (FieldTree& one : children) one.set({}, wanted);
        std::erase_if(children, [wanted](const FieldTree& one) { return one.is_all(wanted); });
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
    if (dot == std::string_view::npos) return *found;
    // A rule that names "id" does not name a field "id.secret".
    return found->children.empty() ? all(action) : found->child(field.substr(dot + 1));
}

const FieldTree& FieldTree::all(FieldAction action) {
    using enum FieldAction;
    static const std::array<FieldTree, 4> kLeaves{{{kMask}, {kKeep}, {kHash}, {kRead}}};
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
    const char* const problem = !field.is_visited() ? " has no fields"
                                : field.action == FieldAction::kHash
                                    ? " has a type that cannot be hashed"
                                    : " has a type that cannot be compared";
    return fail(
        ErrorCode::kMalformed, (field.name.empty() ? "it" : "its field " + field.name) + problem
    );
}

}  // namespace sealane::masking
