#pragma once
// What one node knows about itself and the other nodes at a moment: the input of the deciders.

#include "broker/stepdown/disk_rule.hpp"
#include "common/kafka/messages/node_status.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace sealane::broker {

struct NodeView {
    enum class Contact : std::uint8_t {
        kResponds,
        kRefuses,  // its host refuses connections, so the process has most likely ended
        kSilent,
    };

    BrokerId id = kNoBroker;
    bool is_voter = false;
    bool is_broker = false;
    bool is_active_broker = false;  // neither fenced nor shutting down
    Contact contact = Contact::kResponds;
    // Empty if the node does not respond, or runs a version without this API.
    std::optional<kafka::NodeStatus> status = std::nullopt;
};

struct NodeViews {
    NodeView self;  // always has a status
    std::vector<NodeView> peers;
};

}  // namespace sealane::broker
