#include "common/runtime_asio/http_route.hpp"

#include "common/runtime_asio/socket_address.hpp"

#include <cstdlib>
#include <curl/curl.h>
#include <memory>

namespace sealane::asio_runtime {
namespace {

bool is_loopback_url(std::string_view url) {
    const std::string_view rest = url.substr(std::min(url.size(), url.find("//") + 2));
    const std::string_view host = rest.substr(0, rest.find_first_of(":/"));
    return host == "localhost" || rest.starts_with("[::1]") ||
           (host.starts_with("127.") &&
            host.find_first_not_of("0123456789.") == std::string_view::npos);
}

std::string first_variable_of(std::initializer_list<const char*> names) {
    for (const char* name : names)
        if (const char* value = std::getenv(name); value != nullptr && *value != 0) return value;
    return {};
}

// In libcurl's order, which leaves out HTTP_PROXY.
std::string proxy_url_of(const runtime::HttpCall& call) {
    if (ignores_proxies(call)) return {};
    if (!call.proxy.empty()) return call.proxy;
    return call.url.starts_with("http://")
               ? first_variable_of({"http_proxy", "all_proxy", "ALL_PROXY"})
               : first_variable_of({"https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"});
}

std::optional<HttpHost> named_host_in(const std::string& text, const char* port_without_tls) {
    const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> url(curl_url(), &curl_url_cleanup);
    constexpr unsigned kAnyScheme = CURLU_GUESS_SCHEME | CURLU_NON_SUPPORT_SCHEME;
    if (curl_url_set(url.get(), CURLUPART_URL, text.c_str(), kAnyScheme) != CURLUE_OK) return {};
    const auto part = [&url](CURLUPart which) {
        char* value = nullptr;
        std::string copy = curl_url_get(url.get(), which, &value, 0) == CURLUE_OK ? value : "";
        curl_free(value);
        return copy;
    };
    HttpHost host{part(CURLUPART_HOST), part(CURLUPART_PORT)};
    if (is_numeric_host(host.name) || host.name.starts_with('[') ||
        ("." + host.name).ends_with(".localhost"))
        return {};
    if (host.port.empty()) host.port = part(CURLUPART_SCHEME) == "https" ? "443" : port_without_tls;
    return host;
}

}  // namespace

bool ignores_proxies(const runtime::HttpCall& call) {
    return call.proxy == runtime::kNoProxy || (call.proxy.empty() && is_loopback_url(call.url));
}

HttpRoute route_of(const runtime::HttpCall& call) {
    if (!call.unix_path.empty()) return {};
    const auto server = named_host_in(call.url, "80");
    const std::string proxy_url = proxy_url_of(call);
    if (proxy_url.empty()) return {server};
    const auto proxy = named_host_in(proxy_url, "1080");
    if (!call.proxy.empty() || first_variable_of({"no_proxy", "NO_PROXY"}).empty()) return {proxy};
    HttpRoute route;
    for (const auto& host : {proxy, server})
        if (host) route.possible.push_back(*host);
    return route;
}

}  // namespace sealane::asio_runtime
