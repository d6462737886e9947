#pragma once
// How the mirror and the command line reach the services beside a cluster, as plain data: the
// issuer of its tokens, and its schema registry.

#include "common/config/backup_settings.hpp"

#include <array>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::config {

// In the place of a CA file: the operating system's certificate authorities.
inline constexpr std::string_view kSystemCa = "system";

// The options of OAUTHBEARER. Without a URL and a region, the login's secret is the token.
struct TokenAccess {
    std::map<std::string, std::string> extensions = {};
    // OAuth client credentials. The login's secret is the client secret.
    std::string token_url = {};
    std::string client_id = {};
    std::string scope = {};
    std::string ca_file = {};  // empty: the system's
    // Amazon MSK IAM. Without a method, the login's secret is a credentials file of AWS.
    std::string aws_region = {};
    StoreAuth aws = {};
    friend bool operator==(const TokenAccess&, const TokenAccess&) = default;
};

struct RegistryAccess {
    std::string url;                           // without a final slash
    std::string user = {};                     // empty: no basic authentication
    std::string secret_file = {};              // the user's password, or the OAuth client's secret
    std::string ca_file = {};                  // empty: the system's
    std::vector<std::string> other_urls = {};  // further instances of the same registry
    std::string certificate_file = {};         // for mutual TLS, with `key_file`
    std::string key_file = {};
    TokenAccess tokens = {};
    friend bool operator==(const RegistryAccess&, const RegistryAccess&) = default;
};

// Where registries store their schemas by default: Confluent Schema Registry and Karapace in the
// first topic, and Apicurio Registry in the second.
inline constexpr std::array kRegistryTopics{"_schemas", "kafkasql-journal"};

// Which parts of a topic's records have a schema ID.
struct SchemaFraming {
    bool keys = false;
    bool values = false;
    bool copies_unframed = false;  // a part without an ID is no error
    // The parts may have IDs, and the source's registry decides whether they do.
    bool is_detected = false;
    [[nodiscard]] bool has_ids() const { return keys || values; }
    // An ID in a header needs no detection.
    [[nodiscard]] bool translates(bool is_key, bool is_in_header) const {
        return (is_key ? keys : values) || (is_in_header && is_detected);
    }
};

// The topics whose schema IDs a link translates, as globs of their names at the source.
struct SchemaTopics {
    std::vector<std::string> keys = {};
    std::vector<std::string> values = {};
    bool copies_unframed = false;
    std::string subject_prefix = {};
    std::vector<std::int32_t> deleted_ids = {};  // that the source's registry may lack
    // Whether the link detects IDs in the topics that match none of the three lists.
    bool detects = false;
    std::vector<std::string> excluded = {};
    // Whether equal keys of several links may end up in different partitions of a compacted topic.
    bool allows_split_keys = false;
    // A replica link copies the source's whole registry with its IDs, and translates nothing.
    bool imports = false;
    [[nodiscard]] bool empty() const { return keys.empty() && values.empty() && !detects; }
    [[nodiscard]] SchemaFraming framing_of(std::string_view topic) const;
    friend bool operator==(const SchemaTopics&, const SchemaTopics&) = default;
};

// Whether the URL has TLS or stays on this host.
[[nodiscard]] bool protects_secrets(std::string_view url);
// By the rules of RFC 7628.
[[nodiscard]] bool is_sasl_extension(std::string_view name, std::string_view value);

// Entries of a `sasl` mapping in YAML's flow style, each after a comma. `separator` joins the words
// of a key: '.' in the mirror's file, '_' in a topology.
[[nodiscard]] std::string token_entries(const TokenAccess& access, char separator);
// These two are lines of the mirror's file.
[[nodiscard]] std::string registry_line(const RegistryAccess& access);
[[nodiscard]] std::string schemas_line(const SchemaTopics& topics);

}  // namespace sealane::config
