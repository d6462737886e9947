// Each rule against a file that breaks it: the rule's id, the place, and a word of what is said.
// Files are the small healthy one of rule_case.hpp with one part put in place of another.

#include "topology/rules/rules.hpp"

#include "tests/unit/topology/rules/access_cases.hpp"
#include "tests/unit/topology/rules/backup_cases.hpp"
#include "tests/unit/topology/rules/failover_cases.hpp"
#include "tests/unit/topology/rules/masking_cases.hpp"
#include "tests/unit/topology/rules/quorum_cases.hpp"
#include "tests/unit/topology/rules/reach_cases.hpp"
#include "tests/unit/topology/rules/schema_cases.hpp"
#include "tests/unit/topology/rules/sibling_cases.hpp"
#include "tests/unit/topology/rules/tier_cases.hpp"
#include "topology/model/parse.hpp"

#include <gtest/gtest.h>

#include <fstream>
#include <set>

namespace sealane::topology {
namespace {

Findings all_findings(const std::string& text) {
    config::Problems problems("t.yaml");
    const Topology topology = parse_topology(text, problems);
    EXPECT_TRUE(problems.empty()) << problems.to_string();
    return judge(topology);
}

// Most files here have a replica link in one direction only. The ReverseLinks tests cover that.
Findings judge_text(const std::string& text) {
    Findings findings = all_findings(text);
    std::erase_if(findings, [](const Finding& finding) { return finding.rule == "T035"; });
    return findings;
}

std::string listing(const Findings& findings) {
    std::string all;
    for (const Finding& finding : findings) all += to_string(finding, "t.yaml") + "\n";
    return all;
}

class BadTopology : public testing::TestWithParam<Case> {};

TEST_P(BadTopology, IsFoundInItsPlace) {
    EXPECT_EQ(listing(judge_text(GetParam().text)), GetParam().expected);
}

std::vector<Case> reference_cases() {
    return {
        {"UnknownCluster",
         healthy_with("to: w1", "to: w2"),
         "t.yaml:13:5: warning[T005]: crossing east->west: no link uses it; remove it\n"
         "t.yaml:15:20: error[T001]: link e1->w2: there is no cluster 'w2'; did you mean 'w1'?\n"
         "t.yaml:17:21: error[T001]: drill d: there is no link 'e1->w1'; did you mean 'e1->w2'?\n"},
        {"UnknownDomain",
         healthy_with("domain: west", "domain: wset"),
         "t.yaml:5:12: warning[T020]: domain west: has no cluster; remove it\n"
         "t.yaml:11:24: error[T001]: cluster w1: there is no domain 'wset'; did you mean 'west'?\n"
         "t.yaml:13:5: warning[T005]: crossing east->west: no link uses it; remove it\n"},
        {"UnknownDatacenter",
         healthy_with("datacenter: dc2", "datacenter: elsewhere"),
         "t.yaml:8:12: warning[T020]: datacenter dc2: has no cluster; remove it\n"
         "t.yaml:11:42: error[T001]: cluster w1: there is no datacenter 'elsewhere'; known: dc1, "
         "dc2\n"},
        {"RepeatedCluster",
         healthy_with("name: w1", "name: e1"),
         "t.yaml:11:12: error[T002]: cluster e1: is defined a second time, first in line 10; give "
         "each a name of its own\n"
         "t.yaml:13:5: warning[T005]: crossing east->west: no link uses it; remove it\n"
         "t.yaml:15:20: error[T001]: link e1->w1: there is no cluster 'w1'; did you mean 'e1'?\n"},
        {"RepeatedBrokerAndListener",
         healthy_with(
             "brokers: [{id: 1}]",
             "brokers: [{id: 1, listeners: [{name: a}, {name: a}]}, {id: 1, data_dir: x}]"
         ),
         "t.yaml:10:95: error[T002]: broker e1-1, listener a: is defined a second time, first in "
         "line 10; give each a name of its own\n"
         "t.yaml:10:101: error[T002]: cluster e1, broker 1: is defined a second time, first in "
         "line 10; give each a name of its own\n"},
        {"DrillOfAnAggregate",
         healthy_with("kind: replica", "kind: aggregate"),
         "t.yaml:15:73: warning[T018]: link e1->w1: an rto on an aggregate link measures nothing; "
         "leave it out\n"
         "t.yaml:17:21: error[T022]: drill d: link e1->w1 is an aggregate link, which cannot be "
         "failed over; name a replica link\n"},
        {"UnusedParts",
         healthy_with("  - {name: dc2}", "  - {name: dc2}\n  - {name: dc3}"),
         "t.yaml:9:12: warning[T020]: datacenter dc3: has no cluster; remove it\n"},
    };
}

// The healthy file with these pairs in the place of its link.
std::string with_pairs(const std::string& pairs) {
    const std::string_view healthy = kHealthy;
    return std::string(healthy.substr(0, healthy.find("links:"))) +
           "  - {from: west, to: east, topics: [\"logs.*\"], why: failback}\npairs:\n" + pairs;
}

std::vector<Case> pair_listener_cases() {
    const std::string pair =
        "  - {name: p, clusters: [e1, w1], topics: [logs.a], clients: {domain: east, ports: [1, "
        "2]}}\n";
    const std::string other =
        "  - {name: q, clusters: [e1, w1], topics: [logs.a], groups: [b], links: [a, b], clients: "
        "{tls: none, ports: [3, 4]}}\n";
    return {
        {"PairIsHealthy", with_pairs(pair), ""},
        {"PairUsersWithoutPermission",
         with(
             with(with_pairs(pair), "ports:", "sasl: {mechanisms: [SCRAM-SHA-512]}, ports:"),
             "why: reports",
             "users: true, why: reports"
         ),
         "t.yaml:16:83: error[T043]: pair p: the SCRAM credentials of its users would be "
         "replicated from domain west to east, which no crossing allows; add users: true to the "
         "crossing\n"},
        {"PairWithOneClustersAcls",
         with(
             with_pairs(pair),
             "dc1, brokers",
             "dc1, options: {authorizer.class.name: StandardAuthorizer}, brokers"
         ),
         "t.yaml:16:26: warning[T044]: pair p: the ACLs of cluster e1 apply to its clients only "
         "while that cluster is the primary; add acls: true to the pair\n"},
        {"PairWithAHighBrokerId",
         with(with_pairs(pair), "id: 1}", "id: 10001}"),
         "t.yaml:10:57: error[T041]: pair p: broker e1-10001 has an id that clients could not tell "
         "from another broker's; use ids below 10000\n"},
        {"PairListenerOfNoPair",
         with(with_pairs(pair), "id: 1}", "id: 1, pair_listeners: [{pair: q, address: 'h:1'}]}"),
         "t.yaml:10:89: error[T041]: broker e1-1: its cluster is in no pair 'q'; correct the name, "
         "or remove the entry\n"},
        {"PairWithOnePortOnOneHost",
         with(with_pairs(pair), "[1, 2]", "[1, 1]"),
         "t.yaml:16:84: error[T013]: broker w1-1, listener pair-p: 127.0.0.1:1 is taken by broker "
         "e1-1, listener pair-p; choose another port\n"},
        {"TopicInTwoPairs",
         with_pairs(with(pair, "clients:", "groups: [a], clients:") + other),
         "t.yaml:17:43: error[T008]: link a: topics such as 'logs.a' are also written at w1 by "
         "link e1->w1; let one link replicate them\n"
         "t.yaml:17:43: error[T008]: link b: topics such as 'logs.a' are also written at e1 by "
         "link w1->e1; let one link replicate them\n"
         "t.yaml:17:43: error[T042]: pair q: topics of e1 such as 'logs.a' are in pair p too; "
         "narrow the topics of one of the two pairs\n"},
    };
}

std::vector<Case> crossing_cases() {
    return {
        {"NoCrossing",
         healthy_with(
             "crossings:\n  - {from: east, to: west, topics: [\"logs.*\"], why: reports}\n", ""
         ),
         "t.yaml:13:12: error[T004]: link e1->w1: no crossing allows anything from domain east to "
         "west; add this entry to crossings: {from: east, to: west, topics: [\"logs.*\"], why: "
         "REASON}\n"},
        {"CrossingTooNarrow",
         healthy_with("replica, topics: [\"logs.*\"]", "replica, topics: [\"logs.*\", audit]"),
         "t.yaml:15:47: error[T004]: link e1->w1: it would replicate topics such as 'audit', which "
         "no crossing allows from domain east to west; narrow its topics, or add \"audit\" to the "
         "topics of the crossing at line 13\n"},
        {"CrossingTooNarrowForALinkThatExcludes",
         healthy_with(
             "replica, topics: [\"logs.*\"]",
             "replica, topics: {include: [\"logs.*\", \"a*\"], exclude: [ads, logs.x]}"
         ),
         "t.yaml:15:47: error[T004]: link e1->w1: it would replicate topics such as 'a', which "
         "no crossing allows from domain east to west; narrow its topics, or add this entry to "
         "crossings: "
         "{from: east, to: west, topics: {include: [\"a*\"], exclude: [\"ads\"]}, why: REASON}\n"},
        {"CrossingExcludes",
         healthy_with(
             "topics: [\"logs.*\"], why",
             "topics: {include: [\"logs.*\"], exclude: [logs.pii]}, why"
         ),
         "t.yaml:15:47: error[T004]: link e1->w1: it would replicate topics such as 'logs.pii', "
         "which no crossing allows from domain east to west; exclude \"logs.pii\" from its topics, "
         "or remove that exclusion from the crossing at line 13\n"},
        {"CrossingExcludesOtherTopicsThanTheExample",
         healthy_with(
             "topics: [\"logs.*\"], why: reports}",
             "topics: {include: [\"logs.x*\"], exclude: [logs.xray]}, why: reports}"
         ),
         "t.yaml:15:47: error[T004]: link e1->w1: it would replicate topics such as 'logs.', "
         "which no crossing allows from domain east to west; exclude \"logs.xray\" from its "
         "topics, or remove that exclusion from the crossing at line 13\n"},
        {"CrossingTheOtherWay",
         healthy_with("from: east, to: west", "from: west, to: east"),
         "t.yaml:13:5: warning[T005]: crossing west->east: no link uses it; remove it\n"
         "t.yaml:15:12: error[T004]: link e1->w1: no crossing allows anything from domain east to "
         "west; add this entry to crossings: {from: east, to: west, topics: [\"logs.*\"], why: "
         "REASON}\n"},
        {"RightsWithoutPermission",
         healthy_with("kind: replica,", "kind: replica, acls: true,"),
         "t.yaml:15:45: error[T029]: link e1->w1: ACLs of topics such as 'logs.' would be "
         "replicated from domain east to west, which no crossing allows; add acls: true to the "
         "crossing, or remove it from the link\n"},
        {"RightsWithPermission",
         with(
             healthy_with("kind: replica,", "kind: replica, acls: true,"),
             "why: reports",
             "acls: true, why: reports"
         ),
         ""},
        {"CrossingWithin",
         healthy_with("links:", "  - {from: east, to: east, topics: [\"*\"], why: none}\nlinks:"),
         "t.yaml:14:5: warning[T006]: crossing east->east: both sides are the same domain; remove "
         "it, or correct the domains\n"},
        {"PlainBetweenDomains",
         healthy_with(
             "dc2, brokers: [{id: 1}]", "dc2, brokers: [{id: 1, listeners: [{name: p, tls: none}]}]"
         ),
         "t.yaml:15:20: error[T015]: link e1->w1: cluster w1 offers no TLS listener; add a "
         "listener "
         "with tls: domain\n"},
    };
}

// The links begin in line 10.
std::string with_aggregates(const std::vector<std::string>& links) {
    std::string text = R"(version: 1
name: t
domains: [{name: d}]
clusters:
  - {name: a, domain: d, brokers: [{id: 1}]}
  - {name: b, domain: d, brokers: [{id: 1}]}
  - {name: c, domain: d, brokers: [{id: 1}]}
  - {name: k, domain: d, kind: kafka, bootstrap: ["k1:9093"]}
links:
)";
    for (const std::string& link : links) text += "  - {kind: aggregate, " + link + "}\n";
    return text;
}

std::vector<Case> aggregate_cases() {
    const std::string circle =
        "; remove one of the links, exclude the topics on one, or rename them with target_topic\n";
    const std::string separate =
        "; exclude it on one link, or separate the copies with target_topic\n";
    const std::string named =
        with_aggregates({"from: a, to: c, topics: [_schemas]", "from: b, to: c, topics: [\"_s*\"]"}
        );
    const std::string all =
        with_aggregates({"from: a, to: c, topics: [\"*\"]", "from: b, to: c, topics: [\"*\"]"});
    const std::string merged =
        "t.yaml:11:47: error[T039]: link b->c: it merges the schema registry topics '_schemas' of "
        "a and b into '_schemas' at c" +
        separate;
    const std::string declares = "[{id: 1}], topics: [{name: _schemas}]}";
    return {
        {"CircleThroughApacheKafka",
         with_aggregates({"from: a, to: k, topics: [x]", "from: k, to: a, topics: [x]"}),
         "t.yaml:10:5: error[T007]: link a->k: topics such as 'x' flow in a circle: a -> k -> a" +
             circle},
        {"CircleOfThree",
         with_aggregates(
             {"from: a, to: b, topics: [x]",
              "from: b, to: c, topics: [x]",
              "from: c, to: a, topics: [x]"}
         ),
         "t.yaml:10:5: error[T007]: link a->b: topics such as 'x' flow in a circle: a -> b -> c -> "
         "a" +
             circle},
        {"CircleOfPrefixes",
         with_aggregates(
             {"from: a, to: b, topics: [\"*x\"], target_topic: \"a.{topic}\"",
              "from: b, to: a, topics: [\"*x\"]"}
         ),
         "t.yaml:10:5: error[T007]: link a->b: topics such as 'a.x' flow in a circle: a -> b -> a" +
             circle},
        {"TwoRegistriesInOneTopic", named, merged},
        {"TwoRegistriesKeptApart",
         with(named, "[_schemas]", "[_schemas], target_topic: \"a.{topic}\""),
         ""},
        {"TwoDeclaredRegistries",
         with(with(all, "[{id: 1}]}", declares), "[{id: 1}]}", declares),
         merged},
        {"TwoPossibleRegistries",
         all,
         "t.yaml:11:47: warning[T040]: link b->c: it would merge the schema registry topics "
         "'_schemas' of a and b into '_schemas' at c; exclude _schemas and kafkasql-journal on one "
         "link\n"},
        {"RegistriesExcluded",
         with(all, "[\"*\"]", "{include: [\"*\"], exclude: [_schemas, kafkasql-journal]}"),
         ""},
        {"RegistriesInBothDirections",
         with_aggregates({"from: a, to: b, topics: [\"_*\"]", "from: b, to: a, topics: [\"*\"]"}),
         "t.yaml:11:47: error[T039]: link b->a: it merges the schema registry topics '_schemas' of "
         "a and b at both clusters" +
             separate},
    };
}

std::vector<Case> flow_cases() {
    const std::string two_way = with(
        healthy_with(
            "links:", "  - {from: west, to: east, topics: [\"logs.*\"], why: back}\nlinks:"
        ),
        "drills:",
        "  - {from: w1, to: e1, kind: replica, topics: [\"logs.a*\"]}\ndrills:"
    );
    const std::string second = healthy_with("drills:", "  - @\ndrills:");
    return {
        {"LinkToItself",
         healthy_with("to: w1", "to: e1, name: e1->w1"),
         "t.yaml:13:5: warning[T005]: crossing east->west: no link uses it; remove it\n"
         "t.yaml:15:20: error[T003]: link e1->w1: it leads from e1 to itself; name another "
         "cluster\n"},
        {"NothingInAStandbysWayBack", two_way, ""},
        {"TwoAggregatesBetweenSealaneClustersAreNoCircle",
         with(
             with(
                 with(two_way, "kind: replica", "kind: aggregate"),
                 "kind: replica",
                 "kind: aggregate"
             ),
             ", objectives: {rpo: 5s, rto: 60s}}\n  - {from: w1",
             "}\n  - {from: w1"
         ),
         "t.yaml:19:21: error[T022]: drill d: link e1->w1 is an aggregate link, which cannot be "
         "failed over; name a replica link\n"},
        {"ReplicaAndAggregateIntoOneTopic",
         with(
             with(second, "@", "{from: x1, to: w1, kind: aggregate, topics: [\"*.web\"]}"),
             "crossings:",
             "  - {name: x1, domain: west, datacenter: dc2, brokers: [{id: 1}]}\ncrossings:"
         ),
         "t.yaml:17:49: error[T008]: link x1->w1: topics such as 'logs.web' are also written at w1 "
         "by link e1->w1; let one link replicate them\n"},
        {"TwoAggregatesBetweenTheSameClusters",
         with(
             with(
                 with(second, "kind: replica", "kind: aggregate"),
                 "@",
                 "{name: b, from: e1, to: w1, kind: aggregate, topics: [logs.x]}"
             ),
             ", objectives: {rpo: 5s, rto: 60s}}\n  - {name: b",
             "}\n  - {name: b"
         ),
         "t.yaml:16:58: error[T008]: link b: topics such as 'logs.x' are also replicated to w1 by "
         "link e1->w1; let one link replicate them\n"
         "t.yaml:18:21: error[T022]: drill d: link e1->w1 is an aggregate link, which cannot be "
         "failed over; name a replica link\n"},
        {"TwoPathsIntoOneTopic",
         std::string(R"(version: 1
name: t
domains: [{name: d}]
clusters:
  - {name: a, domain: d, brokers: [{id: 1}]}
  - {name: b, domain: d, brokers: [{id: 1}]}
  - {name: c, domain: d, kind: kafka, bootstrap: ["k:9092"]}
links:
  - {from: a, to: b, kind: aggregate, topics: [x]}
  - {from: a, to: c, kind: aggregate, topics: [x]}
  - {from: b, to: c, kind: aggregate, topics: [x]}
)"),
         "t.yaml:11:47: error[T057]: link b->c: records of topics such as 'x' would reach 'x' at c "
         "twice, over a -> c and a -> b -> c, because c is Apache Kafka, which stores no origins; "
         "remove one of the links, exclude the topics on it, "
         "or give its copies another name with target_topic\n"},
        {"GroupsOverwritten",
         std::string(R"(version: 1
name: t
domains: [{name: d}]
clusters:
  - {name: a, domain: d, brokers: [{id: 1}]}
  - {name: b, domain: d, brokers: [{id: 1}]}
  - {name: c, domain: d, brokers: [{id: 1}]}
links:
  - {from: a, to: c, kind: aggregate, topics: ["*"], groups: ["app-*"]}
  - {from: b, to: c, kind: aggregate, topics: ["*"], groups: ["*"]}
)"),
         "t.yaml:10:47: warning[T040]: link b->c: it would merge the schema registry topics "
         "'_schemas' of a and b into '_schemas' at c; exclude _schemas and kafkasql-journal on one "
         "link\n"
         "t.yaml:10:62: error[T009]: link b->c: offsets of groups such as 'app-' are also written "
         "at c by link a->c; give one of the links a group_prefix, or exclude the groups on one\n"},
        {"RightsToOthersRecords",
         std::string(R"(version: 1
name: t
domains: [{name: d}]
clusters:
  - {name: a, domain: d, brokers: [{id: 1}]}
  - {name: b, domain: d, brokers: [{id: 1}]}
  - {name: c, domain: d, brokers: [{id: 1}]}
links:
  - {from: a, to: c, kind: aggregate, topics: ["log*"], acls: true}
  - {from: b, to: c, kind: aggregate, topics: ["*"]}
)"),
         "t.yaml:9:63: error[T030]: link a->c: a principal that may read topics such as 'log' at a "
         "would also read what link b->c replicates; separate them with target_topic, or remove "
         "acls\n"},
        {"ReplicaIntoKafka",
         healthy_with(
             "datacenter: dc2, brokers: [{id: 1}]",
             "datacenter: dc2, kind: kafka, bootstrap: [\"k:9093\"]"
         ),
         "t.yaml:15:20: warning[T010]: link e1->w1: cluster w1 is Apache Kafka, which assigns "
         "offsets and leader epochs itself; group offsets are translated; applications that store "
         "offsets themselves need a Sealane standby\n"},
        {"NothingLeft",
         healthy_with(
             "replica, topics: [\"logs.*\"]",
             "replica, topics: {include: [\"logs.a*\"], exclude: [\"logs.*\"]}"
         ),
         "t.yaml:13:5: warning[T005]: crossing east->west: no link uses it; remove it\n"
         "t.yaml:15:47: error[T019]: link e1->w1: its exclude patterns leave no topic; correct the "
         "patterns, or remove the link\n"},
    };
}

// Clusters a and b hold the same topics, and r aggregates them.
std::string pair_with(const std::string& links) {
    return "version: 1\nname: t\ndomains: [{name: d}]\nclusters:\n"
           "  - {name: a, domain: d, brokers: [{id: 1}]}\n"
           "  - {name: b, domain: d, brokers: [{id: 1}]}\n"
           "  - {name: r, domain: d, brokers: [{id: 1}]}\n"
           "links:\n  - {from: a, to: b, kind: replica, topics: [\"logs.*\"]}\n" +
           links;
}

std::vector<Case> pair_cases() {
    return {
        {"APairThatTakesTurns",
         pair_with("  - {from: [a, b], to: r, kind: aggregate, topics: [\"logs.*\"]}\n"),
         ""},
        {"AWayBackWithoutALease",
         pair_with("  - {from: b, to: a, kind: replica, topics: [\"logs.*\"], on_isolation: stop}\n"
         ),
         "t.yaml:9:5: error[T033]: link a->b: it is the reverse link of b->a, and lets an isolated "
         "primary accept writes; add on_isolation: stop\n"},
        {"AWitnessThatIsLostWithAnEnd",
         pair_with(
             "  - {witness: r, from: b, to: a, kind: replica, topics: [x], on_isolation: stop}\n"
         ),
         "t.yaml:10:15: error[T034]: link b->a: witness r shares domain d, and so its mirror, with "
         "b; name a Sealane cluster in a third domain and datacenter\n"},
        {"BothSidesOfAPair",
         pair_with("  - {from: a, to: r, kind: aggregate, topics: [\"logs.*\"]}\n"
                   "  - {from: b, to: r, kind: aggregate, topics: [\"logs.app\"]}\n"),
         "t.yaml:11:12: error[T031]: link b->r: topics such as 'logs.app' reach r twice: a and b "
         "hold the same records, and link a->r replicates them too; keep one of the two links, "
         "with from: [a, b]\n"},
        {"TopicsThatOnlyOneOfAPairHolds",
         pair_with("  - {from: [a, b], to: r, kind: aggregate, topics: [\"*\"]}\n"),
         "t.yaml:10:16: error[T032]: link a->r: no replica link between a and b replicates topics "
         "such as 'g'; add one, or narrow the link's topics\n"},
        {"AnAggregateIntoAPairWithItsReverseLink",
         pair_with("  - {from: b, to: a, kind: replica, topics: [\"logs.*\"]}\n"
                   "  - {from: r, to: [a, b], kind: aggregate, topics: [\"logs.*\"]}\n"),
         ""},
        {"AnAggregateThatCollidesWithAReverseLink",
         pair_with("  - {from: b, to: a, kind: replica, topics: [\"logs.*\"]}\n"
                   "  - {from: r, to: a, kind: aggregate, topics: [logs.app]}\n"),
         "t.yaml:11:47: error[T008]: link r->a: topics such as 'logs.app' are also written at a by "
         "link b->a; let link r->a follow the failover with to: [a, b], or let one link replicate "
         "them\n"},
        {"TheStandbyNamedFirst",
         pair_with("  - {from: r, to: [b, a], kind: aggregate, topics: [logs.app]}\n"),
         "t.yaml:10:23: error[T032]: link r->b: no replica link from b to a replicates topics such "
         "as 'logs.app'; add one, and name the primary first\n"},
        {"AggregatedTopicsThatWouldNotFailOverTogether",
         pair_with("  - {name: x, from: a, to: b, kind: replica, topics: [x]}\n"
                   "  - {from: r, to: [a, b], kind: aggregate, topics: [logs.app, x]}\n"),
         "t.yaml:11:23: error[T032]: link r->a: link a->b replicates some of its topics to b, but "
         "not those such as 'x'; let that link replicate all of them, or split this link\n"},
    };
}

std::vector<Case> place_cases() {
    return {
        {"SharedAuthority",
         healthy_with("{name: west}", "{name: west, ca: pki/./east/ca.crt}"),
         "t.yaml:5:22: error[T011]: domain west: trusts pki/east/ca.crt, as domain east does; give "
         "each domain a certificate authority of its own\n"},
        {"SharedKeys",
         healthy_with("{name: west}", "{name: west, secrets: pki/east/sub}"),
         "t.yaml:5:27: error[T012]: domain west: its secrets in pki/east/sub and those of domain "
         "east in pki/east overlap; give each domain a folder of its own\n"},
        {"AddressTaken",
         with(
             healthy_with(
                 "dc1, brokers: [{id: 1}]",
                 "dc1, brokers: [{id: 1, listeners: [{name: t, address: \"0.0.0.0:9093\", "
                 "advertised: \"localhost:9093\"}]}]"
             ),
             "dc2, brokers: [{id: 1}]",
             "dc2, brokers: [{id: 1, admin: \"127.0.0.1:9093\"}]"
         ),
         "t.yaml:11:72: error[T013]: broker w1-1, admin: 127.0.0.1:9093 is taken by broker e1-1, "
         "listener t; choose another port\n"},
        {"FoldersCollide",
         with(
             healthy_with("dc1, brokers: [{id: 1}]", "dc1, brokers: [{id: 1, data_dir: /d}]"),
             "dc2, brokers: [{id: 1}]",
             "dc2, brokers: [{id: 1, data_dir: /d/w}]"
         ),
         "t.yaml:11:75: error[T014]: broker w1-1: its data folder /d/w overlaps with that of /d of "
         "broker e1-1; give each a folder of its own\n"},
        {"PlainReachable",
         healthy_with(
             "dc2, brokers: [{id: 1}]",
             "dc2, brokers: [{id: 1, listeners: [{name: t}, {name: p, tls: none, address: "
             "\"0.0.0.0:1\"}]}]"
         ),
         "t.yaml:11:118: warning[T016]: broker w1-1, listener p: is plain and reachable at "
         "0.0.0.0:1; bind it to 127.0.0.1, or use tls: domain\n"},
        {"StandbyBesidePrimary",
         with(healthy_with("datacenter: dc2", "datacenter: dc1"), "  - {name: dc2}\n", ""),
         "t.yaml:14:20: warning[T021]: link e1->w1: source and standby are both in datacenter dc1; "
         "put the standby into another datacenter\n"},
        {"BrokerAsMirror",
         healthy_with("dc1, brokers: [{id: 1}]", "dc1, brokers: [{id: 1, identity: mirror}]"),
         "t.yaml:10:57: error[T023]: broker e1-1: presents the certificate of the role 'mirror'; "
         "use broker or a name of its own\n"},
        {"ImpossibleObjective",
         healthy_with("rto: 60s}", "rto: 10s}"),
         "t.yaml:15:71: error[T017]: link e1->w1: an rto of 10s leaves no time after the loss is "
         "noticed, which takes 10s; allow a longer rto, or a shorter detection\n"},
        {"NoLossPromised",
         healthy_with("rpo: 5s", "rpo: 0"),
         "t.yaml:15:71: warning[T018]: link e1->w1: an rpo of 0 can be met only by a switchover; "
         "allow 1s or more\n"},
    };
}

const auto kNameOfCase = [](const auto& info) { return info.param.name; };
INSTANTIATE_TEST_SUITE_P(
    References, BadTopology, testing::ValuesIn(reference_cases()), kNameOfCase
);
INSTANTIATE_TEST_SUITE_P(Crossings, BadTopology, testing::ValuesIn(crossing_cases()), kNameOfCase);
INSTANTIATE_TEST_SUITE_P(Flows, BadTopology, testing::ValuesIn(flow_cases()), kNameOfCase);
INSTANTIATE_TEST_SUITE_P(
    Aggregates, BadTopology, testing::ValuesIn(aggregate_cases()), kNameOfCase
);
INSTANTIATE_TEST_SUITE_P(Quorums, BadTopology, testing::ValuesIn(quorum_cases()), kNameOfCase);
INSTANTIATE_TEST_SUITE_P(Pairs, BadTopology, testing::ValuesIn(pair_cases()), kNameOfCase);
INSTANTIATE_TEST_SUITE_P(Schemas, BadTopology, testing::ValuesIn(schema_cases()), kNameOfCase);
INSTANTIATE_TEST_SUITE_P(Siblings, BadTopology, testing::ValuesIn(sibling_cases()), kNameOfCase);
INSTANTIATE_TEST_SUITE_P(Masks, BadTopology, testing::ValuesIn(masking_cases()), kNameOfCase);
INSTANTIATE_TEST_SUITE_P(Access, BadTopology, testing::ValuesIn(access_cases()), kNameOfCase);
INSTANTIATE_TEST_SUITE_P(Reach, BadTopology, testing::ValuesIn(reach_cases()), kNameOfCase);
INSTANTIATE_TEST_SUITE_P(Tiers, BadTopology, testing::ValuesIn(tier_cases()), kNameOfCase);
INSTANTIATE_TEST_SUITE_P(Backups, BadTopology, testing::ValuesIn(backup_cases()), kNameOfCase);
INSTANTIATE_TEST_SUITE_P(Failovers, BadTopology, testing::ValuesIn(failover_cases()), kNameOfCase);
INSTANTIATE_TEST_SUITE_P(FarStandbys, BadTopology, testing::ValuesIn(far_cases()), kNameOfCase);
INSTANTIATE_TEST_SUITE_P(
    PairListeners, BadTopology, testing::ValuesIn(pair_listener_cases()), kNameOfCase
);
INSTANTIATE_TEST_SUITE_P(Places, BadTopology, testing::ValuesIn(place_cases()), kNameOfCase);

// The links begin in line 9.
std::string three_clusters(std::string_view links) {
    return R"(version: 1
name: t
domains: [{name: d}]
clusters:
  - {name: a, domain: d, brokers: [{id: 1}]}
  - {name: b, domain: d, brokers: [{id: 1}]}
  - {name: c, domain: d, brokers: [{id: 1}], topics: [{name: kept, config: {retention.ms: 5}}]}
links:
)" + std::string(links);
}

std::vector<Case> shaping_cases() {
    const std::string a_to_c = "  - {from: a, to: c, kind: aggregate, ";
    const std::string b_to_c = "  - {from: b, to: c, kind: aggregate, ";
    const std::string c_to_a = "  - {from: c, to: a, kind: aggregate, ";
    const std::string forever = "topic_config: {override: {retention.ms: -1}}";
    const std::string prod = "topics: ['prod.*'], rename: [{from: 'prod.*', to: 'a.*'}]}\n";
    return {
        {"MoreReplicasThanBrokers",
         three_clusters(a_to_c + "topics: [x], replication_factor: 3}\n"),
         "t.yaml:9:72: error[T036]: link a->c: cluster c has fewer than 3 brokers; lower "
         "replication_factor, or add brokers\n"},
        {"OverrideAgainstAnotherLink",
         three_clusters(a_to_c + "topics: [x], " + forever + "}\n" + b_to_c + "topics: [x]}\n"),
         "t.yaml:9:66: error[T037]: link a->c: it sets retention.ms of topics such as 'x' to -1, "
         "but "
         "link b->c replicates it from its source; give both links the same override, or exclude "
         "the setting on the other link\n"},
        {"EqualOverrides",
         three_clusters(
             a_to_c + "topics: [x], " + forever + "}\n" + b_to_c + "topics: [x], " + forever + "}\n"
         ),
         ""},
        {"OverrideAgainstAListedTopic",
         three_clusters(a_to_c + "topics: ['*'], " + forever + "}\n"),
         "t.yaml:9:68: error[T037]: link a->c: it sets retention.ms of topic 'kept' to -1, but the "
         "topic's entry under c sets it to 5; remove one of the two values\n"},
        {"RenamesThatCollide",
         three_clusters(a_to_c + "topics: ['*'], rename: [{from: old, to: new}]}\n"),
         "t.yaml:9:62: warning[T038]: link a->c: topics such as 'old' and 'new' would both be "
         "named "
         "'new' at c; exclude one of them, or choose names that keep them apart\n"},
        {"RenameWithoutTopics",
         three_clusters(a_to_c + "topics: ['x'], rename: [{from: old, to: new}]}\n"),
         "t.yaml:9:62: warning[T038]: link a->c: the rule for 'old' matches none of its topics; "
         "correct the rule, or remove it\n"},
        {"RenamesThatBreakALoop",
         three_clusters(a_to_c + prod + c_to_a + "topics: ['prod.*']}\n"),
         ""},
        {"RenamesThatCloseALoop",
         three_clusters(
             a_to_c + prod + c_to_a + "topics: ['a.?*'], rename: [{from: 'a.*', to: 'prod.*'}]}\n"
         ),
         "t.yaml:9:5: error[T007]: link a->c: topics such as 'prod..' flow in a circle: a -> c -> "
         "a; "
         "remove one of the links, exclude the topics on one, or rename them with target_topic\n"},
        {"FleetOptionsOnAReplica",
         three_clusters(
             "  - {from: a, to: c, kind: replica, topics: [x], dial: source, partitions: spread}\n"
         ),
         "t.yaml:9:5: error[T066]: link a->c: only the source of an aggregate link from one "
         "cluster can dial; remove `dial`\n"
         "t.yaml:9:5: error[T067]: link a->c: its partitions cannot be spread: a replica keeps its "
         "partition numbers; remove `partitions`, or give the other topics a link of their own\n"},
        {"RenamedIntoAReplica",
         three_clusters(a_to_c + prod + "  - {from: b, to: c, kind: replica, topics: [a.x]}\n"),
         "t.yaml:10:45: error[T008]: link b->c: topics such as 'a.x' are also written at c by link "
         "a->c; let one link replicate them\n"},
    };
}

TEST(ShapingRules, FindEachMistakeInItsPlace) {
    for (const Case& one : shaping_cases())
        EXPECT_EQ(listing(judge_text(one.text)), one.expected) << one.name;
}

TEST(Rules, EveryRuleHasACaseThatBreaksIt) {
    std::set<std::string> met;
    for (const auto& cases :
         {reference_cases(),
          crossing_cases(),
          aggregate_cases(),
          flow_cases(),
          pair_cases(),
          pair_listener_cases(),
          failover_cases(),
          far_cases(),
          access_cases(),
          backup_cases(),
          tier_cases(),
          reach_cases(),
          sibling_cases(),
          place_cases(),
          schema_cases(),
          masking_cases(),
          shaping_cases(),
          quorum_cases()}) {
        for (const Case& bad : cases) {
            for (const Finding& finding : all_findings(bad.text)) met.insert(finding.rule);
        }
    }
    for (const Rule& rule : all_rules()) EXPECT_TRUE(met.contains(std::string(rule.id))) << rule.id;
}

TEST(Rules, HaveIdsInOrderAndExplanations) {
    int number = 0;
    for (const Rule& rule : all_rules()) {
        const std::string digits = std::to_string(++number);
        EXPECT_EQ(rule.id, "T" + std::string(3 - digits.size(), '0') + digits);
        EXPECT_FALSE(rule.title.empty());
        EXPECT_TRUE(rule.explanation.ends_with('.'));
        EXPECT_TRUE(rule.mend.ends_with('.'));
        EXPECT_EQ(find_rule(rule.id), &rule);
    }
    EXPECT_EQ(find_rule("T999"), nullptr);
}

// Rules are also asked about files that could not be read in full.
TEST(Rules, StandFilesWithHolesInThem) {
    config::Problems problems("t.yaml");
    const Topology topology = parse_topology(
        "version: 1\nname: t\ndomains: [{name: ''}, {}, {name: d}]\n"
        "clusters: [{name: a, domain: d}, {}, {name: k, domain: d, kind: kafka}]\n"
        "crossings: [{}]\ndrills: [{}]\nmirrors: [{}]\n"
        "links: [{from: a, to: nowhere, topics: [x]}, {}, {from: k, to: a, kind: replica}]\n",
        problems
    );
    EXPECT_FALSE(problems.empty());
    EXPECT_TRUE(has_errors(judge(topology)));
}

TEST(ReverseLinks, ALinkWithoutOneIsNamed) {
    const Findings findings = all_findings(std::string(kHealthy));
    EXPECT_FALSE(has_errors(findings));
    EXPECT_EQ(
        listing(findings),
        "t.yaml:15:5: warning[T035]: link e1->w1: it has no reverse link, so e1 cannot follow w1 "
        "after a failover; add a replica link from w1 to e1 with the same topics\n"
    );
}

TEST(ReverseLinks, EachTeamNeedsItsOwnForAllOfItsTopics) {
    EXPECT_EQ(
        listing(all_findings(R"(version: 1
name: t
domains: [{name: d}]
clusters:
  - {name: k, domain: d, kind: kafka, bootstrap: ["k1:9093"]}
  - {name: a, domain: d, brokers: [{id: 1}]}
  - {name: b, domain: d, brokers: [{id: 1}]}
links:
  - {from: k, to: a, kind: replica, topics: ["legacy*"]}
  - {name: orders, from: a, to: b, kind: replica, topics: ["orders*"]}
  - {name: bills, from: a, to: b, kind: replica, topics: ["bills", "ads"]}
  - {name: orders-back, from: b, to: a, kind: replica, topics: ["orders*"]}
  - {name: bills-back, from: b, to: a, kind: replica, topics: ["bills"]}
)")),
        "t.yaml:11:5: warning[T035]: link bills: its reverse link bills-back does not cover topics "
        "such as 'ads'; give both links the same topics, so line 13 needs topics: [\"bills\", "
        "\"ads\"]\n"
    );
}

TEST(HealthyTopology, EachHostHasItsOwnWildcardAndLoopbackAddress) {
    const auto on_hosts = [](const std::string& first, const std::string& second) {
        const auto broker = [](const std::string& host) {
            return "brokers: [{id: 1, host: " + host + ", admin: '127.0.0.1:9644'}]";
        };
        const std::string text = healthy_with("brokers: [{id: 1}]", broker(first));
        return listing(judge_text(with(text, "brokers: [{id: 1}]", broker(second))));
    };
    EXPECT_EQ(on_hosts("a.example", "b.example"), "");
    EXPECT_TRUE(on_hosts("a.example", "a.example").contains("T013"));
}

TEST(HealthyTopology, SmallOne) {
    EXPECT_EQ(listing(judge_text(std::string(kHealthy))), "");
}

TEST(HealthyTopology, TheShippedExample) {
    std::ifstream in(SEALANE_EXAMPLE_TOPOLOGY);
    const std::string text{std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>()};
    ASSERT_FALSE(text.empty());
    EXPECT_EQ(listing(judge_text(text)), "");
}

TEST(HealthyTopology, BothWaysWithNamesThatKeepApart) {
    EXPECT_EQ(
        listing(judge_text(R"(version: 1
name: t
domains: [{name: d}]
clusters:
  - {name: a, domain: d, brokers: [{id: 1}]}
  - {name: b, domain: d, brokers: [{id: 1}]}
links:
  - {from: a, to: b, kind: aggregate, topics: ["logs.*"], target_topic: "a.{topic}"}
  - {from: b, to: a, kind: aggregate, topics: ["logs.*"], target_topic: "b.{topic}"}
)")),
        ""
    );
}

TEST(HealthyTopology, ChainsAndApacheKafka) {
    EXPECT_EQ(
        listing(judge_text(R"(version: 1
name: t
domains: [{name: d}]
clusters:
  - {name: k, domain: d, kind: kafka, bootstrap: ["k1:9093", "k2:9093"]}
  - {name: a, domain: d, brokers: [{id: 1}, {id: 2}, {id: 3}]}
  - {name: b, domain: d, brokers: [{id: 1}]}
links:
  - {from: k, to: a, kind: replica, topics: ["*"], groups: ["*"]}
  - {from: a, to: b, kind: replica, topics: {include: ["*"], exclude: ["*.tmp"]}}
)")),
        ""
    );
}

}  // namespace
}  // namespace sealane::topology
