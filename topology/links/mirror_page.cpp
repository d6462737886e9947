#include "topology/links/mirror_page.hpp"

#include <boost/json/array.hpp>

namespace sealane::topology {

namespace json = boost::json;

const json::object* entry_of(
    const json::value& page, std::string_view link, std::string_view role, std::string_view target
) {
    const json::object* top = page.if_object();
    const json::value* links = top == nullptr ? nullptr : top->if_contains("links");
    if (links == nullptr || !links->is_array()) return nullptr;
    for (const json::value& value : links->get_array()) {
        const json::object* one = value.if_object();
        const json::value* const name = one == nullptr ? nullptr : one->if_contains("link");
        if (name == nullptr || !name->is_string() || name->get_string() != link) continue;
        if (one->contains("target") && text_of(*one, "target") != target) continue;
        if (text_of(*one, "role") == role) return one;
    }
    return nullptr;
}

std::string text_of(const json::object& object, std::string_view key) {
    const json::value* value = object.if_contains(key);
    return value != nullptr && value->is_string() ? std::string(value->get_string())
                                                  : std::string();
}

std::optional<std::int64_t> number_of(const json::object& object, std::string_view key) {
    const json::value* value = object.if_contains(key);
    if (value == nullptr || !value->is_int64()) return std::nullopt;
    return value->get_int64();
}

}  // namespace sealane::topology
