#include "common/config/service_keys.hpp"

#include <algorithm>

namespace sealane::config {
namespace {

std::string service_key(std::string key, char separator) {
    std::ranges::replace(key, '_', separator);
    return key;
}

void check_service_url(
    ObjectReader& r, const std::string& key, const std::string& url, bool sends_secret
) {
    if (url.contains('@'))
        r.wrong(
            key, "this file is not secret, so a URL must not hold a password", "use a secret file"
        );
    else if (!url.starts_with("https://") && !url.starts_with("http://"))
        r.wrong(key, "'" + url + "' is not a URL", "write https://HOST[:PORT][/PATH]");
    else if (sends_secret && !protects_secrets(url))
        r.wrong(key, "the secret would cross the network without TLS", "use https");
}

void read_service_url(
    ObjectReader& r, const std::string& key, std::string& url, bool sends_secret
) {
    if (r.required(key, url)) check_service_url(r, key, url, sends_secret);
}

void read_service_ca(ObjectReader& r, std::string& file) {
    if (r.optional("ca", file, not_empty()) && file == kSystemCa) file.clear();
}

void read_msk_iam(ObjectReader& r, TokenAccess& access, char separator) {
    if (r.required("region", access.aws_region, not_empty()) &&
        access.aws_region.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") !=
            std::string::npos)
        r.wrong(
            "region", "'" + access.aws_region + "' is not a region", "write one such as eu-west-1"
        );
    if (!r.optional("method", access.aws.method, not_empty())) return;
    if (std::ranges::count(auth_methods_of({.url = "s3://"}), access.aws.method) == 0)
        r.wrong(
            "method",
            "'" + access.aws.method + "' is not valid",
            "write web-identity, pod-identity or instance-role"
        );
    if (r.peek("endpoint") != nullptr) read_service_url(r, "endpoint", access.aws.endpoint, false);
    r.optional(service_key("token_file", separator), access.aws.token_file, not_empty());
    r.optional(service_key("role_arn", separator), access.aws.role, not_empty());
}

void read_registry_urls(ObjectReader& r, RegistryAccess& access, bool needs_tls) {
    std::vector<std::string> urls;
    if (!r.required("url", urls, not_empty()) || urls.empty()) return;
    for (std::string& url : urls) {
        check_service_url(r, "url", url, needs_tls);
        if (url.contains(','))
            r.wrong("url", "'" + url + "' has a comma", "write several URLs as a list");
        while (url.ends_with('/')) url.pop_back();
    }
    access.url = urls.front();
    access.other_urls.assign(urls.begin() + 1, urls.end());
}

void read_registry_tls(ObjectReader& tls, RegistryAccess& access) {
    read_service_ca(tls, access.ca_file);
    if (tls.peek("certificate") == nullptr && tls.peek("key") == nullptr) return;
    tls.required("certificate", access.certificate_file, not_empty());
    tls.required("key", access.key_file, not_empty());
}

// Returns whether requests have a password or a token.
bool read_registry_login(ObjectReader& r, RegistryAccess& access, char separator) {
    const bool has_user = r.optional("user", access.user, not_empty());
    access.tokens = read_token_access(r, separator);
    const bool has_oauth = r.peek("oauth") != nullptr;
    if (has_user && has_oauth) r.wrong("oauth", "user is set too", "remove one of them");
    if (!access.tokens.aws_region.empty())
        r.wrong(service_key("aws_msk_iam", separator), "a registry has no such login", "remove it");
    for (const auto& [name, value] : access.tokens.extensions)
        if (!has_oauth || (name != "logicalCluster" && name != "identityPoolId"))
            r.wrong(
                "extensions",
                "the registry would not get " + name,
                "use logicalCluster and identityPoolId, together with oauth"
            );
    if (has_user || has_oauth)
        r.required(service_key("secret_file", separator), access.secret_file, not_empty());
    return has_user || has_oauth;
}

}  // namespace

TokenAccess read_token_access(ObjectReader& sasl, char separator) {
    TokenAccess access;
    sasl.object("extensions", [&access](ObjectReader& inner) {
        inner.rest([&](const NodeEntry& entry, const std::string& path) {
            access.extensions[entry.key] = entry.value.scalar;
            if (!is_sasl_extension(entry.key, entry.value.scalar))
                inner.problems().add(
                    entry.key_mark,
                    path,
                    "this is not a SASL extension",
                    "use a name of letters other than auth, and a value of printable ASCII"
                );
        });
    });
    const bool has_oauth = sasl.object("oauth", [&](ObjectReader& inner) {
        read_service_url(inner, service_key("token_url", separator), access.token_url, true);
        inner.required(service_key("client_id", separator), access.client_id, not_empty());
        inner.optional("scope", access.scope, not_empty());
        read_service_ca(inner, access.ca_file);
    });
    const std::string iam = service_key("aws_msk_iam", separator);
    if (sasl.object(iam, [&](ObjectReader& inner) { read_msk_iam(inner, access, separator); }) &&
        has_oauth)
        sasl.wrong(iam, "oauth is set too", "remove one of them");
    return access;
}

std::optional<RegistryAccess> read_registry_access(ObjectReader& cluster, char separator) {
    std::optional<RegistryAccess> access;
    cluster.object(service_key("schema_registry", separator), [&](ObjectReader& inner) {
        access.emplace();
        read_registry_urls(inner, *access, read_registry_login(inner, *access, separator));
        read_service_ca(inner, access->ca_file);
        inner.object("tls", [&](ObjectReader& tls) { read_registry_tls(tls, *access); });
    });
    return access;
}

SchemaTopics read_schema_topics(
    ObjectReader& link, const std::string& source, bool is_replica, char separator
) {
    SchemaTopics topics;
    const auto read_mapping = [&](ObjectReader& inner) {
        inner.optional("detect", topics.detects);
        inner.optional("keys", topics.keys);
        inner.optional("values", topics.values);
        if (inner.optional("exclude", topics.excluded) && !topics.detects)
            inner.wrong("exclude", "it applies only to detected topics", "add detect: true");
        inner.optional(service_key("deleted_ids", separator), topics.deleted_ids);
        inner.optional(service_key("allow_split_keys", separator), topics.allows_split_keys);
        inner.optional(service_key("copy_unframed", separator), topics.copies_unframed);
        inner.optional(
            service_key("subject_prefix", separator), topics.subject_prefix, not_empty()
        );
    };
    const Node* const node = link.peek("schemas");
    if (node != nullptr && node->kind == Node::Kind::kScalar && node->scalar == "import") {
        std::string word;
        topics.imports = link.optional("schemas", word);
        if (!is_replica)
            link.wrong("schemas", "only a replica link can import schemas", "write schemas: true");
        return topics;
    }
    const bool is_set = node != nullptr && node->kind == Node::Kind::kScalar
                            ? link.optional("schemas", topics.detects) && topics.detects
                            : link.object("schemas", read_mapping);
    if (is_set && topics.subject_prefix.empty()) topics.subject_prefix = source + ".";
    if (is_set && topics.empty() && topics.deleted_ids.empty())
        link.wrong(
            "schemas",
            "no topics are named",
            "write schemas: true, or list them under values or keys"
        );
    if (is_set && is_replica)
        link.wrong(
            "schemas",
            "a replica keeps every byte of a record",
            "write schemas: import, replicate the registry's own topic, or use an aggregate link"
        );
    return topics;
}

}  // namespace sealane::config
