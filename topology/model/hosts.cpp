#include "topology/model/hosts.hpp"

#include "topology/model/kubernetes.hpp"
#include "topology/model/text_codec.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

constexpr std::uint16_t kHostListenerPort = 9093;
constexpr std::uint16_t kHostAdminPort = 9644;
constexpr std::uint16_t kHostMirrorAdminPort = 9744;
constexpr std::uint16_t kHostLinksPort = 9790;
constexpr std::size_t kDefaultMirrors = 2;

void check_host(config::ObjectReader& r, std::string_view key, const std::string& host) {
    if (!is_host_name(host))
        r.wrong(
            key, "'" + host + "' is not a host name or address", "set the login user in `reach`"
        );
}

HostPort bound_for(const Text& host, std::uint16_t port) {
    if (is_loopback(host.value)) return {host.value, port};
    return {host.value.contains(':') ? "::" : "0.0.0.0", port};
}

// A broker that runs without the default addresses must not gain open or colliding ports.
bool takes_default_addresses(const Topology& topology, const Broker& broker) {
    for (const Listener& listener : broker.listeners)
        if (listener.address && (!listener.sasl || listener.address->port == kHostListenerPort))
            return false;
    if (!is_loopback(broker.host->value)) return true;
    for (const Cluster& cluster : topology.clusters)
        for (const Broker& other : cluster.brokers)
            if (&other != &broker && other.host && other.host->value == broker.host->value)
                return false;
    return true;
}

// Returns whether the broker had nothing but its host to go by.
bool place_on_host(const Topology& topology, Broker& broker) {
    if (!broker.host) return false;
    const auto own = std::ranges::find_if(broker.listeners, &Listener::has_tls_without_sasl);
    const bool is_bare = own != broker.listeners.end() && !own->address &&
                         (own->advertised || takes_default_addresses(topology, broker));
    if (is_bare)
        own->address =
            bound_for(*broker.host, own->advertised ? own->advertised->port : kHostListenerPort);
    if (is_bare && !broker.admin) broker.admin = bound_for(*broker.host, kHostAdminPort);
    for (auto* listeners : {&broker.listeners, &broker.pair_listeners})
        for (Listener& listener : *listeners)
            if (!listener.advertised && listener.address &&
                is_wildcard_host(listener.address->host) && listener.address->port != 0)
                listener.advertised = HostPort{broker.host->value, listener.address->port};
    return is_bare;
}

}  // namespace

bool is_host_name(std::string_view host) {
    return !host.empty() && host.front() != '-' &&
           host.find_first_not_of(
               "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-:"
           ) == std::string_view::npos;
}

std::vector<MirrorProcess> default_mirrors(const Cluster& cluster) {
    std::vector<MirrorProcess> mirrors;
    for (const Broker& broker : cluster.brokers) {
        if (!broker.host || mirrors.size() == kDefaultMirrors) break;
        MirrorProcess& mirror = mirrors.emplace_back();
        mirror.domain = cluster.domain;
        mirror.host = broker.host;
        mirror.admin = bound_for(*mirror.host, kHostMirrorAdminPort);
        mirror.admin_mark = mirror.host->mark;
    }
    return mirrors;
}

void read_host(config::ObjectReader& r, std::optional<Text>& host) {
    if (r.optional("host", host)) check_host(r, "host", host->value);
}

Listener default_listener(Mark mark) {
    Listener listener;
    listener.name = {"tls", mark};
    listener.address_mark = mark;
    return listener;
}

std::vector<Broker> read_broker_hosts(config::ObjectReader& r) {
    std::vector<Text> hosts;
    r.optional("hosts", hosts, config::not_empty());
    if (!hosts.empty() && r.peek("brokers") != nullptr)
        r.wrong("hosts", "a cluster has either hosts or brokers", "give each broker a `host`");
    std::vector<Broker> brokers;
    for (const Text& host : hosts) {
        check_host(r, "hosts", host.value);
        if (std::ranges::count(host.value, ':') == 1)
            r.wrong(
                "hosts",
                "'" + host.value + "' has a port",
                "leave it out, or list `brokers` with their listeners"
            );
        Broker& broker = brokers.emplace_back();
        broker.id = static_cast<std::int32_t>(brokers.size());
        broker.host = host;
        broker.mark = broker.admin_mark = host.mark;
        broker.listeners = {default_listener(host.mark)};
    }
    return brokers;
}

void place_on_hosts(Topology& topology) {
    std::set<std::string> without_mirror = topology.mirrored_domains();
    for (const MirrorProcess& mirror : topology.mirrors) without_mirror.erase(mirror.domain.value);
    for (Cluster& cluster : topology.clusters) {
        if (kubernetes_of(topology, cluster) != nullptr) continue;
        bool is_bare = !cluster.brokers.empty();
        for (Broker& broker : cluster.brokers) is_bare = place_on_host(topology, broker) && is_bare;
        if (is_bare && without_mirror.erase(cluster.domain.value) > 0)
            std::ranges::move(default_mirrors(cluster), std::back_inserter(topology.mirrors));
    }
    std::set<std::string> called;
    for (const Link& meeting : topology.meetings())
        if (topology.crosses_hosts(meeting))
            called.emplace(topology.domain_of(meeting.callee().value));
    for (MirrorProcess& mirror : topology.mirrors)
        if (mirror.host && !mirror.address && called.contains(mirror.domain.value))
            mirror.address = bound_for(
                *mirror.host, mirror.advertised ? mirror.advertised->port : kHostLinksPort
            );
}

}  // namespace sealane::topology
