#pragma once
// PairConfig: what makes a listener a pair listener, on which this cluster and another one show
// themselves as one (broker/pair).

#include "common/base/ids.hpp"
#include "common/base/result.hpp"
#include "common/runtime/network.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace sealane::broker {

struct PairConfig {
    // Globs: a name is selected if an include pattern matches it and no exclude pattern does.
    struct Names {
        std::vector<std::string> include;
        std::vector<std::string> exclude;
    };
    std::string name;
    std::string cluster_id;  // that clients see; the same in both clusters
    // Added to node ids. It is 0 in the cluster that is the primary until the first failover, and
    // above all of that cluster's node ids in the other one. A far standby's is above both.
    std::int32_t node_id_offset = 0;
    // The replica links in both directions. At a far standby, those to the two near clusters.
    std::vector<std::string> links;
    std::string far_link;  // from the near clusters to the far standby; empty without one
    bool is_far = false;   // this cluster is the far standby
    Names topics;
    Names groups;
    // The pair's own ACLs decide on this listener. Otherwise the cluster's authorizer does, if any.
    bool acls = false;
    // Where clients also look for brokers of the other cluster. This broker listens there while it
    // serves the pair and does not hear that cluster.
    std::vector<runtime::Endpoint> second_addresses;
    bool is_second_address = false;  // set in the server's copy for each of those addresses

    // Never for internal topics or the salvage, which stay in their cluster.
    [[nodiscard]] bool has_topic(std::string_view topic) const;
    [[nodiscard]] bool has_group(std::string_view group) const;
    // The id under which clients see a broker of this cluster. kNoBroker stays as it is.
    [[nodiscard]] BrokerId shown(BrokerId own) const {
        return own == kNoBroker ? own : BrokerId(own.value + node_id_offset);
    }
};

struct BrokerConfig;
// kBadConfig names the listener and the key.
[[nodiscard]] Status check_pairs(const BrokerConfig& config);

}  // namespace sealane::broker
