#pragma once
// What stands on the pages of a mirror process, /status and /links. Whatever is not as expected is
// not there.

#include <boost/json/object.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace sealane::topology {

// The entry of a link in one role; null when there is none.
// `target` chooses among the halves of a link that has two targets.
[[nodiscard]] const boost::json::object* entry_of(
    const boost::json::value& page,
    std::string_view link,
    std::string_view role,
    std::string_view target = {}
);
[[nodiscard]] std::string text_of(const boost::json::object& object, std::string_view key);
[[nodiscard]] std::optional<std::int64_t> number_of(
    const boost::json::object& object, std::string_view key
);

}  // namespace sealane::topology
