#pragma once
// Addresses that clients could not use.

#include "tests/unit/topology/rules/rule_case.hpp"

namespace sealane::topology {

inline std::vector<Case> reach_cases() {
    const std::string one = R"(version: 1
name: t
domains: [{name: a}]
clusters:
  - name: a
    domain: a
    brokers:
)";
    return {
        {"WildcardWithoutHost",
         one + "      - {id: 1, listeners: [{name: tls, address: '0.0.0.0:9093'}]}\n",
         "t.yaml:8:50: error[T051]: broker a-1, listener tls: clients would be sent to "
         "0.0.0.0:9093; name the broker's host in `advertised`\n"},
        {"SecondListenerWithoutAddress",
         one + "      - {id: 1, host: a1, listeners: [{name: tls}, {name: more}]}\n",
         "t.yaml:8:52: warning[T053]: broker a-1, listener more: it would bind a random port on "
         "127.0.0.1; give it an `address`\n"},
        {"NoDefaultPortBesideAStatedOne",
         one + "      - {id: 1, host: a1, listeners: [{name: more}, {name: tls, address: "
               "'a1:9093'}]}\n",
         "t.yaml:8:39: warning[T053]: broker a-1, listener more: it would bind a random port on "
         "127.0.0.1; give it an `address`\n"},
        {"RenewalOnTheHostsOfAHub",
         "version: 1\nname: t\ndomains: [{name: d, renewal: hosts}]\nclusters:\n"
         "  - {name: hub, domain: d, brokers: [{id: 1}]}\n"
         "  - {name: ship, domain: d, intermittent: true, brokers: [{id: 1}]}\n",
         "t.yaml:3:18: error[T072]: domain d: its hosts would get the CA's key, but hub is no "
         "remote site; remove `renewal`, or give the remote sites their own domains\n"},
        {"PairOfHostsAndPods",
         one + R"(      - {id: 1, host: a1}
  - {name: b, domain: a, datacenter: cloud, brokers: [{id: 1}]}
datacenters: [{name: cloud, kubernetes: {namespace: b}}]
pairs: [{name: p, clusters: [a, b], topics: [orders], clients: {domain: a}}]
)",
         "t.yaml:11:33: warning[T052]: pair p: clients outside the Kubernetes cluster of b cannot "
         "resolve its pods' names; add advertised: \"kafka-{id}.{cluster}.example.com\" to the "
         "pair's clients\n"},
    };
}

}  // namespace sealane::topology
