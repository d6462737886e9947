#include "common/base/result.hpp"

namespace sealane {

Error::Error(ErrorCode code, std::string detail) : code_(code), detail_(std::move(detail)) {}
Error::Error(const Error& other) = default;
Error::Error(Error&& other) noexcept = default;
Error& Error::operator=(const Error& other) = default;
Error& Error::operator=(Error&& other) noexcept = default;
Error::~Error() = default;

std::unexpected<Error> fail(ErrorCode code, std::string detail) {
    return std::unexpected<Error>(std::in_place, code, std::move(detail));
}

std::unexpected<Error> fail(const Error& error) {
    return std::unexpected<Error>(error);
}

std::unexpected<Error> fail(Error&& error) noexcept {
    return std::unexpected<Error>(std::move(error));
}

std::string Error::to_string() const {
    std::string text(name_of(code_));
    if (!detail_.empty()) text.append(": ").append(detail_);
    return text;
}

Error Error::in(std::string_view context) const {
    std::string detail(context);
    if (!detail_.empty()) detail.append(": ").append(detail_);
    return Error(code_, std::move(detail));
}

}  // namespace sealane
