#include "topology/model/pair.hpp"

#include "topology/model/quorum.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::topology {

Listener PairSide::listener_on_host(const Broker& broker) const {
    Listener made;
    made.name = {"pair-" + pair.name.value, pair.name.mark};
    made.security = pair.client_domain ? ListenerSecurity::kTls : ListenerSecurity::kPlain;
    made.client_auth = pair.client_auth;
    made.sasl = sasl_of_broker(pair.sasl, cluster, broker);
    for (const Listener& own : broker.pair_listeners) {
        if (own.name.value != pair.name.value) continue;
        made.address = own.address;
        made.advertised = own.advertised;
        made.address_mark = own.address_mark;
        return made;
    }
    const std::uint16_t port = pair.ports.at(index);
    made.address = HostPort{"127.0.0.1", port};
    made.address_mark = pair.ports_mark;
    const Listener* usual = inter_broker_listener(cluster, broker);
    if (usual != nullptr && usual->address) made.address->host = usual->address->host;
    if (usual != nullptr && usual->advertised)
        made.advertised = HostPort{usual->advertised->host, port};
    if (!pair.advertised_host.empty())
        made.advertised =
            HostPort{advertised_host_of(pair.advertised_host, cluster.name.value, broker.id), port};
    return made;
}

Listener PairSide::listener(const Broker& broker) const {
    Listener made = listener_on_host(broker);
    if (const auto address = reachable_address(made); address && pair.names)
        made.advertised = HostPort{dns_name(broker), address->port};
    return made;
}

std::string PairSide::dns_name(const Broker& broker) const {
    return cluster.name.value + "-" + std::to_string(broker.id) + "." + pair.names->value;
}

IdentityFiles PairSide::identity(const Domain& clients) const {
    return role_identity(clients, "pair-" + pair.name.value + "-" + cluster.name.value);
}

std::vector<PairSide> sides_of(const Topology& topology, const Pair& pair) {
    std::vector<PairSide> sides;
    for (std::size_t i = 0; i < pair.members().size(); ++i)
        if (const Cluster* cluster = topology.find_cluster(pair.member(i).value))
            sides.push_back({pair, *cluster, i});
    return sides;
}

std::vector<PairSide> all_pair_sides(const Topology& topology) {
    std::vector<PairSide> sides;
    for (const Pair& pair : topology.pairs)
        for (const PairSide& side : sides_of(topology, pair)) sides.push_back(side);
    return sides;
}

std::vector<PairSide> pair_sides_of(const Topology& topology, const Cluster& cluster) {
    std::vector<PairSide> sides;
    for (const Pair& pair : topology.pairs) {
        if (!pair.index_of(cluster.name.value)) continue;
        for (const PairSide& side : sides_of(topology, pair))
            if (side.cluster.name.value == cluster.name.value) sides.push_back(side);
    }
    return sides;
}

namespace {

void add_second_addresses(
    const PairSide& side, const PairSide& other, std::vector<SecondAddress>& all
) {
    const std::vector<Broker>& partners = other.cluster.brokers;
    for (std::size_t i = 0; i < side.cluster.brokers.size() && !partners.empty(); ++i) {
        const Broker& broker = side.cluster.brokers[i];
        const Broker& partner = partners[i % partners.size()];
        const Listener there = other.listener_on_host(partner);
        const auto own = reachable_address(side.listener_on_host(broker));
        const auto second = reachable_address(there);
        if (!own || !second || !there.address) continue;
        all.push_back(
            {side.dns_name(broker),
             own->host,
             second->host,
             &partner,
             {there.address->host, own->port}}
        );
    }
}

}  // namespace

// A far standby's names get none, because a near cluster opens its second addresses only when its
// partner is silent.
std::vector<SecondAddress> second_addresses_of(const Topology& topology, const Pair& pair) {
    std::vector<SecondAddress> all;
    if (!pair.names) return all;
    const std::vector<PairSide> sides = sides_of(topology, pair);
    for (const PairSide& side : sides)
        for (const PairSide& other : sides)
            if (!side.is_far() && other.index != side.index) add_second_addresses(side, other, all);
    return all;
}

std::set<HostPort> second_addresses_at(
    const Topology& topology, const Pair& pair, const Broker& broker
) {
    std::set<HostPort> addresses;
    for (const SecondAddress& second : second_addresses_of(topology, pair))
        if (second.other_broker == &broker) addresses.insert(second.listen);
    return addresses;
}

std::set<std::string> certificate_names_of(const Topology& topology, const PairSide& side) {
    const std::vector<std::string>& listed = side.pair.certificate_names;
    std::set<std::string> names(listed.begin(), listed.end());
    for (const Broker& broker : side.cluster.brokers)
        for (const Listener& listener : {side.listener_on_host(broker), side.listener(broker)})
            if (const auto address = reachable_address(listener)) names.insert(address->host);
    for (const SecondAddress& second : second_addresses_of(topology, side.pair))
        names.insert(second.name);
    return names;
}

std::string advertised_host_of(std::string pattern, const std::string& cluster, std::int32_t id) {
    const auto replace = [&pattern](std::string_view key, const std::string& value) {
        if (const auto at = pattern.find(key); at != std::string::npos)
            pattern.replace(at, key.size(), value);
    };
    replace("{cluster}", cluster);
    replace("{id}", std::to_string(id));
    return pattern;
}

std::optional<ListenerSasl> sasl_of_broker(
    std::optional<ListenerSasl> sasl, const Cluster& cluster, const Broker& broker
) {
    if (sasl && sasl->keytab)
        sasl->keytab->value =
            advertised_host_of(sasl->keytab->value, cluster.name.value, broker.id);
    return sasl;
}

bool is_dns_name(std::string_view name) {
    constexpr std::size_t kLongestDnsName = 253;
    constexpr std::size_t kLongestLabel = 63;
    const auto is_label = [](const auto& part) {
        const std::string_view label(part.begin(), part.end());
        return !label.empty() && label.size() <= kLongestLabel && !label.starts_with('-') &&
               !label.ends_with('-') &&
               label.find_first_not_of(
                   "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-"
               ) == std::string_view::npos;
    };
    return !name.empty() && name.size() <= kLongestDnsName &&
           std::ranges::all_of(name | std::views::split('.'), is_label);
}

const Domain* client_domain_of(const Topology& topology, const Pair& pair) {
    return pair.client_domain ? topology.find_domain(pair.client_domain->value) : nullptr;
}

}  // namespace sealane::topology
