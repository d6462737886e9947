#pragma once
// BucketProtocol: the requests and responses of one provider's object store. No I/O. Keys here
// include the store's prefix.

#include "common/runtime/http_client.hpp"
#include "common/store/credentials.hpp"
#include "common/store/store.hpp"
#include "common/store/web_formats.hpp"

namespace sealane::store {

// The parts of a store's URL.
struct BucketName {
    std::string account;  // only Azure has one
    std::string bucket;
    std::string prefix;  // empty, or it ends with a slash

    // kBadConfig says what is wrong.
    [[nodiscard]] static Result<BucketName> of(const StoreAccess& access);
    // Whether a rule for the keys with that prefix applies to objects of the backup.
    [[nodiscard]] bool is_covered_by(std::string_view rule_prefix) const;
};

struct BucketRequest {
    std::string method;
    std::string path;  // encoded, and relative to the protocol's endpoint
    QueryParameters query = {};
    runtime::HttpHeaders headers = {};
    BufferSlice body = {};
    std::optional<Url> redirected_to = std::nullopt;
};

struct ListingPage {
    std::vector<StoredObject> objects;
    QueryParameters next;  // for the next page; empty after the last one
};

class BucketProtocol {
 public:
    virtual ~BucketProtocol() = default;

    // It fails if the key exists. This call hashes the bytes, and may run on another thread.
    [[nodiscard]] virtual BucketRequest create(const std::string& key, const BufferSlice& bytes)
        const = 0;
    // Whether a response with a status of success proves that the object is stored.
    [[nodiscard]] virtual bool confirms(
        const BucketRequest& upload, const runtime::HttpReply& reply
    ) const;
    [[nodiscard]] virtual BucketRequest read(const StoredObject& object) const = 0;
    [[nodiscard]] virtual std::vector<BucketRequest> remove(const StoredObject& object) const = 0;
    [[nodiscard]] virtual BucketRequest list(const std::string& prefix, bool with_versions)
        const = 0;
    // kMalformed: the document is cut short or is no listing.
    [[nodiscard]] virtual Result<ListingPage> parse_listing(std::string_view body) const = 0;

    // By what they read, in words.
    [[nodiscard]] virtual std::map<std::string, BucketRequest> rule_requests() const = 0;
    // A response with status 404 has no body here. kMalformed: it is not the wanted document.
    [[nodiscard]] virtual Status add_rules(
        const BucketRequest& request, const runtime::HttpReply& reply, BucketRules& rules
    ) const = 0;

    [[nodiscard]] virtual runtime::HttpCall sign(
        BucketRequest request, const Credentials& credentials, WallTime now
    ) const = 0;
    // Returns whether the response sends the request elsewhere, so that it is worth repeating.
    [[nodiscard]] virtual bool redirect(
        BucketRequest& /*request*/,
        const runtime::HttpCall& /*sent*/,
        const runtime::HttpReply& /*reply*/
    ) {
        return false;
    }
};

// kBadConfig says what is wrong with `access`.
[[nodiscard]] Result<std::unique_ptr<BucketProtocol>> protocol_for(const StoreAccess& access);
[[nodiscard]] Result<std::unique_ptr<BucketProtocol>> s3_protocol(
    const StoreAccess& access, BucketName name
);
[[nodiscard]] Result<std::unique_ptr<BucketProtocol>> gcs_protocol(
    const StoreAccess& access, BucketName name
);
[[nodiscard]] Result<std::unique_ptr<BucketProtocol>> azure_protocol(
    const StoreAccess& access, BucketName name
);

// Cheaper classes bill a minimum size for each object, so smaller ones get the bucket's default.
inline constexpr std::size_t kLeastBytesForStorageClass = 128U << 10U;
// Without a slash at the end of its path.
[[nodiscard]] Result<Url> endpoint_of(const StoreAccess& access, const std::string& fallback);
[[nodiscard]] bool is_plain_name(std::string_view name);

struct ServerError {
    std::string code;  // empty: the body is no error document
    std::string text;  // "HTTP 403 AccessDenied: ..."
};
[[nodiscard]] ServerError server_error_in(const runtime::HttpReply& reply);
// Whether a store or an issuer of credentials is throttling, or has failed for the moment.
[[nodiscard]] bool asks_to_retry(int status, std::string_view code);
[[nodiscard]] bool says_credentials_expired(const runtime::HttpReply& reply);
// What a response that is no success means, and what to do about it. kBusy: retry.
// kCorrupt: the object is archived.
[[nodiscard]] Error bucket_error_of(const runtime::HttpReply& reply, bool is_upload);

}  // namespace sealane::store
