// Temporary credentials from AWS's STS, and from its agents for containers and instances.

#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/store/issuer.hpp"
#include "common/store/s3_protocol.hpp"

namespace sealane::store {

using runtime::HttpCall;
using runtime::Task;

namespace {

HttpCall sts_call(const Issuer& issuer, const std::string& endpoint, QueryParameters form) {
    const std::string& region = issuer.access.region;
    const std::string regional =
        concat("https://sts.", region, ".", aws_partition_of(region).domain);
    form["Version"] = "2011-06-15";
    form.try_emplace("RoleSessionName", setting_or("", "AWS_ROLE_SESSION_NAME", "sealane"));
    const std::string& configured = issuer.access.auth.endpoint;
    return issuer.form_call(
        setting_or(configured.empty() ? endpoint : configured, "AWS_ENDPOINT_URL_STS", regional),
        form
    );
}

Result<HttpCall> aws_web_identity_call(const Issuer& issuer, const AwsWebIdentity& web) {
    const config::StoreAuth& auth = web.auth;
    SEALANE_TRY(const auto role, needed_setting(auth.role, "AWS_ROLE_ARN"));
    SEALANE_TRY(const auto token, read_token_file(auth.token_file, "AWS_WEB_IDENTITY_TOKEN_FILE"));
    QueryParameters form{
        {"Action", "AssumeRoleWithWebIdentity"}, {"RoleArn", role}, {"WebIdentityToken", token}
    };
    if (!web.session_name.empty()) form["RoleSessionName"] = web.session_name;
    return sts_call(issuer, auth.endpoint, std::move(form));
}

// EKS sets a full URL and a token file, and ECS sets only a path.
Result<HttpCall> aws_container_call(const config::StoreAuth& auth) {
    constexpr const char* kFileVariable = "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE";
    const std::string path = setting_or("", "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
    HttpCall call = agent_call("http://169.254.170.2" + path, {});
    if (!auth.endpoint.empty() || !path.starts_with('/')) {
        SEALANE_TRY(call.url, needed_setting(auth.endpoint, "AWS_CONTAINER_CREDENTIALS_FULL_URI"));
    }
    std::string token = setting_or("", "AWS_CONTAINER_AUTHORIZATION_TOKEN");
    if (!setting_or(auth.token_file, kFileVariable).empty()) {
        SEALANE_TRY(token, read_token_file(auth.token_file, kFileVariable));
    }
    if (!token.empty()) call.headers["authorization"] = std::move(token);
    return call;
}

Result<HttpCall> assume_role_call(
    const Issuer& issuer,
    const std::string& endpoint,
    QueryParameters role,
    const Credentials& caller
) {
    role["Action"] = "AssumeRole";
    const HttpCall plain = sts_call(issuer, endpoint, std::move(role));
    SEALANE_TRY(const Url url, Url::parse(plain.url));
    return issuer.routed(aws_signed(
        {plain.method, "", {}, plain.headers, plain.body},
        url,
        issuer.access.region + "/sts",
        caller,
        issuer.world.wall()
    ));
}

}  // namespace

Result<Credentials> aws_environment_credentials() {
    SEALANE_TRY(auto id, needed_setting("", "AWS_ACCESS_KEY_ID"));
    SEALANE_TRY(auto secret, needed_setting("", "AWS_SECRET_ACCESS_KEY"));
    return Credentials{std::move(id), std::move(secret), setting_or("", "AWS_SESSION_TOKEN")};
}

Task<Result<runtime::HttpHeaders>> aws_instance_session(Issuer& issuer, std::string url) {
    HttpCall call = agent_call(std::move(url), {{"x-aws-ec2-metadata-token-ttl-seconds", "60"}});
    call.method = "PUT";
    SEALANE_CO_TRY(const std::string session, co_await issuer.fetch(std::move(call)));
    co_return runtime::HttpHeaders{{"x-aws-ec2-metadata-token", session}};
}

Issuing aws_instance_credentials(Issuer& issuer, HttpCall roles) {
    SEALANE_CO_TRY(const std::string names, co_await issuer.fetch(roles));
    roles.url = url_below(roles.url, concat("/", trimmed(names.substr(0, names.find('\n')))));
    co_return co_await issuer.issue(std::move(roles));
}

Issuing aws_platform_credentials(Issuer& issuer, config::StoreAuth auth) {
    if (auth.method != "instance-role") {
        SEALANE_CO_TRY(
            HttpCall call,
            auth.method == "web-identity" ? aws_web_identity_call(issuer, {auth})
                                          : aws_container_call(auth)
        );
        co_return co_await issuer.issue(std::move(call));
    }
    const std::string base =
        setting_or(auth.endpoint, "AWS_EC2_METADATA_SERVICE_ENDPOINT", kInstanceMetadata);
    SEALANE_CO_TRY(
        auto session, co_await aws_instance_session(issuer, url_below(base, "/latest/api/token"))
    );
    co_return co_await aws_instance_credentials(
        issuer,
        agent_call(
            url_below(base, "/latest/meta-data/iam/security-credentials/"), std::move(session)
        )
    );
}

Issuing aws_role_credentials(Issuer& issuer, const AwsRoleChain& chain) {
    TemporaryCredentials current;
    if (const auto* const keys = std::get_if<Credentials>(&chain.source)) {
        current.credentials = *keys;
    } else if (const auto* const auth = std::get_if<config::StoreAuth>(&chain.source)) {
        SEALANE_CO_TRY(current, co_await aws_platform_credentials(issuer, *auth));
    } else if (const auto* const web = std::get_if<AwsWebIdentity>(&chain.source)) {
        SEALANE_CO_TRY(HttpCall call, aws_web_identity_call(issuer, *web));
        SEALANE_CO_TRY(current, co_await issuer.issue(std::move(call)));
    } else {
        SEALANE_CO_TRY(current.credentials, aws_environment_credentials());
    }
    for (const QueryParameters& role : chain.roles) {
        SEALANE_CO_TRY(
            HttpCall call, assume_role_call(issuer, chain.sts_endpoint, role, current.credentials)
        );
        auto assumed = co_await issuer.issue(std::move(call));
        if (!assumed) co_return fail(assumed.error().in("assume the role " + role.at("RoleArn")));
        current = *std::move(assumed);
    }
    co_return current;
}

}  // namespace sealane::store
