#pragma once
// MirrorConfig: everything that one mirror process is told from outside, as plain data. One
// process serves one security domain: it runs every link half whose cluster lies in that domain and
// holds the keys of no other. The file form (YAML) is read in
// mirror/app/config_file.cpp; the topology command
// line renders it; tests and the simulator fill it directly. Example: mirror/README.md.

#include "common/base/result.hpp"
#include "common/base/time.hpp"
#include "common/client/sasl.hpp"
#include "common/config/mirror_roster.hpp"
#include "common/config/service_access.hpp"
#include "common/config/topic_naming.hpp"
#include "common/config/topic_policy.hpp"
#include "common/identity/principal_rules.hpp"
#include "common/runtime/network.hpp"
#include "mirror/config/backup_config.hpp"
#include "mirror/config/link_kind.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace sealane::mirror {

// How to reach one cluster of this domain.
struct ClusterAccess {
    std::string name;
    std::vector<runtime::Endpoint> bootstrap;
    std::optional<runtime::TlsIdentity> tls;       // none: plain
    std::optional<client::SaslOptions> sasl = {};  // none: certificates, or nobody asks
    std::string client_id = {};                    // empty: sealane-mirror-DOMAIN
    // Both as in client::ClientOptions.
    std::map<runtime::Endpoint, runtime::Endpoint> address_map = {};
    std::string server_name = {};
    config::TokenAccess tokens = {};
    std::optional<config::RegistryAccess> schema_registry = {};
    std::string hash_key_file = {};  // for record rules
    friend bool operator==(const ClusterAccess&, const ClusterAccess&) = default;
};

// A MirrorMaker 2 that filled the same target topics.
struct MirrorMakerBefore {
    std::string alias;           // what it calls the source cluster
    std::string offsets_topic;   // at the target, where Kafka Connect keeps its offsets
    bool is_certain = true;      // false: there may have been none
    std::string connector = {};  // the source connector's name; empty: any
    friend bool operator==(const MirrorMakerBefore&, const MirrorMakerBefore&) = default;
};

// From where a partition is copied of which the target has nothing.
struct BeginAt {
    enum class Place : std::int8_t { kEarliest, kLatest, kTime };
    Place place = Place::kEarliest;
    WallTime time{};  // kTime
    // What it has carried is not carried again; `place` is for the rest.
    std::optional<MirrorMakerBefore> mirrormaker = std::nullopt;
    // Aggregate links: a partition stops if the target has records in it that no position explains.
    bool stops_at_existing_records = false;
    // Whether it matters which topics there were when the link began.
    [[nodiscard]] bool heeds_beginning() const {
        return place == Place::kLatest || mirrormaker.has_value();
    }
    friend bool operator==(const BeginAt&, const BeginAt&) = default;
};

// Where mirrors on other hosts reach this one, and who it is to them. For links alone: no cluster
// gives this certificate any rights.
struct LinkAccess {
    std::optional<runtime::Endpoint> address;  // none: only its producer halves go elsewhere
    runtime::TlsIdentity tls;                  // `ca_file`: authorities of the other domains
    friend bool operator==(const LinkAccess&, const LinkAccess&) = default;
};

// Where a producer half meets the consumer half of one source cluster.
struct SourceSide {
    runtime::Endpoint socket;
    std::string peer;
    std::string cluster;  // empty on one host
    bool is_far = false;  // the far standby of a pair
};

// One half of one link. The patterns are those of NameFilter (mirror/link/name_filter.hpp). Both
// halves filter: the consumer half's patterns say what may leave its domain, the producer half's
// what it takes in.
struct HalfConfig : config::LinkOptions {
    std::string link;  // the same on both halves
    HalfRole role = HalfRole::kConsumer;
    std::string cluster;  // name of a ClusterAccess: source (consumer) or target (producer)
    // Where the two halves meet: unix:/run/.../<link>.sock on one host. Over the network a producer
    // half names the address of the other mirror, and a consumer half has none of its own: it is
    // reached at LinkAccess::address. A witness is reached at its socket, and there by `peer` and
    // `other_peer`.
    runtime::Endpoint socket;
    std::string peer = {};    // over the network: the principal of the other half's certificate
    std::string source = {};  // producer half, over the network: the source cluster
    LinkKind kind = LinkKind::kReplica;
    std::vector<std::string> topics_include;
    std::vector<std::string> topics_exclude;
    std::vector<std::string> groups_include;  // empty: no group offsets are carried
    std::vector<std::string> groups_exclude;
    // Consumer half: after a small fetch the next waits so long. A fetch, and the append that it
    // ends in, cost nearly the same whatever they hold.
    Duration linger = std::chrono::milliseconds(2);
    BeginAt begin = {};  // producer half
    // Producer half. False: topics and partitions that are created later wait for a restart.
    bool discovers_topics = true;
    // Both halves of an aggregate link. As in MirrorMaker, the link copies every setting that the
    // source topic itself has, and none of the source cluster's defaults.
    bool copies_all_topic_settings = false;
    identity::PrincipalRules acl_principals = {};  // producer half: who is who at the target
    // With `standby`: the mirrors call the same source side, so a standby mirror does not connect.
    // It takes over within 2 s.
    bool standby_is_quick = false;
    // For each mirror that this half calls, the next mirror of the same domain, if there is one.
    std::map<runtime::Endpoint, runtime::Endpoint> second_mirrors = {};
    // Producer half of an aggregate link whose source is a pair of clusters that take turns: where
    // the consumer half of the other one listens, and the replica links between the two.
    std::optional<runtime::Endpoint> other_socket = std::nullopt;
    std::string other_peer = {};
    std::string other_source = {};
    std::vector<std::string> pair_links = {};
    // The same for that pair's far standby. The far link is the first of its links.
    std::optional<runtime::Endpoint> far_socket = std::nullopt;
    std::string far_peer = {};
    std::string far_source = {};
    std::vector<std::string> pair_far_links = {};
    // An aggregate link whose target is an active/passive pair has both halves once for each
    // member. The first is the primary until a failover, and a third is the far standby.
    std::vector<std::string> target_pair = {};
    std::string target_cluster = {};  // consumer half: the member that it serves
    // Producer half: the replica links of that pair, like `pair_links` and `pair_far_links`.
    std::vector<std::string> target_links = {};
    std::vector<std::string> target_far_links = {};
    // Both halves: the source is an aggregate, and its records keep their first origins.
    bool relays = false;
    bool has_intermittent_peer = false;  // the other half's site may be offline
    // Producer half: the links that deliver some of the same records to the target.
    std::vector<std::string> other_paths = {};
    // Producer half: the links that must catch up with a topic before this one begins it.
    std::vector<std::string> refill_links = {};
    bool is_refill = false;  // producer half of such a link
    // Consumer half at a further member of a pair: a new link names the first as its source, so
    // that all paths agree on the origin.
    bool names_first_of_pair = false;
    // Replica links: clients write at the source only while the target or the witness has promised,
    // for so long each time, that nobody takes over. 0: they always do.
    Duration lease{0};
    std::optional<runtime::Endpoint> witness_socket = std::nullopt;
    std::string witness_peer = {};
    // Consumer half of a pair's link: the topics whose writers wait for the standby.
    std::vector<std::string> synchronous_include = {};
    std::vector<std::string> synchronous_exclude = {};
    [[nodiscard]] bool is_synchronous() const { return !synchronous_include.empty(); }
    std::string reverse_link = {};  // the pair's other link
    // An unattended rejoin hands no ACLs over.
    [[nodiscard]] bool may_rejoin() const {
        return !pair.empty() && !reverse_link.empty() && !acls;
    }
    // Producer half: the most TCP connections over which the records of one channel are spread.
    std::int32_t connections = 8;
    // Both halves of a replica link whose target is Apache Kafka.
    bool into_kafka = false;
    // Producer half: the target is the primary until the source takes over.
    bool is_reverse = false;
    // If set, this half's cluster is Kafka and is fenced with ACLs, which spare this principal.
    std::string fence_principal = {};

    // Whether this half opens the connections to the other one. With `dial: source`, the two halves
    // swap what the comment on `socket` says about the network.
    [[nodiscard]] bool dials() const {
        return role == (dial == config::Dial::kSource ? HalfRole::kConsumer : HalfRole::kProducer);
    }
    // Kafka assigns its own offsets, so a replica there is written like an aggregate.
    [[nodiscard]] LinkKind copy_kind() const { return into_kafka ? LinkKind::kAggregate : kind; }
    // An aggregate has no place for open transactions, so it is read up to the first of them.
    [[nodiscard]] bool reads_committed() const { return copy_kind() == LinkKind::kAggregate; }
    [[nodiscard]] std::int32_t lease_ms() const { return static_cast<std::int32_t>(to_ms(lease)); }
    // The mirrors of a domain in turn, beginning with `first` and starting over after the last.
    [[nodiscard]] runtime::Endpoint mirror_at(const runtime::Endpoint& first, std::size_t turn)
        const;
    // The name at the target of a source topic.
    [[nodiscard]] std::string target_topic_of(const std::string& source_topic) const;
    // Producer half: its only source, or the members of its pair in their order.
    [[nodiscard]] std::vector<SourceSide> sources() const;
    // The cluster of `target_pair` that this half works for, and the other ones. Both are empty for
    // a link with one target.
    [[nodiscard]] std::string own_target() const;
    [[nodiscard]] std::vector<std::string> other_targets() const;
    // The principals of the mirrors on other hosts that this half calls or admits.
    [[nodiscard]] std::set<std::string> peers() const;
    [[nodiscard]] bool is_for_second_target() const {
        return !target_pair.empty() && own_target() != target_pair.front();
    }
    friend bool operator==(const HalfConfig&, const HalfConfig&) = default;
};

struct MirrorConfig {
    std::string domain;
    std::vector<ClusterAccess> clusters;
    std::vector<HalfConfig> halves;
    std::vector<BackupConfig> backups = {};
    std::optional<LinkAccess> links;                        // none: all halves meet on this host
    std::map<std::string, std::string> peer_ca_files = {};  // by principal
    std::string data_dir;                                   // gap ledger; made when absent
    std::optional<runtime::Endpoint> admin_address;  // /status, /links, /metrics, /healthz, /readyz
    std::vector<std::string> notes = {};  // a line for each key of the file without a meaning here
    Duration topic_interval = std::chrono::seconds(2);  // new topics, partitions, configs
    Duration group_interval = std::chrono::seconds(1);  // group offsets
    std::int32_t shards = 0;  // event loops at most; 0: one for each processor
    Duration stalled_after = std::chrono::seconds(30);  // no progress although there is data
    std::int64_t lagging_records = 10'000;              // verdict LAGGING from here on
    Duration lagging_age = std::chrono::seconds(10);    // or when the oldest is this old
    config::MirrorRoster roster = {};
    std::string rack = {};  // as Kafka's client.rack
    // Null if the cluster has none.
    [[nodiscard]] const config::RegistryAccess* registry_of(const std::string& cluster) const;
    [[nodiscard]] std::set<std::string> all_peers() const;
    // Trusts only the CA that `peer_ca_files` names for the peer. Empty if it names none.
    [[nodiscard]] std::optional<runtime::TlsIdentity> peer_trust(const std::string& peer) const;
};

// What is wrong with the values (unknown cluster, two halves on one socket, empty patterns, a
// replica link that renames); kBadConfig names the half and the way to mend it.
[[nodiscard]] Status validate(const MirrorConfig& config);

}  // namespace sealane::mirror
