#pragma once
// The credentials of a bucket, and the responses that hold them. No I/O, and no error
// quotes a secret.

#include "common/base/result.hpp"
#include "common/config/backup_settings.hpp"

#include <string>

namespace sealane::store {

struct Credentials {
    std::string id = {};      // AWS: the access key
    std::string secret = {};  // AWS: the secret key; Azure: the account key
    std::string token = {};   // AWS: the session token; otherwise an OAuth access token
    std::string sas = {};     // Azure: a shared access signature, as an encoded query
};

struct TemporaryCredentials {
    Credentials credentials;
    Duration lifetime{};
};
// Reads the response of AWS's STS, of its agents for pods and instances, of an OAuth server, or
// of Google's generateAccessToken.
[[nodiscard]] Result<TemporaryCredentials> parse_issued_credentials(
    std::string_view body, WallTime now
);

}  // namespace sealane::store
