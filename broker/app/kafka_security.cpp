#include "broker/app/kafka_security.hpp"

#include "common/base/text.hpp"
#include "common/config/jaas.hpp"
#include "common/config/scalar.hpp"

#include <algorithm>
#include <array>

namespace sealane::broker {

namespace {

using ClientAuthMode = runtime::TlsIdentity::ClientAuth;

constexpr std::string_view kJaasKey = "sasl.jaas.config";
constexpr std::string_view kHandlerKey = "sasl.server.callback.handler.class";
constexpr std::string_view kPlainUserOption = "user_";

constexpr auto kSecurityKeys = std::to_array<std::string_view>({
    "connections.max.reauth.ms",
    "sasl.enabled.mechanisms",
    "sasl.kerberos.principal.to.local.rules",
    "sasl.kerberos.service.name",  // a ticket for any key of the keytab is accepted
    "sasl.mechanism.controller.protocol",
    "sasl.mechanism.inter.broker.protocol",
    "sasl.oauthbearer.clock.skew.seconds",
    "sasl.oauthbearer.expected.audience",
    "sasl.oauthbearer.expected.issuer",
    "sasl.oauthbearer.jwks.endpoint.refresh.ms",
    "sasl.oauthbearer.jwks.endpoint.url",
    "sasl.oauthbearer.sub.claim.name",
    "ssl.client.auth",
    "ssl.endpoint.identification.algorithm",
    "ssl.key.password",
    "ssl.keystore.certificate.chain",
    "ssl.keystore.key",
    "ssl.keystore.location",
    "ssl.keystore.password",
    "ssl.keystore.type",
    "ssl.truststore.certificates",
    "ssl.truststore.location",
    "ssl.truststore.password",
    "ssl.truststore.type",
});

// Reads the keys of one listener.
class ListenerSecurity {
 public:
    ListenerSecurity(KafkaKeys& keys, const KafkaListener& listener)
        : keys_(&keys), listener_(&listener) {}

    runtime::TlsIdentity tls() {
        check_stores();
        runtime::TlsIdentity tls;
        tls.domain = listener_->name;
        tls.ca_file = text("ssl.truststore.location");
        tls.trust_store_password = text("ssl.truststore.password");
        tls.certificate_file = text("ssl.keystore.location");
        tls.key_file = tls.certificate_file;
        tls.key_store_password = text("ssl.keystore.password");
        tls.key_password = text("ssl.key.password");
        tls.verifies_host_name = !text("ssl.endpoint.identification.algorithm", "https").empty();
        tls.client_auth = client_auth();
        return tls;
    }

    SaslConfig sasl() {
        SaslConfig sasl;
        const std::string enabled = key("sasl.enabled.mechanisms");
        for (const std::string& name : keys_->words(enabled, "GSSAPI")) {
            const auto mechanism = identity::sasl_mechanism(name);
            if (!mechanism) {
                keys_->wrong(
                    enabled,
                    name + " is not supported",
                    "enable PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or GSSAPI"
                );
                continue;
            }
            sasl.mechanisms.push_back(*mechanism);
            check_handler(*mechanism);
            if (mechanism == SaslMechanism::kOauthBearer) {
                sasl.oauth = oauth();
            } else if (mechanism == SaslMechanism::kGssapi) {
                sasl.kerberos = kerberos();
            } else if (auto users = passwords(*mechanism); !users.empty()) {
                sasl.passwords[*mechanism] = std::move(users);
            }
        }
        sasl.max_reauth = std::chrono::milliseconds(number("connections.max.reauth.ms", 0));
        return sasl;
    }

    std::optional<NodeLogin> login(std::string_view mechanism_key) {
        const std::string name = keys_->text(mechanism_key, "GSSAPI");
        const auto mechanism = identity::sasl_mechanism(name);
        if (!mechanism || mechanism == SaslMechanism::kOauthBearer ||
            mechanism == SaslMechanism::kGssapi) {
            keys_->wrong(
                mechanism_key,
                "nodes cannot log in to listener " + listener_->name + " with " + name,
                "set it to PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512, or give the nodes an SSL listener"
            );
            return std::nullopt;
        }
        auto options = jaas(*mechanism);
        NodeLogin login{*mechanism, options["username"], options["password"]};
        if (!login.user.empty() && !login.password.empty()) return login;
        keys_->wrong(
            mechanism_key_for(*mechanism, kJaasKey),
            "nodes log in to listener " + listener_->name + " with " + name,
            R"(give this key the options username="..." and password="...")"
        );
        return std::nullopt;
    }

    void require(std::string_view name, std::string_view why) {
        if (!text(name).empty()) return;
        keys_->wrong("listeners", concat("listener ", listener_->name, " needs ", name, why));
    }

 private:
    [[nodiscard]] std::string key(std::string_view name) const {
        return keys_->key_for(listener_->name, name);
    }
    [[nodiscard]] std::string text(std::string_view name, std::string_view fallback = {}) const {
        return keys_->text(key(name), fallback);
    }
    [[nodiscard]] std::string mechanism_key_for(SaslMechanism mechanism, std::string_view name)
        const {
        const std::string prefix = in_small_letters(std::string(name_of(mechanism)));
        return KafkaKeys::own_key(listener_->name, concat(prefix, ".", name));
    }
    [[nodiscard]] std::map<std::string, std::string> jaas(SaslMechanism mechanism) const {
        return config::jaas_options(keys_->text(mechanism_key_for(mechanism, kJaasKey)));
    }

    std::int64_t number(std::string_view name, std::int64_t fallback) {
        const auto parsed = config::parse_int(text(name, std::to_string(fallback)));
        if (parsed && *parsed >= 0 && *parsed <= INT32_MAX) return *parsed;
        keys_->wrong(key(name), "expected a whole number from 0 to 2147483647");
        return fallback;
    }

    void check_stores() {
        for (const std::string_view name : {"ssl.keystore.type", "ssl.truststore.type"}) {
            const std::string type = in_capitals(text(name, "JKS"));
            if (type == "JKS" || type == "PKCS12" || type == "PEM") continue;
            keys_->wrong(key(name), type + " stores are not supported", "use PKCS12, JKS or PEM");
        }
        for (const std::string_view name :
             {"ssl.keystore.certificate.chain", "ssl.keystore.key", "ssl.truststore.certificates"
             }) {
            if (text(name).empty()) continue;
            keys_->wrong(
                key(name),
                "certificates and keys are read from files only",
                "name a PEM file in ssl.keystore.location or ssl.truststore.location"
            );
        }
    }

    ClientAuthMode client_auth() {
        // On SASL_SSL only the listener's own key asks for certificates (KIP-684).
        const std::string name = listener_->sasl
                                     ? KafkaKeys::own_key(listener_->name, "ssl.client.auth")
                                     : key("ssl.client.auth");
        const std::string asked = in_small_letters(keys_->text(name, "none"));
        if (asked == "required") return ClientAuthMode::kRequired;
        if (asked == "requested") return ClientAuthMode::kRequested;
        if (asked != "none")
            keys_->wrong(name, "'" + asked + "' is none of none, requested, required");
        return ClientAuthMode::kNone;
    }

    // A class of the operator's own would check logins in another way than this broker does.
    void check_handler(SaslMechanism mechanism) {
        const std::string name = mechanism_key_for(mechanism, kHandlerKey);
        const std::string handler = keys_->text(name);
        if (handler.empty() || handler.starts_with("org.apache.kafka.common.security.")) return;
        keys_->wrong(name, "cannot be followed", "it names a Java class, which cannot run here");
    }

    std::map<std::string, std::string> passwords(SaslMechanism mechanism) {
        auto options = jaas(mechanism);
        std::map<std::string, std::string> users;
        if (mechanism != SaslMechanism::kPlain) {
            // It stands in for kafka-storage format --add-scram: the first user has to exist.
            if (!options["username"].empty() && !options["password"].empty())
                users[options["username"]] = options["password"];
            return users;
        }
        for (const auto& [option, password] : options) {
            if (option.starts_with(kPlainUserOption) && !password.empty())
                users[option.substr(kPlainUserOption.size())] = password;
        }
        if (users.empty()) {
            keys_->wrong(
                mechanism_key_for(mechanism, kJaasKey),
                "listener " + listener_->name + " has no users of PLAIN",
                R"(list them in this key as user_NAME="PASSWORD"; a separate JAAS file is not read)"
            );
        }
        return users;
    }

    KerberosConfig kerberos() {
        constexpr std::string_view kRules = "sasl.kerberos.principal.to.local.rules";
        KerberosConfig kerberos{jaas(SaslMechanism::kGssapi)["keyTab"], {}};
        if (kerberos.keytab.empty())
            keys_->wrong(
                mechanism_key_for(SaslMechanism::kGssapi, kJaasKey),
                "listener " + listener_->name + " offers GSSAPI, but has no keytab",
                R"(give this key the option keyTab="...", or set sasl.enabled.mechanisms)"
            );
        const auto rules = identity::KerberosRules::parse(text(kRules, "DEFAULT"));
        if (rules)
            kerberos.rules = *rules;
        else
            keys_->wrong(key(kRules), rules.error().detail());
        return kerberos;
    }

    OauthConfig oauth() {
        constexpr std::string_view kUrl = "sasl.oauthbearer.jwks.endpoint.url";
        constexpr std::string_view kWhy = " to check tokens";
        for (const std::string_view name :
             {"sasl.oauthbearer.expected.issuer", "sasl.oauthbearer.expected.audience"})
            require(name, kWhy);
        OauthConfig oauth;
        const std::string url = text(kUrl);
        if (url.starts_with("file:")) {
            oauth.jwks_file = url.substr(url.starts_with("file://") ? 7 : 5);
        } else if (url.starts_with("https://") || url.starts_with("http://")) {
            oauth.jwks_url = url;
        } else {
            keys_->wrong(
                key(kUrl),
                "the keys that sign tokens need a URL",
                "write https://HOST/PATH or file:/PATH"
            );
        }
        oauth.jwks_refresh = std::chrono::milliseconds(std::clamp<std::int64_t>(
            number("sasl.oauthbearer.jwks.endpoint.refresh.ms", to_ms(oauth.jwks_refresh)),
            1000,
            86'400'000
        ));
        oauth.issuer = text("sasl.oauthbearer.expected.issuer");
        oauth.audience = keys_->words(key("sasl.oauthbearer.expected.audience"));
        oauth.principal_claim = text("sasl.oauthbearer.sub.claim.name", "sub");
        oauth.clock_skew = std::chrono::seconds(number("sasl.oauthbearer.clock.skew.seconds", 30));
        return oauth;
    }

    KafkaKeys* keys_;
    const KafkaListener* listener_;
};

}  // namespace

bool is_kafka_security_key(std::string_view key) {
    const auto after_mechanism = key.substr(std::min(key.find('.'), key.size()));
    return std::ranges::find(kSecurityKeys, key) != kSecurityKeys.end() ||
           after_mechanism == concat(".", kJaasKey) || after_mechanism == concat(".", kHandlerKey);
}

void read_listener_security(KafkaKeys& keys, const KafkaListener& listener, ListenerConfig& out) {
    ListenerSecurity security(keys, listener);
    if (listener.sasl) out.sasl = security.sasl();
    if (!listener.tls) return;
    out.tls = security.tls();
    security.require("ssl.keystore.location", "");
    if (out.tls->client_auth != ClientAuthMode::kNone)
        security.require("ssl.truststore.location", " to verify its clients");
}

NodeCredentials read_node_credentials(
    KafkaKeys& keys, const KafkaListener& listener, std::string_view mechanism_key
) {
    ListenerSecurity security(keys, listener);
    NodeCredentials credentials;
    if (listener.sasl) credentials.login = security.login(mechanism_key);
    if (!listener.tls) return credentials;
    credentials.tls = security.tls();
    security.require("ssl.truststore.location", " to verify the other nodes");
    return credentials;
}

}  // namespace sealane::broker
