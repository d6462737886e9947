#pragma once
// The hosts to which libcurl may connect for an HTTP call. The World's resolver looks them up.

#include "common/runtime/http_client.hpp"

#include <optional>
#include <string>
#include <vector>

namespace sealane::asio_runtime {

struct HttpHost {
    std::string name;
    std::string port;
};

// It leaves out the hosts that need no lookup, and the URLs that libcurl rejects.
struct HttpRoute {
    std::optional<HttpHost> certain;  // the server or its proxy
    // Both of them if no_proxy decides, which only libcurl evaluates.
    std::vector<HttpHost> possible = {};
};

// Whether the call goes straight to its server, whatever the environment says.
[[nodiscard]] bool ignores_proxies(const runtime::HttpCall& call);
[[nodiscard]] HttpRoute route_of(const runtime::HttpCall& call);

}  // namespace sealane::asio_runtime
