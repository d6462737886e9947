// The configuration file of a mirror.

#include "topology/plan/render.hpp"

#include "common/base/mutants.hpp"
#include "common/config/added_keys.hpp"
#include "common/config/link_option_table.hpp"
#include "common/config/yaml.hpp"
#include "topology/model/access_files.hpp"
#include "topology/model/declared_settings.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/identity_files.hpp"
#include "topology/model/internal_topics.hpp"
#include "topology/model/kafka_fencing.hpp"
#include "topology/model/name_sets.hpp"
#include "topology/model/pair.hpp"
#include "topology/model/remote_sites.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/model/tiers.hpp"
#include "topology/plan/added_keys.hpp"
#include "topology/plan/render_parts.hpp"
#include "topology/rules/shared_paths.hpp"

#include <algorithm>
#include <utility>

namespace sealane::topology {

namespace {

using config::yaml_quote;
using rendering::list_of;
using rendering::resolved;
using rendering::selection;
using rendering::tls_block;

constexpr std::size_t kUnixPathMax = 107;  // sun_path of unix(7), without its NUL

// The listener that mirrors use: TLS where there is one.
const Listener* mirror_listener(const Broker& broker) {
    const auto tls = std::ranges::find_if(broker.listeners, &Listener::has_tls_without_sasl);
    if (tls != broker.listeners.end()) return &*tls;
    return broker.listeners.empty() ? nullptr : &broker.listeners.front();
}

Result<std::vector<std::string>> bootstrap_of(const Cluster& cluster) {
    std::vector<std::string> addresses;
    for (const HostPort& address : cluster.bootstrap) addresses.push_back(address.to_string());
    for (const Broker& broker : cluster.brokers) {
        const Listener* listener = mirror_listener(broker);
        if (listener == nullptr) continue;
        const auto& address = listener->advertised ? listener->advertised : listener->address;
        if (!address || address->port == 0)
            return fail(
                ErrorCode::kBadConfig,
                "the address of broker " + std::to_string(broker.id) + " of cluster " +
                    cluster.name.value + " is not known yet; start it first, or give it a port"
            );
        addresses.push_back(address->to_string());
    }
    return addresses;
}

Result<std::string> cluster_block(
    const Domain& domain, Cluster cluster, const RenderOptions& options
) {
    for_each_access_file(cluster, [&options](std::string& path, auto, bool) {
        path = resolved(path, options);
    });
    SEALANE_TRY(const auto bootstrap, bootstrap_of(cluster));
    std::string out = "  - name: " + yaml_quote(cluster.name.value) + "\n" +
                      "    bootstrap: " + list_of(bootstrap) + "\n";
    if (!cluster.address_map.empty()) out += "    address.map:\n";
    for (const auto& [from, to] : cluster.address_map)
        out += "      " + yaml_quote(from.to_string()) + ": " + yaml_quote(to.to_string()) + "\n";
    const std::string name = cluster.tls_server_name.empty()
                                 ? ""
                                 : "server.name: " + yaml_quote(cluster.tls_server_name);
    if (cluster.uses_domain_ca() && !cluster.sasl) {
        out += tls_block(domain, mirror_identity(domain), "    ", options) +
               (name.empty() ? "" : "      " + name + "\n");
    } else if (cluster.has_tls_listener()) {
        const ClusterTls tls = cluster.own_tls.value_or(
            ClusterTls{resolved(mirror_identity(domain).ca, options), "", ""}
        );
        out += "    tls: {domain: " + yaml_quote(domain.name.value) + ", ca: " + yaml_quote(tls.ca);
        if (!tls.key.empty())
            out +=
                ", certificate: " + yaml_quote(tls.certificate) + ", key: " + yaml_quote(tls.key);
        out += (name.empty() ? "" : ", " + name) + "}\n";
    }
    if (cluster.schema_registry) out += config::registry_line(*cluster.schema_registry);
    if (!cluster.hash_key_file.empty())
        out += "    hash.key.file: " + yaml_quote(cluster.hash_key_file) + "\n";
    if (!cluster.sasl) return out;
    const SaslAccess& sasl = *cluster.sasl;
    out += "    sasl: {mechanism: " + std::string(name_of(sasl.mechanism));
    if (!sasl.user.empty()) out += ", user: " + yaml_quote(sasl.user);
    if (sasl.mechanism == identity::SaslMechanism::kGssapi)
        out += ", service.name: " + yaml_quote(sasl.kerberos_service);
    if (!sasl.secret_file.value.empty())
        out += ", secret.file: " + yaml_quote(sasl.secret_file.value);
    return out + config::token_entries(sasl.tokens, '.') + "}\n";
}

std::string quoted_peer(const Topology& topology, const Text& cluster) {
    return yaml_quote(
        links_identity(*topology.find_domain(topology.domain_of(cluster.value))).principal
    );
}

// Where a producer half finds the consumer half of a flow. `before`: of the keys.
std::string meeting_block(
    const Topology& topology,
    const Link& flow,
    const std::string& before,
    const RenderOptions& options
) {
    if (!topology.crosses_hosts(flow))
        return "    " + before + "socket: " + yaml_quote(link_socket(topology, flow, options)) +
               "\n";
    const auto address = topology.reach_of_mirror(topology.domain_of(flow.from.value));
    const std::string out = "    " + before +
                            "socket: " + yaml_quote(address ? address->to_string() : "") + "\n" +
                            "    " + before + "peer: " + quoted_peer(topology, flow.from) + "\n";
    if (flow.witness && flow.witness->value == flow.from.value) return out;
    return out + "    " + before + "source: " + yaml_quote(flow.from.value) + "\n";
}

// Where the other consumer halves of a link from a pair listen, and what joins the pair.
std::string pair_block(const Topology& topology, const Link& link, const RenderOptions& options) {
    std::vector<std::string> between;
    for (const Link* replica : topology.pair_links(link)) between.push_back(replica->name.value);
    const std::string near =
        meeting_block(topology, link.with_source(link.or_from->value), "other.", options) +
        "    pair.links: " + list_of(between) + "\n";
    if (!link.third_from) return near;
    return near +
           meeting_block(
               topology, link.with_source(link.third_from->cluster.value), "far.", options
           ) +
           "    pair.far.links: " + list_of(far_link_names(topology, link.third_from)) + "\n";
}

// `flow` is one of Topology::flows(), for one of several targets.
std::string targets_block(const Topology& topology, const Link& flow, bool producer) {
    const Link& link = *topology.find_link(flow.name.value);
    std::string out = "    target.pair: " + list_of(link.targets()) + "\n";
    if (!producer) return out + "    target.cluster: " + yaml_quote(flow.to.value) + "\n";
    std::vector<std::string> between;
    for (const Link* replica : replicas_of_targets(topology, link))
        between.push_back(replica->name.value);
    out += "    target.links: " + list_of(between) + "\n";
    if (link.third_to)
        out += "    target.far.links: " + list_of(far_link_names(topology, link.third_to)) + "\n";
    return out;
}

using config::LinkSide;

bool is_dialed_by_source(const Topology& topology, const Link& flow) {
    return flow.dial == config::Dial::kSource && topology.crosses_hosts(flow);
}

std::string source_dial_block(const Topology& topology, const Link& flow, LinkSide role) {
    if (role == LinkSide::kTarget)
        return "    peer: " + quoted_peer(topology, flow.from) +
               "\n    source: " + yaml_quote(flow.from.value) + "\n";
    const auto address = topology.reach_of_mirror(topology.domain_of(flow.to.value));
    return "    socket: " + yaml_quote(address ? address->to_string() : "") +
           "\n    peer: " + quoted_peer(topology, flow.to) + "\n";
}

// A link's topics share one stream, so one crossing decides for all of them.
bool forbids_compression(const Topology& topology, const Link& link) {
    return std::ranges::any_of(topology.crossings, [&](const Crossing& one) {
        return !one.compression && one.from.value == topology.domain_of(link.from.value) &&
               one.to.value == topology.domain_of(link.to.value);
    });
}

config::LinkOptionLines half_options(
    const Topology& topology, const Link& link, LinkSide role, bool has_two_mirrors
) {
    const bool producer = role == LinkSide::kTarget;
    auto options = static_cast<const config::DeclaredLinkOptions&>(link);
    if (!is_dialed_by_source(topology, link)) options.dial = config::Dial::kTarget;
    options.standby = has_two_mirrors || (producer && link.standby);
    if (!producer && forbids_compression(topology, link)) options.compression = false;
    if (link.synchronous.include.empty()) options.degrade_after.reset();
    if (link.kind != LinkKind::kAggregate) options.target_topic.clear();
    if (producer) options.topic_policy = policy_at_target(topology, link);
    return {std::move(options), role};
}

// For each mirror of the domains that a half calls, the next one of its domain.
std::string second_mirrors_block(const Topology& topology, const Link& link, LinkSide role) {
    const bool producer = role == LinkSide::kTarget;
    const Text& own = producer ? link.to : link.from;
    std::vector<Text> called = producer ? link.sources() : std::vector<Text>{};
    if (link.dial == config::Dial::kSource) called.assign(producer ? 0 : 1, link.to);
    if (link.witness) called.push_back(*link.witness);
    std::set<std::string> lines;
    for (const Text& cluster : called) {
        const std::string_view domain = topology.domain_of(cluster.value);
        const auto mirrors = topology.mirrors_of(domain);
        if (domain == topology.domain_of(own.value) || mirrors.size() < 2) continue;
        for (std::size_t i = 1; i < mirrors.size(); ++i) {
            const auto first = mirrors[i - 1]->reach();
            const auto second = mirrors[i]->reach();
            if (first && second)
                lines.insert(
                    "      " + yaml_quote(first->to_string()) + ": " +
                    yaml_quote(second->to_string())
                );
        }
    }
    std::string out = lines.empty() ? "" : "    second.mirrors:\n";
    for (const std::string& line : lines) out += line + "\n";
    return out;
}

std::string kafka_role_block(const Topology& topology, const Link& link, LinkSide role) {
    const bool producer = role == LinkSide::kTarget;
    const Cluster* const own = topology.find_cluster(producer ? link.to.value : link.from.value);
    if (!link.has_kafka() || own == nullptr) return "";
    std::string out = link.into_kafka ? "    kafka.target: true\n" : "";
    const Link* const reverse = reverse_link(topology, link);
    if (producer && link.into_kafka && reverse != nullptr &&
        reverse < topology.find_link(link.name.value))
        out += "    kafka.reverse: true\n";
    const std::string principal = fence_principal(topology, *own);
    return principal.empty() ? out
                             : out + "    kafka.fence.principal: " + yaml_quote(principal) + "\n";
}

std::string reverse_link_line(const Topology& topology, const Link& link) {
    std::string name;
    if (link.automatic_failover || (!link.pair.empty() && !link.synchronous.include.empty())) {
        const auto& both = topology.find_pair(link.pair)->links;
        name = both[both[0] == link.name.value ? 1 : 0].value;
    } else if (const Link* far = reversed_far_link(topology, link)) {
        name = far->name.value;
    }
    return name.empty() ? "" : "    reverse.link: " + yaml_quote(name) + "\n";
}

// Writes the `origins` keys of halves. The paths are searched at most once, and only with tiers.
class OriginLines {
 public:
    explicit OriginLines(const Topology& topology) : topology_(topology) {}

    std::string of(const Link& flow, LinkSide role) {
        // A new link that reads the far standby learns the first cluster's ID from the far link.
        if (const Pair* const pair = topology_.find_pair(flow.far_pair);
            pair != nullptr && role == LinkSide::kSource && pair->clusters[1] == flow.from.value)
            return "    origins.second.of.pair: true\n";
        if (flow.kind != LinkKind::kAggregate) return "";
        const Link& link = *topology_.find_link(flow.name.value);
        std::string out = relays_origins(topology_, link) ? "    origins.relay: true\n" : "";
        if (role == LinkSide::kTarget) {
            if (link.refill) out += "    origins.refill: true\n";
            for (const auto& [key, names] :
                 {std::pair("    origins.other.paths: ", shared().other_paths[link.name.value]),
                  std::pair("    origins.refill.links: ", shared().refill_links[link.name.value])})
                if (!names.empty())
                    out += key + list_of(std::vector(names.begin(), names.end())) + "\n";
        } else if (flow.from.value != link.from.value && !link.into_kafka &&
                   !SEALANE_MUTANT("origin-follows-primary")) {
            // Other paths, and a rebuilt target, must name the same origin whichever is the
            // primary.
            out += "    origins.second.of.pair: true\n";
        }
        return out;
    }

 private:
    SharedPaths& shared() {
        const auto relays = [this](const Link& link) { return relays_origins(topology_, link); };
        if (!shared_)
            shared_ = std::ranges::any_of(topology_.links, relays) ? find_shared_paths(topology_)
                                                                   : SharedPaths{};
        return *shared_;
    }

    const Topology& topology_;
    std::optional<SharedPaths> shared_;
};

std::string half_block(
    const Topology& topology, const Link& link, LinkSide role, const RenderOptions& options
) {
    const bool producer = role == LinkSide::kTarget;
    std::vector<Text> exclude = link.topics.exclude;
    // A cluster's own bookkeeping never leaves it.
    for (const std::string& glob : internal_topic_globs(link)) exclude.push_back({glob, {}});
    std::string out = "  - link: " + yaml_quote(link.name.value) + "\n";
    out += std::string("    role: ") + (producer ? "producer" : "consumer") + "\n";
    out += "    cluster: " + yaml_quote(producer ? link.to.value : link.from.value) + "\n";
    if (is_dialed_by_source(topology, link)) {
        out += source_dial_block(topology, link, role);
    } else if (!producer && topology.crosses_hosts(link)) {
        out += "    peer: " + quoted_peer(topology, link.to) + "\n";
    } else {
        out += meeting_block(topology, link, "", options);
    }
    if (producer && link.or_from) out += pair_block(topology, link, options);
    if (link.or_to) out += targets_block(topology, link, producer);
    out += "    kind: " + std::string(name_of(link.kind)) + "\n";
    out += "    topics: " + selection(link.topics.include, exclude);
    if (!link.groups.include.empty())
        out += "    groups: " + selection(link.groups.include, link.groups.exclude);
    if (is_intermittent(topology, (producer ? link.from : link.to).value))
        out += "    peer.intermittent: true\n";
    const Text& own = producer ? link.to : link.from;
    const bool has_two = topology.mirrors_of(topology.domain_of(own.value)).size() > 1;
    config::LinkOptionLines lines = half_options(topology, link, role, has_two);
    out += lines.through(&Link::lease);
    if (link.witness)
        out += meeting_block(
            topology, link.call_of_witness(producer ? link.to : link.from), "witness.", options
        );
    out += lines.through(&Link::automatic_failover);
    out += reverse_link_line(topology, link);
    out += second_mirrors_block(topology, link, role) + kafka_role_block(topology, link, role);
    if (!producer && !link.synchronous.include.empty())
        out += "    synchronous: " + selection(link.synchronous.include, link.synchronous.exclude);
    out += lines.through(&Link::standby);
    if (has_two && producer) out += "    standby.quick: true\n";
    out += lines.through(&Link::begin);
    if (producer && link.begin == "mirrormaker")
        out += "    mirrormaker.alias: " + yaml_quote(link.from.value) + "\n";
    return out + lines.rest();
}

// Halves on its own host come to a socket, the others to links.address.
std::string witness_block(
    const Topology& topology, const Link& link, const RenderOptions& options
) {
    std::string socket;
    std::string peers;
    for (const Text& end : {link.from, link.to}) {
        const Link call = link.call_of_witness(end);
        if (topology.crosses_hosts(call)) {
            peers += (peers.empty() ? "    peer: " : "    other.peer: ") +
                     quoted_peer(topology, end) + "\n";
        } else {
            socket = meeting_block(topology, call, "", options);
        }
    }
    return "  - link: " + yaml_quote(link.name.value) +
           "\n    role: witness\n    cluster: " + yaml_quote(link.witness->value) +
           "\n    kind: replica\n" + socket + peers +
           (link.pair.empty() ? "" : "    pair: " + yaml_quote(link.pair) + "\n");
}

std::string peers_block(
    const Topology& topology, const Domain& domain, const RenderOptions& options
) {
    std::string out;
    for (const std::string& name : separately_named_peers(topology, domain.name.value, options)) {
        const std::string principal = links_identity(*topology.find_domain(name)).principal;
        out += "  - {principal: " + yaml_quote(principal) +
               ", ca: " + yaml_quote(resolved(peer_authority_file(domain, name), options)) + "}\n";
    }
    return out.empty() ? out : "peers:\n" + out;
}

struct Halves {
    std::vector<const Cluster*> clusters;  // in file order
    std::string blocks;
    std::string added;
    std::string backups;
};

Result<Halves> halves_of(
    const Topology& topology, std::string_view domain, const RenderOptions& options
) {
    for (const Link& link : topology.meetings_at(domain)) {
        if (link_socket(topology, link, options).size() > kUnixPathMax + 5) {
            return fail(
                ErrorCode::kBadConfig,
                "the socket's path of link " + link.name.value + " is longer than " +
                    std::to_string(kUnixPathMax) + " characters; shorten paths.run"
            );
        }
    }
    Halves halves;
    OriginLines origins(topology);
    const auto take_if_here = [&](const Text& name) {
        const Cluster* cluster = topology.find_cluster(name.value);
        if (cluster == nullptr || cluster->domain.value != domain) return false;
        if (std::ranges::find(halves.clusters, cluster) == halves.clusters.end())
            halves.clusters.push_back(cluster);
        return true;
    };
    for (const Link& link : topology.flows_at(domain)) {
        const bool is_second =
            link.or_from && topology.find_link(link.name.value)->from.value != link.from.value;
        for (const LinkSide role : {LinkSide::kSource, LinkSide::kTarget}) {
            if (is_second && role == LinkSide::kTarget) continue;
            if (!take_if_here(role == LinkSide::kSource ? link.from : link.to)) continue;
            halves.blocks += half_block(topology, link, role, options) + origins.of(link, role);
            halves.added += added_keys_item(topology, link, role);
        }
        if (link.witness && take_if_here(*link.witness))
            halves.blocks += witness_block(topology, link, options);
    }
    for (const BackupLink& link : topology.backups)
        if (const BackupStore* store = topology.find_store(link.to.value);
            store != nullptr && take_if_here(link.from))
            halves.backups += rendering::backup_block(topology, link, *store, options);
    return halves;
}

}  // namespace

std::set<std::string> peer_domains(const Topology& topology, std::string_view domain) {
    std::set<std::string> peers;
    for (const Link& flow : topology.meetings_at(domain)) {
        if (!topology.crosses_hosts(flow)) continue;
        const std::string_view from = topology.domain_of(flow.from.value);
        const std::string_view to = topology.domain_of(flow.to.value);
        if (from != domain && to != domain) continue;
        peers.emplace(from == domain ? to : from);
    }
    return peers;
}

std::set<std::string> separately_named_peers(
    const Topology& topology, std::string_view domain, const RenderOptions& options
) {
    std::set<std::string> peers = peer_domains(topology, domain);
    // The file of all peers' CAs binds a single peer by itself.
    if (peers.size() == 1) return {};
    // The hub of a fleet would otherwise search all CAs for each connection.
    const bool is_dialed = std::ranges::any_of(topology.links, [&](const Link& link) {
        return link.dial == config::Dial::kSource && topology.domain_of(link.to.value) == domain;
    });
    if (!options.names_peer_authorities && !is_dialed) peers.clear();
    return peers;
}

Result<std::string> render_mirror(
    const Topology& topology,
    std::string_view domain,
    const RenderOptions& options,
    std::size_t index
) {
    const Domain* owner = topology.find_domain(domain);
    if (owner == nullptr)
        return fail(ErrorCode::kNotFound, "there is no domain '" + std::string(domain) + "'");
    SEALANE_TRY(const Halves halves, halves_of(topology, domain, options));
    if (halves.clusters.empty())
        return fail(ErrorCode::kNotFound, "no link touches domain '" + std::string(domain) + "'");
    const auto processes = topology.mirrors_of(domain);
    const bool described = index < processes.size();
    const MirrorProcess* const process = described ? processes[index] : nullptr;
    const std::string data = mirror_data_dir(topology, domain, index);
    const HostPort admin =
        described ? process->admin.value_or(HostPort{"127.0.0.1", 0}) : HostPort{"127.0.0.1", 0};
    std::string out = "# Mirror of domain " + owner->name.value + ". Rendered from topology " +
                      topology.name.value + ".\n";
    out += "domain: " + yaml_quote(owner->name.value) + "\n";
    out += "data.dir: " + yaml_quote(resolved(data, options)) + "\n";
    out += "admin.address: " + yaml_quote(admin.to_string()) + "\n";
    if (described && !process->rack.empty()) out += "rack: " + yaml_quote(process->rack) + "\n";
    if (!peer_domains(topology, domain).empty()) {
        out += "links:\n";
        if (described && process->address)
            out += "  address: " + yaml_quote(process->address->to_string()) + "\n";
        out += tls_block(*owner, links_identity(*owner), "  ", options);
    }
    const auto applies_rules = [&](const Link& link) {
        const auto is_here = [&](const Text& one) {
            return topology.domain_of(one.value) == domain;
        };
        return !link.records.empty() && std::ranges::any_of(link.sources(), is_here);
    };
    if (std::ranges::any_of(topology.links, applies_rules))
        out += "# The record rules in this file need version 0.4.0 or later.\n";
    out += "clusters:\n";
    for (const Cluster* cluster : halves.clusters) {
        SEALANE_TRY(const std::string block, cluster_block(*owner, *cluster, options));
        out += block;
    }
    out += peers_block(topology, *owner, options);
    if (!halves.added.empty()) out.append(config::kAddedKeysList).append(":\n" + halves.added);
    if (!halves.blocks.empty()) out += "halves:\n" + halves.blocks;
    // A store has one writer.
    if (!halves.backups.empty() && index == 0) out += "backups:\n" + halves.backups;
    return out;
}

// '+' is no letter of names, so the second mirror's name is no other domain's.
std::string mirror_name(std::string_view domain, std::size_t index) {
    return "mirror-" + std::string(domain) + (index == 0 ? "" : "+" + std::to_string(index + 1));
}

std::string mirror_data_dir(const Topology& topology, std::string_view domain, std::size_t index) {
    const auto processes = topology.mirrors_of(domain);
    if (index < processes.size() && processes[index]->data_dir)
        return processes[index]->data_dir->value;
    return topology.paths.data + "/" + mirror_name(domain, index);
}

std::size_t mirror_count(const Topology& topology, std::string_view domain) {
    return std::max<std::size_t>(topology.mirrors_of(domain).size(), 1);
}

std::vector<std::string> mirror_domains(const Topology& topology) {
    const std::set<std::string> mirrored = topology.mirrored_domains();
    std::vector<std::string> domains;
    for (const Domain& domain : topology.domains)
        if (mirrored.contains(domain.name.value)) domains.push_back(domain.name.value);
    return domains;
}

std::string link_socket(const Topology& topology, const Link& link, const RenderOptions& options) {
    std::string file = link.name.value;
    const Link* named = topology.find_link(file);
    // A witness, and each cluster of a pair at either end, has a socket of its own.
    if (named != nullptr && named->from.value != link.from.value) file += "@" + link.from.value;
    if (named != nullptr && named->or_to && named->to.value != link.to.value)
        file += "@+" + link.to.value;
    // '+' is no letter of names, so that two links never meet in one socket.
    std::ranges::replace(file, '>', '+');
    return "unix:" + resolved(topology.paths.run, options) + "/" + file + ".sock";
}

}  // namespace sealane::topology
