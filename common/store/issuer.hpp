#pragma once
// Requests to the services that issue temporary credentials. Each provider has a source file.

#include "common/runtime/http_client.hpp"
#include "common/runtime/world.hpp"
#include "common/store/credentials_file.hpp"

#include <set>

namespace sealane::store {

using Issuing = runtime::Task<Result<TemporaryCredentials>>;

inline constexpr std::string_view kInstanceMetadata = "http://169.254.169.254";

struct Issuer {
    runtime::World& world;
    runtime::HttpClient& http;
    const config::StoreAccess& access;

    // Sets the store's proxy, and its CA where that applies.
    [[nodiscard]] runtime::HttpCall routed(runtime::HttpCall call) const;
    [[nodiscard]] runtime::HttpCall form_call(std::string url, const QueryParameters& form) const;
    // Returns the body. kBusy: retry, as also after one of the `transient` statuses.
    [[nodiscard]] runtime::Task<Result<std::string>> fetch(
        runtime::HttpCall call, std::set<int> transient = {}
    );
    [[nodiscard]] Issuing issue(runtime::HttpCall call, std::set<int> transient = {});
};

// These take the configured value, or else that of the environment variable.
[[nodiscard]] std::string setting_or(
    const std::string& configured, const char* variable, std::string_view fallback = {}
);
[[nodiscard]] Result<std::string> needed_setting(
    const std::string& configured, const char* variable
);
[[nodiscard]] Result<std::string> read_token_file(
    const std::string& configured, const char* variable
);
[[nodiscard]] std::string url_below(std::string base, std::string_view path);
// A request to an agent on the host or node, which no proxy can reach.
[[nodiscard]] runtime::HttpCall agent_call(std::string url, runtime::HttpHeaders headers);

// aws_issuer.cpp
[[nodiscard]] Issuing aws_platform_credentials(Issuer& issuer, config::StoreAuth auth);
[[nodiscard]] Issuing aws_role_credentials(Issuer& issuer, const AwsRoleChain& chain);
[[nodiscard]] Result<Credentials> aws_environment_credentials();
// Opens a session with version 2 of the instance metadata service, and returns its header.
[[nodiscard]] runtime::Task<Result<runtime::HttpHeaders>> aws_instance_session(
    Issuer& issuer, std::string url
);
// `roles` is the request that lists the instance's role.
[[nodiscard]] Issuing aws_instance_credentials(Issuer& issuer, runtime::HttpCall roles);
// azure_issuer.cpp
[[nodiscard]] Issuing azure_platform_token(Issuer& issuer);
[[nodiscard]] Issuing azure_client_token(Issuer& issuer, const AzureClientSecret& client);
// google_issuer.cpp
[[nodiscard]] Issuing google_platform_token(Issuer& issuer);
[[nodiscard]] Issuing google_account_token(Issuer& issuer, const GoogleAccount& account);

}  // namespace sealane::store
