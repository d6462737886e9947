#pragma once
// Topics that applications need after a failover and that no link replicates: other inputs of a
// replicated group, and the internal topics of Kafka Streams and Kafka Connect. Pure.

#include "topology/drill/drill_state.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace sealane::topology {

struct PrimaryTopic {
    bool of_this_link = false;
    bool replicated = false;  // by any replica link to the same standby
    bool at_standby = false;  // the standby has a topic of this name
    bool compacted = false;
    std::string first_key;  // empty if it was not read
    bool is_synchronous = false;
};

struct PrimaryGroup {
    bool replicated = false;
    bool is_connect_cluster = false;  // its members are Kafka Connect workers
    std::set<std::string> topics;     // in which it has offsets
};

struct PrimaryApplications {
    std::map<std::string, PrimaryTopic> topics;
    std::map<std::string, PrimaryGroup> groups;
};

// A check for each application that would miss something, or one that says that none would.
[[nodiscard]] std::vector<ReadinessCheck> judge_dependencies(
    const std::string& standby, const PrimaryApplications& primary
);

}  // namespace sealane::topology
