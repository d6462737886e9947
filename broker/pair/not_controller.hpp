#pragma once
// Decides how a standby sends an admin client on to the primary: with NOT_CONTROLLER, or by closing
// the connection. The README has the table of what each library does with either.

#include "broker/api/reply.hpp"

#include <optional>
#include <string_view>

namespace sealane::broker {

// Returns the response that refuses all of `request` with NOT_CONTROLLER, or nothing if the
// connection has to be closed instead. `library` is the client's software name in ApiVersions.
[[nodiscard]] std::optional<AnyMessage> not_controller_response(
    std::string_view library, AnyMessage& request
);

}  // namespace sealane::broker
