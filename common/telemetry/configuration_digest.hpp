#pragma once
// The page on which a broker or mirror reports the configuration that it runs with, as a digest for
// each top-level key of its YAML file. Layout, comments and the order of keys change no digest.
// Anyone may read the page, so no secret enters a digest: a short one could be guessed from it.

#include "common/base/result.hpp"
#include "common/config/node.hpp"

#include <map>
#include <string>

namespace sealane::telemetry {

inline constexpr const char* kConfigurationPage = "/configuration";

struct ConfigurationDigest {
    std::map<std::string, std::string> keys;  // empty for a file of Kafka or MirrorMaker
    bool omits_secrets = false;
    bool has_refused_file = false;  // the file has changed, and the process could not take it
};

[[nodiscard]] ConfigurationDigest digest_of_configuration(const config::Node& root);

[[nodiscard]] std::string configuration_page(const ConfigurationDigest& digest);
// kMalformed: the text is no such page.
[[nodiscard]] Result<ConfigurationDigest> parse_configuration_page(std::string_view text);

}  // namespace sealane::telemetry
