// Access tokens from Google's metadata server, and for the accounts of its credential files.

#include "common/base/base64.hpp"
#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/identity/openssl_owner.hpp"
#include "common/store/issuer.hpp"
#include "common/store/s3_protocol.hpp"

#include <boost/json/serialize.hpp>
#include <openssl/evp.h>
#include <openssl/pem.h>

namespace sealane::store {

using runtime::HttpCall;
using runtime::Task;

namespace {

constexpr const char* kGoogleTokenUrl = "https://oauth2.googleapis.com/token";
constexpr const char* kGoogleStorageScope = "https://www.googleapis.com/auth/devstorage.read_write";
constexpr const char* kGooglePlatformScope = "https://www.googleapis.com/auth/cloud-platform";

// The signed JWT with which a service account asks for an access token (RFC 7523).
Result<std::string> google_assertion(
    const boost::json::value& file, const char* scope, WallTime now
) {
    const std::string secret = json_text(file, "/private_key");
    const boost::json::object claims{
        {"iss", json_text(file, "/client_email")},
        {"scope", scope},
        {"aud", kGoogleTokenUrl},
        {"iat", now.ms / 1000},
        {"exp", now.ms / 1000 + 3600}
    };
    const std::string text = base64_url(R"({"alg":"RS256","typ":"JWT"})") + "." +
                             base64_url(boost::json::serialize(claims));
    using identity::Freer;
    const std::unique_ptr<BIO, Freer<BIO_free>> pem(
        BIO_new_mem_buf(secret.data(), static_cast<int>(secret.size()))
    );
    const auto no_password = [](char*, int, int, void*) { return -1; };
    const std::unique_ptr<EVP_PKEY, Freer<EVP_PKEY_free>> key(
        PEM_read_bio_PrivateKey(pem.get(), nullptr, no_password, nullptr)
    );
    const std::unique_ptr<EVP_MD_CTX, Freer<EVP_MD_CTX_free>> context(EVP_MD_CTX_new());
    std::string signature(1024, '\0');
    std::size_t size = signature.size();
    if (key == nullptr ||
        EVP_DigestSignInit(context.get(), nullptr, EVP_sha256(), nullptr, key.get()) != 1 ||
        EVP_DigestSign(
            context.get(),
            reinterpret_cast<unsigned char*>(signature.data()),
            &size,
            reinterpret_cast<const unsigned char*>(text.data()),
            text.size()
        ) != 1)
        return fail(
            ErrorCode::kBadConfig,
            "cannot sign with the service account's private key: " + identity::take_openssl_error()
        );
    return text + "." + base64_url(signature.substr(0, size));
}

// On GKE, the node's agent answers with the identity of the pod.
HttpCall google_metadata_call(const config::StoreAuth& auth) {
    const std::string base =
        auth.endpoint.empty()
            ? "http://" + setting_or("", "GCE_METADATA_HOST", "metadata.google.internal")
            : auth.endpoint;
    return agent_call(
        url_below(base, "/computeMetadata/v1/instance/service-accounts/default/token"),
        {{"metadata-flavor", "Google"}}
    );
}

std::string source_setting(const boost::json::value& file, std::string_view name) {
    return json_text(file, concat("/credential_source/", name));
}

// A workload in AWS proves its identity with a signed GetCallerIdentity request, which Google
// sends.
Task<Result<std::string>> aws_subject_token(Issuer& issuer, const boost::json::value& file) {
    std::string region = setting_or(setting_or("", "AWS_REGION"), "AWS_DEFAULT_REGION");
    auto keys = aws_environment_credentials();
    runtime::HttpHeaders session;
    if (const std::string url = source_setting(file, "imdsv2_session_token_url");
        !url.empty() && (region.empty() || !keys)) {
        SEALANE_CO_TRY(session, co_await aws_instance_session(issuer, url));
    }
    if (region.empty()) {
        SEALANE_CO_TRY(
            const std::string zone,
            co_await issuer.fetch(agent_call(source_setting(file, "region_url"), session))
        );
        region = zone.substr(0, zone.size() - 1);
    }
    if (!keys) {
        SEALANE_CO_TRY(
            const auto issued,
            co_await aws_instance_credentials(
                issuer, agent_call(source_setting(file, "url"), session)
            )
        );
        keys = issued.credentials;
    }
    constexpr std::string_view kPlaceholder = "{region}";
    std::string address = source_setting(file, "regional_cred_verification_url");
    if (const std::size_t at = address.find(kPlaceholder); at != std::string::npos)
        address.replace(at, kPlaceholder.size(), region);
    SEALANE_CO_TRY(Url url, Url::parse(address));
    url.query = {{"Action", "GetCallerIdentity"}, {"Version", "2011-06-15"}};
    BucketRequest request{"POST", ""};
    request.headers["x-goog-cloud-target-resource"] = json_text(file, "/audience");
    const HttpCall proof =
        aws_signed(std::move(request), url, region + "/sts", *keys, issuer.world.wall());
    boost::json::array headers;
    for (const auto& [name, value] : proof.headers)
        headers.push_back(boost::json::object{
            {"key", name == "authorization" ? "Authorization" : name}, {"value", value}
        });
    const boost::json::object token{{"url", address}, {"method", "POST"}, {"headers", headers}};
    co_return url_encoded(boost::json::serialize(token));
}

HttpCall subject_token_call(const Issuer& issuer, const boost::json::value& file) {
    HttpCall call = agent_call(source_setting(file, "url"), {});
    boost::system::error_code absent;
    const boost::json::value* const headers =
        file.find_pointer("/credential_source/headers", absent);
    if (headers != nullptr && headers->is_object())
        for (const auto& header : headers->get_object())
            call.headers[lower_ascii(header.key())] = json_text(header.value(), "");
    // Agents on the host use plain HTTP.
    return call.url.starts_with("https://") ? issuer.routed(call) : call;
}

Task<Result<std::string>> subject_token(Issuer& issuer, const boost::json::value& file) {
    if (!source_setting(file, "environment_id").empty())
        co_return co_await aws_subject_token(issuer, file);
    std::string text;
    if (const std::string path = source_setting(file, "file"); !path.empty()) {
        SEALANE_CO_TRY(text, read_token_file(path, ""));
    } else {
        SEALANE_CO_TRY(text, co_await issuer.fetch(subject_token_call(issuer, file)));
    }
    if (source_setting(file, "format/type") == "json")
        text = json_text(
            parse_json(text), "/" + source_setting(file, "format/subject_token_field_name")
        );
    if (text.empty())
        co_return fail(
            ErrorCode::kBadConfig, "the credential_source has no token; check its format"
        );
    co_return std::string(trimmed(text));
}

// RFC 8693.
QueryParameters token_exchange_form(
    const boost::json::value& file, const std::string& subject, const char* scope
) {
    QueryParameters form{
        {"grant_type", "urn:ietf:params:oauth:grant-type:token-exchange"},
        {"requested_token_type", "urn:ietf:params:oauth:token-type:access_token"},
        {"audience", json_text(file, "/audience")},
        {"scope", scope},
        {"subject_token", subject},
        {"subject_token_type", json_text(file, "/subject_token_type")}
    };
    const std::string project = json_text(file, "/workforce_pool_user_project");
    if (!project.empty() && json_text(file, "/client_id").empty())
        form["options"] =
            url_encoded(boost::json::serialize(boost::json::object{{"userProject", project}}));
    return form;
}

Issuing google_granted_token(Issuer& issuer, const GoogleAccount& account) {
    const boost::json::value& file = account.source;
    const char* const scope =
        account.impersonation_url.empty() ? kGoogleStorageScope : kGooglePlatformScope;
    QueryParameters form;
    if (account.grant == GoogleGrant::kServiceAccount) {
        form["grant_type"] = "urn:ietf:params:oauth:grant-type:jwt-bearer";
        SEALANE_CO_TRY(form["assertion"], google_assertion(file, scope, issuer.world.wall()));
    } else if (account.grant == GoogleGrant::kFederation) {
        SEALANE_CO_TRY(const std::string subject, co_await subject_token(issuer, file));
        form = token_exchange_form(file, subject, scope);
    } else {
        form = {
            {"grant_type", "refresh_token"}, {"refresh_token", json_text(file, "/refresh_token")}
        };
    }
    const std::string client = json_text(file, "/client_id");
    const std::string secret = json_text(file, "/client_secret");
    if (account.grant == GoogleGrant::kUser)
        form.insert({{"client_id", client}, {"client_secret", secret}});
    const bool asks_sts =
        account.grant == GoogleGrant::kFederation || account.grant == GoogleGrant::kWorkforceUser;
    std::string url = json_text(file, asks_sts ? "/token_url" : "/token_uri");
    if (url.empty()) url = issuer.access.auth.endpoint;
    HttpCall call = issuer.form_call(url.empty() ? kGoogleTokenUrl : url, form);
    if (asks_sts && !client.empty())
        call.headers["authorization"] = "Basic " + base64(client + ":" + secret);
    co_return co_await issuer.issue(std::move(call));
}

}  // namespace

Issuing google_platform_token(Issuer& issuer) {
    return issuer.issue(google_metadata_call(issuer.access.auth));
}

Issuing google_account_token(Issuer& issuer, const GoogleAccount& account) {
    auto granted = co_await google_granted_token(issuer, account);
    if (!granted || account.impersonation_url.empty()) co_return granted;
    const std::string seconds =
        json_text(account.source, "/service_account_impersonation/token_lifetime_seconds");
    boost::json::object request{
        {"delegates", account.delegates}, {"lifetime", seconds.empty() ? "3600s" : seconds + "s"}
    };
    request["scope"].emplace_array().emplace_back(kGoogleStorageScope);
    HttpCall call{
        "POST",
        account.impersonation_url,
        {{"authorization", "Bearer " + granted->credentials.token},
         {"content-type", "application/json"}},
        BufferSlice::copy_of(boost::json::serialize(request))
    };
    co_return co_await issuer.issue(issuer.routed(std::move(call)));
}

}  // namespace sealane::store
