#pragma once
// HTTP requests. The real World sends them with libcurl, and the simulated one over its network.

#include "common/base/buffer.hpp"
#include "common/base/time.hpp"
#include "common/runtime/task.hpp"

#include <map>
#include <memory>
#include <string>

namespace sealane::runtime {

class World;

using HttpHeaders = std::map<std::string, std::string>;  // names are in lower case

inline constexpr std::string_view kNoProxy = "none";

struct HttpCall {
    std::string method = "GET";
    std::string url;  // http or https, and already encoded
    HttpHeaders headers = {};
    BufferSlice body = {};
    std::uint64_t body_limit = 16U << 20U;  // of the response
    // Whatever the deadline, a call fails if no byte moves for 30 s.
    Instant deadline = Instant::never();
    std::string ca_file = {};  // empty: the system's certificate authorities
    // A URL or kNoProxy. Empty: https_proxy, http_proxy and no_proxy decide, except for loopback.
    std::string proxy = {};
    bool follows_redirects = false;  // for a GET; never from https to http
    std::string unix_path = {};      // if set, the server is at this socket
    // The client's certificate and private key for mutual TLS, as PEM files.
    std::string certificate_file = {};
    std::string key_file = {};
};

struct HttpReply {
    int status = 0;
    HttpHeaders headers = {};
    BufferSlice body = {};

    // Empty if the response lacks it.
    [[nodiscard]] std::string header(const std::string& name) const {
        const auto found = headers.find(name);
        return found == headers.end() ? std::string() : found->second;
    }
};

// Reuses its connections, and runs any number of calls at once. It retries nothing.
class HttpClient {
 public:
    virtual ~HttpClient() = default;
    // Any status is a success. kOutOfBounds: the body exceeds its limit. kTlsFailed: the
    // server's certificate is not trusted.
    [[nodiscard]] virtual Task<Result<HttpReply>> send(HttpCall call) = 0;
    // Pending and later calls end with kStopped.
    virtual void stop() = 0;
};

// Every World of a program is one. It is apart because few parts need it.
class HttpAccess {
 public:
    virtual ~HttpAccess() = default;
    [[nodiscard]] virtual std::unique_ptr<HttpClient> new_http_client() = 0;
};

[[nodiscard]] std::unique_ptr<HttpClient> open_http_client(World& world);

}  // namespace sealane::runtime
