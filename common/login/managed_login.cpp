#include "common/login/managed_login.hpp"

#include "common/base/base64.hpp"
#include "common/base/text.hpp"
#include "common/identity/sha256.hpp"
#include "common/identity/system_ca.hpp"
#include "common/store/credential_source.hpp"
#include "common/store/s3_protocol.hpp"

namespace sealane::login {
namespace {

using runtime::Task;

constexpr Duration kTokenTimeout = 10s;
constexpr Duration kAskIssuerAtMostEvery = 2s;
// AWS hands out temporary credentials until 5 minutes before they expire.
constexpr Duration kMskTokenLifetime = 5min;

struct Token {
    std::string text;
    Duration lifetime{};
};

// A presigned URL of the action kafka-cluster:Connect. It is never requested: the broker checks it.
std::string msk_token(
    const store::Credentials& credentials, const std::string& region, WallTime now
) {
    const std::string time = store::compact_time(now);
    const std::string scope = concat(time.substr(0, 8), "/", region, "/kafka-cluster/aws4_request");
    store::Url url{
        "https",
        concat("kafka.", region, ".amazonaws.com"),
        "/",
        {{"Action", "kafka-cluster:Connect"},
         {"X-Amz-Algorithm", "AWS4-HMAC-SHA256"},
         {"X-Amz-Credential", credentials.id + "/" + scope},
         {"X-Amz-Date", time},
         {"X-Amz-Expires", "900"},
         {"X-Amz-SignedHeaders", "host"}}
    };
    if (!credentials.token.empty()) url.query["X-Amz-Security-Token"] = credentials.token;
    const std::string request = concat(
        "GET\n/\n",
        store::query_text(url.query),
        "\nhost:",
        url.host,
        "\n\nhost\n",
        identity::sha256_hex("")
    );
    url.query["X-Amz-Signature"] = store::aws_signature(credentials, time, scope, request);
    url.query["User-Agent"] = "sealane";
    return base64_url(url.text());
}

// It belongs to one shard: the client of each shard calls with_tokens() itself.
class RenewedTokens final : public client::TokenSource {
 public:
    RenewedTokens(client::SaslOptions sasl, config::TokenAccess access)
        : sasl_(std::move(sasl)), access_(std::move(access)) {}

    Task<Result<std::string>> token(runtime::World& world) override {
        if (world.now() >= renew_at_) co_await renew(world);
        // An outage of the issuer does no harm while the old token lasts.
        if (last_renewal_ || world.now() < expires_at_) co_return token_;
        // The broker has responded, so the cluster must not count as lost.
        co_return fail(
            ErrorCode::kSaslAuthenticationFailed,
            "cannot get a token: " + last_renewal_.error().detail()
        );
    }

    void on_refused() override {
        renew_at_ = std::min(renew_at_, asked_at_ + kAskIssuerAtMostEvery);
    }

 private:
    Task<void> renew(runtime::World& world) {
        const Instant asked = asked_at_ = world.now();
        // Other connections use the old token meanwhile.
        renew_at_ = std::min(expires_at_, asked + kTokenTimeout);
        const auto http = runtime::open_http_client(world);
        auto issuing = access_.aws_region.empty() ? from_oauth_server(world, *http)
                                                  : from_aws_credentials(world, *http);
        auto issued = co_await std::move(issuing);
        if (!issued) {
            last_renewal_ = fail(issued.error());
            renew_at_ = world.now() + kAskIssuerAtMostEvery;
            co_return;
        }
        last_renewal_ = {};
        token_ = std::move(issued->text);
        renew_at_ = asked + issued->lifetime / 2;
        expires_at_ = asked + issued->lifetime;
    }

    // RFC 6749, section 4.4. As in Kafka's clients, the ID and the secret are not URL-encoded.
    Task<Result<Token>> from_oauth_server(runtime::World& world, runtime::HttpClient& http) const {
        SEALANE_CO_TRY(
            const std::string secret, client::read_secret(sasl_.secret_file, sasl_.secret)
        );
        store::QueryParameters form{{"grant_type", "client_credentials"}};
        if (!access_.scope.empty()) form["scope"] = access_.scope;
        runtime::HttpCall call{
            .method = "POST",
            .url = access_.token_url,
            .headers =
                {{"accept", "application/json"},
                 {"authorization", "Basic " + base64(access_.client_id + ":" + secret)},
                 {"content-type", "application/x-www-form-urlencoded"}},
            .body = BufferSlice::copy_of(store::query_text(form)),
            .body_limit = 1U << 20U,
            .deadline = world.now() + kTokenTimeout,
            .ca_file = access_.ca_file
        };
        const auto reply = co_await http.send(std::move(call));
        if (!reply) co_return fail(reply.error().in(access_.token_url));
        if (reply->status != 200)
            co_return fail(
                ErrorCode::kPermissionDenied,
                access_.token_url + ": " + store::server_error_in(*reply).text
            );
        const auto issued = store::parse_issued_credentials(reply->body.text(), world.wall());
        if (!issued) co_return fail(issued.error().in(access_.token_url));
        co_return Token{issued->credentials.token, issued->lifetime};
    }

    Task<Result<Token>> from_aws_credentials(runtime::World& world, runtime::HttpClient& http)
        const {
        config::StoreAccess aws{.url = "s3://", .region = access_.aws_region, .auth = access_.aws};
        if (access_.aws.method.empty()) {
            SEALANE_CO_TRY(aws.credentials, client::read_secret(sasl_.secret_file, sasl_.secret));
        }
        store::CredentialSource source(world, http, aws);
        SEALANE_CO_TRY(const store::Credentials credentials, co_await source.get());
        co_return Token{
            msk_token(credentials, access_.aws_region, world.wall()), kMskTokenLifetime
        };
    }

    client::SaslOptions sasl_;
    config::TokenAccess access_;
    std::string token_;
    Status last_renewal_;
    Instant asked_at_;
    Instant renew_at_;
    Instant expires_at_;
};

}  // namespace

client::SaslOptions with_tokens(client::SaslOptions sasl, const config::TokenAccess& access) {
    sasl.extensions = access.extensions;
    if (!access.token_url.empty() || !access.aws_region.empty())
        sasl.tokens = std::make_shared<RenewedTokens>(sasl, access);
    return sasl;
}

std::string ca_file_of(const std::string& configured) {
    return configured == config::kSystemCa ? identity::system_ca_file() : configured;
}

}  // namespace sealane::login
