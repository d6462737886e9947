#include "common/config/service_access.hpp"

#include "common/base/loopback.hpp"
#include "common/config/scalar.hpp"
#include "common/config/yaml.hpp"

#include <algorithm>

namespace sealane::config {
namespace {

std::string flow_entry(std::string key, const std::string& value, char separator = '.') {
    std::ranges::replace(key, '_', separator);
    return value.empty() ? "" : ", " + key + ": " + yaml_quote(value);
}

std::string flow_list(const std::vector<std::string>& values) {
    std::string items;
    for (const std::string& value : values)
        items += (items.empty() ? "" : ", ") + yaml_quote(value);
    return "[" + items + "]";
}

}  // namespace

SchemaFraming SchemaTopics::framing_of(std::string_view topic) const {
    const auto matches = [topic](const std::string& glob) { return glob_matches(glob, topic); };
    SchemaFraming framing{
        std::ranges::any_of(keys, matches), std::ranges::any_of(values, matches), copies_unframed
    };
    if (detects && !framing.has_ids() && std::ranges::none_of(excluded, matches))
        framing.keys = framing.values = framing.is_detected = true;
    return framing;
}

bool protects_secrets(std::string_view url) {
    constexpr std::string_view kPlain = "http://";
    if (!url.starts_with(kPlain)) return url.starts_with("https://");
    url.remove_prefix(kPlain.size());
    return !url.contains('@') && is_loopback(url.substr(0, url.find_first_of(":/")));
}

bool is_sasl_extension(std::string_view name, std::string_view value) {
    const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
    return !name.empty() && name != "auth" && std::ranges::all_of(name, is_letter) &&
           !value.empty() &&
           std::ranges::all_of(value, [](char c) { return c >= ' ' && c <= '~'; });
}

std::string token_entries(const TokenAccess& access, char separator) {
    std::string out;
    const auto add = [&](std::string key, const std::map<std::string, std::string>& values) {
        std::string entries;
        for (const auto& [name, value] : values) entries += flow_entry(name, value, separator);
        std::ranges::replace(key, '_', separator);
        if (!entries.empty()) out += ", " + key + ": {" + entries.substr(2) + "}";
    };
    add("extensions", access.extensions);
    add("oauth",
        {{"token_url", access.token_url},
         {"client_id", access.client_id},
         {"scope", access.scope},
         {"ca", access.ca_file}});
    add("aws_msk_iam",
        {{"region", access.aws_region},
         {"method", access.aws.method},
         {"endpoint", access.aws.endpoint},
         {"token_file", access.aws.token_file},
         {"role_arn", access.aws.role}});
    return out;
}

std::string registry_line(const RegistryAccess& access) {
    std::vector<std::string> urls = access.other_urls;
    urls.insert(urls.begin(), access.url);
    const std::string identity =
        flow_entry("certificate", access.certificate_file) + flow_entry("key", access.key_file);
    return "    schema.registry: {url: " +
           (urls.size() == 1 ? yaml_quote(access.url) : flow_list(urls)) +
           flow_entry("user", access.user) + flow_entry("secret_file", access.secret_file) +
           flow_entry("ca", access.ca_file) +
           (identity.empty() ? "" : ", tls: {" + identity.substr(2) + "}") +
           token_entries(access.tokens, '.') + "}\n";
}

std::string schemas_line(const SchemaTopics& topics) {
    if (topics.imports) return "    schemas: import\n";
    if (topics.empty() && topics.deleted_ids.empty()) return "";
    std::string deleted;
    for (const std::int32_t id : topics.deleted_ids)
        deleted += (deleted.empty() ? "" : ", ") + std::to_string(id);
    return "    schemas: {keys: " + flow_list(topics.keys) +
           ", values: " + flow_list(topics.values) +
           flow_entry("subject_prefix", topics.subject_prefix) +
           (deleted.empty() ? "" : ", deleted.ids: [" + deleted + "]") +
           (topics.allows_split_keys ? ", allow.split.keys: true" : "") +
           (topics.detects ? ", detect: true" : "") +
           (topics.excluded.empty() ? "" : ", exclude: " + flow_list(topics.excluded)) +
           (topics.copies_unframed ? ", copy.unframed: true" : "") + "}\n";
}

}  // namespace sealane::config
