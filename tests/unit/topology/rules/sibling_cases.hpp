#pragma once
// Groups links between two aggregates of the same sites.

#include "tests/unit/topology/rules/rule_case.hpp"

namespace sealane::topology {

inline std::vector<Case> sibling_cases() {
    const std::string siblings = R"(version: 1
name: t
domains: [{name: d}]
clusters:
  - {name: s1, domain: d, brokers: [{id: 1}]}
  - {name: s2, domain: d, brokers: [{id: 1}]}
  - {name: a, domain: d, brokers: [{id: 1}]}
  - {name: b, domain: d, brokers: [{id: 1}]}
links:
  - {from: s1, to: a, kind: aggregate, topics: [t]}
  - {from: s2, to: a, kind: aggregate, topics: [t]}
  - {from: s1, to: b, kind: aggregate, topics: [t]}
  - {from: s2, to: b, kind: aggregate, topics: [t]}
  - {from: a, to: b, kind: groups, topics: [t], groups: [g]}
)";
    const std::string compacted = " topics: [{name: t, config: {cleanup.policy: compact}}],";
    const auto counted = [](const std::string& text, const std::string& name, const char* keys) {
        const std::string entry = "{name: " + name + ",";
        return with(text, entry, entry + " topics: [{name: t, partitions: " + keys + "}],");
    };
    const std::string spread = with(
        with(siblings, "s1, to: a,", "s1, to: a, partitions: spread,"),
        "s1, to: b,",
        "s1, to: b, partitions: spread,"
    );
    const std::string one_region = siblings.substr(0, siblings.find("  - {from: s1, to: b"));
    const std::string paired =
        with(
            with(with(siblings, "s1, to: b", "s1, to: p"), "s2, to: b", "s2, to: p"),
            "links:",
            "  - {name: c, domain: d, brokers: [{id: 1}]}\nlinks:"
        ) +
        "pairs: [{name: p, clusters: [b, c], topics: [t, drill.p.*], clients: {tls: none}}]\n";
    return {
        {"OneEndIsInAPair",
         paired,
         "t.yaml:15:19: warning[T068]: link a->b: it sets the offsets of cluster b, and not those "
         "of pair p, so a group that returns there resumes where it left; remove the link, or take "
         "its groups out of the pair's\n"},
        {"SpreadOverEqualCounts", counted(counted(spread, "a", "4"), "b", "4"), ""},
        {"SpreadOverDifferentCounts",
         counted(counted(spread, "a", "4"), "b", "6"),
         "t.yaml:14:44: warning[T069]: link a->b: its two clusters may spread a site over "
         "different partitions, so a group that moves would skip records; give a site's links the "
         "same `partitions`, and declare the topics with equal counts at both clusters\n"},
        {"SiteFitsTheDeclaredCount", counted(counted(siblings, "a", "4"), "s1", "4"), ""},
        {"SiteExceedsTheDeclaredCount",
         counted(counted(siblings, "a", "4"), "s1", "40"),
         "t.yaml:10:48: warning[T069]: link s1->a: 't' has 40 partitions, and only the 4 that a "
         "declares are replicated; declare at least as many there\n"},
        {"CompactedSitesWithDifferentCounts",
         counted(
             counted(one_region, "s1", "3, config: {cleanup.policy: compact}"),
             "s2",
             "6, config: {cleanup.policy: compact}"
         ),
         "t.yaml:11:48: warning[T069]: link s2->a: 't' has 6 partitions here and 3 at another "
         "source of a, so equal keys do not meet, and compaction keeps deleted keys; give all "
         "sites the same count, or each its own keys\n"},
        {"BothDirectionsAreHealthy",
         siblings + "  - {from: b, to: a, kind: groups, topics: [t], groups: [g]}\n",
         ""},
        {"IntoKafka",
         with(
             siblings,
             "b, domain: d, brokers: [{id: 1}]",
             "b, domain: d, kind: kafka, bootstrap: ['b:1']"
         ),
         "t.yaml:14:19: error[T061]: link a->b: b is Apache Kafka, which does not store the "
         "origins of records; remove the link\n"},
        {"SiteFeedsOneRegion",
         with(siblings, "s2, to: b,", "s2, to: b, target_topic: 'x{topic}',"),
         "t.yaml:14:44: warning[T062]: link a->b: the records of s2 do not reach these topics at "
         "b; link every site to both clusters, with the same topic names\n"},
        {"MergedCompactedTopic",
         with(with(siblings, "s1,", "s1," + compacted), "s2,", "s2," + compacted),
         "t.yaml:13:48: warning[T063]: link s2->b: the compacted topic 't' merges several sites, "
         "so a key that two of them write can end with a different value in each aggregate; give "
         "each site its own keys, or its own prefix in target_topic\n"},
    };
}

}  // namespace sealane::topology
