#include "topology/deploy/revisions/applied_topology.hpp"

#include "common/base/text.hpp"
#include "common/identity/sha256.hpp"
#include "topology/deploy/access/access_plan.hpp"
#include "topology/deploy/clusters/link_primaries.hpp"
#include "topology/model/hosts.hpp"
#include "topology/model/quorum.hpp"
#include "topology/plan/content_plan.hpp"
#include "topology/plan/render.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <filesystem>

namespace sealane::topology {
namespace {

constexpr std::size_t kRememberedRevisions = 100;
constexpr std::size_t kRevisionDigestLength = 16;

void stored_fields(AppliedProcess& one, auto field) {
    field("name", one.name);
    field("host", one.host);
    field("unit", one.unit);
    field("cluster", one.cluster);
    field("retired", one.is_retired);
}
void stored_fields(AppliedSite& one, auto field) {
    field("name", one.name);
    field("domain", one.domain);
    field("secrets", one.secrets);
    field("ca", one.ca);
    field("server_name", one.server_name);
    field("bootstrap", one.bootstrap);
    field("address_map", one.address_map);
}
void stored_fields(NameSet& one, auto field) {
    field("include", one.include);
    field("exclude", one.exclude);
}
void stored_fields(AppliedLink& one, auto field) {
    field("name", one.name);
    field("from", one.from);
    field("to", one.to);
    field("kind", one.kind);
    field("pair", one.pair);
    field("witness", one.witness);
    field("include", one.include);
    field("exclude", one.exclude);
    field("synchronous", one.synchronous);
    field("far_pair", one.far_pair);
    field("far_standby", one.far_standby);
}
void stored_fields(AppliedContent& one, auto field) {
    field("cluster", one.cluster);
    field("what", one.what);
    field("topic", one.topic);
    field("quota", one.quota);
    field("setting", one.setting);
}
void stored_fields(AppliedAuthority& one, auto field) {
    field("domain", one.domain);
    field("digest", one.digest);
}
void stored_fields(Checkout& one, auto field) {
    field("person", one.person);
    field("folder", one.folder);
    field("commit", one.commit);
    field("commit_time_s", one.commit_time_s);
    field("blob", one.blob);
    field("committed", one.is_committed);
}
void stored_fields(PastRevision& one, auto field) {
    field("revision", one.revision);
    field("applied_at_ms", one.applied_at_ms);
    field("checkout", one.checkout);
    field("added", one.added);
    field("replaced", one.replaced);
}
void stored_fields(AppliedTopology& one, auto field) {
    field("revision", one.revision);
    field("serial", one.serial);
    field("applied_by", one.applied_by);
    field("applied_at_ms", one.applied_at_ms);
    field("digests", one.digests);
    field("processes", one.processes);
    field("sites", one.sites);
    field("links", one.links);
    field("contents", one.contents);
    field("changing_voters", one.changing_voters);
    field("shut_out", one.shut_out);
    field("authorities", one.authorities);
    field("retired_authorities", one.retired_authorities);
    field("deployment", one.deployment);
    field("topology", one.topology);
    field("history", one.history);
}

template <class T>
boost::json::value write_stored(T from) {
    if constexpr (std::is_same_v<T, std::string> || std::is_integral_v<T>) {
        return boost::json::value(from);
    } else if constexpr (std::is_same_v<T, FileValues>) {
        boost::json::object values;
        for (const auto& [path, value] : from) values[path] = value;
        return values;
    } else if constexpr (std::ranges::range<T>) {
        boost::json::array items;
        for (const auto& item : from) items.push_back(write_stored(item));
        return items;
    } else {
        boost::json::object object;
        stored_fields(from, [&](const char* key, auto& value) {
            object[key] = write_stored(value);
        });
        return object;
    }
}

// Returns whether the value has the expected shape.
template <class T>
bool read_stored(const boost::json::value& from, T& to) {
    if constexpr (std::is_same_v<T, std::string>) {
        if (from.is_string()) to = std::string_view(from.get_string());
        return from.is_string();
    } else if constexpr (std::is_same_v<T, bool>) {
        to = from.is_bool() && from.get_bool();
        return from.is_bool();
    } else if constexpr (std::is_integral_v<T>) {
        if (from.is_int64()) to = from.get_int64();
        return from.is_int64();
    } else if constexpr (std::is_same_v<T, FileValues>) {
        return from.is_object() && std::ranges::all_of(from.get_object(), [&to](const auto& entry) {
                   return read_stored(entry.value(), to[std::string(entry.key())]);
               });
    } else if constexpr (std::ranges::range<T>) {
        return from.is_array() && std::ranges::all_of(from.get_array(), [&to](const auto& item) {
                   return read_stored(item, to.emplace_back());
               });
    } else {
        bool fits = from.is_object();
        stored_fields(to, [&](const char* key, auto& value) {
            fits = fits && (!from.get_object().contains(key) || read_stored(from.at(key), value));
        });
        return fits;
    }
}

// A unit's name becomes part of a script and of a path on its host.
bool names_own_unit(const AppliedProcess& one) {
    if (!one.cluster.empty())
        return one.unit == "sealane-broker" && one.name.starts_with(one.cluster + "-");
    return one.unit.starts_with("sealane-mirror@") && !one.unit.contains('/');
}

std::filesystem::path folder_of_file(const Topology& topology) {
    std::error_code unknown;
    return std::filesystem::absolute(topology.file, unknown).parent_path().lexically_normal();
}

AppliedSite applied_site(const Topology& topology, const Cluster& cluster) {
    AppliedSite site{
        cluster.name.value, cluster.domain.value, "", "", cluster.tls_server_name, {}, {}
    };
    const auto relative = [base = folder_of_file(topology)](const Text& path) {
        return std::filesystem::path(path.value).lexically_proximate(base).string();
    };
    const Domain* const domain = topology.find_domain(site.domain);
    if (domain != nullptr && cluster.has_tls_listener()) {
        site.secrets = relative(domain->secrets);
        if (domain->ca) site.ca = relative(*domain->ca);
    }
    for (const Broker& broker : cluster.brokers)
        if (const Listener* const listener = inter_broker_listener(cluster, broker))
            if (const auto address = reachable_address(*listener))
                site.bootstrap.push_back(address->to_string());
    for (const auto& [from, to] : cluster.address_map)
        site.address_map.insert(site.address_map.end(), {from.to_string(), to.to_string()});
    return site;
}

AppliedLink applied_link(const Link& link) {
    AppliedLink one{
        link.name.value,
        link.from.value,
        link.to.value,
        std::string(name_of(link.kind)),
        link.pair,
        link.witness ? link.witness->value : "",
        {},
        {}
    };
    for (const Text& pattern : link.topics.include) one.include.push_back(pattern.value);
    for (const Text& pattern : link.topics.exclude) one.exclude.push_back(pattern.value);
    one.synchronous = NameSet::of(link.synchronous);
    one.far_pair = link.far_pair;
    if (!link.far_pair.empty()) one.far_standby = (link.or_from ? link.to : link.from).value;
    return one;
}

// Returns the declared values as text, for the digest.
std::string add_applied_contents(const Cluster& cluster, std::vector<AppliedContent>& contents) {
    std::string values;
    const auto add = [&](AppliedContent one, const std::string& value) {
        values += concat(one.cluster, " ", one.what, " ", value, "\n");
        contents.push_back(std::move(one));
    };
    const std::string& at = cluster.name.value;
    for (const WantedTopic& topic : cluster.topics) {
        const std::string& name = topic.name.value;
        add({at, "topic " + name, name}, concat(topic.partitions, " ", topic.replication_factor));
        for (const auto& [key, value] : topic.config)
            add({at, key + " of topic " + name, name, {}, key}, value);
    }
    for (const WantedQuota& quota : cluster.quotas) {
        std::vector<std::string> entity;
        for (const auto& [type, name] : quota.entity)
            entity.push_back(name ? type + "=" + *name : type);
        for (const auto& [key, value] : quota.limits)
            add({at, key + " of " + quota_holder(quota.entity), "", entity, key},
                std::to_string(value));
    }
    return values;
}

// The text has the paths within the pods, so that it is the same in every checkout.
std::string files_of_pods(const Topology& topology) {
    const auto has_pods = [](const Datacenter& one) { return one.kubernetes.has_value(); };
    if (std::ranges::none_of(topology.datacenters, has_pods)) return {};
    std::string files;
    for (const HostFolder& folder : host_folders(topology).value_or(std::vector<HostFolder>()))
        if (folder.in_pod) files += folder.configuration.content;
    return files;
}

template <class Entry>
void erase_entries(std::vector<Entry>& from, const std::vector<Entry>& entries) {
    std::set<decltype(entries.front().key())> keys;
    for (const Entry& entry : entries) keys.insert(entry.key());
    std::erase_if(from, [&keys](const Entry& entry) { return keys.contains(entry.key()); });
}

Cluster departed_cluster(const AppliedSite& site) {
    const auto parse = [](const std::string& text) {
        return config::parse_host_port(text).value_or(HostPort{});
    };
    Cluster cluster;
    cluster.name.value = site.name;
    cluster.domain.value = site.domain;
    cluster.tls_server_name = site.server_name;
    for (const std::string& address : site.bootstrap) {
        Listener& listener =
            cluster.brokers.emplace_back().listeners.emplace_back(default_listener({}));
        listener.address = parse(address);
        if (site.secrets.empty()) listener.security = ListenerSecurity::kPlain;
    }
    for (std::size_t i = 0; i + 1 < site.address_map.size(); i += 2)
        cluster.address_map[parse(site.address_map[i])] = parse(site.address_map[i + 1]);
    return cluster;
}

}  // namespace

std::string applied_json(const AppliedTopology& applied) {
    return boost::json::serialize(write_stored(applied));
}

Result<AppliedTopology> parse_applied(std::string_view text) {
    boost::system::error_code error;
    const boost::json::value value = boost::json::parse(text, error);
    AppliedTopology applied;
    const auto is_valid = [](const AppliedProcess& one) {
        return names_own_unit(one) && is_host_name(one.host);
    };
    if (error || !read_stored(value, applied) || !std::ranges::all_of(applied.processes, is_valid))
        return fail(ErrorCode::kMalformed, "the record of the applied topology is damaged");
    return applied;
}

AppliedTopology places_of_file(const Topology& topology, const std::vector<PlannedProcess>& all) {
    AppliedTopology places;
    for (const PlannedProcess& one : all)
        if (!one.is_retired)
            places.processes.push_back(
                {one.name, one.process.host, one.process.unit, one.process.cluster}
            );
    for (const Cluster& cluster : topology.clusters)
        if (cluster.kind == ClusterKind::kSealane)
            places.sites.push_back(applied_site(topology, cluster));
    for (const Link& link : topology.links) places.links.push_back(applied_link(link));
    for (const BackupLink& link : topology.backups)
        places.links.push_back({link.name.value, link.from.value, "", "backup", "", "", {}, {}});
    return places;
}

AppliedTopology next_revision(
    const AppliedTopology& before, const Topology& topology, const std::vector<PlannedProcess>& all
) {
    AppliedTopology next = places_of_file(topology, all);
    next.revision = before.revision;
    next.serial = before.serial;
    next.applied_by = before.applied_by;
    next.applied_at_ms = before.applied_at_ms;
    next.digests = before.digests;
    next.deployment = before.deployment;
    next.history = before.history;
    std::string deployed = declared_access_text(topology);
    for (const PlannedProcess& one : all)
        if (!one.is_retired) deployed += one.process.host + "\n" + one.wanted.front().content;
    deployed += files_of_pods(topology);
    for (const Cluster& cluster : topology.clusters)
        deployed += add_applied_contents(cluster, next.contents);
    const std::string digest = identity::sha256_hex(deployed).substr(0, kRevisionDigestLength);
    if (!next.digests.empty() && next.digests.back() == digest) return next;
    ++next.revision;
    next.digests.push_back(digest);
    if (next.digests.size() > kRememberedRevisions) next.digests.erase(next.digests.begin());
    return next;
}

AppliedTopology departures(AppliedTopology before, const AppliedTopology& file) {
    erase_entries(before.processes, file.processes);
    erase_entries(before.sites, file.sites);
    erase_entries(before.links, file.links);
    erase_entries(before.contents, file.contents);
    return before;
}

AppliedTopology with_departures(AppliedTopology file, const AppliedTopology& departed) {
    for (const AppliedProcess& one : departed.processes)
        file.processes.emplace_back(one).is_retired = true;
    std::ranges::copy(departed.contents, std::back_inserter(file.contents));
    std::ranges::copy(departed.sites, std::back_inserter(file.sites));
    std::ranges::copy(departed.links, std::back_inserter(file.links));
    return file;
}

std::optional<std::int64_t> repeated_revision(const AppliedTopology& applied) {
    const std::vector<std::string>& digests = applied.digests;
    for (std::size_t age = 1; age < digests.size(); ++age)
        if (digests[digests.size() - 1 - age] == digests.back())
            return applied.revision - static_cast<std::int64_t>(age);
    return std::nullopt;
}

Topology with_departed_sites(Topology topology, const AppliedTopology& departed) {
    for (const AppliedSite& site : departed.sites) {
        if (topology.find_cluster(site.name) != nullptr) continue;
        topology.clusters.push_back(departed_cluster(site));
        if (topology.find_domain(site.domain) != nullptr) continue;
        const std::filesystem::path base = folder_of_file(topology);
        Domain& domain = topology.domains.emplace_back();
        domain.name.value = site.domain;
        domain.secrets.value = (base / site.secrets).lexically_normal();
        if (!site.ca.empty()) domain.ca = Text{(base / site.ca).lexically_normal(), {}};
    }
    return topology;
}

Topology with_departed_links(Topology topology, const AppliedTopology& departed) {
    for (const AppliedLink& one : departed.links) {
        if (topology.find_link(one.name) != nullptr || topology.find_cluster(one.from) == nullptr ||
            topology.find_cluster(one.to) == nullptr)
            continue;
        Link& link = topology.links.emplace_back();
        link.name.value = one.name;
        link.from.value = one.from;
        link.or_from = second_source_of(topology, one);
        link.to.value = one.to;
        if (one.kind == name_of(LinkKind::kAggregate)) link.kind = LinkKind::kAggregate;
        if (one.kind == name_of(LinkKind::kGroups)) link.kind = LinkKind::kGroups;
        for (const std::string& pattern : one.include) link.topics.include.push_back({pattern, {}});
        for (const std::string& pattern : one.exclude) link.topics.exclude.push_back({pattern, {}});
    }
    return topology;
}

}  // namespace sealane::topology
