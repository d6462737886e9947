#include "topology/links/saved_value.hpp"

#include "topology/links/mirror_page.hpp"

namespace sealane::topology::saving {

Status mismatch(std::string_view expected) {
    return fail(ErrorCode::kMalformed, "expected " + std::string(expected));
}

boost::json::value error_json(const Error& error) {
    return boost::json::object{{"error", error.detail()}, {"code", to_saved(error.code())}};
}

std::optional<Error> error_in(const boost::json::value& from) {
    const boost::json::object* const object = from.if_object();
    if (object == nullptr || !object->contains("error")) return std::nullopt;
    const auto code = number_of(*object, "code");
    return Error(
        code ? static_cast<ErrorCode>(*code) : ErrorCode::kMalformed, text_of(*object, "error")
    );
}

void Writer::put(std::string_view name, boost::json::value value) {
    if (!value.is_null()) object[name] = std::move(value);
}

void Reader::note(std::string_view name, const Status& read) {
    if (status && !read) status = fail(read.error().in(name));
}

}  // namespace sealane::topology::saving
