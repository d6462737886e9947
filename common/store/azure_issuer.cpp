// Access tokens from Microsoft Entra ID, and from Azure's instance metadata service.

#include "common/store/issuer.hpp"

namespace sealane::store {

using runtime::HttpCall;

namespace {

// `form` has the application's proof of identity.
Issuing entra_token(Issuer& issuer, config::StoreAuth auth, QueryParameters form) {
    SEALANE_CO_TRY(const auto tenant, needed_setting(auth.tenant, "AZURE_TENANT_ID"));
    SEALANE_CO_TRY(form["client_id"], needed_setting(auth.role, "AZURE_CLIENT_ID"));
    form["grant_type"] = "client_credentials";
    form["scope"] = "https://storage.azure.com/.default";
    if (!issuer.access.auth.endpoint.empty()) auth.endpoint = issuer.access.auth.endpoint;
    std::string authority =
        setting_or(auth.endpoint, "AZURE_AUTHORITY_HOST", "login.microsoftonline.com");
    if (!authority.contains("://")) authority = "https://" + authority;
    co_return co_await issuer.issue(issuer.form_call(
        url_below(authority, "/" + url_encoded(tenant) + "/oauth2/v2.0/token"), form
    ));
}

HttpCall azure_instance_call(const config::StoreAuth& auth) {
    QueryParameters query{{"api-version", "2018-02-01"}, {"resource", "https://storage.azure.com"}};
    if (const std::string client = setting_or(auth.role, "AZURE_CLIENT_ID"); !client.empty())
        query["client_id"] = client;
    const std::string base =
        setting_or(auth.endpoint, "AZURE_POD_IDENTITY_AUTHORITY_HOST", kInstanceMetadata);
    return agent_call(
        url_below(base, "/metadata/identity/oauth2/token?" + query_text(query)),
        {{"metadata", "true"}}
    );
}

}  // namespace

Issuing azure_platform_token(Issuer& issuer) {
    const config::StoreAuth& auth = issuer.access.auth;
    if (auth.method == "instance-role") {
        const std::set statuses_during_update{404, 410};
        co_return co_await issuer.issue(azure_instance_call(auth), statuses_during_update);
    }
    QueryParameters form{
        {"client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"}
    };
    SEALANE_CO_TRY(
        form["client_assertion"], read_token_file(auth.token_file, "AZURE_FEDERATED_TOKEN_FILE")
    );
    co_return co_await entra_token(issuer, auth, std::move(form));
}

Issuing azure_client_token(Issuer& issuer, const AzureClientSecret& client) {
    return entra_token(issuer, client.application, {{"client_secret", client.secret}});
}

}  // namespace sealane::store
