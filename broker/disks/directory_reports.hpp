#pragma once
// Tells the controller which directory has each replica (AssignReplicasToDirs, KIP-858). A replica
// on an offline disk is reported as lost, which takes it out of the ISR and elects another leader.

#include "broker/api/services.hpp"

namespace sealane::broker {

// Runs until Services::tasks stops.
[[nodiscard]] runtime::Task<void> report_directories(
    Services& services, std::function<BrokerEpoch()> epoch
);

}  // namespace sealane::broker
