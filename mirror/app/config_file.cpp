#include "mirror/app/config_file.hpp"

#include "common/config/added_keys.hpp"
#include "common/config/address_map.hpp"
#include "common/config/backup_keys.hpp"
#include "common/config/endpoint.hpp"
#include "common/config/link_keys.hpp"
#include "common/config/link_option_table.hpp"
#include "common/config/object_reader.hpp"
#include "common/config/properties.hpp"
#include "common/config/service_keys.hpp"
#include "common/config/yaml.hpp"
#include "common/kafka/messages/mirror_lease.hpp"
#include "common/login/managed_login.hpp"
#include "mirror/link/name_filter.hpp"
#include "mirror/mirrormaker/mirrormaker_file.hpp"

#include <algorithm>
#include <array>

namespace sealane::mirror {

constexpr auto config_names(LinkKind) {
    return std::array{
        config::EnumName{LinkKind::kReplica, "replica"},
        config::EnumName{LinkKind::kAggregate, "aggregate"},
        config::EnumName{LinkKind::kGroups, "groups"}
    };
}
constexpr auto config_names(HalfRole) {
    return std::array{
        config::EnumName{HalfRole::kConsumer, "consumer"},
        config::EnumName{HalfRole::kProducer, "producer"},
        config::EnumName{HalfRole::kWitness, "witness"}
    };
}

static_assert(config::kLeaseLimits.min == kafka::kShortestLeaseMs);
static_assert(config::kLeaseLimits.max == kafka::kLongestLeaseMs);

namespace {

using config::ObjectReader;

bool read_tls(ObjectReader& reader, runtime::TlsIdentity& tls, std::string* server_name = nullptr) {
    return reader.object("tls", [&tls, server_name](ObjectReader& inner) {
        if (server_name != nullptr) config::read_server_name(inner, "server.name", *server_name);
        inner.required("domain", tls.domain, config::not_empty());
        inner.required("ca", tls.ca_file, config::not_empty());
        // Clusters that ask for a password or token may ask for no certificate.
        const bool certified =
            inner.optional("certificate", tls.certificate_file, config::not_empty());
        const bool keyed = inner.optional("key", tls.key_file, config::not_empty());
        if (certified != keyed) {
            inner.wrong(
                certified ? "certificate" : "key",
                "a certificate and its key go together",
                "name both or neither"
            );
        }
    });
}

void read_cluster(ObjectReader& reader, MirrorConfig& out) {
    ClusterAccess cluster;
    reader.required("name", cluster.name, config::not_empty());
    reader.required("bootstrap", cluster.bootstrap, config::not_empty());
    runtime::TlsIdentity tls;
    if (read_tls(reader, tls, &cluster.server_name)) cluster.tls = std::move(tls);
    if (cluster.tls) cluster.tls->ca_file = login::ca_file_of(cluster.tls->ca_file);
    for (const auto& [from, to] : config::read_address_map(reader, "address.map"))
        cluster.address_map[{from.host, from.port, ""}] = {to.host, to.port, ""};
    client::SaslOptions sasl;
    const bool has_sasl = reader.object("sasl", [&](ObjectReader& inner) {
        inner.required("mechanism", sasl.mechanism);
        inner.optional("user", sasl.user);
        if (sasl.mechanism == client::SaslMechanism::kGssapi)
            inner.optional("service.name", sasl.kerberos_service, config::not_empty());
        if (sasl.mechanism == client::SaslMechanism::kOauthBearer)
            cluster.tokens = config::read_token_access(inner, '.');
        if (cluster.tokens.aws.method.empty())
            inner.required("secret.file", sasl.secret_file, config::not_empty());
    });
    if (has_sasl) cluster.sasl = std::move(sasl);
    cluster.schema_registry = config::read_registry_access(reader, '.');
    reader.optional("hash.key.file", cluster.hash_key_file, config::not_empty());
    out.clusters.push_back(std::move(cluster));
}

void read_names(
    ObjectReader& reader,
    std::string_view key,
    std::vector<std::string>& include,
    std::vector<std::string>& exclude
) {
    reader.object(key, [&](ObjectReader& inner) {
        inner.optional("include", include);
        inner.optional("exclude", exclude);
    });
}

void read_begin(ObjectReader& reader, const std::string& place, HalfConfig& half) {
    using Place = BeginAt::Place;
    MirrorMakerBefore before;
    before.alias = half.link.substr(0, half.link.find("->"));
    const bool named = reader.optional("mirrormaker.alias", before.alias, config::not_empty());
    before.offsets_topic = "mm2-offsets." + before.alias + ".internal";
    const bool kept =
        reader.optional("mirrormaker.offsets", before.offsets_topic, config::not_empty());
    if (place == "mirrormaker") {
        half.begin.mirrormaker = std::move(before);
        return;
    }
    if (named || kept)
        reader.wrong(
            named ? "mirrormaker.alias" : "mirrormaker.offsets",
            "this key needs begin: mirrormaker",
            "leave it out"
        );
    if (place == "earliest") return;
    if (place == "latest") {
        half.begin.place = Place::kLatest;
        return;
    }
    const auto time = config::parse_time(place);
    half.begin.place = Place::kTime;
    if (time) half.begin.time = *time;
}

void read_existing_records(ObjectReader& reader, HalfConfig& half) {
    std::string choice = "append";
    reader.optional("on.existing.records", choice, config::not_empty());
    half.begin.stops_at_existing_records = choice == "stop";
    if (choice != "stop" && choice != "append")
        reader.wrong(
            "on.existing.records", "'" + choice + "' is not valid", "write stop or append"
        );
    if (choice == "stop" && half.kind == LinkKind::kReplica)
        reader.wrong("on.existing.records", "this key is for aggregate links", "leave it out");
}

// Brokers evaluate the patterns of links that can fail over, and they know only globs.
void check_regexes(ObjectReader& reader, const HalfConfig& half) {
    const bool can_fail_over =
        half.kind == LinkKind::kReplica || !half.pair_links.empty() || !half.target_pair.empty();
    const auto check = [&](std::string_view key, const std::vector<std::string>& patterns) {
        for (const std::string& pattern : patterns) {
            if (const Status valid = check_pattern(pattern); !valid)
                reader.wrong(key, "'" + pattern + "' is not valid: " + valid.error().detail());
            if (can_fail_over && is_regex_pattern(pattern))
                reader.wrong(
                    key,
                    "a replica link or a link of a pair cannot use '" + pattern + "'",
                    "write globs with * and ?"
                );
        }
    };
    check("topics", half.topics_include);
    check("topics", half.topics_exclude);
    check("synchronous", half.synchronous_include);
    check("synchronous", half.synchronous_exclude);
    check("groups", half.groups_include);
    check("groups", half.groups_exclude);
}

void parse_acl_principals(ObjectReader& reader, const std::string& text, HalfConfig& half) {
    if (text.empty()) return;
    const auto rules = identity::PrincipalRules::parse(text);
    if (rules) half.acl_principals = *rules;
    if (!rules)
        reader.wrong(
            "acls.principals",
            rules.error().detail(),
            "write them as in ssl.principal.mapping.rules: RULE:^CN=(.*),O=a$/CN=$1,O=b/, DEFAULT"
        );
}

void read_half_options(ObjectReader& reader, HalfConfig& half) {
    const config::LinkEntry entry{
        config::LinkEntry::Kind::kMirrorHalf,
        half.link.substr(0, half.link.find("->")),
        half.kind == LinkKind::kReplica
    };
    config::DeclaredLinkOptions options;
    config::read_link_option_keys(reader, entry, options);
    const config::LinkOptions& shared = options;
    static_cast<config::LinkOptions&>(half) = shared;
    half.lease = options.lease.value_or(half.lease);
    half.linger = options.linger.value_or(half.linger);
    if (options.connections > 0) half.connections = options.connections;
    parse_acl_principals(reader, options.acl_principals, half);
    read_begin(reader, options.begin, half);
    config::read_declared_topics(reader, half.topic_policy);
    reader.optional("spread.as", half.topic_policy.spread_as, config::not_empty());
}

void read_kafka_role(ObjectReader& reader, HalfConfig& half) {
    reader.optional("kafka.target", half.into_kafka);
    reader.optional("kafka.reverse", half.is_reverse);
    reader.optional("kafka.fence.principal", half.fence_principal, config::not_empty());
    if (half.kind != LinkKind::kReplica &&
        (half.into_kafka || half.is_reverse || !half.fence_principal.empty()))
        reader.wrong("kind", "the kafka.* keys are for replica links", "leave them out");
}

void read_links(ObjectReader& reader, MirrorConfig& out) {
    LinkAccess access;
    const bool there = reader.object("links", [&access](ObjectReader& inner) {
        inner.optional("address", access.address);
        if (!read_tls(inner, access.tls) || access.tls.certificate_file.empty())
            inner.wrong("tls", "is needed, with a certificate", "see the example in the reference");
    });
    if (there) out.links = std::move(access);
}

void read_peer(ObjectReader& reader, MirrorConfig& out) {
    std::string principal;
    std::string ca_file;
    const bool named = reader.required("principal", principal, config::not_empty());
    reader.required("ca", ca_file, config::not_empty());
    if (named && !out.peer_ca_files.emplace(principal, ca_file).second)
        reader.wrong("principal", "this peer is listed twice", "put all of its CAs into one file");
}

void read_half(ObjectReader& reader, MirrorConfig& out) {
    HalfConfig half;
    reader.required("link", half.link, config::not_empty());
    reader.required("role", half.role);
    reader.required("cluster", half.cluster, config::not_empty());
    reader.optional("socket", half.socket);
    reader.optional("peer", half.peer, config::not_empty());
    reader.optional("source", half.source, config::not_empty());
    reader.required("kind", half.kind);
    read_names(reader, "topics", half.topics_include, half.topics_exclude);
    read_names(reader, "groups", half.groups_include, half.groups_exclude);
    read_half_options(reader, half);
    reader.optional("standby.quick", half.standby_is_quick);
    for (const auto& [first, second] : config::read_address_map(reader, "second.mirrors"))
        half.second_mirrors[{first.host, first.port, ""}] = {second.host, second.port, ""};
    reader.optional("reverse.link", half.reverse_link, config::not_empty());
    reader.optional("other.socket", half.other_socket);
    reader.optional("other.peer", half.other_peer, config::not_empty());
    reader.optional("other.source", half.other_source, config::not_empty());
    reader.optional("pair.links", half.pair_links, config::not_empty());
    reader.optional("far.socket", half.far_socket);
    reader.optional("far.peer", half.far_peer, config::not_empty());
    reader.optional("far.source", half.far_source, config::not_empty());
    reader.optional("pair.far.links", half.pair_far_links, config::not_empty());
    reader.optional("peer.intermittent", half.has_intermittent_peer);
    reader.optional("origins.relay", half.relays);
    reader.optional("origins.other.paths", half.other_paths, config::not_empty());
    reader.optional("origins.refill", half.is_refill);
    reader.optional("origins.refill.links", half.refill_links, config::not_empty());
    reader.optional("origins.second.of.pair", half.names_first_of_pair);
    reader.optional("target.pair", half.target_pair, config::not_empty());
    reader.optional("target.cluster", half.target_cluster, config::not_empty());
    reader.optional("target.links", half.target_links, config::not_empty());
    reader.optional("target.far.links", half.target_far_links, config::not_empty());
    read_names(reader, "synchronous", half.synchronous_include, half.synchronous_exclude);
    reader.optional("witness.socket", half.witness_socket);
    reader.optional("witness.peer", half.witness_peer, config::not_empty());
    read_existing_records(reader, half);
    check_regexes(reader, half);
    read_kafka_role(reader, half);
    out.halves.push_back(std::move(half));
}

void read_backup(ObjectReader& reader, MirrorConfig& out) {
    BackupConfig backup;
    reader.required("link", backup.link, config::not_empty());
    reader.required("cluster", backup.cluster, config::not_empty());
    reader.required_object("store", [&backup](ObjectReader& inner) {
        inner.required("url", backup.store.url, config::not_empty());
        config::read_store_access(inner, backup.store, '.');
    });
    read_names(reader, "topics", backup.topics_include, backup.topics_exclude);
    read_names(reader, "groups", backup.groups_include, backup.groups_exclude);
    reader.optional("acls", backup.acls);
    reader.optional("pair.links", backup.pair_links, config::not_empty());
    reader.optional("pair.first", backup.is_first_of_pair);
    reader.optional("far.link", backup.far_link, config::not_empty());
    if (!backup.far_link.empty()) reader.optional("far.pair", backup.far_pair, config::not_empty());
    config::read_backup_schedule(
        reader, {"interval.ms", "keep.ms", "full.every.ms", "full.bandwidth"}, backup.schedule
    );
    out.backups.push_back(std::move(backup));
}

bool names_same_half(const config::Node& one, const config::Node& other) {
    constexpr std::array kNaming{"link", "role", "cluster", "target.cluster"};
    return std::ranges::all_of(kNaming, [&](const char* key) {
        const config::Node* const ours = one.find(key);
        const config::Node* const theirs = other.find(key);
        return ours == nullptr || theirs == nullptr ? ours == theirs
                                                    : ours->scalar == theirs->scalar;
    });
}

// Moves the added keys into their halves. A key that a half has itself takes precedence.
config::Node with_added_keys(
    config::Node root, config::Problems& problems, std::vector<std::string>& notes
) {
    const auto list =
        std::ranges::find(root.entries, config::kAddedKeysList, &config::NodeEntry::key);
    if (list == root.entries.end()) return root;
    const config::NodeEntry added = std::move(*list);
    root.entries.erase(list);
    if (added.value.kind != config::Node::Kind::kSequence)
        problems.add(added.key_mark, added.key, "expected a list");
    const auto halves = std::ranges::find(root.entries, "halves", &config::NodeEntry::key);
    if (halves == root.entries.end()) return root;
    for (const config::Node& item : added.value.items) {
        const auto half = std::ranges::find_if(halves->value.items, [&item](const auto& one) {
            return names_same_half(one, item);
        });
        if (half == halves->value.items.end()) {
            notes.push_back(
                problems.file() + ":" + std::to_string(item.mark.line) + ": this item of " +
                added.key + " names no half, so it has no effect"
            );
            continue;
        }
        for (const config::NodeEntry& entry : item.entries)
            if (half->find(entry.key) == nullptr) half->entries.push_back(entry);
    }
    return root;
}

MirrorConfig read_own_format(const config::Node& written, config::Problems& problems) {
    MirrorConfig config;
    const config::Node root = with_added_keys(written, problems, config.notes);
    ObjectReader reader(root, problems);
    reader.required("domain", config.domain, config::not_empty());
    reader.required("data.dir", config.data_dir, config::not_empty());
    reader.optional("admin.address", config.admin_address);
    reader.optional("topic.interval.ms", config.topic_interval, config::millis(100));
    reader.optional("group.interval.ms", config.group_interval, config::millis(100));
    reader.optional("rack", config.rack, config::not_empty());
    reader.optional("shards", config.shards, config::range(0, 256));
    reader.optional("stalled.after.ms", config.stalled_after, config::millis(1000));
    reader.optional("lagging.records", config.lagging_records, config::at_least(1));
    reader.optional("lagging.age.ms", config.lagging_age, config::millis(100));
    reader.each("clusters", [&config](ObjectReader& item) { read_cluster(item, config); });
    read_links(reader, config);
    reader.each("peers", [&config](ObjectReader& item) { read_peer(item, config); });
    reader.each("halves", [&config](ObjectReader& item) { read_half(item, config); });
    reader.each("backups", [&config](ObjectReader& item) { read_backup(item, config); });
    reader.finish();
    return config;
}

}  // namespace

Result<MirrorConfig> parse_config(
    std::string_view text, std::string file, const config::ProviderSources& sources
) {
    const bool is_properties = file.ends_with(".properties") || config::looks_like_properties(text);
    config::Problems problems(std::move(file));
    const config::Node root = is_properties ? config::parse_properties(text, problems)
                                            : config::parse_yaml(text, problems);
    MirrorConfig config = is_properties || is_mirrormaker_document(root)
                              ? read_mirrormaker(root, sources, problems)
                              : read_own_format(root, problems);
    SEALANE_CHECK(problems.status());
    if (const Status valid = validate(config); !valid)
        return fail(valid.error().in(problems.file()));
    return config;
}

}  // namespace sealane::mirror
