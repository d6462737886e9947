#include "mirror/config/mirror_config.hpp"

#include "common/base/loopback.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

namespace sealane::mirror {
namespace {

std::unexpected<Error> bad(const HalfConfig& half, const std::string& what) {
    return fail(ErrorCode::kBadConfig, "link " + half.link + ": " + what);
}

Status validate_place(
    const HalfConfig& half,
    const MirrorConfig& config,
    const runtime::Endpoint& socket,
    const std::string& peer
) {
    if (socket.is_unix() && !peer.empty())
        return bad(half, "a peer has a certificate over the network only; remove peer");
    if (socket.is_unix() || (peer.empty() && is_loopback(socket.host))) return {};
    if (peer.empty())
        return bad(
            half,
            socket.to_string() + " is another host: name the peer, as in User:CN=links,O=seoul"
        );
    if (!config.links) return bad(half, "a peer needs a certificate to be shown: links.tls");
    return {};
}

Status validate_witness(const HalfConfig& half, const MirrorConfig& config) {
    const bool has_peer = !half.peer.empty();
    if (has_peer && !(config.links && config.links->address))
        return bad(half, "its peers come over the network: links.address is needed");
    if (half.socket != runtime::Endpoint{}) return validate_place(half, config, half.socket, "");
    if (!has_peer)
        return bad(half, "a witness needs a socket, or the halves as peer and other.peer");
    return {};
}

Status validate_lease(const HalfConfig& half, const MirrorConfig& config) {
    if (half.lease > Duration(0) && half.kind != LinkKind::kReplica)
        return bad(half, "an aggregate link cannot be failed over; remove lease.ms");
    if (!half.witness_socket && !half.witness_peer.empty())
        return bad(half, "witness.peer needs witness.socket");
    if (half.automatic_failover &&
        (!half.witness_socket || half.pair.empty() || half.reverse_link.empty()))
        return bad(half, "automatic.failover needs pair, reverse.link and witness.socket");
    // An unattended rejoin hands no ACLs over.
    if (half.automatic_failover && half.acls)
        return bad(half, "a pair keeps its own ACLs; remove acls or automatic.failover");
    if (!half.witness_socket) return {};
    if (half.lease == Duration(0)) return bad(half, "a witness gives leases: lease.ms is needed");
    return validate_place(half, config, *half.witness_socket, half.witness_peer);
}

Status validate_synchronous(const HalfConfig& half) {
    if (half.is_synchronous() && (half.pair.empty() || half.role != HalfRole::kConsumer))
        return bad(half, "synchronous is for the consumer half of a link with pair");
    if (half.degrade_after && (!half.is_synchronous() || !half.witness_socket))
        return bad(half, "degrade.after.ms needs synchronous and witness.socket");
    return {};
}

Status validate_second_mirrors(const HalfConfig& half) {
    if (half.standby_is_quick && !half.standby) return bad(half, "standby.quick needs standby");
    for (const auto& [first, second] : half.second_mirrors) {
        const auto is_there = [&first](const SourceSide& side) {
            return side.socket == first && !side.peer.empty();
        };
        const bool is_called = std::ranges::any_of(half.sources(), is_there) ||
                               (first == half.witness_socket && !half.witness_peer.empty());
        const auto leads_here = [&first](const auto& entry) {
            return entry.second == first && entry.first != first;
        };
        if (!is_called && std::ranges::none_of(half.second_mirrors, leads_here))
            return bad(
                half, "second.mirrors: " + first.to_string() + " is no peer's address in this half"
            );
    }
    return {};
}

// Between hosts both halves have to know each other by their certificates.
Status validate_meeting(const HalfConfig& half, const MirrorConfig& config) {
    if (half.dial == config::Dial::kSource && half.peer.empty())
        return bad(half, "dial: source is for mirrors on two hosts; name the peer, or remove dial");
    if (half.dial == config::Dial::kSource &&
        (half.kind != LinkKind::kAggregate || half.other_socket))
        return bad(half, "dial: source is for an aggregate link from one cluster; remove dial");
    const bool waits_at_door = !half.dials() && !half.peer.empty();
    if (waits_at_door) {
        if (half.socket != runtime::Endpoint{})
            return bad(half, "with a peer it is reached at links.address; remove socket");
        if (config.links && config.links->address) return {};
        return bad(half, "its peer comes over the network: links.address is needed");
    }
    if (half.socket == runtime::Endpoint{}) return bad(half, "a socket is needed");
    for (const SourceSide& side : half.sources())
        SEALANE_CHECK(validate_place(half, config, side.socket, side.peer));
    return {};
}

Status validate_source_pair(const HalfConfig& half) {
    if (half.other_socket.has_value() != !half.pair_links.empty())
        return bad(half, "other.socket and pair.links go together: name both or neither");
    if (half.far_socket.has_value() != !half.pair_far_links.empty())
        return bad(half, "far.socket and pair.far.links go together: name both or neither");
    if (half.far_socket && (!half.other_socket || half.kind != LinkKind::kAggregate))
        return bad(half, "far.socket is for an aggregate link with other.socket; remove it");
    if (half.other_socket && half.kind == LinkKind::kReplica &&
        (half.lease > Duration(0) || half.into_kafka || half.acls || !half.pair.empty()))
        return bad(
            half,
            "a replica link from a pair cannot have lease.ms, kafka.target, acls or pair; remove "
            "that key"
        );
    return {};
}

Status validate_target_pair(const HalfConfig& half) {
    const bool is_producer = half.role == HalfRole::kProducer;
    const std::size_t members = half.target_pair.size();
    if (is_producer && (members == 3) == half.target_far_links.empty())
        return bad(half, "target.far.links goes with a third cluster in target.pair");
    if (half.target_pair.empty()) {
        if (half.target_cluster.empty() && half.target_links.empty()) return {};
        return bad(half, "target.cluster and target.links need target.pair");
    }
    if (half.kind == LinkKind::kReplica)
        return bad(half, "a replica link has one target; remove target.pair");
    if (members < 2 || members > 3 ||
        std::set(half.target_pair.begin(), half.target_pair.end()).size() != members)
        return bad(
            half,
            "target.pair must name two clusters: the primary, then its standby. A far standby "
            "may follow them"
        );
    if (std::ranges::find(half.target_pair, half.own_target()) == half.target_pair.end())
        return bad(
            half,
            std::string(is_producer ? "cluster" : "target.cluster") +
                " must name one of the clusters in target.pair"
        );
    if (is_producer && half.target_links.empty())
        return bad(half, "target.links must name the replica links between the two targets");
    return {};
}

Status validate_topic_keys(const HalfConfig& half) {
    const bool shapes_topics = half.topic_policy != config::TopicPolicy{} || !half.renames.empty();
    if (shapes_topics && half.role != HalfRole::kProducer)
        return bad(
            half,
            "topic.config, replication.factor, alter.shared.topics and rename apply at the target; "
            "move them to the producer half"
        );
    if (half.kind == LinkKind::kGroups && (half.groups_include.empty() || half.other_socket ||
                                           !half.target_pair.empty() || half.acls))
        return bad(half, "a groups link needs groups.include, and takes neither a pair nor acls");
    if (half.partitions == config::PartitionPlacement::kSpread &&
        (half.kind != LinkKind::kAggregate || half.role != HalfRole::kProducer ||
         !half.groups_include.empty()))
        return bad(
            half, "partitions: spread is for the producer half of an aggregate link without groups"
        );
    if (half.spread_over > 0 && half.partitions != config::PartitionPlacement::kSpread)
        return bad(half, "spread.over needs partitions: spread");
    if (half.kind == LinkKind::kReplica && !half.renames.empty())
        return bad(half, "a replica keeps the topic's name; remove rename");
    if (half.kind == LinkKind::kReplica && half.topic_policy.alter_shared)
        return bad(half, "a replica has no local producers; remove alter.shared.topics");
    if (half.kind == LinkKind::kReplica && !half.topic_policy.declared.empty())
        return bad(half, "a replica has the settings of its source; remove declared.topics");
    if (half.kind == LinkKind::kReplica && !half.topic_policy.declared_partitions.empty())
        return bad(half, "a replica has the partitions of its source; remove declared.partitions");
    if (half.acls && half.target_topic.contains("{topic}") && half.naming().merges())
        return bad(
            half,
            "rename merges topics, so a principal that may read one of them would read all: remove "
            "acls, or give each topic its own name"
        );
    return {};
}

Status validate_record_rules(const HalfConfig& half, const MirrorConfig& config) {
    if (half.records.empty()) return {};
    if (half.kind != LinkKind::kAggregate)
        return bad(half, "only an aggregate link can apply record rules");
    if (half.role != HalfRole::kConsumer) return {};
    const auto cluster = std::ranges::find(config.clusters, half.cluster, &ClusterAccess::name);
    if (config::needs_hash_key(half.records) && cluster->hash_key_file.empty())
        return bad(half, "hashing needs hash.key.file at cluster " + half.cluster);
    if (config::needs_registry(half.records) && !cluster->schema_registry)
        return bad(
            half, "format: avro or protobuf needs schema.registry at cluster " + half.cluster
        );
    return {};
}

Status validate_half(const HalfConfig& half, const MirrorConfig& config) {
    if (half.link.empty()) return fail(ErrorCode::kBadConfig, "a half without a link's name");
    const bool known = std::ranges::any_of(config.clusters, [&half](const ClusterAccess& cluster) {
        return cluster.name == half.cluster;
    });
    if (!known)
        return bad(half, "cluster '" + half.cluster + "' is not among the clusters of this file");
    if (half.role == HalfRole::kWitness) return validate_witness(half, config);
    SEALANE_CHECK(validate_meeting(half, config));
    SEALANE_CHECK(validate_lease(half, config));
    SEALANE_CHECK(validate_second_mirrors(half));
    SEALANE_CHECK(validate_synchronous(half));
    if (!half.pair.empty() && half.kind != LinkKind::kReplica)
        return bad(half, "only replica links join the clusters of a pair; remove pair");
    if (!half.far_pair.empty() && (half.kind != LinkKind::kReplica || !half.pair.empty()))
        return bad(half, "far.pair is for a replica link without pair; remove it");
    SEALANE_CHECK(validate_target_pair(half));
    SEALANE_CHECK(validate_topic_keys(half));
    SEALANE_CHECK(validate_record_rules(half, config));
    if ((!half.schemas.empty() || half.schemas.imports) &&
        config.registry_of(half.cluster) == nullptr)
        return bad(half, "schemas needs schema.registry at cluster " + half.cluster);
    if (half.topics_include.empty())
        return bad(half, "no topics are included; write topics: {include: [\"*\"]}");
    if (half.queue_bytes < config::kQueueBytesMin)
        return bad(half, "queue.bytes must be at least " + std::to_string(config::kQueueBytesMin));
    if (half.kind == LinkKind::kReplica && half.target_topic != "{topic}")
        return bad(half, "a replica keeps the topic's name; remove target.topic");
    if (half.kind == LinkKind::kReplica && !half.group_prefix.empty())
        return bad(half, "a replica keeps group names; remove group.prefix");
    if (half.kind == LinkKind::kReplica && half.begin.mirrormaker)
        return bad(
            half,
            "MirrorMaker assigns other offsets, so only an aggregate link can resume from its "
            "positions"
        );
    if (half.target_topic.empty()) return bad(half, "target.topic is empty; leave it out");
    if (half.acls && !half.target_topic.contains("{topic}"))
        return bad(
            half,
            "a principal that may read one source topic would also read the other sources' "
            "records: remove acls, or let target.topic contain {topic}"
        );
    return validate_source_pair(half);
}

Status validate_backups(const MirrorConfig& config) {
    std::set<std::string> links;
    std::set<std::pair<std::string, std::string>> stores;
    for (const HalfConfig& half : config.halves) links.insert(half.link);
    for (const BackupConfig& backup : config.backups) {
        const auto wrong = [&backup](const std::string& what) {
            return fail(ErrorCode::kBadConfig, "link " + backup.link + ": " + what);
        };
        if (!links.insert(backup.link).second) return wrong("another link has the same name");
        if (std::ranges::count(config.clusters, backup.cluster, &ClusterAccess::name) == 0)
            return wrong("cluster '" + backup.cluster + "' is not among the clusters of this file");
        if (backup.topics_include.empty())
            return wrong("no topics are included; write topics: {include: [\"*\"]}");
        if (!stores.emplace(backup.store.endpoint, backup.store.url).second)
            return wrong(
                "another link writes to " + backup.store.url + "; a store holds one backup"
            );
    }
    return {};
}

}  // namespace

std::string HalfConfig::target_topic_of(const std::string& source_topic) const {
    return naming().target_of(source_topic);
}

runtime::Endpoint HalfConfig::mirror_at(const runtime::Endpoint& first, std::size_t turn) const {
    std::vector<runtime::Endpoint> all{first};
    while (second_mirrors.contains(all.back()) && all.size() <= second_mirrors.size())
        all.push_back(second_mirrors.at(all.back()));
    return all[turn % all.size()];
}

std::string HalfConfig::own_target() const {
    if (target_pair.empty()) return {};
    return role == HalfRole::kProducer ? cluster : target_cluster;
}

std::vector<std::string> HalfConfig::other_targets() const {
    std::vector<std::string> others = target_pair;
    std::erase(others, own_target());
    return others;
}

std::vector<SourceSide> HalfConfig::sources() const {
    std::vector<SourceSide> sides{{socket, peer, source}};
    if (other_socket) sides.push_back({*other_socket, other_peer, other_source});
    if (far_socket) sides.push_back({*far_socket, far_peer, far_source, true});
    return sides;
}

std::set<std::string> HalfConfig::peers() const {
    std::set<std::string> all{peer, other_peer, far_peer, witness_peer};
    all.erase("");
    return all;
}

const config::RegistryAccess* MirrorConfig::registry_of(const std::string& cluster) const {
    const auto found = std::ranges::find(clusters, cluster, &ClusterAccess::name);
    return found != clusters.end() && found->schema_registry ? &*found->schema_registry : nullptr;
}

std::set<std::string> MirrorConfig::all_peers() const {
    std::set<std::string> all;
    for (const HalfConfig& half : halves) all.merge(half.peers());
    return all;
}

std::optional<runtime::TlsIdentity> MirrorConfig::peer_trust(const std::string& peer) const {
    const auto named = peer_ca_files.find(peer);
    if (named == peer_ca_files.end()) return std::nullopt;
    runtime::TlsIdentity trust;
    trust.domain = domain;
    trust.ca_file = named->second;
    return trust;
}

Status validate(const MirrorConfig& config) {
    if (config.domain.empty()) return fail(ErrorCode::kBadConfig, "domain is needed");
    if (config.data_dir.empty()) return fail(ErrorCode::kBadConfig, "data.dir is needed");
    std::set<std::string> clusters;
    for (const ClusterAccess& cluster : config.clusters) {
        if (cluster.name.empty() || !clusters.insert(cluster.name).second)
            return fail(ErrorCode::kBadConfig, "cluster names must be there, and differ");
        if (cluster.bootstrap.empty())
            return fail(ErrorCode::kBadConfig, "cluster " + cluster.name + " has no bootstrap");
    }
    std::set<std::tuple<std::string, HalfRole, std::string, std::string>> halves;
    std::set<runtime::Endpoint> listening;
    for (const HalfConfig& half : config.halves) {
        SEALANE_CHECK(validate_half(half, config));
        if (!halves.insert({half.link, half.role, half.cluster, half.own_target()}).second)
            return bad(half, "the same half is there twice");
        const bool listens = half.role == HalfRole::kConsumer && half.peer.empty() &&
                             (half.socket.is_unix() || half.socket.port != 0);
        if (listens && !listening.insert(half.socket).second)
            return bad(half, "another consumer half listens on " + half.socket.to_string());
    }
    SEALANE_CHECK(validate_backups(config));
    // A misspelled principal would leave the real peer unbound.
    const std::set<std::string> peers = config.all_peers();
    for (const auto& [peer, file] : config.peer_ca_files)
        if (!peers.contains(peer))
            return fail(
                ErrorCode::kBadConfig,
                "peers: no half has the peer " + peer + "; correct or remove the entry"
            );
    return {};
}

}  // namespace sealane::mirror
