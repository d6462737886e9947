#pragma once
// The texts of the S3 protocol: addresses, credentials, signed requests (Signature Version 4) and
// XML responses. Nothing here does I/O.

#include "common/store/store.hpp"

#include <map>
#include <string>
#include <vector>

namespace sealane::store {

struct S3Address {
    runtime::Endpoint server;
    bool uses_tls = true;
    std::string host;  // the Host header
    std::string region;
    std::string bucket;
    std::string bucket_path;  // "/BUCKET" with path addressing, else empty
    std::string prefix;       // of all keys: empty, or it ends with a slash
};
// kBadConfig says what is wrong.
[[nodiscard]] Result<S3Address> s3_address_of(const StoreAccess& access);

struct S3Credentials {
    std::string access_key;
    std::string secret_key;
    std::string session_token = {};
};
// Reads one profile in the form of AWS's credentials file. Errors quote nothing from it.
[[nodiscard]] Result<S3Credentials> parse_s3_credentials(std::string_view text);

struct S3Request {
    std::string method;
    std::string path;  // not encoded
    std::map<std::string, std::string> query = {};
    std::map<std::string, std::string> headers = {};  // names in lower case
    BufferSlice body = {};
};
// Adds the digests of the body as headers. It reads the whole body.
void add_body_digests(S3Request& request);
// The request line and the headers, with the signature. add_body_digests() must have run.
[[nodiscard]] std::string signed_head(
    S3Request request, const S3Address& address, const S3Credentials& credentials, WallTime now
);

// The text of the first element of that name, with entities resolved. Empty if there is none.
[[nodiscard]] std::string xml_element_text(std::string_view xml, std::string_view name);

// One page of ListObjectVersions or ListObjectsV2.
struct S3Listing {
    std::vector<StoredObject> objects;  // as sent: of one key, the newest version is the first
    // The query parameters for the next page. Empty after the last page.
    std::map<std::string, std::string> next;
};
// kMalformed: the document is cut short or is no listing.
[[nodiscard]] Result<S3Listing> parse_s3_listing(std::string_view xml);

// What a response with this status and body means, and what to do about it. kBusy: retry.
[[nodiscard]] Error s3_error_of(int status, std::string_view body);

}  // namespace sealane::store
