#pragma once
// Schema IDs that would lose their meaning, or leave their domain.

#include "tests/unit/topology/rules/rule_case.hpp"

namespace sealane::topology {

inline std::vector<Case> schema_cases() {
    const std::string sites = R"(version: 1
name: t
domains: [{name: a}, {name: b}]
clusters:
  - {name: a, domain: a, brokers: [{id: 1}], schema_registry: {url: 'https://a'}}
  - {name: b, domain: b, brokers: [{id: 1}], schema_registry: {url: 'https://b'}}
  - {name: c, domain: b, brokers: [{id: 1}]}
crossings: [{from: a, to: b, topics: [orders], why: reports}]
links:
)";
    const auto link = [](const std::string& ends, const std::string& more = "") {
        return "  - {" + ends + ", kind: aggregate, topics: [orders]" + more + "}\n";
    };
    const std::string translated = ", schemas: {values: [orders]}";
    return {
        {"NoRegistryAtTheTarget",
         sites + link("from: a, to: c") + link("from: b, to: c", translated),
         "t.yaml:10:47: warning[T056]: link a->c: a and b have different schema registries, so "
         "consumers at c may decode its records with a wrong schema; add schemas: true to the "
         "link\n"
         "t.yaml:11:66: error[T054]: link b->c: cluster c has no schema_registry; add it to the "
         "cluster\n"},
        {"SchemasWithoutCrossing",
         sites + link("from: a, to: b", translated),
         "t.yaml:10:66: error[T055]: link a->b: schemas of topics such as 'orders' would be "
         "replicated from domain a to b, which no crossing allows; add schemas: true to the "
         "crossing\n"},
        {"DetectedSchemasWithoutCrossing",
         sites + link("from: a, to: b", ", schemas: true"),
         "t.yaml:10:66: error[T055]: link a->b: schemas of topics such as 'orders' would be "
         "replicated from domain a to b, which no crossing allows; add schemas: true to the "
         "crossing\n"},
        {"ImportWithoutCrossing",
         sites + "  - {from: a, to: b, kind: replica, topics: [orders], schemas: import}\n",
         "t.yaml:10:64: error[T055]: link a->b: the schemas of all topics would be replicated from "
         "domain a to b, which no crossing allows; give the crossing schemas: true, and add "
         "_schemas to its topics\n"},
        {"MisspelledTopic",
         sites + link("from: a, to: b", ", schemas: {values: [order]}"),
         "t.yaml:10:66: error[T054]: link a->b: 'order' matches none of its topics; use the "
         "topics' names at the source\n"},
    };
}

}  // namespace sealane::topology
