// Azure Blob Storage, with an account key (Shared Key), a SAS token or an access token.

#include "common/base/base64.hpp"
#include "common/base/text.hpp"
#include "common/store/bucket_protocol.hpp"

namespace sealane::store {
namespace {

// The first version with the access tier Cold.
constexpr std::string_view kAzureApiVersion = "2021-12-02";

class AzureProtocol final : public BucketProtocol {
 public:
    AzureProtocol(std::string tier, BucketName name, Url url)
        : tier_(std::move(tier)), name_(std::move(name)), url_(std::move(url)) {}

    BucketRequest create(const std::string& key, const BufferSlice& bytes) const override {
        BucketRequest request{
            "PUT",
            "/" + path_encoded(key),
            {},
            {{"if-none-match", "*"},
             {"x-ms-blob-type", "BlockBlob"},
             {"content-type", "application/octet-stream"}},
            bytes
        };
        if (std::string md5 = md5_base64(bytes.text()); !md5.empty())
            request.headers["content-md5"] = std::move(md5);
        if (!tier_.empty() && bytes.size() >= kLeastBytesForStorageClass)
            request.headers["x-ms-access-tier"] = tier_;
        return request;
    }

    BucketRequest read(const StoredObject& object) const override {
        BucketRequest request{"GET", "/" + path_encoded(object.key)};
        if (!object.version.empty()) request.query["versionid"] = object.version;
        return request;
    }

    // The current version cannot be deleted by its id. Deleting the blob makes it an older one.
    std::vector<BucketRequest> remove(const StoredObject& object) const override {
        std::vector<BucketRequest> requests{read({object.key})};
        if (!object.version.empty()) requests.push_back(read(object));
        for (BucketRequest& request : requests) request.method = "DELETE";
        return requests;
    }

    BucketRequest list(const std::string& prefix, bool with_versions) const override {
        BucketRequest request{"GET", "", {{"restype", "container"}, {"comp", "list"}}};
        if (!prefix.empty()) request.query["prefix"] = prefix;
        if (with_versions) request.query["include"] = "versions";
        return request;
    }

    Result<ListingPage> parse_listing(std::string_view body) const override {
        const pugi::xml_document document = parse_xml(body);
        const pugi::xml_node root = document.child("EnumerationResults");
        if (root.empty()) return fail(ErrorCode::kMalformed, "the listing is incomplete");
        ListingPage page;
        for (const pugi::xml_node blob : root.child("Blobs").children("Blob"))
            page.objects.push_back(
                {blob.child_value("Name"),
                 blob.child_value("VersionId"),
                 blob.child("Properties").child("Content-Length").text().as_ullong()}
            );
        if (*root.child_value("NextMarker") != 0)
            page.next["marker"] = root.child_value("NextMarker");
        return page;
    }

    std::map<std::string, BucketRequest> rule_requests() const override {
        return {{"immutability policy", {"GET", "", {{"restype", "container"}}}}};
    }

    Status add_rules(
        const BucketRequest& /*request*/, const runtime::HttpReply& reply, BucketRules& rules
    ) const override {
        if (reply.header("x-ms-has-immutability-policy") != "true" &&
            reply.header("x-ms-immutable-storage-with-versioning-enabled") != "true")
            rules.lock = BucketRules::Lock{};
        rules.unknown.emplace_back(
            "Azure's storage API shows neither lifecycle rules nor the period of an immutability "
            "policy; check them yourself"
        );
        return {};
    }

    runtime::HttpCall sign(BucketRequest request, const Credentials& credentials, WallTime now)
        const override {
        const Url url{
            url_.scheme,
            url_.host,
            concat(url_.path, "/", name_.bucket, request.path),
            request.query
        };
        request.headers["x-ms-date"] = http_time(now);
        request.headers["x-ms-version"] = kAzureApiVersion;
        if (!credentials.sas.empty())
            return {
                std::move(request.method),
                concat(url.text(), url.query.empty() ? "?" : "&", credentials.sas),
                std::move(request.headers),
                std::move(request.body)
            };
        std::string authorization =
            credentials.token.empty()
                ? concat(
                      "SharedKey ",
                      name_.account,
                      ":",
                      base64(hmac_sha256(credentials.secret, text_to_sign(request, url)))
                  )
                : "Bearer " + credentials.token;
        request.headers["authorization"] = std::move(authorization);
        return {
            std::move(request.method),
            url.text(),
            std::move(request.headers),
            std::move(request.body)
        };
    }

 private:
    [[nodiscard]] std::string text_to_sign(const BucketRequest& request, const Url& url) const {
        runtime::HttpHeaders headers = request.headers;
        if (!request.body.empty()) headers["content-length"] = std::to_string(request.body.size());
        std::string text = request.method + "\n";
        for (const char* const name :
             {"content-encoding",
              "content-language",
              "content-length",
              "content-md5",
              "content-type",
              "date",
              "if-modified-since",
              "if-match",
              "if-none-match",
              "if-unmodified-since",
              "range"})
            text += headers[name] + "\n";
        for (const auto& [name, value] : headers)
            if (name.starts_with("x-ms-")) text += concat(name, ":", value, "\n");
        text += concat("/", name_.account, url.path);
        for (const auto& [name, value] : url.query) text += concat("\n", name, ":", value);
        return text;
    }

    std::string tier_;
    BucketName name_;
    Url url_;
};

}  // namespace

Result<std::unique_ptr<BucketProtocol>> azure_protocol(const StoreAccess& access, BucketName name) {
    SEALANE_TRY(Url url, endpoint_of(access, "https://" + name.account + ".blob.core.windows.net"));
    return std::make_unique<AzureProtocol>(access.storage_class, std::move(name), std::move(url));
}

}  // namespace sealane::store
