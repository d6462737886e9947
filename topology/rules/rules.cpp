#include "topology/rules/rules.hpp"

#include "topology/rules/rule_functions.hpp"

#include <algorithm>
#include <array>

namespace sealane::topology {

namespace {

constexpr Severity kError = Severity::kError;
constexpr Severity kWarning = Severity::kWarning;

constexpr std::array kRules{
    Rule{
        "T001",
        kError,
        "a name refers to nothing",
        "Links, crossings, clusters, mirrors and drills refer to each other by name. A name that "
        "does not resolve is usually a typo.",
        "Correct the name, or define what it refers to.",
        judge_unknown_names
    },
    Rule{
        "T002",
        kError,
        "a name is used twice",
        "Domains, datacenters, clusters, links, drills, brokers and listeners are identified by "
        "name or id. Files, metrics and certificates are named after them.",
        "Give each a name of its own. Links between the same two clusters need a `name`.",
        judge_repeated_names
    },
    Rule{
        "T003",
        kError,
        "a link leads from a cluster to itself",
        "The link would replicate its own output forever.",
        "Name another cluster under `from` or `to`.",
        judge_links_to_self
    },
    Rule{
        "T004",
        kError,
        "a link crosses domains without permission",
        "Records flow from one security domain to another only if a crossing permits their topics. "
        "The crossing must cover every topic that the link could ever replicate, including topics "
        "that do not exist yet. The finding shows a name that is not covered.",
        "Add a crossing with a reason, or narrow the link's topics.",
        judge_permissions
    },
    Rule{
        "T005",
        kWarning,
        "a crossing that no link uses",
        "An unused crossing would let a future link cross the boundary without review.",
        "Remove the crossing.",
        judge_unused_crossings
    },
    Rule{
        "T006",
        kWarning,
        "a crossing within one domain",
        "Clusters of one domain trust each other already; the crossing permits nothing.",
        "Remove it, or correct the domains.",
        judge_crossings_within
    },
    Rule{
        "T007",
        kError,
        "topics flow in a circle",
        "A record would return to a cluster that it had left, and be replicated forever. Two "
        "cycles are allowed: a replica link and its reverse link, and two aggregate links that "
        "keep the topic names between two Sealane clusters (active/active).",
        "Remove one of the links, exclude the topics on one of them, or rename them on the way.",
        judge_loops
    },
    Rule{
        "T008",
        kError,
        "a topic has two owners",
        "A replica has the same records at the same offsets as its source, so the target refuses a "
        "second writer. Two links that replicate one topic between the same clusters would deliver "
        "every record twice.",
        "Let one link replicate the topic, or make both aggregate links into a topic of another "
        "name.",
        judge_two_owners
    },
    Rule{
        "T009",
        kError,
        "group offsets overwrite each other",
        "Two links replicate groups of the same name into one cluster. Each would overwrite the "
        "other's offsets.",
        "Give the aggregate links different `group_prefix` values, or replicate the groups on only "
        "one of them.",
        judge_overwritten_groups
    },
    Rule{
        "T010",
        kWarning,
        "a replica in Apache Kafka",
        "Apache Kafka assigns offsets itself, so a replica there has other offsets than its "
        "source. The link translates the offsets of consumer groups.",
        "Applications that store offsets themselves, such as Flink jobs, need a Sealane standby.",
        judge_replicas_in_kafka
    },
    Rule{
        "T011",
        kError,
        "domains share a trust root",
        "Two domains with one certificate authority accept each other's certificates, and so are "
        "one domain.",
        "Give each domain a certificate authority and a secrets folder of its own.",
        judge_shared_authorities
    },
    Rule{
        "T012",
        kError,
        "domains share keys",
        "One domain's key files are stored where another domain's processes look for theirs. No "
        "process may hold the credentials of two domains.",
        "Give each domain a secrets folder of its own, none inside another.",
        judge_shared_keys
    },
    Rule{
        "T013",
        kError,
        "two processes listen on one address",
        "Only one of them would start.",
        "Give each its own port, or leave the address out to have one assigned.",
        judge_addresses
    },
    Rule{
        "T014",
        kError,
        "data folders collide",
        "Two processes would write into one folder, and the second would refuse to start; or one "
        "folder is inside the other.",
        "Give each its own folder.",
        judge_data_dirs
    },
    Rule{
        "T015",
        kError,
        "a link between domains without TLS",
        "Every connection between domains is authenticated by a certificate, so both clusters of "
        "the link need a TLS listener.",
        "Add a listener with `tls: domain` to the cluster.",
        judge_plain_between_domains
    },
    Rule{
        "T016",
        kWarning,
        "a plain listener that other machines reach",
        "Any client that reaches the listener gets in without authentication, and its traffic is "
        "not encrypted.",
        "Bind it to 127.0.0.1, or use `tls: domain`.",
        judge_plain_listeners
    },
    Rule{
        "T017",
        kError,
        "an objective that cannot be met",
        "The recovery time includes the time until the loss is noticed.",
        "Allow a longer rto, or detect sooner.",
        judge_impossible_objectives
    },
    Rule{
        "T018",
        kWarning,
        "an objective that promises too much",
        "With asynchronous replication, only a switchover meets an RPO of zero. An RTO applies "
        "only to replica links, because an aggregate link cannot be failed over.",
        "Allow an rpo of a second or more; put the rto on the replica link.",
        judge_empty_objectives
    },
    Rule{
        "T019",
        kError,
        "a link that replicates nothing",
        "Its exclude patterns remove everything that its include patterns match.",
        "Correct the patterns, or remove the link.",
        judge_empty_links
    },
    Rule{
        "T020",
        kWarning,
        "something that nothing uses",
        "A domain or datacenter without a cluster, or a mirror without a link, is either left over "
        "or incomplete.",
        "Remove it, or add what was meant to use it.",
        judge_unused_parts
    },
    Rule{
        "T021",
        kWarning,
        "a standby beside its primary",
        "The source and the target of the replica link are in one datacenter, so losing it loses "
        "both.",
        "Put the standby into another datacenter.",
        judge_standby_places
    },
    Rule{
        "T022",
        kError,
        "a drill that cannot be run",
        "A drill fails a link over to its target, which is possible only for a replica link.",
        "Name a replica link.",
        judge_drills
    },
    Rule{
        "T023",
        kError,
        "a broker with another role's identity",
        "Roles are identified by their certificates. A broker with the mirror's key would have the "
        "mirror's permissions.",
        "Use `broker` or a name of its own.",
        judge_reused_roles
    },
    Rule{
        "T024",
        kError,
        "a quorum that cannot be formed",
        "Every voter must be a broker of the cluster, listed once. A voter that does not exist "
        "counts as down from the start.",
        "Correct the voters, or leave them out: the first one, three or five brokers vote.",
        judge_voters
    },
    Rule{
        "T025",
        kWarning,
        "a quorum of an inefficient size",
        "A majority of the voters must be up. Four voters survive the loss of one, just as three "
        "do. With more than five, every metadata change waits for more acknowledgements.",
        "Name one, three or five voters.",
        judge_quorum_sizes
    },
    Rule{
        "T026",
        kError,
        "brokers that cannot find each other",
        "The brokers of a cluster replicate over their first TLS listener, which must have the "
        "same name on all of them.",
        "Give every broker of the cluster a listener of that name and kind.",
        judge_meeting_points
    },
    Rule{
        "T027",
        kWarning,
        "brokers without certificates",
        "Brokers authenticate each other by certificate. Without TLS, any client that reaches the "
        "listener may replicate, vote and register as a broker.",
        "Give every broker a listener with `tls: domain`.",
        judge_nameless_brokers
    },
    Rule{
        "T028",
        kWarning,
        "racks that do not match",
        "Replicas are spread over racks. A broker without a rack counts as a rack of its own, "
        "which it may not be. A mirror's rack has no effect unless a broker is in it.",
        "Name a rack for each broker of the cluster, or for none, and use the same names for "
        "mirrors.",
        judge_racks
    },
    Rule{
        "T029",
        kError,
        "ACLs that no crossing allows",
        "Each domain controls its own permissions, and a principal's name may mean someone else in "
        "another domain. ACLs are replicated between domains only if a crossing for the link's "
        "topics permits it.",
        "Add `acls: true` to the crossing, or remove it from the link.",
        judge_rights_between_domains
    },
    Rule{
        "T030",
        kError,
        "ACLs on a topic that several links fill",
        "If several links fill one topic, a principal that may read it at one source could also "
        "read the records of the other sources.",
        "Give each source its own topics with `target_topic`, or remove `acls` from the links.",
        judge_rights_to_others
    },
    Rule{
        "T031",
        kError,
        "an aggregate fed from both sides of a pair",
        "A primary and its standby hold the same records. Two links would deliver every record "
        "twice, and one of them would stop at each failover.",
        "Let one link read from the current primary: `from: [one, other]`.",
        judge_split_pairs
    },
    Rule{
        "T032",
        kError,
        "a link that names two clusters that are not a primary and its standby",
        "After a failover the link resumes in the other cluster, so both have to hold the same "
        "records at the same offsets: replica links between them must replicate every topic of the "
        "link. Under `to` the primary comes first, and one replica link replicates all the topics, "
        "so that they fail over together. Apache Kafka keeps no such offsets.",
        "Let a replica link replicate the topics, or name one cluster under `from` or `to`.",
        judge_pairs
    },
    Rule{
        "T033",
        kError,
        "a lease that cannot keep two clusters from writing",
        "`on_isolation: stop` needs a Sealane cluster as the source. After a failover the reverse "
        "link decides what an isolated primary does, so it needs the same setting.",
        "Write `on_isolation: stop` in both directions between Sealane clusters, or in neither.",
        judge_leases
    },
    Rule{
        "T034",
        kError,
        "a witness that is not independent",
        "If the witness is lost together with one cluster, the other cluster has one vote of "
        "three. It can then neither accept writes nor take over.",
        "Name a Sealane cluster in a third domain and datacenter; one small broker will do.",
        judge_witnesses
    },
    Rule{
        "T035",
        kWarning,
        "a replica link without a reverse link",
        "After a switchover or failover the old primary becomes the standby over a replica link in "
        "the opposite direction. Topics that no such link covers have no standby from then on, and "
        "cannot fail back.",
        "Add a replica link with the same topics in the opposite direction, and a crossing for it. "
        "A one-way migration needs none.",
        judge_reverse_links
    },
    Rule{
        "T036",
        kError,
        "a link that asks for more replicas than its target has brokers",
        "The target would refuse to create the link's topics, and nothing would be replicated.",
        "Lower the link's `replication_factor`, or add brokers.",
        judge_link_replication_factors
    },
    Rule{
        "T037",
        kError,
        "a topic setting with two owners",
        "A link restores the settings that it overrides. If another link or `topology apply` sets "
        "another value, the setting changes back and forth, and the shorter retention deletes "
        "records.",
        "Give all links into the topic the same override, or let the others exclude the setting. "
        "Remove it from the topic's own entry.",
        judge_contested_settings
    },
    Rule{
        "T038",
        kWarning,
        "rename rules that collide or match nothing",
        "If two source topics get the same name, the mirror stops the one that it does not "
        "replicate yet. Only rules without `*` in `to` merge topics on purpose. A rule that "
        "matches none of the link's topics is usually a typo.",
        "Exclude one of the topics from the link, or correct the rules.",
        judge_renames
    },
    Rule{
        "T039",
        kError,
        "two schema registries in one topic",
        "Each schema registry assigns its own IDs. If the topics of two registries are merged, "
        "one ID means different schemas, and consumers decode records with the wrong one. The "
        "rule knows the default topics `_schemas` and `kafkasql-journal`. It applies if both "
        "links name the topic or their sources declare it, and if it is replicated in both "
        "directions under one name.",
        "Exclude the topic on one link, or give each copy its own name with `target_topic`.",
        judge_merged_registries
    },
    Rule{
        "T040",
        kWarning,
        "a pattern that would merge two schema registries",
        "Two links fill the same topics, and `*` includes `_schemas` and `kafkasql-journal`. If "
        "both sources run a schema registry, one ID will mean different schemas at the target.",
        "Exclude both topics on one link, or give each source its own topics with `target_topic`.",
        judge_possibly_merged_registries
    },
    Rule{
        "T041",
        kError,
        "clusters that cannot appear as one",
        "The clients of a pair see the brokers of both clusters in one list, with 10000 added to "
        "the ids of the second cluster. Every broker gets a listener named `pair-NAME` for them.",
        "Name two Sealane clusters, and keep the first one's broker ids below 10000.",
        judge_pair_clusters
    },
    Rule{
        "T042",
        kError,
        "a topic in two pairs",
        "Each pair has its own primary, so the two pairs could send the topic's producers to "
        "different clusters.",
        "Give each topic to one pair. Topics that must fail over together belong in the same pair.",
        judge_topics_in_two_pairs
    },
    Rule{
        "T043",
        kError,
        "users that cross domains without permission",
        "Both clusters of a pair store the SCRAM credentials of the pair's users. They contain no "
        "password, but the other domain's operators could use them to guess a weak one.",
        "Add `users: true` to the crossings in both directions, or let clients authenticate with "
        "certificates or tokens.",
        judge_users_between_domains
    },
    Rule{
        "T044",
        kWarning,
        "a pair that relies on one cluster's ACLs",
        "Without `acls: true`, each cluster applies its own ACLs to the pair's clients, and they "
        "are not replicated. After a switchover or failover, applications could be denied what "
        "they need, or be allowed what they were denied.",
        "Add `acls: true` to the pair and its crossings, and give the pair its own ACLs with "
        "`sealane acl add --pair` or `sealane pair import`.",
        judge_pairs_without_acls
    },
    Rule{
        "T045",
        kError,
        "an automatic failover that could not be safe",
        "A standby may take over by itself only if a third site confirms that the primary is "
        "silent and that the standby has everything that was acknowledged.",
        "Give the pair synchronous topics and a witness. Put its clusters and the witness into "
        "three domains and three datacenters.",
        judge_automatic_failover
    },
    Rule{
        "T046",
        kError,
        "synchronous topics that could lose records",
        "A synchronous record is safe only if both clusters keep what they have acknowledged, and "
        "if the standby can find out whether the primary has continued without it.",
        "Remove `sealane.flush=os` and unclean leader elections, correct patterns that match no "
        "topic, and use `degrade_after` only with a witness.",
        judge_synchronous_topics
    },
    Rule{
        "T047",
        kWarning,
        "a synchronous pair with a single mirror",
        "Every synchronous write passes through a mirror of each domain. Without a second one, a "
        "restart of the mirror pauses writes, and losing the primary's mirror causes an automatic "
        "failover.",
        "List two mirrors for each of the two domains, on different hosts.",
        judge_single_mirrors
    },
    Rule{
        "T048",
        kError,
        "a mirror without an address",
        "If a domain has two mirrors, its links run over the network. Each mirror that another "
        "domain calls then needs an address of its own.",
        "Give each of those mirrors an `address`.",
        judge_second_mirrors
    },
    Rule{
        "T049",
        kError,
        "a backup that cannot work",
        "A store holds the backup of one cluster or pair, written by one link. A restore point is "
        "taken once in each `interval`, so no shorter RPO can be met. A mirror's pod has no volume "
        "for a folder unless `mirrors` gives it one.",
        "Give each backup link a store of its own, on Kubernetes in S3 or on a volume.",
        judge_impossible_backups
    },
    Rule{
        "T050",
        kWarning,
        "a backup that protects less than it seems to",
        "A backup leaves out the topics for which its cluster is the standby, so it stops covering "
        "them after a failover. Records that go to S3 without a key and without TLS can be read on "
        "the way.",
        "Name the pair in `from`, or back up both clusters, each to its own store. Give the store "
        "a `key`, or an https endpoint.",
        judge_weak_backups
    },
    Rule{
        "T051",
        kError,
        "a listener that clients cannot find",
        "A broker tells clients the advertised address of a listener, or else the one that it "
        "binds. A wildcard leads each client to its own machine, so the broker refuses to start.",
        "Give the broker a `host`, or the listener an `advertised` address.",
        judge_unreachable_listeners
    },
    Rule{
        "T052",
        kWarning,
        "a pair that only pods can reach",
        "A pair's clients must reach the brokers of both clusters. The name of a pod resolves only "
        "inside its own Kubernetes cluster.",
        "Set `clients.advertised` of the pair, and point those names to the brokers' external "
        "Services.",
        judge_pod_names_of_pairs
    },
    Rule{
        "T053",
        kWarning,
        "a listener without an address",
        "It binds a random port on 127.0.0.1, which clients on other hosts cannot reach.",
        "Give the listener an `address`, or remove it.",
        judge_listeners_without_address
    },
    Rule{
        "T054",
        kError,
        "schemas that a link cannot translate or import",
        "A link reads each schema from the source's registry and registers it at the target's. A "
        "pattern that matches no topic would leave records untranslated.",
        "Give both clusters a `schema_registry`, and name topics as the source does.",
        judge_schema_translations
    },
    Rule{
        "T055",
        kError,
        "schemas leave their domain without permission",
        "A schema shows field names, defaults and documentation that its records do not.",
        "Add `schemas: true` to the crossing.",
        judge_schemas_between_domains
    },
    Rule{
        "T056",
        kWarning,
        "schema IDs of different registries meet in one cluster",
        "Each registry numbers its schemas by itself. A consumer that looks an ID up in another "
        "registry fails, or decodes wrong values without an error.",
        "Add `schemas: true` to the link.",
        judge_untranslated_schemas
    },
    Rule{
        "T057",
        kError,
        "two paths into one topic",
        "A target stores a record once if all paths name the same first origin. That fails behind "
        "Apache Kafka, between active/active clusters, and if one path begins at a replica.",
        "Keep one path for each topic, or separate the copies with `target_topic`. Or begin "
        "both paths at the same source, and lead them through Sealane clusters only. With "
        "`partitions: spread`, both need the same `spread_over`.",
        judge_double_paths
    },
    Rule{
        "T058",
        kWarning,
        "a replica link from one cluster of a pair",
        "The link stops when that cluster is lost. Its target cannot switch over, because the "
        "pair's "
        "other cluster would not be fenced.",
        "Name the pair under `from`, and keep the link's name.",
        judge_links_from_half_a_pair
    },
    Rule{
        "T059",
        kError,
        "a far standby with a lease or ACLs",
        "The links between a pair and its far standby have no lease, and replicate no ACLs.",
        "Remove `on_isolation` and `acls` from the link.",
        judge_far_links
    },
    Rule{
        "T060",
        kError,
        "a far standby of topics outside its pair",
        "Only the pair's topics are at both of its clusters, and have the same primary.",
        "Give both directions the same topics of the pair, and other topics a link of their own.",
        judge_far_topics
    },
    Rule{
        "T061",
        kError,
        "a groups link with Apache Kafka",
        "A groups link needs the first origin of each record, which only Sealane stores.",
        "Join two Sealane clusters, or put `groups` on an aggregate link.",
        judge_groups_link_ends
    },
    Rule{
        "T062",
        kWarning,
        "a groups link between different aggregates",
        "A group that moves misses the records of a site that feeds only its old cluster, and is "
        "held back by those of a site that feeds only its new one.",
        "Link every site to both clusters.",
        judge_sibling_sources
    },
    Rule{
        "T063",
        kWarning,
        "a compacted topic that merges several sites",
        "The order between sites differs in each aggregate, so a key that two sites write can end "
        "with different values.",
        "Give each site its own keys, or its own topic with `target_topic`.",
        judge_merged_compaction
    },
    Rule{
        "T064",
        kError,
        "record rules that cannot be applied",
        "A rule that matches no topic protects nothing. Hashing needs a key, and Avro and Protobuf "
        "need the source's schema registry.",
        "Correct the rule, or add `hash_key` to the source's domain or `schema_registry` to its "
        "cluster.",
        judge_unusable_record_rules
    },
    Rule{
        "T065",
        kError,
        "records could bypass record rules",
        "A replica link, a pair, a second crossing or a salvage topic would let records cross "
        "unchanged. So would a misspelling in a rule's own topics or in a negated condition.",
        "Use one crossing and only aggregate links for these topics, and list what may cross.",
        judge_bypassed_record_rules
    },
    Rule{
        "T066",
        kError,
        "a failover that depends on a remote site",
        "A failover must reach the clusters and mirrors of both sites, so neither may be behind "
        "NAT or offline as a matter of course.",
        "Use `dial: source` only on aggregate links from one cluster, and `intermittent` only "
        "outside pairs and leases.",
        judge_remote_sites
    },
    Rule{
        "T067",
        kError,
        "partitions that cannot be spread",
        "`partitions: spread` gives a source's records other partition numbers at a Sealane "
        "aggregate. Compaction and group offsets need the same numbers.",
        "Remove `partitions`, or replicate those topics over a link of their own.",
        judge_spread_partitions
    },
    Rule{
        "T068",
        kWarning,
        "a groups link into one cluster of a pair",
        "A pair stores its applications' groups apart from those of its clusters. A groups link "
        "sets only the latter, so a group that returns to the pair reads again what it has read "
        "elsewhere.",
        "Protect the region either with a pair, or with a sibling and groups links.",
        judge_groups_of_pairs
    },
    Rule{
        "T069",
        kWarning,
        "partition counts that do not fit an aggregate",
        "A link adds no partitions beyond a declared count. Equal keys meet in one partition only "
        "if their sites have equal counts.",
        "Declare the topic with equal counts at all sites, and with at least as many at each "
        "aggregate.",
        judge_partition_counts
    },
    Rule{
        "T070",
        kWarning,
        "spread partitions that a rebuild can move",
        "Without `spread_over`, a site's partitions depend on how many the target topic has when "
        "the link begins. A later tier needs the same partitions after a rebuild.",
        "Set `spread_over` on all links of the site. If they run already, use the count with "
        "which they began; `sealane status` warns of a wrong one. Topics with different counts "
        "need links of their own.",
        judge_unstable_spread
    },
    Rule{
        "T071",
        kError,
        "a refill link that refills nothing",
        "A refill link copies a region's topics into a rebuilt region of the same sites, whose "
        "links wait for it.",
        "Make it an aggregate link from such a region, without `begin` and without renaming.",
        judge_refill_links
    },
    Rule{
        "T072",
        kError,
        "a CA's key on hosts that do not need it",
        "`renewal: hosts` puts the CA's key on every host of a domain. Only remote sites need "
        "that, and pods cannot replace their certificates.",
        "Remove `renewal`, and run `sealane domain renew` from a timer.",
        judge_renewing_hosts
    },
    Rule{
        "T073",
        kWarning,
        "a filter that withholds deletions",
        "A tombstone has no fields, so a filter on a field withholds it. The target then keeps "
        "rows that the source has deleted.",
        "Add `envelope: debezium` or `deletions` to the rule.",
        judge_withheld_deletions
    },
    Rule{
        "T074",
        kWarning,
        "new topics would bypass a record rule",
        "A link replicates every topic that its patterns match. If a rule covers only a part "
        "of a pattern, a new topic can cross unfiltered and unmasked.",
        "Let the rule cover the whole pattern, and `exclude` the topics that need no rule.",
        judge_open_record_rules
    },
    Rule{
        "T075",
        kWarning,
        "users or ACLs without effect",
        "A cluster stores the ACLs under `access`, but enforces them only with an authorizer, and "
        "a pair only with `acls: true`. Users need a listener that offers SCRAM.",
        "Turn on the enforcement or the login, or remove the entries.",
        judge_unenforced_access
    },
    Rule{
        "T076",
        kWarning,
        "a subject in another spelling",
        "Brokers compare a certificate's subject as exact text, in the form of RFC 2253. keytool "
        "adds spaces, and openssl reverses the order by default.",
        "Write what `openssl x509 -noout -subject -nameopt RFC2253` prints after `subject=`.",
        judge_misspelled_subjects
    },
    Rule{
        "T077",
        kWarning,
        "a regular expression in place of a glob",
        "In a glob, a dot is an ordinary character. An exclusion such as MirrorMaker's `.*pii.*` "
        "therefore excludes nothing.",
        "Write `*` for any text.",
        judge_regular_expressions
    },
    Rule{
        "T078",
        kWarning,
        "a password or token without TLS",
        "PLAIN and OAUTHBEARER send the secret itself, which anyone on the network can read "
        "without TLS. `sealane` and the mirror therefore refuse to log in.",
        "Use a listener with TLS, or SCRAM.",
        judge_cleartext_logins
    },
    Rule{
        "T079",
        kWarning,
        "a far standby that its pair does not name",
        "It keeps the records, but has none of the pair's listener, users and ACLs, so "
        "applications "
        "cannot follow to it.",
        "Add `far_standby` to the pair, and keep the links. Nothing is copied again.",
        judge_unnamed_far_standbys
    },
    Rule{
        "T080",
        kError,
        "a far standby with only a part of its pair",
        "Applications would not find the other topics and groups after a failover.",
        "Give its links the topics and groups of the pair.",
        judge_links_of_far_members
    },
    Rule{
        "T081",
        kWarning,
        "a link that does not follow a pair to its far standby",
        "The link stops when both near clusters are lost, although the applications continue.",
        "Use an aggregate link with only the pair's topics, whose other end is not the far "
        "standby.",
        judge_links_behind_far_standby
    },
};

}  // namespace

std::span<const Rule> all_rules() {
    static const std::vector<Rule> kAll = [] {
        std::vector<Rule> all(kRules.begin(), kRules.end());
        std::ranges::copy(tier_rules(), std::back_inserter(all));
        return all;
    }();
    return kAll;
}

const Rule* find_rule(std::string_view id) {
    const auto found = std::ranges::find(all_rules(), id, &Rule::id);
    return found == all_rules().end() ? nullptr : &*found;
}

}  // namespace sealane::topology
