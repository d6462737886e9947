#include "common/store/bucket_protocol.hpp"

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/config/store_encryption.hpp"

#include <algorithm>
#include <array>

namespace sealane::store {
namespace {

// These come with a status of 400 or 403, but a repeated request can succeed.
constexpr auto kTransientErrorCodes = std::to_array<std::string_view>(
    {"BadDigest",
     "IDPCommunicationError",
     "IncompleteBody",
     "Md5Mismatch",
     "RequestLimitExceeded",
     "RequestTimeout",
     "SlowDown",
     "XAmzContentSHA256Mismatch",
     "rateLimitExceeded",
     "userRateLimitExceeded"}
);

}  // namespace

bool asks_to_retry(int status, std::string_view code) {
    return (status >= 500 && status != 501) || status == 408 || status == 429 || status == 499 ||
           code.contains("Throttl") || std::ranges::count(kTransientErrorCodes, code) > 0;
}

bool is_plain_name(std::string_view name) {
    return !name.empty() && !name.starts_with('.') && url_encoded(name) == name;
}

Result<BucketName> BucketName::of(const StoreAccess& access) {
    if (!access.is_s3() && !access.is_gcs() && !access.is_azure())
        return fail(
            ErrorCode::kBadConfig,
            concat("'", access.url, "' is not a store; write ", config::kStoreUrlForms)
        );
    const std::vector<std::string> parts = words_of(std::string_view(access.url).substr(5), '/');
    const std::size_t bucket = access.is_azure() ? 1 : 0;
    if (parts.size() <= bucket || !std::ranges::all_of(parts, is_plain_name))
        return fail(
            ErrorCode::kBadConfig,
            concat(
                "'",
                access.url,
                "' is not ",
                access.url.substr(0, 5),
                access.is_azure() ? "ACCOUNT/CONTAINER" : "BUCKET",
                "/PREFIX with letters, digits, '-', '_', '.' and '/'"
            )
        );
    BucketName name{access.is_azure() ? parts.front() : "", parts[bucket], ""};
    for (std::size_t i = bucket + 1; i < parts.size(); ++i) name.prefix += parts[i] + "/";
    return name;
}

bool BucketName::is_covered_by(std::string_view rule_prefix) const {
    const auto overlaps = [rule_prefix](const std::string& keys) {
        return keys.starts_with(rule_prefix) || rule_prefix.starts_with(keys);
    };
    return overlaps(prefix + "data/") || overlaps(prefix + "log/");
}

bool BucketProtocol::confirms(const BucketRequest& /*upload*/, const runtime::HttpReply& reply)
    const {
    return !reply.header("etag").empty() && server_error_in(reply).code.empty();
}

Result<std::unique_ptr<BucketProtocol>> protocol_for(const StoreAccess& access) {
    SEALANE_TRY(BucketName name, BucketName::of(access));
    if (const std::string why = config::sse_problem(access); !why.empty())
        return fail(ErrorCode::kBadConfig, why);
    if (access.is_s3()) return s3_protocol(access, std::move(name));
    return access.is_gcs() ? gcs_protocol(access, std::move(name))
                           : azure_protocol(access, std::move(name));
}

Result<Url> endpoint_of(const StoreAccess& access, const std::string& fallback) {
    SEALANE_TRY(Url url, Url::parse(access.endpoint.empty() ? fallback : access.endpoint));
    if (url.path.ends_with('/')) url.path.pop_back();
    return url;
}

ServerError server_error_in(const runtime::HttpReply& reply) {
    constexpr std::size_t kLargestErrorDocument = 64U << 10U;
    const std::string_view body =
        reply.body.size() > kLargestErrorDocument ? "" : reply.body.text();
    const pugi::xml_document xml = parse_xml(body);
    const boost::json::value json = parse_json(body);
    const pugi::xml_node error =
        xml.child("Error").empty() ? xml.child("ErrorResponse").child("Error") : xml.child("Error");
    const std::string code = concat(
                                 error.child_value("Code"),
                                 json_text(json, "/error/errors/0/reason"),
                                 json_text(json, "/error")
    )
                                 .substr(0, 100);
    std::string message = concat(
        error.child_value("Message"),
        json_text(json, "/error/message"),
        json_text(json, "/error_description")
    );
    message.resize(std::min<std::size_t>({message.size(), message.find_first_of("\r\n"), 400}));
    return {
        code,
        printable(concat(
            "HTTP ",
            reply.status,
            code.empty() ? "" : " ",
            code,
            message.empty() ? "" : ": ",
            message
        ))
    };
}

bool says_credentials_expired(const runtime::HttpReply& reply) {
    const std::string code = server_error_in(reply).code;
    return code == "ExpiredToken" || code == "TokenRefreshRequired" || reply.status == 401;
}

Error bucket_error_of(const runtime::HttpReply& reply, bool is_upload) {
    const int status = reply.status;
    const auto [code, said] = server_error_in(reply);
    // Azure and Google may check a lock, or the permission to replace, before the precondition.
    const bool is_taken = status == 412 || code == "BlobAlreadyExists" ||
                          code == "UnauthorizedBlobOverwrite" ||
                          code.starts_with("BlobImmutable") || code == "retentionPolicyNotMet" ||
                          said.contains("storage.objects.delete");
    if (is_upload && is_taken) return {ErrorCode::kAlreadyExists, said};
    if (code == "RequestTimeTooSkewed")
        return {ErrorCode::kInvalidTimestamp, said + " (correct this host's clock)"};
    if (says_credentials_expired(reply))
        return {
            ErrorCode::kPermissionDenied,
            said + " (renew the credentials file, or check the store's auth)"
        };
    if (code == "NoSuchBucket" || code == "ContainerNotFound" || (is_upload && status == 404))
        return {ErrorCode::kBadConfig, said + " (create the bucket)"};
    if (code == "InvalidObjectState" || code == "BlobArchived" || code == "BlobBeingRehydrated")
        return {ErrorCode::kCorrupt, said + " (bring the object back from its archive class)"};
    if (status / 100 == 3 || code == "AuthorizationHeaderMalformed")
        return {ErrorCode::kBadConfig, said + " (check the store's region and endpoint)"};
    if (status == 507 || (status != 429 && code.contains("Quota")) || code.contains("StorageFull"))
        return {ErrorCode::kNoSpace, said + " (the store is full)"};
    if (asks_to_retry(status, code))
        return {ErrorCode::kBusy, said + " (this usually passes, and is no sign of damage)"};
    if (status == 403 || code.starts_with("BlobImmutable"))
        return {ErrorCode::kPermissionDenied, said + " (check the credentials and their policy)"};
    if (status == 404) return {ErrorCode::kNotFound, said};
    if (status == 501) return {ErrorCode::kUnsupported, said};
    if (status / 100 == 2)
        return {ErrorCode::kBusy, said + " (the response does not confirm the request)"};
    return {status == 409 ? ErrorCode::kBusy : ErrorCode::kIo, said};
}

}  // namespace sealane::store
