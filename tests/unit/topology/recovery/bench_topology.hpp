#pragma once
// The topology file of the two clusters and the replica link of a LinkBench.

#include "topology/model/parse.hpp"

namespace sealane::topology {

inline const Topology& bench_topology() {
    static const Topology topology = *parse_topology(
        R"(version: 1
name: bench
domains: [{name: test}]
clusters:
  - {name: source, domain: test, brokers: [{id: 1, listeners: [{name: plain, address: 'source:9092', tls: none}]}]}
  - {name: target, domain: test, brokers: [{id: 1, listeners: [{name: plain, address: 'target:9092', tls: none}]}]}
links: [{name: link, from: source, to: target, kind: replica, topics: ['*'], detection: 1s, objectives: {rpo: 5s}}]
)",
        "bench.yaml"
    );
    return topology;
}

}  // namespace sealane::topology
