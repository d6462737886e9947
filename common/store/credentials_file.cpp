#include "common/store/credentials_file.hpp"

#include "common/base/base64.hpp"
#include "common/base/text.hpp"
#include "common/base/words.hpp"

#include <algorithm>
#include <cstdlib>
#include <set>

namespace sealane::store {
namespace {

// The values of NAME = VALUE lines, by their names in lower case.
using Assignments = std::multimap<std::string, std::string>;
using AwsProfiles = std::map<std::string, Assignments>;

// The line may also be that of a shell: export AWS_ACCESS_KEY_ID="..."
void add_assignment(Assignments& all, std::string_view line) {
    const std::size_t equals = line.find('=');
    if (equals == std::string_view::npos) return;
    std::string name(trimmed(line.substr(0, equals)));
    if (name.starts_with("export ")) name = name.substr(name.rfind(' ') + 1);
    name = lower_ascii(name);
    std::string_view value = trimmed(line.substr(equals + 1));
    // The quotes may be those around a whole connection string.
    if (value.ends_with('"') || value.ends_with('\'')) {
        const bool is_enclosed = value.size() > 1 && value.front() == value.back();
        if (is_enclosed) value.remove_prefix(1);
        if (is_enclosed || name == "accountkey" || name == "sharedaccesssignature")
            value.remove_suffix(1);
    }
    if (!value.empty()) all.emplace(std::move(name), value);
}

Status read_assignments(const Assignments& all, const std::map<std::string, std::string*>& wanted) {
    for (const auto& [name, value] : all) {
        if (!wanted.contains(name)) continue;
        if (!wanted.at(name)->empty())
            return fail(ErrorCode::kBadConfig, name + " is set twice; keep one");
        if (std::ranges::any_of(value, [](char c) { return c <= ' ' || c > '~'; }))
            return fail(ErrorCode::kBadConfig, name + " has a blank or a control character");
        *wanted.at(name) = value;
    }
    return {};
}

// Leaves out the profiles that have neither keys nor a role.
AwsProfiles aws_profiles_in(std::string_view text) {
    AwsProfiles profiles;
    std::string name = "default";
    for (const std::string& line : words_of(text, '\n')) {
        if (!line.starts_with('[')) {
            add_assignment(profiles[name], line);
            continue;
        }
        const std::vector<std::string> words = words_of(line.substr(1, line.find(']') - 1), ' ');
        name = words.empty() ? "" : words.back();
    }
    std::erase_if(profiles, [](const auto& entry) {
        return !entry.second.contains("aws_access_key_id") && !entry.second.contains("role_arn");
    });
    return profiles;
}

// Empty if AWS_PROFILE is unset, or the file has no [profile] lines that it could refer to.
std::string wanted_aws_profile(std::string_view text) {
    const char* const named = std::getenv("AWS_PROFILE");
    const bool has_profiles = std::ranges::any_of(
        words_of(text, '\n'), [](const std::string& line) { return line.starts_with('['); }
    );
    return named != nullptr && has_profiles ? named : "";
}

Result<std::string> choose_aws_profile(const AwsProfiles& profiles, const std::string& wanted) {
    if (!wanted.empty()) {
        if (profiles.contains(wanted)) return wanted;
        return fail(
            ErrorCode::kBadConfig,
            "AWS_PROFILE names the profile '" + wanted +
                "', which has no keys or role_arn in this file; add them, or unset AWS_PROFILE "
                "(SSO and credential_process are not supported)"
        );
    }
    std::set<std::string> outermost;
    for (const auto& [name, profile] : profiles) outermost.insert(name);
    for (const auto& [name, profile] : profiles)
        if (const auto source = profile.find("source_profile");
            source != profile.end() && source->second != name)
            outermost.erase(source->second);
    if (outermost.size() == 1) return *outermost.begin();
    if (profiles.empty() || profiles.contains("default")) return "default";
    return fail(
        ErrorCode::kBadConfig,
        "it has several profiles; keep one, or name one of them in AWS_PROFILE"
    );
}

Result<Credentials> aws_keys_of(const Assignments& profile) {
    Credentials keys;
    SEALANE_CHECK(read_assignments(
        profile,
        {{"aws_access_key_id", &keys.id},
         {"aws_secret_access_key", &keys.secret},
         {"aws_session_token", &keys.token}}
    ));
    if (!keys.id.empty() && !keys.secret.empty()) return keys;
    return fail(
        ErrorCode::kBadConfig,
        "expected the lines aws_access_key_id = ... and aws_secret_access_key = ..., or role_arn "
        "with a source_profile of this file, a credential_source or a web_identity_token_file"
    );
}

// Puts the profile's role in front of the chain. Returns the name of the profile that assumes it,
// or an empty one if the chain's source is now set.
Result<std::string> add_aws_role(AwsRoleChain& chain, const Assignments& profile) {
    if (profile.contains("mfa_serial"))
        return fail(
            ErrorCode::kBadConfig,
            "Sealane cannot ask for the code of mfa_serial; use a role without MFA, or temporary "
            "keys"
        );
    QueryParameters role;
    std::string source_profile;
    std::string source;
    std::string token_file;
    SEALANE_CHECK(read_assignments(
        profile,
        {{"role_arn", &role["RoleArn"]},
         {"external_id", &role["ExternalId"]},
         {"role_session_name", &role["RoleSessionName"]},
         {"duration_seconds", &role["DurationSeconds"]},
         {"source_profile", &source_profile},
         {"credential_source", &source},
         {"web_identity_token_file", &token_file}}
    ));
    std::erase_if(role, [](const auto& entry) { return entry.second.empty(); });
    if (!token_file.empty()) {
        chain.source = AwsWebIdentity{
            {"web-identity", chain.sts_endpoint, token_file, role.at("RoleArn")},
            role["RoleSessionName"]
        };
        return "";
    }
    chain.roles.insert(chain.roles.begin(), std::move(role));
    if (!source_profile.empty() && !source.empty())
        return fail(ErrorCode::kBadConfig, "use either source_profile or credential_source");
    if (!source_profile.empty()) return source_profile;
    if (source.empty()) {
        SEALANE_TRY(chain.source, aws_keys_of(profile));
    } else if (source == "Environment") {
        chain.source = AwsEnvironment{};
    } else if (source == "Ec2InstanceMetadata" || source == "EcsContainer") {
        chain.source =
            config::StoreAuth{source == "EcsContainer" ? "pod-identity" : "instance-role"};
    } else {
        return fail(
            ErrorCode::kBadConfig,
            "credential_source is Environment, Ec2InstanceMetadata or EcsContainer"
        );
    }
    return "";
}

Result<CredentialsFile> parse_aws_file(std::string_view text) {
    AwsProfiles profiles = aws_profiles_in(text);
    SEALANE_TRY(std::string name, choose_aws_profile(profiles, wanted_aws_profile(text)));
    if (!profiles[name].contains("role_arn")) return aws_keys_of(profiles.at(name));
    AwsRoleChain chain;
    SEALANE_CHECK(read_assignments(profiles.at(name), {{"endpoint_url", &chain.sts_endpoint}}));
    while (chain.roles.size() < profiles.size()) {
        SEALANE_TRY(name, add_aws_role(chain, profiles.at(name)));
        if (name.empty()) return chain;
        if (!profiles.contains(name))
            return fail(
                ErrorCode::kBadConfig,
                "the source_profile '" + name + "' has no keys or role in this file; add them"
            );
        // As in AWS's SDKs, the keys of a source profile take precedence over its role.
        if (!profiles.at(name).contains("aws_access_key_id")) continue;
        SEALANE_TRY(chain.source, aws_keys_of(profiles.at(name)));
        return chain;
    }
    return fail(ErrorCode::kBadConfig, "the source_profile entries form a loop");
}

Result<CredentialsFile> parse_azure_file(std::string text) {
    std::ranges::replace(text, ';', '\n');
    Assignments all;
    for (const std::string& line : words_of(text, '\n')) add_assignment(all, line);
    std::string key;
    std::string sas;
    AzureClientSecret client;
    SEALANE_CHECK(read_assignments(
        all,
        {{"azure_storage_key", &key},
         {"accountkey", &key},
         {"azure_storage_sas_token", &sas},
         {"sharedaccesssignature", &sas},
         {"azure_tenant_id", &client.application.tenant},
         {"azure_client_id", &client.application.role},
         {"azure_authority_host", &client.application.endpoint},
         {"azure_client_secret", &client.secret}}
    ));
    if (auto secret = decode_base64(key); secret && !secret->empty())
        return Credentials{.secret = *std::move(secret)};
    // The portal shows the token with a question mark, or as part of a URL.
    if (sas.contains("sig=")) return Credentials{.sas = sas.substr(sas.find('?') + 1)};
    if (!client.secret.empty() && !client.application.tenant.empty() &&
        !client.application.role.empty())
        return client;
    return fail(
        ErrorCode::kBadConfig,
        "expected the line AZURE_STORAGE_KEY=... or AZURE_STORAGE_SAS_TOKEN=..., a connection "
        "string, or lines with AZURE_TENANT_ID, AZURE_CLIENT_ID and AZURE_CLIENT_SECRET"
    );
}

Result<CredentialsFile> parse_google_file(std::string_view text) {
    const boost::json::value file = parse_json(text);
    boost::system::error_code absent;
    const boost::json::value* const inner = file.find_pointer("/source_credentials", absent);
    GoogleAccount account;
    account.source = inner == nullptr ? file : *inner;
    account.impersonation_url = json_text(file, "/service_account_impersonation_url");
    account.delegates = json_items(file, "/delegates");
    const auto has = [&account](std::string_view name) {
        return !json_text(account.source, concat("/", name)).empty();
    };
    const std::string type = json_text(account.source, "/type");
    std::vector<std::string_view> needed{"client_email", "private_key", "token_uri"};
    if (type == "authorized_user") {
        account.grant = GoogleGrant::kUser;
        needed = {"client_id", "client_secret", "refresh_token"};
    } else if (type == "external_account_authorized_user") {
        account.grant = GoogleGrant::kWorkforceUser;
        needed = {"client_id", "client_secret", "refresh_token", "token_url"};
    } else if (type == "external_account") {
        account.grant = GoogleGrant::kFederation;
        needed = {"audience", "subject_token_type", "token_url"};
        if (!has("credential_source/file") && !has("credential_source/url") &&
            !has("credential_source/environment_id"))
            return fail(
                ErrorCode::kBadConfig,
                "the credential_source must be a file, a URL or AWS; executables and certificates "
                "are not supported"
            );
    }
    for (const std::string_view name : needed)
        if (!has(name))
            return fail(
                ErrorCode::kBadConfig,
                concat(
                    "expected the JSON file of a service account, a user or a federated identity, "
                    "but it lacks ",
                    name
                )
            );
    return account;
}

}  // namespace

Result<CredentialsFile> parse_credentials(const config::StoreAccess& store, std::string_view text) {
    constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
    if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
    if (store.is_gcs()) return parse_google_file(text);
    return store.is_azure() ? parse_azure_file(std::string(text)) : parse_aws_file(text);
}

}  // namespace sealane::store
