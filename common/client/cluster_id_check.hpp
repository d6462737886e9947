#pragma once
// ClusterIdCheck: decides whether a new connection leads to the cluster of the bootstrap address.
// Behind a tunnel or NAT, an advertised address can lead to any other cluster. A core.

#include "common/runtime/network.hpp"

#include <set>
#include <string>

namespace sealane::client {

class ClusterIdCheck {
 public:
    enum class Outcome {
        kSame,
        // The bootstrap address leads to a new cluster, such as one that was rebuilt with empty
        // disks. Its ID is the expected one from now on.
        kReplaced,
        kOther,
    };
    struct Sighting {
        runtime::Endpoint address;
        std::string cluster_id;  // empty: Apache Kafka before 0.10.1 has none
        bool is_bootstrap = false;
        // Whether a connection to another bootstrap address is open, and so to the old cluster.
        bool old_cluster_answers = false;
    };

    [[nodiscard]] Outcome judge(const Sighting& seen);
    [[nodiscard]] const std::string& expected_id() const { return id_; }
    // The bootstrap address that reported the expected ID first.
    [[nodiscard]] const runtime::Endpoint& reported_by() const { return reported_by_; }

 private:
    std::string id_;
    runtime::Endpoint reported_by_;
    std::set<runtime::Endpoint> confirmed_;  // bootstrap addresses that have led to our cluster
};

}  // namespace sealane::client
