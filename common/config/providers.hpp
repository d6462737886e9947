#pragma once
// Kafka's configuration providers (KIP-297, KIP-421): values that refer to ${NAME:KEY} or
// ${NAME:PATH:KEY}, where `config.providers` declares NAME. The three classes that Kafka ships are
// built in: EnvVarConfigProvider, FileConfigProvider and DirectoryConfigProvider.

#include "common/config/node.hpp"
#include "common/config/problems.hpp"

#include <functional>
#include <optional>
#include <string>

namespace sealane::config {

// What providers read. The defaults find nothing.
struct ProviderSources {
    std::function<std::optional<std::string>(const std::string& name)> environment =
        [](const std::string&) { return std::nullopt; };
    std::function<Result<std::string>(const std::string& path)> read_file =
        [](const std::string& path) -> Result<std::string> {
        return fail(ErrorCode::kNotFound, path);
    };
};

// Replaces the references in all values below `root`, and removes the keys that declare providers.
// A reference that cannot be resolved is a problem, where Kafka would keep its text as the value.
void resolve_providers(Node& root, const ProviderSources& sources, Problems& problems);

}  // namespace sealane::config
