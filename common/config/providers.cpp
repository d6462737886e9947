#include "common/config/providers.hpp"

#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/config/properties.hpp"

#include <algorithm>
#include <array>
#include <map>

namespace sealane::config {

namespace {

constexpr std::string_view kProvidersKey = "config.providers";
constexpr std::string_view kProviderPackage = "org.apache.kafka.common.config.provider.";
constexpr std::size_t kMostSubstitutedBytes = std::size_t{4} << 20U;  // of one file
constexpr std::size_t kMostReferences = 1000;

enum class ProviderKind : std::uint8_t { kEnvironment, kFile, kDirectory };
struct ProviderClass {
    std::string_view name;
    std::string_view usual_alias;
    ProviderKind kind;
};
constexpr auto kProviderClasses = std::to_array<ProviderClass>({
    {"EnvVarConfigProvider", "env", ProviderKind::kEnvironment},
    {"FileConfigProvider", "file", ProviderKind::kFile},
    {"DirectoryConfigProvider", "dir", ProviderKind::kDirectory},
});

// The lines that declare a provider of this name.
std::string how_to_declare(std::string_view alias) {
    const auto* usual = std::ranges::find(kProviderClasses, alias, &ProviderClass::usual_alias);
    return concat(
        "add ",
        alias,
        " to config.providers and set config.providers.",
        alias,
        ".class to ",
        kProviderPackage,
        usual != kProviderClasses.end()
            ? usual->name
            : "EnvVarConfigProvider, FileConfigProvider or DirectoryConfigProvider"
    );
}

class Providers {
 public:
    Providers(const Node& root, const ProviderSources& sources, Problems& problems)
        : sources_(&sources), problems_(&problems) {
        const Node* list = root.find(kProvidersKey);
        if (list == nullptr) return;
        std::vector<std::string> aliases = words_of(list->scalar, ',');
        for (const Node& item : list->items) aliases.push_back(item.scalar);
        for (const std::string& alias : aliases) {
            const Node* name = root.find(concat(kProvidersKey, ".", alias, ".class"));
            for (const ProviderClass& known : kProviderClasses) {
                if (name != nullptr &&
                    trimmed(name->scalar) == concat(kProviderPackage, known.name))
                    declared_.emplace(alias, known.kind);
            }
        }
    }

    void resolve(Node& node, const std::string& key) {
        for (NodeEntry& entry : node.entries) resolve(entry.value, entry.key);
        for (Node& item : node.items) resolve(item, key);
        std::string resolved;
        std::string_view rest = node.scalar;
        while (true) {
            const auto open = rest.find("${");
            const auto close = rest.find('}', open);
            if (close == std::string_view::npos) break;
            const std::string_view whole = rest.substr(open, close + 1 - open);
            resolved += rest.substr(0, open);
            rest.remove_prefix(close + 1);
            const auto value = value_of(whole);
            if (!value)
                return problems_->add(
                    node.mark, key, "cannot resolve " + std::string(whole), value.error().detail()
                );
            resolved += *value;
        }
        node.scalar = resolved + std::string(rest);
    }

 private:
    static std::unexpected<Error> unresolved(std::string why) {
        return fail(ErrorCode::kBadConfig, std::move(why));
    }

    // `whole` is "${...}". Without a colon it is ordinary text.
    Result<std::string> value_of(std::string_view whole) {
        std::string_view rest = whole.substr(2, whole.size() - 3);
        const auto first = rest.find(':');
        if (first == std::string_view::npos) return std::string(whole);
        const std::string_view alias = rest.substr(0, first);
        rest.remove_prefix(first + 1);
        const auto second = rest.find(':');
        const bool has_path = second != std::string_view::npos;
        const auto provider = declared_.find(alias);
        if (provider == declared_.end()) return unresolved(how_to_declare(alias));
        if (++references_ > kMostReferences) return unresolved("a file may have 1000 references");
        SEALANE_TRY(
            std::string value,
            look_up(
                provider->second,
                std::string(has_path ? rest.substr(0, second) : ""),
                std::string(has_path ? rest.substr(second + 1) : rest)
            )
        );
        substituted_ += value.size();
        if (substituted_ > kMostSubstitutedBytes) return unresolved("the values exceed 4 MiB");
        return value;
    }

    [[nodiscard]] Result<std::string> look_up(
        ProviderKind kind, const std::string& path, const std::string& key
    ) const {
        if (kind == ProviderKind::kEnvironment) {
            if (!path.empty()) return unresolved("environment variables have no path or default");
            if (auto value = sources_->environment(key)) return *std::move(value);
            return unresolved("set the environment variable " + key);
        }
        if (path.empty()) return unresolved("write ${PROVIDER:PATH:KEY}");
        if (kind == ProviderKind::kDirectory) return sources_->read_file(path + "/" + key);
        SEALANE_TRY(const std::string text, sources_->read_file(path));
        Problems problems(path);
        const Node file = parse_properties(text, problems);
        SEALANE_CHECK(problems.status());
        if (const Node* value = file.find(key)) return value->scalar;
        return unresolved(path + " has no key " + key);
    }

    const ProviderSources* sources_;
    Problems* problems_;
    std::map<std::string, ProviderKind, std::less<>> declared_;
    std::size_t references_ = 0;
    std::size_t substituted_ = 0;
};

}  // namespace

void resolve_providers(Node& root, const ProviderSources& sources, Problems& problems) {
    Providers providers(root, sources, problems);
    std::erase_if(root.entries, [](const NodeEntry& entry) {
        return entry.key == kProvidersKey ||
               (entry.key.starts_with("config.providers.") && entry.key.ends_with(".class"));
    });
    providers.resolve(root, "");
}

}  // namespace sealane::config
