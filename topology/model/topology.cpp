#include "topology/model/topology.hpp"

#include "common/config/pair_logs.hpp"

#include <algorithm>
#include <utility>

namespace sealane::topology {

namespace {

// The first element whose name is `name`.
template <class Things>
auto* find_named(Things& things, std::string_view name) {
    const auto found =
        std::ranges::find_if(things, [&](const auto& thing) { return thing.name == name; });
    return found == things.end() ? nullptr : &*found;
}

template <class Things>
auto* find_named(Things& things, const NamePositions::ByName& positions, std::string_view name) {
    const auto known = positions.find(name);
    const bool is_there = known != positions.end() && known->second < things.size() &&
                          things[known->second].name == name;
    return is_there ? &things[known->second] : find_named(things, name);
}

template <class Things>
NamePositions::ByName positions_by_name(const Things& things) {
    NamePositions::ByName positions;
    for (std::size_t i = 0; i < things.size(); ++i) positions.emplace(things[i].name.value, i);
    return positions;
}

std::vector<const Link*> every_link_of(const Topology& topology) {
    std::vector<const Link*> all;
    all.reserve(topology.links.size());
    for (const Link& link : topology.links) all.push_back(&link);
    return all;
}

std::vector<const Link*> links_touching(const Topology& topology, std::string_view domain) {
    std::set<std::string_view> clusters;
    for (const Cluster& cluster : topology.clusters)
        if (cluster.domain == domain) clusters.insert(cluster.name.value);
    const auto is_here = [&clusters](const std::optional<Text>& name) {
        return name && clusters.contains(name->value);
    };
    const auto is_third_here = [&clusters](const std::optional<ThirdMember>& third) {
        return third && clusters.contains(third->cluster.value);
    };
    std::vector<const Link*> touching;
    for (const Link& link : topology.links)
        if (clusters.contains(link.from.value) || clusters.contains(link.to.value) ||
            is_here(link.or_from) || is_here(link.or_to) || is_here(link.witness) ||
            is_third_here(link.third_from) || is_third_here(link.third_to))
            touching.push_back(&link);
    return touching;
}

std::vector<Link> flows_of_links(const std::vector<const Link*>& links) {
    std::vector<Link> flows;
    for (const Link* link : links)
        for (const Link& flow : link->per_target())
            for (const Text& source : link->sources())
                flows.push_back(flow.with_source(source.value));
    return flows;
}

std::vector<Text> members_of_end(
    const Text& first, const std::optional<Text>& second, const std::optional<ThirdMember>& third
) {
    std::vector<Text> members{first};
    if (second) members.push_back(*second);
    if (third) members.push_back(third->cluster);
    return members;
}

void put_first(
    std::string_view cluster,
    Text& first,
    std::optional<Text>& second,
    std::optional<ThirdMember>& third
) {
    if (second && second->value == cluster) {
        std::swap(first, *second);
    } else if (third && third->cluster.value == cluster) {
        std::swap(first, third->cluster);
    }
}

std::vector<Link> meetings_of_links(const std::vector<const Link*>& links) {
    std::vector<Link> all = flows_of_links(links);
    for (const Link* link : links) {
        if (!link->witness) continue;
        all.push_back(link->call_of_witness(link->from));
        all.push_back(link->call_of_witness(link->to));
    }
    return all;
}

}  // namespace

bool Selection::selects(std::string_view name) const {
    if (config::is_pair_log(name)) return false;  // they are no topics of users
    const auto matches = [&](const Text& pattern) {
        return config::glob_matches(pattern.value, name);
    };
    return std::ranges::any_of(include, matches) && std::ranges::none_of(exclude, matches);
}

bool ListenerSasl::offers(identity::SaslMechanism mechanism) const {
    return std::ranges::find(mechanisms, mechanism) != mechanisms.end();
}

bool ListenerSasl::offers_scram() const {
    using enum identity::SaslMechanism;
    return offers(kScramSha256) || offers(kScramSha512);
}

bool Cluster::has_authorizer() const {
    return std::ranges::any_of(options, [](const BrokerOption& option) {
        return option.key == "authorizer.class.name" && !option.value.empty();
    });
}

bool Cluster::has_tls_listener() const {
    if (kind == ClusterKind::kKafka) return security == ListenerSecurity::kTls;
    return std::ranges::any_of(brokers, [](const Broker& broker) {
        return std::ranges::any_of(broker.listeners, [](const Listener& listener) {
            return listener.security == ListenerSecurity::kTls;
        });
    });
}

void Topology::index_names() {
    positions = {
        positions_by_name(domains),
        positions_by_name(datacenters),
        positions_by_name(clusters),
        positions_by_name(links),
        positions_by_name(stores)
    };
}

const Domain* Topology::find_domain(std::string_view domain) const {
    return find_named(domains, positions.domains, domain);
}
const Datacenter* Topology::find_datacenter(std::string_view datacenter) const {
    return find_named(datacenters, positions.datacenters, datacenter);
}
const Cluster* Topology::find_cluster(std::string_view cluster) const {
    return find_named(clusters, positions.clusters, cluster);
}
Cluster* Topology::find_cluster(std::string_view cluster) {
    return find_named(clusters, positions.clusters, cluster);
}
const Link* Topology::find_link(std::string_view link) const {
    return find_named(links, positions.links, link);
}
const Pair* Topology::find_pair(std::string_view pair) const {
    return find_named(pairs, pair);
}

const BackupStore* Topology::find_store(std::string_view store) const {
    return find_named(stores, positions.stores, store);
}
const BackupLink* Topology::find_backup(std::string_view store) const {
    for (const BackupLink& one : backups)
        if (one.to.value == store || one.pair_store == store) return &one;
    return nullptr;
}

std::vector<Link> Topology::flows() const {
    std::vector<Link> flows = all_flows();
    std::erase_if(flows, [](const Link& link) { return link.kind == LinkKind::kGroups; });
    return flows;
}

std::vector<Link> Topology::all_flows() const {
    return flows_of_links(every_link_of(*this));
}

std::vector<Link> Topology::flows_at(std::string_view domain) const {
    return flows_of_links(links_touching(*this, domain));
}

std::vector<Text> Pair::members() const {
    std::vector<Text> all(clusters.begin(), clusters.end());
    if (far) all.push_back(far->cluster);
    return all;
}

std::optional<std::size_t> Pair::index_of(std::string_view cluster) const {
    for (const std::size_t index : {0U, 1U})
        if (clusters.at(index).value == cluster) return index;
    return far && far->cluster.value == cluster ? std::optional(kFarMember) : std::nullopt;
}

std::vector<Text> Link::sources() const {
    return members_of_end(from, or_from, third_from);
}

std::vector<Text> Link::targets() const {
    return members_of_end(to, or_to, third_to);
}

Link Link::with_source(std::string_view cluster) const {
    Link link = *this;
    put_first(cluster, link.from, link.or_from, link.third_from);
    return link;
}

Link Link::with_target(std::string_view cluster) const {
    Link link = *this;
    put_first(cluster, link.to, link.or_to, link.third_to);
    return link;
}

std::vector<Link> Link::per_target() const {
    std::vector<Link> all;
    for (const Text& target : targets()) all.push_back(with_target(target.value));
    return all;
}

Link Link::call_of_witness(const Text& end) const {
    Link call = *this;
    call.from = *witness;
    call.to = end;
    return call;
}

std::vector<Link> Topology::meetings() const {
    return meetings_of_links(every_link_of(*this));
}

std::vector<Link> Topology::meetings_at(std::string_view domain) const {
    return meetings_of_links(links_touching(*this, domain));
}

std::set<std::string> Topology::mirrored_domains() const {
    std::set<std::string> met;
    for (const Link& meeting : meetings()) {
        met.emplace(domain_of(meeting.from.value));
        met.emplace(domain_of(meeting.to.value));
    }
    for (const BackupLink& link : backups) met.emplace(domain_of(link.from.value));
    return met;
}

std::vector<const Link*> Topology::pair_links(const Link& link) const {
    if (!link.or_from) return {};
    if (const Pair* const pair = link.third_from ? find_pair(link.third_from->pair) : nullptr)
        return replicas_between(pair->clusters[0], pair->clusters[1]);
    return replicas_between(link.from, *link.or_from);
}

std::vector<const Link*> Topology::replicas_between(const Text& one, const Text& other) const {
    std::vector<const Link*> between;
    for (const Link& each : links) {
        if (each.kind != LinkKind::kReplica) continue;
        const bool there = each.from == one.value && each.to == other.value;
        const bool back = each.from == other.value && each.to == one.value;
        if (there || back) between.push_back(&each);
    }
    return between;
}

const MirrorProcess* Topology::find_mirror(std::string_view domain) const {
    const auto found = std::ranges::find_if(mirrors, [domain](const MirrorProcess& mirror) {
        return mirror.domain.value == domain;
    });
    return found == mirrors.end() ? nullptr : &*found;
}

std::vector<const MirrorProcess*> Topology::mirrors_of(std::string_view domain) const {
    std::vector<const MirrorProcess*> found;
    for (const MirrorProcess& mirror : mirrors)
        if (mirror.domain.value == domain) found.push_back(&mirror);
    return found;
}

bool Topology::crosses_hosts(const Link& link) const {
    const std::string_view from = domain_of(link.from.value);
    const std::string_view to = domain_of(link.to.value);
    if (from != to && (mirrors_of(from).size() > 1 || mirrors_of(to).size() > 1)) return true;
    const MirrorProcess* const source = find_mirror(from);
    const MirrorProcess* const target = find_mirror(to);
    if (source == nullptr || target == nullptr || !source->host || !target->host) return false;
    return source->host->value != target->host->value;
}

std::optional<HostPort> Topology::reach_of_mirror(std::string_view domain) const {
    const MirrorProcess* const mirror = find_mirror(domain);
    return mirror == nullptr ? std::nullopt : mirror->reach();
}

std::optional<HostPort> MirrorProcess::reach() const {
    if (advertised || !address) return advertised;
    return reached_at(*address, host);
}

std::string_view Topology::domain_of(std::string_view cluster) const {
    const Cluster* found = find_cluster(cluster);
    return found == nullptr ? std::string_view() : std::string_view(found->domain.value);
}

std::string Topology::data_dir_of(const Cluster& cluster, const Broker& broker) const {
    if (broker.data_dir) return broker.data_dir->value;
    return paths.data + "/" + cluster.name.value + "-" + std::to_string(broker.id);
}

std::string_view name_of(ClusterKind kind) {
    return kind == ClusterKind::kSealane ? "sealane" : "kafka";
}
std::string_view name_of(LinkKind kind) {
    if (kind == LinkKind::kBackup) return "backup";
    if (kind == LinkKind::kGroups) return "groups";
    return kind == LinkKind::kReplica ? "replica" : "aggregate";
}

}  // namespace sealane::topology
