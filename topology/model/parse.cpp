#include "topology/model/parse.hpp"

#include "common/base/ids.hpp"
#include "common/config/address_map.hpp"
#include "common/config/backup_keys.hpp"
#include "common/config/link_keys.hpp"
#include "common/config/link_option_table.hpp"
#include "common/config/object_reader.hpp"
#include "common/config/service_keys.hpp"
#include "common/config/yaml.hpp"
#include "common/identity/principal_rules.hpp"
#include "topology/model/backup_of_pair.hpp"
#include "topology/model/crossing_records.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/fleets.hpp"
#include "topology/model/hosts.hpp"
#include "topology/model/kafka_fencing.hpp"
#include "topology/model/kubernetes.hpp"
#include "topology/model/pair_options.hpp"
#include "topology/model/parse_contents.hpp"
#include "topology/model/parse_data_directories.hpp"
#include "topology/model/parse_groups_link.hpp"
#include "topology/model/parse_names.hpp"
#include "topology/model/parse_security.hpp"
#include "topology/model/text_codec.hpp"

#include <algorithm>
#include <filesystem>

namespace sealane::topology {

constexpr auto config_names(ClusterKind) {
    return std::array{
        config::EnumName{ClusterKind::kSealane, "sealane"},
        config::EnumName{ClusterKind::kKafka, "kafka"},
    };
}
constexpr auto config_names(LinkKind) {
    return std::array{
        config::EnumName{LinkKind::kReplica, "replica"},
        config::EnumName{LinkKind::kAggregate, "aggregate"},
        config::EnumName{LinkKind::kBackup, "backup"},
        config::EnumName{LinkKind::kGroups, "groups"},
    };
}
enum class OnIsolation : std::uint8_t { kWrite, kStop };
constexpr auto config_names(OnIsolation) {
    return std::array{
        config::EnumName{OnIsolation::kWrite, "write"}, config::EnumName{OnIsolation::kStop, "stop"}
    };
}
enum class FailoverMode : std::uint8_t { kManual, kAutomatic };
constexpr auto config_names(FailoverMode) {
    return std::array{
        config::EnumName{FailoverMode::kManual, "manual"},
        config::EnumName{FailoverMode::kAutomatic, "automatic"}
    };
}
constexpr auto config_names(ListenerSecurity) {
    return std::array{
        config::EnumName{ListenerSecurity::kPlain, "none"},
        config::EnumName{ListenerSecurity::kTls, "domain"},
    };
}
constexpr auto config_names(ClientAuth) {
    return std::array{
        config::EnumName{ClientAuth::kNone, "none"},
        config::EnumName{ClientAuth::kRequested, "requested"},
        config::EnumName{ClientAuth::kRequired, "required"},
    };
}

namespace {

using config::Node;
using config::ObjectReader;

void read_paths(ObjectReader& r, Paths& paths) {
    r.object("paths", [&](ObjectReader& inner) {
        inner.optional("data", paths.data, config::not_empty());
        inner.optional("run", paths.run, config::not_empty());
        inner.optional("secrets", paths.secrets, config::not_empty());
    });
}

Domain read_domain(ObjectReader& r, const Paths& paths) {
    Domain domain;
    read_name(r, domain.name);
    domain.secrets = {paths.secrets + "/" + domain.name.value, r.mark()};
    r.optional("secrets", domain.secrets, config::not_empty());
    r.optional("ca", domain.ca, config::not_empty());
    r.optional("hash_key", domain.hash_key, config::not_empty());
    read_renewal(r, domain);
    read_people(r, domain);
    return domain;
}

// It names files in the domain's folder, which `domain issue` writes and `apply` copies to a host.
void read_identity(ObjectReader& r, auto& identity) {
    if (!r.optional("identity", identity, config::not_empty())) return;
    const std::filesystem::path path =
        std::filesystem::path(r.peek("identity")->scalar).lexically_normal();
    if (path.is_absolute() || *path.begin() == ".." || path.filename() == "ca")
        r.wrong(
            "identity",
            "'" + path.string() + "' names the files of another domain or of a CA",
            "use a name such as broker-1"
        );
}

void read_reach(ObjectReader& r, std::vector<std::string>& reach) {
    if (!r.optional("reach", reach, config::not_empty())) return;
    const bool named =
        std::ranges::any_of(reach, [](const std::string& word) { return word.contains("{host}"); });
    if (!named)
        r.wrong("reach", "no argument contains {host}", "write for example [ssh, \"root@{host}\"]");
}

Listener read_listener(ObjectReader& r) {
    Listener listener;
    read_name(r, listener.name);
    listener.address_mark = r.mark_of("address");
    r.optional("address", listener.address);
    r.optional("advertised", listener.advertised);
    r.optional("tls", listener.security);
    listener.sasl = read_listener_sasl(r, listener.security, listener.client_auth);
    const bool asked = r.optional("client_auth", listener.client_auth);
    if (asked && listener.security == ListenerSecurity::kPlain) {
        r.wrong("client_auth", "a plain listener asks for no certificates", "leave it out");
    }
    return listener;
}

Listener read_pair_listener(ObjectReader& r) {
    Listener listener;
    r.required("pair", listener.name);
    listener.address_mark = r.mark_of("address");
    r.required("address", listener.address);
    r.optional("advertised", listener.advertised);
    return listener;
}

Broker read_broker(ObjectReader& r) {
    Broker broker;
    broker.mark = r.mark();
    r.required("id", broker.id, config::at_least(0));
    read_data_directories(r, broker);
    read_identity(r, broker.identity);
    r.optional("rack", broker.rack, config::not_empty());
    broker.admin_mark = r.mark_of("admin");
    r.optional("admin", broker.admin);
    read_host(r, broker.host);
    r.each("listeners", [&](ObjectReader& item) {
        broker.listeners.push_back(read_listener(item));
    });
    r.each("pair_listeners", [&](ObjectReader& item) {
        broker.pair_listeners.push_back(read_pair_listener(item));
    });
    check_sasl_listeners(r, broker);
    if (broker.listeners.empty() && r.peek("listeners") != nullptr) {
        r.wrong("listeners", "the list is empty", "name at least one, or leave the key out");
    }
    if (r.peek("listeners") == nullptr) broker.listeners = {default_listener(r.mark())};
    return broker;
}

// Broker options that follow from other parts of the file.
bool is_rendered(std::string_view option) {
    constexpr std::array<std::string_view, 12> kRendered{
        "node.id",
        "cluster.id",
        "log.dir",
        "listeners",
        "admin.address",
        "super.users",
        "mirror.principals",
        "sealane.viewer.principals",
        "broker.rack",
        "controller.quorum.voters",
        "inter.broker.listener.name",
        "broker.principals"
    };
    return std::ranges::find(kRendered, option) != kRendered.end();
}

void read_options(ObjectReader& r, std::vector<BrokerOption>& options, bool has_tier = false) {
    r.object("options", [&](ObjectReader& inner) {
        inner.rest([&](const config::NodeEntry& entry, const std::string& path) {
            if (entry.value.kind != Node::Kind::kScalar) {
                inner.problems().add(entry.value.mark, path, "an option has one plain value");
                return;
            }
            const bool is_about_store =
                entry.key.starts_with("sealane.tier.") && !entry.key.ends_with(".delete.delay.ms");
            if (is_rendered(entry.key) || (has_tier && is_about_store)) {
                inner.problems().add(
                    entry.key_mark, path, "this option is derived from the topology", "leave it out"
                );
                return;
            }
            options.push_back({{entry.key, entry.key_mark}, entry.value.scalar});
        });
    });
}

void read_routes(ObjectReader& r, Cluster& cluster) {
    cluster.address_map = config::read_address_map(r, "address_map");
    const bool named = config::read_server_name(r, "tls_server_name", cluster.tls_server_name);
    if (named && !cluster.has_tls_listener())
        r.wrong("tls_server_name", "this cluster has no TLS listener", "leave it out");
}

Cluster read_cluster(ObjectReader& r) {
    Cluster cluster;
    read_name(r, cluster.name);
    r.required("domain", cluster.domain);
    cluster.datacenter.mark = r.mark();
    r.optional("datacenter", cluster.datacenter);
    r.optional("kind", cluster.kind);
    r.optional("intermittent", cluster.intermittent);
    cluster.topics = read_topics(r);
    cluster.quotas = read_quotas(r);
    cluster.schema_registry = config::read_registry_access(r, '_');
    r.optional("tier", cluster.tier, config::not_empty());
    if (cluster.kind == ClusterKind::kKafka) {
        if (cluster.tier)
            r.wrong("tier", "an Apache Kafka cluster configures its own storage", "leave it out");
        r.required("bootstrap", cluster.bootstrap, config::not_empty());
        cluster.own_tls = read_cluster_tls(r);
        if (!cluster.own_tls) r.optional("tls", cluster.security);
        cluster.sasl = read_sasl_access(r);
        read_fence(r, cluster);
        read_routes(r, cluster);
        return cluster;
    }
    cluster.brokers = read_broker_hosts(r);
    if (r.peek("brokers") == nullptr && cluster.brokers.empty()) {
        std::vector<Text> none;
        r.required("brokers", none);
    }
    r.each("brokers", [&](ObjectReader& item) { cluster.brokers.push_back(read_broker(item)); });
    if (cluster.brokers.empty() && r.peek("brokers") != nullptr) {
        r.wrong("brokers", "the list is empty", "name at least one broker");
    }
    if (r.optional("cluster_id", cluster.cluster_id) && !Uuid::parse(cluster.cluster_id->value)) {
        r.wrong(
            "cluster_id",
            "'" + cluster.cluster_id->value + "' is not 22 characters of URL-safe base64",
            "leave it out to have one derived from the names"
        );
    }
    cluster.voters_mark = r.mark_of("voters");
    r.optional("voters", cluster.voters, config::at_least(0));
    read_options(r, cluster.options, cluster.tier.has_value());
    cluster.access = read_declared_access(r, cluster.has_authorizer());
    cluster.certificate_names = read_certificate_names(r, cluster.has_tls_listener());
    read_routes(r, cluster);
    return cluster;
}

Crossing read_crossing(ObjectReader& r) {
    Crossing crossing;
    crossing.mark = r.mark();
    r.required("from", crossing.from);
    r.required("to", crossing.to);
    read_required_selection(r, "topics", crossing.topics);
    r.optional("acls", crossing.acls);
    r.optional("users", crossing.users);
    r.optional("schemas", crossing.schemas);
    r.optional("compression", crossing.compression);
    const NameSet scope = NameSet::of(crossing.topics);
    crossing.records = config::read_record_rules(r, '_', {scope.include, scope.exclude});
    r.required("why", crossing.why, config::not_empty());
    return crossing;
}

// What a link may do to names depends on its kind.
void check_renaming(ObjectReader& r, const Link& link) {
    if (!link.group_prefix.empty() && link.kind == LinkKind::kReplica) {
        r.wrong("group_prefix", "a replica keeps the group's name", "leave it out");
    }
    if (!link.renames.empty() && link.kind == LinkKind::kReplica)
        r.wrong("rename", "a replica keeps the topic's name", "leave it out");
    if (r.peek("target_topic") == nullptr) return;
    if (link.kind == LinkKind::kReplica) {
        r.wrong("target_topic", "a replica keeps the topic's name", "leave it out");
        return;
    }
    std::string literal = link.target_topic;
    constexpr std::string_view kTopic = "{topic}";
    if (const auto at = literal.find(kTopic); at != std::string::npos) {
        literal.erase(at, kTopic.size());
    }
    const bool legal = literal.find_first_not_of(
                           "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"
                       ) == std::string::npos;
    if (!legal || link.target_topic.empty()) {
        r.wrong(
            "target_topic",
            "'" + link.target_topic + "' is not a topic name",
            "write a name, with {topic} at most once for the source's name"
        );
    }
}

void check_begin(ObjectReader& r, const Link& link, bool replica) {
    if (link.begin == "mirrormaker" && replica)
        r.wrong(
            "begin",
            "MirrorMaker assigns other offsets, so only an aggregate link can resume from its "
            "positions",
            "write earliest, latest or a time"
        );
}

void check_link_acls(ObjectReader& r, Link& link) {
    link.acls_mark = r.mark_of("acls");
    if (link.acls && !link.target_topic.contains("{topic}"))
        r.wrong(
            "acls",
            "a principal that may read one source topic would also read the other sources' records",
            "leave it out, or let target_topic contain {topic}"
        );
    if (link.acls && link.target_topic.contains("{topic}") && link.naming().merges())
        r.wrong(
            "acls",
            "rename merges topics, so a principal that may read one of them would read all",
            "leave it out, or give each topic its own name"
        );
    if (link.acl_principals.empty()) return;
    const auto rules = identity::PrincipalRules::parse(link.acl_principals);
    if (!rules)
        r.wrong(
            "acl_principals",
            rules.error().detail(),
            "write rules such as RULE:^CN=(.*),O=a$/CN=$1,O=b/, and DEFAULT for the others"
        );
    if (!link.acls) r.wrong("acl_principals", "this key needs acls: true", "leave it out");
}

// One end of a link: a cluster, a primary and its standby, or a pair, which stands for its
// clusters.
void read_end(
    ObjectReader& r,
    const Topology& known,
    std::string_view key,
    Text& first,
    std::optional<Text>& second
) {
    const Node* node = r.peek(key);
    if (node == nullptr || node->kind != Node::Kind::kSequence) {
        r.required(key, first);
        const Pair* const pair = known.find_pair(first.value);
        if (pair == nullptr || known.find_cluster(first.value) != nullptr) return;
        first.value = pair->clusters[0].value;
        second = Text{pair->clusters[1].value, first.mark};
        return;
    }
    std::vector<Text> both;
    r.required(key, both);
    if (both.size() != 2)
        r.wrong(
            key,
            "a link names one cluster here, or a primary and its standby",
            "write one name, or [primary, standby]"
        );
    if (!both.empty()) first = both.front();
    if (both.size() > 1) second = both[1];
}

void read_isolation(ObjectReader& r, Link& link) {
    r.optional("witness", link.witness);
    OnIsolation policy =
        link.witness && !link.pair.empty() ? OnIsolation::kStop : OnIsolation::kWrite;
    r.optional("on_isolation", policy);
    if (policy == OnIsolation::kWrite) {
        if (link.witness || link.lease)
            r.wrong(
                link.witness ? "witness" : "lease",
                "this key needs on_isolation: stop",
                "add that, or leave it out"
            );
        return;
    }
    if (link.kind != LinkKind::kReplica)
        r.wrong(
            "on_isolation", "only a replica link has a target that can take over", "leave it out"
        );
    // Without a witness, every cut between the two sites that outlasts it stops the writers.
    if (!link.lease) link.lease = std::chrono::seconds(link.witness ? 15 : 120);
}

void check_shaping(ObjectReader& r, Link& link, bool replica) {
    link.topic_config_mark = r.mark_of("topic_config");
    link.replication_factor_mark = r.mark_of("replication_factor");
    if (replica && link.topic_policy.alter_shared)
        r.wrong("alter_shared_topics", "a replica has no local producers", "leave it out");
}

// The keys that links and pairs have in common, beside those of config::link_option_table().
void read_link_options(ObjectReader& r, Link& link) {
    r.object("objectives", [&](ObjectReader& inner) {
        link.objectives.mark = inner.mark();
        inner.optional("rpo", link.objectives.rpo, config::millis(0));
        inner.optional("rto", link.objectives.rto, config::millis(0));
    });
    r.optional("detection", link.detection, config::millis(100, 3'600'000));
    read_isolation(r, link);
}

Link read_link(ObjectReader& r, const Topology& known) {
    Link link;
    link.mark = r.mark();
    read_end(r, known, "from", link.from, link.or_from);
    read_end(r, known, "to", link.to, link.or_to);
    link.name = {link.from.value + "->" + link.to.value, r.mark()};
    if (r.optional("name", link.name)) check_name(r, "name", link.name, ">");
    const bool kind_known = r.required("kind", link.kind);
    read_required_selection(r, "topics", link.topics);
    read_selection(r, "groups", link.groups);
    if (link.kind == LinkKind::kGroups) return finish_groups_link(r, std::move(link));
    const bool replica = kind_known && link.kind == LinkKind::kReplica;
    config::read_link_option_keys(
        r, {config::LinkEntry::Kind::kTopologyLink, link.from.value, replica}, link
    );
    read_link_options(r, link);
    link.target_topic_mark = r.mark_of("target_topic");
    link.rename_mark = r.mark_of("rename");
    link.schemas_mark = r.mark_of("schemas");
    check_begin(r, link, replica);
    check_shaping(r, link, replica);
    r.optional("refill", link.refill);
    // A groups link between the same regions has the plain name.
    if (link.refill && r.peek("name") == nullptr) link.name.value += ".refill";
    check_link_acls(r, link);
    if (kind_known) check_renaming(r, link);
    for (const char* key : {"from", "to"})
        if (const Node* end = r.peek(key); kind_known && link.kind == LinkKind::kReplica &&
                                           end != nullptr && end->kind == Node::Kind::kSequence)
            r.wrong(key, "a replica link takes no list here", "name one cluster, or a pair");
    return link;
}

BackupStore read_backup_store(ObjectReader& r, const Paths& paths) {
    BackupStore store;
    read_name(r, store.name);
    store.access.url = paths.data + "/backups/" + store.name.value;
    r.optional("url", store.access.url, config::not_empty());
    config::read_store_access(r, store.access);
    return store;
}

void read_backup_link(ObjectReader& r, Topology& topology) {
    BackupLink link;
    LinkKind kind = LinkKind::kBackup;
    r.required("kind", kind);
    r.required("from", link.from);
    r.required("to", link.to);
    const Pair* const pair = topology.find_cluster(link.from.value) == nullptr
                                 ? topology.find_pair(link.from.value)
                                 : nullptr;
    link.name = {link.from.value + "->" + link.to.value, r.mark()};
    const bool has_own_name = r.optional("name", link.name);
    if (has_own_name) check_name(r, "name", link.name, ">");
    read_required_selection(r, "topics", link.topics);
    if (r.peek("groups") == nullptr)
        link.groups = pair != nullptr ? pair->groups : Selection{{{"*", r.mark()}}, {}, r.mark()};
    read_selection(r, "groups", link.groups);
    link.acls = pair == nullptr;  // a cluster's own ACLs do not belong to the pair
    r.optional("acls", link.acls);
    config::read_backup_schedule(
        r, {"interval", "keep", "full_every", "full_bandwidth"}, link.schedule
    );
    r.object("objectives", [&link](ObjectReader& inner) {
        link.rpo_mark = inner.mark_of("rpo");
        inner.optional("rpo", link.rpo, config::millis(0));
    });
    if (pair == nullptr) return topology.backups.push_back(std::move(link));
    for (const std::string& pattern : narrow_to_pair(link.topics, *pair))
        r.wrong(
            "topics",
            "'" + pattern + "' selects topics outside the pair " + pair->name.value,
            "write \"*\" for all topics of the pair, and back up others from their cluster"
        );
    add_pair_backup(link, *pair, has_own_name, topology);
}

// A list with one item for each cluster of a pair. Returns whether `both` was set.
template <class Item>
bool take_both(
    ObjectReader& r, std::string_view key, const std::vector<Item>& read, std::array<Item, 2>& both
) {
    if (read.size() == both.size()) {
        std::ranges::copy(read, both.begin());
        return true;
    }
    r.wrong(
        key,
        "a pair needs exactly two, found " + std::to_string(read.size()),
        "write the one for the primary first, then the one for the standby"
    );
    return false;
}

void read_pair_clients(ObjectReader& r, Pair& pair) {
    ListenerSecurity security = ListenerSecurity::kTls;
    r.optional("tls", security);
    pair.sasl = read_listener_sasl(r, security, pair.client_auth);
    pair.certificate_names = read_certificate_names(r, security == ListenerSecurity::kTls);
    pair.names = read_dns_domain(r);
    check_pair_keytab(r, pair);
    pair.advertised_host = read_advertised_host(r);
    if (security == ListenerSecurity::kTls) {
        r.required("domain", pair.client_domain);
        r.optional("client_auth", pair.client_auth);
    }
    pair.ports_mark = r.mark_of("ports");
    std::vector<std::int32_t> read;
    std::array<std::int32_t, 2> near{9095, 9096};
    std::optional<std::int32_t> far;
    if (r.optional("ports", read, config::range(1, UINT16_MAX))) {
        if (pair.far && read.size() == kFarMember + 1) {
            far = read.back();
            read.pop_back();
        }
        take_both(r, "ports", read, near);
    }
    pair.ports = {
        static_cast<std::uint16_t>(near[0]),
        static_cast<std::uint16_t>(near[1]),
        static_cast<std::uint16_t>(far.value_or(std::min(std::ranges::max(near) + 1, UINT16_MAX)))
    };
}

void read_failover(ObjectReader& r, Pair& pair, Link& link) {
    FailoverMode mode = FailoverMode::kManual;
    pair.failover_mark = r.mark_of("failover");
    r.optional("failover", mode);
    pair.witness = link.witness;
    pair.automatic_failover = link.automatic_failover = mode == FailoverMode::kAutomatic;
}

void read_synchronous(ObjectReader& r, Pair& pair, Link& link) {
    constexpr std::string_view kKey = "degrade_after";
    read_selection(r, "synchronous", pair.synchronous);
    // A topic with such a name has to be written as a list.
    if (const Node* node = r.peek("synchronous");
        node != nullptr && pair.synchronous.include.size() == 1) {
        const auto is_on = config::parse_bool(node->scalar);
        if (is_on && *is_on) pair.synchronous.include.front().value = "*";
        if (is_on && !*is_on) pair.synchronous.include.clear();
    }
    const bool is_synchronous = !pair.synchronous.include.empty();
    pair.degrade_after_mark = r.mark_of(kKey);
    if (is_synchronous && link.witness) pair.degrade_after = std::chrono::seconds(5);
    if (const Node* node = r.peek(kKey); node != nullptr && node->scalar == "never") {
        std::string never;
        r.optional(kKey, never);
        pair.degrade_after.reset();
    } else {
        r.optional(kKey, pair.degrade_after, config::kDegradeAfterLimits);
    }
    link.synchronous = pair.synchronous;
    link.degrade_after = pair.degrade_after;
}

// Adds the pair, and its links. They have the names that links have by default, so that a pair can
// take the place of two links that are running.
void read_pair(ObjectReader& r, Topology& topology) {
    Pair pair;
    pair.mark = r.mark();
    read_name(r, pair.name);
    std::vector<Text> names;
    const bool has_clusters =
        r.required("clusters", names) && take_both(r, "clusters", names, pair.clusters);
    const std::string& first = pair.clusters[0].value;
    const std::string& second = pair.clusters[1].value;
    pair.links = {Text{first + "->" + second, r.mark()}, Text{second + "->" + first, r.mark()}};
    if (std::vector<Text> links; r.optional("links", links))
        if (take_both(r, "links", links, pair.links))
            for (const Text& name : pair.links) check_name(r, "links", name, ">");
    if (Text far; r.optional("far_standby", far)) {
        if (pair.index_of(far.value))
            r.wrong("far_standby", "it is one of the pair's clusters", "name a third cluster");
        else
            pair.far = FarStandby{std::move(far), {}, {}};
    }
    read_required_selection(r, "topics", pair.topics);
    if (r.peek("groups") == nullptr) {
        pair.groups.include = {{"*", r.mark()}};
        pair.groups.mark = r.mark();
    }
    read_selection(r, "groups", pair.groups);
    r.required_object("clients", [&pair](ObjectReader& inner) { read_pair_clients(inner, pair); });
    Link link;
    link.mark = pair.mark;
    link.pair = pair.name.value;
    link.topics = pair.topics;
    link.groups = pair.groups;
    config::read_link_option_keys(r, {config::LinkEntry::Kind::kTopologyPair}, link);
    link.acls_mark = r.mark_of("acls");
    link.schemas_mark = r.mark_of("schemas");
    r.optional("acls", pair.acls);  // the links replicate none of the clusters' own
    pair.access = read_declared_access(r, pair.acls);
    read_link_options(r, link);
    check_shaping(r, link, true);
    read_failover(r, pair, link);
    read_synchronous(r, pair, link);
    std::vector<BrokerOption> options;
    read_options(r, options);
    if (!has_clusters) return;
    add_pair_options(r, pair, options, topology);
    for (const std::size_t from : {0U, 1U}) {
        link.name = pair.links.at(from);
        link.from = pair.clusters.at(from);
        link.to = pair.clusters.at(1 - from);
        topology.links.push_back(link);
    }
    topology.pairs.push_back(std::move(pair));
}

MirrorProcess read_mirror(ObjectReader& r) {
    MirrorProcess mirror;
    r.required("domain", mirror.domain);
    r.optional("data_dir", mirror.data_dir, config::not_empty());
    mirror.admin_mark = r.mark_of("admin");
    r.optional("admin", mirror.admin);
    read_host(r, mirror.host);
    r.optional("rack", mirror.rack, config::not_empty());
    r.optional("address", mirror.address);
    r.optional("advertised", mirror.advertised);
    r.each("volumes", [&mirror](ObjectReader& item) {
        std::string path;
        if (item.required("path", path) && !path.starts_with('/'))
            item.wrong("path", "it is not absolute", "begin it with /");
        item.required("claim", mirror.volumes[path], config::not_empty());
    });
    return mirror;
}

Drill read_drill(ObjectReader& r) {
    Drill drill;
    drill.mark = r.mark();
    read_name(r, drill.name);
    r.required("link", drill.link);
    r.optional("records_per_second", drill.records_per_second, config::range(1, 1'000'000));
    r.optional("record_bytes", drill.record_bytes, config::bytes(64, 1 << 20U));
    r.optional("probe_partitions", drill.probe_partitions, config::range(1, 1000));
    r.optional("baseline", drill.baseline, config::millis(1'000, 86'400'000));
    r.optional("after", drill.after, config::millis(1'000, 86'400'000));
    return drill;
}

void read_parts(ObjectReader& r, Topology& topology) {
    r.each("domains", [&](ObjectReader& item) {
        topology.domains.push_back(read_domain(item, topology.paths));
    });
    r.each("datacenters", [&](ObjectReader& item) {
        Datacenter datacenter;
        read_name(item, datacenter.name);
        item.optional("region", datacenter.region);
        item.object("kubernetes", [&datacenter](ObjectReader& inner) {
            KubernetesPlace& place = datacenter.kubernetes.emplace();
            inner.required("namespace", place.namespace_name);
            inner.optional("cluster_domain", place.cluster_domain, config::not_empty());
        });
        topology.datacenters.push_back(std::move(datacenter));
    });
    r.each("clusters", [&](ObjectReader& item) {
        topology.clusters.push_back(read_cluster(item));
    });
    r.each("crossings", [&](ObjectReader& item) {
        topology.crossings.push_back(read_crossing(item));
    });
    // Links may name pairs, and are listed before the pairs' own links.
    r.each("pairs", [&](ObjectReader& item) { read_pair(item, topology); });
    r.each("stores", [&](ObjectReader& item) {
        topology.stores.push_back(read_backup_store(item, topology.paths));
    });
    std::vector<Link> listed;
    r.each("links", [&](ObjectReader& item) {
        if (const Node* kind = item.peek("kind"); kind != nullptr && kind->scalar == "backup")
            read_backup_link(item, topology);
        else
            add_listed_link(read_link(item, topology), topology.pairs, listed);
    });
    for (Pair& pair : topology.pairs) add_far_links(pair, topology, listed);
    for (Link& link : listed) add_third_members(topology, link);
    topology.links.insert(topology.links.begin(), listed.begin(), listed.end());
    r.each("mirrors", [&](ObjectReader& item) { topology.mirrors.push_back(read_mirror(item)); });
    r.each("drills", [&](ObjectReader& item) { topology.drills.push_back(read_drill(item)); });
}

void refuse_too_many(ObjectReader& r, const std::string& key, std::size_t count, std::size_t most) {
    if (count <= most) return;
    r.wrong(
        key,
        "there are " + std::to_string(count) + ", and the limit is " + std::to_string(most),
        "split the topology into several files"
    );
}

}  // namespace

Topology parse_topology(std::string_view text, config::Problems& problems) {
    Topology topology;
    topology.file = problems.file();
    const Node root = expand_fleets(config::parse_yaml(text, problems), problems, [](auto& site) {
        Topology alone;
        read_parts(site, alone);
    });
    if (root.kind == Node::Kind::kNull) {
        problems.add({}, {}, "no topology could be read", "see the example in ops/demo");
        return topology;
    }
    ObjectReader r(root, problems);
    std::int32_t version = 0;
    if (r.required("version", version) && version != 1) {
        r.wrong("version", "version " + std::to_string(version) + " is not known", "write 1");
    }
    read_name(r, topology.name);
    read_paths(r, topology.paths);
    read_reach(r, topology.reach);
    read_parts(r, topology);
    for (const char* needed : {"domains", "clusters"}) {
        if (r.peek(needed) == nullptr) {
            std::vector<Text> none;
            r.required(needed, none);
        }
    }
    r.finish();
    refuse_too_many(r, "clusters", topology.clusters.size(), kTopologyClustersMax);
    refuse_too_many(r, "links", topology.links.size() + topology.backups.size(), kTopologyLinksMax);
    topology.index_names();
    mark_kafka_links(topology);
    attach_record_rules(topology);
    if (problems.empty()) place_on_kubernetes(topology, problems);
    if (problems.empty()) place_on_hosts(topology);
    return topology;
}

Result<Topology> parse_topology(std::string_view text, std::string file) {
    config::Problems problems(std::move(file));
    Topology topology = parse_topology(text, problems);
    SEALANE_CHECK(problems.status());
    return topology;
}

}  // namespace sealane::topology
