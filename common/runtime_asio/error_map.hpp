#pragma once
// The one place where the operating system's error numbers become Errors. Texts say what was tried
// and on what, then the system's reason.

#include "common/base/result.hpp"

#include <string>
#include <string_view>

namespace sealane::asio_runtime {

// errno, for coroutines and for what is inlined into them. The compiler may keep errno's address
// across a suspension, after which the task may run on another thread.
[[nodiscard, gnu::noinline]] int last_errno();

// `what` is an action with its object: "connect to 10.0.0.1:9092", "write /data/x/0.log".
[[nodiscard]] Error socket_error(int error_number, std::string_view what);
[[nodiscard]] Error file_error(int error_number, std::string_view what);
// "open", "/data/x/.lock". Where permission is missing it adds whose the path is, and who we are.
[[nodiscard]] Error path_error(int error_number, std::string_view action, const std::string& path);
// `gai_code`: from getaddrinfo. kNotFound: the name has no address.
[[nodiscard]] Error resolve_error(int gai_code);
[[nodiscard]] Error deadline_error(std::string_view what);

}  // namespace sealane::asio_runtime
