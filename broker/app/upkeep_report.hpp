#pragma once
// Reports the age of each background task's last complete pass, and repairs that wait for space.

#include "broker/app/node_health.hpp"
#include "broker/replication/replication.hpp"

namespace sealane::broker {

void add_upkeep_conditions(
    const Services& services,
    const Replication& replication,
    std::vector<NodeHealth::Condition>& conditions
);
void collect_upkeep(const Services& services, runtime::MetricSink& sink);

}  // namespace sealane::broker
