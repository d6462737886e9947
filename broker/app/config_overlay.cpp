#include "broker/app/config_overlay.hpp"

#include "broker/app/kafka_keys.hpp"
#include "broker/app/kafka_listeners.hpp"
#include "broker/config/kafka_only.hpp"
#include "broker/config/settings.hpp"
#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/config/jaas.hpp"
#include "common/config/properties.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace sealane::broker {

namespace {

constexpr std::string_view kSecretsDirectory = "/etc/kafka/secrets/";
constexpr std::string_view kJaasOption = "-Djava.security.auth.login.config=";
// Apache Kafka's image uses this id without CLUSTER_ID, and compose files rely on that.
constexpr std::string_view kImageClusterId = "5L6g3nShT-eMCtK--X86sw";

// Variables of the JVM, its logging and our runtime, and those that read_store_variables() reads.
bool is_no_setting(std::string_view name) {
    const bool of_store = name.starts_with("KAFKA_SSL_") &&
                          (name.ends_with("_FILENAME") || name.ends_with("_CREDENTIALS"));
    return of_store || name.ends_with("_OPTS") || name.contains("_LOG4J_") ||
           name.starts_with("KAFKA_JMX_") || name == "KAFKA_VERSION" || name == "SEALANE_CPUS";
}

// One underscore stands for a dot, two for an underscore, three for a hyphen.
std::string key_of_variable(std::string_view name) {
    std::string key;
    while (!name.empty()) {
        const std::size_t run =
            std::min({name.find_first_not_of('_'), name.size(), std::size_t{3}});
        key += run == 0 ? name.front() : std::string_view("._-")[run - 1];
        name.remove_prefix(std::max<std::size_t>(run, 1));
    }
    return in_small_letters(std::move(key));
}

bool is_known_key(const std::string& key) {
    return find_broker_setting(key) != nullptr || is_kafka_listener_key(key) ||
           has_no_meaning_here(key) || key == "config.providers";
}

// The start of `text` that can be a key. The rest may be a password.
std::string leading_key(std::string_view text) {
    return std::string(
        text.substr(0, text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-"))
    );
}

// Empty if no setting has a similar name.
std::string setting_suggestion(std::string_view key) {
    std::vector<std::string_view> names;
    for (const NamedSetting& named : broker_settings()) names.push_back(named.name.name);
    const std::string near = config::nearest(key, names);
    return near.empty() ? "" : "did you mean '" + near + "'?";
}

class Overlay {
 public:
    Overlay(config::Node& root, const config::ProviderSources& sources, config::Problems& problems)
        : root_(&root), sources_(&sources), problems_(&problems) {}

    // Returns the variables that match no setting.
    std::vector<std::string> read_variables(const Environment& environment) {
        std::vector<std::string> unknown;
        for (const char* name : {"KAFKA_KRAFT_CLUSTER_ID", "CLUSTER_ID"}) {
            const auto found = environment.find(name);
            if (found != environment.end() && !found->second.empty())
                set("cluster.id", found->second);
        }
        // The map is sorted, so SEALANE_* comes after KAFKA_* and wins.
        bool was_own = false;
        for (const auto& [name, value] : environment) {
            const bool own = name.starts_with("SEALANE_");
            if (std::exchange(was_own, own) != own) keys_of_source_.clear();
            if (!own && !name.starts_with("KAFKA_")) continue;
            if (is_no_setting(name) || name == "KAFKA_KRAFT_CLUSTER_ID") continue;
            // KAFKA_CFG_* is the form of Bitnami's image.
            const std::size_t prefix = name.find('_', name.starts_with("KAFKA_CFG_") ? 6 : 0) + 1;
            std::string key = key_of_variable(std::string_view(name).substr(prefix));
            if (own && find_broker_setting("sealane." + key) != nullptr) key.insert(0, "sealane.");
            if (key.starts_with("listener.name.")) key = with_names_restored(std::move(key));
            if (is_known_key(key)) {
                set(key, unescaped(value));
            } else {
                const std::string hint = setting_suggestion(key);
                unknown.push_back(hint.empty() ? name : concat(name, " (", hint, ")"));
            }
        }
        read_store_variables(environment);
        return unknown;
    }

    void read_overrides(const std::vector<std::string>& overrides) {
        keys_of_source_.clear();
        for (std::size_t i = 0; i < overrides.size(); ++i) {
            const std::string& text = overrides[i];
            const auto equals = text.find('=');
            const std::string key(trimmed(std::string_view(text).substr(0, equals)));
            const std::string start = leading_key(key);
            if (equals == std::string::npos || key.empty() || key.contains(':') ||
                key.contains(' ')) {
                const std::string which = is_known_key(start) ? start : concat("number ", i + 1);
                problems_->add({}, "--override " + which, "is malformed", "write KEY=VALUE");
            } else if (!is_known_key(key)) {
                problems_->add(
                    {}, "--override", "unknown key '" + key + "'", setting_suggestion(key)
                );
            } else {
                set(key, text.substr(equals + 1));
            }
        }
    }

    // What a container needs to start, where nothing else sets it.
    void add_defaults(const std::vector<std::string>& mount_points) {
        if (!has("broker.id")) set_default("node.id", "1");
        const std::string own_dir = "/var/lib/sealane/broker";
        // A broker that has data already must not start empty somewhere else.
        const auto volume = kafka_volume_among(mount_points);
        const bool uses_volume = volume && !sources_->read_file(own_dir + "/meta.properties");
        if (!has("log.dir")) set_default("log.dirs", uses_volume ? volume->log_dir : own_dir);
        set_default("admin.address", "0.0.0.0:9644");
        const bool clustered =
            has("controller.quorum.voters") || has("controller.quorum.bootstrap.servers");
        if (clustered) set_default("cluster.id", std::string(kImageClusterId));
        if (has("listeners")) return;
        if (!clustered) set_default("advertised.listeners", "PLAINTEXT://127.0.0.1:9092");
        std::string listeners;
        for (const std::string& told : words("advertised.listeners")) {
            const auto host = told.find("://");
            if (host == std::string::npos) continue;  // reported when the key is read
            listeners +=
                concat(told.substr(0, host), "://0.0.0.0", told.substr(told.rfind(':')), ",");
        }
        if (!listeners.empty()) set("listeners", listeners);
    }

    // The section KafkaServer of a JAAS file holds for each listener without sasl.jaas.config.
    void read_jaas_file(const Environment& environment) {
        const auto options = environment.find("KAFKA_OPTS");
        if (options == environment.end() || !options->second.contains(kJaasOption)) return;
        std::string path =
            options->second.substr(options->second.find(kJaasOption) + kJaasOption.size());
        path.resize(std::min(path.size(), path.find_first_of(" \t\n\"'")));
        const auto text = file_named_by("KAFKA_OPTS", path);
        if (!text) return;
        std::vector<std::string> listeners = words("controller.listener.names");
        for (const std::string& each : words("listeners"))
            listeners.push_back(each.substr(0, each.find(':')));
        for (const std::string& listener : listeners) {
            auto logins = config::jaas_section(*text, in_small_letters(listener) + ".KafkaServer");
            if (logins.empty()) logins = config::jaas_section(*text, "KafkaServer");
            for (const std::string& login : logins) add_login(listener, login);
        }
    }

    // ${env:NAME} needs no declaration.
    void declare_environment_provider() {
        if (has("config.providers.env.class")) return;
        std::string providers = "env";
        for (const std::string& alias : words("config.providers")) providers += "," + alias;
        set("config.providers", providers);
        set("config.providers.env.class",
            "org.apache.kafka.common.config.provider.EnvVarConfigProvider");
    }

 private:
    [[nodiscard]] bool has(std::string_view key) const { return root_->find(key) != nullptr; }
    [[nodiscard]] std::vector<std::string> words(std::string_view key) const {
        return KafkaKeys(*root_, *problems_).words(key);
    }

    // Also replaces the setting's other names, such as log.dir for log.dirs, in weaker sources.
    void set(std::string key, std::string value) {
        const NamedSetting* const named = find_broker_setting(key);
        std::erase_if(root_->entries, [&](const config::NodeEntry& entry) {
            if (entry.key == key) return true;
            if (named == nullptr || keys_of_source_.contains(entry.key)) return false;
            const NamedSetting* const other = find_broker_setting(entry.key);
            return other != nullptr && other->setting == named->setting;
        });
        keys_of_source_.insert(key);
        config::NodeEntry& entry = root_->entries.emplace_back();
        entry.key = std::move(key);
        entry.value.kind = config::Node::Kind::kScalar;
        entry.value.scalar = std::move(value);
    }
    void set_default(std::string key, std::string value) {
        if (!has(key)) set(std::move(key), std::move(value));
    }

    // In a variable, the underscore of SASL_PLAINTEXT and the hyphens of SCRAM-SHA-256 are often
    // written as single underscores, which stand for dots.
    [[nodiscard]] std::string with_names_restored(std::string key) const {
        const auto restore = [&key](const std::string& name) {
            std::string dotted = name;
            std::ranges::replace_if(dotted, [](char c) { return c == '_' || c == '-'; }, '.');
            if (const auto at = key.find(dotted); at != std::string::npos)
                key.replace(at, name.size(), name);
        };
        for (const char* list :
             {"listeners", "advertised.listeners", "controller.listener.names"}) {
            for (const std::string& each : words(list))
                restore(KafkaKeys::own_key(each.substr(0, each.find(':')), ""));
        }
        restore(".scram-sha-256.");
        restore(".scram-sha-512.");
        return key;
    }

    void add_login(const std::string& listener, const std::string& login) {
        const std::string_view module = std::string_view(login).substr(0, login.find(' '));
        for (const auto& [mechanism, module_name] :
             {std::pair{"plain", ".PlainLoginModule"},
              {"scram-sha-256", ".ScramLoginModule"},
              {"scram-sha-512", ".ScramLoginModule"},
              {"gssapi", ".Krb5LoginModule"}}) {
            if (module.ends_with(module_name))
                set_default(
                    KafkaKeys::own_key(listener, concat(mechanism, ".sasl.jaas.config")), login
                );
        }
    }

    // Kafka's image writes each value into a properties file, where a backslash escapes.
    std::string unescaped(const std::string& value) {
        if (!value.contains('\\')) return value;
        std::string line = "key=";
        for (const char c : value) line += c == '\n' && !line.ends_with('\\') ? ' ' : c;
        const config::Node parsed = config::parse_properties(line, *problems_);
        return parsed.entries.empty() ? value : parsed.entries.front().value.scalar;
    }

    std::optional<std::string> file_named_by(const std::string& variable, const std::string& path) {
        auto text = sources_->read_file(path);
        if (text) return *std::move(text);
        problems_->add({}, variable, "cannot read its file", text.error().detail());
        return std::nullopt;
    }

    // These variables name files in /etc/kafka/secrets: the stores, and files with their passwords.
    void read_store_variables(const Environment& environment) {
        for (const std::string_view store : {"KEYSTORE", "TRUSTSTORE", "KEY"}) {
            const std::string prefix = concat("KAFKA_SSL_", store);
            const std::string key = "ssl." + in_small_letters(std::string(store));
            if (const auto file = environment.find(prefix + "_FILENAME"); file != environment.end())
                set(key + ".location", concat(kSecretsDirectory, file->second));
            const auto file = environment.find(prefix + "_CREDENTIALS");
            if (file == environment.end()) continue;
            if (const auto text =
                    file_named_by(file->first, concat(kSecretsDirectory, file->second)))
                set(key + ".password", std::string(trimmed(*text)));
        }
    }

    config::Node* root_;
    const config::ProviderSources* sources_;
    config::Problems* problems_;
    std::set<std::string> keys_of_source_;  // set by the source that is being read
};

}  // namespace

std::optional<KafkaVolume> kafka_volume_among(const std::vector<std::string>& mount_points) {
    const std::array<KafkaVolume, 7> usual{{
        {"/var/lib/kafka/data", "/var/lib/kafka/data"},
        {"/var/lib/kafka", "/var/lib/kafka/data"},
        {"/bitnami/kafka/data", "/bitnami/kafka/data"},
        {"/bitnami/kafka", "/bitnami/kafka/data"},
        {"/bitnami", "/bitnami/kafka/data"},
        {"/tmp/kraft-combined-logs", "/tmp/kraft-combined-logs"},
        {"/tmp/kafka-logs", "/tmp/kafka-logs"},
    }};
    const auto found =
        std::ranges::find_first_of(usual, mount_points, {}, &KafkaVolume::mount_point);
    return found == usual.end() ? std::nullopt : std::optional(*found);
}

std::vector<std::string> apply_overlay(
    config::Node& root,
    bool is_yaml,
    const ConfigOverlay& overlay,
    const config::ProviderSources& sources,
    config::Problems& problems
) {
    if (root.kind != config::Node::Kind::kMapping) return {};
    Overlay settings(root, sources, problems);
    std::vector<std::string> unknown;
    if (overlay.environment) unknown = settings.read_variables(*overlay.environment);
    settings.read_overrides(overlay.overrides);
    if (overlay.environment && !is_yaml) {
        settings.add_defaults(overlay.mount_points);
        settings.read_jaas_file(*overlay.environment);
    }
    settings.declare_environment_provider();
    return unknown;
}

}  // namespace sealane::broker
