#include "common/store/issuer.hpp"

#include "common/base/text.hpp"
#include "common/identity/secret_file.hpp"
#include "common/store/bucket_protocol.hpp"

#include <cstdlib>

namespace sealane::store {

using runtime::HttpCall;
using runtime::Task;

namespace {

constexpr Duration kCredentialsTimeout = 10s;

}  // namespace

std::string setting_or(
    const std::string& configured, const char* variable, std::string_view fallback
) {
    if (!configured.empty()) return configured;
    const char* const value = std::getenv(variable);
    return std::string(value != nullptr && *value != 0 ? value : fallback);
}

Result<std::string> needed_setting(const std::string& configured, const char* variable) {
    std::string value = setting_or(configured, variable);
    if (!value.empty()) return value;
    return fail(
        ErrorCode::kBadConfig,
        concat(
            variable,
            " is not set, and the configuration does not replace it; check the service account"
        )
    );
}

// The platform mounts this file with its own mode, and replaces it regularly.
Result<std::string> read_token_file(const std::string& configured, const char* variable) {
    SEALANE_TRY(const std::string path, needed_setting(configured, variable));
    const auto text = identity::read_small_file(path, identity::FileSecrecy::kPublic);
    if (!text) return fail(ErrorCode::kBadConfig, text.error().detail());
    return text->substr(0, text->find_last_not_of(" \r\n") + 1);
}

std::string url_below(std::string base, std::string_view path) {
    if (base.ends_with('/')) base.pop_back();
    return base.append(path);
}

HttpCall agent_call(std::string url, runtime::HttpHeaders headers) {
    return {
        .url = std::move(url),
        .headers = std::move(headers),
        .proxy = std::string(runtime::kNoProxy)
    };
}

HttpCall Issuer::routed(HttpCall call) const {
    call.proxy = access.proxy;
    // The store's own CA does not certify a provider's public endpoints.
    if (!access.auth.endpoint.empty() ||
        (!access.endpoint.empty() && call.url.starts_with(access.endpoint)))
        call.ca_file = access.ca_file;
    return call;
}

HttpCall Issuer::form_call(std::string url, const QueryParameters& form) const {
    return routed(
        {"POST",
         std::move(url),
         {{"content-type", "application/x-www-form-urlencoded"}},
         BufferSlice::copy_of(query_text(form))}
    );
}

Task<Result<std::string>> Issuer::fetch(HttpCall call, std::set<int> transient) {
    call.deadline = world.now() + kCredentialsTimeout;
    call.body_limit = 1U << 20U;
    const auto reply = co_await http.send(call);
    const std::string where = call.url.substr(0, call.url.find('?'));
    if (!reply)
        co_return fail(Error(ErrorCode::kConnectionRefused, reply.error().detail()).in(where));
    if (reply->status == 200) co_return std::string(reply->body.text());
    const ServerError said = server_error_in(*reply);
    const bool may_pass =
        asks_to_retry(reply->status, said.code) || transient.contains(reply->status);
    co_return fail(
        may_pass ? ErrorCode::kBusy : ErrorCode::kPermissionDenied, where + ": " + said.text
    );
}

Issuing Issuer::issue(HttpCall call, std::set<int> transient) {
    SEALANE_CO_TRY(const std::string body, co_await fetch(std::move(call), std::move(transient)));
    co_return parse_issued_credentials(body, world.wall());
}

}  // namespace sealane::store
