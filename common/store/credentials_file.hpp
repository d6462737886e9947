#pragma once
// What a store's credentials file says: either the credentials, or how to get them. No error quotes
// a secret.

#include "common/store/credentials.hpp"
#include "common/store/web_formats.hpp"

#include <variant>

namespace sealane::store {

// The keys in AWS_ACCESS_KEY_ID and its companions.
struct AwsEnvironment {};

struct AwsWebIdentity {
    config::StoreAuth auth;
    std::string session_name = {};  // empty: the default
};

struct AwsRoleChain {
    std::variant<Credentials, config::StoreAuth, AwsWebIdentity, AwsEnvironment> source;
    std::vector<QueryParameters> roles;  // the parameters of each AssumeRole, in order
    std::string sts_endpoint;            // empty: the default
};

struct AzureClientSecret {
    config::StoreAuth application;
    std::string secret;
};

enum class GoogleGrant : std::uint8_t { kServiceAccount, kUser, kWorkforceUser, kFederation };
struct GoogleAccount {
    GoogleGrant grant = GoogleGrant::kServiceAccount;
    boost::json::value source;      // the part of the file that the grant needs
    std::string impersonation_url;  // empty: the grant's own token is used
    boost::json::array delegates;
};

using CredentialsFile = std::variant<Credentials, AwsRoleChain, AzureClientSecret, GoogleAccount>;

// ops/docs/reference/topology-file.md lists the forms. AWS_PROFILE selects among AWS's profiles.
[[nodiscard]] Result<CredentialsFile> parse_credentials(
    const config::StoreAccess& store, std::string_view text
);

}  // namespace sealane::store
