#include "common/telemetry/configuration_digest.hpp"

#include "common/base/text.hpp"
#include "common/config/hidden_values.hpp"
#include "common/identity/sha256.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <set>

namespace sealane::telemetry {
namespace {

constexpr std::size_t kKeyDigestLength = 16;

// Programs of different versions compare the digests, so this form must not change.
std::string canonical_form(std::string_view key, const config::Node& node, bool& omits_secrets) {
    const bool is_secret = config::may_hold_secret(key);
    const std::string scalar = config::without_url_credentials(node.scalar);
    omits_secrets |= is_secret || scalar != node.scalar;
    std::string text = concat(key.size(), ":", key);
    if (is_secret) return text;
    text += concat(scalar.size(), ":", scalar, "[");
    for (const config::Node& item : node.items) text += canonical_form("", item, omits_secrets);
    std::set<std::string> entries;
    for (const config::NodeEntry& entry : node.entries)
        entries.insert(canonical_form(entry.key, entry.value, omits_secrets));
    for (const std::string& entry : entries) text += entry;
    return text + "]";
}

}  // namespace

ConfigurationDigest digest_of_configuration(const config::Node& root) {
    ConfigurationDigest digest;
    for (const config::NodeEntry& entry : root.entries) {
        // A properties file may happen to be valid YAML, and its values are then part of the keys.
        if (entry.key.contains('=')) return {};
        digest.keys[entry.key] =
            identity::sha256_hex(canonical_form(entry.key, entry.value, digest.omits_secrets))
                .substr(0, kKeyDigestLength);
    }
    return digest;
}

std::string configuration_page(const ConfigurationDigest& digest) {
    boost::json::object keys;
    for (const auto& [key, value] : digest.keys) keys[key] = value;
    boost::json::object page;
    page["digests"] = std::move(keys);
    page["omits_secrets"] = digest.omits_secrets;
    page["has_refused_file"] = digest.has_refused_file;
    return boost::json::serialize(page);
}

Result<ConfigurationDigest> parse_configuration_page(std::string_view text) {
    const Error malformed(ErrorCode::kMalformed, "the response is no configuration digest");
    boost::system::error_code broken;
    boost::json::value page = boost::json::parse(text, broken);
    if (broken || !page.is_object()) return fail(malformed);
    boost::json::object& members = page.get_object();
    if (!members["digests"].is_object()) return fail(malformed);
    ConfigurationDigest digest;
    for (const auto& entry : members["digests"].get_object()) {
        if (!entry.value().is_string()) return fail(malformed);
        digest.keys[std::string(entry.key())] = std::string(entry.value().get_string());
    }
    digest.omits_secrets = members["omits_secrets"] == boost::json::value(true);
    digest.has_refused_file = members["has_refused_file"] == boost::json::value(true);
    return digest;
}

}  // namespace sealane::telemetry
