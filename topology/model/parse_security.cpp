#include "topology/model/parse_security.hpp"

#include "common/config/service_keys.hpp"
#include "common/identity/ip_address.hpp"
#include "common/identity/kerberos_rules.hpp"
#include "topology/model/pair.hpp"
#include "topology/model/principal.hpp"
#include "topology/model/text_codec.hpp"

#include <algorithm>
#include <set>

namespace sealane::topology {
namespace {

using identity::SaslMechanism;

void check_mechanism_key(
    config::ObjectReader& r, const ListenerSasl& sasl, SaslMechanism mechanism, const char* key
) {
    const std::string name(name_of(mechanism));
    const bool is_there = r.peek(key) != nullptr;
    if (sasl.offers(mechanism) && !is_there)
        r.wrong("mechanisms", name + " needs the key '" + key + "'", "add it");
    if (!sasl.offers(mechanism) && is_there)
        r.wrong(key, "this key is for " + name, "add that to mechanisms, or leave the key out");
}

void read_sasl_keys(config::ObjectReader& r, ListenerSasl& sasl) {
    sasl.mark = r.mark();
    r.optional("or_certificate", sasl.or_certificate);
    r.optional("plain_users_file", sasl.plain_users_file, config::not_empty());
    r.object("oauthbearer", [&sasl](config::ObjectReader& inner) {
        if (!inner.optional("jwks_url", sasl.jwks_url))
            inner.required("jwks_file", sasl.jwks_file, config::not_empty());
        else if (inner.optional("jwks_file", sasl.jwks_file))
            inner.wrong("jwks_url", "jwks_file is set too", "remove one of them");
        else if (!sasl.jwks_url.starts_with("https://"))
            inner.wrong(
                "jwks_url", "'" + sasl.jwks_url + "' is not an https URL", "write https://HOST/PATH"
            );
        inner.required("issuer", sasl.issuer, config::not_empty());
        inner.required("audience", sasl.audience, config::not_empty());
        inner.optional("principal_claim", sasl.principal_claim, config::not_empty());
    });
    r.object("kerberos", [&sasl](config::ObjectReader& inner) {
        constexpr std::string_view kRules = "principal_to_local_rules";
        inner.required("keytab", sasl.keytab, config::not_empty());
        inner.optional(kRules, sasl.kerberos_rules);
        if (const auto rules = identity::KerberosRules::parse(sasl.kerberos_rules); !rules)
            inner.wrong(kRules, rules.error().detail(), "");
    });
    if (!r.required("mechanisms", sasl.mechanisms, config::not_empty())) return;
    if (std::set(sasl.mechanisms.begin(), sasl.mechanisms.end()).size() != sasl.mechanisms.size())
        r.wrong("mechanisms", "a mechanism is named twice", "remove one");
    check_mechanism_key(r, sasl, SaslMechanism::kPlain, "plain_users_file");
    check_mechanism_key(r, sasl, SaslMechanism::kOauthBearer, "oauthbearer");
    check_mechanism_key(r, sasl, SaslMechanism::kGssapi, "kerberos");
}

}  // namespace

std::optional<ListenerSasl> read_listener_sasl(
    config::ObjectReader& r, ListenerSecurity security, ClientAuth& client_auth
) {
    ListenerSasl sasl;
    if (!r.object("sasl", [&sasl](config::ObjectReader& inner) { read_sasl_keys(inner, sasl); }))
        return std::nullopt;
    if (security == ListenerSecurity::kPlain)
        r.wrong("sasl", "without TLS, logins can be overheard or taken over", "use tls: domain");
    if (const config::Node* const asked = r.peek("client_auth");
        sasl.or_certificate && asked != nullptr && asked->scalar == "none")
        r.wrong(
            "client_auth", "sasl.or_certificate needs the clients' certificates", "leave it out"
        );
    client_auth = sasl.or_certificate ? ClientAuth::kRequested : ClientAuth::kNone;
    return sasl;
}

std::optional<ClusterTls> read_cluster_tls(config::ObjectReader& r) {
    const config::Node* const node = r.peek("tls");
    if (node == nullptr || node->kind != config::Node::Kind::kMapping) return std::nullopt;
    ClusterTls tls;
    r.object("tls", [&tls](config::ObjectReader& inner) {
        inner.required("ca", tls.ca, config::not_empty());
        if (inner.peek("certificate") == nullptr && inner.peek("key") == nullptr) return;
        inner.required("certificate", tls.certificate, config::not_empty());
        inner.required("key", tls.key, config::not_empty());
    });
    return tls;
}

std::optional<SaslAccess> read_sasl_access(config::ObjectReader& r) {
    SaslAccess sasl;
    const bool is_set = r.object("sasl", [&sasl](config::ObjectReader& inner) {
        inner.required("mechanism", sasl.mechanism);
        inner.optional("user", sasl.user);
        if (sasl.mechanism == SaslMechanism::kGssapi)
            inner.optional("service_name", sasl.kerberos_service, config::not_empty());
        if (sasl.mechanism == SaslMechanism::kOauthBearer)
            sasl.tokens = config::read_token_access(inner, '_');
        if (sasl.tokens.aws.method.empty())
            inner.required("secret_file", sasl.secret_file, config::not_empty());
    });
    return is_set ? std::optional(std::move(sasl)) : std::nullopt;
}

void check_sasl_listeners(config::ObjectReader& r, const Broker& broker) {
    const auto has_sasl = [](const Listener& listener) { return listener.sasl.has_value(); };
    if (std::ranges::none_of(broker.listeners, has_sasl) ||
        std::ranges::any_of(broker.listeners, &Listener::has_tls_without_sasl))
        return;
    r.wrong(
        "listeners",
        "brokers, mirrors and the operator have certificates, and cannot use a listener with SASL",
        "add a TLS listener without sasl"
    );
}

void check_pair_keytab(config::ObjectReader& r, const Pair& pair) {
    if (!pair.sasl || !pair.sasl->keytab) return;
    if (!pair.sasl->keytab->value.contains("{cluster}"))
        r.wrong(
            "sasl",
            "one keytab would give each cluster the keys of the other",
            "put {cluster} into the keytab's path, and create a file for each cluster"
        );
    if (pair.names)
        r.wrong(
            "names",
            "with GSSAPI, both clusters would need the key of each second address",
            "leave it out, or choose another mechanism"
        );
}

std::vector<std::string> read_certificate_names(config::ObjectReader& r, bool has_tls) {
    constexpr std::string_view kKey = "certificate_names";
    std::vector<std::string> names;
    if (r.optional(kKey, names, config::not_empty()) && !has_tls)
        r.wrong(kKey, "there is no TLS listener", "leave it out");
    for (const std::string& name : names) {
        const std::string_view host = std::string_view(name).substr(name.starts_with("*.") ? 2 : 0);
        if (is_dns_name(host) || identity::canonical_address(name)) continue;
        r.wrong(kKey, "'" + name + "' is not a host name or address", "write it without a port");
    }
    return names;
}

std::optional<Text> read_dns_domain(config::ObjectReader& r) {
    std::optional<Text> domain;
    if (r.optional("names", domain) && !is_dns_name(domain->value))
        r.wrong(
            "names",
            "'" + domain->value + "' is not a DNS domain",
            "write one such as orders.example.com"
        );
    return domain;
}

void read_renewal(config::ObjectReader& r, Domain& domain) {
    std::string renewal = "operator";
    r.optional("renewal", renewal);
    domain.renews_on_hosts = renewal == "hosts";
    if (renewal != "hosts" && renewal != "operator")
        r.wrong("renewal", "'" + renewal + "' is not valid", "write operator or hosts");
}

void read_people(config::ObjectReader& r, Domain& domain) {
    r.optional("admins", domain.admins);
    r.optional("viewers", domain.viewers);
    r.optional("revoked", domain.revoked);
    for (auto* people : {&domain.admins, &domain.viewers, &domain.revoked})
        for (std::string& name : *people)
            name = Principal::in_domain(name, domain.name.value).text();
    std::vector<std::string> others = domain.admins;
    for (const char* role : {"operator", "broker", "mirror", "links"})
        others.push_back(role_identity(domain, role).principal);
    if (const auto both = std::ranges::find_first_of(domain.viewers, others);
        both != domain.viewers.end())
        r.wrong("viewers", *both + " has another role already", "choose another name");
    others.insert(others.end(), domain.viewers.begin(), domain.viewers.end());
    for (const std::string& principal : domain.revoked) {
        if (!principal.starts_with("User:") || principal.contains('*') ||
            principal == "User:ANONYMOUS")
            r.wrong(
                "revoked",
                "'" + principal + "' names no identity",
                R"(write NAME, or "User:SUBJECT" in quotes)"
            );
        if (std::ranges::count(others, principal) > 0)
            r.wrong(
                "revoked",
                principal + " still has a role",
                "remove it from admins or viewers; to replace a shared key, rotate the CA"
            );
    }
}

std::string read_advertised_host(config::ObjectReader& r) {
    std::string host;
    if (!r.optional("advertised", host)) return host;
    if (!host.contains("{cluster}") || !host.contains("{id}") ||
        !is_dns_name(advertised_host_of(host, "a", 1)))
        r.wrong(
            "advertised",
            "'" + host + "' does not give each broker a host name",
            "write for example \"kafka-{id}.{cluster}.example.com\""
        );
    return host;
}

void read_fence(config::ObjectReader& r, Cluster& cluster) {
    std::string fence = "manual";
    r.optional("fence", fence);
    if (fence == "acls") cluster.fence = KafkaFence::kAcls;
    if (fence != "acls" && fence != "manual")
        r.wrong("fence", "'" + fence + "' is not valid", "write acls or manual");
    if (r.optional("mirror_principal", cluster.mirror_principal) &&
        !cluster.mirror_principal.starts_with("User:"))
        r.wrong("mirror_principal", "this is no principal", "write User:NAME, as in Kafka's ACLs");
    // Kafka's own rules map a Kerberos principal to a user.
    const bool is_known = cluster.sasl ? !cluster.sasl->user.empty() &&
                                             cluster.sasl->mechanism != SaslMechanism::kGssapi
                                       : !cluster.own_tls;
    if (fence == "acls" && !is_known && cluster.mirror_principal.empty())
        r.wrong(
            "fence",
            "the login does not show the mirror's principal",
            "add mirror_principal: User:NAME"
        );
}

}  // namespace sealane::topology
