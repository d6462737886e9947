#pragma once
// Pairs that could not keep the promises of synchronous replication and automatic failover.

#include "tests/unit/topology/rules/rule_case.hpp"

namespace sealane::topology {

inline constexpr std::string_view kAutomatic = R"(version: 1
name: t
domains: [{name: a}, {name: b}, {name: w}]
datacenters: [{name: a}, {name: b}, {name: w}]
clusters:
  - {name: a, domain: a, datacenter: a, brokers: [{id: 1}]}
  - {name: b, domain: b, datacenter: b, brokers: [{id: 1}]}
  - {name: w, domain: w, datacenter: w, brokers: [{id: 1}]}
crossings: [{from: a, to: b, topics: ["pay*"], why: x}, {from: b, to: a, topics: ["pay*"], why: x}]
pairs:
  - name: p
    clusters: [a, b]
    topics: ["pay*"]
    clients: {domain: a, ports: [1, 2]}
    synchronous: ["*"]
    witness: w
    failover: automatic
mirrors:
  - {domain: a, address: "a1:9790"}
  - {domain: a, address: "a2:9790"}
  - {domain: b, address: "b1:9790"}
  - {domain: b, address: "b2:9790"}
  - {domain: w, address: "w1:9790"}
)";

// The pair with these links, and crossings to the cluster w and back.
inline std::string automatic_with_links(const std::string& links) {
    std::string crossings = "crossings: [";
    for (const std::string ends : {"a, to: w", "b, to: w", "w, to: a", "w, to: b"})
        crossings += "{from: " + ends + ", topics: ['*'], acls: true, why: x}, ";
    return with(std::string(kAutomatic), "crossings: [", crossings) + "links:\n" + links;
}

inline std::vector<Case> far_cases() {
    const std::string out = "  - {from: p, to: w, kind: replica, topics: [pay]}\n";
    const std::string back = "  - {from: w, to: p, kind: replica, topics: [pay]}\n";
    const auto with_member = [](const std::string& links) {
        const std::string file = with(
            automatic_with_links(links), "    witness: w\n", "    witness: w\n    far_standby: w\n"
        );
        return links.empty() ? with(file, "links:\n", "") : file;
    };
    const std::string unnamed =
        "t.yaml:25:19: warning[T079]: link a->w: the applications of pair p cannot follow to w, "
        "which has no pair listener, and knows neither their certificates nor their ACLs; add "
        "far_standby: w to the pair; nothing is copied again\n";
    return {
        {"FarStandbyIsHealthy", with_member(""), ""},
        {"FarStandbyKeepsItsListedLinks",
         with_member(
             with(out, "pay]}", "'pay*'], groups: ['*']}") +
             with(back, "pay]}", "'pay*'], groups: ['*']}")
         ),
         ""},
        {"AggregateIntoTheFarStandbyItself",
         with_member(
             "  - {name: c, from: p, to: w, kind: aggregate, topics: [pay], target_topic: all}\n"
         ),
         "t.yaml:26:5: warning[T081]: link c: it does not follow pair p to its far standby w, "
         "because w is at its other end too; use another cluster as the far standby, or accept "
         "that the link stops there\n"},
        {"FarStandbyThatThePairDoesNotName", automatic_with_links(out + back), unnamed},
        {"FarStandbyWithoutTheGroups",
         with_member(with(out, "[pay]", "['pay*']")),
         "t.yaml:26:5: error[T080]: link a->w: it leaves out groups of pair p, such as 'x'; give "
         "it the pair's groups\n"},
        {"FarStandbyOfOneCluster",
         automatic_with_links(with(out, "from: p", "from: a")),
         "t.yaml:9:66: warning[T005]: crossing b->w: no link uses it; remove it\n"
         "t.yaml:9:119: warning[T005]: crossing w->a: no link uses it; remove it\n"
         "t.yaml:9:172: warning[T005]: crossing w->b: no link uses it; remove it\n"
         "t.yaml:25:12: warning[T058]: link a->w: it reads only one cluster of pair p, so it stops "
         "when a is lost, and w cannot switch over; write from: p and name: \"a->w\"; nothing is "
         "copied again\n"},
        {"FarStandbyWithAcls",
         automatic_with_links(with(out, "}", ", acls: true}") + back),
         unnamed +
             "t.yaml:25:58: error[T059]: link a->w: a link between a pair and its far standby "
             "replicates no ACLs; remove acls, and add far_standby: w to the pair\n"},
        {"FailbackOfOtherTopics",
         automatic_with_links(
             out + with(back, "p, kind: replica, topics: [pay", "a, kind: replica, topics: [x, pay")
         ),
         "t.yaml:9:172: warning[T005]: crossing w->b: no link uses it; remove it\n" + unnamed +
             "t.yaml:26:45: error[T060]: link w->a: topics such as 'x' are outside link a->w; name "
             "the "
             "pair under to, and give both links the same topics\n"},
    };
}

inline std::vector<Case> failover_cases() {
    const auto changed = [](std::string_view part, std::string_view other) {
        return with(std::string(kAutomatic), part, other);
    };
    const std::string unwitnessed =
        with(changed("    witness: w\n", ""), "  - {domain: w, address: \"w1:9790\"}\n", "");
    return {
        {"AutomaticIsHealthy", std::string(kAutomatic), ""},
        {"AutomaticWithoutWitness",
         unwitnessed,
         "t.yaml:16:15: error[T045]: pair p: it fails over by itself, but has no witness, so the "
         "standby cannot tell a lost primary from a lost line; name a cluster at a third site as "
         "witness, or write failover: manual\n"},
        {"AutomaticWithoutSynchronousTopics",
         changed("    synchronous: [\"*\"]\n", ""),
         "t.yaml:16:15: error[T045]: pair p: it fails over by itself, but has no synchronous "
         "topics, so nobody can tell what a failover would lose; add synchronous: [\"*\"], or "
         "write failover: manual\n"},
        {"WitnessWithoutDatacenter",
         with(changed("datacenter: w, ", ""), ", {name: w}]\nclusters", "]\nclusters"),
         "t.yaml:8:12: error[T045]: pair p: cluster w names no datacenter, so the witness is not "
         "known to be at a third site; give both clusters and the witness a datacenter each\n"},
        {"DegradingWithoutWitness",
         with(unwitnessed, "failover: automatic", "degrade_after: 3s"),
         "t.yaml:16:20: error[T046]: pair p: it has degrade_after but no witness, so the standby "
         "would not learn that the primary has continued alone; name a witness, or write "
         "degrade_after: never\n"},
        {"SynchronousPatternOutsideThePair",
         changed("[\"*\"]", "[orders]"),
         "t.yaml:15:19: error[T046]: pair p: synchronous pattern 'orders' matches none of the "
         "pair's topics; correct the pattern, or add it to the pair's topics\n"},
        {"SynchronousWithoutFlush",
         changed("datacenter: b,", "datacenter: b, options: {sealane.flush: os},"),
         "t.yaml:7:51: error[T046]: pair p: cluster b sets sealane.flush=os, with which a cluster "
         "may lose acknowledged records; remove the setting, or leave the topics asynchronous\n"},
        {"SynchronousWithUncleanElections",
         changed(
             "datacenter: a,",
             "datacenter: a, topics: [{name: pay, config: {unclean.leader.election.enable: true}}],"
         ),
         "t.yaml:6:57: error[T046]: pair p: synchronous topic pay sets "
         "unclean.leader.election.enable=true, with which a cluster may lose acknowledged records; "
         "remove the setting, or leave the topics asynchronous\n"},
        {"OneMirror",
         changed("  - {domain: b, address: \"b2:9790\"}\n", ""),
         "t.yaml:12:19: warning[T047]: pair p: domain b has one mirror, whose loss stops writes or "
         "causes a failover; list a second mirror of b under mirrors, on another host\n"},
        {"SecondMirrorWithoutAddress",
         changed(", address: \"a2:9790\"", ""),
         "t.yaml:20:14: error[T048]: mirror a: the mirrors of b call it over the network for link "
         "a->b, but it has no address of its own; give each mirror of a an address, such as "
         "\"10.0.1.11:9790\"\n"},
        {"ThirdMirrorWithoutAddress",
         std::string(kAutomatic) + "  - {domain: a}\n",
         "t.yaml:24:14: error[T048]: mirror a: the mirrors of b call it over the network for link "
         "a->b, but it has no address of its own; give each mirror of a an address, such as "
         "\"10.0.1.11:9790\"\n"},
    };
}

}  // namespace sealane::topology
