#pragma once
// Reachability: which brokers can connect to which, by their own reports, and which are to blame.

#include "broker/metadata/replica_sets.hpp"
#include "broker/stepdown/node_view.hpp"

#include <map>
#include <set>
#include <string>
#include <utility>

namespace sealane::broker {

class Reachability {
 public:
    // Only active brokers that report count. A silent broker is fenced when its session ends.
    explicit Reachability(const NodeViews& nodes);

    [[nodiscard]] bool has_failures() const { return !failures_.empty(); }
    [[nodiscard]] bool reports(BrokerId broker) const { return has(brokers_, broker); }
    [[nodiscard]] bool fails(BrokerId from, BrokerId to) const {
        return failures_.contains({from, to});
    }
    // Returns brokers without which no connection fails, each with the cause for people; none if no
    // connection works. One failing connection counts, because transactions need every coordinator
    // to reach every leader.
    [[nodiscard]] std::map<BrokerId, std::string> cut_off_brokers() const;

 private:
    struct Suspect {
        BrokerId id = kNoBroker;
        BrokerIds inbound;   // the brokers that cannot reach it
        BrokerIds outbound;  // the brokers that it cannot reach
    };
    [[nodiscard]] Suspect worst_of(const BrokerIds& brokers) const;
    [[nodiscard]] bool has_connection(const BrokerIds& brokers) const;

    BrokerIds brokers_;
    std::set<std::pair<BrokerId, BrokerId>> failures_;
};

}  // namespace sealane::broker
