#pragma once
// Topology: the file that says which clusters there are, in which security domains, and what flows
// between them, as plain data. Read by parse.hpp, judged by topology/rules, drawn by graph_*.hpp,
// rendered into program configurations by topology/plan. Names of things are kept with their places
// in the file, so that findings point there. Words: domain, crossing, link, objective (see README).

#include "common/base/loopback.hpp"
#include "common/base/time.hpp"
#include "common/config/backup_settings.hpp"
#include "common/config/link_options.hpp"
#include "common/config/scalar.hpp"
#include "common/config/service_access.hpp"
#include "common/config/topic_naming.hpp"
#include "common/config/topic_policy.hpp"
#include "common/identity/sasl_cleartext.hpp"
#include "common/identity/sasl_mechanism.hpp"
#include "topology/model/contents.hpp"
#include "topology/model/declared_access.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::topology {

using config::HostPort;

[[nodiscard]] inline bool is_wildcard_host(std::string_view host) {
    return host == "0.0.0.0" || host == "::";
}
// Where other machines reach what a process on `host` binds to `address`.
[[nodiscard]] inline HostPort reached_at(const HostPort& address, const std::optional<Text>& host) {
    return host && is_wildcard_host(address.host) ? HostPort{host->value, address.port} : address;
}

// Names chosen by globs ('*' and '?'): those that an include pattern matches and no exclude does.
struct Selection {
    std::vector<Text> include;
    std::vector<Text> exclude;
    Mark mark;
    [[nodiscard]] bool selects(std::string_view name) const;
};

// One trust root. Its files follow one layout (identity_files.hpp) in `secrets`.
struct Domain {
    Text name;
    Text secrets;                     // folder of certificates and keys, relative to the file
    std::optional<Text> ca;           // instead of <secrets>/ca.crt
    std::vector<std::string> admins;  // principals besides the domain's operator certificate
    std::vector<std::string> viewers = {};
    // These two depend on the files that this machine has, so load_topology() sets them.
    std::string acting_role = "operator";   // whose certificate `sealane` presents
    std::string chain_file = {};            // the CA with its issuers; empty: it is a root
    std::vector<std::string> revoked = {};  // principals that brokers refuse
    std::string hash_key = {};              // as the file names it; use Cluster::hash_key_file
    bool renews_on_hosts = false;           // its hosts have the CA's key
};

// The part of a Kubernetes cluster in which a datacenter's brokers and mirrors run.
struct KubernetesPlace {
    Text namespace_name;
    std::string cluster_domain = "cluster.local";
};

struct Datacenter {
    Text name;
    std::string region;
    std::optional<KubernetesPlace> kubernetes = {};  // no value: its processes run on hosts
};

enum class ClusterKind : std::uint8_t { kSealane, kKafka };
enum class KafkaFence : std::uint8_t { kManual, kAcls };
enum class ListenerSecurity : std::uint8_t { kPlain, kTls };
enum class ClientAuth : std::uint8_t { kNone, kRequested, kRequired };

// How the clients of a listener log in.
struct ListenerSasl {
    std::vector<identity::SaslMechanism> mechanisms;
    std::optional<Text> plain_users_file;  // set if PLAIN is offered
    std::optional<Text> jwks_file;         // OAUTHBEARER needs this or the URL, and the rest
    std::string jwks_url = {};
    std::string issuer;
    std::vector<std::string> audience;
    std::string principal_claim = "sub";
    Mark mark;
    bool or_certificate = false;      // a client with a certificate need not log in
    std::optional<Text> keytab = {};  // set if GSSAPI is offered; may hold {cluster} and {id}
    std::string kerberos_rules = "DEFAULT";
    [[nodiscard]] bool offers(identity::SaslMechanism mechanism) const;
    [[nodiscard]] bool offers_scram() const;
};

struct Listener {
    Text name;
    // None: assigned by whoever runs it (the demo picks free ports). Port 0 likewise.
    std::optional<HostPort> address;
    std::optional<HostPort> advertised;
    ListenerSecurity security = ListenerSecurity::kTls;
    ClientAuth client_auth = ClientAuth::kRequired;
    Mark address_mark;
    std::optional<ListenerSasl> sasl = std::nullopt;
    // Brokers, mirrors and the operator have certificates, and cannot use a listener with SASL.
    [[nodiscard]] bool has_tls_without_sasl() const {
        return security == ListenerSecurity::kTls && !sasl;
    }
};

struct Broker {
    std::int32_t id = 0;
    std::vector<Listener> listeners;
    // Named after their pairs: addresses that replace those which a pair derives (pair.hpp).
    std::vector<Listener> pair_listeners;
    std::optional<Text> data_dir;     // instead of <paths.data>/<cluster>-<id>
    std::string identity = "broker";  // its certificate and key in the domain\'s secrets
    std::string rack;                 // replicas are spread over racks; empty: none
    std::optional<HostPort> admin;    // metrics and health
    Mark admin_mark;
    std::optional<Text> host;  // on which it runs; else where clients find it
    Mark mark;
};

// A broker option in Kafka's dotted style, passed on as written; the broker judges it.
struct BrokerOption {
    Text key;
    std::string value;
};

// A password, or a token, in the place of the domain's certificates.
struct SaslAccess {
    identity::SaslMechanism mechanism = identity::SaslMechanism::kScramSha512;
    std::string user;
    Text secret_file;  // empty if the platform provides the credentials
    config::TokenAccess tokens = {};
    std::string kerberos_service = std::string(identity::kKerberosService);
    [[nodiscard]] bool needs_tls() const { return identity::sends_cleartext_secret(mechanism); }
};

// The TLS files of a Kafka cluster that does not use the CA of its domain.
struct ClusterTls {
    std::string ca;           // a file, or config::kSystemCa
    std::string certificate;  // empty: clients show none
    std::string key;
};

struct Cluster {
    Text name;
    Text domain;
    Text datacenter;  // empty when the file names none
    ClusterKind kind = ClusterKind::kSealane;
    bool intermittent = false;          // it may be offline without that being a fault
    std::vector<Broker> brokers;        // kSealane
    std::vector<BrokerOption> options;  // kSealane
    std::vector<WantedTopic> topics;
    std::vector<WantedQuota> quotas;
    std::optional<Text> cluster_id;    // kSealane; else see cluster_id_of()
    std::vector<std::int32_t> voters;  // kSealane; empty: see voters_of()
    Mark voters_mark;
    std::vector<HostPort> bootstrap;                     // kKafka
    ListenerSecurity security = ListenerSecurity::kTls;  // kKafka: of the bootstrap addresses
    std::optional<SaslAccess> sasl;                      // kKafka
    // For tunnels and bastions: where mirrors and the command line connect instead of an address.
    std::map<HostPort, HostPort> address_map;
    std::string tls_server_name;  // in the brokers' certificates; empty: the advertised host
    std::vector<std::string> certificate_names;  // kSealane: in addition to the listeners' hosts
    KafkaFence fence = KafkaFence::kManual;
    std::string mirror_principal;       // kKafka; empty: see fence_principal()
    std::optional<ClusterTls> own_tls;  // kKafka
    std::optional<config::RegistryAccess> schema_registry;
    std::string hash_key_file = {};  // its domain's, if a link from this cluster hashes
    DeclaredAccess access = {};      // kSealane
    std::optional<Text> tier = {};   // kSealane: the store of its old segments
    [[nodiscard]] bool has_authorizer() const;
    [[nodiscard]] bool has_tls_listener() const;
    [[nodiscard]] bool uses_domain_ca() const { return has_tls_listener() && !own_tls; }
};

// Permission for topics to flow from one domain to another.
struct Crossing {
    Text from;
    Text to;
    Selection topics;
    bool acls = false;     // access rights may follow over a link that says so
    bool users = false;    // the SCRAM credentials of a pair's users may follow
    bool schemas = false;  // the schemas of its records may follow
    std::string why;
    Mark mark;
    config::RecordRules records = {};
    bool compression = true;  // false: no link between the two domains compresses its frames
};

// A link of kind kBackup is a BackupLink, never a Link.
enum class LinkKind : std::uint8_t { kReplica, kAggregate, kBackup, kGroups };
using OnGap = config::OnGap;

struct Objectives {
    std::optional<Duration> rpo;
    std::optional<Duration> rto;
    Mark mark;
};

// The third member of the pair at one end of an aggregate link. In the topology's own links it is
// the far standby.
struct ThirdMember {
    Text cluster;
    std::string pair;
};

struct Link : config::DeclaredLinkOptions {
    Text name;  // "source->target" when the file names none
    Text from;
    // Aggregate links: the other one of a pair of clusters that take turns. The link reads from the
    // one to which clients write.
    std::optional<Text> or_from;
    Text to;
    // Aggregate links: the standby of `to`. The link appends at whichever of the two is the
    // primary.
    std::optional<Text> or_to;
    std::optional<ThirdMember> third_from;
    std::optional<ThirdMember> third_to;
    LinkKind kind = LinkKind::kReplica;
    Selection topics;
    Selection groups;  // nothing included: no group offsets are carried
    Objectives objectives;
    // The source counts as lost after this silence; part of every RTO.
    Duration detection = std::chrono::seconds(10);
    std::optional<Text> witness;  // a third cluster
    Selection synchronous;        // as in its pair
    // It fills a rebuilt region from a sibling, and the links from their common sites wait for it.
    bool refill = false;
    Mark target_topic_mark;
    Mark rename_mark;
    Mark schemas_mark;
    Mark topic_config_mark;
    Mark replication_factor_mark;
    Mark acls_mark;
    Mark mark;
    bool from_kafka = false;  // only replica links have these two set
    bool into_kafka = false;
    std::string wave_of;  // the whole link, if this is the part of it that --topic selects
    [[nodiscard]] bool has_kafka() const { return from_kafka || into_kafka; }
    // Between two hosts, the mirror of caller() opens the connections to that of callee().
    [[nodiscard]] const Text& caller() const { return dial == config::Dial::kSource ? from : to; }
    [[nodiscard]] const Text& callee() const { return dial == config::Dial::kSource ? to : from; }
    // The clusters that the link may read, and those that it may write. `from` and `to` come first.
    [[nodiscard]] std::vector<Text> sources() const;
    [[nodiscard]] std::vector<Text> targets() const;
    // The link with that one of its sources as `from`, or of its targets as `to`.
    [[nodiscard]] Link with_source(std::string_view cluster) const;
    [[nodiscard]] Link with_target(std::string_view cluster) const;
    // The link once for each of its targets, as its `to`.
    [[nodiscard]] std::vector<Link> per_target() const;
    // As in Topology::meetings().
    [[nodiscard]] Link call_of_witness(const Text& end) const;
};

// A folder or a bucket that holds one backup, or the tiers of one domain's clusters.
struct BackupStore {
    Text name;
    config::StoreAccess access;
};

// The first mirror of the cluster's domain runs it.
struct BackupLink {
    Text name;  // "cluster->store" when the file names none
    Text from;
    Text to;
    Selection topics;
    Selection groups;
    bool acls = true;
    config::BackupSchedule schedule;
    std::optional<Duration> rpo;
    Mark rpo_mark;
    // A link from a pair becomes one link from each of its clusters. `to` is then that cluster's
    // part of `pair_store`, named STORE.CLUSTER. Both are empty for other links.
    std::string pair;
    std::string pair_store;
};

// The third member of a pair. Its links are among the topology's links, and have `far_pair` set.
struct FarStandby {
    Text cluster;
    Text link;                           // from the pair's primary
    std::array<Text, 2> failback_links;  // to each of Pair::clusters
};
// The far standby's index among the members of a pair. The others have theirs in Pair::clusters.
inline constexpr std::size_t kFarMember = 2;

// Two near clusters, and perhaps a far standby, that show themselves to clients as one. The pair's
// replica links are among the topology's links.
struct Pair {
    Text name;
    std::array<Text, 2> clusters;  // the first is the primary until a failover
    std::array<Text, 2> links;     // links[i] leads away from clusters[i]
    std::optional<FarStandby> far = std::nullopt;
    Selection topics;
    Selection groups;
    std::optional<Text> client_domain;  // whose CA clients trust; none: the listeners are plain
    ClientAuth client_auth = ClientAuth::kRequired;
    std::array<std::uint16_t, 3> ports{};  // of the pair listeners of each member
    Mark ports_mark;
    std::optional<ListenerSasl> sasl;
    std::vector<std::string> certificate_names;  // in addition to the listeners' hosts
    std::string advertised_host;  // with {cluster} and {id}; empty: that of the brokers
    std::optional<Text> names;    // the DNS domain of the brokers' names with second addresses
    bool acls = false;            // the pair listeners enforce the pair's own ACLs
    std::optional<Text> witness;
    bool automatic_failover = false;
    Mark failover_mark;
    Selection synchronous;                  // the topics whose writers wait for the standby
    std::optional<Duration> degrade_after;  // none: the primary never continues alone by itself
    Mark degrade_after_mark;
    DeclaredAccess access = {};
    Mark mark;

    [[nodiscard]] std::vector<Text> members() const;
    [[nodiscard]] const Text& member(std::size_t index) const {
        return index == kFarMember ? far->cluster : clusters.at(index);
    }
    [[nodiscard]] std::optional<std::size_t> index_of(std::string_view cluster) const;
};

struct Drill {
    Text name;
    Text link;
    std::int64_t records_per_second = 100;
    std::int64_t record_bytes = 200;
    std::int32_t probe_partitions = 2;
    Duration baseline = std::chrono::seconds(10);  // before the fault
    Duration after = std::chrono::seconds(10);     // after the move
    Mark mark;
};

// Where things lie when they say nothing themselves.
struct Paths {
    std::string data = "/var/lib/sealane";
    std::string run = "/run/sealane";  // sockets between link halves
    std::string secrets = "pki";       // one folder a domain
};

// A mirror process of one domain. A domain has up to 16; without an entry, one with defaults.
struct MirrorProcess {
    Text domain;
    std::optional<Text> data_dir;
    std::optional<HostPort> admin;
    Mark admin_mark;
    std::optional<Text> host;  // on which it runs
    // Where it waits for mirrors on other hosts, and where they reach it if that is not the same.
    std::optional<HostPort> address;
    std::optional<HostPort> advertised;
    std::map<std::string, std::string> volumes = {};  // on Kubernetes: volume claims by mount path
    std::string rack = {};  // it reads from a replica in this rack, where it can
    [[nodiscard]] std::optional<HostPort> reach() const;
};

// The command that runs a shell on a host, word by word; {host} stands for its name.
[[nodiscard]] inline std::vector<std::string> usual_reach() {
    return {"ssh", "-o", "BatchMode=yes", "-o", "ConnectTimeout=10", "root@{host}"};
}

// The parser refuses larger topologies. Each pair counts as two links.
inline constexpr std::size_t kTopologyClustersMax = 2000;
inline constexpr std::size_t kTopologyLinksMax = 5000;

// Where names were in the lists of a topology when it was read. A lookup checks the position, and
// searches the list if that has changed since.
struct NamePositions {
    using ByName = std::map<std::string, std::size_t, std::less<>>;
    ByName domains;
    ByName datacenters;
    ByName clusters;
    ByName links;
    ByName stores;
};

struct Topology {
    std::string file;  // as given; for messages
    Text name;
    Paths paths;
    std::vector<std::string> reach = usual_reach();
    std::vector<Domain> domains;
    std::vector<Datacenter> datacenters;
    std::vector<Cluster> clusters;
    std::vector<Crossing> crossings;
    std::vector<Link> links;
    std::vector<Pair> pairs;
    std::vector<MirrorProcess> mirrors;
    std::vector<Drill> drills;
    std::vector<BackupStore> stores;
    std::vector<BackupLink> backups;
    NamePositions positions;

    // Fills `positions`. It makes lookups quicker, and changes none of their results.
    void index_names();
    // Null when there is none of that name.
    [[nodiscard]] const Domain* find_domain(std::string_view domain) const;
    [[nodiscard]] const Datacenter* find_datacenter(std::string_view datacenter) const;
    [[nodiscard]] const Cluster* find_cluster(std::string_view cluster) const;
    [[nodiscard]] Cluster* find_cluster(std::string_view cluster);
    [[nodiscard]] const Link* find_link(std::string_view link) const;
    [[nodiscard]] const Pair* find_pair(std::string_view pair) const;
    [[nodiscard]] const BackupStore* find_store(std::string_view store) const;
    // The link that writes to a store; for the store of a pair, that of its first cluster.
    [[nodiscard]] const BackupLink* find_backup(std::string_view store) const;
    // Every link once for each of its sources and targets, as its `from` and `to`.
    [[nodiscard]] std::vector<Link> all_flows() const;
    // Those of them that replicate records, which groups links do not.
    [[nodiscard]] std::vector<Link> flows() const;
    // Whose mirrors meet: the flows, and each link with a
    // witness once for either end, with the witness as its `from`.
    [[nodiscard]] std::vector<Link> meetings() const;
    // all_flows() and meetings() of only the links that have an end or their witness in `domain`.
    [[nodiscard]] std::vector<Link> flows_at(std::string_view domain) const;
    [[nodiscard]] std::vector<Link> meetings_at(std::string_view domain) const;
    // The domains at either end of any of meetings(), and those with a backup link.
    [[nodiscard]] std::set<std::string> mirrored_domains() const;
    // The replica links between the two near clusters that a link reads from.
    [[nodiscard]] std::vector<const Link*> pair_links(const Link& link) const;
    // The replica links between two clusters, in both directions.
    [[nodiscard]] std::vector<const Link*> replicas_between(const Text& one, const Text& other)
        const;
    // The domain's first mirror. Null when the file says nothing about it.
    [[nodiscard]] const MirrorProcess* find_mirror(std::string_view domain) const;
    [[nodiscard]] std::vector<const MirrorProcess*> mirrors_of(std::string_view domain) const;
    // Whether the mirrors of both ends meet over the network: they run on different hosts, or one
    // end has two. `link` is one of meetings().
    [[nodiscard]] bool crosses_hosts(const Link& link) const;
    // Where mirrors on other hosts reach that of `domain`.
    [[nodiscard]] std::optional<HostPort> reach_of_mirror(std::string_view domain) const;
    // The domain of a cluster; empty when the cluster is unknown.
    [[nodiscard]] std::string_view domain_of(std::string_view cluster) const;
    [[nodiscard]] std::string data_dir_of(const Cluster& cluster, const Broker& broker) const;
};

[[nodiscard]] std::string_view name_of(ClusterKind kind);
[[nodiscard]] std::string_view name_of(LinkKind kind);

}  // namespace sealane::topology
