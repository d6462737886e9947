#pragma once
// The view that node 1 has of a healthy cluster whose brokers all vote.

#include "broker/stepdown/node_view.hpp"

namespace sealane::broker {

[[nodiscard]] inline NodeViews healthy_nodes(std::int32_t count) {
    kafka::NodeStatus status;
    status.has_controller = true;
    status.disk_synced = true;
    status.disk_latency_ms = 5;
    NodeViews nodes;
    nodes.self = {BrokerId(1), true, true, true, NodeView::Contact::kResponds, status};
    for (std::int32_t id = 2; id <= count; ++id)
        nodes.peers.emplace_back(nodes.self).id = BrokerId(id);
    return nodes;
}

[[nodiscard]] inline NodeView& node_of(NodeViews& nodes, std::int32_t id) {
    return id == 1 ? nodes.self : nodes.peers.at(static_cast<std::size_t>(id - 2));
}

}  // namespace sealane::broker
