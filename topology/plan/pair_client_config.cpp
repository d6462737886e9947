#include "topology/plan/pair_client_config.hpp"

#include "common/base/text.hpp"
#include "topology/model/pair.hpp"
#include "topology/model/quorum.hpp"

#include <algorithm>
#include <map>
#include <tuple>

namespace sealane::topology {
namespace {

std::string client_tls_lines(
    const Domain& domain, bool has_sasl, ClientAuth client_auth, ClientLibrary library
) {
    const IdentityFiles files = client_identity(domain);
    const bool is_java = library == ClientLibrary::kJava;
    std::string out = has_sasl ? "security.protocol=SASL_SSL\n" : "security.protocol=SSL\n";
    out += is_java ? "ssl.truststore.type=PEM\nssl.truststore.location=" : "ssl.ca.location=";
    // OpenSSL accepts an intermediate CA only together with its root.
    out += (is_java || domain.chain_file.empty() ? files.ca : domain.chain_file) + "\n";
    if (client_auth == ClientAuth::kNone) return out;
    out += "# To give an application its own certificate: sealane domain issue " +
           domain.name.value + " NAME\n";
    if (!is_java)
        return out + "ssl.certificate.location=" + files.certificate +
               "\nssl.key.location=" + files.key + "\n";
    const std::string store = domain.secrets.value + "/client.pem";
    return out + "# Java reads key and certificate from one file:\n#   (umask 077; cat " +
           files.key + " " + files.certificate + " > " + store +
           ")\nssl.keystore.type=PEM\nssl.keystore.location=" + store + "\n";
}

// The lines that an application's owner has to complete are comments: there is no default login.
// `noun` is "pair" or "cluster".
std::string client_login_lines(
    const ListenerSasl& sasl,
    const std::string& noun,
    const std::string& name,
    ClientLibrary library
) {
    const identity::SaslMechanism mechanism = sasl.mechanisms.front();
    const bool is_java = library == ClientLibrary::kJava;
    const bool is_plain = mechanism == identity::SaslMechanism::kPlain;
    const std::string jaas = "#sasl.jaas.config=org.apache.kafka.common.security.";
    std::string out = "sasl.mechanism=" + std::string(name_of(mechanism)) + "\n";
    if (mechanism == identity::SaslMechanism::kGssapi)
        return out +
               "sasl.kerberos.service.name=kafka\n# Complete this with the application's "
               "keytab:\n" +
               (is_java ? "#sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required "
                          "useKeyTab=true keyTab=\"FILE\" principal=\"NAME@REALM\";\n"
                        : "#sasl.kerberos.keytab=FILE\n#sasl.kerberos.principal=NAME@REALM\n");
    if (mechanism == identity::SaslMechanism::kOauthBearer) {
        out +=
            "# Complete these lines with the application's account at the token issuer:\n"
            "#sasl.oauthbearer.token.endpoint.url=URL\n";
        if (!is_java)
            return out +
                   "#sasl.oauthbearer.method=oidc\n#sasl.oauthbearer.client.id=ID\n"
                   "#sasl.oauthbearer.client.secret=SECRET\n";
        return out +
               "#sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer."
               "OAuthBearerLoginCallbackHandler\n" +
               jaas +
               "oauthbearer.OAuthBearerLoginModule required clientId=\"ID\" "
               "clientSecret=\"SECRET\";\n";
    }
    out += is_plain ? "# Add the application to the " + noun +
                          "'s plain_users_file, and complete this:\n"
                    : "# Create a user with `sealane user set NAME --" + noun + "=" + name +
                          "`, and complete this:\n";
    if (!is_java) return out + "#sasl.username=NAME\n#sasl.password=PASSWORD\n";
    return out + jaas + (is_plain ? "plain.PlainLoginModule" : "scram.ScramLoginModule") +
           " required username=\"NAME\" password=\"PASSWORD\";\n";
}

std::string client_dns_lines(const Topology& topology, const Pair& pair) {
    std::string out;
    for (const DnsName& one : dns_names_of(topology, pair)) {
        out += "#   " + one.name;
        for (const std::string& host : one.hosts) out += "  " + host;
        out += "\n";
    }
    if (out.empty())
        return "# This pair has no second addresses (clients.names). Java clients before 4.0 can "
               "then stall\n"
               "# for minutes at a site whose packets vanish.\n";
    return concat(
        "# Each of these DNS names needs ",
        pair.far ? "an address record" : "two address records, one",
        " for each host after it:\n",
        out
    );
}

// A request outlasts the wait for a lost standby, or the client would retry it for nothing.
std::string client_timeout_lines(
    const Topology& topology, const Pair& pair, ClientLibrary library
) {
    const std::string request_ms = std::to_string(
        to_ms(std::clamp<Duration>(pair.degrade_after.value_or(Duration(0)) + 2s, 5s, 30s))
    );
    const std::string why =
        "# A client leaves a site whose packets vanish only when these timeouts have passed.\n";
    if (library == ClientLibrary::kLibrdkafka)
        return why + "socket.timeout.ms=" + request_ms +
               "\nsocket.connection.setup.timeout.ms=2000\nreconnect.backoff.max.ms=1000\n";
    // Bootstrapping again makes a consumer rebalance, which second addresses avoid.
    const char* trigger_ms = second_addresses_of(topology, pair).empty() ? "5000" : "30000";
    return concat(
        why,
        "request.timeout.ms=",
        request_ms,
        "\n",
        "socket.connection.setup.timeout.ms=2000\n",
        "socket.connection.setup.timeout.max.ms=2000\n",
        "# By default, each lost broker that a client tries after a failover costs it 1 s.\n",
        "retry.backoff.max.ms=200\n",
        "reconnect.backoff.max.ms=500\n",
        "metadata.recovery.strategy=rebootstrap\n",
        "metadata.recovery.rebootstrap.trigger.ms=",
        trigger_ms,
        "\n",
        "# Kafka Streams waits this long for the lost site in a rebalance.\n",
        "admin.default.api.timeout.ms=",
        request_ms,
        "\n",
        "# With its default of 10 s, a primary that is handing over would fence Kafka Streams.\n",
        "transaction.timeout.ms=60000\n"
    );
}

// The listeners of one name in a cluster.
struct ClientListener {
    const Listener* first = nullptr;
    std::string bootstrap;
    std::size_t brokers = 0;
    bool is_inter_broker = false;

    // Only applications can use a listener with SASL, and they may not reach the brokers' own.
    [[nodiscard]] auto preference() const {
        return std::tuple(
            first->sasl.has_value(), first->security == ListenerSecurity::kTls, !is_inter_broker
        );
    }
};

std::map<std::string, ClientListener> client_listeners_of(const Cluster& cluster) {
    std::map<std::string, ClientListener> all;
    for (const Broker& broker : cluster.brokers)
        for (const Listener& listener : broker.listeners) {
            const auto address = reachable_address(listener);
            if (!address) continue;
            ClientListener& one = all[listener.name.value];
            if (one.first == nullptr) one.first = &listener;
            one.bootstrap += (one.bootstrap.empty() ? "" : ",") + address->to_string();
            ++one.brokers;
            if (inter_broker_listener(cluster, broker) == &listener) one.is_inter_broker = true;
        }
    return all;
}

}  // namespace

std::vector<DnsName> dns_names_of(const Topology& topology, const Pair& pair) {
    std::vector<DnsName> all;
    if (!pair.names) return all;
    const std::vector<SecondAddress> seconds = second_addresses_of(topology, pair);
    for (const PairSide& side : sides_of(topology, pair))
        for (const Broker& broker : side.cluster.brokers) {
            const auto own = reachable_address(side.listener_on_host(broker));
            if (!own) continue;
            DnsName& one = all.emplace_back(DnsName{side.dns_name(broker), {own->host}});
            for (const SecondAddress& second : seconds)
                if (second.name == one.name) one.hosts.push_back(second.other_host);
        }
    return all;
}

// The hosts, and not the names with two records: librdkafka picks one record at random, and reports
// that all brokers are down if it has picked the closed second address of each.
std::string pair_bootstrap(const Topology& topology, const Pair& pair) {
    std::string list;
    for (const PairSide& side : sides_of(topology, pair))
        for (const Broker& broker : side.cluster.brokers)
            if (const auto address = reachable_address(side.listener_on_host(broker)))
                list += (list.empty() ? "" : ",") + address->to_string();
    return list;
}

std::string pair_client_config(const Topology& topology, const Pair& pair, ClientLibrary library) {
    std::string out = "bootstrap.servers=" + pair_bootstrap(topology, pair) + "\n";
    out += client_dns_lines(topology, pair);
    if (const Domain* const domain = client_domain_of(topology, pair))
        out += client_tls_lines(*domain, pair.sasl.has_value(), pair.client_auth, library);
    if (pair.sasl) out += client_login_lines(*pair.sasl, "pair", pair.name.value, library);
    // This is a comment because librdkafka's consumers warn of producer settings.
    if (library == ClientLibrary::kLibrdkafka)
        out +=
            "# Uncomment this for producers, or a retry after a timeout or a failover can store a\n"
            "# record twice. Consumers ignore it with a warning.\n"
            "#enable.idempotence=true\n";
    return out + client_timeout_lines(topology, pair, library);
}

Result<std::string> cluster_client_config(
    const Topology& topology,
    const std::string& name,
    ClientLibrary library,
    const std::string& listener
) {
    const Cluster* const cluster = topology.find_cluster(name);
    if (cluster == nullptr || cluster->kind != ClusterKind::kSealane)
        return fail(ErrorCode::kBadConfig, "no Sealane cluster '" + name + "' in " + topology.file);
    const auto all = client_listeners_of(*cluster);
    if (all.empty())
        return fail(ErrorCode::kBadConfig, "no listener of " + name + " has an address");
    std::string names;
    for (const auto& one : all) names += (names.empty() ? "" : ", ") + one.first;
    const auto chosen = listener.empty()
                            ? std::ranges::max_element(
                                  all, {}, [](const auto& one) { return one.second.preference(); }
                              )
                            : all.find(listener);
    if (chosen == all.end())
        return fail(
            ErrorCode::kBadConfig, concat("no listener '", listener, "'; ", name, " has ", names)
        );
    const Listener* const first = chosen->second.first;
    std::string out = "bootstrap.servers=" + chosen->second.bootstrap + "\n";
    if (all.size() > 1)
        out += concat(
            "# This is the listener ",
            chosen->first,
            "; the command's third argument chooses among ",
            names,
            ".\n"
        );
    if (chosen->second.brokers < cluster->brokers.size())
        out += concat(
            "# Only ",
            chosen->second.brokers,
            " of ",
            cluster->brokers.size(),
            " brokers have this listener, and clients need all of them.\n"
        );
    for (const Pair& pair : topology.pairs)
        if (pair.index_of(name))
            out +=
                "# These settings follow no failover. For the pair's topics: sealane pair "
                "client-config " +
                pair.name.value + "\n";
    const Domain* const domain = topology.find_domain(cluster->domain.value);
    if (first->security == ListenerSecurity::kTls && domain != nullptr)
        out += client_tls_lines(*domain, first->sasl.has_value(), first->client_auth, library);
    if (first->sasl) out += client_login_lines(*first->sasl, "cluster", name, library);
    return out;
}

}  // namespace sealane::topology
