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
    return {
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
