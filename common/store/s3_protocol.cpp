#include "common/store/s3_protocol.hpp"

#include "common/base/base64.hpp"
#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/config/scalar.hpp"
#include "common/identity/sha256.hpp"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <algorithm>
#include <array>
#include <ctime>

namespace sealane::store {
namespace {

constexpr std::string_view kCredentialsByteOrderMark = "\xEF\xBB\xBF";

bool is_unreserved(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '_' || c == '.' || c == '~';
}

std::string uri_encoded(std::string_view text, bool keeps_slashes) {
    constexpr std::string_view kDigits = "0123456789ABCDEF";
    std::string out;
    for (const char c : text) {
        const auto byte = static_cast<unsigned char>(c);
        if (is_unreserved(c) || (keeps_slashes && c == '/'))
            out += c;
        else
            out += {'%', kDigits[byte >> 4U], kDigits[byte & 15U]};
    }
    return out;
}

std::span<const unsigned char> unsigned_bytes(std::string_view text) {
    return {reinterpret_cast<const unsigned char*>(text.data()), text.size()};
}

std::string hmac_sha256(std::string_view key, std::string_view text) {
    std::string mac(32, '\0');
    const auto* const done = HMAC(
        EVP_sha256(),
        key.data(),
        static_cast<int>(key.size()),
        unsigned_bytes(text).data(),
        text.size(),
        reinterpret_cast<unsigned char*>(mac.data()),
        nullptr
    );
    SEALANE_ASSERT(done != nullptr);
    return mac;
}

// "20270301T095900Z"
std::string amz_time(WallTime now) {
    const std::time_t seconds = now.ms / 1000;
    std::tm parts{};
    gmtime_r(&seconds, &parts);
    std::array<char, 32> text{};
    return {text.data(), std::strftime(text.data(), text.size(), "%Y%m%dT%H%M%SZ", &parts)};
}

std::unexpected<Error> bad_s3_setting(std::string_view value, std::string_view what) {
    return fail(ErrorCode::kBadConfig, concat("'", value, "' ", what));
}

Status read_s3_endpoint(const std::string& endpoint, S3Address& address) {
    address.uses_tls = endpoint.starts_with("https://");
    std::string_view host = endpoint;
    if (!address.uses_tls && !host.starts_with("http://"))
        return bad_s3_setting(endpoint, "is not an endpoint; write https://HOST[:PORT]");
    host.remove_prefix(host.find("//") + 2);
    if (host.ends_with('/')) host.remove_suffix(1);
    const bool has_port = host.contains(':') && !host.ends_with(']');
    const auto server = config::parse_host_port(concat(
        host,
        has_port           ? ""
        : address.uses_tls ? ":443"
                           : ":80"
    ));
    const auto is_legal = [](char c) {
        return is_unreserved(c) || c == ':' || c == '[' || c == ']';
    };
    if (!server || !std::ranges::all_of(host, is_legal))
        return bad_s3_setting(endpoint, "is not an endpoint; write https://HOST[:PORT]");
    address.server = {server->host, server->port, ""};
    address.host = host;
    return {};
}

// Takes the content of the element that begins at `at`, and moves `at` behind the element.
std::optional<std::string_view> xml_content_at(
    std::string_view xml, std::string_view name, std::size_t& at
) {
    const std::size_t begin = at + name.size() + 2;
    const std::size_t end = xml.find(concat("</", name, ">"), begin);
    if (end == std::string_view::npos) return std::nullopt;
    at = end + name.size() + 3;
    return xml.substr(begin, end - begin);
}

}  // namespace

Result<S3Address> s3_address_of(const StoreAccess& access) {
    S3Address address;
    const std::vector<std::string> parts = words_of(std::string_view(access.url).substr(5), '/');
    const auto is_name = [](const std::string& part) {
        return !part.empty() && !part.starts_with('.') && std::ranges::all_of(part, is_unreserved);
    };
    if (parts.empty() || !std::ranges::all_of(parts, is_name))
        return bad_s3_setting(
            access.url, "is not s3://BUCKET/PREFIX with letters, digits, '-', '_', '.' and '/'"
        );
    if (!is_name(access.region)) return bad_s3_setting(access.region, "is not a region");
    address.region = access.region;
    address.bucket = parts.front();
    for (std::size_t i = 1; i < parts.size(); ++i) address.prefix += parts[i] + "/";
    SEALANE_CHECK(read_s3_endpoint(
        access.endpoint.empty() ? "https://s3." + access.region + ".amazonaws.com"
                                : access.endpoint,
        address
    ));
    if (!access.addressing.empty() && access.addressing != "host" && access.addressing != "path")
        return bad_s3_setting(access.addressing, "is not an addressing style; write host or path");
    // AWS's wildcard certificate does not cover a bucket name with dots.
    const bool suits_host_style =
        address.server.host.ends_with(".amazonaws.com") && !address.bucket.contains('.');
    if (access.addressing.empty() ? suits_host_style : access.addressing == "host") {
        address.host = address.bucket + "." + address.host;
        address.server.host = address.bucket + "." + address.server.host;
    } else {
        address.bucket_path = "/" + address.bucket;
    }
    return address;
}

Result<S3Credentials> parse_s3_credentials(std::string_view text) {
    S3Credentials credentials;
    if (text.starts_with(kCredentialsByteOrderMark))
        text.remove_prefix(kCredentialsByteOrderMark.size());
    for (const std::string& line : words_of(text, '\n')) {
        const std::size_t equals = line.find('=');
        if (equals == std::string::npos) continue;
        // The lines may also be those of a shell: export AWS_ACCESS_KEY_ID="..."
        std::string name(trimmed(std::string_view(line).substr(0, equals)));
        if (name.starts_with("export ")) name = name.substr(name.rfind(' ') + 1);
        for (char& c : name)
            if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
        std::string* const value = name == "aws_access_key_id"       ? &credentials.access_key
                                   : name == "aws_secret_access_key" ? &credentials.secret_key
                                   : name == "aws_session_token"     ? &credentials.session_token
                                                                     : nullptr;
        if (value == nullptr) continue;
        if (!value->empty())
            return fail(ErrorCode::kBadConfig, concat(name, " is set twice; keep one profile"));
        *value = trimmed(std::string_view(line).substr(equals + 1));
        if (value->size() > 1 && value->front() == value->back() &&
            (value->front() == '"' || value->front() == '\''))
            *value = value->substr(1, value->size() - 2);
        if (std::ranges::any_of(*value, [](char c) { return c <= ' ' || c > '~'; }))
            return fail(ErrorCode::kBadConfig, concat(name, " has a blank or a control character"));
    }
    if (credentials.access_key.empty() || credentials.secret_key.empty())
        return fail(
            ErrorCode::kBadConfig,
            "expected the lines aws_access_key_id = ... and aws_secret_access_key = ..."
        );
    return credentials;
}

void add_body_digests(S3Request& request) {
    request.headers["x-amz-content-sha256"] = identity::sha256_hex(request.body.text());
    if (request.method != "PUT") return;
    // A bucket with Object Lock refuses uploads without it.
    std::string md5(16, '\0');
    auto* const out = reinterpret_cast<unsigned char*>(md5.data());
    if (EVP_Digest(request.body.data(), request.body.size(), out, nullptr, EVP_md5(), nullptr) == 1)
        request.headers["content-md5"] = base64(md5);
}

std::string signed_head(
    S3Request request, const S3Address& address, const S3Credentials& credentials, WallTime now
) {
    const std::string time = amz_time(now);
    request.headers["host"] = address.host;
    request.headers["x-amz-date"] = time;
    if (!credentials.session_token.empty())
        request.headers["x-amz-security-token"] = credentials.session_token;
    const std::string path = uri_encoded(request.path, true);
    std::string query;
    for (const auto& [name, value] : request.query)
        query += concat(query.empty() ? "" : "&", name, "=", uri_encoded(value, false));
    std::string names;
    std::string canonical = concat(request.method, "\n", path, "\n", query, "\n");
    std::string head =
        concat(request.method, " ", path, query.empty() ? "" : "?", query, " HTTP/1.1\r\n");
    for (const auto& [name, value] : request.headers) {
        names += concat(names.empty() ? "" : ";", name);
        canonical += concat(name, ":", value, "\n");
        head += concat(name, ": ", value, "\r\n");
    }
    canonical += concat("\n", names, "\n", request.headers.at("x-amz-content-sha256"));

    const std::string scope = concat(time.substr(0, 8), "/", address.region, "/s3/aws4_request");
    std::string key = "AWS4" + credentials.secret_key;
    for (const std::string& part : words_of(scope, '/')) key = hmac_sha256(key, part);
    const std::string signature = hmac_sha256(
        key, concat("AWS4-HMAC-SHA256\n", time, "\n", scope, "\n", identity::sha256_hex(canonical))
    );
    head +=
        concat("authorization: AWS4-HMAC-SHA256 Credential=", credentials.access_key, "/", scope);
    head += concat(", SignedHeaders=", names, ", Signature=");
    head += identity::hex_of(unsigned_bytes(signature)) + "\r\n";
    if (request.method == "PUT") head += concat("content-length: ", request.body.size(), "\r\n");
    return head + "\r\n";
}

std::string xml_element_text(std::string_view xml, std::string_view name) {
    constexpr std::array<std::pair<std::string_view, char>, 7> kEntities{
        {{"&amp;", '&'},
         {"&lt;", '<'},
         {"&gt;", '>'},
         {"&quot;", '"'},
         {"&#34;", '"'},
         {"&apos;", '\''},
         {"&#39;", '\''}}
    };
    std::size_t at = xml.find(concat("<", name, ">"));
    if (at == std::string_view::npos) return {};
    std::string_view rest = xml_content_at(xml, name, at).value_or("");
    std::string text;
    while (!rest.empty()) {
        const auto* const entity = std::ranges::find_if(kEntities, [rest](const auto& one) {
            return rest.starts_with(one.first);
        });
        text += entity == kEntities.end() ? rest.front() : entity->second;
        rest.remove_prefix(entity == kEntities.end() ? 1 : entity->first.size());
    }
    return text;
}

Result<S3Listing> parse_s3_listing(std::string_view xml) {
    const auto malformed = [] { return fail(ErrorCode::kMalformed, "the listing is incomplete"); };
    const std::string_view whole = trimmed(xml);
    if (!whole.ends_with("</ListVersionsResult>") && !whole.ends_with("</ListBucketResult>"))
        return malformed();
    S3Listing listing;
    for (std::size_t at = xml.find('<'); at != std::string_view::npos; at = xml.find('<', at)) {
        std::string_view name;
        for (const std::string_view tag : {"<Version>", "<DeleteMarker>", "<Contents>"})
            if (xml.substr(at).starts_with(tag)) name = tag.substr(1, tag.size() - 2);
        if (name.empty()) {
            ++at;
            continue;
        }
        const auto entry = xml_content_at(xml, name, at);
        if (!entry) return malformed();
        const std::int64_t size = config::parse_int(xml_element_text(*entry, "Size")).value_or(0);
        listing.objects.push_back(
            {xml_element_text(*entry, "Key"),
             xml_element_text(*entry, "VersionId"),
             static_cast<std::uint64_t>(std::max<std::int64_t>(size, 0)),
             name == "DeleteMarker"}
        );
    }
    if (xml_element_text(xml, "IsTruncated") != "true") return listing;
    for (const auto& [element, parameter] :
         {std::pair{"NextKeyMarker", "key-marker"},
          std::pair{"NextVersionIdMarker", "version-id-marker"},
          std::pair{"NextContinuationToken", "continuation-token"}})
        if (std::string value = xml_element_text(xml, element); !value.empty())
            listing.next[parameter] = std::move(value);
    if (listing.next.empty()) return malformed();
    return listing;
}

Error s3_error_of(int status, std::string_view body) {
    const std::string code = xml_element_text(body, "Code").substr(0, 100);
    const std::string message = xml_element_text(body, "Message").substr(0, 300);
    const std::string said = concat(
        "HTTP ", status, code.empty() ? "" : " ", code, message.empty() ? "" : ": ", message
    );
    if (code == "RequestTimeTooSkewed")
        return {ErrorCode::kInvalidTimestamp, said + " (correct this host's clock)"};
    if (code == "ExpiredToken" || code == "TokenRefreshRequired")
        return {ErrorCode::kPermissionDenied, said + " (renew the credentials file)"};
    if (code == "NoSuchBucket") return {ErrorCode::kBadConfig, said + " (create the bucket)"};
    if (status / 100 == 3 || code == "AuthorizationHeaderMalformed")
        return {ErrorCode::kBadConfig, said + " (check the store's region and endpoint)"};
    if (status == 507 || code.contains("Quota") || code.contains("StorageFull"))
        return {ErrorCode::kNoSpace, said + " (the store is full)"};
    if (status == 401 || status == 403)
        return {ErrorCode::kPermissionDenied, said + " (check the credentials and their policy)"};
    if (status == 404) return {ErrorCode::kNotFound, said};
    if (status == 412) return {ErrorCode::kAlreadyExists, said};
    if (status == 501) return {ErrorCode::kUnsupported, said};
    const bool is_transient = status >= 500 || status == 408 || status == 409 || status == 429 ||
                              code == "RequestTimeout";
    return {is_transient ? ErrorCode::kBusy : ErrorCode::kIo, said};
}

}  // namespace sealane::store
