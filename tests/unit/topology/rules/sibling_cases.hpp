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
        with(siblings, "s1, to: a,", "s1, to: a, partitions: spread, spread_over: 4,"),
        "s1, to: b,",
        "s1, to: b, partitions: spread, spread_over: 4,"
    );
    const std::string one_region = siblings.substr(0, siblings.find("  - {from: s1, to: b"));
    const std::string open_spread =
        with(one_region, "s1, to: a,", "s1, to: a, partitions: spread,");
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
        {"SpreadOverEqualCounts", counted(counted(spread, "a", "4"), "b", "6"), ""},
        {"SpreadOverDifferentCounts",
         with(
             spread,
             "b, partitions: spread, spread_over: 4",
             "b, partitions: spread, spread_over: 6"
         ),
         ""},
        {"AGroupsLinkNeedsNoFixedCount",
         with(siblings, "s1, to: a,", "s1, to: a, partitions: spread,"),
         ""},
        {"SpreadExceedsTheDeclaredCount",
         counted(spread, "a", "3"),
         "t.yaml:10:5: warning[T069]: link s1->a: it spreads over 4 partitions, and a declares "
         "only 3 for 't'; declare at least as many there, or lower `spread_over`\n"},
        {"OneHubNeedsNoFixedCount", open_spread, ""},
        {"ALaterTierNeedsAFixedCount",
         open_spread + "  - {from: a, to: b, kind: aggregate, topics: [t]}\n",
         "t.yaml:10:5: warning[T070]: link s1->a: if a is rebuilt after its topic has grown, the "
         "site gets other partitions, and link a->b stops when it reaches them; set "
         "`spread_over` to the partition count with which the link began\n"},
        {"RefillBesideAGroupsLink",
         spread + "  - {from: a, to: b, kind: aggregate, topics: [t], refill: true}\n",
         ""},
        {"RefillFromAnotherSite",
         one_region + "  - {from: b, to: a, kind: aggregate, topics: [t], refill: true}\n",
         "t.yaml:12:5: error[T071]: link b->a.refill: no other link into a delivers the same "
         "records as this one; name a region of the same sites, and keep its topic names; or "
         "remove `refill`\n"},
        {"RefillFromTheEnd",
         siblings +
             "  - {from: a, to: b, kind: aggregate, topics: [t], refill: true, begin: latest}\n",
         "t.yaml:15:5: error[T071]: link a->b.refill: only an aggregate link that begins at the "
         "earliest record can refill a region; set `kind: aggregate`, and remove `begin`\n"},
        {"CountWithoutSpread",
         with(one_region, "s1, to: a,", "s1, to: a, spread_over: 4,"),
         "t.yaml:10:5: error[T067]: link s1->a: `spread_over` needs `partitions: spread`; add "
         "that, or remove `spread_over`\n"},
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
