// Amazon S3 and compatible servers, with Signature Version 4.

#include "common/store/s3_protocol.hpp"

#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/identity/sha256.hpp"

#include <algorithm>
#include <array>

namespace sealane::store {
namespace {

constexpr auto kAwsPartitions = std::to_array<AwsPartition>({
    {"cn-", "aws-cn", "amazonaws.com.cn"},
    {"us-gov-", "aws-us-gov", "amazonaws.com"},
    {"eusc-", "aws-eusc", "amazonaws.eu"},
    {"us-iso-", "aws-iso", "c2s.ic.gov"},
    {"us-isob-", "aws-iso-b", "sc2s.sgov.gov"},
    {"eu-isoe-", "aws-iso-e", "cloud.adc-e.uk"},
    {"us-isof-", "aws-iso-f", "csp.hci.ic.gov"},
    {"", "aws", "amazonaws.com"},
});

Result<Url> s3_bucket_url(
    const StoreAccess& access, const std::string& bucket, const std::string& region
) {
    const auto bad = [](std::string_view value, std::string_view what) {
        return fail(ErrorCode::kBadConfig, concat("'", value, "' ", what));
    };
    if (!is_plain_name(region)) return bad(region, "is not a region");
    const std::string domain = concat(".", aws_partition_of(region).domain);
    SEALANE_TRY(Url url, endpoint_of(access, "https://s3." + region + domain));
    if (!url.path.empty())
        return bad(access.endpoint, "is not an endpoint; write https://HOST[:PORT]");
    if (!access.addressing.empty() && access.addressing != "host" && access.addressing != "path")
        return bad(access.addressing, "is not an addressing style; write host or path");
    // AWS's wildcard certificate does not cover a bucket name with dots.
    const bool suits_host_style = url.host.ends_with(domain) && !bucket.contains('.');
    if (access.addressing.empty() ? suits_host_style : access.addressing == "host")
        url.host = bucket + "." + url.host;
    else
        url.path = "/" + bucket;
    return url;
}

// Empty if the filter selects no object of a backup. Both of its bounds are exclusive.
std::optional<BucketRules::Expiry::Sizes> sizes_selected_by(pugi::xml_node filter) {
    constexpr std::uint64_t kSmallestEnvelope = 68;
    constexpr std::uint64_t kLargestUsualObject = 64U << 20U;
    const std::uint64_t above = filter.child("ObjectSizeGreaterThan").text().as_ullong();
    std::uint64_t below = filter.child("ObjectSizeLessThan").text().as_ullong();
    if (below == 0) below = UINT64_MAX;
    if (above >= kLargestObjectRead || below <= kSmallestEnvelope) return std::nullopt;
    using enum BucketRules::Expiry::Sizes;
    if (above >= kLargestUsualObject) return kHuge;
    return above < kSmallestEnvelope && below > kLargestObjectRead ? kAll : kSome;
}

std::vector<BucketRules::Expiry> s3_lifecycle(pugi::xml_node document, const BucketName& name) {
    std::vector<BucketRules::Expiry> found;
    for (const pugi::xml_node rule : document.children("Rule")) {
        pugi::xml_node filter = rule.child("Filter");
        if (!filter.child("And").empty()) filter = filter.child("And");
        const auto sizes = sizes_selected_by(filter);
        // The backup's objects have no tags.
        if (!sizes || std::string_view(rule.child_value("Status")) != "Enabled" ||
            !filter.child("Tag").child("Key").text().empty() ||
            !name.is_covered_by(concat(rule.child_value("Prefix"), filter.child_value("Prefix"))))
            continue;
        for (const pugi::xml_node action : rule.children()) {
            const std::string_view kind = action.name();
            const std::string_view storage_class = action.child_value("StorageClass");
            const bool archives = kind == "Transition" &&
                                  (storage_class == "GLACIER" || storage_class == "DEEP_ARCHIVE");
            if (!archives && kind != "Expiration") continue;
            if (const pugi::xml_node days = action.child("Days"))
                found.push_back({rule.child_value("ID"), days.text().as_int(), archives, *sizes});
            else if (!action.child("Date").empty())
                found.push_back({rule.child_value("ID"), std::nullopt, archives, *sizes});
        }
    }
    return found;
}

class S3Protocol final : public BucketProtocol {
 public:
    S3Protocol(StoreAccess access, BucketName name, Url url)
        : access_(std::move(access)),
          name_(std::move(name)),
          url_(std::move(url)),
          region_(access_.region) {}

    BucketRequest create(const std::string& key, const BufferSlice& bytes) const override {
        BucketRequest request{"PUT", "/" + path_encoded(key), {}, {{"if-none-match", "*"}}, bytes};
        request.headers["x-amz-content-sha256"] = identity::sha256_hex(bytes.text());
        // A bucket with Object Lock refuses uploads without it.
        if (std::string md5 = md5_base64(bytes.text()); !md5.empty())
            request.headers["content-md5"] = std::move(md5);
        if (!access_.kms_key.empty()) {
            request.headers["x-amz-server-side-encryption"] = "aws:kms";
            request.headers["x-amz-server-side-encryption-aws-kms-key-id"] = access_.kms_key;
        }
        if (!access_.sse.empty()) request.headers["x-amz-server-side-encryption"] = access_.sse;
        if (!access_.storage_class.empty() && bytes.size() >= kLeastBytesForStorageClass)
            request.headers["x-amz-storage-class"] = access_.storage_class;
        return request;
    }

    BucketRequest read(const StoredObject& object) const override {
        BucketRequest request{"GET", "/" + path_encoded(object.key)};
        if (!object.version.empty()) request.query["versionId"] = object.version;
        return request;
    }

    std::vector<BucketRequest> remove(const StoredObject& object) const override {
        BucketRequest request = read(object);
        request.method = "DELETE";
        return {std::move(request)};
    }

    BucketRequest list(const std::string& prefix, bool with_versions) const override {
        if (with_versions) return {"GET", "/", {{"prefix", prefix}, {"versions", ""}}};
        return {"GET", "/", {{"prefix", prefix}, {"list-type", "2"}}};
    }

    Result<ListingPage> parse_listing(std::string_view body) const override {
        const pugi::xml_document document = parse_xml(body);
        const pugi::xml_node root = document.document_element();
        const std::string_view kind = root.name();
        ListingPage page;
        for (const pugi::xml_node entry : root.children()) {
            const std::string_view name = entry.name();
            if (name == "Version" || name == "DeleteMarker" || name == "Contents")
                page.objects.push_back(
                    {entry.child_value("Key"),
                     entry.child_value("VersionId"),
                     entry.child("Size").text().as_ullong(),
                     name == "DeleteMarker"}
                );
        }
        const bool is_truncated = root.child("IsTruncated").text().as_bool();
        for (const auto& [element, parameter] :
             {std::pair{"NextKeyMarker", "key-marker"},
              std::pair{"NextVersionIdMarker", "version-id-marker"},
              std::pair{"NextContinuationToken", "continuation-token"}})
            if (is_truncated && *root.child_value(element) != 0)
                page.next[parameter] = root.child_value(element);
        if ((kind != "ListVersionsResult" && kind != "ListBucketResult") ||
            (is_truncated && page.next.empty()))
            return fail(ErrorCode::kMalformed, "the listing is incomplete");
        return page;
    }

    std::map<std::string, BucketRequest> rule_requests() const override {
        return {
            {"lifecycle rules", {"GET", "/", {{"lifecycle", ""}}}},
            {"Object Lock configuration", {"GET", "/", {{"object-lock", ""}}}}
        };
    }

    Status add_rules(
        const BucketRequest& request, const runtime::HttpReply& reply, BucketRules& rules
    ) const override {
        const bool is_lifecycle = request.query.contains("lifecycle");
        const pugi::xml_document document = parse_xml(reply.body.text());
        const pugi::xml_node root =
            document.child(is_lifecycle ? "LifecycleConfiguration" : "ObjectLockConfiguration");
        if (root.empty() && reply.status != 404)
            return fail(ErrorCode::kMalformed, "the response is another document");
        if (is_lifecycle) {
            rules.lifecycle = s3_lifecycle(root, name_);
            return {};
        }
        const pugi::xml_node retention = root.child("Rule").child("DefaultRetention");
        rules.lock = BucketRules::Lock{
            retention.child("Days").text().as_int() +
                std::int64_t{365} * retention.child("Years").text().as_int(),
            std::string_view(retention.child_value("Mode")) != "COMPLIANCE"
        };
        return {};
    }

    runtime::HttpCall sign(BucketRequest request, const Credentials& credentials, WallTime now)
        const override {
        Url url =
            request.redirected_to.value_or(Url{url_.scheme, url_.host, url_.path + request.path});
        url.query = request.query;
        request.headers.try_emplace("x-amz-content-sha256", identity::sha256_hex(""));
        return aws_signed(std::move(request), url, region_ + "/s3", credentials, now);
    }

    // The signature covers the region and the host, so libcurl cannot follow these by itself.
    bool redirect(
        BucketRequest& request, const runtime::HttpCall& sent, const runtime::HttpReply& reply
    ) override {
        if (reply.status / 100 != 3 && reply.status != 400) return false;
        std::string region = reply.header("x-amz-bucket-region");
        if (region.empty())
            region = parse_xml(reply.body.text()).child("Error").child_value("Region");
        if (auto url = s3_bucket_url(access_, name_.bucket, region);
            url && !sent.headers.at("authorization").contains("/" + region + "/s3/")) {
            url_ = *std::move(url);
            region_ = std::move(region);
            return true;
        }
        auto location = Url::parse(reply.header("location"));
        if ((reply.status != 307 && reply.status != 308) || !location ||
            (location->scheme == "http" && url_.scheme == "https"))
            return false;
        request.redirected_to = *std::move(location);
        return true;
    }

 private:
    const StoreAccess access_;
    const BucketName name_;
    Url url_;
    std::string region_;
};

}  // namespace

std::string aws_signature(
    const Credentials& credentials,
    const std::string& time,
    const std::string& scope,
    const std::string& canonical_request
) {
    std::string key = "AWS4" + credentials.secret;
    for (const std::string& part : words_of(scope, '/')) key = hmac_sha256(key, part);
    const std::string signature = hmac_sha256(
        key,
        concat(
            "AWS4-HMAC-SHA256\n", time, "\n", scope, "\n", identity::sha256_hex(canonical_request)
        )
    );
    return identity::hex_of(
        {reinterpret_cast<const unsigned char*>(signature.data()), signature.size()}
    );
}

runtime::HttpCall aws_signed(
    BucketRequest request,
    const Url& url,
    const std::string& region_and_service,
    const Credentials& credentials,
    WallTime now
) {
    const std::string time = compact_time(now);
    runtime::HttpHeaders& headers = request.headers;
    headers["host"] = url.host;
    headers["x-amz-date"] = time;
    if (!credentials.token.empty()) headers["x-amz-security-token"] = credentials.token;
    std::string names;
    std::string canonical =
        concat(request.method, "\n", url.path, "\n", query_text(url.query), "\n");
    for (const auto& [name, value] : headers) {
        names += concat(names.empty() ? "" : ";", name);
        canonical += concat(name, ":", value, "\n");
    }
    const auto hash = headers.find("x-amz-content-sha256");
    canonical += concat(
        "\n",
        names,
        "\n",
        hash == headers.end() ? identity::sha256_hex(request.body.text()) : hash->second
    );

    const std::string scope = concat(time.substr(0, 8), "/", region_and_service, "/aws4_request");
    headers["authorization"] = concat(
        "AWS4-HMAC-SHA256 Credential=",
        credentials.id,
        "/",
        scope,
        ", SignedHeaders=",
        names,
        ", Signature=",
        aws_signature(credentials, time, scope, canonical)
    );
    return {std::move(request.method), url.text(), std::move(headers), std::move(request.body)};
}

AwsPartition aws_partition_of(std::string_view region) {
    return *std::ranges::find_if(kAwsPartitions, [region](const AwsPartition& one) {
        return region.starts_with(one.region_prefix);
    });
}

Result<std::unique_ptr<BucketProtocol>> s3_protocol(const StoreAccess& access, BucketName name) {
    SEALANE_TRY(Url url, s3_bucket_url(access, name.bucket, access.region));
    return std::make_unique<S3Protocol>(access, std::move(name), std::move(url));
}

}  // namespace sealane::store
