#include "common/store/credential_source.hpp"

#include "common/store/issuer.hpp"

#include <utility>

namespace sealane::store {

using runtime::Task;

namespace {

constexpr Duration kRenewalRetryAfter = 10s;

// `file` is null if the platform issues the credentials.
Issuing issue_credentials(Issuer& issuer, const CredentialsFile* file) {
    if (const auto* const chain = std::get_if<AwsRoleChain>(file))
        return aws_role_credentials(issuer, *chain);
    if (const auto* const client = std::get_if<AzureClientSecret>(file))
        return azure_client_token(issuer, *client);
    if (const auto* const account = std::get_if<GoogleAccount>(file))
        return google_account_token(issuer, *account);
    if (issuer.access.is_s3()) return aws_platform_credentials(issuer, issuer.access.auth);
    return issuer.access.is_gcs() ? google_platform_token(issuer) : azure_platform_token(issuer);
}

}  // namespace

CredentialSource::CredentialSource(
    runtime::World& world, runtime::HttpClient& http, const config::StoreAccess& access
)
    : world_(world),
      http_(http),
      access_(access),
      file_(
          access.credentials_file,
          identity::FileSecrecy::kSecret,
          [&access](std::string_view text) { return parse_credentials(access, text); }
      ),
      renewed_(world.waits()) {}

Status CredentialSource::read_file() {
    if (!access_.credentials.empty()) {
        if (content_ != nullptr) return {};
        SEALANE_TRY(CredentialsFile parsed, parse_credentials(access_, access_.credentials));
        content_ = std::make_shared<const CredentialsFile>(std::move(parsed));
        return {};
    }
    const auto read = file_.get();
    if (!read)
        return fail(ErrorCode::kBadConfig, "the store's credentials: " + read.error().detail());
    if (std::exchange(content_, *read) != *read) renew_at_ = world_.now();
    return {};
}

Task<Status> CredentialSource::renew(std::shared_ptr<const CredentialsFile> file) {
    const Instant asked = world_.now();
    Issuer issuer{world_, http_, access_};
    SEALANE_CO_TRY(TemporaryCredentials fresh, co_await issue_credentials(issuer, file.get()));
    issued_ = std::move(fresh.credentials);
    renew_at_ = asked + fresh.lifetime / 2;
    expires_at_ = asked + fresh.lifetime;
    co_return Status{};
}

Task<Result<Credentials>> CredentialSource::get() {
    if (access_.auth.method.empty()) SEALANE_CO_CHECK(read_file());
    if (const auto* const fixed = std::get_if<Credentials>(content_.get())) co_return *fixed;
    if (!is_renewing_ && world_.now() >= std::min(renew_at_, expires_at_)) {
        is_renewing_ = true;
        last_renewal_ = co_await renew(content_);
        if (!last_renewal_) renew_at_ = world_.now() + kRenewalRetryAfter;
        is_renewing_ = false;
        renewed_.notify_all();
    }
    while (is_renewing_ && world_.now() >= expires_at_)
        (void)co_await renewed_.wait_until(Instant::never());
    // An outage of the issuer does no harm while the old credentials last.
    if (last_renewal_ || world_.now() < expires_at_) co_return issued_;
    co_return fail(last_renewal_.error().in("cannot get credentials"));
}

bool CredentialSource::discard(const Credentials& refused) {
    if (issued_.token.empty()) return false;
    if (issued_.token != refused.token || world_.now() >= expires_at_) return true;
    if (world_.now() < discardable_at_) return false;
    discardable_at_ = world_.now() + kRenewalRetryAfter;
    expires_at_ = world_.now();
    return true;
}

}  // namespace sealane::store
