#include "mirror/mirrormaker/client_access.hpp"

#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/config/jaas.hpp"
#include "common/login/managed_login.hpp"
#include "mirror/mirrormaker/known_keys.hpp"

#include <algorithm>

namespace sealane::mirror::mirrormaker {
namespace {

// Reads the settings of one client of a cluster.
class AccessReader {
 public:
    AccessReader(Settings client, std::string cluster, Setting& origin, SettingStore& store)
        : client_(std::move(client)),
          cluster_(std::move(cluster)),
          origin_(origin),
          store_(store) {}

    ClusterAccess read() {
        ClusterAccess access{cluster_, read_bootstrap(), std::nullopt};
        const std::string protocol = lower_case(client_.text("security.protocol", "PLAINTEXT"));
        const bool tls = protocol == "ssl" || protocol == "sasl_ssl";
        const bool sasl = protocol == "sasl_plaintext" || protocol == "sasl_ssl";
        if (!tls && !sasl && protocol != "plaintext")
            refuse(
                "security.protocol",
                "'" + client_.text("security.protocol") + "' is not a security protocol",
                "write PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL"
            );
        if (tls) access.tls = read_tls();
        if (sasl) access.sasl = read_sasl(tls, access.tokens);
        if (tls) refuse_unread("ssl.");
        if (sasl) refuse_unread("sasl.");
        return access;
    }

 private:
    // An absent key is reported at the line that needs it.
    void refuse(std::string_view key, std::string what, std::string fix = {}) {
        Setting* at = client_.use(key);
        if (at == nullptr && key.starts_with("sasl.")) at = client_.use("security.protocol");
        store_.refuse(at != nullptr ? *at : origin_, std::move(what), std::move(fix));
    }

    void refuse_unread(std::string_view prefix) {
        for (const auto& [key, setting] : client_.entries()) {
            if (!key.starts_with(prefix) || setting->is_used || setting->value.empty()) continue;
            if (!why_harmless(key).empty() || !is_known_key(key)) continue;
            store_.refuse(
                *setting, "the mirror does not support this security setting", "remove it"
            );
        }
    }

    std::vector<runtime::Endpoint> read_bootstrap() {
        std::vector<runtime::Endpoint> servers;
        const std::vector<std::string> words = words_of(client_.text("bootstrap.servers"), ',');
        for (const std::string& word : words) {
            // Kafka's clients skip a protocol before the host.
            const auto scheme = word.find("://");
            const auto address = runtime::Endpoint::parse(
                scheme == std::string::npos ? word : word.substr(scheme + 3)
            );
            if (address) servers.push_back(*address);
            if (!address) refuse("bootstrap.servers", "'" + word + "' is not host:port");
        }
        if (words.empty())
            refuse(
                "bootstrap.servers",
                "cluster " + cluster_ + " has no address",
                "set its bootstrap.servers"
            );
        return servers;
    }

    runtime::TlsIdentity read_tls() {
        for (const char* key :
             {"ssl.truststore.certificates", "ssl.keystore.certificate.chain", "ssl.keystore.key"})
            if (!client_.text(key).empty())
                refuse(
                    key,
                    "the mirror reads certificates and keys only from files",
                    "write it to a PEM file, and name that in ssl.truststore.location or "
                    "ssl.keystore.location"
                );
        // The mirror recognizes a store's format by its content.
        for (const char* key : {"ssl.truststore.type", "ssl.keystore.type"}) {
            const std::string type = lower_case(client_.text(key, "JKS"));
            if (type != "jks" && type != "pkcs12" && type != "pem")
                refuse(key, "the mirror cannot read this type of store", "use JKS, PKCS12 or PEM");
        }
        runtime::TlsIdentity tls;
        tls.domain = cluster_;
        tls.ca_file = client_.text("ssl.truststore.location");
        if (tls.ca_file.empty()) tls.ca_file = login::ca_file_of(std::string(config::kSystemCa));
        tls.certificate_file = client_.text("ssl.keystore.location");
        tls.key_file = client_.text(kKeyFileKey, tls.certificate_file);
        tls.trust_store_password = client_.text("ssl.truststore.password");
        tls.key_store_password = client_.text("ssl.keystore.password");
        tls.key_password = client_.text("ssl.key.password");
        tls.verifies_host_name =
            !client_.text("ssl.endpoint.identification.algorithm", "https").empty();
        return tls;
    }

    // Only Kafka's own handler is known to do what the mirror does.
    void read_client_credentials(client::SaslOptions& sasl, config::TokenAccess& tokens) {
        const std::string handler = client_.text("sasl.login.callback.handler.class");
        if (!handler.starts_with("org.apache.kafka.") ||
            !handler.ends_with(".OAuthBearerLoginCallbackHandler"))
            return refuse(
                "sasl.login.callback.handler.class",
                "from this file, OAUTHBEARER works only with Kafka's "
                "OAuthBearerLoginCallbackHandler",
                "describe other logins in a topology file"
            );
        tokens.token_url = client_.text("sasl.oauthbearer.token.endpoint.url");
        if (!config::protects_secrets(tokens.token_url))
            refuse(
                "sasl.oauthbearer.token.endpoint.url",
                "sasl.oauthbearer.token.endpoint.url must be an https URL"
            );
        constexpr std::string_view kExtension = "extension_";
        auto options = config::jaas_options(client_.text("sasl.jaas.config"));
        for (const auto& [name, value] : options) {
            if (name.starts_with(kExtension) &&
                config::is_sasl_extension(name.substr(kExtension.size()), value))
                tokens.extensions[name.substr(kExtension.size())] = value;
            else if (name != "clientId" && name != "clientSecret" && name != "scope")
                refuse("sasl.jaas.config", "the mirror does not support the option " + name);
        }
        tokens.client_id =
            client_.text("sasl.oauthbearer.client.credentials.client.id", options["clientId"]);
        tokens.scope = client_.text("sasl.oauthbearer.scope", options["scope"]);
        sasl.secret = client_.text(
            "sasl.oauthbearer.client.credentials.client.secret", options["clientSecret"]
        );
        if (tokens.client_id.empty() || sasl.secret.empty())
            refuse(
                "sasl.jaas.config",
                R"(sasl.jaas.config needs clientId="..." and clientSecret="...")"
            );
    }

    void read_keytab_login(client::SaslOptions& sasl) {
        auto options = config::jaas_options(client_.text("sasl.jaas.config"));
        options.emplace("serviceName", sasl.kerberos_service);
        sasl.kerberos_service = client_.text("sasl.kerberos.service.name", options["serviceName"]);
        sasl.user = options["principal"];
        sasl.secret_file = options["keyTab"];
        if (sasl.secret_file.empty())
            refuse(
                client_.peek("sasl.mechanism") != nullptr ? "sasl.mechanism" : "sasl.jaas.config",
                "GSSAPI needs a keytab, with which the mirror renews its tickets",
                R"(give sasl.jaas.config the options keyTab="..." and principal="...")"
            );
    }

    client::SaslOptions read_sasl(bool has_tls, config::TokenAccess& tokens) {
        client::SaslOptions sasl;
        sasl.allows_cleartext = !has_tls;  // the file has chosen SASL_PLAINTEXT
        const std::string name = client_.text("sasl.mechanism", "GSSAPI");
        const auto mechanism = identity::sasl_mechanism(name);
        if (!mechanism) {
            refuse(
                "sasl.mechanism",
                "the mirror cannot use the SASL mechanism " + name + " from this file",
                name == "AWS_MSK_IAM"
                    ? "use aws_msk_iam in a topology file"
                    : "use PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or GSSAPI"
            );
            return sasl;
        }
        sasl.mechanism = *mechanism;
        if (sasl.mechanism == client::SaslMechanism::kOauthBearer) {
            read_client_credentials(sasl, tokens);
            return sasl;
        }
        if (sasl.mechanism == client::SaslMechanism::kGssapi) {
            read_keytab_login(sasl);
            return sasl;
        }
        if (client_.peek("sasl.jaas.config") == nullptr && client_.peek(kUserKey) != nullptr) {
            sasl.user = client_.text(kUserKey);
            sasl.secret_file = client_.text(kPasswordFileKey);
            return sasl;
        }
        auto login = config::jaas_options(client_.text("sasl.jaas.config"));
        sasl.user = login["username"];
        sasl.secret = login["password"];
        if (sasl.user.empty() || sasl.secret.empty())
            refuse(
                "sasl.jaas.config", R"(sasl.jaas.config needs username="..." and password="...")"
            );
        if (lower_case(login["tokenauth"]) == "true")
            refuse("sasl.jaas.config", "the mirror cannot log in with a delegation token");
        return sasl;
    }

    Settings client_;
    std::string cluster_;
    Setting& origin_;
    SettingStore& store_;
};

// Interceptors that only measure change no record.
void refuse_interceptors(const Settings& client, SettingStore& store) {
    Setting* const list = client.use("interceptor.classes");
    if (list == nullptr) return;
    for (const std::string& name : words_of(list->value, ',')) {
        if (name.starts_with("io.confluent.monitoring.clients.interceptor.")) {
            list->note = "ignored: the mirror reports to Prometheus, not through interceptors";
        } else {
            store.refuse(
                *list,
                "an interceptor can change records, and the mirror runs no Java classes",
                "remove it"
            );
        }
    }
}

bool is_same_access(ClusterAccess first, ClusterAccess second) {
    std::ranges::sort(first.bootstrap);
    std::ranges::sort(second.bootstrap);
    return first == second;
}

// The most specific line on which two clients disagree.
Setting& line_that_differs(const Settings& first, const Settings& second, Setting& fallback) {
    Setting* found = nullptr;
    for (const auto& [one, other] : {std::pair{&first, &second}, {&second, &first}}) {
        for (const auto& [key, setting] : one->entries()) {
            const Setting* const counterpart = other->peek(key);
            const bool differs = counterpart == nullptr || counterpart->value != setting->value;
            if (!is_access_key(key) || !setting->is_used || !differs) continue;
            if (found == nullptr || setting->key.size() > found->key.size()) found = setting;
        }
    }
    return found != nullptr ? *found : fallback;
}

ClusterAccess access_of_clients(
    const Flow& flow, std::string_view side, const Settings& records, SettingStore& store
) {
    const std::string& name = side == "source" ? flow.source : flow.target;
    ClusterAccess access = AccessReader(records, name, *flow.origin, store).read();
    std::vector<const Settings*> connectors{&flow.connector};
    if (store.boolean(flow.checkpoints, "sync.group.offsets.enabled", false))
        connectors.push_back(&flow.checkpoints);
    for (const Settings* connector : connectors) {
        const Settings admin = settings_of_client(*connector, side, "admin");
        if (is_same_access(access, AccessReader(admin, name, *flow.origin, store).read())) continue;
        store.refuse(
            line_that_differs(records, admin, *flow.origin),
            concat(
                "the ",
                side == "source" ? "consumer" : "producer",
                " and the admin client reach cluster ",
                name,
                " with different addresses or credentials, but a link has one connection to it"
            ),
            "give both the same settings, and give that principal the ACLs of both"
        );
    }
    refuse_interceptors(records, store);
    access.client_id = records.text("client.id");
    return access;
}

}  // namespace

bool is_access_key(std::string_view key) {
    return key == "bootstrap.servers" || key == "security.protocol" || key.starts_with("ssl.") ||
           key.starts_with("sasl.");
}

void share_access_with_clients(Settings& cluster) {
    const Settings access = cluster.only(is_access_key);
    for (const auto& [key, setting] : access.entries())
        for (const char* client : {"producer.", "consumer.", "admin."})
            cluster.set_if_absent(client + key, *setting);
}

Settings settings_of_client(
    const Settings& connector, std::string_view side, std::string_view client
) {
    Settings settings = connector.under(concat(side, ".cluster.")).only(is_access_key);
    settings.overlay(connector.under(concat(client, ".")));
    settings.overlay(connector.under(concat(side, ".", client, ".")));
    return settings;
}

ClusterAccess access_to_source(const Flow& flow, SettingStore& store) {
    return access_of_clients(
        flow, "source", settings_of_client(flow.connector, "source", "consumer"), store
    );
}

// The worker's producer writes the records. A connector's own "producer." writes offset syncs only.
ClusterAccess access_to_target(const Flow& flow, SettingStore& store) {
    Settings producer = flow.worker.under("producer.");
    producer.overlay(flow.connector.under("producer.override."));
    return access_of_clients(flow, "target", producer, store);
}

}  // namespace sealane::mirror::mirrormaker
