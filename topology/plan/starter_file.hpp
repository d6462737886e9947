#pragma once
// The first topology file of a deployment, written from its host names.

#include "common/base/result.hpp"

#include <string>
#include <vector>

namespace sealane::topology {

struct StarterSite {
    std::string name;                // of its cluster, its security domain and its datacenter
    std::vector<std::string> hosts;  // with ports: the bootstrap list of an Apache Kafka cluster
    std::string mirror_host = {};    // empty: the mirrors run beside the brokers
    [[nodiscard]] bool is_kafka() const;
};

struct Starter {
    std::string kind;  // "pair", "replica", "aggregate", "regions", "kafka" or "cluster"
    std::vector<StarterSite> sites = {};
    std::string pair = "main";
    std::vector<std::string> topics = {"*"};
    bool kafka_has_tls = true;
    // Each site then has the number of its brokers in the place of hosts.
    bool on_kubernetes = false;
    std::string dns_domain = {};   // empty: processes advertise the names of their pods
    bool has_far_standby = false;  // it is the last of the sites
};

// kBadConfig if the sites do not fit the kind. Names are judged when the text is parsed.
[[nodiscard]] Result<std::string> starter_file(const Starter& starter);

}  // namespace sealane::topology
