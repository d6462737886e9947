#pragma once
// What a deployment remembers of the files that were applied: enough to find and retire whatever
// leaves the file, and to notice an outdated file. It holds no command and no credential.

#include "topology/deploy/hosts/host_plan.hpp"
#include "topology/deploy/revisions/revision_history.hpp"
#include "topology/model/name_sets.hpp"

namespace sealane::topology {

struct AppliedProcess {
    std::string name;
    std::string host;
    std::string unit;
    std::string cluster;  // empty for a mirror
    bool is_retired = false;
    [[nodiscard]] std::string mirror_domain() const { return unit.substr(unit.find('@') + 1); }
    [[nodiscard]] auto key() const { return std::tie(host, unit); }
};

// How the operator connects to a Sealane cluster.
struct AppliedSite {
    std::string name;
    std::string domain;
    std::string secrets;  // relative to the topology file; empty if the cluster has no TLS
    std::string ca;
    std::string server_name;
    std::vector<std::string> bootstrap;
    std::vector<std::string> address_map;  // each address is followed by its replacement
    [[nodiscard]] auto key() const { return std::tie(name); }
};

struct AppliedLink {
    std::string name;
    std::string from;
    std::string to;
    std::string kind;
    std::string pair;
    std::string witness;
    std::vector<std::string> include;
    std::vector<std::string> exclude;
    NameSet synchronous = {};  // empty if version 0.4.0 has stored the link
    // Set for the links to and from the far standby that a pair names.
    std::string far_pair = {};
    std::string far_standby = {};
    [[nodiscard]] auto key() const { return std::tie(name, pair, witness, far_pair, far_standby); }
};

// A topic, a topic's setting or a quota's limit that the file declares.
struct AppliedContent {
    std::string cluster;
    std::string what;  // "retention.ms of topic orders"
    std::string topic = {};
    std::vector<std::string> quota = {};  // its entity: "user=reports", or "user" for the default
    std::string setting = {};             // empty for the topic itself
    [[nodiscard]] auto key() const { return std::tie(cluster, what); }
};

// A CA that a domain trusts.
struct AppliedAuthority {
    std::string domain;
    std::string digest;  // of its public key, which stays if its certificate is reissued
};

struct AppliedTopology {
    std::int64_t revision = 0;  // 0: nothing was stored yet
    std::int64_t serial = 0;    // grows with each write, also within a revision
    std::string applied_by;
    std::int64_t applied_at_ms = 0;
    std::vector<std::string> digests;  // of the latest revisions; the last is that of `revision`
    std::vector<AppliedProcess> processes;
    std::vector<AppliedSite> sites;
    std::vector<AppliedLink> links;
    std::vector<AppliedContent> contents;
    std::vector<std::string> changing_voters = {};  // clusters
    std::vector<std::string> shut_out = {};  // the mirrors of sites that were retired while down
    std::vector<AppliedAuthority> authorities = {};
    std::vector<std::string> retired_authorities = {};  // the digests of removed domains' CAs
    // An `apply` of version 0.4.0 erases these three.
    std::string deployment = {};  // a random ID
    FileValues topology = {};
    RevisionHistory history = {};
};

[[nodiscard]] std::string applied_json(const AppliedTopology& applied);
// Unknown keys are ignored, and missing ones are empty. kMalformed: the text is no such record.
[[nodiscard]] Result<AppliedTopology> parse_applied(std::string_view text);

// The processes, sites and links of the file, without a revision.
[[nodiscard]] AppliedTopology places_of_file(
    const Topology& topology, const std::vector<PlannedProcess>& all
);
// The file as the successor of `before`, which keeps its revision if the file deploys the same.
// The caller adds the file's values, and its entry in the history.
[[nodiscard]] AppliedTopology next_revision(
    const AppliedTopology& before, const Topology& topology, const std::vector<PlannedProcess>& all
);
// The entries of `before` that `file` lacks.
[[nodiscard]] AppliedTopology departures(AppliedTopology before, const AppliedTopology& file);
// `file` with the departed entries that still have to be retired.
[[nodiscard]] AppliedTopology with_departures(
    AppliedTopology file, const AppliedTopology& departed
);
// The earlier revision that deployed the same as this one. Empty if there is none.
[[nodiscard]] std::optional<std::int64_t> repeated_revision(const AppliedTopology& applied);

// The topology with the departed clusters, for connecting to them.
[[nodiscard]] Topology with_departed_sites(Topology topology, const AppliedTopology& departed);
// The topology with the departed links between its clusters, for reading their state.
[[nodiscard]] Topology with_departed_links(Topology topology, const AppliedTopology& departed);

}  // namespace sealane::topology
